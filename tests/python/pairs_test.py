"""Tests `pairs` against all scores, which NumPy computes."""

import asyncio
import os

import grapedb
import numpy as np
import pytest
from grapedb import Field

SCORES = {"dot": lambda a, b: a @ b.T, "manhattan": lambda a, b: np.abs(a[:, None] - b).sum(axis=2),
          "euclid": lambda a, b: np.sqrt(((a[:, None] - b) ** 2).sum(axis=2))}


@pytest.fixture
def dice():
    return np.random.default_rng(int(os.environ["GRAPE_SEED"]))


@pytest.fixture
def db():
    with grapedb.open(":memory:") as opened:
        yield opened


def filled(db, name, vectors, **options):
    points = db.create_collection(name, dim=vectors.shape[1], **options)
    points.upsert(np.arange(len(vectors)), vectors, [{"odd": i % 2} for i in range(len(vectors))])
    return points


def small_numbers(dice, count):
    """Their scores are exact, and often equal."""
    return dice.integers(-3, 4, (count, 4)).astype(np.float32)


def pages_of(db, **members):
    page = {"next_page_offset": None}
    while True:
        page = db.request({"find_pairs": {**members, "offset": page["next_page_offset"]}})
        yield page
        if page["next_page_offset"] is None:
            return


@pytest.mark.parametrize("distance", SCORES)
@pytest.mark.parametrize("has_other", [False, True])
def test_pairs_are_those_of_all_scores(db, dice, distance, has_other):
    own = small_numbers(dice, 1100)
    others = small_numbers(dice, 300) if has_other else own
    points = filled(db, "own", own, distance=distance)
    other = filled(db, "other", others, distance=distance) if has_other else None
    scores = SCORES[distance](own, others)
    keys = -scores if distance == "dot" else scores
    near = 18 if distance == "dot" else 2
    for threshold, limit, is_odd in (near, None, False), (near, None, True), (near, 3, False), (None, 2, True):
        allowed = np.ones(keys.shape, bool) if has_other else ~np.eye(len(own), dtype=bool)
        if threshold is not None:
            allowed &= keys <= (-threshold if distance == "dot" else threshold)
        if is_odd:
            allowed[::2] = allowed[:, ::2] = False
        if limit is None and not has_other:
            allowed = np.triu(allowed)
        expected = [(a, b, scores[a, b]) for a in range(len(own))
                    for b in sorted(np.flatnonzero(allowed[a]), key=keys[a].__getitem__)[:limit]]
        odd = Field("odd") == 1 if is_odd else None
        found = points.pairs(threshold, limit=limit, other=other, filter=odd, other_filter=odd if has_other else None)
        assert list(found) == [(a, b, pytest.approx(score)) for a, b, score in expected] != []


def test_a_page_stays_small_although_all_points_are_equal(db):
    filled(db, "c", np.ones((1000, 2), np.float32), distance="euclid")
    sizes = [len(page["a"]) for page in pages_of(db, collection_name="c", threshold=0)]
    assert sum(sizes) == 1000 * 999 // 2
    assert max(sizes) < 300_000


def test_the_index_finds_near_copies(db, dice):
    vectors = dice.standard_normal((20_000, 32), dtype=np.float32)
    vectors[10_000:10_200] = vectors[:200] + 0.01 * vectors[200:400]
    points = filled(db, "c", vectors)
    points.optimize()
    assert points.info()["indexed_vectors_count"] == len(vectors)
    found = {(pair.a, pair.b) for pair in points.pairs(0.99, threads=2)}
    assert found <= {(i, 10_000 + i) for i in range(200)}
    assert len(found) >= 196


def test_sparse_vectors_multi_vectors_and_missing_ones(db):
    points = db.create_collection("c", vectors={"s": {"sparse": True},
                                                "m": {"dim": 2, "multi": True, "distance": "dot"}})
    points.upsert([1, "b"], {"s": [{1: 1, 2: 2}, {2: 3}], "m": [[[1, 0], [0, 1]], [[1, 2]]]})
    points.upsert([0], {"s": [{7: 1}]})
    assert list(points.pairs(1, using="s")) == [(1, "b", 6)]
    assert list(points.pairs(1, using="m")) == [(1, "b", 3), ("b", 1, 2)]
    with pytest.raises(grapedb.InvalidError, match="other: has sparse vectors, but 'c' has multi-vectors with 2"):
        list(points.pairs(using="m", other=points, other_using="s"))
    with pytest.raises(grapedb.InvalidError, match="using: collection 'c' has no vector named 'x'"):
        list(points.pairs(using="x"))


def test_zero_vectors_and_empty_collections(db):
    points = filled(db, "c", np.float32([[0, 0], [1, 0], [2, 0]]))
    assert list(points.pairs(1)) == [(1, 2, 1)]
    assert list(db.create_collection("empty", dim=2).pairs()) == list(points.pairs(other="empty")) == []


def test_a_collection_can_be_its_own_other(db):
    points = filled(db, "c", np.float32([[0], [1], [3], [7]]), distance="euclid")
    assert list(points.pairs(limit=1, filter=Field("odd") == 1, other=points)) == [(1, 0, 1), (3, 2, 4)]


def test_strict_mode_limits_each_read(db, dice):
    points = filled(db, "c", dice.standard_normal((50, 2), dtype=np.float32), distance="euclid")
    expected = list(points.pairs(limit=4)), list(points.pairs(0.01))
    limits = {"enabled": True, "max_query_limit": 5, "search_max_batchsize": 2}
    db.request({"update_collection": {"collection_name": "c", "strict_mode_config": limits}})
    assert (list(points.pairs(limit=4)), list(points.pairs(0.01))) == expected
    for options in {"threshold": 100}, {"limit": 6}:
        with pytest.raises(grapedb.Error, match="strict mode"):
            list(points.pairs(**options))


def test_what_is_refused(db):
    points = filled(db, "c", np.ones((2, 2), np.float32))
    with grapedb.open(":memory:") as second, pytest.raises(grapedb.InvalidError, match="same database"):
        list(points.pairs(other=second.create_collection("c", dim=2)))
    with db.transaction() as transaction, pytest.raises(grapedb.UnsupportedError, match="transaction"):
        list(transaction.collection("c").pairs())
    with pytest.raises(grapedb.InvalidError, match="threshold"):
        list(points.pairs(float("nan")))


def test_pairs_can_be_awaited():
    async def find():
        async with grapedb.open_async(":memory:") as db:
            points = await db.create_collection("c", dim=1, distance="dot")
            await points.upsert([1, 2], [[2], [3]])
            return [pair async for pair in points.pairs(0, other=points)]

    assert asyncio.run(find()) == [(1, 2, 6), (2, 1, 6)]
