"""Tests databases and collections that reach another process through a fork or a pickle."""

import asyncio
import contextlib
import multiprocessing
import os
import pickle
import shutil
import traceback

import grapedb
import pytest


def in_child(function):
    if (child := os.fork()) == 0:
        try:
            function()
            os._exit(0)
        except BaseException:
            traceback.print_exc()
        finally:
            os._exit(1)
    assert os.waitpid(child, 0)[1] == 0


def expect(error, call):
    with pytest.raises(error):
        call()


@contextlib.contextmanager
def opened(path="db", **options):
    with grapedb.open(path, **options) as db:
        points = db.create_collection("points", dim=2)
        points.upsert([1], [[1, 0]])
        assert points.search([1, 0])[0].id == 1
        yield db, points


def add(points, number):
    points.upsert([number], [[1, number]])
    return points.search([1, number], 1)[0].id


def test_children_and_their_children_write_in_any_working_directory():
    with open("key", "w") as file:
        file.write("ab" * 32)
    with opened(key="file:key") as (db, points):
        db.register_embedder("length", lambda texts: [[1, len(text)] for text in texts])

        def child():
            os.chdir("/")
            assert add(points, 2) == 2
            assert points.search({"text": "ab", "model": "length"}, 1)[0].id == 2
            in_child(lambda: add(points, 3))
            db.close()

        in_child(child)
        assert [point.id for point in points.scroll()] == [1, 2, 3]


@pytest.mark.parametrize("method", ["fork", "spawn"])
def test_a_pool_takes_collections(method):
    with opened() as (_, points), multiprocessing.get_context(method).Pool(2) as pool:
        pool.starmap_async(grapedb.Collection.upsert, [(points, [id], [[1, id]]) for id in range(2, 10)]).get(60)
        assert points.count() == 9


def test_asynchronous_collections():
    async def main():
        async with grapedb.open_async("db") as db:
            points = await db.create_collection("points", dim=2)
            await pickle.loads(pickle.dumps(points)).upsert([1], [[1, 0]])
            return await points.count()

    assert asyncio.run(main()) == 1


def test_a_transaction_stays_with_its_process():
    with opened() as (db, points):
        with db.transaction() as transaction:
            inside = transaction.collection("points")
            inside.upsert([2], [[0, 1]])

            def child():
                assert points.count() == 1
                for call in inside.count, transaction.commit, transaction.rollback:
                    expect(grapedb.ForkedError, call)

            in_child(child)
            with pytest.raises(TypeError, match="transaction"):
                pickle.dumps(inside)
            assert points.count() == 1
        assert points.count() == 2


def test_a_database_that_is_not_shared_stays_with_its_process():
    with opened(shared=False) as (_, points):
        in_child(lambda: expect(grapedb.ForkedError, points.count))


def test_a_closed_database_stays_closed():
    with opened() as (db, points):
        in_child(lambda: (db.close(), expect(grapedb.ClosedError, points.count)))
    in_child(lambda: expect(grapedb.ClosedError, points.count))
    with pytest.raises(grapedb.ClosedError):
        pickle.dumps(points)


def test_a_pickle_creates_no_database():
    with opened() as (db, _):
        saved = pickle.dumps(db)
    shutil.rmtree("db")
    with pytest.raises(grapedb.NotFoundError):
        pickle.loads(saved).collections()
    assert os.listdir() == []


@pytest.mark.parametrize("path, key, cause", [(":memory:", None, "in memory"), ("db", "passphrase:a b c", "secret")])
def test_what_a_pickle_must_not_contain(path, key, cause):
    with opened(path, key=key) as (db, _), pytest.raises(TypeError, match=cause):
        pickle.dumps(db)
