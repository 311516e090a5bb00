#!/usr/bin/env python3
"""Runs the tests of a build folder and counts the test cases.

`./dev test` and the sanitizer commands call this. It gets the list of test programs from Meson, runs
them in parallel, and prints the total as its last line: `N passed, N failed, N skipped`. It fails if
no case passed, a case failed, a program crashed or printed no result, or a skipped case is not listed
in tests/skips.txt.

The second tier consists of the suite `extra`, and of the cases with pytest's marker `extra`.
"""

import argparse
import concurrent.futures
import contextlib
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
from pathlib import Path

import selection
from test_results import Outcome, read_headlines, read_outcome, read_skips

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
SKIPS = os.path.join("tests", "skips.txt")
TAIL_LINES = 60
# The file in the build folder with the wall and CPU time of each program's last complete run.
TIMES = "test-times.json"
# Suite of tests that run `meson install`, and therefore need all installed targets.
INSTALLS_SUITE = "installs"
# Suite of tests that check the repository, not the library. Sanitizer runs leave it out.
TREE_SUITE = "tree"
# Suite of tests that would mostly wait for the disk. Their temporary files are in memory if there is room.
MANY_SYNCS_SUITE = "many_syncs"
MEMORY_FOLDER, MEMORY_FREE_BYTES_MIN = "/dev/shm", 1 << 30
# Tests that fail in an emulator, with the reason.
UNEMULATED = {
    "capi_scheduling": "QEMU does not support filters for system calls",
    "demo": "the program starts itself again, which only works outside of the emulator",
    "whole_database": "it measures the memory of the process, of which QEMU's translated code takes over 10 MiB",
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
    parser.add_argument("--print-suites", action="store_true", help=argparse.SUPPRESS)
    tiers = parser.add_mutually_exclusive_group()
    tiers.add_argument("--all", action="store_true", help="also run the second tier, which needs more tools and time")
    tiers.add_argument("--extra", action="store_true", help="run only the second tier")
    parser.add_argument("--only", metavar="SUITE", action="append", default=[],
                        help="run only this suite of the chosen tiers, such as `server`; can be repeated")
    parser.add_argument("--without", metavar="SUITE", action="append", default=[],
                        help="leave out a suite, such as `unit`; can be repeated")
    parser.add_argument("--filter", metavar="TEXT", default="",
                        help="run only programs, source files or cases of both tiers whose name contains this text")
    parser.add_argument("--quick", action="store_true", help="leave out slow tests (suite `slow`)")
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 1)
    return parser.parse_args()


def ask_meson(what, args):
    """Returns what `meson introspect` prints, without the time that Meson needs to start."""
    return json.loads(Path(args.build, "meson-info", f"intro-{what}.json").read_bytes())


def list_tests(args, targets):
    tiers = {2} if args.extra else {1, 2} if args.all or args.filter else {1}
    left_out = {*args.without, *["slow"] * args.quick, *[TREE_SUITE] * args.sanitizer}
    if selection.EXTRA_SUITE in left_out:
        tiers.discard(2)
    tests = []
    for test in ask_meson("tests", args):
        # Meson prefixes suites with the project: `grape:unit`.
        test["suites"] = {suite.partition(":")[2] for suite in test["suite"]} - {""}
        if selection.needs_packages(test):
            test["suites"].add("pytest")
        if left_out & test["suites"] or (args.only and test["suites"].isdisjoint(args.only)):
            continue
        is_script = selection.script_of(test, Path(args.build)) is not None
        if not selection.choose(test, tiers, args.filter, targets, Path(args.build)):
            continue
        if args.emulator and not emulate(test, args, targets):
            continue
        # The compiled tests of the second tier need only time.
        if selection.EXTRA_SUITE in test["suites"] and is_script:
            test["suites"].add("linters" if TREE_SUITE in test["suites"] else "scripts")
        tests.append(test)
    return tests


def key_of(test):
    """Returns the name of the test in TIMES. The tiers of one program have separate times."""
    return test["name"] + test.get("part", "")


def read_times(args):
    try:
        return json.loads(Path(args.build, TIMES).read_bytes())
    except (OSError, ValueError):
        return {}


def save_times(tests, args):
    times = read_times(args) | {key_of(test): test["times"] for test in tests if "times" in test}
    Path(args.build, TIMES).write_text(json.dumps(times, indent=1, sort_keys=True), encoding="utf-8")


def longest_first(tests, times):
    """In this order, all cores finish at about the same time. Tests without a known time come first."""
    return sorted(tests, reverse=True, key=lambda test: (
        times.get(key_of(test), {}).get("wall_s", float("inf")), test["priority"], test["timeout"]))


def targets_of(tests, args, targets):
    """Returns the files that ninja must build for the tests."""
    needed = {target for test in tests for target in test["depends"]}
    installs = any(INSTALLS_SUITE in test["suites"] for test in tests)
    return [os.path.relpath(path, args.build) for target in targets
            if target["id"] in needed or (installs and target["installed"]) for path in target["filename"]]


