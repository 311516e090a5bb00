"""Tests the choice of the index, the cache of blocks, and indexed queries with several examples."""

import tempfile

import grapedb
import numpy as np


def embeddings(seed, count, dim=32):
    basis = np.random.default_rng(0).normal(size=(10, dim))
    return (np.random.default_rng(seed).normal(size=(count, 10)) @ basis / 18).astype("float32")


def same_share(found, wanted):
    return np.mean([len({hit.id for hit in a} & {hit.id for hit in b}) / len(b)
                    for a, b in zip(found, wanted, strict=True)])


def test_partitions_on_disk_are_cached_and_survive_a_backup():
    queries = embeddings(2, 50)
    for key in (None, "passphrase:oak and ash"):
        with tempfile.TemporaryDirectory() as folder:
            with grapedb.open(f"{folder}/db", key=key, memory_bytes_max=256 << 20) as db:
                points = db.create_collection("c", vectors={"": {"dim": 32, "memory": "cold"}},
                                              vector_index="partitions")
                points.upsert(np.arange(20_000, dtype="u8"), embeddings(1, 20_000))
                db.optimize()
                db.backup(f"{folder}/copy")
            with grapedb.open(f"{folder}/copy", key=key, memory_bytes_max=256 << 20) as db:
                points = db.collection("c")
                assert points.info()["config"]["vector_index"] == "partitions"
                assert points.info()["grape"]["graphs"][""]["layout"] == "partitions"
                misses = [db.info()["cache"]["misses"]]
                for _ in range(4):
                    points.search(queries[0] + 1)
                    misses.append(db.info()["cache"]["misses"])
                assert misses[4] - misses[3] < (misses[1] - misses[0]) / 4
                assert same_share(points.search_many(queries), points.search_many(queries, exact=True)) >= 0.95
                assert 0 < db.info()["cache"]["hit_rate"] < 1


def test_vectors_without_room_for_a_graph_are_scanned_until_they_get_partitions():
    vectors = embeddings(1, 17_000, 768)
    with tempfile.TemporaryDirectory() as folder, grapedb.open(folder, memory_bytes_max=48 << 20) as db:
        points = db.create_collection("c", vectors={"": {"dim": 768, "memory": "cold"}})
        for begin, end, method in ((0, 12_000, "scan"), (12_000, 17_000, "partitions")):
            for first in range(begin, end, 250):
                points.upsert(range(first, first + 250), vectors[first:first + 250])
            db.optimize()
            assert points.explain(query=vectors[7])["stage"]["method"] == method
            assert points.search(vectors[7])[0].id == 7
        assert db.health()["checks"]["background"]["level"] == "healthy"


def index_of(points):
    points.optimize()
    return points.info()["grape"]["graphs"][""]["method"]


