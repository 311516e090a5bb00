"""Runs a list of test cases and prints a summary."""

import traceback
import unittest


def run_cases(cases, call):
    """Runs each case with `call`. Returns the exit code: 1 if a case failed."""
    failed = skipped = 0
    for case in cases:
        try:
            call(case)
        except unittest.SkipTest as reason:
            print(f"skipped: {case.__name__}: {reason}")
            skipped += 1
        except Exception as problem:  # pylint: disable=broad-except
            traceback.print_exc()
            print(f"FAILED {case.__name__}: {problem}")
            failed += 1
    print(f"{len(cases) - failed - skipped} passed, {failed} failed, {skipped} skipped")
    return 1 if failed else 0
