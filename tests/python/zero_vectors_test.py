"""Tests zero vectors with the cosine distance against scores from NumPy."""

import grapedb
import numpy as np

DIM = 48


def unit(vectors):
    lengths = np.linalg.norm(vectors, axis=-1, keepdims=True)
    return vectors / np.where(lengths == 0, 1, lengths)


def ask(db, operation, **members):
    return db.request({operation: {"collection_name": "c", **members}})


def create(db, size, **settings):
    ask(db, "create_collection", vectors={"size": size, "distance": "Cosine", **settings},
        optimizers_config={"indexing_threshold": 1})


def write(db, vectors, ids):
    points = [{"id": i, "vector": vectors[i].tolist(), "payload": {"part": i % 3}} for i in ids]
    ask(db, "upsert_points", points=points)


def scores(db, query, **members):
    return {each["id"]: each["score"] for each in ask(db, "query_points", query=query, **members)["points"]}


def check_searches(db, vectors, queries):
    assert ask(db, "get_collection")["indexed_vectors_count"] == len(vectors)
    assert db.verify()["problems"] == []
    for step, condition in ((1, None), (3, {"must": [{"key": "part", "match": {"value": 0}}]})):
        right = 0
        for query in queries:
            exact = unit(vectors) @ unit(query)
            found = scores(db, query.tolist(), filter=condition)
            assert np.allclose(list(found.values()), exact[list(found)], atol=2e-3)
            right += (exact[list(found)] >= np.sort(exact[::step])[-10] - 2e-3).sum()
        assert right >= 0.95 * 10 * len(queries), (step, right)
        assert scores(db, [0] * DIM, filter=condition) == dict.fromkeys(range(0, 10 * step, step), 0)


def test_graphs_keep_their_recall():
    random = np.random.default_rng(1)
    for number, (share, settings) in enumerate([
            (0.002, {}), (0.5, {"datatype": "float16", "memory": "cold"}), (0.3, {"datatype": "uint8"}),
            (0.3, {"quantization_config": {"turbo": {"bits": "bits4"}}})]):
        data = random.normal(size=(1520, DIM))
        if settings.get("datatype") == "uint8":
            data = np.floor(np.clip(data - 1, 0, 2) * 100)
        vectors, queries = data[:1500], data[1500:]
        vectors[random.choice(1500, int(1500 * share), replace=False)] = 0
        with grapedb.open(f"db{number}") as db:
            create(db, DIM, **settings)
            ask(db, "create_field_index", field_name="part", field_schema="integer")
            write(db, vectors, range(1400))
            db.optimize()
            check_searches(db, vectors[:1400], queries)
            # The next graph extends this one. Some vectors become zero, and some zero vectors get values.
            vectors[:40] = vectors[:40][::-1].copy()
            write(db, vectors, [*range(40), *range(1400, 1500)])
            db.optimize()
        with grapedb.open(f"db{number}") as db:
            check_searches(db, vectors, queries)


def test_they_rank_above_negative_scores():
    vectors = np.abs(np.random.default_rng(2).normal(size=(1002, DIM)))
    zeros = [5, 700, 1000, 1001]
    vectors[zeros] = 0
    with grapedb.open("db") as db:
        create(db, DIM)
        write(db, vectors, range(1000))
        db.optimize()
        write(db, vectors, [1000, 1001])
        for _ in range(2):
            assert list(scores(db, [-1] * DIM))[:4] == zeros
            assert scores(db, [-1] * DIM, score_threshold=-0.1) == dict.fromkeys(zeros, 0)
            db.optimize()


def test_placeholders_are_replaced_later():
    random = np.random.default_rng(3)
    vectors = np.zeros((900, DIM))
    with grapedb.open("db") as db:
        create(db, DIM)
        for ids in (range(900), range(1, 4), range(4, 800)):
            if ids.start:
                vectors[ids] = random.normal(size=(len(ids), DIM))
            write(db, vectors, ids)
            db.optimize()
            check_searches(db, vectors, random.normal(size=(10, DIM)))


def test_all_kinds_of_queries():
    for datatype in ("float32", "float16", "uint8"):
        with grapedb.open(":memory:") as db:
            create(db, 2, datatype=datatype)
            write(db, np.array([[0, -0.0], [3, 0], [0, 2]]), range(3))
            assert ask(db, "get_points", ids=[0], with_vector=True)[0]["vector"] == [0, 0]
            assert scores(db, 0) == {1: 0, 2: 0}
            assert scores(db, {"nearest": [1, 0], "mmr": {}}) == {1: 1, 0: 0, 2: 0}
            assert scores(db, {"nearest": [0, 0], "mmr": {}}) == {0: 0, 1: 0, 2: 0}
            assert scores(db, {"recommend": {"positive": [[1, 0]], "negative": [[2, 0]]}}) == {0: 0, 1: 0, 2: 0}
            assert scores(db, {"recommend": {"positive": [0, [1, 0]], "strategy": "sum_scores"}}) == {1: 1, 2: 0}
            assert scores(db, [0, 0], prefetch={"query": [1, 0], "limit": 1}) == {1: 0}
            assert [each["score"] for each in ask(db, "search_matrix_pairs")["pairs"]] == [0] * 6
        with grapedb.open(":memory:") as db:
            create(db, 2, datatype=datatype, multivector_config={"comparator": "max_sim"})
            write(db, np.array([[[0, 0], [0, 0]], [[0, 0], [2, 0]]]), range(2))
            assert scores(db, [[1, 0], [0, 0]]) == {1: 1, 0: 0}


def test_version_0_3_must_refuse_zero_vectors_and_new_limits():
    def is_marked(path):
        with open(f"{path}/GRAPE", "rb") as file:
            return file.read()[12] & 4 != 0

    changes = [lambda db: db.collection("c").upsert([1], {"one": [[0, -0.0]]}),
               lambda db: db.collection("c").upsert([1], {"many": [[[1, 1], [0, 0]]]}),
               lambda db: ask(db, "update_collection", strict_mode_config={"require_tenant_filter": False}),
               lambda db: ask(db, "create_collection", collection_name="d", vectors={},
                              strict_mode_config={"max_disk_usage_percent": 99})]
    for number, change in enumerate(changes):
        path = f"db{number}"
        with grapedb.open(path) as db:
            points = db.create_collection("c", vectors={"one": {"dim": 2}, "many": {"dim": 2, "multi": True},
                                                        "dot": {"dim": 2, "distance": "dot"}})
            points.upsert([1], {"one": [[0, 1]], "many": [[[1, 0], [0, 1]]], "dot": [[0, 0]]})
            ask(db, "update_collection", strict_mode_config={"max_query_limit": 5})
            assert not is_marked(path)
            change(db)
        with grapedb.open(path, read_only=True) as db:
            db.backup(path + "-copy")
        assert is_marked(path) and is_marked(path + "-copy"), number
