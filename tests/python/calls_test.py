"""Tests what stands between a caller and the engine: the parts of errors, filters as text, searches without
JSON, and the cache of results. GRAPE_SEED repeats a run."""

import asyncio
import os
import pathlib
import random
import re
from collections import OrderedDict

import grapedb
import numpy as np
from collection_test import fails
from grapedb import Field, Filter

SEED = int(os.environ.get("GRAPE_SEED", random.SystemRandom().randrange(1 << 32)))
print(f"GRAPE_SEED={SEED}")
ROOT = pathlib.Path(__file__).parents[2]


def fill(db, name="c", ids=range(60), **settings):
    rng = np.random.default_rng(SEED)
    c = db.create_collection(name, vectors={"": {"dim": 4}, "other": {"dim": 4, "distance": "l2"}}, **settings)
    c.upsert(ids, {"": rng.random((len(ids), 4)), "other": rng.random((len(ids), 4))},
             [{"n": i % 7, "kind": "ab"[i % 2], "né": "é"} if i % 5 else None for i in range(len(ids))])
    return c


def some_options(rng):
    options = {"limit": rng.choice([1, 3, 100]), "offset": rng.randrange(3), "using": rng.choice(["", "other"]),
               "filter": rng.choice([Field("n") < 3, "kind = b", {"must": [{"has_id": [1, 2]}]}, Field("né") == "é"]),
               "score_threshold": rng.choice([0, 0.8]), "exact": True,
               **rng.choice([{"ef": 20}, {"recall": 0.9}])}
    return dict(rng.sample(list(options.items()), rng.randrange(len(options) + 1)))


def plain(hits):
    assert type(hits) is grapedb.Points and all(type(hit) is grapedb.Hit for hit in hits)
    return [(hit.id, hit.version, hit.score, hit.payload, {name: each.tolist() for name, each in hit.vectors.items()})
            for hit in hits]


def test_errors_have_a_reason_and_a_field():
    def check(c):
        for call, reason, field in [
            (lambda: c.search([1.0, 2.0]), "wrong_dimension", "query"),
            (lambda: c.search([1.0] * 4, using="a: b"), "no_vector", "using"),
            (lambda: c.search([1.0] * 4, limit=0), "too_small", "limit"),
            (lambda: c.search([1.0] * 4, ef=1 << 31), "too_large", "params.hnsw_ef"),
            (lambda: c.search_many([1, 999]), "no_point", "searches[1].query"),
            (lambda: c.count("n >"), "invalid_expression", "filter"),
            (lambda: c.count({"must": [{"key": "n", "a: b": 1}]}), "unknown_member", "filter.must[0]"),
            (lambda: c.upsert([1], [[1, 2, 3, 4]], [7]), "wrong_type", "payloads[0]"),
            (lambda: c.delete({"should": []}), "filter_without_value", "filter.should"),
            (lambda: c.delete({"must_not": []}), "filter_matches_all", "filter"),
            (lambda: db.collection("none").count(), "no_collection", "collection_name"),
            (lambda: db.create_collection("c", dim=2), None, "collection_name"),
        ]:
            error = fails(grapedb.Error, call)
            assert (error.reason, error.field) == (reason, field), (error, error.reason, error.field)

    with grapedb.open("db") as db, grapedb.open("db") as client:
        check(fill(db))
        check(client.collection("c"))


def test_the_manual_lists_all_reasons():
    names = re.search(r"enum class Reason[^{]*{(.*?)}", (ROOT / "core/base/status.h").read_text(), re.S)[1]
    section = (ROOT / "docs/requests.md").read_text().partition("### Errors")[2].partition("###")[0]
    listed = re.findall(r"`(\w+)`", " ".join(re.findall(r"^\|[^|]*", section, re.M)))
    assert sorted([*listed, "none"]) == sorted(re.findall(r"^ +(\w+)", names, re.M))


def test_whole_requests_are_guarded_whatever_they_ask():
    with grapedb.open(":memory:") as db:
        fill(db)
        for options in ({}, {"guard_filters": False}, {"guard_filters": True}):
            request = {"delete_points": {"collection_name": "c", "filter": {"must_not": []}}, **options}
            fails(grapedb.InvalidError, lambda sent=request: db.request(sent), "matches all points")
        assert db.request({"delete_points": {"collection_name": "c", "filter": {"must": []}}})["points"] == 60