def test_links_stay_only_while_they_pay():
    """A graph misses its recall among vectors of very different lengths."""
    count = 17_000
    lengths = np.random.default_rng(3).lognormal(0, 2, (count + 50, 1)).astype("float32")
    usual = np.random.default_rng(1).normal(size=(count + 50, 16)).astype("float32")
    uneven = usual * lengths
    with grapedb.open("db") as db:
        points = db.create_collection("c", dim=16, distance="euclid")
        points.upsert(range(count), uneven[:count])
        assert index_of(points) == "partitions" and db.health()["checks"]["search"]["level"] == "healthy"
        assert same_share(points.search_many(uneven[count:]), points.search_many(uneven[count:], exact=True)) >= 0.97
    with grapedb.open("db") as db:
        points = db.collection("c")
        points.delete(range(16_000, count))  # a little fewer than partitions need at first
        points.upsert(range(count // 2), usual[:count // 2])
        assert index_of(points) == "partitions" and db.info()["background"]["graphs_started"] == 0
        points.upsert(range(count // 2, count), usual[count // 2:count])
        assert index_of(points) == "graph" and db.verify()["problems"] == []
        asked = db.create_collection("asked", dim=16, distance="euclid", vector_index="graph")
        asked.upsert(range(count), uneven[:count])
        asked.optimize()
        assert asked.info()["grape"]["graphs"][""]["layout"] != "partitions"


def test_an_unknown_index_is_refused():
    with grapedb.open(":memory:") as db:
        try:
            db.create_collection("c", dim=2, vector_index="tree")
        except grapedb.InvalidError as error:
            assert "vector_index" in str(error) and "partitions" in str(error)
        else:
            raise AssertionError("accepted")


def example_queries(rng, count):
    a, b, c, d, e = (int(each) for each in rng.choice(count, 5, replace=False))
    pairs = [{"positive": b, "negative": c}, {"positive": d, "negative": e}]
    feedback = [{"example": b, "score": 0.9}, {"example": c, "score": 0.2}]
    return {
        "best": {"recommend": {"positive": [a, b, c], "negative": [d], "strategy": "best_score"}},
        "only negative": {"recommend": {"negative": [d], "strategy": "best_score"}},
        "sum": {"recommend": {"positive": [a, b, c], "negative": [d], "strategy": "sum_scores"}},
        "difference": {"recommend": {"positive": [a], "negative": [d], "strategy": "sum_scores"}},
        "nothing": {"recommend": {"positive": [a], "negative": [a], "strategy": "sum_scores"}},
        "discover": {"discover": {"target": a, "context": pairs}},
        "feedback": {"relevance_feedback": {"target": a, "feedback": feedback,
                                            "strategy": {"naive": {"a": 1, "b": 1, "c": 1}}}}}


def test_queries_with_examples_read_few_vectors_and_find_the_best():
    count, rng = 12_000, np.random.default_rng(3)
    with tempfile.TemporaryDirectory() as folder, grapedb.open(folder) as db:
        def lookups():
            return sum(db.info()["cache"][name] for name in ("hits", "misses"))

        for distance in ("cosine", "dot", "euclid"):
            points = db.create_collection(distance, vectors={"": {"dim": 32, "distance": distance, "memory": "cold"}})
            points.upsert(np.arange(count, dtype="u8"), embeddings(1, count), [{"n": i % 2} for i in range(count)])
            points.create_index("n", "integer")
            db.optimize()
            rounds = [example_queries(rng, count) for _ in range(6)]
            for kind in rounds[0]:
                queries = [each[kind] for each in rounds]
                for condition in (grapedb.Field("n") == 1, None):
                    before = lookups()
                    found = points.search_many(queries, filter=condition, payload=False)
                    used = lookups() - before
                    exact = points.search_many(queries, filter=condition, payload=False, exact=True)
                    assert same_share(found, exact) >= 0.95, (distance, kind)
                    assert found[0][0].score == exact[0][0].score or found[0][0].id != exact[0][0].id
                if kind in ("best", "sum", "feedback"):
                    assert used < len(queries) * count / 4, (distance, kind)
                method = points.explain(query=queries[0])["stage"]["method"]
                scans = kind in ("only negative", "nothing") or (kind, distance) == ("difference", "euclid")
                assert method == ("examples" if scans else "examples_by_index"), (distance, kind)
                pages = [hit.id for offset in (0, 10, 20) for hit in points.search(queries[0], offset=offset)]
                assert len(set(pages)) == 30


def test_a_context_search_returns_the_lowest_ids_of_the_best_points():
    vectors, ids = embeddings(1, 500), np.random.default_rng(1).permutation(500).astype("u8")
    with grapedb.open(":memory:") as db:
        points = db.create_collection("c", dim=32, distance="dot")
        points.upsert(ids, vectors)
        positive, negative = embeddings(2, 2)
        hits = points.search({"context": [{"positive": positive.tolist(), "negative": negative.tolist()}]})
        assert [hit.id for hit in hits] == sorted(ids[vectors @ (positive - negative) > 0].tolist())[:10]
