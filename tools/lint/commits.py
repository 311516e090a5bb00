"""Checks commit subjects: `area: verb what`, at most 60 characters, no full stop.

Checks only the latest commits of the current branch, and nothing in a shallow clone.
"""

import re

from tree import Problem

COUNT = 50
LENGTH_MAX = 60
# One or more areas, a colon, and text that does not start with a capital letter.
SUBJECT = re.compile(r"^[a-z0-9][a-z0-9_./,-]*(, [a-z0-9_./-]+)*: [a-z0-9`.\"'-]\S*( .*)?$")
# Commits whose subjects break the rules, but were already pushed.
EXCUSED = ("c760ec3",)


def check(tree):
    if (tree.git("rev-parse", "--is-shallow-repository") or "true").strip() != "false":
        return
    log = tree.git("log", "--no-merges", "--first-parent", f"--max-count={COUNT}",
                   "--format=%h %s") or ""
    for line in log.splitlines():
        commit, _, subject = line.partition(" ")
        if not commit.startswith(EXCUSED):
            yield from check_subject(commit, subject)


def check_subject(commit, subject):
    where = f"commit {commit}"
    if len(subject) > LENGTH_MAX:
        yield Problem(where, 0, f"the subject has {len(subject)} characters (maximum "
                                f"{LENGTH_MAX}); move details to the body")
    if not SUBJECT.match(subject):
        yield Problem(where, 0, f"the subject must be `area: verb what`, in lower case: {subject}")
    if subject.endswith("."):
        yield Problem(where, 0, "the subject ends with a full stop; remove it")
