"""Tests archives through the command and the server."""

import json
import os
import time

import grapedb
import pytest
from archive_support import Proxy, Reply, add, commit_of, content, grape, spans
from programs import built
from server_support import Server, wait_until


def test_a_wrong_deletion_is_undone_while_the_program_runs():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 50).create_index("n", "integer")
        add(db, 0, 5, name="other")
        db.create_alias("current", "c")
        db.flush()
        commit, state = commit_of(db), content(db)
        db.collection("c").delete(list(range(40)))
        add(db, 5, 5, name="other")
        restore = ("restore", "archive", "db", "--commit", commit)
        assert "add --replace" in grape(*restore, code=5)
        assert "add --replace" in grape(*restore, "--collection", "c", code=5)
        assert "the archive has no collection 'missing'" in grape(*restore, "--collection", "missing", code=3)
        grape(*restore, "--collection", "c", "--as", "before")
        assert content(db, "before") == state and len(content(db)) == 10
        assert grape(*restore, "--collection", "c", "--replace") == f"restored commit {commit}\n"
        assert content(db, "current") == state and len(content(db, "other")) == 10
    with grapedb.open("archive") as newest:
        assert content(newest) == state


def test_a_database_or_a_collection_is_restored_at_a_time():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 5, name="other")
        add(db, 0, 50)
        state = content(db)
    (span,) = spans("archive")
    with grapedb.open("db", archive="archive") as db:
        db.delete_collection("c")
    assert span["first"]["time"] in grape("archive", "list", "archive")
    grape("restore", "archive", "whole", "--at", span["last"]["time"])
    grape("restore", "archive", "part", "--at", span["last"]["time"], "--collection", "c")
    for path, names in (("whole", ["c", "other"]), ("part", ["c"])):
        with grapedb.open(path) as db:
            assert db.collections() == names and content(db) == state
    assert "with its zone" in grape("restore", "archive", "new", "--at", "2027-01-31 14:30", code=4)
    assert "the oldest moment" in grape("restore", "archive", "new", "--at=-10m", code=3)
    assert "there is no archive" in grape("restore", "nothing", "new", code=3)
    assert not os.path.exists("new")


def test_commands_write_to_the_archive_and_read_from_it():
    upsert = {"upsert_points": {"collection_name": "c", "points": [{"id": 7, "vector": [1, 2]}]}}
    grape("create", "db", "c", "-d", 2, GRAPE_ARCHIVE="archive")
    grape("request", "db", json.dumps(upsert), GRAPE_ARCHIVE="archive")
    assert json.loads(grape("count", "archive", "c", "--json")) == {"count": 1}
    assert "read" in grape("request", "archive", json.dumps(upsert), code=8)


def test_one_server_writes_and_another_follows(folder):
    os.mkdir("reader")
    with Server(folder, "--archive", "archive?interval=10ms") as writer:
        writer.fill()
        wait_until(lambda: writer.metric("grape_archive_commit") >= 2)
        assert writer.metric("grape_archive_sent_bytes_total") > 0 and writer.metric("grape_archive_failing") == 0
        command = ["sh", "-c", f'shift; exec "$0" "{folder}/archive?follow=10ms" "$@"', built("GRAPE_SERVER")]
        with Server(folder + "/reader", command=command) as reader:
            assert reader.count() == 3
            writer.fill("d", 5)
            wait_until(lambda: reader.metric("grape_archive_commit") >= 4)
            assert reader.count("d") == 5
            assert reader.send("DELETE", "/collections/c").status == 403
        os.rename("archive", "away")
        open("archive", "w").close()
        writer.fill("e")
        wait_until(lambda: writer.metric("grape_archive_failing") and writer.metric("grape_archive_lag_seconds"))
        os.remove("archive")
        os.rename("away", "archive")
        wait_until(lambda: writer.metric("grape_archive_commit") >= 6)


