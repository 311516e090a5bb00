#!/usr/bin/env python3
"""Runs all tests of a build folder and counts the test cases.

`./dev test` and the sanitizer commands call this. It gets the list of test programs from Meson, runs
them in parallel, and prints the total as its last line: `N passed, N failed, N skipped`. It fails if
no case passed, a case failed, a program crashed or printed no result, or a skipped case is not listed
in tests/skips.txt.
"""

import argparse
import concurrent.futures
import fnmatch
import json
import os
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time

from test_results import Outcome, read_headlines, read_outcome, read_skips

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
SKIPS = os.path.join("tests", "skips.txt")
TAIL_LINES = 60
# Suite of tests that check the repository, not the library. Sanitizer runs leave it out.
TREE_SUITE = "tree"
# Suite of tests that would mostly wait for the disk. Their temporary files are in memory if there is room.
MANY_SYNCS_SUITE = "many_syncs"
MEMORY_FOLDER, MEMORY_FREE_BYTES_MIN = "/dev/shm", 1 << 30
# Tests that fail in an emulator, with the reason.
UNEMULATED = {
    "capi_scheduling": "QEMU does not support filters for system calls",
    "demo": "the program starts itself again, which only works outside of the emulator",
}
# GoogleTest cases that fail in an emulator. QEMU ignores madvise(), which detects a file that was cut.
UNEMULATED_CASES = ["BlobDamage.of_a_file_that_is_cut_under_its_map_is_a_status_at_first_use"]
print_lock = threading.Lock()


