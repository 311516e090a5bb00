"""Tests the setting `small`, and the bytes that info() reports."""

import os
import pathlib
import time

import grapedb
import numpy as np
import pytest

COUNT, DIM = 11_000, 384


@pytest.fixture(scope="module")
def embeddings():
    dice = np.random.default_rng(int(os.environ["GRAPE_SEED"]))
    hidden = dice.normal(size=(COUNT + 100, 24)) @ dice.normal(size=(24, DIM))
    return (hidden + dice.normal(size=hidden.shape)).astype("float32")


def folder_bytes(path):
    return sum(each.stat().st_size for each in pathlib.Path(path).rglob("*") if each.is_file())


def stored(points, ids):
    return np.array([each.vector for each in points.get_many(ids, vectors=True)], "float32")


def cosine_recall(points, vectors, queries):
    nearest = np.argsort(-(queries @ vectors.T) / np.linalg.norm(vectors, axis=1))[:, :10]
    found = points.search_arrays(queries, 10).ids
    return np.mean([len(set(a) & set(b)) for a, b in zip(found.tolist(), nearest.tolist(), strict=True)]) / 10


@pytest.mark.parametrize("before", [None, "automatic", "partitions"])
def test_a_collection_takes_a_third_of_the_size_of_its_vectors(folder, embeddings, before):
    vectors, queries = embeddings[:COUNT], embeddings[COUNT:]
    if before == "partitions":  # which need more vectors, and then have copies
        vectors = np.concatenate([vectors, vectors[:, ::-1]])
    with grapedb.open(f"{folder}/db") as db:
        points = db.create_collection("c", DIM, vector_index=before, small=before is None)
        points.upsert(np.arange(len(vectors)), vectors)
        db.optimize()
        if before is not None:
            assert points.info()["grape"]["disk_bytes"] > vectors.nbytes
            points.update(small=True)
            points.optimize()
    with grapedb.open(f"{folder}/db") as db:
        points = db.collection("c")
        info = points.info()
        assert (info["config"]["small"], info["status"]) == (True, "green")
        assert info["indexed_vectors_count"] == len(vectors)
        assert folder_bytes(f"{folder}/db") < 0.36 * vectors.nbytes
        assert info["grape"]["disk_bytes"] == pytest.approx(folder_bytes(f"{folder}/db"), rel=0.05)
        assert cosine_recall(points, vectors, queries) >= 0.96
        assert db.verify()["problems"] == []


@pytest.mark.parametrize("memory", ["cached", "cold"])
@pytest.mark.parametrize("distance", ["cosine", "dot", "euclid", "manhattan"])
def test_vectors_and_scores_do_not_change_when_they_reach_a_file(folder, embeddings, distance, memory):
    vectors = embeddings[:2000] * np.logspace(-6, 6, 2000, dtype="float32")[:, None]
    vectors[7] = 0
    with grapedb.open(f"{folder}/db") as db:
        points = db.create_collection("c", vectors={"": {"dim": DIM, "distance": distance, "memory": memory}},
                                      small=True)
        points.upsert(range(2000), vectors)
        first, hits = stored(points, range(2000)), points.search(vectors[1000], 20)
        lengths = np.linalg.norm(vectors, axis=1, keepdims=True)
        errors = np.linalg.norm(first * (lengths if distance == "cosine" else 1) - vectors, axis=1)
        assert 0 < np.max(errors / np.maximum(lengths[:, 0], 1e-30)) < 0.02
        db.optimize()
        assert points.info()["grape"]["file_bytes"] == 2000 * (DIM + 4)
        assert np.array_equal(stored(points, range(2000)), first)
        assert points.search(vectors[1000], 20) == hits
        points.upsert(range(2000), first)
        assert np.array_equal(stored(points, range(2000)), first)


