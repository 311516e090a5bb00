"""Tests a database that is larger than its limit of disk."""

import os
import shutil

import grapedb
import numpy
import pytest
from archive_support import add, bytes_in, content, files_in, grape, refusal, spans, vectors
from server_support import wait_until

DIM, BATCH, LIMIT = 256, 1000, 20_000_000


def clustered(count, seed):
    """Vectors with 16 dimensions of their own, as embeddings have far fewer than their length."""
    return vectors(count, 16, seed) @ vectors(16, DIM, 1 << 30) + vectors(count, DIM, seed + 1) / 2


def fill(db):
    for first in range(0, 6000, 200):
        add(db, first, 200, DIM)
    db.flush()
    return content(db)


def test_five_times_the_limit_is_imported_and_searched(store):
    data, queries = clustered(100_000, 0), clustered(30, 2)
    assert data.nbytes >= 5 * LIMIT
    truth = numpy.argsort((data * data).sum(1) - 2 * queries @ data.T)[:, :10]
    address, peak = f"{store.address}?disk={LIMIT // 1_000_000}MB", 0

    def check(points):
        found = [points.search(query) for query in queries]
        assert all(hit.payload == {"n": hit.id} for hits in found for hit in hits)
        assert sum(hit.id in true for hits, true in zip(found, truth, strict=True) for hit in hits) >= 0.95 * truth.size

    with grapedb.open("db", archive=address) as db:
        points = db.create_collection("c", DIM, "euclid")
        for first in range(0, len(data), BATCH):
            ids = range(first, first + BATCH)
            points.upsert(ids, data[first:first + BATCH], [{"n": i} for i in ids])
            peak = max(peak, bytes_in("db"))
        db.optimize()
        db.flush()
        check(points)
        print(f"peak of the import: {peak}; now: {bytes_in('db')}")
        assert peak <= LIMIT + 20_000_000  # as docs/archive-reference.md says
        wait_until(lambda: db.flush() or bytes_in("db") <= LIMIT)
        assert db.health()["archive"]["far_bytes"] > 4 * LIMIT
    with grapedb.open("db", archive=address) as db:
        check(db.collection("c"))


def test_without_the_store_reads_fail_and_writes_go_on(store):
    os.environ["AWS_MAX_ATTEMPTS"] = "1"
    address = store.address + "?disk=4MB&interval=10ms"
    with grapedb.open("db", archive=address) as db:
        for first in range(0, 12_000, 200):
            points = add(db, first, 200, DIM)
        db.flush()
        state = content(db)
        store.answer = lambda request: refusal(503, "ServiceUnavailable")
        db.release_memory()
        with pytest.raises(grapedb.Error, match="503 ServiceUnavailable"):
            points.search(vectors(1, DIM)[0], exact=True)
        for first in range(12_000, 14_000, 200):
            add(db, first, 200, DIM)
        points.delete([5])
        del state[5]
        store.answer = store.forward
        after = content(db)
        assert len(after) == 13_999 and state.items() <= after.items()
    shutil.copytree("db", "copy")
    assert "set GRAPE_ARCHIVE" in grape("count", "copy", "c", code=4)
    assert grape("count", "db", "c") == "13999\n"
    with grapedb.open("db", archive=address) as db:
        assert content(db) == after and db.verify()["problems"] == []


def test_a_file_that_has_left_the_disk_never_expires():
    with grapedb.open("db", archive="archive?disk=4MB&keep=100ms&interval=10ms") as db:
        state, last = fill(db), spans("archive")[-1]["last"]["commit"]
        wait_until(lambda: add(db, 0, 1, name="other") and spans("archive")[0]["first"]["commit"] > last)
    with pytest.raises(grapedb.NotFoundError, match="only in its archive"):
        grapedb.open("db", archive="elsewhere")
    with grapedb.open("db", archive="archive") as db:
        assert db.health()["archive"]["far_bytes"] > 2_000_000 and content(db) == state
        db.backup("whole")
    with grapedb.open("whole") as db:
        assert content(db) == state


def test_an_archive_that_lacks_the_files_is_refused():
    for address in ("earlier", "archive?disk=4MB"):
        with grapedb.open("db", archive=address) as db:
            state = fill(db)
    with pytest.raises(grapedb.NotFoundError, match="which has left the disk"):
        grapedb.open("db", archive="earlier")
    with grapedb.open("db", archive="archive") as db:
        assert content(db) == state


def test_a_file_that_the_archive_has_lost_is_sent_again_before_it_leaves():
    with grapedb.open("db", archive="archive") as db:
        state = fill(db)
    for path in files_in("archive"):
        if path.suffix == ".vec":
            path.unlink()
    with grapedb.open("db", archive="archive?disk=4MB") as db:
        db.flush()
        assert db.health()["archive"]["far_bytes"] > 2_000_000 and content(db) == state


def test_a_folder_that_is_away_is_no_damage():
    with grapedb.open("db", archive="archive?disk=4MB") as db:
        state = fill(db)
    shutil.rmtree("db/cache")
    with grapedb.open("db", archive="archive?disk=4MB", background=False) as db:
        db.flush()
        os.rename("archive", "away")
        with pytest.raises(grapedb.IoError, match="no archive any more"):
            content(db)
        os.rename("away", "archive")
        assert content(db) == state


def test_erased_data_leaves_the_cache():
    with grapedb.open("db", archive="archive?disk=4MB") as db:
        state = fill(db)
        db.pause_background()
        cached = b"".join(path.read_bytes() for path in files_in("db/cache"))
        victim, vector = next((i, vector) for i, (vector, _) in state.items() if i % 20 == 0 and vector in cached)
        db.resume_background()
        db.collection("c").delete([victim])
        db.erase_deleted()
    assert not any(vector in path.read_bytes() for path in files_in("db"))


def test_commands_know_files_that_have_left_the_disk():
    with grapedb.open("db", archive="archive?disk=4MB") as db:
        state = fill(db)
    assert "stub" in grape("inspect", "db")
    assert "only in its archive" in grape("salvage", "db", "new", code=4)
    for command in ("optimize", "erase-deleted"):
        grape(command, "db", GRAPE_ARCHIVE="archive?disk=4MB")
    shutil.copytree("db", "twin")
    grape("backup", "twin", "whole", GRAPE_ARCHIVE="archive")
    with grapedb.open("whole") as whole, grapedb.open("db", archive="archive") as db:
        assert content(whole) == content(db) == state
