"""Filters that are served by the lists beside a graph, while the points change."""

import os

import grapedb
import numpy as np
import pytest
from grapedb import Field

COUNT, DIM = 34_000, 256


@pytest.mark.parametrize("memory", ["cached", "cold"])
def test_filtered_searches_keep_their_recall_while_points_change(memory):
    dice = np.random.default_rng(int(os.environ["GRAPE_SEED"]))
    axes = dice.standard_normal((12, DIM), np.float32)

    def draw(count):
        return dice.standard_normal((count, 12), np.float32) @ axes

    def put(ids):
        vectors[ids] = draw(len(ids))
        # Part 1 is one region, which is far from most queries.
        parts[ids] = np.where(vectors[ids] @ axes[0] > 1.1 * np.linalg.norm(axes @ axes[0]), 1,
                              np.where(dice.random(len(ids)) < 0.12, 2, 0))
        points.upsert(ids, vectors[ids], [{"part": int(part)} for part in parts[ids]])

    def check():
        ways = set()
        for part, limit in ((1, 10), (2, 10), (2, 40)):
            ids, right, condition = np.flatnonzero(parts == part), 0, Field("part") == part
            for query in draw(40):
                found = [hit.id for hit in points.search(query, limit, filter=condition, payload=False)]
                assert len(set(found)) == limit and (parts[found] == part).all()
                right += len(set(found) & set(ids[np.argsort(((vectors[ids] - query) ** 2).sum(axis=1))[:limit]]))
            assert right >= 0.96 * 40 * limit, part
            planned, run = points.explain(filter=condition), points.explain(filter=condition, query=query)
            assert planned["search"] != "lists" or run["recall"] == planned["recall"]
            ways.add(planned["search"])
        assert "lists" in ways

    vectors, parts = np.zeros((COUNT + 2000, DIM), np.float32), np.zeros(COUNT + 2000, np.int64)
    with grapedb.open("db", background=False) as db:
        points = db.create_collection("c", vectors={"": {"dim": DIM, "distance": "euclid", "memory": memory}})
        put(np.arange(COUNT))
        points.create_index("part", "integer")
        db.optimize()
        check()
        gone = dice.choice(COUNT, 1000, replace=False)
        points.delete(gone.tolist())
        parts[gone] = 0
        put(np.arange(COUNT - 500, COUNT + 2000))
        check()
    with grapedb.open("db", background=False) as db:
        points = db.collection("c")
        check()
        assert db.verify()["problems"] == []


def test_small_filters_find_their_rows_in_whatever_order_the_index_has_them():
    dice = np.random.default_rng(int(os.environ["GRAPE_SEED"]))
    count = 12_000
    vectors, ranks = dice.standard_normal((count, 16), np.float32), dice.permutation(count)
    with grapedb.open("db", background=False) as db:
        points = db.create_collection("c", dim=16, distance="euclid")
        points.upsert(np.arange(count), vectors, [{"rank": int(rank)} for rank in ranks])
        points.create_index("rank", "integer")
        points.delete(np.flatnonzero(ranks >= 11_000).tolist())  # so that the graph lacks some rows
        db.optimize()
        for size, limit in ((20, 3), (150, 1), (300, 3), (300, 10), (500, 3)):
            ids = np.flatnonzero(ranks < size)
            for condition in (Field("rank") < size, Field("rank").isin(list(range(size)))):
                assert points.explain(filter=condition)["search"] == ("rows" if size < 100 else "codes")
                for query in dice.standard_normal((5, 16), np.float32):
                    wanted = ids[np.argsort(((vectors[ids] - query) ** 2).sum(axis=1))[:limit]]
                    assert {hit.id for hit in points.search(query, limit, filter=condition)} == set(wanted)


def test_small_filters_find_current_vectors_among_equal_deleted_and_replaced_ones():
    dice = np.random.default_rng(int(os.environ["GRAPE_SEED"]))
    count = 12_000
    vectors, parts = dice.standard_normal((count, 64), np.float32), dice.integers(0, 8, count)
    vectors[8000:] = vectors[:4000]
    with grapedb.open("db", background=False) as db:
        points = db.create_collection("c", dim=64, distance="euclid")
        points.upsert(np.arange(count), vectors, [{"part": int(part)} for part in parts])
        points.create_index("part", "integer")
        db.optimize()
        points.delete(list(range(0, count, 7)))
        replaced = np.setdiff1d(np.arange(0, count, 50), np.arange(0, count, 7))
        points.upsert(replaced, -vectors[replaced], [{"part": int(part)} for part in parts[replaced]])
        condition = Field("part") == 1
        assert points.explain(filter=condition)["search"] == "codes"
        own = vectors[parts == 1][:100]
        for queries in own, own * 100, own + 10:
            found, exact = (points.search_arrays(queries, 10, filter=condition, exact=each) for each in (False, True))
            assert all(len(set(ids)) == 10 for ids in found.ids)
            assert (parts[found.ids] == 1).all() and (found.ids % 7 != 0).all()
            assert (found.scores >= exact.scores * (1 - 1e-5)).all()
            assert (found.scores <= exact.scores[:, -1:] * (1 + 1e-6)).mean() >= 0.98


def test_a_low_recall_saves_work_with_the_dot_product_and_is_reached():
    dice = np.random.default_rng(5)
    axes = dice.standard_normal((24, 64), np.float32)
    items = (dice.standard_normal((20_000, 24)) @ axes + 1) * dice.lognormal(0, 0.3, (20_000, 1))
    users = dice.standard_normal((300, 24), np.float32) @ axes
    truth = np.argsort(-users @ items.T)[:, :10]
    with grapedb.open("db") as db:
        points = db.create_collection("c", 64, "dot", vector_index="partitions")
        points.upsert(range(len(items)), items.astype(np.float32))
        db.optimize()
        low, high = (np.mean([np.isin(found, right) for found, right in
                              zip(points.search_arrays(users, 10, recall=aim).ids, truth, strict=True)])
                     for aim in (0.8, 0.9))
        assert 0.8 <= low < high - 0.01 and high >= 0.9, (low, high)


def test_only_recall_and_not_a_small_ef_lowers_the_aim_of_partitions_below_0_9():
    dice = np.random.default_rng(int(os.environ["GRAPE_SEED"]))
    with grapedb.open("db", background=False) as db:
        points = db.create_collection("c", dim=8, vector_index="partitions")
        points.upsert(np.arange(17_000), dice.standard_normal((17_000, 8), np.float32))
        db.optimize()
        for params, aim in (({"hnsw_ef": 4}, 0.9), ({"recall": 0.8}, 0.8)):
            plan = db.request({"explain": {"collection_name": "c", "params": params}})
            assert (plan["search"], plan["recall"]) == ("partitions", pytest.approx(aim))
