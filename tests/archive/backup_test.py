"""Tests the writer of an archive in a folder, and the moments that it leaves."""

import datetime
import os
import shutil
import time

import grapedb
import pytest
from archive_support import add, bytes_in, commit_of, content, files_in, grape, spans
from server_support import wait_until

KEY = "passphrase:right words"


def state_of(address, **options):
    with grapedb.open(address, **options) as db:
        return content(db)


def test_each_commit_can_be_opened_and_restored():
    states = {}
    with grapedb.open("db", archive="archive") as db:
        for step in range(45):  # more than a period
            points = add(db, step * 7, 3000 if step % 20 == 1 else 10)
            if step % 3 == 0:
                points.delete([step, step * 7 + 1])
            if step == 25:
                db.optimize()
            db.flush()
            if step % 4 == 0:
                states[commit_of(db)] = content(db)
    assert len(spans("archive")) == 1
    for commit, state in states.items():
        assert state_of(f"archive?commit={commit}") == state
    with grapedb.open(f"archive?commit={min(states)}") as old:
        old.backup("restored")
    with grapedb.open("restored") as db:
        assert content(db) == states[min(states)] and db.verify()["problems"] == []
        add(db, 0, 5)


def test_a_time_gives_the_last_commit_before_it():
    with grapedb.open("db", archive="archive?interval=1h") as db:
        add(db, 0, 5)
        time.sleep(0.005)
        before = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=2))).isoformat()
        time.sleep(0.005)
        db.delete_collection("c")
    assert len(state_of(f"archive?at={before}")) == 5
    with grapedb.open("archive") as newest:
        assert newest.collections() == []
    with pytest.raises(grapedb.NotFoundError, match="the oldest moment is commit"):
        grapedb.open("archive?at=-1d")
    with pytest.raises(grapedb.NotFoundError, match="the newest moment is commit"):
        grapedb.open("archive?commit=1000")


def test_commits_follow_without_a_flush():
    with grapedb.open("db", archive="archive?interval=10ms") as db:
        add(db, 0, 5)
        wait_until(lambda: db.health()["archive"]["lag_ms"] == 0 and commit_of(db) >= 2)
        assert state_of("archive") == content(db)


def test_a_file_is_sent_once():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 5000, 256)
        db.optimize()
        db.flush()
    before = bytes_in("archive")
    with grapedb.open("db", archive="archive") as db:
        add(db, 5000, 10, 256)
    assert 0 < bytes_in("archive") - before < bytes_in("db") / 50


def test_writes_without_the_archive_leave_a_gap():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 5)
    with grapedb.open("db", archive="off") as db:
        for first in range(5, 9):
            add(db, first, 1)
    with grapedb.open("db", archive="archive") as db:
        db.flush()
        assert state_of("archive") == content(db)
    before, _ = spans("archive")
    with pytest.raises(grapedb.NotFoundError, match="has no moment between"):
        grapedb.open(f"archive?commit={before['last']['commit'] + 1}")


def test_a_second_writer_is_refused():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 5)
    shutil.copytree("db", "twin")
    with grapedb.open("db", archive="archive") as db:
        add(db, 5, 5)
        db.flush()
        for other in ("new", "twin"):
            with pytest.raises(grapedb.ExistsError, match="another database writes this archive"):
                grapedb.open(other, archive="archive")
        add(db, 10, 5)
    assert len(state_of("archive")) == 15


def test_a_writer_that_was_replaced_stops_and_says_so():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 5)
        db.flush()
        first = commit_of(db)
        grape("restore", "archive", "next", "--take-over")
        add(db, 5, 5)
        with pytest.raises(grapedb.ExistsError):
            db.flush()
        assert db.health()["checks"]["archive"]["level"] == "critical" and len(content(db)) == 10
    with grapedb.open("next", archive="archive") as db:
        add(db, 100, 1)
    assert sorted(state_of("archive")) == [0, 1, 2, 3, 4, 100]
    assert len(state_of(f"archive?commit={first}")) == 5


