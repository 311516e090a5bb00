"""Tests that every source restores into every target."""

import contextlib
import json
import os
import tempfile
import threading
from pathlib import Path

import grapedb
import pytest
from archive_support import add, bytes_in, content, grape
from server_support import Server

SOURCES = ["backup", "all.snapshot", "archive"]


@pytest.fixture
def saved(without_settings):
    """Two collections and an alias, in each kind of source. Returns their points."""
    with grapedb.open("original", archive="archive") as db:
        add(db, 0, 300).create_index("n", "integer")
        add(db, 5, 20, name="d")
        db.create_alias("latest", "c")
        db.backup("backup")
        db.backup("all.snapshot", one_file=True)
        grape("export", "original", "c", "c.jsonl.gz")
        return {name: content(db, name) for name in "cd"}


@pytest.fixture(params=["directory", "memory", "server"])
def target(request, folder):
    if request.param != "server":
        with grapedb.open("target" if request.param == "directory" else ":memory:") as db:
            yield db
        return
    with Server(folder) as server, grapedb.open(f"http://127.0.0.1:{server.port}") as db:
        yield db


@pytest.mark.parametrize("source", SOURCES)
def test_each_source_restores_into_each_target(saved, source, target, monkeypatch):
    os.mkdir("temporary")
    monkeypatch.setenv("TMPDIR", os.path.abspath("temporary"))
    assert target.restore(source) == {"collections": ["c", "d"], "points": 320}
    assert {name: content(target, name) for name in "cd"} == saved
    assert target.aliases() == {"latest": "c"}
    assert list(target.collection("c").info()["payload_schema"]) == ["n"]

    target.collection("c").delete([1, 2, 250])
    target.collection("c").set_payload(3, {"n": -1})
    target.delete_collection("d")
    with pytest.raises(grapedb.ExistsError, match="'c' exists"):
        target.restore(source)
    assert target.collections() == ["c"]
    assert target.restore(source, collection="latest", missing=True, filter="n < 100")["points"] == 2
    assert target.restore(source, missing=True)["points"] == 1 + 20
    changed = {3: (saved["c"][3][0], {**saved["c"][3][1], "n": -1})}
    assert content(target) == saved["c"] | changed

    assert target.restore(source, collection="c", new_name="old ü")["collections"] == ["old ü"]
    target.restore(source, replace=True)
    assert content(target) == content(target, "old ü") == saved["c"]
    assert os.listdir("temporary") == []


@pytest.mark.parametrize("source", [*SOURCES, "c.jsonl.gz"])
def test_the_command_restores_each_source(saved, source):
    grape("restore", source, "new")
    with grapedb.open("new") as db:
        assert content(db) == saved["c"]
        db.collection("c").delete([7, 8])
        assert "add --replace, --missing, or --as" in grape("restore", source, "new", code=5)
        reply = grape("restore", source, "new", "--collection=c", "--missing", "--where=n = 8", "--json")
        assert json.loads(reply)["points"] == 1
        grape("restore", source, "new", "--replace")
        assert content(db) == saved["c"]


def test_the_temporary_database_of_an_export_is_not_archived(saved):
    grapedb.open("target", archive="other").close()
    grape("restore", "c.jsonl.gz", "target", GRAPE_ARCHIVE="other", TMPDIR=tempfile.mkdtemp(dir="."))
    with grapedb.open("other") as db:
        assert content(db) == saved["c"]


def test_missing_points_add_only_themselves_to_the_archive():
    with grapedb.open("db", archive="archive") as db:
        points = add(db, 0, 5000, dim=128)
        db.flush()
        commit = db.health()["archive"]["commit"]
        points.delete(range(100, 200))
        db.flush()
        before = bytes_in("archive")
        assert db.restore(f"archive?commit={commit}", missing=True)["points"] == 100
        db.flush()
        assert bytes_in("archive") - before < 5 * 100 * 128 * 4


@pytest.mark.parametrize(("options", "message"), [
    ({"replace": True, "missing": True}, "excludes replace"),
    ({"filter": "n = 1"}, "also set missing"),
    ({"new_name": "x"}, "has 2 collections"),
    ({"collection": "e"}, "'e'"),
    ({"collection": "c", "new_name": "a:b"}, "new_name"),
    ({"collection": "c", "missing": True}, "no collection 'c' to add points to"),
    ({"missing": True, "filter": "n >"}, "filter"),
])
def test_wrong_options_change_nothing(saved, options, message):
    with grapedb.open("target") as db:
        with pytest.raises(grapedb.Error, match=message):
            db.restore("backup", **options)
        assert db.collections() == []


def test_an_encrypted_source_needs_its_key(saved):
    Path("key").write_bytes(os.urandom(32))
    with grapedb.open("original") as db:
        db.backup("secret.snapshot", key="file:key", one_file=True)
    assert b"passage" not in Path("secret.snapshot").read_bytes()
    with grapedb.open("target") as db:
        with pytest.raises(grapedb.Error, match="key: required"):
            db.restore("secret.snapshot")
        db.restore("secret.snapshot", key="file:key")
        assert content(db) == saved["c"]


def test_a_handle_that_only_reads_does_not_restore_on_a_server(saved, folder):
    with Server(folder) as server, grapedb.open(f"http://127.0.0.1:{server.port}", read_only=True) as db:
        with pytest.raises(grapedb.ReadOnlyError):
            db.restore("backup")
        assert db.collections() == []


def test_a_collection_that_is_created_during_a_restore_stays(target):
    with grapedb.open("original") as db:
        add(db, 0, 10, name="a")
        add(db, 0, 20_000, name="b")
        db.backup("backup")

    def create_after_a():
        while "a" not in target.collections():
            pass
        with contextlib.suppress(grapedb.ExistsError):
            created.append(target.create_collection("b", 2))

    created = []
    thread = threading.Thread(target=create_after_a)
    thread.start()
    with contextlib.suppress(grapedb.ExistsError):
        target.restore("backup")
    thread.join()
    assert target.collection("b").count() == (0 if created else 20_000)


def test_the_key_of_the_command_may_be_that_of_the_target_alone(saved):
    Path("key").write_bytes(os.urandom(32))
    for number, source in enumerate(["backup", "archive", "c.jsonl.gz"]):
        with grapedb.open(f"target{number}", key="file:key") as db:
            grape("restore", source, f"target{number}", GRAPE_KEY="file:key")
            assert content(db) == saved["c"]
