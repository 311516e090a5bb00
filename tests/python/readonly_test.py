"""Tests databases that are opened read-only."""

import contextlib
import os
import pathlib
import random
import shutil

import grapedb
import numpy as np
from directory_test import create, files_of, ids_of, raises
from grapedb import Field
from process_test import run


def answers(db):
    points = db.collection("c")
    return ([(point.id, point.payload) for point in points.scroll()], points.count(Field("n") < 50),
            [hit.id for hit in points.search(np.arange(64.0), limit=20, exact=True)])


def copy_open_database(path, copy):
    """Copies again if LevelDB's thread has meanwhile replaced or removed a file."""
    for _ in range(100):
        before = sorted(os.listdir(f"{path}/store"))
        with contextlib.suppress(shutil.Error):
            shutil.copytree(path, copy, ignore=shutil.ignore_patterns("socket"))
            if sorted(os.listdir(f"{path}/store")) == before:
                return
        shutil.rmtree(copy)
    raise AssertionError("the store keeps changing")


def test_closed_and_killed_databases_give_all_answers_and_stay_unchanged():
    pathlib.Path("key").write_bytes(bytes(range(32)))
    for seed, key in enumerate([None, "file:key"]):
        choices, vectors, path = random.Random(seed), np.random.default_rng(seed), f"db{seed}"
        create(path, key=key).close()
        for _ in range(3):  # with a fourth table, LevelDB would compact during the copy
            with grapedb.open(path, key=key, background=False) as db:
                points = db.collection("c")
                points.create_index("n", "integer")
                for count in (300, 5):
                    ids = choices.sample(range(1000), count)
                    points.upsert(ids, vectors.random((count, 64)), [{"n": choices.randrange(99)} for _ in ids])
                points.delete(choices.sample(range(1000), 100))
                expected = answers(db)
                copy_open_database(path, "killed")
            with max(pathlib.Path("killed/store").glob("*.log")).open("ab") as log:
                log.write(b"a write that was torn")
            for each in (path, "killed"):
                before = files_of(each)
                with grapedb.open(each, key=key, read_only=True) as db:
                    assert answers(db) == expected
                    assert not db.verify()["problems"]
                    assert db.health()["level"] == "healthy"
                    assert db.info()["health"] == "ok"
                    db.backup("copy")
                assert files_of(each) == before
                with grapedb.open("copy", key=key) as db:
                    assert answers(db) == expected
                shutil.rmtree("copy")
            shutil.rmtree("killed")


def test_writes_are_refused():
    create("db").close()
    pathlib.Path("db/files/000099.vec").write_bytes(b"stays here")
    before = files_of("db")
    with grapedb.open("db", read_only=True) as db:
        points = db.create_collection("c", dim=64, if_not_exists=True)
        for write in (lambda: points.upsert([1], np.ones((1, 64))), lambda: points.delete([0]), db.optimize,
                      lambda: points.create_index("n", "integer"), lambda: db.delete_collection("c"),
                      lambda: db.create_collection("d", dim=1, if_not_exists=True)):
            with raises(grapedb.ReadOnlyError, "opened read-only"):
                write()
        with db.transaction() as transaction:
            assert transaction.collection("c").count() == 1
            with raises(grapedb.ReadOnlyError, "opened read-only"):
                transaction.collection("c").delete([0])
        db.flush()
        assert ids_of(db) == {0}
    assert files_of("db") == before


def test_nothing_is_created():
    with raises(grapedb.NotFoundError, "missing"):
        grapedb.open("missing", read_only=True)
    with raises(grapedb.InvalidError, "in memory"):
        grapedb.open(":memory:", read_only=True)
    assert os.listdir() == []


def test_readers_share_a_database_and_exclude_writers():
    with create("db"), raises(grapedb.BusyError, "open for writing"):
        grapedb.open("db", read_only=True)
    with grapedb.open("db", read_only=True), grapedb.open("db", read_only=True):
        assert run("import grapedb; print(grapedb.open('db', read_only=True).collection('c').count())") == "1\n"
        for shared in (True, False):
            with raises(grapedb.BusyError, "open read-only"):
                grapedb.open("db", shared=shared)
    grapedb.open("db").close()


def test_no_permission_to_write_is_needed():
    create("db").close()
    os.rmdir("db/files")  # git and some archives leave out empty folders
    for path in [pathlib.Path(), *pathlib.Path().rglob("*")]:
        path.chmod(0o555)
    user = os.geteuid()
    os.seteuid(user or 65534)
    try:
        with raises(grapedb.IoError, "can be opened read-only"):
            grapedb.open("db")
        with grapedb.open("db", read_only=True) as db:
            assert ids_of(db) == {0}
    finally:
        os.seteuid(user)


def test_files_may_be_links():
    create("cache").close()
    shutil.copytree(os.path.abspath("cache"), "db", copy_function=os.symlink)
    with grapedb.open("db", read_only=True) as db:
        assert ids_of(db) == {0}