def test_filters_as_text():
    with grapedb.open(":memory:") as db:
        c = fill(db)
        for text, same in [("n >= 3 and not kind = a", (Field("n") >= 3) & ~(Field("kind") == "a")),
                           ("n in (1, 2) or kind is empty", Field("n").isin([1, 2]) | Field("kind").is_empty())]:
            wanted = [point.id for point in c.scroll(same)]
            assert 0 < len(wanted) < 60 and [point.id for point in c.scroll(text)] == wanted
            assert c.count(~Filter(text)) == 60 - len(wanted)
            assert c.count((Field("n") == 1) & text) == c.count((Field("n") == 1) & same)
        assert c.delete("n = 1").points == 0  # an id
        matching = c.count("n = 1")
        for wrong in ("", " ", "n in ()", "n = 1 or"):
            fails(grapedb.InvalidError, lambda: c.delete(Filter(wrong)), "filter")  # noqa: B023
        assert c.delete(Filter("n = 1")).points == matching > 0


def test_searches_without_json_find_the_same():
    rng = random.Random(SEED)
    with grapedb.open(":memory:") as db:
        for c in (fill(db), fill(db, "texts", [*range(30), *(f"id {i}" for i in range(30))])):
            for _ in range(150):
                options = {**some_options(rng), "payload": rng.random() < 0.5, "vectors": rng.random() < 0.3}
                query = [rng.random(), rng.randrange(1, 3), rng.random(), -rng.random()]
                wanted = plain(c.search(tuple(query), **options))  # A tuple is sent with JSON.
                for form in (query, np.array(query), np.array(query, np.float32), np.repeat(query, 2)[::2]):
                    assert plain(c.search(form, **options)) == wanted, options
                assert [plain(each) for each in c.search_many(np.array([query] * 2), **options)] == [wanted] * 2


def test_groups_and_words_without_json_have_the_same_results_and_errors():
    def outcome(search, *arguments, **options):
        try:
            return repr([(each, getattr(each, "score", 0)) for each in search(*arguments, **options)])
        except grapedb.Error as error:
            return error.reason, error.field, str(error)

    rng = random.Random(SEED)
    with grapedb.open(":memory:") as db:
        c = fill(db)
        c.create_index("kind", "text")
        for _ in range(500):
            options = {**some_options(rng), "payload": rng.choice([True, False, ["n"]]), "vectors": rng.random() < 0.3}
            text = {rng.choice(["kind"] * 5 + ["n", "", "a.", 1]): rng.choice(["a", 'b "a"\n', "", "é", "\ud800", 1])}
            assert outcome(c.search, text=text, **options) == outcome(c.search, text=OrderedDict(text), **options)
            options.pop("offset", 0)
            options |= {"by": rng.choice(["n", "n", "kind", "né", "", "a."]), "size": rng.choice([1, 3, 3, 0, 2**63])}
            query = [rng.random() for _ in range(rng.choice([4, 4, 4, 3]))]
            assert outcome(c.search_groups, query, **options) == outcome(c.search_groups, tuple(query), **options)


def test_searches_without_json_fail_in_the_same_way():
    with grapedb.open(":memory:") as db:
        c = fill(db)
        vector = [1.0, 2.0, 3.0, 4.0]
        for query, options in [([float("nan"), *vector[1:]], {}), ([1e300, *vector[1:]], {}), ([], {}), (["a"], {}),
                               (vector, {"limit": -1}), (vector, {"limit": True}), (vector, {"ef": 0}),
                               (vector, {"ef": 1 << 32}), (vector, {"ef": 5, "recall": 0.9}), (vector, {"recall": 2}),
                               (vector, {"score_threshold": float("nan")}), (vector, {"using": "\ud800"}),
                               (vector, {"filter": Field("n") > float("inf")}), (vector, {"exact": 1})]:
            wanted = fails(grapedb.Error, lambda: c.search(tuple(query), **options))  # noqa: B023
            for form in (query, np.array(query)):
                assert str(fails(type(wanted), lambda: c.search(form, **options))) == str(wanted)  # noqa: B023
        for name, queries in (("none", [vector]), ("c", [vector, [float("inf")] * 4]), ("c", [[1.0]])):
            c = db.collection(name)
            wanted = fails(grapedb.Error, lambda: c.search_many(queries))  # noqa: B023
            assert str(fails(type(wanted), lambda: c.search_many(np.array(queries)))) == str(wanted)  # noqa: B023


def test_a_refused_search_counts_once_for_the_rate_limit():
    with grapedb.open(":memory:") as db:
        c = fill(db)
        db.request({"update_collection": {"collection_name": "c",
                                          "strict_mode_config": {"enabled": True, "read_rate_limit": 4}}})
        for _ in range(4):
            assert fails(grapedb.Error, lambda: c.search([1.0])).reason == "wrong_dimension"


