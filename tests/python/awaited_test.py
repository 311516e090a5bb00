"""Tests the asynchronous classes with tables. The other tests of these classes do not need pyarrow."""

import asyncio

import grapedb
import pyarrow as pa
import pytest

from aio_test import Gate, db  # noqa: F401 (a fixture)


@pytest.mark.parametrize("method", ["upsert", "set_payloads"])
def test_cancelling_stops_a_table(db, method):  # noqa: F811
    def parts():
        yield pa.table({"id": [1], "x": [1], "vector": [[1.0, 0.0]]})
        gate()
        yield pa.table({"id": [2], "x": [1], "vector": [[1.0, 0.0]]})

    gate, words = Gate(), db.collection("words")
    gate.cancel(words.upsert(parts()) if method == "upsert" else words.set_payloads(parts(), ["x"]))
    assert asyncio.run(words.count(grapedb.Field("x") == 1)) == 1


def test_calls_wait_neither_for_each_other_nor_for_the_default_executor(db):  # noqa: F811
    def parts():
        gate()
        yield pa.table({"id": [1], "vector": [[1.0, 0.0]]})

    async def use():
        await asyncio.get_running_loop().shutdown_default_executor()
        client = grapedb.async_qdrant_client("a.grape")
        assert not await client.collection_exists("words")
        writes = asyncio.gather(*(db.collection("words").upsert(parts()) for _ in range(40)))
        try:
            await gate.holds(40)
            await db.health()
            await client.close()
        finally:
            gate.opened.set()
        await writes

    gate = Gate()
    asyncio.run(use())


def test_an_event_loop_that_ends_early():
    async def use(db):
        words = db.collection("words")
        for i in range(100):
            asyncio.get_running_loop().create_task(words.upsert([i], [[1, 0]]))
        await asyncio.sleep(0)

    for _ in range(20):
        db = grapedb.open_async(":memory:")
        loop = asyncio.new_event_loop()
        loop.set_exception_handler(lambda *_: None)  # it would print a message for each request
        loop.run_until_complete(db.create_collection("words", dim=2))
        loop.run_until_complete(use(db))
        loop.close()  # with pending requests, whose results nothing waits for
        del db, loop
        gc.collect()


def test_both_kinds_of_classes_have_the_same_methods():
    for name in ("Database", "Collection", "Transaction"):
        plain, other = getattr(grapedb, name), getattr(grapedb, "Async" + name)
        for method, function in inspect.getmembers(plain, inspect.isfunction):
            if method not in ("__enter__", "__exit__", "__arrow_c_stream__"):  # their callers cannot await
                wanted = list(inspect.signature(function).parameters)
                assert list(inspect.signature(getattr(other, method)).parameters) == wanted, method
