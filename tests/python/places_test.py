"""Tests where a database can be created, and what happens if a copy is restored over it."""

import contextlib
import os
import pathlib
import random
import re
import shutil
import subprocess

import grapedb
import numpy as np
import pytest


@pytest.fixture(autouse=True)
def inside(folder):
    with contextlib.chdir(folder):
        yield


def test_hidden_files_and_those_of_a_new_volume_stay():
    for name in ("db", "copy"):
        os.makedirs(f"{name}/lost+found")
        pathlib.Path(name, ".gitkeep").touch()
    with grapedb.open("db") as db:
        db.backup("copy")
    assert {"GRAPE", "lost+found", ".gitkeep"} <= {*os.listdir("db")} & {*os.listdir("copy")}
    with pytest.raises(grapedb.InvalidError, match="not empty"):
        grapedb.open(".")


@pytest.mark.parametrize("path", ["a/b/c", "a//b/", "./a/../b/c"])
def test_missing_parents_are_created(path):
    with pytest.raises(grapedb.NotFoundError):
        grapedb.open(path, create=False)
    assert os.listdir() == []
    grapedb.open(path).close()
    assert pathlib.Path(path, "GRAPE").exists()


@pytest.mark.parametrize("url", ["grpc://localhost:6334", "gs://bucket/a/b"])
def test_a_url_is_no_path(url):
    with pytest.raises(grapedb.Error, match="URL"):
        grapedb.open(url)
    assert os.listdir() == []


def test_no_folder_is_named_after_the_home_directory(monkeypatch, folder):
    monkeypatch.setenv("HOME", str(folder))
    with pytest.raises(grapedb.Error, match="shell"):
        grapedb.open("~/a/b")
    assert os.listdir() == []


def test_opening_deletes_temporary_files_that_a_power_failure_has_left():
    grapedb.open("db").close()
    pathlib.Path("db/files/scratch-17").touch()
    grapedb.open("db").close()
    assert os.listdir("db/files") == []


def content(db):
    return {each.id: (each.payload, each.vector[0]) for each in db.collection("c").scroll(vectors=True)}


def change(db, dice):
    for _ in range(dice.randint(1, 3)):
        ids, value = dice.sample(range(400), dice.choice([1, 300])), dice.random()
        db.collection("c").upsert(ids, np.full((len(ids), 64), value), [{"x": value}] * len(ids))
        dice.choice([db.flush, db.collections, db.collections])()


def change_and_end(dice):
    """The process may end without closing the database."""
    own = random.Random(dice.random())
    if (child := os.fork()) == 0:
        try:
            db = grapedb.open("db")
            change(db, own)
            own.choice([db.close, db.collections])()
            os._exit(0)
        finally:
            os._exit(1)
    assert os.waitpid(child, 0)[1] == 0


@pytest.mark.parametrize("number", range(20))
def test_a_copy_over_a_later_state_is_whole_or_names_the_stray_logs(number):
    dice = random.Random(f"{os.environ['GRAPE_SEED']} {number}")
    with grapedb.open("db") as db:
        db.create_collection("c", dim=64, distance="dot")
        change(db, dice)
        saved = content(db)
    shutil.copytree("db", "copy")
    for _ in range(dice.randint(1, 2)):
        change_and_end(dice)
    shutil.copytree("copy", "db", dirs_exist_ok=True)
    while True:
        try:
            db = grapedb.open("db")
            break
        except grapedb.Error as error:
            (stray,) = {name for name in os.listdir("db/store") if name in str(error)} - {*os.listdir("copy/store")}
            os.remove(f"db/store/{stray}")
    with db:
        assert content(db) == saved
        change(db, dice)
        saved = content(db)
    with grapedb.open("db") as db:
        assert content(db) == saved


def files_of(folder):
    return {each.relative_to(folder): each.read_bytes() for each in pathlib.Path(folder).rglob("*") if each.is_file()}


def write_files(folder, files):
    shutil.rmtree(folder, ignore_errors=True)
    for name, data in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(data)


def history(start, plan, dice, states):
    """Returns the files at some moments. The same plan gives files of the same sizes, with other values."""
    images = []
    write_files("db", start)
    for _ in range(2):
        with grapedb.open("db", background=False) as db:
            for _ in range(2):
                ids, value = plan.sample(range(400), plan.choice([1, 300])), dice.random()
                db.collection("c").upsert(ids, np.full((len(ids), 64), value), [{"x": value}] * len(ids))
                plan.choice([db.flush, db.collections])()
                states.append(content(db))
                with contextlib.suppress(FileNotFoundError):  # during a compaction
                    images.append(files_of("db"))
        images.append(files_of("db"))
    return images


@pytest.mark.parametrize("number", range(6))
def test_a_mixture_of_two_states_is_one_that_existed_or_names_a_file(number):
    dice = random.Random(f"{os.environ['GRAPE_SEED']} {number}")
    with grapedb.open("db") as db:
        db.create_collection("c", dim=64, distance="dot")
    start, plan, states, opened = files_of("db"), dice.random(), [{}], 0
    one, other = (history(start, random.Random(plan), dice, states) for _ in range(2))
    for share in [0, 1] + [0.1, 0.5] * 20:
        first, second = dice.choice([(one[-1], other[-1]), dice.sample(one + other, 2)] if share else [(one[-1], {})])
        write_files("mixed", first | {name: data for name, data in second.items() if dice.random() < share})
        try:
            with grapedb.open("mixed", background=False) as db:
                assert states.count(content(db)) == 1
                opened += 1
        except grapedb.CorruptError as error:
            assert re.search(r"\d+\.(ldb|log|vec|vlog)|MANIFEST-\d+", str(error))
    assert opened


def test_salvage_leaves_out_a_stray_log():
    with grapedb.open("db") as db:
        db.create_collection("c", dim=1, distance="dot").upsert([1], [[1]])
        saved = content(db)
    copy = files_of("db")
    with grapedb.open("db") as db:
        db.collection("c").upsert([1, 2], [[5], [6]])
        write_files("mixed", files_of("db") | copy)
    command = pathlib.Path(grapedb.__file__).with_name("grape")
    report = subprocess.run([command, "salvage", "mixed", "saved"], capture_output=True, text=True, check=False)
    assert "another state" in report.stdout
    with grapedb.open("saved") as db:
        assert content(db) == saved
