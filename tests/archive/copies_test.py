"""Tests that backups have no deleted data, and that branches are independent."""

import os
import random
import subprocess
import sys
import threading
from pathlib import Path

import grapedb
import numpy
import pytest
from archive_support import add, content, files_in, grape, vectors
from server_support import Server


def bytes_of(folder):
    return b"".join(path.read_bytes() for path in files_in(folder))


def bytes_on_disk(folder):
    return sum({path.stat().st_ino: path.stat().st_size for path in files_in(folder)}.values())


def recall(points, queries):
    found = sum(len({hit.id for hit in points.search(query)} & {hit.id for hit in points.search(query, exact=True)})
                for query in queries)
    return found / (10 * len(queries))


@pytest.mark.parametrize("seed", range(3))
def test_a_backup_has_no_deleted_or_replaced_data(seed):
    pick, dim, live, gone = random.Random(seed), 96, {}, []

    def write(ids):
        batch = vectors(len(ids), dim, pick.getrandbits(32))
        words = [f"w{pick.getrandbits(96):024x}" for _ in ids]
        points.upsert(ids, batch, [{"word": word, "rest": pick.randbytes(200).hex()} for word in words])
        gone.extend(live[each][1:] for each in ids if each in live)
        live.update({each: [each.encode(), word.encode(), vector.tobytes()]
                     for each, word, vector in zip(ids, words, batch, strict=True)})

    with grapedb.open("db", background=False) as db:
        points = db.create_collection("c", dim, "euclid")
        points.create_index("word", "keyword")
        for step in range(4):
            write([f"{pick.getrandbits(96):024x}" for _ in range(3000)])
            (db.optimize if step == 0 else pick.choice([db.flush, db.info]))()
            write(pick.sample(sorted(live), 5))
            deleted = pick.sample(sorted(live), 5)
            points.delete(deleted)
            gone.extend(live.pop(each) for each in deleted)
            db.backup(f"copy{step}")
            stored = bytes_of(f"copy{step}")
            assert [part for parts in gone for part in parts if part in stored] == []
            assert pick.choice(list(live.values()))[2] in stored
            with grapedb.open(f"copy{step}") as copy:
                assert copy.verify()["problems"] == []
                assert content(copy) == content(db)
                word = pick.choice(list(live.values()))[1].decode()
                assert copy.collection("c").count(f"word = {word}") == 1


@pytest.mark.parametrize("settings", [
    {"vector_index": "graph"}, {"vector_index": "partitions", "small": True},
    {"vector_index": "graph", "quantization_config": {"binary": {}}}], ids=["graph", "cells", "packed"])
def test_an_index_loses_the_codes_of_deleted_vectors_and_keeps_its_recall(settings):
    dim, count = 64, 12_000
    data = vectors(count + 100, 12) @ vectors(12, dim, seed=1)
    with grapedb.open("db", background=False) as db:
        points = db.create_collection("c", dim, "euclid", **settings)
        points.upsert(range(count), data[:count])
        db.optimize()
        before = {path.name: path.read_bytes() for path in Path("db/files").glob("*.graph")}
        near = [hit.id for hit in points.search(data[0], limit=500, exact=True)]
        points.delete(sorted({*near, *range(0, count, 8)}))
        db.backup("copy")
        with grapedb.open("copy", read_only=True) as copy:
            cleaned = copy.collection("c")
            assert copy.verify()["problems"] == []
            assert cleaned.info()["indexed_vectors_count"] == points.info()["indexed_vectors_count"] > 0
            queries = [*data[count:], *data[near[:30]]]
            assert recall(cleaned, queries) > recall(points, queries) - 0.01
    assert before
    for name, old in before.items():
        new = Path("copy/files", name).read_bytes()
        changed = numpy.frombuffer(old, "u1") != numpy.frombuffer(new, "u1")
        assert changed.sum() > count // 8 * 8  # the smallest code has 16 bytes


def test_a_backup_without_deleted_data_shares_all_files():
    with grapedb.open("db") as db:
        add(db, 0, 12_000, dim=64).create_index("n", "integer")
        db.optimize()
        db.backup("copy")
        assert [path.suffix for path in files_in("copy/files") if path.stat().st_nlink == 1] == [".row"]


@pytest.mark.parametrize("kind", ["plain", "memory", "archived", "encrypted and archived"])
def test_branches_follow_a_model(kind):
    Path("key").write_bytes(os.urandom(32))
    options = ({"key": "file:key"} if "encrypted" in kind else {}) | (
        {"archive": "archive"} if "archived" in kind else {})
    pick, db = random.Random(kind), grapedb.open(":memory:" if kind == "memory" else "db", **options)
    db.create_collection("a", 128, "euclid").create_index("n", "integer")
    model = {"a": {}}

    def check(db):
        assert {name: content(db, name) for name in db.collections()} == model
        for name, points in model.items():
            assert db.collection(name).count("n < 30") == sum(each["n"] < 30 for _, each in points.values())
        assert db.verify()["problems"] == []

    for step in range(50):
        name, other, action = pick.choice(sorted(model)), pick.choice("abc"), pick.randrange(10)
        if action < 3 or step == 0:
            ids = pick.sample(range(3000), pick.choice([3, 2200]))
            batch, payloads = vectors(len(ids), 128, step), [{"n": step, "text": "x" * 600}] * len(ids)
            db.collection(name).upsert(ids, batch, payloads)
            model[name].update({each: (vector.tobytes(), payloads[0]) for each, vector in zip(ids, batch, strict=True)})
        elif action == 3:
            ids = pick.sample(range(3000), 300)
            db.collection(name).delete(ids)
            model[name] = {each: model[name][each] for each in model[name].keys() - ids}
        elif action < 7 and other != name:
            db.copy_collection(name, other, replace=other in model)
            model[other] = dict(model[name])
        elif action == 7 and len(model) > 1:
            db.delete_collection(name)
            del model[name]
        elif action == 8:
            pick.choice([db.flush, db.optimize, db.erase_deleted])()
        elif kind != "memory":
            db.close()
            check(db := grapedb.open("db", **options))
    check(db)
    db.backup("backup")
    db.close()
    for place in ["backup", "archive"] if "archived" in kind else ["backup"]:
        with grapedb.open(place, key=options.get("key")) as copy:
            check(copy)
    if "archived" in kind:
        grape("archive", "verify", "archive", **({"GRAPE_KEY": "file:key"} if "encrypted" in kind else {}))


