"""Tests the methods that read and write points."""

import contextlib
import datetime
import uuid

import grapedb
import numpy as np
from grapedb import Field, Filter

ID = uuid.UUID("6f9619ff-8b86-d011-b42d-00c04fc964ff")


@contextlib.contextmanager
def words(**options):
    """Yields a collection of points 1 to 5, with the vectors [1, 0] to [5, 0]."""
    with grapedb.open(":memory:", **options) as db:
        collection = db.create_collection("words", dim=2, distance="dot")
        payloads = [{"color": color, "rank": rank}
                    for rank, color in enumerate(["red", "green", "blue", "red", "red"])]
        collection.upsert(range(1, 6), [[i, 0] for i in range(1, 6)], payloads)
        yield collection


def ids(points):
    return [point.id for point in points]


def fails(error, call, *texts):
    """Checks that the call raises the exception, with all texts in its message."""
    try:
        call()
    except error as problem:
        assert all(text in str(problem) for text in texts), problem
        return problem
    raise AssertionError(f"no {error.__name__}")


def test_ids_of_all_kinds():
    with words() as collection:
        for given in ([7, "elm", ID], (2**64 - 1,), np.array([8, 9], np.int32), ["12"]):
            written = collection.upsert(given, np.ones((len(given), 2)))
            assert written.points == len(given)
            wanted = [str(each) if isinstance(each, uuid.UUID) else each for each in given]
            assert ids(collection.get_many(given)) == wanted
        assert collection.get(ID).id == str(ID)
        assert fails(grapedb.NotFoundError, lambda: collection.get("oak"), "'oak'").what == "point"
        assert collection.count(Filter.has_id([ID, "elm", 12])) == 2
        assert collection.delete("elm").points == 1
        assert collection.delete(np.array([8, 9])).points == 2


def test_wrong_ids_change_nothing():
    with words() as collection:
        for wrong in ([-1], [1.5], [None], np.array([-1]), np.array([1.5]), [[1]], [""], [2**64]):
            fails(grapedb.InvalidError, lambda ids=wrong: collection.upsert(ids, [[1, 1]]), "ids")
        fails(grapedb.InvalidError, lambda: collection.upsert([1, 2], [[1, 1]]))
        assert collection.count() == 5 and collection.get(1, vectors=True).vector[0] == 1


def test_vectors_of_all_types_and_layouts():
    base = np.arange(1, 13).reshape(3, 4)
    layouts = [base.astype(kind) for kind in ("f4", "f2", "u1", "f8", "i8", ">f4")]
    layouts += [base.tolist(), [tuple(row) for row in base.tolist()], list(base.astype("f4"))]
    wide = np.zeros((6, 8), np.float32)
    wide[::2, :4] = base
    layouts += [wide[::2, :4], np.asfortranarray(base, np.float32), wide[::2, :4][::-1][::-1]]
    with grapedb.open(":memory:") as db:
        for each in layouts:
            collection = db.create_collection("a", dim=4, distance="euclid")
            collection.upsert([0, 1, 2], each)
            found = [point.vector.tolist() for point in collection.scroll(vectors=True)]
            assert found == base.tolist(), each
            db.delete_collection("a")
        repeated = db.create_collection("a", dim=4, distance="dot")
        repeated.upsert([0, 1], np.broadcast_to(np.float32([1, 2, 3, 4]), (2, 4)))
        assert repeated.get(1, vectors=True).vector.tolist() == [1, 2, 3, 4]
        windows = np.lib.stride_tricks.sliding_window_view(np.arange(6, dtype="f4"), 4)
        repeated.upsert([0, 1, 2], windows)
        assert repeated.get(2, vectors=True).vector.tolist() == [2, 3, 4, 5]


def test_wrong_vectors_change_nothing():
    with words() as collection:
        for wrong in ([1, 2], [[1, 2, 3]], [[1], [2, 3]], [["1", "2"]], [[np.nan, 1]], [[1e99, 1]],
                      [[None, 1]], [[[1, 2]]], np.ones((0, 2)), "no"):
            fails(grapedb.InvalidError, lambda vectors=wrong: collection.upsert([1], vectors))
        assert collection.get(1, vectors=True).vector.tolist() == [1, 0]


def test_nothing_to_write():
    with words() as collection:
        assert collection.upsert([], []).points == 0
        assert collection.upsert([], np.empty((0, 2)), []).points == 0
        assert collection.delete([]).points == 0
        assert collection.get_many([]) == []
        assert collection.search_many([]) == []


