"""Seeded property tests of pages by `offset` and of groups. GRAPE_SEED repeats a run."""

import contextlib
import os
import random
import time

import grapedb
import numpy as np
from grapedb import Field

from collection_test import fails, ids

SEED = int(os.environ.get("GRAPE_SEED", random.SystemRandom().randrange(1 << 32)))
print(f"GRAPE_SEED={SEED}")
DIM = 48
WORDS = ["pump", "valve", "pipe", "seal", "tank", "gauge"]


def some_vector(rng):
    return [rng.gauss(0, 1) for _ in range(DIM)]


def some_text(rng):
    return " ".join(rng.choices(WORDS, k=rng.randint(1, 6)))


@contextlib.contextmanager
def with_graph(rng, **settings):
    """Yields a collection with equal, deleted and unindexed vectors, and the ids of its points."""
    vectors = [some_vector(rng) for _ in range(1000)]
    vectors += rng.choices(vectors[:20], k=200)
    payloads = [{"indexed": i % 10, "plain": i % 10, "text": some_text(rng)} for i in range(1200)]
    with grapedb.open(f"db{rng.random()}", background=False) as db:
        db.request({"create_collection": {
            "collection_name": "c", "vectors": {"size": DIM, "distance": rng.choice(["Cosine", "Euclid"])},
            "optimizers_config": {"indexing_threshold": 1}, **settings}})
        points = db.collection("c")
        points.create_index("indexed", "integer")
        points.create_index("text", "text")
        points.upsert(range(1150), vectors[:1150], payloads[:1150])
        points.optimize()
        points.upsert(range(1150, 1200), vectors[1150:], payloads[1150:])
        points.delete(range(30, 60))
        assert points.explain(ef=1)["search"] == "graph"
        yield points, {*range(30), *range(60, 1200)}


def read_pages(points, query, limit, count, **options):
    """Returns the hits of up to `count` pages, which must be sorted and must not repeat a point."""
    found = []
    for offset in range(0, limit * count, limit):
        page = points.search(query, limit, offset=offset, payload=False, **options)
        scores = [hit.score for hit in page]
        assert scores in (sorted(scores), sorted(scores, reverse=True)), (offset, options)
        found += page
        if len(page) < limit:
            break
    assert len(set(ids(found))) == len(found), (limit, options)
    return found


def test_pages_of_a_vector_search_have_each_point_once():
    rng = random.Random(SEED)
    for settings in ({}, {"quantization_config": {"binary": {}}}):
        with with_graph(rng, **settings) as (points, _):
            for condition in (None, Field("indexed") < 8, Field("plain") < 8):
                options = {"filter": condition, "ef": 1}
                for query in (some_vector(rng), rng.randrange(20), {"recommend": {"positive": [1, 2]}}):
                    limit = rng.randint(1, 12)
                    assert len(read_pages(points, query, limit, 12, **options)) == 12 * limit
                query = some_vector(rng)
                exact = points.search(query, 2000, filter=condition, exact=True, payload=False)
                found = read_pages(points, query, rng.randint(40, 90), 100, **options)
                assert {hit.id: hit.score for hit in found} == {hit.id: hit.score for hit in exact}
                assert len(set(ids(found[:300])) & set(ids(exact[:300]))) > 240
                assert ids(read_pages(points, query, 7, 5, filter=condition, exact=True)) == ids(exact[:35])
                near = read_pages(points, query, 9, 100, score_threshold=exact[50].score, **options)
                assert near and set(ids(near)) <= set(ids(exact[:50]))
                assert ids(points.search_many([query] * 2, 9, offset=9, **options)[1]) == \
                    ids(points.search(query, 9, offset=9, **options))


def test_pages_of_a_hybrid_search_have_each_point_once():
    rng = random.Random(SEED)
    with with_graph(rng) as (points, everything):
        query, words = some_vector(rng), {"text": some_text(rng)}
        found = read_pages(points, query, rng.randint(40, 90), 100, text=words)
        assert set(ids(found)) == everything
        assert (np.diff([hit.score for hit in found]) <= 0).all()
        assert ids(read_pages(points, query, 13, 12, text=words)) == ids(found[:156])
        assert ids(read_pages(points, None, 9, 20, text=words)) == ids(points.search(None, 180, text=words))
        parts = [{"query": query, "limit": 20}, {"query": words, "using": "text", "limit": 30}]
        expanding = [{**each, "expand": True} for each in parts]
        for last in ({"fusion": "dbsf"}, some_vector(rng), {"formula": "indexed"}):
            fixed = points.search(last, 100, prefetch=parts)
            assert ids(read_pages(points, last, 7, 100, prefetch=parts)) == ids(fixed)
            assert ids(points.search(last, 20, prefetch=expanding)) == ids(fixed[:20])
            found = read_pages(points, last, 50, 100, prefetch=expanding, filter=Field("indexed") < 3)
            assert set(ids(found)) == {each for each in everything if each % 10 < 3}
        fails(grapedb.InvalidError, lambda: points.search({"sample": "random"}, prefetch=expanding),
              "expand is not allowed")


