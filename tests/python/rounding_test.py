"""Tests that datatypes do not silently store or search something else, and that cosines stay within their range."""

import os

import grapedb
import numpy as np
import pytest

DATATYPES = ["float32", "float16", "uint8", "int8", "turbo4", "turbo8", "turbo16"]


def create(db: grapedb.Database, datatype: str, distance: str, dim: int, **settings: object) -> grapedb.Collection:
    vectors = {"size": dim, "distance": distance, "datatype": datatype}
    db.request({"create_collection": {"collection_name": "c", "vectors": vectors, **settings}})
    return db.collection("c")


@pytest.mark.parametrize("datatype", DATATYPES)
@pytest.mark.parametrize("distance", ["Cosine", "Dot"])
def test_a_vector_is_refused_or_keeps_its_content(datatype: str, distance: str) -> None:
    dice = np.random.default_rng(int(os.environ["GRAPE_SEED"]))
    with grapedb.open(":memory:") as db:
        points = create(db, datatype, distance, 8)
        accepted = 0
        for scale in [1e-44, 1e-41, 1e-20, 1e-8, 1e-6, 1, 3, 100, 1e5, 1e30]:
            raw = (dice.random(8) * scale).astype("float32")
            for given in (raw, np.round(raw)):
                try:
                    points.upsert([1], [given])
                except grapedb.InvalidError:
                    continue
                accepted += 1
                wanted, stored = given.astype(float), np.array(points.get_many([1], vectors=True)[0].vector, float)
                if "int8" in datatype:
                    assert stored.tolist() == wanted.tolist()
                elif wanted.any():
                    wanted /= np.linalg.norm(wanted) if distance == "Cosine" else 1
                    assert np.linalg.norm(stored - wanted) < np.linalg.norm(wanted) / 2, given
        assert accepted >= 8


def test_a_query_for_bytes_is_refused_if_it_would_lose_its_content() -> None:
    with grapedb.open(":memory:") as db:
        points = create(db, "uint8", "Dot", 2)
        points.upsert([1, 2, 3], [[1, 0], [0, 1], [5, 5]])
        assert points.search([0.5, 20.5])[0].id == 3
        for query in ([0.9, 0.2], {"recommend": {"positive": [1, 2]}}):
            with pytest.raises(grapedb.InvalidError, match="datatype uint8"):
                db.request({"query_points": {"collection_name": "c", "query": query}})


@pytest.mark.parametrize("datatype", DATATYPES)
@pytest.mark.parametrize("index", ["graph", "partitions"])
def test_no_cosine_is_above_one_or_below_minus_one(datatype: str, index: str) -> None:
    vectors = np.random.default_rng(int(os.environ["GRAPE_SEED"])).integers(0, 100, (200, 48)).astype("float32")
    queries = vectors if datatype == "uint8" else np.concatenate([vectors, -vectors])
    with grapedb.open(":memory:") as db:
        points = create(db, datatype, "Cosine", 48, vector_index=index, optimizers_config={"indexing_threshold": 1})
        points.upsert(range(200), vectors)
        for _ in ("without an index", "with one"):
            for limit in (1, 200):
                scores = [hit.score for hits in points.search_many(queries, limit) for hit in hits]
                assert min(scores) >= -1 and 0.99 < max(scores) <= 1
            db.optimize()
