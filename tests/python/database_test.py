"""Tests databases, aliases, transactions, backups and errors."""

import asyncio
import glob
import logging
import os
import pickle
import unittest

import grapedb
from grapedb import Field

from collection_test import fails, words


def test_databases_keep_their_data():
    with grapedb.open("a.grape") as db:
        db.create_collection("words", dim=2).upsert([1], [[1, 0]])
        with grapedb.open("a.grape") as again:
            assert again.collection("words").get(1, vectors=True).vector.tolist() == [1, 0]
        fails(grapedb.BusyError, lambda: grapedb.open("a.grape", shared=False), "a.grape")
        db.flush()
        db.optimize()
        assert db.info()["points"] == 1 and db.verify()["problems"] == []
    with grapedb.open(b"a.grape".decode(), create=False, durability="none", background=False,
                      automatic_indexes=False, memory_bytes_max=2**26) as db:
        assert db.collection("words").count() == 1
    error = fails(grapedb.NotFoundError, lambda: grapedb.open("b.grape", create=False))
    assert error.what == "database" and not os.path.exists("b.grape")
    for wrong in ({"durability": "half"}, {"durability": {"group": 99999999}},
                  {"memory_bytes_max": 1}):
        fails(ValueError, lambda options=wrong: grapedb.open("b.grape", **options))
    fails(OverflowError, lambda: grapedb.open("b.grape", memory_bytes_max=-1))
    fails(ValueError, lambda: grapedb.open("a\0b"))


def test_closed_databases_raise_an_error():
    with words() as collection:
        scroll = collection.scroll()
    for call in (collection.count, lambda: next(scroll), lambda: collection.upsert([1], [[1, 2]])):
        error = fails(grapedb.ClosedError, call, "the database is closed")
        assert error.status == -11 and isinstance(error, ValueError)
    db = grapedb.open(":memory:")
    db.close()
    db.close()
    fails(grapedb.ClosedError, db.info)


def test_a_deleted_database_is_closed():
    db = grapedb.open("a.grape")
    collection = db.create_collection("words", dim=2)
    del db
    collection.upsert([1], [[1, 2]])
    fails(grapedb.BusyError, lambda: grapedb.open("a.grape", shared=False))
    del collection
    grapedb.open("a.grape", shared=False).close()


def test_collections_and_aliases():
    with grapedb.open(":memory:") as db:
        db.create_collection("words", dim=2, metadata={"a": 1})
        assert fails(grapedb.ExistsError, lambda: db.create_collection("words", 2)).what == "collection"
        db.create_collection("words", dim=2, if_not_exists=True)
        fails(grapedb.ExistsError, lambda: db.create_collection("words", 3, if_not_exists=True))
        fails(grapedb.InvalidError, lambda: db.create_collection("a"), "dim")
        fails(grapedb.InvalidError, lambda: db.create_collection("a", 2, "near"), "distance")
        fails(grapedb.InvalidError, lambda: db.create_collection("a", vectors={"b": {"size": "x"}}))
        db.create_alias("terms", "words")
        db.rename_alias("terms", "lexicon")
        assert db.aliases() == db.aliases("words") == {"lexicon": "words"}
        assert db.collection("lexicon").count() == 0
        assert db.collection_exists("lexicon") and not db.collection_exists("terms")
        db.delete_alias("lexicon")
        assert db.aliases() == {} and db.collections() == ["words"]
        assert db.delete_collection("words") and not db.delete_collection("words")


def test_transactions():
    with grapedb.open(":memory:") as db:
        plain = db.create_collection("words", dim=2)
        with db.transaction() as transaction:
            inside = transaction.collection("words")
            written = inside.upsert([1], [[1, 0]])
            assert written.version is None and inside.count() == 1 and plain.count() == 0
            transaction.set_savepoint("a")
            inside.upsert([2], [[1, 0]])
            transaction.rollback_to_savepoint("a")
        assert [point.id for point in plain.scroll()] == [1]
        fails(grapedb.NotFoundError, inside.count)
        fails(grapedb.NotFoundError, lambda: transaction.set_savepoint("a"))
        fails(grapedb.InvalidError, lambda: db.transaction().collection("words"), "with")
        try:
            with db.transaction() as transaction:
                transaction.collection("words").delete([1])
                raise KeyError("stop")
        except KeyError:
            assert plain.count() == 1
        with db.transaction(read_only=True, timeout_ms=600_000) as transaction:
            fails(grapedb.Error, lambda: transaction.collection("words").delete([1]))
        with db.transaction() as transaction:
            transaction.collection("words").delete([1])
            assert transaction.commit(idempotency_key="a") > 0
        assert plain.count() == 0