def test_payloads():
    payload = {"text": "a\0ü\U0001f347", "deep": {"list": [1, None, True, 1.5, {}]}}
    with words() as collection:
        collection.upsert([1, 2, 3], None, [payload, None, {
            "array": np.float32([1, 2]), "number": np.int64(3), "id": ID, "tuple": (1, 2),
            "day": datetime.date(2026, 2, 28)}])
        assert collection.get(1).payload == payload
        assert collection.get(2).payload == {}
        assert collection.get(3).payload == {"array": [1, 2], "number": 3, "id": str(ID),
                                             "tuple": [1, 2], "day": "2026-02-28"}
        cycle = {}
        cycle["self"] = cycle
        for wrong in ({"a": float("inf")}, cycle, {"a": "\ud800"}):
            fails(grapedb.InvalidError, lambda one=wrong: collection.upsert([1], None, [one]), "JSON")
        fails(grapedb.InvalidError, lambda: collection.upsert([1], None, ["text"]), "payloads[0]")
        assert collection.get(1).payload == payload


def test_conditional_and_repeated_writes():
    with words() as collection:
        version = collection.get(1).version
        fails(grapedb.ConflictError, lambda: collection.upsert([1], None, if_versions=[0]))
        collection.upsert([1, 9], None, if_versions=[version, 0])
        fails(grapedb.ConflictError, lambda: collection.delete([1], if_version=version))
        assert collection.upsert([1, 10], None, mode="insert_only").points == 1
        assert collection.upsert([1, 11], None, mode="update_only").points == 1
        first = collection.delete([10], idempotency_key="a", durability="none")
        again = collection.delete([10], idempotency_key="a", durability={"group": 5})
        assert again == grapedb.Written(first.version, None, True)
        fails(TypeError, lambda: collection.delete([1], idempotency="a"), "idempotency")


def test_changes_of_payloads():
    with words() as collection:
        assert collection.set_payload([1, 2], {"seen": True}).points == 2
        collection.set_payload(1, {"b": 1}, key="a")
        collection.overwrite_payload(Field("color") == "blue", {"color": "black"})
        collection.delete_payload(1, ["rank", "a.b"])
        collection.clear_payload([5])
        assert [point.payload for point in collection.scroll()] == [
            {"color": "red", "seen": True, "a": {}}, {"color": "green", "rank": 1, "seen": True},
            {"color": "black"}, {"color": "red", "rank": 3}, {}]
        error = fails(grapedb.NotFoundError, lambda: collection.set_payload(77, {}))
        assert error.what == "point"
        assert collection.delete({}).points == 5


def test_named_vectors():
    with grapedb.open(":memory:") as db:
        photos = db.create_collection("photos", vectors={
            "image": {"dim": 3, "distance": "dot", "datatype": "float16"}, "text": {"dim": 2}})
        photos.upsert([1, 2], {"image": np.eye(3)[:2], "text": [[3, 4], [0, 1]]})
        photos.upsert([3], {"text": [[1, 0]]})
        assert photos.get(1, vectors=True).vectors["text"].tolist() == [np.float32(0.6), np.float32(0.8)]
        assert list(photos.get(3, vectors=True).vectors) == ["text"]
        assert list(photos.get(1, vectors=["image"]).vectors) == ["image"]
        photos.update_vectors([1, 3], {"image": [[0, 0, 1], [0, 0, 2]]})
        assert ids(photos.search([0, 0, 1], using="image")) == [3, 1, 2]
        assert ids(photos.search(1, using="image")) == [3, 2]
        photos.delete_vectors([3], ["image"])
        assert photos.count(Filter.has_vector("image")) == 2
        fails(grapedb.InvalidError, lambda: photos.update_vectors([1, 2], {"text": [[1, 2]]}), "2")
        photos.update(vectors={"image": {"memory": "pinned"}}, metadata={"a": 1})
        config = photos.info()["config"]
        assert config["params"]["vectors"]["image"]["memory"] == "pinned"
        assert config["metadata"] == {"a": 1}