def test_only_dense_and_multi_vectors_of_floats_are_rounded(folder, embeddings):
    kinds = {"one": {"dim": DIM, "distance": "dot"}, "many": {"dim": DIM, "distance": "dot", "multi": True},
             "half": {"dim": DIM, "distance": "dot", "datatype": "float16"}, "terms": {"sparse": True}}
    vectors = embeddings[:600].astype("float16").astype("float32")
    given = {"one": vectors, "half": vectors, "many": [vectors[i:i + 1 + i % 3] for i in range(600)],
             "terms": [{i: float(vectors[i, 0])} for i in range(600)]}
    with grapedb.open(f"{folder}/db") as db:
        points = db.create_collection("c", vectors=kinds)
        points.upsert(range(600), given)
        db.optimize()
        points.update(small=True)
        db.optimize()
        for i, point in enumerate(points.get_many(range(600), vectors=True)):
            assert np.array_equal(point.vectors["half"], vectors[i])
            assert point.vectors["terms"] == given["terms"][i]
            assert np.array_equal(point.vectors["many"][0], point.vectors["one"])
            assert 0 < np.abs(point.vectors["many"] - given["many"][i]).max() < np.abs(vectors).max() / 127
        assert points.search(given["many"][5], 1, using="many")[0].id == 5


def test_stored_vectors_are_rounded_in_the_background_and_for_good(folder, embeddings):
    with grapedb.open(f"{folder}/db") as db:
        db.create_collection("c", DIM, "dot").upsert(range(2000), embeddings[:2000])
        db.optimize()
    with grapedb.open(f"{folder}/db") as db:
        points = db.collection("c")
        points.update(small=True)
        deadline = time.monotonic() + 60
        while points.info()["grape"]["file_bytes"] != 2000 * (DIM + 4):
            assert time.monotonic() < deadline
            time.sleep(0.01)
        with pytest.raises(grapedb.InvalidError, match=r"small.*1e38"):
            points.upsert([1], [[3e38] * DIM])
        with pytest.raises(grapedb.InvalidError, match="cannot be turned off"):
            points.update(small=False)
        with pytest.raises(grapedb.ExistsError, match="it is small"):
            db.create_collection("c", DIM, "dot", small=False, if_not_exists=True)


def test_cached_results_follow_the_rounding(folder, embeddings):
    with grapedb.open(f"{folder}/db", background=False) as db:
        points = db.create_collection("c", DIM, "dot", result_cache_bytes=1 << 20)
        points.upsert(range(2000), embeddings[:2000])
        points.update(small=True)
        before = points.search(embeddings[0])
        db.optimize()
        assert points.search(embeddings[0]) == points.search(embeddings[0], 11)[:10] != before


def test_texts_are_rounded_too(embeddings):
    with grapedb.open(":memory:") as db:
        db.register_embedder("numbers", lambda texts: [embeddings[len(each)].tolist() for each in texts])
        notes = db.create_collection("notes", DIM, "dot", model="numbers", text_field="text", small=True)
        notes.upsert_texts([1, 2], ["a", "bb"])
        assert 0 < np.abs(stored(notes, [1, 2]) - embeddings[1:3]).max() < np.abs(embeddings).max() / 127
        assert notes.ask("bb")[0].id == 2


@pytest.mark.parametrize("memory", ["cached", "pinned", "cold"])
def test_info_counts_each_file_once(folder, embeddings, memory):
    vectors = embeddings[:COUNT, :64]
    with grapedb.open(f"{folder}/db") as db:
        points = db.create_collection("c", vectors={name: {"dim": 64, "memory": memory} for name in "ab"})
        points.upsert(np.arange(COUNT), {"a": vectors, "b": vectors})
        db.optimize()
    with grapedb.open(f"{folder}/db") as db:
        info, size = db.collection("c").info()["grape"], folder_bytes(f"{folder}/db")
        assert info["disk_bytes"] == pytest.approx(size, rel=0.05)
        for name, placement in [("heap_bytes", "pinned"), ("mapped_bytes", "cached")]:
            assert info[name] == pytest.approx(size if memory == placement else 0, abs=size / 8), name
