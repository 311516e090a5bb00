"""Tests the datatypes turbo4, turbo8 and turbo16 against the vectors that a collection returns."""

import itertools
import pathlib

import grapedb
import numpy as np

ERRORS = {"turbo4": 0.11, "turbo8": 0.01, "turbo16": 4e-5}


def embeddings(rng, count, dim):
    return (rng.normal(size=(count, 12)) @ np.random.default_rng(0).normal(size=(12, dim))).astype("float32")


def create(db, name, vectors, **settings):
    db.request({"create_collection": {"collection_name": name, "vectors": vectors, **settings}})
    return db.collection(name)


def vectors_of(points, count):
    return np.array([each.vector for each in points.get_many(range(count), vectors=True)])


def keys_of(distance, vectors, query):
    if distance in ("cosine", "dot"):
        return -(vectors @ query) / (np.linalg.norm(query) if distance == "cosine" else 1)
    return np.linalg.norm(vectors - query, 2 if distance == "euclid" else 1, axis=1)


def test_searches_score_the_stored_vectors():
    rng = np.random.default_rng(1)
    vectors, queries = embeddings(rng, 3000, 70), embeddings(rng, 30, 70)
    cases = itertools.product(ERRORS, ("cosine", "dot", "euclid", "manhattan"))
    for number, (datatype, distance) in enumerate(cases):
        index = "partitions" if number % 3 == 0 and distance != "manhattan" else "graph"
        with grapedb.open("db") as db:
            points = create(db, f"c{number}", {"size": 70, "distance": distance.title(), "datatype": datatype,
                                               "memory": ("cached", "cold")[number % 5 % 2]},
                            vector_index=index, optimizers_config={"indexing_threshold": 1})
            points.upsert(range(3000), vectors)
            stored = vectors_of(points, 3000)
            points.optimize()
        wanted = vectors / np.linalg.norm(vectors, axis=1, keepdims=True) if distance == "cosine" else vectors
        assert ERRORS[datatype] / 10 < np.linalg.norm(stored - wanted) / np.linalg.norm(wanted) < ERRORS[datatype]
        with grapedb.open("db") as db:
            points = db.collection(f"c{number}")
            assert points.info()["indexed_vectors_count"] == 3000
            assert np.array_equal(vectors_of(points, 3000), stored)
            found = 0
            for query in queries:
                keys = keys_of(distance, stored, query)
                exact = points.search(query, limit=10, exact=True)
                assert np.allclose([abs(each.score) for each in exact], abs(np.sort(keys)[:10]), rtol=1e-4)
                found += len({each.id for each in exact} & {each.id for each in points.search(query, limit=10)})
            assert found >= 0.93 * 300, (datatype, distance, found)
            like = db.request({"query_points": {"collection_name": f"c{number}", "query": 5, "limit": 1,
                                                "params": {"exact": True}}})
            nearest = np.argsort(keys_of(distance, stored, stored[5]))
            assert like["points"][0]["id"] == nearest[nearest != 5][0]
            points.upsert(range(3000), stored)
            assert np.array_equal(vectors_of(points, 3000), stored)
    with grapedb.open("db") as db:
        assert not db.request({"verify": {}})["problems"]


def test_files_have_the_bits_of_the_type():
    vectors = embeddings(np.random.default_rng(2), 2000, 512)
    for datatype, bits in (("turbo4", 4.25), ("turbo8", 8), ("turbo16", 16)):
        with grapedb.open(datatype) as db:
            points = db.create_collection("c", vectors={"": {"dim": 512, "distance": "dot", "datatype": datatype}})
            points.upsert(range(2000), vectors)
            points.optimize()
        size = sum(each.stat().st_size for each in pathlib.Path(datatype, "files").iterdir())
        assert bits <= size * 8 / vectors.size < bits + 1.5, (datatype, size)


def test_each_vector_of_a_multi_vector_has_its_own_factor():
    tokens = embeddings(np.random.default_rng(3), 6, 33) * np.float32([[1e-6], [1], [1e6], [1], [2], [3]])
    for datatype, error in ERRORS.items():
        points = grapedb.open(":memory:").create_collection(
            "c", vectors={"": {"dim": 33, "distance": "dot", "datatype": datatype, "multi": True}})
        points.upsert([0, 1], [tokens[:4], tokens[4:]])
        stored = [np.array(each.vector) for each in points.get_many([0, 1], vectors=True)]
        assert (np.linalg.norm(np.vstack(stored) - tokens, axis=1) < 1.5 * error * np.linalg.norm(tokens, axis=1)).all()
        for hit in points.search(tokens[4:], limit=2):
            assert np.isclose(hit.score, (tokens[4:] @ stored[hit.id].T).max(axis=1).sum(), rtol=1e-4)
