"""Reads the results of one test program.

GoogleTest programs write a JSON file, and pytest an XML file. Other test programs must end their output
with a line `N passed, N failed, N skipped`, and print a line `skipped: CASE: REASON` for each skipped
case. The full name of a case without GoogleTest is PROGRAM.CASE, with the program's name in meson.build.
"""

import json
import re
import signal
from xml.etree import ElementTree

SUMMARY = re.compile(r"^(\d+) passed, (\d+) failed, (\d+) skipped\s*$", re.M)
SKIPPED = re.compile(r"^skipped: ([^:\n]+):? *(.*)$", re.M)
NOT_IN_CI = "[not in CI]"


class Outcome:
    """The results of one program: counts, names of skipped cases, descriptions of failures."""

    def __init__(self):
        self.passed = 0
        self.failed = 0
        self.skipped = []
        self.problems = []

    def fail(self, problem):
        self.failed += 1
        self.problems.append(problem)


def read_outcome(name, exit_code, timed_out, output, report_path):
    """Returns the outcome of a program. `exit_code` is negative if a signal ended it."""
    outcome = Outcome()
    summary = False
    try:
        with open(report_path, encoding="utf-8", errors="replace") as file:
            if report_path.endswith(".xml"):
                add_pytest(outcome, name, ElementTree.parse(file))
            else:
                add_gtest(outcome, json.load(file))
        summary = True
    except FileNotFoundError:
        summary = add_printed(outcome, name, output)
    except (ValueError, KeyError, TypeError, ElementTree.ParseError) as error:
        outcome.fail(f"cannot read its result file: {error}")
    judge_end(outcome, exit_code, timed_out, summary)
    return outcome


def judge_end(outcome, exit_code, timed_out, summary):
    """Adds a failure if the program timed out, crashed, or gave no result or a contradictory one."""
    if timed_out:
        outcome.fail("timed out")
    elif exit_code < 0:
        outcome.fail(f"killed by signal {signal_name(-exit_code)}")
    elif not summary:
        outcome.fail(f"printed no summary (exit code {exit_code})")
    elif exit_code != 0 and outcome.failed == 0:
        outcome.fail(f"exit code {exit_code}, although no case failed")
    elif outcome.passed + outcome.failed + len(outcome.skipped) == 0:
        outcome.fail("ran no test case")


def signal_name(number):
    try:
        return signal.Signals(number).name
    except ValueError:
        return str(number)


def add_gtest(outcome, report):
    for suite in report["testsuites"]:
        for case in suite["testsuite"]:
            name = f"{suite['name']}.{case['name']}"
            if case.get("failures"):
                outcome.fail(name)
            elif case["result"] == "COMPLETED":
                outcome.passed += 1
            elif case["result"] == "SKIPPED":
                outcome.skipped.append(name)
            # Disabled cases count as skipped; cases that the filter excludes do not.
            elif "DISABLED_" in name:
                outcome.skipped.append(name)


def add_pytest(outcome, name, report):
    for case in report.iter("testcase"):
        if problems := case.findall("failure") + case.findall("error"):
            outcome.fail(case.get("name") + ": " + problems[0].get("message", "").partition("\n")[0][:600])
        elif case.find("skipped") is not None:
            outcome.skipped.append(f"{name}.{case.get('name')}")
        else:
            outcome.passed += 1


def add_printed(outcome, name, output):
    """Adds the results that the program printed. Returns False if there is no summary line."""
    found = list(SUMMARY.finditer(output))
    if not found:
        return False
    passed, failed, skipped = (int(count) for count in found[-1].groups())
    outcome.passed += passed
    outcome.failed += failed
    if failed:
        outcome.problems.append(f"{failed} cases failed, see the output")
    outcome.skipped += [f"{name}.{case}" for case, _ in SKIPPED.findall(output)]
    if len(outcome.skipped) != skipped:
        outcome.fail(f"reported {skipped} skipped cases, but named {len(outcome.skipped)}")
    return True


def read_headlines(name, output):
    """Returns the lines that are shown even if all cases passed: those that start with the name of the
    program and a colon. Equal lines count once."""
    return list(dict.fromkeys(line for line in output.splitlines() if line.startswith(name + ": ")))


def read_skips(path, in_ci=False):
    """Reads tests/skips.txt, the list of cases that may be skipped.

    Each line is `suite.case | reason`; `*` stands for any characters. Returns a dictionary from
    patterns to reasons, and a list of errors for malformed lines. In CI, the list ends at the line
    `[not in CI]`.
    """
    skips, problems = {}, []
    with open(path, encoding="utf-8") as file:
        for number, line in enumerate(file, 1):
            line = line.strip()
            if line == NOT_IN_CI and in_ci:
                break
            if not line or line.startswith("#") or line == NOT_IN_CI:
                continue
            pattern, bar, reason = (part.strip() for part in line.partition("|"))
            if not (pattern and bar and reason) or pattern == "*":
                problems.append(f"{path}:{number}: expected `suite.case | reason`")
            else:
                skips[pattern] = reason
    return skips, problems
