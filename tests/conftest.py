"""Gives pytest the fixture `folder`, the cases that are named without `test_`, and the seed of random cases."""

import inspect
import os
import random
import shlex
import subprocess
import sys
import tempfile
from unittest import mock

import pytest

ISOLATE = ["unshare", "--map-root-user", "--mount"]


@pytest.fixture
def folder():
    """A new directory. Changes to the environment end with the case.

    Unlike `tmp_path`, its path is short enough for sockets, and other users can enter its parent."""
    with tempfile.TemporaryDirectory(prefix="grape-", ignore_cleanup_errors=True) as path, mock.patch.dict(os.environ):
        yield path


def pytest_pycollect_makeitem(collector, name, obj):
    """In a file without `test_` functions, each function whose only parameter is `folder` is a case.

    tools/dev/case_names.py has the same rule."""
    if (inspect.isfunction(obj) and obj.__module__ == collector.module.__name__
            and list(inspect.signature(obj).parameters) == ["folder"]
            and not any(each.startswith("test_") for each in vars(collector.module))):
        return pytest.Function.from_parent(collector, name=name)
    return None


def pytest_configure():
    os.environ.setdefault("GRAPE_SEED", str(random.randrange(1 << 31)))


def pytest_terminal_summary(terminalreporter, exitstatus):
    if exitstatus == pytest.ExitCode.TESTS_FAILED:
        terminalreporter.write_line(f"GRAPE_SEED={os.environ['GRAPE_SEED']} repeats random cases")


def pytest_pyfunc_call(pyfuncitem):
    """Runs each case with the marker `mounts` in a namespace in which it can mount file systems."""
    if not pyfuncitem.get_closest_marker("mounts") or "GRAPE_IS_ISOLATED" in os.environ:
        return None
    probe = [*ISOLATE, "mount", "-t", "tmpfs", "none", pyfuncitem.funcargs["folder"]]
    if subprocess.run(shlex.join(probe), shell=True, check=False).returncode != 0:
        pytest.skip("cannot mount a file system")
    subprocess.run([*ISOLATE, sys.executable, "-m", "pytest", f"{pyfuncitem.path}::{pyfuncitem.name}"],
                   env=os.environ | {"GRAPE_IS_ISOLATED": "1"}, check=True)
    return True