def options():
    parser = argparse.ArgumentParser(prog="./dev test", description=__doc__.split("\n\n")[0])
    parser.add_argument("--build", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--timeout-factor", type=float, default=4, help=argparse.SUPPRESS)
    parser.add_argument("--sanitizer", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("--emulator", help=argparse.SUPPRESS)
    parser.add_argument("--print-targets", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("--without", metavar="SUITE", action="append", default=[],
                        help="leave out a suite, such as `unit`; can be repeated")
    parser.add_argument("--filter", default="", help="run only tests or cases whose name contains this text")
    parser.add_argument("--quick", action="store_true", help="leave out slow tests (suite `slow`)")
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 1)
    return parser.parse_args()


def ask_meson(what, args):
    return json.loads(subprocess.run(["meson", "introspect", what, args.build], check=True,
                                     stdout=subprocess.PIPE, text=True).stdout)


def list_tests(args):
    tests = []
    for test in ask_meson("--tests", args):
        # Meson prefixes suites with the project: `grape:unit`.
        test["suites"] = {suite.rpartition(":")[2] for suite in test["suite"]}
        if (args.quick and "slow" in test["suites"]) or set(args.without) & set(test["suites"]):
            continue
        if args.sanitizer and TREE_SUITE in test["suites"]:
            continue
        if args.emulator and not emulate(test, args):
            continue
        tests.append(test)
    # Start long tests first, so that all cores finish at about the same time. Tests that must run
    # alone come last.
    tests.sort(key=lambda test: (not test["is_parallel"], -test["priority"], -test["timeout"]))
    return tests


def targets_of(tests, args):
    """Returns the files that ninja must build for the tests."""
    needed = {target for test in tests for target in test["depends"]}
    return [os.path.relpath(path, args.build) for target in ask_meson("--targets", args)
            if target["id"] in needed for path in target["filename"]]


def emulate(test, args):
    """Lets the emulator run the programs of a test. Returns False if the test cannot run this way: tests that
    check the repository start no program, and Python cannot load a library for another CPU."""
    if test["name"] in UNEMULATED:
        return False
    # Meson gives the paths of some built files relative to the build folder.
    paths = [os.path.normpath(os.path.join(args.build, word)) for word in test["cmd"]]
    built = [path for path in paths if path.startswith(args.build + os.sep) and os.path.isfile(path)
             and os.access(path, os.X_OK)]
    programs = [path for path in built if not path.endswith(".so") and ".so." not in path]
    if not programs or (programs != built and paths[0] not in programs):
        return False
    test["cmd"] = [emulated(path, args) if path in programs else word
                   for word, path in zip(test["cmd"], paths)]
    return True


def emulated(program, args):
    """Returns the path of a script that starts `program` in the emulator."""
    script = os.path.join(args.build, "emulated", os.path.relpath(program, args.build))
    os.makedirs(os.path.dirname(script), exist_ok=True)
    with open(script, "w", encoding="utf-8") as file:
        file.write(f'#!/bin/sh\nexec {args.emulator} {shlex.quote(program)} "$@"\n')
    os.chmod(script, 0o755)
    return script


def is_program_chosen(test, wanted):
    """Whether to run the program. GoogleTest programs always run, and filter their own cases."""
    is_google_test = "unit" in test["suites"] and not test["name"].startswith("fuzz_")
    return not wanted or wanted in test["name"] or is_google_test


def has_memory_folder():
    return os.access(MEMORY_FOLDER, os.W_OK) and shutil.disk_usage(MEMORY_FOLDER).free >= MEMORY_FREE_BYTES_MIN


def environment(test, args, json_path):
    result = dict(os.environ, **test["env"])
    result["GTEST_OUTPUT"] = "json:" + json_path
    result["GTEST_COLOR"] = "no"
    if MANY_SYNCS_SUITE in test["suites"] and has_memory_folder():
        result["TMPDIR"] = MEMORY_FOLDER
    if args.quick:
        result["GRAPE_TEST_QUICK"] = "1"
    if args.filter and args.filter not in test["name"]:
        result["GTEST_FILTER"] = f"*{args.filter}*"
    if args.emulator:
        result["GTEST_FILTER"] = result.get("GTEST_FILTER", "*") + "-" + ":".join(UNEMULATED_CASES)
    return result


def run_program(test, args, log_path, json_path):
    """Returns the exit code and whether the program timed out.

    The program gets its own process group, so that a timeout also kills its child processes.
    """
    timeout = test["timeout"] * args.timeout_factor if test["timeout"] > 0 else None
    with open(log_path, "wb") as log:
        process = subprocess.Popen(test["cmd"], env=environment(test, args, json_path),
                                   cwd=test["workdir"] or args.build, stdin=subprocess.DEVNULL,
                                   stdout=log, stderr=subprocess.STDOUT, start_new_session=True)
        try:
            return process.wait(timeout), False
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            return process.wait(), True


def run_test(test, args, folder):
    base = os.path.join(folder, str(id(test)))
    started = time.monotonic()
    json_path, log_path = base + ".json", base + ".txt"
    try:
        exit_code, timed_out = run_program(test, args, log_path, json_path)
    except OSError as error:
        outcome = Outcome()
        outcome.fail(f"cannot start: {error}")
        report(test, outcome, 0, "")
        return outcome
    with open(log_path, encoding="utf-8", errors="replace") as log:
        output = log.read()
    outcome = read_outcome(test["name"], exit_code, timed_out, output, json_path)
    if args.filter and outcome.problems == ["ran no test case"]:
        return Outcome()  # the filter matches no case of this program
    report(test, outcome, time.monotonic() - started, output)
    return outcome


def report(test, outcome, seconds, output):
    with print_lock:
        word = "FAILED" if outcome.failed else "ok"
        print(f"{word:6} {test['name']:40} {outcome.passed:5} passed {outcome.failed:3} failed "
              f"{len(outcome.skipped):3} skipped {seconds:7.1f} s", flush=True)
        for line in read_headlines(test["name"], output):
            print(line, flush=True)
        if outcome.failed:
            for line in output.splitlines()[-TAIL_LINES:]:
                print("    | " + line)
            for problem in outcome.problems:
                print(f"    {test['name']}: {problem}", flush=True)


def run_all(tests, args, folder):
    outcomes = []
    with concurrent.futures.ThreadPoolExecutor(max(1, args.jobs)) as pool:
        together = [test for test in tests if test["is_parallel"]]
        outcomes += pool.map(lambda test: run_test(test, args, folder), together)
    for test in tests:
        if not test["is_parallel"]:
            outcomes.append(run_test(test, args, folder))
    return outcomes


def unlisted_skips(outcomes):
    """Returns an error for each skipped case that is not in tests/skips.txt.

    For the other skipped cases, prints the reason given there.
    """
    in_ci = bool(os.environ.get("CI"))
    skips, problems = read_skips(os.path.join(ROOT, SKIPS), in_ci)
    for outcome in outcomes:
        for name in outcome.skipped:
            listed = [key for key in skips if fnmatch.fnmatchcase(name, key)]
            if listed:
                print(f"skipped {name}: {skips[listed[0]]}")
            elif in_ci:
                problems.append(f"{name} was skipped, which {SKIPS} does not allow in CI")
            else:
                problems.append(f"{name} was skipped but is not listed in {SKIPS}; "
                                "make it run, or add a line `suite.case | reason`")
    return problems


def main():
    args = options()
    args.build = os.path.abspath(args.build)
    tests = [test for test in list_tests(args) if is_program_chosen(test, args.filter)]
    if args.print_targets:
        print(*targets_of(tests, args))
        return 0
    folder = os.path.join(args.build, "results")
    os.makedirs(folder, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=folder) as results:
        outcomes = run_all(tests, args, results)
    problems = unlisted_skips(outcomes)
    for problem in problems:
        print("FAILED " + problem)
    passed = sum(outcome.passed for outcome in outcomes)
    failed = sum(outcome.failed for outcome in outcomes) + len(problems)
    skipped = sum(len(outcome.skipped) for outcome in outcomes)
    if passed == 0:
        print("FAILED no case passed: " + (f"no name contains {args.filter!r}" if args.filter else
                                           "there are no tests"))
    print(f"{passed} passed, {failed} failed, {skipped} skipped", flush=True)
    return 0 if passed and not failed else 1


if __name__ == "__main__":
    sys.exit(main())
