#!/usr/bin/env python3
"""Compares the exact replies, errors and cluster log bytes of all cases with those in recorded.txt.

usage: recorded.py LIBGRAPE LOG_BYTES FLATC [--update | --show]

The other runners check only the members that a case expects. This one notices any change, also of the order of members
or of a message. recorded.txt has a line for each case, with a checksum for each form. To see what has changed, compare
the output of --show with that of an earlier build. --update accepts the changes.
"""

import ctypes
import hashlib
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import time
import urllib.parse

from comparison import Comparison
from rest_calls import ROUTES, names_in_path, route_of

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "differential"))
from grape_library import Buffer, Error, OpenOptions

FORMS = ("json", "flatbuffers", "rest", "log")
JSON, MIXED = 1, 3
IN_MEMORY_WITHOUT_BACKGROUND = 2 | 4
# These depend on the machine, the moment or the version.
VARYING = re.compile(r'\\?"(time|time_s|heap_bytes|cpu_target|transaction|position)\\?": ?("[^"]*"|[\d.e+-]+),?'
                     r'|"version": ?"[^"]*"|transaction:? \d+')


class Database:
    def __init__(self, library):
        self.grape, self.handle = library, ctypes.c_void_p()
        options = OpenOptions(ctypes.sizeof(OpenOptions), 3, IN_MEMORY_WITHOUT_BACKGROUND)
        assert library.grape_open(b"", ctypes.byref(options), ctypes.byref(self.handle), None) == 0

    def call(self, function, *arguments):
        """Returns the reply as bytes, or the error as a string."""
        reply, error = Buffer(), Error()
        if function(self.handle, *arguments, ctypes.byref(reply), ctypes.byref(error)) < 0:
            return f"error {error.status} {error.detail} {error.message.decode(errors='replace')}"
        data = ctypes.string_at(reply.data, reply.size)
        self.grape.grape_buffer_release(ctypes.byref(reply))
        return data

    def request(self, encoding, request):
        text = json.dumps(request).encode()
        return self.call(self.grape.grape_request, encoding, text, ctypes.c_size_t(len(text)), None,
                         ctypes.c_size_t(0))

    def request_until_error(self, encoding, request):
        end = time.monotonic() + 60
        while isinstance(reply := self.request(encoding, request), bytes):
            assert time.monotonic() < end, f"{request} does not fail"
        return reply

    def rest(self, call, arguments):
        method, path = route_of(call)
        body = dict(arguments)
        parts = {name: urllib.parse.quote(str(body.pop(name, "x")), safe="") for name in names_in_path(call)}
        path, _, query = path.format(**parts).partition("?")
        text, status = json.dumps(body).encode(), ctypes.c_int32()
        reply = self.call(self.grape.grape_rest, method.encode(), path.encode(), query.encode(), text,
                          ctypes.c_size_t(len(text)), ctypes.byref(status))
        return reply if isinstance(reply, str) else f"{status.value} {reply.decode()}"

    def close(self):
        self.grape.grape_close(self.handle, None)


def request_of(step, arguments, transactions):
    request = {**(arguments if step["call"] == "request" else {step["call"]: arguments}), **step.get("options", {})}
    if "transaction" in step and step["call"] != "begin_transaction":
        request["transaction"] = transactions.get(step["transaction"], 1)
    return request


def is_random(step):
    return step["call"] == "search_matrix_pairs" or '"random"' in json.dumps(step)


def run_case(library, steps):
    """Returns the outcomes of the steps in each form. FlatBuffers and requests for the log still need convert()."""
    databases = {form: Database(library) for form in FORMS[:3]}
    transactions = {form: {} for form in FORMS}
    out, comparison = {form: [] for form in FORMS}, Comparison()
    for step in steps:
        call, arguments = step["call"], comparison.replace(step.get("arguments", {}))
        found = {"rest": databases["rest"].rest(call, arguments)} if call in ROUTES else {}
        if call not in ("open", "close", "backup", "restore", "get_point"):
            for form, encoding in (("flatbuffers", JSON if call == "begin_transaction" else MIXED), ("json", JSON)):
                send = databases[form].request_until_error if step.get("until_error") else databases[form].request
                reply = send(encoding, request_of(step, arguments, transactions[form]))
                found[form] = reply.decode() if encoding == JSON and isinstance(reply, bytes) else reply
                if call == "begin_transaction" and isinstance(reply, bytes):
                    transactions[form][step.get("transaction")] = json.loads(reply)["result"]["transaction"]
            if "result" in step and found["json"].startswith("{"):
                comparison.matches(step["result"], json.loads(found["json"])["result"])
            out["log"].append(json.dumps(request_of(step, {**arguments, **fixed_position(arguments)}, {})))
        for form, outcome in found.items():
            if "error" in step or not is_random(step):
                out[form].append(outcome)
    for each in databases.values():
        each.close()
    return out


def fixed_position(arguments):
    return {"position": "x"} if "position" in arguments else {}


def convert(outcomes, log_bytes, flatc):
    """Replaces FlatBuffers by their JSON, and requests by their bytes in the log."""
    requests = "".join(f"{line}\n" for each in outcomes for line in each["log"])
    entries = iter(subprocess.run([log_bytes], input=requests, text=True, stdout=subprocess.PIPE,
                                  check=True).stdout.splitlines())
    replies = list({reply for each in outcomes for reply in each["flatbuffers"] if isinstance(reply, bytes)})
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        for number, reply in enumerate(replies):
            (folder / f"{number}.bin").write_bytes(reply)
        subprocess.run([flatc, "--json", "--strict-json", "--natural-utf8", HERE.parents[1] / "schema/reply.fbs", "--",
                        *(f"{number}.bin" for number in range(len(replies)))], cwd=folder, check=True)
        texts = {reply: json.dumps({**json.loads((folder / f"{number}.json").read_text(encoding="utf-8")), "time_s": 0})
                 for number, reply in enumerate(replies)}
    for each in outcomes:
        each["log"] = [next(entries) for _ in each["log"]]
        each["flatbuffers"] = [texts.get(reply, reply) for reply in each["flatbuffers"]]


def read_cases():
    for path in sorted(HERE.glob("*.json")):
        content = json.loads(path.read_text(encoding="utf-8"))
        for number, case in enumerate(content["cases"], 1):
            yield f"{path.stem}-{number}", content.get("setup", []) + case["steps"]


def main():
    library, log_bytes, flatc, *option = sys.argv[1:]
    cases = dict(read_cases())
    loaded = ctypes.CDLL(library)
    outcomes = [run_case(loaded, steps) for steps in cases.values()]
    convert(outcomes, log_bytes, flatc)
    lines = []
    for name, each in zip(cases, outcomes, strict=True):
        texts = ["".join(f"{name} {form} {VARYING.sub('', line)}\n" for line in each[form]) for form in FORMS]
        lines.append(" ".join([name, *(hashlib.sha256(text.encode()).hexdigest()[:10] for text in texts)]))
        if option == ["--show"]:
            print("".join(texts), end="")
    if option == ["--update"]:
        (HERE / "recorded.txt").write_text("\n".join(lines) + "\n", encoding="utf-8")
    recorded = {line.split()[0]: line.split()[1:] for line in (HERE / "recorded.txt").read_text().splitlines()}
    failed = 0
    for name, *sums in map(str.split, lines):
        known = recorded.get(name, [""] * len(FORMS))
        if changed := [form for form, old, new in zip(FORMS, known, sums, strict=True) if old != new]:
            failed += 1
            print(f"{name}: differs from the record in {', '.join(changed)}", file=sys.stderr)
    print(f"{len(lines) - failed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
