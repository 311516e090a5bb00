"""Tests that an archive knows how far it is complete, and repairs or reports what it loses."""

import datetime
import os
import shutil
import subprocess
import sys
import time

import grapedb
import pytest
from archive_support import add, content, files_in, grape, refusal
from server_support import wait_until


def now():
    time.sleep(0.003)
    return datetime.datetime.now(datetime.UTC).isoformat().replace("+00:00", "Z")


def check_of(db):
    return db.health()["checks"]["archive"]


def state_of(address):
    with grapedb.open(address) as db:
        return content(db)


def test_an_idle_writer_confirms_the_time():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 5)
        assert len(state_of(f"archive?at={now()}")) == 5
        assert len(state_of(f"archive?at={now()}")) == 5
        assert "complete until" in grape("archive", "list", "archive")
    assert "closed at" in grape("archive", "list", "archive")


@pytest.mark.extra
def test_a_time_after_a_crash_is_refused():
    program = """import os, grapedb
db = grapedb.open("db", archive="archive?interval=1h")
points = db.create_collection("c", 1)
points.upsert([1], [[1]])
db.flush()
points.upsert([2], [[1]])
os._exit(0)"""
    subprocess.run([sys.executable, "-c", program], check=True)
    words = "restore", "archive", "new", "--at", now()
    assert "is complete only until" in grape(*words, code=3) and not os.path.exists("new")
    assert grape(*words, "--partial") == "restored commit 2\n"
    grapedb.open("db").close()
    assert len(state_of(f"archive?at={words[-1]}")) == 2


def test_lost_files_are_sent_again():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 5000, 32).create_index("n", "integer")
        db.optimize()
        db.flush()
        with grapedb.open("archive") as reader:
            lost = [path for path in files_in("archive") if path.suffix in (".vec", ".row")]
            for path in lost:
                path.unlink()
            with pytest.raises(grapedb.CorruptError):
                content(reader)
            db.flush()
            assert content(reader) == content(db)


def test_a_file_with_wrong_bytes_is_sent_again():
    with grapedb.open("db", archive="archive?keep=300ms") as db:
        add(db, 0, 5000, 32)
        db.flush()
        (path,) = (each for each in files_in("archive") if each.suffix == ".vec")
        intact = path.read_bytes()
        path.write_bytes(intact[:300_000] + bytes(8) + intact[300_008:])
        wait_until(lambda: path.read_bytes() == intact)


def test_damaged_moments_are_reported_until_they_expire():
    with grapedb.open("db", archive="archive") as db:
        for step in range(3):
            add(db, step * 5, 5)
            db.flush()
        for path in files_in("archive"):
            if path.suffix == ".table":
                path.unlink()
        db.flush()
        assert state_of("archive") == content(db) and "may not be restorable" in check_of(db)["message"]
    with grapedb.open("db") as db:
        wait_until(lambda: check_of(db)["level"] == "warning")
    with grapedb.open("db", archive="archive?keep=100ms") as db:
        wait_until(lambda: db.flush() or check_of(db)["level"] == "healthy")
    assert "no problems" in grape("archive", "verify", "archive")


def test_a_lost_head_is_written_again():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 5)
        db.flush()
        first = db.health()["archive"]["commit"]
        db.erase_deleted()
        add(db, 5, 5)
        db.flush()
        os.remove("archive/GRAPE.head")
        add(db, 10, 5)
        db.flush()
        assert state_of("archive") == content(db) and len(state_of(f"archive?commit={first}")) == 5
    assert "no problems" in grape("archive", "verify", "archive")


@pytest.mark.extra
@pytest.mark.parametrize("is_set_back", [False, True], ids=["deleted", "set back"])
def test_the_loss_of_a_file_that_has_left_the_disk_fails_a_flush(is_set_back):
    with grapedb.open("db", archive="archive?disk=4MB&interval=1h") as db:
        db.flush()
        shutil.copytree("archive", "earlier")
        for first in range(0, 6000, 200):
            add(db, first, 200, 256)
        db.flush()
        os.rename("archive", "whole")
        shutil.copytree("earlier" if is_set_back else "whole", "new", ignore=shutil.ignore_patterns("*.vec"))
        os.rename("new", "archive")
        with pytest.raises(grapedb.Error, match="left the disk"):
            db.flush()
        assert check_of(db)["level"] != "healthy"


@pytest.mark.extra
def test_commits_before_the_first_state_of_a_take_over_are_a_gap(store):
    with grapedb.open("db", archive=store.address) as db:
        add(db, 0, 5)
        db.backup("old")
        add(db, 5, 5)
    before = now()
    store.answer = lambda request: (
        refusal(403, "Refused") if request.method == "PUT" and ".table" in request.path else store.forward(request))
    with grapedb.open("old", archive=store.address + "?take_over=true") as db:
        add(db, 20, 1)
        between = now()
        time.sleep(0.003)
        add(db, 21, 1)
    store.answer = store.forward
    grapedb.open("old").close()
    assert len(state_of(f"{store.address}?at={before}")) == 10
    with pytest.raises(grapedb.NotFoundError, match="no moment between"):
        state_of(f"{store.address}?at={between}")