@pytest.mark.extra
def test_a_relative_time_before_a_take_over_gives_the_old_data():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 1)
        db.flush()
        first = commit_of(db)
        add(db, 1, 1)
    written = time.time()
    time.sleep(8)  # more than the command needs to start
    grape("restore", "archive?keep=30d", "next", "--commit", first, "--take-over")
    with grapedb.open("next", archive="archive") as db:
        add(db, 100, 1)
        db.flush()
        ago = f"--at=-{int(1000 * (time.time() - written))}ms"
        grape("restore", "archive", "next", ago, "--collection", "c", "--as", "old")
        assert sorted(content(db, "old")) == [0, 1]


def test_missing_points_return_and_later_writes_stay():
    with grapedb.open("db", archive="archive") as db:
        points = add(db, 0, 300)
        points.upsert(["text"], None, [{"n": 5}])
        points.update(strict_mode_config={"enabled": True, "max_query_limit": 30, "upsert_max_batchsize": 20})
        db.flush()
        restore = ("restore", "archive", "db", "--commit", commit_of(db), "--collection", "c")
        before = points.get_many(range(20), vectors=True)
        points.delete(grapedb.Field("n") < 200)
        points.upsert([7, 900], [[1] * 8] * 2, [{"new": True}] * 2)
        assert grape(*restore, "--missing", "--where", "n < 100") == "restored 100 points\n"
        assert points.count() == 202 and points.get(7).payload == {"new": True} and points.get("text").payload["n"] == 5
        assert all((points.get(each.id, vectors=True).vector == each.vector).all() for each in before if each.id != 7)
        assert json.loads(grape(*restore, "--missing", "--json"))["points"] == 100 and points.count() == 302
        grape(*restore, "--missing", "--filter", '{"must": 5}', code=4)
        for wrong in (["--missing", "--replace"], ["--where", "n = 1"]):
            grape(*restore, *wrong, code=2)
        assert "no collection 'other' to add" in grape(*restore, "--missing", "--as", "other", code=3)
        assert db.collections() == ["c"]


@pytest.mark.parametrize("has_gap", [False, True], ids=["whole", "gap"])
def test_the_error_names_the_last_moment_of_a_deleted_collection(has_gap):
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 5)
    with grapedb.open("db", archive="off" if has_gap else "archive") as db:
        add(db, 5, 5)
        add(db, 10, 5)
        time.sleep(0.3)
    with grapedb.open("db", archive="archive") as db:
        db.flush()
        for first in range(20, 40):
            add(db, first, 1)
        state = content(db)
        time.sleep(0.003)
        db.delete_collection("c")
        add(db, 0, 5, name="other")
    assert len(spans("archive")) == 1 + has_gap
    for target in ("new", "db"):
        restore = ("restore", "archive", target, "--collection", "c")
        grape(*restore, *grape(*restore, code=3).partition("it existed until ")[2].split())
        with grapedb.open(target) as db:
            assert content(db) == state
    assert "choose another one" in grape("restore", "archive", "db", "--collection", "never", code=3)


@pytest.mark.parametrize("fate", ["timeout", "cut", "repeated"])
def test_a_restore_through_a_url_is_applied_once(folder, fate):
    def meddle(request):
        reply = proxy.forward(request)
        if b"snapshots/recover" not in request.body or server.count() != 3:
            return reply
        assert server.send("PUT", "/collections/c/points", {"points": [{"id": 9, "vector": [1, 1]}]}).result
        return {"timeout": Reply(504, [], b""), "cut": None}[fate] if fate != "repeated" else proxy.forward(request)

    with Server(folder, "--archive", "archive?interval=10ms") as server, Proxy(server.port) as proxy:
        server.fill()
        wait_until(lambda: server.metric("grape_archive_commit") >= 2)
        proxy.answer = meddle
        words = "restore", "archive", proxy.url, "--commit", 2, "--collection", "c", "--replace"
        assert ("reply is missing" in grape(*words, code=0 if fate == "repeated" else 8)) == (fate != "repeated")
        assert server.count() == 4
