"""Tests unusual arguments, and that wrong ones raise an error that uses the names of the package."""

import json
import pathlib

import grapedb
import numpy as np
from grapedb import Field, Filter

from collection_test import fails, ids, words


def fail_without_changes(collection, error, cases):
    """Checks that each call raises the exception with the given text, and changes nothing."""
    before = repr(collection.get_many(range(10), vectors=True))
    for call, text in cases:
        fails(error, call, text)
    assert repr(collection.get_many(range(10), vectors=True)) == before


def test_strings_are_not_lists():
    with words() as c:
        fail_without_changes(c, grapedb.InvalidError, [
            (lambda: c.delete(Field("color").notin("red")), "notin: expected a list, got 'red'"),
            (lambda: Field("color").isin("red"), "isin"),
            (lambda: Filter.has_id("abc"), "has_id"),
            (lambda: c.delete_payload(1, "color"), "keys"),
            (lambda: c.delete_vectors(1, ""), "names"),
            (lambda: c.upsert("7", [[1, 0]]), "ids"),
            (lambda: c.upsert([7], [[1, 0]], "a"), "payloads"),
            (lambda: c.update_vectors("1", [[1, 0]]), "ids"),
            (lambda: c.search_many("12"), "queries"),
            (lambda: c.search([1, 0], payload="color"), "payload: expected a list"),
            (lambda: c.get(1, vectors="a"), "vectors: expected a list")])


def test_a_missing_value_does_not_select_all_points():
    with words() as c:
        fail_without_changes(c, grapedb.InvalidError, [
            (lambda: c.delete(Field("rank").range(lt=None)), "filter.must[0].range: has no value"),
            (lambda: c.clear_payload({"must": [Field("rank").values_count(gt=None)]}), "values_count"),
            (lambda: c.delete({"must": [Field("rank") > 1, {"should": ()}]}), "filter.must[1].should: has no value"),
            (lambda: c.delete(Field("rank").range(gte=0, lt=float("nan"))), "got nan"),
            (lambda: c.delete(Field("rank").range(gte="2020-01-01", lt=np.datetime64("NaT"))), "NaT"),
            (lambda: c.delete({"min_should": {"conditions": [{"has_id": [1]}]}}), "min_count"),
            (lambda: c.delete({"must": None}), "filter: has no value")])
        assert c.count(Field("rank").range(lt=None)) > 0
        assert c.delete({"must": [Field("rank").range(gt=None, lt=1)], "should": None}).points == 1
        assert c.delete(Filter.min_should([], 1)).points == 0


def test_filters_in_writes():
    table = pathlib.Path(__file__).parents[2] / "bindings/filters_in_writes.json"
    with grapedb.open(":memory:") as db:
        c = db.create_collection("words", dim=2)
        c.upsert([1, 2], [[1, 0], [0, 1]], [{"n": 1}, {"n": 1}])
        for case in json.loads(table.read_text()):
            c.count(case["filter"])
            if "error" in case:
                error = fails(grapedb.InvalidError, lambda: c.delete(case["filter"]), case["error"])
                assert ("{}" in str(error)) == ("all points;" in case["error"]), error
            else:
                assert c.set_payload(case["filter"], {"n": 1}).points == case["points"], case


def test_a_missing_value_in_a_batch_does_not_select_all_points():
    with grapedb.open(":memory:") as db:
        c = db.create_collection("words", dim=2)
        c.upsert([1], [[1, 0]])
        fail_without_changes(c, grapedb.InvalidError, [
            (lambda: db.batch_update([{"delete": {"filter": {"must_not": []}}}], collection="words"),
             "operations[0].delete.filter: matches all points")])
        assert db.batch_update([{"delete": {"filter": {}}}], collection="words").points == 1


def test_comparisons_need_a_value():
    with words() as c:
        fail_without_changes(c, grapedb.InvalidError, [
            (lambda: c.delete(Field("rank") < None), "rank: expected a number or a date, got None"),
            (lambda: c.delete(Field("rank") >= np.datetime64("NaT", "s")), "NaT")])


