#!/usr/bin/env python3
"""Runs the runner of C or C++ and checks that the cases called every public function.

usage: run.py HEADER RUNNER CASES.json...

The public functions are read from the header. The runner prints a line `called: NAME` for each function
that it called. The variable GRAPE_TEST_WRAPPER may have a command that starts the runner, such as `wine`,
`qemu-arm-static -L FOLDER` or `node`.
"""

import os
import re
import shlex
import subprocess
import sys

# Public functions that no case calls.
UNCALLED = {
    "grape_version": "returns a constant",
    "grape_abi_version": "returns a constant",
    "grape_build_info": "returns a constant",
    "grape_status_name": "is called by cases.c to compare errors",
    "grape_status_text": "returns a constant",
    "grape_status_retryable": "returns a constant",
    "grape_error_reason": "describes an error; tests/capi/details.c tests it",
    "grape_error_field": "describes an error; tests/capi/details.c tests it",
    "grape_rest": "has requests of its own, which tests/capi/rest.c tests",
    "grape_register_embedder": "takes a function; tests/capi/embed.c tests it",
    "grape_vectors_allocate": "is for embedders",
    "grape_poll_descriptor": "needs an event loop; tests/capi/poll.c tests it",
    "grape_health": "depends on the machine; tests/capi/lifecycle.c tests it",
    "grape_salvage": "needs damaged files; tests/attack/repair.py tests it",
    "grape_describe_archive": "needs an archive; tests/archive/commands_test.py tests it",
    "grape_restore_collection": "needs an archive; tests/archive/commands_test.py tests it",
    "grape_release_memory": "changes no reply; tests/python/guest_test.py tests it",
    "grape_set_stop": "depends on time; tests/python/stop_test.py tests it",
    "grape_request_stop": "depends on time; tests/python/stop_test.py tests it",
    "grape_http_receive": "is for transports; tests/server/url_test.py tests it",
    "grape_is_stopped": "is for embedders",
    "grape_interrupt": "depends on time; tests/python/stop_test.py tests it",
    "grape_change_key": "needs key files; tests/attack/encryption.py tests it",
    "Database::health": "is tested through `grape health`",
    "Database::release_memory": "only calls grape_release_memory()",
    "Database::describe_archive": "is tested through `grape archive`",
    "Database::restore_collection": "is tested through `grape restore`",
    "Database::salvage": "is tested through `grape salvage`",
    "Database::change_key": "is tested through `grape change-key`",
    "int8_blob": "is blob() for another type; the unit test of grape.hpp calls it",
    "uint8_blob": "is blob() for another type; the unit test of grape.hpp calls it",
    "Buffer::out": "is for functions of grape.h",
    "Condition::json": "is for Filter",
    "Database::handle": "is for functions of grape.h",
    "Database::register_embedder": "takes a function; the unit test of grape.hpp calls it",
    "Database::request": "is for FlatBuffers; request_json() calls it",
    "Database::submit": "is for FlatBuffers; submit_json() calls it",
    "Error::name": "returns a constant",
    "Error::retryable": "returns a constant",
    "Exception::error": "is for programs that catch exceptions",
    "Result::operator*": "is the same as value()",
    "Result::operator->": "is the same as value()",
    "Result::value_or": "is a short form of ok() and value()",
    "Slice::data": "is for Database",
    "Slice::empty": "is for Database",
    "Slice::size": "is for Database",
}


def functions_of_c(text):
    """Returns the functions that grape.h declares."""
    text = re.sub(r"/\*.*?\*/", "", text, flags=re.S)
    return set(re.findall(r"GRAPE_API[^;]*?\b(grape_\w+)\s*\(", text))


def functions_of_cpp(text):
    """Returns the functions and the public methods of grape.hpp, without constructors, destructors and
    conversions. Relies on its format: members are indented by four spaces."""
    names = set()
    owner, is_public, is_detail = "", False, False
    for line in text.splitlines():
        if line.startswith("namespace") or line.startswith("}  // namespace"):
            is_detail = line == "namespace detail {"
        elif found := re.match(r"(class|struct) (?:\[\[nodiscard\]\] )?(\w+).*\{$", line):
            owner, is_public = found[2] + "::", found[1] == "struct"
        elif line in ("  public:", "  private:"):
            is_public = line == "  public:"
        elif line == "};":
            owner = ""
        found = re.match(r"(?:    )?(?![ /#])[^(=]*?(?<!operator)[ *&](operator\W+|\w+)\(", line)
        is_chosen = is_public if line.startswith("    ") else not owner and not is_detail
        if found and is_chosen and found[1] not in ("operator=", owner[:-2]):
            names.add(owner + found[1])
    return names


def main():
    header, *command = sys.argv[1:]
    with open(header, encoding="utf-8") as file:
        text = file.read()
    public = functions_of_cpp(text) if header.endswith(".hpp") else functions_of_c(text)
    wrapper = shlex.split(os.environ.get("GRAPE_TEST_WRAPPER", ""))
    done = subprocess.run(wrapper + command, stdout=subprocess.PIPE, encoding="utf-8", errors="replace")
    called = set(re.findall(r"^called: (.*)$", done.stdout, re.M))
    print(re.sub(r"^called: .*\n", "", done.stdout, flags=re.M), end="")
    uncalled = sorted(public - called - UNCALLED.keys())
    print(f"{len(public & called)} of {len(public)} public functions were called")
    for name in sorted(public & UNCALLED.keys()):
        print(f"not called: {name}: {UNCALLED[name]}")
    for name in uncalled:
        print(f"FAILED no case calls {name}")
    counts = re.search(r"(\d+) passed, (\d+) failed$", done.stdout)
    if not counts:
        return f"the runner ended early (exit code {done.returncode})"
    passed, failed = map(int, counts.groups())
    skipped = len(re.findall(r"^skipped: ", done.stdout, re.M))
    print(f"{passed} passed, {failed + len(uncalled)} failed, {skipped} skipped")
    return 1 if done.returncode or uncalled else 0


if __name__ == "__main__":
    sys.exit(main())