def test_conflicts():
    with words() as collection:
        db_connection = collection._connection

        def both_change(point):
            with grapedb.Transaction(db_connection, None, False) as transaction:
                inside = transaction.collection("words")
                inside.set_payload(point, {"seen": inside.get(point).version})
                collection.set_payload(1, {"seen": 0})

        fails(grapedb.ConflictError, lambda: both_change(1), "1")
        both_change(2)


def test_batches_and_raw_requests():
    with words() as collection:
        db = grapedb.open(":memory:")
        db.create_collection("a", 2)
        operations = [{"upsert": {"points": [{"id": 1, "vector": [1, 0]}]}},
                      {"delete": {"filter": Field("rank") > 3}}]
        assert db.batch_update(operations, collection="a").points == 1
        assert db.request({"count_points": {"collection_name": "a"}}) == {"count": 1}
        fails(grapedb.InvalidError, lambda: db.request({"what": {}}), "what")
        db.pause_background()
        assert db.info()["background"]["paused"]
        db.resume_background()
        db.close()


def test_backups():
    with grapedb.open("a.grape") as db:
        db.create_collection("words", dim=2).upsert(range(100), [[1, 0]] * 100)
        db.create_collection("other", dim=2)
        calls = []
        db.backup("copy", progress=lambda done, total: calls.append((done, total)))
        assert calls[-1] == (100, 100)
        db.backup("part", collection="other")

        def stop(done, total):
            raise KeyError("stop")

        fails(KeyError, lambda: db.backup("stopped", progress=stop))
        assert not os.path.exists("stopped")
        fails(grapedb.ExistsError, lambda: db.backup("copy"))
    with grapedb.open("copy") as copy, grapedb.open("part") as part:
        assert copy.collection("words").count() == 100 and part.collections() == ["other"]


def test_encryption_and_health():
    for name in "ab":
        with open(name + ".key", "w", encoding="ascii") as file:
            file.write(name * 64)
    with grapedb.open("a.grape", key="file:a.key") as db:
        db.create_collection("words", dim=2).upsert([1], [[1, 0]])
        for wrong in (None, "file:b.key"):  # The database is shared.
            fails(grapedb.EncryptionKeyError, lambda key=wrong: grapedb.open("a.grape", key=key))
        db.backup("copy", key="file:b.key")
        health = db.health()
        assert health["checks"]["store"]["level"] == "healthy" and health["latencies"]["write"]["calls"] > 0
    fails(grapedb.ClosedError, db.health)
    for wrong in (None, "file:a.key"):
        fails(grapedb.EncryptionKeyError, lambda key=wrong: grapedb.open("copy", key=key))
    for invalid in ("", "secret", b"secret", "passphrase:secret\0", "passphrase:secret\ud800"):
        assert "secret" not in repr(fails(ValueError, lambda key=invalid: grapedb.open("b.grape", key=key)))

    async def read_copy():
        async with grapedb.open_async("copy", key="file:b.key", warm_up=True) as copy:
            return await copy.collection("words").count(), (await copy.health())["state"]

    assert asyncio.run(read_copy()) == (1, "ready")


def test_errors_can_be_pickled():
    with grapedb.open(":memory:") as db:
        error = fails(grapedb.NotFoundError, db.collection("words").count, "words")
    again = pickle.loads(pickle.dumps(error))
    assert (type(again), str(again), again.what) == (grapedb.NotFoundError, str(error), "collection")


def test_names_in_messages_are_escaped():
    with grapedb.open("a.grape") as db:
        db.create_collection("a\u202e\x9b", dim=64).upsert(range(5000), [[1] * 64] * 5000)
        db.optimize()
    for file in glob.glob("a.grape/files/**/*.row*", recursive=True):
        os.truncate(file, 10)
    with unittest.TestCase().assertLogs("grapedb") as logs, grapedb.open("a.grape") as db:
        db.collection("a\u202e\x9b").get(1)
    assert r"'a\u202e\u009b'" in "".join(logs.output), logs.output


def test_messages_go_to_the_logger():
    records = []
    logger = logging.getLogger("grapedb")
    handler = logging.Handler()
    handler.emit = records.append
    logger.addHandler(handler)
    logger.setLevel(logging.DEBUG)
    try:
        with grapedb.open("a.grape") as db:
            db.create_collection("words", dim=2).upsert(range(20000), [[1, 0]] * 20000)
            db.optimize()
    finally:
        logger.removeHandler(handler)
    assert records and all(record.getMessage() for record in records)
