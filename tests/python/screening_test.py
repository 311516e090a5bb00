"""Tests that exact searches of many queries at once give the results of single searches, to the last bit."""

import os

import grapedb
import numpy as np
import pytest

COUNT = 700
SHAPES = [(datatype, distance) for datatype in ("float32", "float16", "uint8", "int8", "turbo4")
          for distance in ("Cosine", "Dot", "Euclid")] + [("float32", "Manhattan")]


@pytest.fixture(params=SHAPES, ids="-".join)
def filled(request, folder):
    """A collection with ties, zero vectors, points without a vector and deleted points, in a file and in memory."""
    datatype, distance = request.param
    dice = np.random.default_rng(int(os.environ["GRAPE_SEED"]))
    dim = int(dice.integers(1, 70))
    vectors = dice.integers(0 if datatype == "uint8" else -20, 20, (COUNT, dim)).astype("float32")
    vectors[dice.integers(0, COUNT, 100)] = vectors[:100]
    vectors[dice.integers(0, COUNT, 5)] = 0
    with grapedb.open(folder) as db:
        db.request({"create_collection": {"collection_name": "c",
                                          "vectors": {"size": dim, "distance": distance, "datatype": datatype}}})
        points = db.collection("c")
        points.create_index("indexed", "integer")
        ids, payloads = dice.permutation(COUNT), [{"indexed": i % 10, "plain": i % 10} for i in range(COUNT)]
        points.upsert(ids[:500], vectors[:500], payloads[:500])
        points.optimize()
        points.upsert(ids[500:], vectors[500:], payloads[500:])
        points.delete(range(0, COUNT, 13))
        db.request({"delete_vectors": {"collection_name": "c", "points": [1, 2, 3], "vector": [""]}})
        yield points, vectors[:40], distance


def ranked(hits):
    return [(hit.id, hit.score) for hit in hits]


def test_a_batch_equals_single_searches(filled):
    points, queries, _ = filled
    threshold = points.search(queries[0], limit=30, exact=True)[-1].score
    for condition in (None, "indexed < 3", "indexed = 1", "plain < 3", "indexed < 5 and plain > 1"):
        for options in ({"limit": 7}, {"limit": COUNT}, {"limit": 50, "score_threshold": threshold}):
            found = points.search_many(queries, filter=condition, exact=True, payload=False, **options)
            expected = [points.search(each, filter=condition, exact=True, payload=False, **options) for each in queries]
            assert list(map(ranked, found)) == list(map(ranked, expected)), (condition, options)


def test_nearest_pairs_are_those_of_searches(filled):
    points, _, _ = filled
    for condition in (None, "indexed < 3"):
        expected = []
        for point in points.scroll(filter=condition, vectors=True):
            if point.vectors:
                hits = points.search(point.vector, limit=4, filter=condition, exact=True, payload=False)
                expected += [(point.id, hit.id, hit.score) for hit in hits if hit.id != point.id][:3]
        found = points.nearest_pairs(COUNT, 3, filter=condition)
        assert [(pair.a, pair.b, float(np.float32(pair.score))) for pair in found] == expected
