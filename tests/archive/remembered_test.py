"""Tests that no write escapes an archive: openings without the address, copies, and commands."""

import datetime
import json
import os
import shutil
from pathlib import Path

import grapedb
import pytest
from archive_support import Listener, add, content, files_in, grape, refusal
from server_support import Server, wait_until

UPSERT = json.dumps({"upsert_points": {"collection_name": "c", "points": [{"id": 77, "vector": [1] * 8}]}})


@pytest.fixture(autouse=True)
def archived(without_settings):
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 5)


def ids_in(place, **options):
    with grapedb.open(place, **options) as db:
        return sorted(content(db))


def archive_bytes():
    return {path: path.read_bytes() for path in files_in("archive")}


def now():
    return datetime.datetime.now(datetime.UTC).isoformat().replace("+00:00", "Z")


@pytest.mark.parametrize("background", [True, False])
def test_an_opening_without_the_address_continues(background):
    os.mkdir("elsewhere")
    os.symlink("../db", "elsewhere/link")
    os.chdir("elsewhere")
    with grapedb.open("link", background=background) as db:
        add(db, 5, 1)
    os.chdir("..")
    os.remove("elsewhere/link")
    grape("request", "db", UPSERT)
    os.rename("db", "renamed")
    grapedb.open("db", archive="other").close()
    with grapedb.open("renamed", background=background) as db:
        add(db, 6, 1)
    assert ids_in("archive") == [0, 1, 2, 3, 4, 5, 6, 77]


def test_a_server_continues_and_restores(folder):
    moment = now()
    with Server(folder) as server:
        assert server.send("DELETE", "/collections/c").result
        wait_until(lambda: "c" not in grape("info", "archive", "--json").split('"'))
        location = {"location": f"{folder}/archive?at={moment}"}
        assert server.send("PUT", "/collections/c/snapshots/recover", location).result and server.count() == 5


def test_commands_that_read_send_nothing():
    before = archive_bytes()
    for words in (["count", "db", "c"], ["verify", "db"], ["health", "db"], ["backup", "db", "backup"]):
        grape(*words)
    assert archive_bytes() == before


def test_writes_are_refused_until_a_remembered_archive_works():
    os.rename("archive", "away")
    assert "`off`" in grape("request", "db", UPSERT, code=4) and "`off`" in grape("erase-deleted", "db", code=4)
    with grapedb.open("db") as db:
        assert len(content(db)) == 5 and db.health()["level"] == "warning"
        with pytest.raises(grapedb.InvalidError, match="no archive any more"):
            add(db, 5, 1)
        os.rename("away", "archive")
        add(db, 5, 1)
    assert len(ids_in("archive")) == 6


def test_a_folder_that_is_away_does_not_become_a_new_archive():
    os.rename("archive", "away")
    os.mkdir("archive")
    with grapedb.open("db", archive="archive") as db:
        add(db, 5, 1)
        assert "take_over=true" in db.health()["checks"]["archive"]["message"] and not os.listdir("archive")
    grapedb.open("db", archive="archive?take_over=true").close()
    assert len(ids_in("archive")) == 6


@pytest.mark.parametrize("address", ["off", "other"])
def test_an_archive_that_was_left_refuses_later_times(address):
    grapedb.open("db", archive=address).close()
    before = archive_bytes()
    with grapedb.open("db") as db:
        add(db, 5, 1)
        assert ("archive" in db.health()["checks"]) == (address != "off")
    assert archive_bytes() == before and os.path.exists(address) == (address != "off")
    assert "complete only until" in grape("restore", "archive", "new", "--at", "2100-01-01T00:00:00Z", code=3)
    grape("restore", "archive", "new", "--at", "2100-01-01T00:00:00Z", "--partial")
    assert len(ids_in("new")) == 5


def test_copies_and_backups_leave_the_archive_alone():
    grape("backup", "db", "backup")
    shutil.copytree("db", "copy")
    before = archive_bytes()
    with pytest.raises(grapedb.ExistsError, match="is a copy of"):
        grapedb.open("copy", archive="archive")
    for _ in range(2):
        for name in ("backup", "copy"):
            with grapedb.open(name) as db:
                add(db, 5, 1)
                assert db.health()["level"] == "healthy"
        shutil.rmtree("db", ignore_errors=True)
    assert archive_bytes() == before


@pytest.mark.parametrize("place", ["db", "elsewhere"])
def test_a_database_that_was_moved_by_copying_needs_the_address(place):
    shutil.copytree("db", "copy")
    shutil.rmtree("db")
    os.rename("copy", place)
    with grapedb.open(place) as db:
        assert len(content(db)) == 5 and db.health()["level"] == "warning"
        with pytest.raises(grapedb.InvalidError, match="before it was copied or moved"):
            add(db, 5, 1)
    assert "set GRAPE_ARCHIVE" in grape("request", place, UPSERT, code=4)
    grape("request", place, UPSERT, GRAPE_ARCHIVE="archive")
    assert 77 in ids_in("archive")


def test_the_database_of_a_stranger_sends_nothing():
    with Listener(lambda _: refusal(403, "AccessDenied")) as listener:
        # Version 0.5 did not remember the address, so any is accepted during an outage.
        os.remove("db/ARCHIVE")
        with grapedb.open("db") as db, pytest.raises(grapedb.InvalidError, match="had one"):
            add(db, 5, 1)
        grapedb.open("db", archive=f"s3://bucket/a?endpoint={listener.url}").close()
        assert listener.url.encode() in Path("db/ARCHIVE").read_bytes()
        shutil.make_archive("gift", "tar", "db")
        os.rename("db", "gone")
        listener.requests.clear()
        for place in ("db", "other"):
            shutil.unpack_archive("gift.tar", place, filter="data")
            assert len(ids_in(place)) == 5
            grapedb.open(place, archive="off").close()
        assert not listener.requests


def test_a_refused_opening_leaves_no_database():
    shutil.rmtree("db")
    with pytest.raises(grapedb.ExistsError, match="--take-over"):
        grapedb.open("db", archive="archive")
    grape("restore", "archive", "db", "--take-over")
    grape("request", "db", UPSERT)
    assert 77 in ids_in("archive")


def test_a_new_key_reaches_the_archive():
    for name in "abc":
        Path(name).write_bytes(os.urandom(32))
    with grapedb.open("secret", key="file:a", archive="sealed") as db:
        add(db, 0, 3)
    grape("change-key", "secret", GRAPE_KEY="file:a", GRAPE_NEW_KEY="file:b")
    assert ids_in("sealed", key="file:b") == [0, 1, 2]
    os.rename("sealed", "away")
    assert "needs the old one" in grape("change-key", "secret", GRAPE_KEY="file:b", GRAPE_NEW_KEY="file:c", code=8)
    os.rename("away", "sealed")
    grapedb.open("secret", key="file:c").close()
    assert ids_in("sealed", key="file:c") == [0, 1, 2]
