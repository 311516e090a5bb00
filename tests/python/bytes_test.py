"""Vectors of int8, and vectors of bits with the Hamming distance."""

import os
import pathlib

import grapedb
import numpy as np
import pytest

KINDS = [("int8", "cosine"), ("int8", "dot"), ("int8", "euclid"), ("int8", "manhattan"), ("int8", "hamming"),
         ("uint8", "hamming")]


@pytest.fixture
def dice():
    return np.random.default_rng(int(os.environ["GRAPE_SEED"]))


def bits_of(vectors):
    return np.unpackbits(vectors.view(np.uint8), axis=-1).astype(np.float64)


def keys(vectors, query, distance):
    """Lower is nearer."""
    if distance == "hamming":
        return np.abs(bits_of(vectors) - bits_of(query)).sum(axis=1)
    vectors, query = vectors.astype(np.float64), query.astype(np.float64)
    if distance in ("euclid", "manhattan"):
        return np.linalg.norm(vectors - query, 2 if distance == "euclid" else 1, axis=1)
    lengths = np.linalg.norm(vectors, axis=1) * np.linalg.norm(query) if distance == "cosine" else 1
    return -(vectors @ query) / np.maximum(lengths, 1e-9)


def create(db, datatype, distance, dim, **options):
    return db.create_collection("c", vectors={"": {"dim": dim, "datatype": datatype, "distance": distance}}, **options)


def embeddings(dice, count, datatype, distance):
    """Has 64 bytes each, which a service would make from floats."""
    size = 512 if distance == "hamming" else 64
    floats = dice.standard_normal((count, 12)) @ dice.standard_normal((12, size)) + dice.standard_normal((count, size))
    if distance == "hamming":
        return np.packbits(floats > 0, axis=1).view(datatype)
    return np.clip(np.rint(floats * 12), -128, 127).astype(datatype)


@pytest.mark.parametrize("dim", [1, 7, 64, 203])
@pytest.mark.parametrize(("datatype", "distance"), KINDS)
def test_scores_are_exact_and_vectors_come_back_unchanged(dice, datatype, distance, dim):
    vectors = dice.integers(256, size=(60, dim), dtype=np.uint8).view(datatype)
    vectors[:3] = [[np.iinfo(datatype).min], [np.iinfo(datatype).max], [0]]
    with grapedb.open("db") as db:
        points = create(db, datatype, distance, dim)
        points.upsert(range(30), vectors[:30])
        points.upsert(range(30, 60), vectors[30:].tolist())
    with grapedb.open("db") as db:
        points = db.collection("c")
        assert [list(each.vector) for each in points.get_many(range(60), vectors=True)] == vectors.tolist()
        for query in vectors[:6]:
            scores = {hit.id: hit.score for hit in points.search(query, 60)}
            sign = -1 if distance in ("cosine", "dot") else 1
            assert [scores[i] for i in range(60)] == pytest.approx(sign * keys(vectors, query, distance), rel=1e-6)
        assert db.verify()["problems"] == []


@pytest.mark.parametrize("index", ["graph", "partitions"])
@pytest.mark.parametrize(("datatype", "distance"), KINDS)
def test_indexes_find_the_nearest(dice, datatype, distance, index):
    count = 3000 if index == "graph" or distance in ("hamming", "manhattan") else 17_000
    vectors = embeddings(dice, count + 50, datatype, distance)
    vectors, queries = vectors[:count], vectors[count:]
    with grapedb.open("db") as db:
        points = create(db, datatype, distance, 64, vector_index=index)
        db.request({"update_collection": {"collection_name": "c", "optimizers_config": {"indexing_threshold": 1}}})
        points.upsert(range(count), vectors, [{"odd": i % 2} for i in range(count)])
        db.optimize()
        assert points.info()["indexed_vectors_count"] == count and db.verify()["problems"] == []
        assert (points.info()["grape"]["graphs"][""]["codes"] == "bits") == (distance == "hamming")
        for step, condition in ((1, None), (2, grapedb.Field("odd") == 0)):
            right = 0
            for query in queries:
                exact = keys(vectors, query, distance)
                last = np.sort(exact[::step])[9]
                right += sum(exact[hit.id] <= last for hit in points.search(query, filter=condition))
            assert right >= 0.95 * 10 * len(queries)


@pytest.mark.parametrize("datatype", ["int8", "uint8"])
def test_examples_of_bits_are_averaged_bit_by_bit(dice, datatype):
    vectors = dice.integers(256, size=(40, 8), dtype=np.uint8).view(datatype)
    signs = 2 * bits_of(vectors) - 1
    wanted = np.packbits(2 * signs[:3].mean(axis=0) - signs[3] > 0).view(datatype)
    with grapedb.open("db") as db:
        points = create(db, datatype, "hamming", 8)
        points.upsert(range(40), vectors)
        hits = points.search({"recommend": {"positive": [0, 1, 2], "negative": [3]}}, 40)
        assert {hit.id: hit.score for hit in hits} == dict(list(enumerate(keys(vectors, wanted, "hamming")))[4:])


@pytest.mark.parametrize("distance", ["cosine", "dot"])
def test_a_large_average_keeps_its_direction(distance):
    with grapedb.open("db") as db:
        points = create(db, "int8", distance, 2)
        points.upsert(range(4), [[120, 50], [-120, -20], [90, 30], [68, 68]])  # the average is (360, 120)
        assert [hit.id for hit in points.search({"recommend": {"positive": [0], "negative": [1]}})] == [2, 3]


@pytest.mark.parametrize(("datatype", "distance", "vector", "message"), [
    ("int8", "dot", [1, 128], r"\[1\]: 128 does not fit .* int8 \(-128 to 127\)"),
    ("int8", "cosine", [0.04, -0.3], r"\[0\]: 0.04.* is not a whole number, but .* has the datatype int8"),
    ("uint8", "hamming", [1, 0.5], r"\[1\]: 0.5 is not a whole number"),
    ("uint8", "hamming", [1, -1], r"\(0 to 255\)"),
    ("uint8", "hamming", [1, 0] * 8, "has 2 dimensions, got 16; .* a byte of 8 bits")])
def test_other_numbers_are_refused(datatype, distance, vector, message):
    with grapedb.open("db") as db:
        points = create(db, datatype, distance, 2)
        for call in (lambda: points.upsert([1], [vector]), lambda: points.search(vector)):
            with pytest.raises(grapedb.InvalidError, match=message):
                call()
        assert points.count() == 0


def test_hamming_takes_bytes_by_default_and_makes_older_versions_refuse_the_database():
    def flags():
        return pathlib.Path("db/GRAPE").read_bytes()[12]

    with grapedb.open("db") as db:
        with pytest.raises(grapedb.InvalidError, match="datatype: the Hamming distance needs uint8 or int8"):
            create(db, "float16", "hamming", 2)
        assert flags() & 8 == 0
        for _ in range(2):
            points = db.create_collection("c", dim=2, distance="hamming", if_not_exists=True)
        assert points.info()["config"]["params"]["vectors"]["datatype"] == "uint8" and flags() & 8