def expected_groups(hits):
    groups = {}
    for hit in hits:
        values = hit.payload.get("doc", [])
        for value in values if isinstance(values, list) else [values]:
            groups.setdefault(value, []).append(hit.id)
    return groups


def test_groups_are_as_many_and_as_full_as_possible():
    rng = random.Random(SEED)
    with grapedb.open(":memory:") as db:
        points = db.create_collection("c", dim=2, distance="euclid")
        points.create_index("text", "text")
        # The best points, by words and by meaning, belong to one document or to none.
        payloads = [{"text": "pump", **rng.choice([{"doc": "long"}, {}])} for _ in range(400)]
        payloads += [{"text": "pump " + some_text(rng).replace("pump", "tap"), "doc": rng.choice(
            [rng.randrange(12), f"d{rng.randrange(12)}", [rng.randrange(12), "long"]])} for _ in range(100)]
        points.upsert(range(500), [[i // 2, 0] for i in range(500)],
                      [{**each, "n": rng.randrange(4)} for each in payloads])
        near = {"query": [0, 0], "limit": 5}
        parts = [near, {"query": {"text": "pump"}, "using": "text", "limit": 8}]
        fused = {"query": {"fusion": "rrf"}, "prefetch": parts}
        # The last member is 1 if the order is that of the distances, and -1 if the scores descend.
        searches = [([0, 0], {}, 1), ([0, 0], {"prefetch": {**near, "prefetch": near}}, 1),
                    ([0, 0], {"text": {"text": "pump"}}, -1), ({"fusion": "dbsf"}, {"prefetch": parts}, -1),
                    ({"formula": "$score"}, {"prefetch": fused}, -1),
                    ({"nearest": [0, 0], "mmr": {"candidates_limit": 20}}, {}, 0)]
        for index in (None, "keyword", "integer"):
            if index:
                points.create_index("doc", index)
            for query, options, order in searches * 3:
                limit, size = rng.choice([1, 3, 10, 40]), rng.choice([1, 2, 6])
                condition = rng.choice([None, Field("n") > 0])
                whole = expected_groups(points.search([0, 0], 500, filter=condition))
                groups = points.search_groups(query, "doc", limit, size=size, filter=condition, **options)
                case = (query, options, limit, size, groups)
                assert len({each.value for each in groups}) == len(groups) == min(limit, len(whole)), case
                for each in groups:
                    members = whole[each.value]
                    assert len(set(ids(each.hits)) & set(members)) == len(each.hits) == min(size, len(members)), case
                for hits in [[each.hits[0] for each in groups], *(each.hits for each in groups)]:
                    assert (order * np.diff([hit.score for hit in hits]) >= 0).all(), case
                if order == 1:
                    assert [(each.value, ids(each.hits)) for each in groups] == \
                        [(value, members[:size]) for value, members in whole.items()][:limit], case
        # Leaving out the full groups must not lift other points over a threshold.
        best = points.search_groups([0, 0], "doc", text={"text": "pump"}, score_threshold=0.02)
        assert [each.value for each in best] == ["long"]


def test_groups_of_a_graph_search_miss_no_point():
    rng = random.Random(SEED)
    with with_graph(rng) as (points, everything):
        points.set_payload(sorted(everything), {"doc": "long"})
        rare = rng.sample(sorted(everything), 40)
        for each in rare:
            points.set_payload(each, {"doc": each})
        for _ in range(10):
            groups = points.search_groups(some_vector(rng), "doc", 50, size=1, ef=1)
            assert {each.value for each in groups} == {"long", *rare}


def test_the_field_of_groups_gets_an_automatic_index():
    with grapedb.open("groups") as db:
        points = db.create_collection("c", dim=1, distance="euclid")
        points.upsert(range(6000), [[i] for i in range(6000)], [{"doc": i} for i in range(6000)])
        end = time.monotonic() + 60
        while "doc" not in db.request({"get_collection": {"collection_name": "c"}})["payload_schema"]:
            assert time.monotonic() < end
            assert len(points.search_groups([0], "doc", size=2)) == 10
