"""The recall of queries that are unlike the stored vectors, and its check in the background."""

import logging
import os
import time

import grapedb
import numpy as np
import pytest

COUNT, DIM = 12_000, 128


def unit(rows):
    return (rows / np.linalg.norm(rows, axis=1, keepdims=True)).astype(np.float32)


@pytest.fixture(scope="module")
def data():
    """Like images and their captions, both kinds lie in cones of their own and share little meaning."""
    dice = np.random.default_rng(int(os.environ["GRAPE_SEED"]))
    topics, cones = dice.standard_normal((16, DIM)), unit(dice.standard_normal((2, DIM)))
    meanings = unit(dice.standard_normal((COUNT + 200, 16)) @ topics)
    noise = unit(dice.standard_normal((COUNT + 200, DIM)))
    return (unit(meanings[:COUNT] + 0.3 * noise[:COUNT] + cones[0]),
            unit(0.4 * meanings[COUNT:] + noise[COUNT:] + cones[1]))


@pytest.fixture
def warnings():
    messages, handler = [], logging.Handler(logging.WARNING)
    handler.emit = lambda record: messages.append(record.getMessage())
    logging.getLogger("grapedb").addHandler(handler)
    yield messages
    logging.getLogger("grapedb").removeHandler(handler)


def recall(points, vectors, queries, limit, **options):
    nearest = np.argsort(-queries @ vectors.T)[:, :limit]
    found = points.search_arrays(queries, limit, **options).ids
    return np.mean([len(set(a.tolist()) & set(b.tolist())) for a, b in zip(found, nearest, strict=True)]) / limit


def search_until(points, queries, is_done, **options):
    end = time.monotonic() + 60
    while not is_done(info := points.info()["grape"]["graphs"][""]):
        assert time.monotonic() < end, info
        for query in queries:
            points.search(query, payload=False, **options)
    return info


@pytest.mark.parametrize("quantization", [{"binary": {}}, {"product": {"compression": "x32"}}], ids=str)
def test_packed_codes_get_as_many_candidates_as_their_errors_need(data, quantization):
    vectors, queries = data
    with grapedb.open("db") as db:
        points = db.create_collection("c", dim=DIM, quantization_config=quantization)
        points.upsert(range(COUNT), vectors)
        db.optimize()
        info = points.info()["grape"]["graphs"][""]
        assert info["codes"] == "quantized"
        assert recall(points, vectors, queries, 10, ef=info["default_ef"]) < 0.93
        for limit in (1, 10, 100):
            assert recall(points, vectors, queries, limit) >= 0.95


@pytest.mark.parametrize("index", ["graph", "partitions"])
def test_the_effort_follows_the_checks_of_real_searches(warnings, index):
    """The queries have no part in the topics, which shape the index. That is too mild for one search to notice."""
    dice = np.random.default_rng(1)  # With some seeds, the first searches miss too little.
    vectors, queries = dice.standard_normal((17_000, 48)), dice.standard_normal((200, 48))
    vectors[:, :3] *= 8
    queries[:, :3] = 0
    vectors, queries = unit(vectors), unit(queries)
    with grapedb.open("db") as db:
        points = db.create_collection("c", dim=48, recall=0.9, vector_index=index)
        points.upsert(range(len(vectors)), vectors)
        db.optimize()
        assert "checked_recall" not in points.info()["grape"]["graphs"][""]
        usual = recall(points, vectors, queries, 10, recall=0.9)
        assert usual < 0.7
        info = search_until(points, queries, lambda info: info.get("checked_queries", 0) >= 32)
        raised = recall(points, vectors, queries, 10)
        assert raised >= 0.78 and info["checked_recall"] == pytest.approx(raised, abs=0.15)
        assert info["recall"] <= info["checked_recall"]
        assert len(points.search(queries[0], 3)) == 3
        assert recall(points, vectors, queries, 10, recall=0.9) == usual
    [warning] = warnings
    assert "collection 'c': searches of vector '' find " in warning and "but aim at 90 %" in warning


def test_checks_keep_the_filter_and_are_quiet_if_the_aim_is_met(data, warnings):
    vectors, queries = data
    with grapedb.open("db") as db:
        points = db.create_collection("c", dim=DIM, recall=0.9)
        points.create_index("group", "integer")
        points.upsert(range(COUNT), vectors, [{"group": i % 200} for i in range(COUNT)])
        db.optimize()
        info = search_until(points, queries, lambda info: info.get("checked_queries", 0) >= 40,
                            filter=grapedb.Field("group") == 3)
    assert info["checked_recall"] == 1 and not warnings


@pytest.mark.parametrize(("distance", "index", "wide", "times"), [
    ("dot", "graph", 1, 100), ("dot", "graph", 1, 1000), ("dot", "graph", 3, 10), ("dot", "partitions", 1, 20),
    ("dot", "partitions", 5, 10), ("cosine", "graph", 3, 100), ("cosine", "graph", 8, 30),
    ("cosine", "partitions", 3, 100), ("cosine", "partitions", 3, 10)])
def test_queries_that_ignore_the_widest_dimensions_find_their_results(distance, index, wide, times):
    count = 17_000  # enough for partitions
    dice = np.random.default_rng(int(os.environ["GRAPE_SEED"]))
    vectors, queries = (dice.standard_normal((rows, 48), np.float32) + 0.25 for rows in (count, 100))
    vectors[:, :wide] *= times
    queries[:, :wide] = 0
    if distance == "cosine":
        vectors = unit(vectors)
    with grapedb.open("db") as db:
        points = db.create_collection("c", dim=48, distance=distance, vector_index=index)
        points.create_index("half", "integer")
        points.upsert(range(count), vectors, [{"half": 2 * i // count} for i in range(count)])
        db.optimize()
        assert points.explain(query=queries[0])["stage"]["method"] == index
        assert recall(points, vectors, queries, 10) >= 0.93
        assert recall(points, vectors[:count // 2], queries, 10, filter=grapedb.Field("half") == 0) >= 0.93


def test_dot_uses_the_graph_for_vectors_in_a_narrow_cone():
    """With the least effort, a search in the graph misses some results, and a scan none."""
    dice = np.random.default_rng(int(os.environ["GRAPE_SEED"]))
    vectors, queries = unit(dice.random((COUNT, 32))), unit(dice.random((200, 32)))
    with grapedb.open("db") as db:
        points = db.create_collection("c", dim=32, distance="dot")
        points.upsert(range(COUNT), vectors)
        db.optimize()
        assert recall(points, vectors, queries, 10) >= 0.97
        assert recall(points, vectors, queries, 10, recall=0.8) < 0.995
