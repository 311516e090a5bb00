"""Tests the asynchronous classes with tables. The other tests of these classes do not need pyarrow."""

import asyncio

import grapedb
import pyarrow as pa
import pytest
from grapedb._connection import Connection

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


def test_an_awaited_stream_shows_the_state_of_its_start(db):  # noqa: F811
    async def use():
        many = await db.create_collection("many", dim=2)
        await many.upsert(range(count), [[1, 0]] * count, [{"x": i} for i in range(count)])
        stream = await many.scan(grapedb.Field("x") >= 5)
        await many.delete(grapedb.Field("x") >= 10)
        async with db.transaction() as transaction:
            assert (await transaction.collection("many").scan()).read_all().num_rows == 10
        return await asyncio.to_thread(stream.read_all)

    count = 30_000
    assert sorted(asyncio.run(use())["x"].to_pylist()) == list(range(5, count))


def test_a_cancelled_scan_ends_its_transaction(db, monkeypatch):  # noqa: F811
    def send(connection, message):
        reply = plain_send(connection, message)
        sent.append(next(iter(message)))
        if "begin_transaction" in message:
            gate()
        return reply

    gate, sent, plain_send = Gate(), [], Connection.send
    monkeypatch.setattr(Connection, "send", send)
    gate.cancel(db.collection("words").scan())
    assert sent == ["begin_transaction", "rollback_transaction"]
