#!/usr/bin/env python3
"""Runs the cases with the Python package. README.md describes their format.

usage: runner.py FOLDER CASES.json...    FOLDER contains the package grapedb

Each case runs with a Database and with an AsyncDatabase. python_calls.py maps calls to methods.
"""

import functools
import inspect
import json
import operator
import sys
import tempfile

sys.path.insert(0, sys.argv[1])
import grapedb  # noqa: E402
from comparison import Comparison  # noqa: E402
from python_calls import Calls  # noqa: E402

STATUSES = ("OK INVALID NOT_FOUND EXISTS UNSUPPORTED LIMIT CONFLICT IO CORRUPT NOMEM BUSY CLOSED FORKED "
            "READONLY FULL UNKNOWN_OUTCOME CANCELLED INTERNAL RETRY CROSS_SHARD KEY").split()
# Public functions that no case calls.
UNCALLED = {
    "AsyncDatabase.health": "is not a request; tests/python/database_test.py tests it",
    "AsyncCollection.search_arrays": "is search_many() in another form; tests/python/calls_test.py tests it",
    "Collection.search_arrays": "is search_many() in another form; tests/python/calls_test.py tests it",
    "AsyncDatabase.register_embedder": "is the same as Database.register_embedder()",
    "AsyncDatabase.release_memory": "is the same as Database.release_memory()",
    "Database.release_memory": "changes no reply; tests/python/guest_test.py tests it",
    "Database.health": "is not a request; tests/python/database_test.py tests it",
    "Database.register_embedder": "takes a function; tests/python/embedders_test.py tests it",
    **{f"{kind}Collection.{name}": f"is made of other requests; tests/python/{test}_test.py tests it"
       for kind in ("", "Async") for name, test in [("ask", "questions"), ("upsert_texts", "questions"),
                                                    ("to_arrow", "tables"), ("to_pandas", "tables"),
                                                    ("set_payloads", "tables")]},
    "Collection.scan": "is made of other requests; tests/python/scans_test.py tests it",
    "AsyncCollection.scan": "is made of other requests; tests/python/awaited_test.py tests it",
    "Filter.__eq__": "compares filters without a database",
    "async_qdrant_client": "has the methods of the package qdrant-client",
    "qdrant_client": "has the methods of the package qdrant-client",
}
called = set()


# --- public functions ---

def is_public(owner, name, value):
    if not inspect.isfunction(getattr(value, "__func__", value)):
        return False
    is_operator = owner in (grapedb.Field, grapedb.Filter) and inspect.isbuiltin(getattr(operator, name, None))
    return is_operator or not name.startswith("_")


def record(owner, name, value):
    """Replaces a method with one that records its calls. Returns its full name."""
    full_name = f"{owner.__name__}.{name}"
    function = getattr(value, "__func__", value)

    @functools.wraps(function)
    def recorded(*args, **kwargs):
        called.add(full_name)
        return function(*args, **kwargs)

    setattr(owner, name, staticmethod(recorded) if isinstance(value, staticmethod) else recorded)
    return full_name


def record_calls():
    """Returns the names of all public functions and methods of the package."""
    public = {getattr(grapedb, name) for name in grapedb.__all__ if callable(getattr(grapedb, name))}
    names = {each.__name__ for each in public if inspect.isfunction(each)}
    for owner in filter(inspect.isclass, public):
        members = [each for part in (owner, *owner.__bases__) if part is owner or part.__name__[0] == "_"
                   for each in vars(part).items()]
        names |= {record(owner, name, value) for name, value in members if is_public(owner, name, value)}
    return names


# --- cases ---

class Case(Comparison):
    """Runs the steps of a case."""

    def __init__(self, calls):
        super().__init__()
        self.calls = calls

    def run(self, step):
        """Returns a description of the outcome if it is not the expected one."""
        wanted = step.get("error")
        step = self.replace(step)
        try:
            result = self.calls._run(step)
            while step.get("until_error"):
                self.calls._run(step)
        except grapedb.Error as error:
            status = "GRAPE_E_" + STATUSES[-error.status]
            is_right = (wanted and wanted["status"] == status and wanted.get("message", "") in str(error)
                        and wanted.get("what") in (None, error.what))
            return None if is_right else f"{status} {error.what}: {error}"
        except Exception as error:  # The runner or the package does not work.
            return repr(error)
        if wanted or "result" in step and not self.matches(step["result"], result):
            return json.dumps(result)
        return None


def run_case(database_class, steps):
    """Returns whether all steps had the expected outcome."""
    with tempfile.TemporaryDirectory() as folder:
        calls = Calls(database_class, folder)
        case = Case(calls)
        try:
            for step in steps:
                outcome = case.run(step)
                if outcome is not None:
                    print(f"  {json.dumps(step)}\n  returned {outcome}")
                    return False
            return True
        finally:
            calls._end()


def run_file(path):
    """Returns the numbers of passed and failed cases."""
    with open(path, encoding="utf-8") as file:
        content = json.load(file)
    failed = 0
    for case in content["cases"]:
        steps = content.get("setup", []) + case["steps"]
        for database_class in (grapedb.Database, grapedb.AsyncDatabase):
            if not run_case(database_class, steps):
                print(f"FAILED {case['name']} ({database_class.__name__})")
                failed += 1
                break
    return len(content["cases"]) - failed, failed


def main():
    public = record_calls()
    passed, failed = map(sum, zip(*map(run_file, sys.argv[2:])))
    uncalled = sorted(public - called - UNCALLED.keys())
    print(f"{len(public & called)} of {len(public)} public methods were called")
    for name, reason in UNCALLED.items():
        print(f"not called: {name}: {reason}")
    for name in uncalled:
        print(f"FAILED no case calls {name}")
    print(f"conformance python: {passed} passed, {failed} failed")
    print(f"{passed} passed, {failed + len(uncalled)} failed, 0 skipped")
    return 1 if failed or uncalled else 0


if __name__ == "__main__":
    sys.exit(main())
