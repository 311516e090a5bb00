"""Lets the cases import the package from the build folder, and runs each of them in a new directory."""

import os
import sys

import pytest
from programs import built

sys.path.insert(0, os.path.dirname(built("GRAPE_PACKAGE")))


@pytest.fixture(autouse=True)
def in_folder(folder, monkeypatch):
    monkeypatch.chdir(folder)
