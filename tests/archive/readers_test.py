"""Tests archives that are opened for reading from a web server: caches, followers and copies."""

import functools
import multiprocessing
import os
import threading
import time

import grapedb
import numpy
import pytest
from archive_support import add, bytes_in, commit_of, content, files_in, static_file, vectors, web_server
from server_support import wait_until

DIM = 64


@pytest.fixture
def published(folder):
    """An archive with partitions, and the true results of `vectors(20, DIM, 1)`."""
    with grapedb.open("db", archive="archive") as db:
        db.create_collection("c", DIM, "euclid", vector_index="partitions")
        points = add(db, 0, 60_000, DIM)
        db.optimize()
        return [[hit.id for hit in points.search(query, exact=True)] for query in vectors(20, DIM, 1)]


@pytest.mark.extra
def test_a_search_fetches_only_what_it_needs(published):
    with web_server("archive") as web:
        for is_warm in (False, True):
            web.sent_bytes = 0
            with grapedb.open(web.address + "?cache=cache") as db:
                for query, truth in zip(vectors(20, DIM, 1)[:1], published, strict=False):
                    hits = db.collection("c").search(query)
                    assert len({hit.id for hit in hits} & set(truth)) >= 8
                    assert all(hit.payload["n"] == hit.id for hit in hits)
            assert 0 < web.sent_bytes < (1000 if is_warm else bytes_in("db") / 3)
        with grapedb.open(web.address + "?cache=small&cache_size=4MB") as db:
            found = db.collection("c").search_many(vectors(20, DIM, 1))
            assert sum(hit.id in truth for hits, truth in zip(found, published, strict=True) for hit in hits) >= 190
            assert len(content(db)) == 60_000 and bytes_in("small") <= 4_000_000


@pytest.mark.extra
def test_the_centres_arrive_with_the_directory_of_their_file(published):
    with web_server("archive") as web, grapedb.open(web.address) as db:
        assert db.collection("c").count() == 60_000
        assert 0 < sum(request.path.endswith(".graph") for request in web.requests) <= 2  # its start and its end


@pytest.mark.extra
def test_an_outage_fails_requests_and_then_passes(published):
    """Cuts the connection after each number of requests, from the opening to the reply."""
    query = vectors(1, DIM, 1)[0]
    with web_server("archive") as web:
        serve = web.answer
        with grapedb.open(web.address) as db:
            wanted = [(hit.id, hit.payload) for hit in db.collection("c").search(query)]
        total = len(web.requests)
        for allowed in sorted({*range(8), *range(8, total, total // 8), total - 1}):
            web.requests.clear()
            web.answer = lambda request, allowed=allowed: (
                serve(request) if len(web.requests) <= allowed else serve(request)._replace(status=403, body=b""))
            db = None
            with pytest.raises(grapedb.Error, match="status 403"):
                db = grapedb.open(web.address)
                db.collection("c").search(query)
            web.answer = serve
            with db or grapedb.open(web.address) as db:
                assert [(hit.id, hit.payload) for hit in db.collection("c").search(query)] == wanted


def test_a_server_without_ranges_works_and_nothing_can_be_written():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 3000, 128)
        db.flush()
        state = content(db)
    with web_server("archive", has_ranges=False) as web, grapedb.open(web.address) as db:
        assert content(db) == state and db.verify()["problems"] == []
        with pytest.raises(grapedb.Error, match="read"):
            db.collection("c").delete([1])
        with pytest.raises(grapedb.NotFoundError, match="there is no archive"):
            grapedb.open(web.address + "/other")


def test_a_damaged_cache_is_fetched_again():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 3000, 128)
        state = content(db)
    with web_server("archive") as web:
        for _ in range(3):
            with grapedb.open(web.address + "?cache=cache") as db:
                assert content(db) == state
            for path in files_in("cache"):
                damaged = bytearray(path.read_bytes())
                damaged[40::9973] = bytes(len(damaged[40::9973]))
                path.write_bytes(damaged)


def test_a_follower_sees_only_whole_commits():
    def write():
        for step in range(1, 60):
            points.upsert(range(300), numpy.full((300, DIM), step, numpy.float32), [{"step": step}] * 300)
            db.flush()

    with grapedb.open("db", archive="archive") as db, web_server("archive") as web:
        points = db.create_collection("c", DIM, "euclid")
        db.flush()
        with grapedb.open(web.address + "?follow=1ms") as follower, follower.transaction(read_only=True) as old:
            add(db, 0, 1, name="other")
            db.flush()
            wait_until(lambda: commit_of(follower) == commit_of(db))
            assert follower.collections() == ["c", "other"] and old.collection("c").count() == 0
        with grapedb.open(web.address + "?follow=1ms") as follower:
            writer, last = threading.Thread(target=write), 0
            writer.start()
            while last < 59:
                hits = follower.collection("c").search([0] * DIM, 300, vectors=True)
                steps = {hit.payload["step"] for hit in hits} | {int(hit.vector[-1]) for hit in hits} or {0}
                assert len(steps) == 1 and len(hits) in (0, 300) and min(steps) >= last
                last = min(steps)
            writer.join()


def test_a_copy_gets_changes_and_works_offline():
    with grapedb.open("db", archive="archive") as db, web_server("archive") as web:
        add(db, 0, 3000, 128)
        db.flush()
        with grapedb.open(web.address + "?copy=copy&follow=5ms") as device:
            web.sent_bytes = 0
            add(db, 3000, 10, 128)
            db.flush()
            wait_until(lambda: device.collection("c").count() == 3010)
            assert web.sent_bytes < bytes_in("db") / 5
        web.answer = lambda request: static_file("archive", True, request)._replace(status=403, body=b"")
        with grapedb.open(web.address + "?copy=copy&follow=5ms") as device:
            assert content(device) == content(db)
            assert device.health()["checks"]["archive"]["level"] == "warning"
            db.delete_collection("c")
            db.flush()
            web.answer = functools.partial(static_file, "archive", True)
            wait_until(lambda: device.collections() == [] and bytes_in("copy") < 1_000_000)


def test_a_missing_folder_does_not_become_a_database():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 5)
    grapedb.open("archive?copy=copy&keep=30d").close()
    os.rename("archive", "away")
    with grapedb.open("archive?copy=copy") as device:
        assert len(content(device)) == 5
    with pytest.raises(grapedb.NotFoundError, match="there is no archive"):
        grapedb.open("archive?follow=1s")
    assert sorted(os.listdir()) == ["away", "copy", "db"]


def test_damage_does_not_stay_in_the_cache():
    with grapedb.open("db", archive="archive") as db:
        add(db, 0, 3000, 128)
        db.flush()
        state = content(db)
    (path,) = (each for each in files_in("archive") if each.suffix == ".vec")
    intact = path.read_bytes()
    path.write_bytes(intact[:500_000] + bytes(8) + intact[500_008:])
    with grapedb.open("archive?cache=cache") as db:
        with pytest.raises(grapedb.CorruptError):
            content(db)
        path.write_bytes(intact)
        assert content(db) == state


def test_a_forked_child_keeps_no_lock():
    grapedb.open("db", archive="archive").close()
    with grapedb.open("archive?copy=copy"):
        child = multiprocessing.get_context("fork").Process(target=time.sleep, args=(60,), daemon=True)
        child.start()
    grapedb.open("archive?copy=copy").close()
    child.kill()
