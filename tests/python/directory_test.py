"""Tests that a handle belongs to its directory, whatever happens to the name."""

import logging
import itertools
import os
import pathlib
import random
import shutil
import threading
import unittest

import grapedb
import numpy as np

raises = unittest.TestCase().assertRaisesRegex
logging.disable()


def files_of(folder):
    """Returns everything about the files that a write would change."""
    return {str(path.relative_to(folder)): (path.stat().st_ctime_ns, path.is_file() and path.read_bytes())
            for path in [pathlib.Path(folder), *pathlib.Path(folder).rglob("*")]}


def ids_of(db):
    return {point.id for point in db.collection("c").scroll()}


def create(path, **options):
    db = grapedb.open(path, **options)
    db.create_collection("c", dim=64).upsert([0], np.ones((1, 64)))
    return db


def delete_files(path):
    while files := [each for each in pathlib.Path(path).rglob("*") if not each.is_dir()]:
        for each in files:
            each.unlink(missing_ok=True)


def delete_contents(path):
    while os.listdir(path):
        delete_files(path)
        for each in pathlib.Path(path).iterdir():
            shutil.rmtree(each, ignore_errors=True)


def delete_directory(path):
    while os.path.exists(path):
        shutil.rmtree(path, ignore_errors=True)


def rename(path):
    os.rename(path, path + ".old")


class Writer:
    """Makes random requests that together create and delete every kind of file."""

    def __init__(self, db, seed):
        self.db, self.points, self.random = db, db.collection("c"), random.Random(seed)
        self.ids = {0}
        self.steps = threading.Semaphore(0)
        self.errors = []

    def upsert(self):
        first = max(self.ids) + 1
        ids = range(first, first + self.random.choice([1, 300]))
        self.points.upsert(ids, np.ones((len(ids), 64)), [{"n": each} for each in ids])
        self.ids.update(ids)

    def add_collection(self):
        self.db.create_collection(f"c{self.random.random()}", dim=1, change_feed_commits=5)

    def run(self, count):
        for _ in range(count):
            try:
                self.random.choice([self.upsert, self.upsert, self.db.flush, self.db.optimize, self.add_collection,
                                    lambda: self.points.create_index("n", "integer")])()
            except grapedb.Error as error:
                self.errors.append(error)
            self.steps.release()


def check_change_at_random_moment(seed):
    choices, path = random.Random(seed), f"db{seed}"
    change = [rename, delete_directory, delete_contents, delete_files][seed % 4]
    key = choices.choice([None, "file:key"])
    options = {"shared": choices.random() < 0.6, "durability": choices.choice(["full", "none"]), "key": key}
    handles = [create(path, **options)]
    if options["shared"] and choices.random() < 0.5:
        handles.append(grapedb.open(path, **options))
    writer = Writer(handles[-1], seed)
    thread = threading.Thread(target=writer.run, args=(10,))
    thread.start()
    for _ in range(choices.randrange(10)):
        writer.steps.acquire()
    change(path)
    with create(path, key=key, background=False) as new:
        before = files_of(path)
        thread.join()
        for handle in handles:  # a client takes over when the owner closes
            writer.run(4)
            if change is rename:
                writer.upsert()
            else:
                with raises(grapedb.Error, "deleted or replaced"):
                    writer.upsert()
            handle.close()
        assert files_of(path) == before
        assert ids_of(new) == {0}
    if change is rename:
        assert not writer.errors, writer.errors
        with grapedb.open(path + ".old", key=key, create=False) as old:
            assert ids_of(old) == writer.ids
            assert not old.verify()["problems"]


def test_renaming_deleting_and_replacing_at_random_moments():
    pathlib.Path("key").write_bytes(bytes(range(32)))
    for seed in range(int(os.environ.get("GRAPE_SEEDS", "32"))):
        try:
            check_change_at_random_moment(seed)
        except Exception as error:
            error.add_note(f"seed {seed}")
            raise


def test_a_restored_backup_is_another_database():
    with create("db") as db:
        db.backup("copy")
        shutil.rmtree("db")
        os.rename("copy", "db")
        before = files_of("db")
        with raises(grapedb.ReadOnlyError, "deleted or replaced"):
            db.collection("c").delete([0])
        assert db.health()["level"] == "critical"
    assert files_of("db") == before


def test_no_write_is_acknowledged_after_its_log_was_deleted():
    for folder in ("store", "files"):
        db = create(folder, background=False)
        points = db.collection("c")
        points.upsert(range(300), np.ones((300, 64)))
        shutil.rmtree(f"{folder}/{folder}")
        with raises(grapedb.Error, "was deleted"):
            points.upsert(range(300), np.ones((300, 64)))
        with raises(grapedb.Error, folder):
            db.close()


def test_a_link_or_the_working_directory_may_change():
    for folder in ("a", "b"):
        os.mkdir(folder)
    os.symlink("a", "current")
    with create("current/db", shared=False) as db:
        os.remove("current")
        os.symlink("b", "current")
        os.chdir("b")
        db.collection("c").upsert(range(300), np.ones((300, 64)))
    assert os.listdir() == []
    with grapedb.open("../a/db") as db:
        assert ids_of(db) == set(range(300))


def test_a_renamed_database_is_still_shared():
    with create("db") as owner:
        os.rename("db", "moved")
        with grapedb.open("moved") as client:
            client.collection("c").delete([0])
        assert ids_of(owner) == set()
    assert not os.path.exists("moved/socket")


def test_a_backup_belongs_to_its_directory():
    def replace(*_):
        if not os.path.exists("moved"):
            os.rename("copy", "moved")
            os.rename("other", "copy")

    create("other").close()
    before = files_of("other/store")
    with create("db") as db:
        db.backup("copy", progress=replace)
    assert files_of("copy/store") == before
    with grapedb.open("moved", create=False) as moved:
        assert ids_of(moved) == {0}


def test_a_copy_over_the_files_is_another_database():
    ignore = shutil.ignore_patterns("socket")
    for number, (source, count) in enumerate(itertools.product(["other", "backup", "open copy"], [0, 1, 300])):
        path, copy = f"db{number}", f"copy{number}"
        with create(path, background=False) as db:
            if source == "other":
                create(copy).close()
            elif source == "backup":
                db.backup(copy)
            else:
                shutil.copytree(path, copy, ignore=ignore)
            db.collection("c").upsert(range(1, 301), np.ones((300, 64)))
            for file in pathlib.Path(path).rglob("*"):  # new attributes do not make it another database
                file.chmod(0o700)
                os.utime(file)
            db.collection("c").delete([1])
            shutil.copytree(copy, path, dirs_exist_ok=True)
            before = [files_of(f"{path}/{folder}") for folder in ("store", "files")]
            if count:
                with raises(grapedb.ReadOnlyError, "deleted or replaced"):
                    db.collection("c").upsert(range(500, 500 + count), np.ones((count, 64)))
        assert [files_of(f"{path}/{folder}") for folder in ("store", "files")] == before, (source, count)
