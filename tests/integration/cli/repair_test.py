"""Tests keys, `grape health` and `grape salvage`."""

import os
import pathlib
from unittest import mock

from cli_support import count, grape, rows, write, write_npy


def create(folder):
    grape(folder, "import", "db", "c", write_npy(folder, rows(30, 4)), "--create")


def keys_come_from_the_environment(folder):
    first, second = ("file:" + write(folder, name, os.urandom(32)) for name in ("first", "second"))
    create(folder)
    grape(folder, "backup", "db", "secret", "--encrypt", code=2, text="GRAPE_NEW_KEY")
    with mock.patch.dict(os.environ, GRAPE_NEW_KEY=first):
        grape(folder, "backup", "db", "secret", "--encrypt")
    grape(folder, "count", "secret", "c", code=4, text="is encrypted; set GRAPE_KEY")
    assert "encrypted yes" in grape(folder, "inspect", "secret").out
    with mock.patch.dict(os.environ, GRAPE_KEY=first, GRAPE_NEW_KEY=second):
        grape(folder, "change-key", "secret")
        grape(folder, "verify", "secret", code=4, text="key: wrong")
    with mock.patch.dict(os.environ, GRAPE_KEY=second):
        assert grape(folder, "count", "secret", "c").out == "30\n"
    with mock.patch.dict(os.environ, GRAPE_KEY=""):
        grape(folder, "create", "new", "c", "-d", 2, code=2, text="GRAPE_KEY")


def a_database_that_does_not_open_is_salvaged(folder):
    create(folder)
    os.rename(folder + "/db", folder + "/damaged")
    for name in ("GRAPE", "store/CURRENT"):
        path = pathlib.Path(folder, "damaged", name)
        path.write_bytes(path.read_bytes()[:-1] + b"\x01")
    problems = grape(folder, "verify", "damaged", code=7, text="`grape salvage`").out.splitlines()
    assert [line.split(": ")[1] for line in problems] == ["damaged/GRAPE", "damaged/store/CURRENT"], problems
    assert grape(folder, "salvage", "damaged", "db").out.split()[-2:] == ["c", "30"]
    assert count(folder) == 30
    grape(folder, "salvage", "damaged", "db", code=5)


def health_lists_its_checks(folder):
    create(folder)
    assert [line.split()[0] for line in grape(folder, "health", "db").out.splitlines()[-5:]] == [
        "store", "background", "memory", "disk", "search"]
    assert grape(folder, "health", "db", "--json").json()["checks"]["store"]["level"] == "healthy"
