"""Runs the checks that CI leaves out, and remembers on which commit each part last passed.

A part that has passed on the present sources is not run again, so the same command continues an interrupted run. The
name of a group, such as `platforms`, stands for all its parts.
"""

import argparse
import hashlib
import json
import os
import shlex
import subprocess
import sys
import time
from pathlib import Path
from typing import TypedDict


class Pass(TypedDict):
    sources: str
    date: str
    minutes: int


def git(*arguments: str) -> bytes:
    done = subprocess.run(["git", *arguments], stdout=subprocess.PIPE, check=False)
    if done.returncode != 0:
        sys.exit("dev: check-release needs a clone with its history")
    return done.stdout


def name_sources() -> str:
    """Returns the commit, followed by `+` and a hash of the changes if some are not committed."""
    changes = git("diff", "--binary", "HEAD")
    for name in git("ls-files", "-z", "--others", "--exclude-standard").split(b"\0")[:-1]:
        path = Path(os.fsdecode(name))
        changes += name + (path.read_bytes() if path.is_file() else b"")
    commit = git("rev-parse", "HEAD").decode()[:10]
    return f"{commit}+{hashlib.sha256(changes).hexdigest()[:6]}" if changes else commit


class Records:
    """A folder with the output and the last pass of each part."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        folder.mkdir(parents=True, exist_ok=True)

    def file(self, part: str, ending: str) -> Path:
        return self.folder / (part.replace("/", "-") + ending)

    def last_pass(self, part: str) -> Pass | None:
        path = self.file(part, ".json")
        found: Pass | None = json.loads(path.read_text()) if path.exists() else None
        return found

    def state(self, part: str, sources: str) -> str:
        failure, last = self.file(part, ".failed"), self.last_pass(part)
        if failure.exists() and failure.read_text() == sources:
            return "FAILED"
        return "passed" if last and last["sources"] == sources else "not run"

    def add_pass(self, part: str, record: Pass) -> None:
        self.file(part, ".new").write_text(json.dumps(record))
        self.file(part, ".new").replace(self.file(part, ".json"))
        self.file(part, ".failed").unlink(missing_ok=True)


def run_part(part: str, command: str, records: Records) -> None:
    sources, started, log = name_sources(), time.monotonic(), records.file(part, ".log")
    print(f"{part}: running {command}; its output is in {os.path.relpath(log)}", flush=True)
    # As in CI, a warning or a missing tool is a failure.
    environment = dict(os.environ, CI="true", GRAPE_WERROR="1")
    with log.open("wb") as output:
        done = subprocess.run(shlex.split(command), stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                              env=environment, check=False)
    if done.returncode != 0:
        records.file(part, ".failed").write_text(sources)
        print(f"{part}: FAILED", *log.read_text(errors="replace").splitlines()[-20:], sep="\n    | ", flush=True)
    elif name_sources() != sources:
        print(f"{part}: does not count, because the sources changed while it ran", flush=True)
    else:
        minutes = round((time.monotonic() - started) / 60)
        records.add_pass(part, Pass(sources=sources, date=time.strftime("%Y-%m-%d"), minutes=minutes))


def choose(parts: list[str], names: list[str]) -> list[str]:
    chosen: list[str] = []
    for name in names or parts:
        matches = [part for part in parts if name in (part, part.partition("/")[0])]
        if not matches:
            sys.exit(f"dev: unknown part '{name}'; there are {' '.join(parts)}")
        chosen += matches
    return list(dict.fromkeys(chosen))


def print_table(parts: list[str], records: Records, sources: str) -> None:
    print(f"{'part':28}{'on ' + sources:22}last passed")
    for part in parts:
        last = records.last_pass(part)
        when = f"{last['sources']}, {last['date']}, in {last['minutes']} min" if last else "never"
        print(f"{part:28}{records.state(part, sources):22}{when}")


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev check-release", description=__doc__)
    parser.add_argument("--records", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--status", action="store_true", help="only print which part last passed on which commit")
    parser.add_argument("--again", action="store_true", help="also run the parts that have passed on these sources")
    parser.add_argument("names", nargs="*", metavar="PART", help="default: all parts")
    options = parser.parse_intermixed_args()
    # Each line of the input has the name of a part and its command.
    commands = {name: command.strip() for name, command in (line.split(maxsplit=1) for line in sys.stdin)}
    chosen, records = choose(list(commands), options.names), Records(options.records)
    for part in [] if options.status else chosen:
        if options.again or records.state(part, name_sources()) != "passed":
            run_part(part, commands[part], records)
    sources = name_sources()
    print_table(list(commands), records, sources)
    return 0 if options.status or all(records.state(part, sources) == "passed" for part in chosen) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit("dev: interrupted; ./dev check-release continues with the part that was running")
