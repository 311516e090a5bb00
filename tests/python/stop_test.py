"""Tests how calls end early: by the token of the C ABI, by Ctrl-C, by cancellation and by closing."""

import asyncio
import concurrent.futures
import contextlib
import ctypes as c
import json
import os
import random
import signal
import threading
import time

import grapedb
import numpy as np
import pytest
from grapedb import embedders
from guest_test import wait_until
from host_test import LIBRARY

CANCELLED, SHARED, COUNT = -16, 16, 20_000
POLL = c.CFUNCTYPE(c.c_int32, c.c_void_p)
EMBED = c.CFUNCTYPE(c.c_int32, *[c.c_void_p] * 4)
grape = c.CDLL(str(LIBRARY))
SLOW_READ = {"search_matrix_pairs": {"collection_name": "c", "sample": 10_000, "limit": 3}}


class Stop(c.Structure):
    _fields_ = (("size", c.c_uint32), ("requested", c.c_uint32), ("timeout_ms", c.c_uint64), ("poll", POLL),
                ("ctx", c.c_void_p))

    def __init__(self, **members):
        super().__init__(c.sizeof(self), **members)

    def call(self, function, *arguments):
        grape.grape_set_stop(c.byref(self))
        status = function(*arguments, None)
        grape.grape_set_stop(None)
        return status

    def send(self, handle, request):
        text = json.dumps(request).encode()
        return self.call(grape.grape_request, handle, 1, text, c.c_size_t(len(text)), None, c.c_size_t(0), None)


def open_filled(folder):
    db = grapedb.open(f"{folder}/db", background=False, durability="none")
    vectors = np.random.default_rng(1).standard_normal((COUNT, 64))
    db.create_collection("c", dim=64).upsert(range(COUNT), vectors, [{"a": 0, "b": 0}] * COUNT)
    return db


@pytest.fixture(params=["owner", "client"])
def both(request, folder):
    """A database of the package, and a handle of C for the same one."""
    db = open_filled(folder) if request.param == "client" else None
    handle, options = c.c_void_p(), (c.c_uint64 * 12)()
    grape.grape_open_options_init(options, c.sizeof(options))
    options[1] = SHARED | 4  # without background work
    assert grape.grape_open(f"{folder}/db".encode(), options, c.byref(handle), None) == 0
    with db or open_filled(folder) as db:
        yield db, handle
    grape.grape_close(handle, None)


def linked(db):
    return db.info()["background"]["graph_vectors_linked"]


def test_each_reason_ends_each_kind_of_call(both, folder):
    db, handle = both
    for request in (SLOW_READ, {"optimize": {}}):
        threading.Timer(0.02, grape.grape_request_stop, [c.byref(requested := Stop())]).start()
        for stop in (requested, Stop(timeout_ms=5), Stop(poll=POLL(lambda _: 1))):
            assert stop.send(handle, request) == CANCELLED
    assert linked(db) < COUNT
    assert requested.call(grape.grape_delete_collection, handle, b"c") == CANCELLED
    assert Stop(timeout_ms=1).call(grape.grape_backup, handle, f"{folder}/copy".encode(), None) == CANCELLED
    body = json.dumps(SLOW_READ["search_matrix_pairs"]).encode()
    assert Stop(timeout_ms=5).call(grape.grape_rest, handle, b"POST", b"/collections/c/points/search/matrix/pairs",
                                   None, body, c.c_size_t(len(body)), (c.c_int * 1)(), (c.c_size_t * 3)()) == CANCELLED
    assert os.listdir(folder) == ["db"] and Stop().send(handle, {"count_points": {"collection_name": "c"}}) == 0


def test_writes_that_are_stopped_at_random_moments_are_whole_or_absent(both):
    db, handle = both

    def write(key):
        dice, stored, statuses = random.Random(os.environ["GRAPE_SEED"] + key), 0, set()
        for value, timeout_ms in enumerate([1, 0, *(int(2 ** dice.uniform(0, 10)) for _ in range(6))], 1):
            change = {"collection_name": "c", "filter": {}, "payload": {key: value, "text": "x" * 600}}
            statuses.add(status := Stop(timeout_ms=timeout_ms).send(handle, {"set_payload": change}))
            stored = value if status == 0 else stored
            assert db.collection("c").count(grapedb.Field(key) == stored) == COUNT
        return statuses

    with concurrent.futures.ThreadPoolExecutor() as pool:
        assert set().union(*pool.map(write, "ab")) == {0, CANCELLED}
    assert db.verify()["problems"] == []


