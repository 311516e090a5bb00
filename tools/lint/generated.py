"""Checks that files which are generated from the schemas are up to date."""

import os
import shutil
import subprocess
import sys

import formatting
from linters import NotInstalledError
from tree import Problem

GENERATORS = ("tools/generate/messages.py", "tools/generate/models.py", "tools/generate/flat_tables.py",
              "tools/generate/providers.py")


def check(tree):
    for generator in filter(tree.exists, GENERATORS):
        if shutil.which("flatc") is None:
            yield Problem(generator, 0, "flatc is not installed; ./dev lint installs it")
            return
        if shutil.which(formatting.PROGRAM) is None:
            raise NotInstalledError(f"{formatting.PROGRAM} is not installed")
        run = subprocess.run([sys.executable, "-B", os.path.join(tree.root, generator), "--check", "flatc"],
                             check=False, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
        if run.returncode != 0:
            yield Problem(generator, 0, run.stderr.strip().splitlines()[-1])
