"""Tests the asynchronous classes."""

import asyncio
import gc
import inspect
import os
import threading

import grapedb
import numpy as np
import pytest

from collection_test import ids


def test_all_operations():
    async def use():
        async with grapedb.open_async("a.grape") as db:
            words = await db.create_collection("words", dim=2, distance="dot")
            await asyncio.gather(*(words.upsert([i], np.float32([[i, 1]]), [{"rank": i}])
                                   for i in range(50)))
            assert await words.count() == 50
            assert ids(await words.search([1, 0], 2, vectors=True)) == [49, 48]
            assert [point.id async for point in words.scroll(grapedb.Field("rank") < 3)] == [0, 1, 2]
            async with db.transaction() as transaction:
                await transaction.collection("words").delete([0])
            try:
                await words.get(0)
                raise AssertionError("no error")
            except grapedb.NotFoundError:
                pass
            await db.backup("copy")
            return words

    words = asyncio.run(use())
    try:
        asyncio.run(words.count())
        raise AssertionError("no error")
    except grapedb.ClosedError:
        pass


def test_cancelled_requests_do_not_run():
    async def use():
        async with grapedb.open_async(":memory:", threads_max=1) as db:
            words = await db.create_collection("words", dim=2)
            # One request occupies the only thread while the others wait.
            slow = asyncio.create_task(words.upsert(range(100_000), np.ones((100_000, 2), "f4")))
            tasks = [asyncio.create_task(words.upsert([i], [[1, 0]])) for i in range(200_000, 200_100)]
            await asyncio.sleep(0)
            for task in tasks:
                task.cancel()
            results = await asyncio.gather(*tasks, return_exceptions=True)
            assert all(isinstance(each, asyncio.CancelledError) for each in results)
            await slow
            assert await words.count() < 100_100

    asyncio.run(use())


def test_a_timeout_ends_a_running_read():
    """The read compares 16,384 points with each other 200 times, which would take many minutes."""
    async def use():
        count = 16384
        async with grapedb.open_async(":memory:", threads_max=1) as db:
            words = await db.create_collection("words", dim=2, distance="dot")
            await words.upsert(range(count), [[i % 128, i // 128] for i in range(count)])
            search = {"collection_name": "words", "limit": count,
                      "query": {"nearest": [1, 1], "mmr": {"candidates_limit": count}}}
            try:
                async with asyncio.timeout(0.01):
                    await db.request({"query_batch_points": {"searches": [search] * 200}})
                raise AssertionError("no error")
            except TimeoutError:
                pass
            assert await words.count() == count  # The only thread is free again.

    asyncio.run(use())


class Gate:
    """Holds the threads that call it until it is opened."""

    def __init__(self):
        self.threads, self.opened = set(), threading.Event()

    def __call__(self, *_):
        self.threads.add(threading.current_thread())
        self.opened.wait()

    async def holds(self, count):
        async with asyncio.timeout(60):
            while len(self.threads) < count:
                await asyncio.sleep(0.001)

    def cancel(self, call):
        """Cancels a coroutine at the gate, and waits for the end of its thread."""
        async def run():
            task = asyncio.create_task(call)
            await self.holds(1)
            task.cancel()
            await asyncio.wait([task])
            self.opened.set()

        asyncio.run(run())
        for thread in self.threads:
            while thread.is_alive():
                gc.collect()  # The thread ends when the loop is freed.
                thread.join(0.1)


@pytest.fixture
def db():
    opened = grapedb.open_async(":memory:")
    words = asyncio.run(opened.create_collection("words", dim=2))
    asyncio.run(words.upsert(range(5000), np.ones((5000, 2), "f4")))
    yield opened
    asyncio.run(opened.close())


def test_cancelling_stops_a_backup(db):
    gate = Gate()
    gate.cancel(db.backup("copy", progress=gate))
    assert not os.path.exists("copy")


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