def test_a_stopped_index_or_flush_is_completed_later(both):
    db, handle = both
    points, words = db.collection("c"), " ".join(f"word{i}" for i in range(100))
    points.set_payload({}, {"text": words})
    index = {"collection_name": "c", "field_name": "text", "field_schema": "text"}
    assert any(Stop(timeout_ms=20).send(handle, {"create_field_index": index}) == 0 for _ in range(100))
    assert Stop(timeout_ms=20).send(handle, {"flush": {}}) == CANCELLED
    assert db.info()["background"]["flushes_done"] == db.info()["background"]["failures"] == 0
    db.flush()
    assert points.count({"must": [{"key": "text", "match": {"text": "word7"}}]}) == COUNT


def test_a_stopped_pattern_leaves_no_partial_answer(both):
    db, handle = both
    points, dice = db.collection("c"), random.Random(os.environ["GRAPE_SEED"])
    points.upsert(range(COUNT), np.ones((COUNT, 64)), [{"name": f"{i}{'ab' * 100}"} for i in range(COUNT)])
    points.create_index("name", "keyword")
    db.flush()
    statuses = []
    for length, timeout_ms in enumerate([1, *(dice.randrange(1, 12) for _ in range(5))], 60):
        condition = {"must": [{"key": "name", "match": {"wildcard": f"*{'a?' * length}*", "ignore_case": True}}]}
        request = {"count_points": {"collection_name": "c", "filter": condition}}
        statuses.append(Stop(timeout_ms=timeout_ms).send(handle, request))
        assert points.count(condition) == COUNT
    assert statuses[0] == CANCELLED and set(statuses) <= {0, CANCELLED}


def test_a_transaction_continues_without_its_stopped_write(both):
    db, handle = both
    with db.transaction() as transaction:
        transaction.collection("c").set_payload(1, {"a": 1})
        change = {"collection_name": "c", "filter": {}, "payload": {"a": 1}}
        request = {"set_payload": change, "transaction": transaction._open_id()}
        assert Stop(timeout_ms=2).send(handle, request) == CANCELLED
    assert db.collection("c").count(grapedb.Field("a") == 1) == 1


def test_a_stopped_commit_changes_nothing_and_can_be_repeated(both):
    db, handle = both
    dice, points = random.Random(os.environ["GRAPE_SEED"]), db.collection("c")
    for value, timeout_ms in enumerate([2, *(int(2 ** dice.uniform(1, 9)) for _ in range(4))], 1):
        with db.transaction() as transaction:
            transaction.collection("c").set_payload({}, {"a": value, "text": "x" * 300})
            status = Stop(timeout_ms=timeout_ms).send(handle, {"commit_transaction": {},
                                                               "transaction": transaction._open_id()})
            assert status == CANCELLED or (status == 0 and value != 1)
            assert points.count(grapedb.Field("a") == value) == (COUNT if status == 0 else 0)
            if status == 0:
                transaction._is_open = False
            else:
                assert transaction.collection("c").count(grapedb.Field("a") == value) == COUNT
        assert points.count(grapedb.Field("a") == value) == COUNT
    assert db.verify()["problems"] == []


@pytest.mark.parametrize("is_rest", [False, True])
def test_an_embedder_learns_of_a_stop_and_is_the_last_one(both, is_rest):
    @EMBED
    def embed(_, __, vectors, ___):
        seen.append(grape.grape_is_stopped())
        grape.grape_request_stop(c.byref(stop))
        seen.append(grape.grape_is_stopped())
        grape.grape_vectors_allocate(c.c_void_p(vectors), 64)
        return 0

    db, handle = both
    seen, stop = [], Stop()
    assert grape.grape_register_embedder(handle, b"m", embed, None, None, None) == 0
    points = [{"id": COUNT + i, "vector": {"text": "a", "model": "m", "options": {"batch": i}}} for i in range(2)]
    body = json.dumps({"points": points}).encode()
    status = (stop.call(grape.grape_rest, handle, b"PUT", b"/collections/c/points", None, body, c.c_size_t(len(body)),
                        (c.c_int * 1)(), (c.c_size_t * 3)()) if is_rest
              else stop.send(handle, {"upsert_points": {"collection_name": "c", "points": points}}))
    assert (status, seen, grape.grape_is_stopped()) == (CANCELLED, [0, 1], 0) and db.collection("c").count() == COUNT


