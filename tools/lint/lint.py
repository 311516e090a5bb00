#!/usr/bin/env python3
"""Checks the rules of this repository. Each message says where the problem is and how to fix it.

usage: lint.py [--root FOLDER] [--only CHECK]
"""

import argparse
import os
import sys

import commits
import english
import folders
import forbidden
import formatting
import generated
import includes
import layers
import linters
import locks
import marks
import sizes
import system_headers
import tidy
import unused
from tree import Tree

CHECKS = {
    "layers": layers.check,
    "folders": folders.check,
    "includes": includes.check,
    "system": system_headers.check,
    "sizes": sizes.check,
    "english": english.check,
    "forbidden": forbidden.check,
    "locks": locks.check,
    "marks": marks.check,
    "unused": unused.check,
    "commits": commits.check,
    "formatting": formatting.check,
    "generated": generated.check,
    "ruff": linters.ruff,
    "mypy": linters.mypy,
    "shellcheck": linters.shellcheck,
    "eslint": linters.eslint,
    "clang-tidy": tidy.check,
}
ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))


def show(kind, problem):
    place = f"{problem.path}:{problem.line}" if problem.line else problem.path
    print(f"{place}: {kind}: {problem.text}")


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n\n")[0])
    parser.add_argument("--root", default=ROOT, help="root folder of the repository to check")
    parser.add_argument("--only", choices=sorted(CHECKS), help="run only this check")
    args = parser.parse_args()
    tree = Tree(args.root)
    # First, because the test runner shows only the last lines.
    for problem in sizes.warnings(tree):
        show("warning", problem)
    failed = skipped = 0
    chosen = [args.only] if args.only else list(CHECKS)
    for name in chosen:
        try:
            problems = sorted(set(CHECKS[name](tree)))
        except linters.NotInstalledError as error:
            print(f"skipped: {name}: {error}")
            skipped += 1
            continue
        for problem in problems:
            show(name, problem)
        failed += bool(problems)
    print(sizes.summary(tree))
    print(f"{len(chosen) - failed - skipped} passed, {failed} failed, {skipped} skipped")
    return 1 if failed or (skipped and os.environ.get("CI")) else 0


if __name__ == "__main__":
    sys.exit(main())
