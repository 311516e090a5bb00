"""Runs each attack in a child process, because it may crash, hang, or change the limits of its process."""

import os
import random

import pytest
from attack_support import in_child


def pytest_pyfunc_call(pyfuncitem):
    def work():
        random.seed(int(os.environ["GRAPE_SEED"]))
        return pyfuncitem.obj(pyfuncitem.funcargs["folder"])

    answer = in_child(work, 300)
    if answer != ["ok", None]:
        pytest.fail("\n".join(map(str, answer)), pytrace=False)
    return True