def until_stopped(started):
    def embed(_):
        started.set()
        wait_until(embedders.check_stop)
    return embed


def test_closing_stops_the_embedder_of_a_search():
    with grapedb.open(":memory:") as db, concurrent.futures.ThreadPoolExecutor() as pool:
        db.register_embedder("m", until_stopped(started := threading.Event()))
        search = pool.submit(db.create_collection("c", dim=1).search, {"text": "a", "model": "m"})
        assert started.wait(100)
        db.close()
        assert isinstance(search.exception(), grapedb.ClosedError)


def test_the_timeout_of_a_read_includes_its_embedder():
    with grapedb.open(":memory:") as db:
        db.register_embedder("m", until_stopped(threading.Event()))
        db.create_collection("c", dim=1)
        search = {"collection_name": "c", "query": {"text": "a", "model": "m"}}
        with pytest.raises(grapedb.CancelledError, match="timeout of 1 s"):
            db.request({"query_points": search | {"timeout": 1}})


def test_cancelling_a_task_ends_the_pauses_of_a_provider(monkeypatch):
    def post(*_):
        started.set()
        return 429, {"Retry-After": "30"}, b""

    async def main():
        async with grapedb.AsyncDatabase(":memory:") as db:
            db.register_embedder("m", embedders.Service("http://localhost/v1", "m"))
            points = await db.create_collection("c", dim=1)
            write = asyncio.ensure_future(points.upsert([1], [{"text": "a", "model": "m"}]))
            assert await asyncio.to_thread(started.wait, 100)
            write.cancel()
            await asyncio.wait([write])

    started, begin = threading.Event(), time.monotonic()
    monkeypatch.setattr("grapedb._service._post", post)
    asyncio.run(main())
    assert time.monotonic() - begin < 25


@contextlib.contextmanager
def during_build(db, action):
    thread = threading.Thread(target=lambda: wait_until(lambda: linked(db)) and action())
    thread.start()
    yield
    thread.join()


def test_ctrl_c_ends_a_call_only_if_its_handler_raises(folder):
    def handle(*_):
        db.flush()
        seen.append(linked(db))
        if len(seen) == 2:
            raise KeyboardInterrupt

    def press_twice():
        os.kill(os.getpid(), signal.SIGINT)
        wait_until(lambda: seen and linked(db) > seen[0])
        os.kill(os.getpid(), signal.SIGINT)

    seen, usual = [], signal.signal(signal.SIGINT, handle)
    with open_filled(folder) as db:
        with during_build(db, press_twice), pytest.raises(KeyboardInterrupt):
            db.optimize()
        signal.signal(signal.SIGINT, usual)
        assert db.collection("c").info()["indexed_vectors_count"] == 0


@pytest.mark.parametrize("is_client", [False, True])
def test_closing_ends_optimize(folder, is_client):
    with open_filled(folder) as owner:
        db = grapedb.open(f"{folder}/db") if is_client else owner
        with during_build(db, db.close), pytest.raises(grapedb.ClosedError):
            db.optimize()
    with grapedb.open(f"{folder}/db", background=False) as db:
        assert db.collection("c").count() == COUNT


def test_cancelling_a_task_stops_its_running_write(folder):
    async def main():
        async with grapedb.AsyncDatabase(f"{folder}/db", background=False) as db:
            slow = {"must_not": [{"key": f"k{i}", "range": {"gt": 0}} for i in range(900)]}
            with pytest.raises(TimeoutError):
                await asyncio.wait_for(db.request({"delete_points": {"collection_name": "c", "filter": slow}}), 0.05)

    open_filled(folder).close()
    asyncio.run(main())
    with grapedb.open(f"{folder}/db", background=False) as db:
        assert db.collection("c").count() == COUNT


def test_calls_neither_wait_for_embedders_nor_fail_in_a_long_queue():
    async def main():
        async with grapedb.AsyncDatabase(":memory:") as db:
            db.register_embedder("slow", lambda texts: answers.wait(100) and [[1.0]] * len(texts))
            points = await db.create_collection("c", dim=1)
            search = {"query_points": {"collection_name": "c", "query": {"text": "a", "model": "slow"}}}
            searches = asyncio.gather(*(db.request(search) for _ in range(4500)))
            await asyncio.sleep(0)
            assert await points.count() == 0 and not searches.done()
            answers.set()
            assert len(await searches) == 4500

    answers = threading.Event()
    asyncio.run(main())
