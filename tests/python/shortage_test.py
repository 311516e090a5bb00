"""Tests disks that are full, and processes without free descriptors, for a while."""

import contextlib
import os
import random
import resource
import subprocess

import grapedb
import numpy as np
import pytest
from guest_test import wait_until

DIM = 64


@contextlib.contextmanager
def small_disk(folder, size):
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size}", "none", folder], check=True)
    try:
        yield
    finally:
        subprocess.run(["umount", "--lazy", folder], check=True)


@contextlib.contextmanager
def without_space(folder, left=0):
    with open(f"{folder}/filler", "wb", buffering=0) as file:
        with contextlib.suppress(OSError):
            while True:
                file.write(bytes(1 << 20))
        file.truncate(max(0, file.tell() - left))
    yield
    os.remove(f"{folder}/filler")


@contextlib.contextmanager
def descriptor_limit(count):
    usual = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (count, usual[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, usual)


@contextlib.contextmanager
def without_descriptors(left):
    with descriptor_limit(128), contextlib.ExitStack() as held:
        with contextlib.ExitStack() as spare, contextlib.suppress(OSError):
            for number in range(128):
                (spare if number < left else held).callback(os.close, os.open(os.devnull, os.O_RDONLY))
        yield


def succeeds(call, *arguments):
    try:
        call(*arguments)
    except grapedb.IoError:
        return False
    return True


def change(db, model, dice):
    """Changes the model only if the database has done so."""
    count, size = dice.choice([(1, 10), (300, 100), (20, 20_000), (300, 20_000)])
    ids, value = dice.sample(range(400), count), dice.randrange(1 << 20)
    if dice.random() < 0.2:
        if is_done := succeeds(db.collection("c").delete, ids):
            for each in ids:
                model.pop(each, None)
        return is_done
    payloads = [{"x": value, "text": dice.randbytes(size).hex()}] * count
    if is_done := succeeds(db.collection("c").upsert, ids, np.full((count, DIM), value), payloads):
        model.update(dict.fromkeys(ids, (value, value)))
    return is_done


def content(db):
    return {each.id: (each.payload["x"], each.vector[0]) for each in db.collection("c").scroll(vectors=True)}


def check_passing_troubles(folder, trouble):
    dice, model, outcomes = random.Random(os.environ["GRAPE_SEED"]), {}, []
    with grapedb.open(f"{folder}/db", durability="none") as db:
        db.create_collection("c", dim=DIM, distance="dot").upsert([], np.empty((0, DIM)))
        while len(outcomes) < 40 or all(outcomes):
            with trouble(dice):
                outcomes += [change(db, model, dice) for _ in range(5)]
            assert content(db) == model
            assert change(db, model, dice) or change(db, model, dice)  # A compaction may just have failed.
        assert db.verify()["problems"] == []
    with grapedb.open(f"{folder}/db") as db:
        assert content(db) == model


def test_descriptors_run_out_and_come_back(folder):
    check_passing_troubles(folder, lambda dice: without_descriptors(dice.randrange(4)))


@pytest.mark.mounts
def test_space_runs_out_and_comes_back(folder):
    with small_disk(folder, "400m"):
        check_passing_troubles(folder, lambda dice: without_space(folder, dice.choice([0, 10**5, 10**7, 4 * 10**7])))


@pytest.mark.mounts
@pytest.mark.parametrize("state", ["open", "closed", "killed", "backup"])
def test_deletions_work_on_a_disk_that_another_program_has_filled(folder, state):
    with small_disk(folder, "60m"):
        db = grapedb.open(f"{folder}/db", background=state == "open")
        db.create_collection("old", dim=1024).upsert(range(2000), np.ones((2000, 1024)))
        db.create_collection("c", dim=1).upsert(range(99), [[1]] * 99, [{"t": os.urandom(9000).hex()}] * 99)
        if state == "killed":
            subprocess.run(["cp", "-a", "--sparse=never", "db", "killed"], cwd=folder, check=True)
        if state == "backup":
            db.backup(f"{folder}/backup")
        if state != "open":
            db.close()
        if state == "backup":  # Its files are links to those of the database.
            subprocess.run(["rm", "-r", "db"], cwd=folder, check=True)
        with without_space(folder):
            if state != "open":
                db = grapedb.open(f"{folder}/{'db' if state == 'closed' else state}")
            assert not succeeds(db.collection("old").upsert, range(2000), np.ones((2000, 1024)))
            db.collection("c").delete(range(9))
            for number in range(2000 * (state == "closed")):
                succeeds(db.collection("old").delete, number)
            db.delete_collection("old")
            wait_until(lambda: succeeds(db.collection("c").upsert, [0], [[1]], [{"t": "x" * 10**6}]))
            assert db.collection("c").count() == 91
            db.close()


@pytest.mark.mounts
def test_a_database_that_has_filled_its_disk_with_payloads_can_be_emptied(folder):
    def add(name, number):
        db.collection(name).upsert([number], [[1]], [{"text": os.urandom(100_000).hex()}])

    with small_disk(folder, "100m"), grapedb.open(f"{folder}/db") as db:
        for name in ("old", "new"):
            db.create_collection(name, dim=1)
        with pytest.raises(grapedb.IoError) as refusal:
            for number in range(700):
                add("old", number)
        assert number > 100 and refusal.value.reason == "no_space"
        assert "last write" in db.health()["checks"]["disk"]["message"]
        db.delete_collection("old")
        wait_until(lambda: os.statvfs(folder).f_bavail > 0.8 * os.statvfs(folder).f_blocks)
        add("new", 1)
        assert "last write" not in db.health()["checks"]["disk"]["message"]


def test_a_database_needs_six_descriptors(folder):
    with descriptor_limit(512), contextlib.ExitStack() as stack:
        for _ in range(256):  # in the lower half, a database takes more than it needs
            stack.enter_context(open(os.devnull, "rb"))
        before = len(os.listdir("/proc/self/fd"))
        for user in range(30):
            db = stack.enter_context(grapedb.open(f"{folder}/{user}", durability="none"))
            db.create_collection("c", dim=384).upsert(range(50), np.ones((50, 384)), [{"user": user}] * 50)
        db.release_memory()  # makes a table, which does not stay open in the upper half
        assert db.collection("c").get(7).payload == {"user": 29}
        wait_until(lambda: len(os.listdir("/proc/self/fd")) <= before + 30 * 6)