def test_old_moments_expire():
    with grapedb.open("db", archive="archive?interval=10ms&keep=200ms") as db:
        add(db, 0, 3000, 128, "old")
        db.flush()
        first = commit_of(db)
        db.delete_collection("old")
        add(db, 0, 5)
        db.erase_deleted()
        wait_until(lambda: bytes_in("archive") < 100_000)
        assert state_of("archive") == content(db)
    assert not any(b"passage number 2999" in path.read_bytes() for path in files_in("archive"))
    with pytest.raises(grapedb.NotFoundError, match="the oldest moment"):
        grapedb.open(f"archive?commit={first}")
    assert "no problems" in grape("archive", "verify", "archive")


def test_the_archive_of_an_encrypted_database_is_encrypted():
    with grapedb.open("db", key=KEY, archive="archive") as db:
        add(db, 0, 30_000, name="secret name")
        db.flush()
        commit, state = commit_of(db), content(db, "secret name")
        db.delete_collection("secret name")
    for path in files_in("archive"):
        assert not any(text in path.read_bytes() for text in (b"passage", b"secret name", state[7][0]))
    for key in (None, "passphrase:wrong words"):
        with pytest.raises(grapedb.Error, match="key"):
            grapedb.open("archive", key=key)
    with grapedb.open(f"archive?commit={commit}", key=KEY) as old:
        assert content(old, "secret name") == state
    assert "no problems" in grape("archive", "verify", "archive", GRAPE_KEY=KEY)
    grape("restore", "archive", "next", "--commit", commit, "--take-over", GRAPE_KEY=KEY)
    with grapedb.open("archive", key=KEY) as newest:
        assert content(newest, "secret name") == state


def test_each_damaged_or_missing_object_is_reported():
    with grapedb.open("db", archive="archive") as db:
        for step in range(3):
            add(db, step * 5000, 5000, 32).create_index("n", "integer")
            db.flush()
            db.erase_deleted()
    assert "no problems" in grape("archive", "verify", "archive")
    assert {".vec", ".table", ".changes", ".row", ".head", ""} <= {path.suffix for path in files_in("archive")}
    for path in files_in("archive"):
        intact = path.read_bytes()
        if not intact:  # a lock
            continue
        middle = len(intact) // 2
        path.write_bytes(intact[:middle] + bytes([intact[middle] ^ 1]) + intact[middle + 1:])
        assert path.name in grape("archive", "verify", "archive", code=7)
        path.unlink()
        if path.name != "GRAPE.head":
            grape("archive", "verify", "archive", code=7)
        path.write_bytes(intact)


@pytest.mark.parametrize(("address", "cause"), [
    ("archive?keep=30", "keep: must be a duration"), ("archive?disk=1MB", "at least 4MB"),
    ("archive?at=-1m", "unknown parameter 'at'"), ("archive?keep=1d&keep=2d", "must have one value"),
    ("gs://bucket", "must be a folder, s3://"), ("http://127.0.0.1:1/a", "can only be read"),
    ("s3://user:secret@bucket", "AWS_ variables"), ("s3://a b", "not a name of a bucket"),
    ("db/inside", "inside this one"), ("db", "is a database")])
def test_a_bad_address_is_refused(address, cause):
    with pytest.raises(grapedb.InvalidError, match=cause):
        grapedb.open("db", archive=address)
    assert set(os.listdir()) <= {"db"}
    grapedb.open("db").close()


def test_a_writer_that_names_no_time_keeps_that_of_the_archive():
    with grapedb.open("db", archive="archive?keep=50ms") as db:
        add(db, 0, 5)
    with grapedb.open("db", archive="archive?interval=1ms") as db:
        wait_until(lambda: add(db, 0, 1) and spans("archive")[0]["first"]["commit"] > 2)


def test_the_next_owner_of_a_shared_database_continues_the_archive():
    owner = grapedb.open("db", archive="archive")
    with grapedb.open("db") as other:
        with pytest.raises(grapedb.BusyError, match=r"open with /.*/archive$"):
            grapedb.open("db", archive="elsewhere")
        add(owner, 0, 5)
        owner.close()
        add(other, 5, 5)
        other.flush()
        assert len(state_of("archive")) == 10
    with grapedb.open("db", archive="off"), pytest.raises(grapedb.BusyError, match="open with none"):
        grapedb.open("db", archive="archive")