def emulate(test, args, targets):
    """Lets the emulator run the programs of a test. Returns False if the test cannot run this way: tests that
    check the repository start no program, and Python cannot load a library for another CPU."""
    kinds = {path: target["type"] for target in targets for path in target["filename"]}

    def path_of(word):
        # Meson gives the paths of some built files relative to the build folder.
        return os.path.normpath(os.path.join(args.build, word))

    def wrapped(word):
        return emulated(path_of(word), args) if kinds.get(path_of(word)) == "executable" else word

    used = [kinds.get(path_of(word)) for word in [*test["cmd"], *test["env"].values()]]
    loads_library = "shared library" in used or "GRAPE_PACKAGE" in test["env"]
    if test["name"] in UNEMULATED or "executable" not in used or (loads_library and used[0] != "executable"):
        return False
    test["cmd"] = [wrapped(word) for word in test["cmd"]]
    test["env"] = {name: wrapped(value) for name, value in test["env"].items()}
    positive, negative = selection.google_filter(test)
    selection.set_google_filter(test, positive, negative + UNEMULATED_CASES)
    return True


def emulated(program, args):
    """Returns the path of a script that starts `program` in the emulator."""
    script = os.path.join(args.build, "emulated", os.path.relpath(program, args.build))
    os.makedirs(os.path.dirname(script), exist_ok=True)
    with open(script, "w", encoding="utf-8") as file:
        file.write(f'#!/bin/sh\nexec {args.emulator} {shlex.quote(program)} "$@"\n')
    os.chmod(script, 0o755)
    return script


def has_memory_folder():
    return os.access(MEMORY_FOLDER, os.W_OK) and shutil.disk_usage(MEMORY_FOLDER).free >= MEMORY_FREE_BYTES_MIN


def environment(test, args, report_path):
    result = dict(os.environ, **test["env"])
    result["GTEST_OUTPUT"] = "json:" + report_path
    result["GTEST_COLOR"] = "no"
    if MANY_SYNCS_SUITE in test["suites"] and has_memory_folder():
        result["TMPDIR"] = MEMORY_FOLDER
    if args.quick:
        result["GRAPE_TEST_QUICK"] = "1"
    return result


def run_program(test, args, log_path, report_path):
    """Returns the exit code, whether the program timed out, and its CPU time with that of the children it waited for.

    The program gets its own process group, so that a timeout also kills its child processes.
    """
    timeout = test["timeout"] * args.timeout_factor if test["timeout"] > 0 else None
    # With --verbose, the log names the case that crashes or hangs.
    more = ["--verbose", "--junitxml=" + report_path] if selection.uses_pytest(test) else []
    with open(log_path, "wb") as log:
        process = subprocess.Popen(test["cmd"] + more, env=environment(test, args, report_path),
                                   cwd=test["workdir"] or args.build, stdin=subprocess.DEVNULL,
                                   stdout=log, stderr=subprocess.STDOUT, start_new_session=True)
    timed_out = threading.Event()

    def kill():
        timed_out.set()
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)

    timer = threading.Timer(timeout, kill)
    timer.daemon = True
    timer.start()
    _, status, usage = os.wait4(process.pid, 0)
    timer.cancel()
    process.returncode = os.waitstatus_to_exitcode(status)
    return process.returncode, timed_out.is_set(), usage.ru_utime + usage.ru_stime


def run_test(test, args, folder):
    base = os.path.join(folder, str(id(test)))
    started = time.monotonic()
    report_path, log_path = base + (".xml" if selection.uses_pytest(test) else ".json"), base + ".txt"
    try:
        exit_code, timed_out, cpu_s = run_program(test, args, log_path, report_path)
    except OSError as error:
        outcome = Outcome()
        outcome.fail(f"cannot start: {error}")
        report(test, outcome, 0, 0, "")
        return outcome
    with open(log_path, encoding="utf-8", errors="replace") as log:
        output = log.read()
    outcome = read_outcome(test["name"], exit_code, timed_out, output, report_path)
    if args.filter and outcome.problems == ["ran no test case"]:
        return Outcome()  # this build leaves out the matching cases
    wall_s = time.monotonic() - started
    if not (outcome.failed or args.quick) and args.filter in test["name"]:
        test["times"] = {"wall_s": round(wall_s, 2), "cpu_s": round(cpu_s, 2)}
    report(test, outcome, wall_s, cpu_s, output)
    return outcome


def report(test, outcome, wall_s, cpu_s, output):
    with print_lock:
        word = "FAILED" if outcome.failed else "ok"
        print(f"{word:6} {test['name']:40} {outcome.passed:5} passed {outcome.failed:3} failed "
              f"{len(outcome.skipped):3} skipped {wall_s:7.1f} s {cpu_s:7.1f} s CPU", flush=True)
        for line in read_headlines(test["name"], output):
            print(line, flush=True)
        if outcome.failed:
            for line in output.splitlines()[-TAIL_LINES:]:
                print("    | " + line)
            for problem in outcome.problems:
                print(f"FAILED {test['name']}: {problem}", flush=True)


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
    args.build = os.path.realpath(args.build)
    targets = ask_meson("targets", args)
    tests = longest_first(list_tests(args, targets), read_times(args))
    if args.print_targets:
        print(*targets_of(tests, args, targets))
    if args.print_suites:
        print(*sorted({suite for test in tests for suite in test["suites"]}))
    if args.print_targets or args.print_suites:
        return 0
    folder = os.path.join(args.build, "results")
    os.makedirs(folder, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=folder) as results:
        outcomes = run_all(tests, args, results)
    save_times(tests, args)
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
