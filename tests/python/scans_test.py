"""Tests that scans in the order of storage give the tables that the points of a scroll give."""

import os
import random
import uuid

import grapedb
import pyarrow
import pytest

COUNT = 3500
IDS = {
    "numbers": lambda dice: dice.randrange(10**6), "large": lambda dice: 2**64 - dice.randrange(1, 10**6),
    "uuids": lambda dice: str(uuid.UUID(int=dice.getrandbits(128))),
    "near": lambda dice: str(uuid.UUID(int=dice.getrandbits(30))), "texts": lambda dice: f"é{dice.randrange(10**6)}",
    "mixed": lambda dice: IDS[dice.choice(["numbers", "large", "uuids", "texts"])](dice),
}
VALUES = [None, True, False, 0, -5, 2**40, 2**53 + 1, 2**63, -0.0, 1.5, "", "text 😀", [], [1], [1.5], [True], ["a"],
          [[1]], [-1, 0, 2**53 + 1], {}, {"a": 1}, {"a": 0.5}, {"a": "x"}, {"b": [None]}]


def fill(db, dice, kind):
    """A field has one kind of value, with another one in a few rows or in the last ones."""
    points = db.create_collection("c", vectors={"all": {"dim": 2}, "some": {"dim": 1}, "words": {"sparse": True}})
    points.create_index("f0", "keyword")
    fields = {name: (dice.choice(VALUES), dice.choice(VALUES), dice.choice([0.001, 0.5, 1]), dice.choice([0, 0.001, 1]))
              for name in ["id", "vector.all", *(f"f{i}" for i in range(12))]}
    ids = list(dict.fromkeys(IDS[kind](dice) for _ in range(COUNT)))
    payloads = [{name: other if row > 3000 and dice.random() < change else usual
                 for name, (usual, other, share, change) in fields.items() if dice.random() < share}
                for row in range(len(ids))]
    points.upsert(ids, {"all": [[1, row] for row in range(len(ids))]}, payloads)
    points.update_vectors(ids[-9:], {"some": [[1]] * 9, "words": [{3: 0.5}] * 9})
    points.delete(dice.sample(ids[:-9], 50))
    return points


def rows_of(table):
    return sorted(repr(sorted(normal(row).items())) for row in table.to_pylist())


def normal(value):
    """The order of the members of a struct follows that of the rows."""
    if isinstance(value, dict):
        return {key: normal(value[key]) for key in sorted(value)}
    return list(map(normal, value)) if isinstance(value, list) else value


@pytest.mark.parametrize("kind", IDS)
def test_tables_and_streams_have_the_values_of_points(kind):
    with grapedb.open(":memory:") as db:
        points = fill(db, random.Random(os.environ["GRAPE_SEED"] + kind), kind)
        for options in ({"vectors": True}, {"payload": ["f0"]}, {"filter": ~grapedb.Field("f1").is_empty()},
                        {"filter": grapedb.Field("f1") == "none"}):
            listed = grapedb.Points(points.scroll(**options))
            wanted = listed.to_arrow()
            assert points.to_arrow(**options).equals(wanted)
            assert "vectors" in options or points.to_pandas(**options).equals(listed.to_pandas())
            assert rows_of(points.scan(**options).read_all()) == rows_of(wanted)
        assert pyarrow.table(points).equals(points.to_arrow())


@pytest.fixture
def texts():
    with grapedb.open(":memory:") as db:
        points = db.create_collection("c", dim=1)
        points.upsert(range(20_000), [[1]] * 20_000, [{"n": i, "text": "x" * 1000} for i in range(20_000)])
        yield db, points


