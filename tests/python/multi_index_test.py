"""Tests the index of multi-vectors against exact searches."""

import pathlib
import tempfile
import time

import grapedb
import numpy as np

DIM = 32


def texts(seed, count, shortest, longest):
    """Tokens are noisy words, of which a few are frequent."""
    words, rng = np.random.default_rng(0).normal(size=(3000, DIM)), np.random.default_rng(seed)
    words /= np.linalg.norm(words, axis=1, keepdims=True)
    return [(words[(3000 * rng.random(length) ** 2).astype(int)] + rng.normal(size=(length, DIM)) / 16).astype("f4")
            for length in rng.integers(shortest, longest + 1, count)]


def create(db, distance="cosine", **more):
    return db.create_collection("c", vectors={"": {"dim": DIM, "distance": distance, "multi": True, **more}})


def share_of_exact(points, queries, limit=10, **options):
    same = []
    for query in queries:
        found, exact = ([(hit.id, hit.score) for hit in points.search(query, limit, exact=exact, **options)]
                        for exact in (False, True))
        assert len(set(found)) == len(exact)
        same.append(len(set(found) & set(exact)) / max(len(exact), 1))
    return np.mean(same)


def method(db, **more):
    return db.request({"explain": {"collection_name": "c", **more}})["search"]


def test_searches_find_the_best_while_points_change():
    queries = texts(2, 30, 1, 8)
    for distance, more in (("cosine", {}), ("dot", {"memory": "cold"}), ("euclid", {"datatype": "float16"})):
        with tempfile.TemporaryDirectory() as folder:
            with grapedb.open(f"{folder}/db") as db:
                points = create(db, distance, **more)
                points.upsert(list(range(3000)), texts(1, 3000, 1, 24), [{"n": n % 4} for n in range(3000)])
                db.optimize()
                assert points.info()["grape"]["graphs"][""]["method"] == method(db) == "partitions"
                assert method(db, params={"exact": True}) == "scan"
                assert share_of_exact(points, queries) >= 0.95
                points.delete(list(range(300)))
                points.upsert(list(range(2800, 3200)), texts(3, 400, 1, 24))
                assert share_of_exact(points, queries) >= 0.95
                assert share_of_exact(points, queries, filter=grapedb.Field("n") == 1) >= 0.95
                assert share_of_exact(points, queries[:8], 50) >= 0.95
                for query in queries[:8]:
                    best = points.search(query, 4, exact=True)
                    threshold = (best[2].score + best[3].score) / 2
                    found = points.search(query, score_threshold=threshold)
                    assert found and {hit.id for hit in found} <= {hit.id for hit in best[:3]}
                assert 2900 not in [hit.id for hit in points.search(2900)]
                db.optimize()
                db.backup(f"{folder}/copy")
            with grapedb.open(f"{folder}/copy") as db:
                points = db.collection("c")
                assert points.info()["indexed_vectors_count"] == 2900
                assert share_of_exact(points, queries) >= 0.95
                assert db.request({"verify": {}})["problems"] == []


def test_new_points_get_a_file_of_their_own_and_are_found_with_the_old_ones():
    def files():
        return {path.name for path in pathlib.Path("db").rglob("*.graph")}

    def turned(points):
        return [np.roll(tokens, 1, axis=1) for tokens in points]

    def check(points):
        assert method(db) == "partitions"
        for queries in (texts(2, 30, 2, 8), turned(texts(2, 30, 2, 8))):
            assert share_of_exact(points, queries) >= 0.95
        assert db.verify()["problems"] == []

    with grapedb.open("db") as db:
        points = create(db)
        points.upsert(list(range(15_000)), texts(1, 15_000, 8, 14))
        db.optimize()
        old = files()
        points.search(texts(2, 1, 3, 3)[0])
        # Half of them have words that no old point has, and some replace old points.
        points.upsert(list(range(14_700, 16_400)), texts(3, 850, 8, 14) + turned(texts(4, 850, 8, 14)))
        end = time.monotonic() + 120
        while points.info()["indexed_vectors_count"] != 16_400:
            assert time.monotonic() < end
            time.sleep(0.05)
        assert old < files()
        check(points)
    with grapedb.open("db", background=False) as db:
        assert db.collection("c").info()["indexed_vectors_count"] == 16_400
        check(db.collection("c"))


def reads_of(db, queries, **options):
    before = db.info()["cache"]
    for query in queries:
        db.collection("c").search(query, payload=False, **options)
    return sum(db.info()["cache"][name] - before[name] for name in ("hits", "misses"))


def test_a_file_with_one_cell_does_not_mislead_the_queries_near_it():
    new = texts(3, 1, 1, 1)
    with grapedb.open("few") as db:
        points = create(db, memory="cold")
        points.upsert(list(range(3000)), texts(1, 3000, 8, 14))
        db.optimize()
        usual = reads_of(db, new)
        points.upsert([3000], new)
        db.optimize()
        assert len(list(pathlib.Path("few").rglob("*.graph"))) == 2
        assert reads_of(db, new) < 1.5 * usual and share_of_exact(points, new) == 1


def test_a_search_reads_a_small_part_of_the_points():
    with tempfile.TemporaryDirectory() as folder, grapedb.open(folder) as db:
        points = create(db, memory="cold")
        points.upsert(list(range(6000)), texts(1, 6000, 4, 12))
        db.optimize()
        queries = texts(2, 10, 3, 6)
        assert reads_of(db, queries) * 8 < reads_of(db, queries, exact=True)


def test_examples_use_the_index_and_pages_have_each_point_once():
    with tempfile.TemporaryDirectory() as folder, grapedb.open(folder) as db:
        points = create(db, "euclid")
        points.upsert(list(range(6000)), texts(1, 6000, 4, 12))
        db.optimize()
        examples = np.random.default_rng(5).integers(6000, size=(10, 3)).tolist()
        for positive, negative, strategy, used in ((2, 1, "best_score", "examples_by_index"),
                                                   (3, 0, "sum_scores", "examples_by_index"),
                                                   (2, 1, "sum_scores", "examples")):
            queries = [{"recommend": {"positive": ids[:positive], "negative": ids[3 - negative:],
                                      "strategy": strategy}} for ids in examples]
            assert points.explain(query=queries[0])["stage"]["method"] == used
            assert share_of_exact(points, queries) >= 0.95, strategy
        for query in texts(2, 20, 6, 8):
            found = [hit.id for offset in range(0, 60, 5) for hit in points.search(query, 5, offset=offset, recall=0.9)]
            assert len(set(found)) == 60


def test_tokens_without_structure_cost_time_and_not_recall():
    rng = np.random.default_rng(4)
    with tempfile.TemporaryDirectory() as folder, grapedb.open(folder) as db:
        points = create(db, "dot")
        points.upsert(list(range(2000)), list(rng.normal(size=(2000, 12, DIM)).astype("f4")))
        db.optimize()
        assert points.info()["indexed_vectors_count"] == 2000
        assert share_of_exact(points, rng.normal(size=(30, 16, DIM)).astype("f4")) >= 0.95


def test_m_0_turns_the_index_off():
    with tempfile.TemporaryDirectory() as folder, grapedb.open(folder) as db:
        points = create(db)
        points.upsert(list(range(2000)), texts(1, 2000, 10, 10))
        for m, indexed in ((16, 2000), (0, 0)):
            db.request({"update_collection": {"collection_name": "c", "hnsw_config": {"m": m}}})
            db.optimize()
            assert points.info()["indexed_vectors_count"] == indexed