def test_searches_without_json_see_their_transaction():
    with grapedb.open(":memory:") as db:
        fill(db)
        with db.transaction() as transaction:
            c = transaction.collection("c")
            c.upsert([99], {"": [[-1, 0, 0, 0]]})
            assert c.search([-1.0, 0, 0, 0], 1)[0].id == c.search_arrays([[-1, 0, 0, 0]], 1).ids[0, 0] == 99


def test_results_as_arrays():
    rng = random.Random(SEED)
    queries = np.random.default_rng(SEED).random((1003, 4)) - 0.3
    with grapedb.open(":memory:") as db:
        for c, filler in ((fill(db), 2**64 - 1), (fill(db, "texts", [*range(30), *map(str, range(30))]), None)):
            for options in [{"score_threshold": 0.8}, {"filter": "n > 99"}, *(some_options(rng) for _ in range(4))]:
                found = c.search_arrays(queries, **options)
                wanted = c.search_many(queries, **options)
                assert found.counts.tolist() == [len(each) for each in wanted]
                assert found.ids.shape == found.scores.shape == (len(queries), max(found.counts))
                for ids, scores, hits in zip(found.ids.tolist(), found.scores.tolist(), wanted, strict=True):
                    assert list(zip(ids, scores, strict=True))[:len(hits)] == [(hit.id, hit.score) for hit in hits]
                    assert set(ids[len(hits):]) <= {filler, 2**64 - 1} and np.isnan(scores[len(hits):]).all()
        assert db.collection("c").search_arrays(queries).ids.dtype == np.uint64
        assert c.search_arrays([]).ids.shape == (0, 0)


def test_asynchronous_searches_without_json():
    async def search():
        async with grapedb.open_async("db") as db:
            c = db.collection("c")
            return plain(await c.search([1.0, 2, 3, 4])), (await c.search_arrays([[1, 2, 3, 4]])).ids.tolist()

    with grapedb.open("db") as db:
        wanted = plain(fill(db).search((1, 2, 3, 4)))
    assert asyncio.run(search()) == (wanted, [[hit[0] for hit in wanted]])


def test_cached_results_are_those_of_a_collection_without_a_cache():
    rng = random.Random(SEED)
    searches = [([rng.random() for _ in range(4)] if i % 4 else i, some_options(rng)) for i in range(8)]
    searches += [(query, {**options, "payload": False}) for query, options in searches[:3]]
    searches += [(query, {**options, "limit": 2}) for query, options in searches[:3]]
    with grapedb.open(":memory:") as db:
        both = fill(db, result_cache_bytes=40_000), fill(db, "plain")
        for step in range(1500):
            point, vector = rng.randrange(10, 70), [[rng.random() for _ in range(4)]]
            query, options = rng.choice(searches)
            change = rng.randrange(120)
            for c in both:
                if change == 0:
                    c.upsert([point], {"": vector, "other": vector}, [{"n": 1}])
                elif change == 1:
                    c.delete(point)
                elif change == 2:
                    c.set_payload(Field("n") == point % 7, {"n": step % 7})
            assert plain(both[0].search(query, **options)) == plain(both[1].search(query, **options))
        cache = both[0].info()["grape"]["result_cache"]
        assert cache["hits"] + cache["misses"] == 1500 and 0 < cache["bytes"] <= 40_000
        assert cache["hits"] > 300 and abs(cache["hit_rate"] - cache["hits"] / 1500) < 1e-3
        assert "result_cache" not in both[1].info()["grape"]


def test_the_cache_is_bounded_and_leaves_out_what_can_change():
    with grapedb.open("db") as db:
        c, other = fill(db, result_cache_bytes=20_000), fill(db, "other")
        for i in range(200):
            c.search([i, 1, 1, 1])
        assert 15_000 < c.info()["grape"]["result_cache"]["bytes"] <= 20_000
        assert len({tuple(hit.id for hit in c.search({"sample": "random"})) for _ in range(3)}) == 3
        before = c.search(1, lookup_from={"collection": "other"})
        other.update_vectors([1], [[-1, 0, 0, 0]])
        assert c.search(1, lookup_from={"collection": "other"}) != before
        committed = c.search([-1, 0, 0, 0])
        with db.transaction() as transaction:
            transaction.collection("c").upsert([99], {"": [[-1, 0, 0, 0]]})
            assert transaction.collection("c").search([-1, 0, 0, 0])[0].id == 99
            assert c.search([-1, 0, 0, 0]) == committed
            transaction.rollback()
        c.delete(committed[0].id)
        assert c.search([-1, 0, 0, 0])[0] == committed[1]
    with grapedb.open("db") as db:
        assert db.collection("c").info()["grape"]["result_cache"]["hits"] == 0
        db.collection("c").update(result_cache_bytes=0)
        assert "result_cache" not in db.collection("c").info()["grape"]