def test_times_in_nanoseconds_are_dates():
    times = np.array(["2020-01-02", "NaT"], "datetime64[ns]")
    with words() as c:
        c.set_payload(1, {"times": times})
        assert c.get(1).payload["times"] == ["2020-01-02T00:00:00.000000000", None]
        assert c.count(Field("times") >= times[0]) == 1


def test_filters_keep_their_lists():
    ranks, some = [1], [1]
    with words() as c:
        both = Field("rank").isin(ranks) | Filter.has_id(some)
        ranks.clear()
        some.clear()
        assert ids(c.scroll(both)) == [1, 2]


def test_single_ids_are_not_lists():
    with words() as c:
        fail_without_changes(c, grapedb.InvalidError, [
            (lambda: c.upsert(5, [[1, 0]]), "ids: expected a list, got 5"),
            (lambda: c.update_vectors(5, [[1, 0]]), "ids: expected a list, got 5"),
            (lambda: c.get_many(5), "ids: expected a list, got 5"),
            (lambda: c.delete(None), "points: expected a list, got None")])
        assert c.delete(np.int64(5)).points == 1


def test_booleans_are_not_ids():
    with words() as c:
        fail_without_changes(c, grapedb.InvalidError, [(call, "got a boolean") for call in (
            lambda: c.upsert([True], [[7, 7]]), lambda: c.upsert(np.array([True]), [[7, 7]]),
            lambda: c.upsert([2, True], [[7, 7], [7, 7]]), lambda: c.delete([True]),
            lambda: c.delete(True), lambda: c.update_vectors([True], [[7, 7]]))])


def test_iterators():
    with words() as c:
        c.upsert(iter([6, 7]), (np.ones(2) for _ in range(2)), ({"rank": i} for i in range(2)))
        assert [point.payload for point in c.get_many([6, 7])] == [{"rank": 0}, {"rank": 1}]
        c.update_vectors(iter([6]), iter([[9, 9]]))
        assert ids(c.search(iter([[1, 0]]), 1)) == [6]
        assert [ids(found) for found in c.search_many(iter([[1, 0], [0, 1]]), 1)] == [[6], [6]]
        c.delete_payload(iter([6, 7]), iter(["rank"]))
        assert c.count(Field("rank").isin(range(5))) == 5


def test_values_that_are_not_json_are_named():
    cycle, deep = {}, []
    cycle["self"] = [cycle]
    for _ in range(100_000):
        deep = [deep]
    with words() as c:
        c.upsert([6], None, [{"file": pathlib.Path("a") / "b"}])
        assert c.get(6).payload == {"file": "a/b"}
        fail_without_changes(c, grapedb.InvalidError, [
            (lambda: c.upsert([1, 2], None, [{}, {"a": [0, {"b": object()}]}]),
             "payloads[1].a[1].b: cannot be converted to JSON: unsupported type object"),
            (lambda: c.upsert([1], None, [{"a": float("inf")}]), "payloads[0].a: "),
            (lambda: c.upsert([1], None, [{(1, 2): 3}]), "payloads[0]: "),
            (lambda: c.upsert([1], None, [cycle]), "payloads[0].self"),
            (lambda: c.upsert([1], None, [{"a": deep}]), "too many nested values"),
            (lambda: c.set_payload(1, {"a": {1}}), "payload.a: ")])


def test_wrong_vectors():
    with words() as c:
        fail_without_changes(c, grapedb.InvalidError, [
            (lambda: c.upsert([1], [1, 0]), "expected a list of vectors, got a single vector"),
            (lambda: c.upsert([1], ["text"]), "expected numbers, got text"),
            (lambda: c.upsert([1], [[1e300, 0]]), "too large for float32"),
            (lambda: c.upsert([1], [[]]), "empty"),
            (lambda: c.search([]), "query: the vectors are empty"),
            (lambda: c.search([1, 0, 0]), "query: a vector of collection 'words' has 2 dimensions, got 3"),
            (lambda: c.search([1, [0]]), "query: the vectors have different lengths")])