def test_searches():
    with words() as collection:
        hits = collection.search([1, 0], 2, vectors=True)
        assert [(hit.id, hit.score, hit.payload["rank"], hit.vector.tolist()) for hit in hits] == \
            [(5, 5.0, 4, [5, 0]), (4, 4.0, 3, [4, 0])]
        red = Field("color") == "red"
        assert ids(collection.search(np.float32([[1, 0]]), filter=red, exact=True)) == [5, 4, 1]
        assert ids(collection.search([1, 0], offset=1, score_threshold=2, ef=50)) == [4, 3]
        assert ids(collection.search(5, limit=1)) == [4]
        assert collection.search([1, 0], payload=False)[0].payload == {}
        assert collection.search([1, 0], payload=["rank"])[0].payload == {"rank": 4}
        assert collection.search([1, 0], payload={"exclude": ["rank"]})[0].payload == {"color": "red"}
        many = collection.search_many([[1, 0], [-1, 0]], limit=1, filter=red, payload=["color"])
        assert [ids(each) for each in many] == [[5], [1]] and many[1][0].payload == {"color": "red"}
        assert [ids(each) for each in collection.search_many([1, 5], limit=1)] == [[5], [4]]
        fails(TypeError, lambda: collection.search([1, 0], filtre=red), "filtre")
        fails(TypeError, lambda: collection.search_many([[1, 0]], filtre=red), "filtre")
        fails(grapedb.InvalidError, lambda: collection.search([1, 0, 0]), "3", "2")
        fails(grapedb.NotFoundError, lambda: collection.search(77))
        fails(grapedb.InvalidError, lambda: collection.search([1, 0], limit=0), "limit")


def test_vectors_are_views_that_outlive_the_database():
    with words() as collection:
        first, second = collection.get_many([1, 2], vectors=True)
    assert first.vector.base is not None
    first.vector[:] += 1
    assert first.vector.tolist() == [2, 1] and second.vector.tolist() == [2, 0]


def test_scrolls_read_all_pages():
    with words() as collection:
        count = 2500
        collection.upsert(np.arange(count), np.ones((count, 2), np.float32),
                          [{"rank": i % 10} for i in range(count)])
        assert ids(collection.scroll()) == list(range(count))
        assert ids(collection.scroll(start=2498)) == [2498, 2499]
        for limit in (0, 1, 1000, 1001, 2500, 9999):
            assert ids(collection.scroll(limit=limit)) == list(range(min(limit, count)))
        fails(grapedb.InvalidError, lambda: next(collection.scroll(limit=-1)), "limit")
        assert sum(1 for _ in collection.scroll(Field("rank") == 3, payload=False)) == 250


def test_order_and_facets():
    with words() as collection:
        collection.create_index("rank", "integer")
        collection.create_index("day", "datetime")
        found = collection.scroll_by("rank", 2, descending=True, start=3)
        assert [(point.id, point.order_value) for point in found] == [(4, 3), (3, 2)]
        collection.set_payload(1, {"day": datetime.date(1970, 1, 2)})
        day = collection.scroll_by("day", 5, start=datetime.date(1970, 1, 1))
        assert [point.order_value for point in day] == [86400 * 10**6]
        assert collection.facet("color", limit=2) == [("red", 3), ("blue", 1)]
        assert collection.facet("color", filter=Field("rank") == 1) == [("green", 1)]
        assert set(collection.info()["payload_schema"]) == {"rank", "day"}
        collection.delete_index("rank")
        fails(grapedb.Error, lambda: collection.scroll_by("rank", 2))


def test_text_indexes_and_plans():
    with words() as collection:
        collection.upsert([1, 2], None, [{"text": "Running fast"}, {"text": "He runs"}])
        stemmer = {"type": "snowball", "language": "english"}
        collection.create_index("text", "text", settings={"stemmer": stemmer})
        assert collection.count(Field("text").text("run")) == 2
        plan = collection.explain(Field("text").text("run"), limit=3, exact=True)
        assert plan["matches_max"] == 2 and plan["conditions"][0]["index"] == "text"


def test_results_are_readable():
    with words() as collection:
        hits = collection.search([1, 0], 2, payload=["rank"], vectors=True)
        assert repr(hits) == ("[Hit(id=5, score=5.0000, payload={'rank': 4}, vectors={'': <2 floats>}),"
                              "\n Hit(id=4, score=4.0000, payload={'rank': 3}, vectors={'': <2 floats>})]")
        collection.upsert([6], None, [{"a": "<b>"}])
        table = collection.get_many([6])._repr_html_()
        assert table == "<table><tr><th>id</th><th>a</th></tr><tr><td>6</td><td>&lt;b&gt;</td></tr></table>"
        assert repr(collection) == "<grapedb.Collection 'words'>"
        collection.upsert(range(100, 200), None, [{"text": "long " * 1000}] * 100)
        points = collection.get_many(range(100, 200))
        assert len(repr(points)) < 10_000 and repr(points).endswith(",\n ... 50 more]")
        assert len(points._repr_html_()) < 20_000
