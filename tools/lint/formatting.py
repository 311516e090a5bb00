"""Checks the format of all C and C++ files with clang-format 14; other versions format differently."""

import re
import shutil
import subprocess

from linters import NotInstalledError
from tree import Problem

PROGRAM = "clang-format-14"
COMPLAINT = re.compile(r"^(.*?):(\d+):\d+: error: code should be clang-formatted", re.M)


def check(tree):
    paths = tree.cpp()
    if not paths or not tree.exists(".clang-format"):
        return
    if shutil.which(PROGRAM) is None:
        raise NotInstalledError(f"{PROGRAM} is not installed")
    run = subprocess.run([PROGRAM, "--dry-run", "-Werror", *paths], cwd=tree.root, check=False,
                         stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
    told = set()
    for path, line in COMPLAINT.findall(run.stderr.decode("utf-8", "replace")):
        if path not in told:
            told.add(path)
            yield Problem(path, int(line), "not formatted; run ./dev format")
    if run.returncode != 0 and not told:
        yield Problem(".clang-format", 1, f"{PROGRAM} failed: {run.stderr.decode('utf-8', 'replace')}")
