"""Runs each case with the marker `mounts` in a namespace in which it can mount file systems."""

import os
import shlex
import subprocess
import sys

import pytest

ISOLATE = ["unshare", "--map-root-user", "--mount"]


def pytest_pyfunc_call(pyfuncitem):
    if not pyfuncitem.get_closest_marker("mounts") or "GRAPE_IS_ISOLATED" in os.environ:
        return None
    probe = [*ISOLATE, "mount", "-t", "tmpfs", "none", pyfuncitem.funcargs["folder"]]
    if subprocess.run(shlex.join(probe), shell=True, check=False).returncode != 0:
        pytest.skip("cannot mount a file system")
    subprocess.run([*ISOLATE, sys.executable, "-m", "pytest", f"{pyfuncitem.path}::{pyfuncitem.name}"],
                   env=os.environ | {"GRAPE_IS_ISOLATED": "1"}, check=True)
    return True