def test_wrong_filters_show_a_right_one():
    with words() as c:
        fail_without_changes(c, grapedb.InvalidError, [(call, 'Field("year") == 1147') for call in (
            lambda: c.delete({"rank": 1}), lambda: c.delete(Field("rank")),
            lambda: c.count(["rank > 1"]), lambda: c.search([1, 0], filter=Field("rank")),
            lambda: list(c.scroll({"rank": 1})), lambda: c.facet("rank", filter={"rank": 1}),
            lambda: c.explain({"rank": 1}), lambda: c.scroll_by("rank", 1, filter={"rank": 1}),
            lambda: c.count((Field("rank") == 1) & Field("color")))])
        fails(TypeError, lambda: not (Field("rank") > 1), "~ instead of `not`")
        fails(TypeError, lambda: Field("rank") in [1, 2], "Field.isin()")


def test_wrong_keywords_name_the_method():
    with words() as c:
        fail_without_changes(c, TypeError, [
            (lambda: c.upsert([1], None, payload=[{}]), "upsert() got an unexpected keyword argument"),
            (lambda: c.delete([1], idempotency="a"), "delete() got an unexpected keyword argument"),
            (lambda: c.search_many([[1, 0]], payloads=True), "search_many() got an unexpected")])


def test_settings_of_vectors():
    with grapedb.open(":memory:") as db:
        for vectors, text in (({"a": {"size": 3}}, "vectors.a: expected a dictionary with some of dim"),
                              ({"a": {"dim": 3, "distanc": "dot"}}, "distanc"),
                              ({"dim": 3}, "vectors.dim: expected a dictionary"), ([3], "vectors: "),
                              ({"a": {"distance": "dot"}}, "vectors.a.dim")):
            fails(grapedb.InvalidError, lambda wrong=vectors: db.create_collection("a", vectors=wrong), text)
        for wrong in ("3", 0, True):
            fails(grapedb.InvalidError, lambda dim=wrong: db.create_collection("a", dim),
                  f"dim: expected an integer of at least 1, got {wrong!r}")
        fails(grapedb.InvalidError, lambda: db.create_collection("a", 3, "near"), "one of cosine, dot")
        assert db.collections() == []
        a = db.create_collection("a", 3, "l2")
        assert a.info()["config"]["params"]["vectors"]["distance"] == "Euclid"


def test_vectors_that_were_not_requested():
    with words() as c:
        fails(grapedb.NotFoundError, lambda: c.search([1, 0])[0].vector, "vectors=True")


def test_messages_do_not_name_members_of_requests():
    with grapedb.open(":memory:") as db:
        c = db.create_collection("words", 2)
        for call, start in ((lambda: c.scroll_by("color", 1), "key: field 'color' has no integer"),
                            (lambda: c.upsert([-1], None), "ids[0]: expected"),
                            (db.collection("other").count, "there is no collection 'other'")):
            assert str(fails(grapedb.Error, call)).startswith(start)


def test_searching_with_a_text():
    with words() as c:
        error = fails(grapedb.NotFoundError, lambda: c.search("how do I?"), "there is no point how do I?")
        assert "with a model" in error.__notes__[0]
        for call in (lambda: c.search("a tree"), lambda: c.search("2024"), lambda: c.search_many(["a tree"]),
                     lambda: c.search({"recommend": {"positive": [1, "a tree"]}}),
                     lambda: c.search_groups("a tree", "color"), lambda: c.search([1, 0], prefetch={"query": "a tree"})):
            [note] = fails(grapedb.NotFoundError, call).__notes__
            assert "with a model" in note
        for call in lambda: c.search_many([77]), lambda: c.set_payload("a tree", {"a": 1}):
            assert not hasattr(fails(grapedb.NotFoundError, call), "__notes__")


def test_no_alternatives_match_no_points():
    with words() as c:
        assert c.delete(Filter.min_should([], 1)).points == 0


def test_comparisons_need_parentheses():
    fails(TypeError, lambda: Field("n") > 1 & Field("n") < 3, "parentheses")
    fails(TypeError, lambda: Field("a") == "x" | Field("a") == "y", "parentheses")


def test_masked_arrays_are_refused():
    masked = np.ma.array([1, 2], mask=[False, True])
    with words() as c:
        fail_without_changes(c, grapedb.InvalidError, [
            (lambda: c.delete(masked), "points: masked"),
            (lambda: c.upsert([7], masked.reshape(1, 2)), "vectors: masked"),
            (lambda: c.upsert([7], [masked]), "vectors: masked"),
            (lambda: c.search(masked), "query: masked")])