def test_a_branch_has_the_indexes_and_shares_the_files():
    with grapedb.open("db") as db:
        points = add(db, 0, 12_000, dim=256)
        db.optimize()
        before = bytes_on_disk("db/files")
        grape("copy", "db", "c", "branch")
        assert bytes_on_disk("db/files") < 1.03 * before
        assert db.collection("branch").info()["indexed_vectors_count"] == points.info()["indexed_vectors_count"] > 0
        queries = vectors(10, 256, seed=5)
        expected = [[hit.id for hit in points.search(query)] for query in queries]
        db.delete_collection("c")
        db.erase_deleted()
    with grapedb.open("db") as db:
        assert [[hit.id for hit in db.collection("branch").search(query)] for query in queries] == expected
    grape("inspect", "db")
    grape("salvage", "db", "salvaged")
    assert grape("count", "salvaged", "branch").strip() == "12000"


def test_a_branch_that_merges_a_payload_index_leaves_no_file_for_the_archive():
    with grapedb.open("db", archive="archive?interval=1h", background=False) as db:
        add(db, 0, 3000, dim=128).create_index("n", "integer")
        db.flush()
        add(db, 3000, 3000, dim=128)
        db.copy_collection("c", "branch")
        db.erase_deleted()
        assert db.collection("branch").count("n >= 2990") == 3010


def test_a_repeated_copy_leaves_an_encrypted_archive_sound():
    Path("key").write_bytes(os.urandom(32))
    with grapedb.open("db", key="file:key", archive="archive") as db:
        add(db, 0, 3000, dim=128)
        db.flush()
        for _ in range(2):
            db.copy_collection("c", "branch", replace=True, idempotency_key="once")
    grape("archive", "verify", "archive", GRAPE_KEY="file:key")


def test_a_rollback_keeps_aliases_and_ends_the_change_feed():
    with grapedb.open("db") as db:
        points = add(db, 0, 10)
        points.update(change_feed_commits=100)
        db.create_alias("live", "c")
        db.copy_collection("live", "before", idempotency_key="once")
        position = points.changes().position
        points.delete(range(5))
        db.copy_collection("live", "before", idempotency_key="once")
        with pytest.raises(grapedb.ExistsError, match="an alias"):
            db.copy_collection("before", "live", replace=True)
        db.copy_collection("before", "c", replace=True, idempotency_key="back")
        points.delete(0)
        db.copy_collection("before", "c", replace=True, idempotency_key="back")
        assert (db.aliases(), db.collection("live").count()) == ({"live": "c"}, 9)
        with pytest.raises(grapedb.NotFoundError, match="another collection"):
            points.changes(position)
        db.erase_deleted()


def test_branches_of_an_encrypted_database_are_whole_while_others_write_and_delete():
    Path("key").write_bytes(os.urandom(32))
    with grapedb.open("db", key="file:key", durability="none") as db:
        add(db, 0, 3000, dim=128).create_index("n", "integer")
        stop = threading.Event()

        def disturb():
            while not stop.is_set():
                add(db, 0, 3000, dim=128)
                add(db, 0, 1, name="short")
                db.delete_collection("short")

        thread = threading.Thread(target=disturb)
        thread.start()
        try:
            for number in range(8):
                db.copy_collection("c", f"copy{number}")
        finally:
            stop.set()
            thread.join()
        wanted = content(db)
    with grapedb.open("db", key="file:key") as db:
        assert all(content(db, f"copy{number}") == wanted for number in range(8))
        assert db.verify()["problems"] == []


COPIER = """
import grapedb, itertools
db = grapedb.open("db")
for number in itertools.count():
    db.copy_collection("c", "branch", replace=True)
    print(flush=True)
"""


def test_a_killed_copy_leaves_nothing():
    with grapedb.open("db") as db:
        add(db, 0, 20_000, dim=32)
        db.flush()
        wanted = content(db)
    for pause in (0.001, 0.01, 0.02, 0.04):
        with subprocess.Popen([sys.executable, "-c", COPIER], stdout=subprocess.PIPE) as process:
            process.stdout.readline()
            threading.Event().wait(pause)
            process.kill()
        with grapedb.open("db") as db:
            assert db.collections() == ["branch", "c"]
            assert content(db, "branch") == wanted
            db.delete_collection("branch")
            db.erase_deleted()
            assert db.verify()["problems"] == []
            assert {path.stat().st_nlink for path in files_in("db/files")} == {1}


def test_only_a_key_with_full_access_makes_a_branch(folder):
    with Server(folder, service__api_key="for all", service__read_only_api_key="for reading") as server:
        server.fill()
        body = {"new_name": "branch"}
        assert server.send("POST", "/collections/c/copy", body, {"api-key": "for reading"}).status == 403
        assert server.send("POST", "/collections/c/copy", body).result is True
        assert server.count("branch") == 3