def test_a_stream_has_small_batches_of_one_state(texts):
    db, points = texts
    with db.transaction() as transaction:
        reader = transaction.collection("c").scan(payload=["n"])
        transaction.collection("c").set_payload(19_998, {"n": 0.5})
        assert reader.read_all()["n"].to_pylist() == list(range(20_000))
        transaction.collection("c").set_payload(19_998, {"n": 19_998})
    reader = points.scan()
    points.upsert([19_999, 10**6], [[1], [1]], [{"n": "text", "new": 1}] * 2)
    batches = [(batch.nbytes, batch["n"].to_pylist()) for batch in reader]
    assert max(size for size, _ in batches) < 2 << 20
    assert sorted(n for _, numbers in batches for n in numbers) == list(range(20_000))
    whole = pyarrow.RecordBatchReader.from_stream(points)
    for _ in range(1023):  # One more can be open, so a stream that is dropped must end its own.
        db.request({"begin_transaction": {}})
    points.scan()
    small, unread = points.scan(grapedb.Filter.has_id([1])), points.scan()
    db.close()
    assert (len(small.read_all()), len(whole.read_all())) == (1, 20_001)
    with pytest.raises(grapedb.ClosedError):
        unread.read_all()


def test_pages_stay_within_the_limit_of_strict_mode(texts):
    _, points = texts
    points.update(strict_mode_config={"enabled": True, "max_query_limit": 1000})
    assert len(points.to_arrow(payload=False)) == len(points.scan(payload=False).read_all()) == 20_000


def test_a_scroll_in_any_order_has_each_lasting_point_once(folder):
    dice, seen = random.Random(os.environ["GRAPE_SEED"]), []
    with grapedb.open(f"{folder}/db") as db:
        points, ids = db.create_collection("c", dim=1), dice.sample(range(1000), 1000)
        points.upsert(ids, [[1]] * 1000)
        page = {"collection_name": "c", "any_order": True, "limit": 37, "offset": None}
        while not seen or page["offset"] is not None:
            found = db.request({"scroll_points": page})
            seen += [each["id"] for each in found["points"]]
            page["offset"] = found["next_page_offset"]
            points.delete(dice.sample(range(500, 1000), 30))
            points.upsert(dice.sample(range(1000), 30), [[2]] * 30, [{"a": 1}] * 30)
            dice.choice([db.flush, db.optimize, db.info])()
        assert [each for each in seen if each < 500] == [each for each in ids if each < 500]
        for wrong, cause in [({"offset": "a"}, "next_page_offset"), ({"order_by": "a"}, "not allowed with order_by")]:
            with pytest.raises(grapedb.InvalidError, match=cause):
                db.request({"scroll_points": page | wrong})
        with pytest.raises(grapedb.ConflictError), db.transaction() as transaction:
            transaction.collection("c").to_arrow()
            transaction.collection("c").delete(1)
            points.upsert([10**6], [[1]])


@pytest.mark.parametrize("kind", ["numbers", "uuids", "mixed"])
def test_scans_of_indexed_fields_have_the_values_of_points(folder, kind):
    """The indexes are in files and in memory. Only the pages with an odd value need payloads."""
    dice = random.Random(os.environ["GRAPE_SEED"] + kind)
    makers = {"keyword": lambda: "é" * dice.randrange(40), "integer": lambda: dice.randrange(-2**40, 2**40),
              "float": dice.random, "bool": lambda: dice.random() < 0.5, "uuid": lambda: IDS["uuids"](dice)}

    def payloads(count):
        return [{name: make() for name, make in makers.items() if name == "keyword" or dice.random() < 0.9}
                for _ in range(count)]

    with grapedb.open(folder) as db:
        points, ids = db.create_collection("c", dim=1), list(dict.fromkeys(IDS[kind](dice) for _ in range(COUNT)))
        for name in [*makers, "unused"]:
            points.create_index(name, name.replace("unused", "keyword"))
        points.upsert(ids, [[1]] * len(ids), payloads(len(ids)))
        points.optimize()
        points.upsert(dice.sample(ids, 200), [[1]] * 200, payloads(200))
        points.delete(dice.sample(ids[:-1], 50))
        for odd in ("plain", *dice.sample(VALUES, 2)):
            points.upsert(ids[-1:], [[1]], [{"keyword": odd}])
            for chosen in (False, ["keyword", "unused", "keyword"], list(makers)):
                wanted = grapedb.Points(points.scroll(payload=chosen)).to_arrow()
                assert points.to_arrow(payload=chosen).equals(wanted)
                assert rows_of(points.scan(payload=chosen).read_all()) == rows_of(wanted)
