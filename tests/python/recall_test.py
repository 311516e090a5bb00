"""Tests the recall of searches on data of many shapes, against exact searches.

GRAPE_RECALL_SEEDS=100:400 runs the property test with other seeds.
"""

import os
import pathlib
import shutil

import grapedb
import numpy as np

QUERIES = 100
QUANTIZATIONS = [{"binary": {}}, {"binary": {"encoding": "two_bits"}}, {"binary": {"encoding": "one_and_half_bits"}},
                 {"product": {"compression": "x16"}}, {"product": {"compression": "x64"}}, {"scalar": {"type": "int8"}}]


def create(db, dim, distance, name="c", datatype="float32", **settings):
    db.request({"pause_background": {}})
    db.request({"create_collection": {
        "collection_name": name, "vectors": {"size": dim, "distance": distance, "datatype": datatype},
        "optimizers_config": {"indexing_threshold": 1}, **settings}})
    return db.collection(name)


def embeddings(rng, count, dim, rank=12):
    vectors = rng.normal(size=(count, rank)) @ rng.normal(size=(rank, dim))
    return vectors / np.sqrt(rank * dim)


def graph_of(points):
    return points.info()["grape"]["graphs"][""]


def recall_of(points, queries, **options):
    """A result counts if its score is as good as a true one."""
    exact = {name: value for name, value in options.items() if name in ("filter", "limit")}
    found = wanted = 0
    for truth, hits in zip(points.search_many(queries, exact=True, **exact), points.search_many(queries, **options),
                           strict=True):
        low, high = sorted([truth[0].score, truth[-1].score])
        assert len({hit.id for hit in hits}) == len(truth)
        found += sum(low <= hit.score <= high for hit in hits)
        wanted += len(truth)
    return found / wanted


def draw_shape(rng, count, dim):
    """Returns stored vectors, queries from the same distribution, and the names of their traits."""
    total = count + QUERIES
    vectors = embeddings(rng, total, dim, int(rng.choice([4, 12, 32])))
    traits = [str(each) for each in rng.choice(
        ["scales", "feature", "clusters", "copies", "near copies", "lengths", "outliers", "offset", "topic", "size"],
        rng.integers(1, 4), replace=False)]
    if "scales" in traits:
        vectors *= 10 ** rng.uniform(-2, 2, dim)
    if "clusters" in traits:
        centres = rng.normal(size=(rng.choice([3, 30, 150]), dim)) * 10 ** rng.uniform(-1, 2)
        vectors += centres[rng.integers(0, len(centres), total)]
    if "topic" in traits:
        vectors[rng.random(total) < 0.98] *= 0.05
    if "feature" in traits:
        vectors[:, 0] = rng.integers(0, 12, total) * 1000
    if "offset" in traits:
        vectors += 20 * rng.normal(size=dim)
    if "lengths" in traits:
        vectors *= rng.lognormal(0, rng.choice([0.5, 1.5]), (total, 1))
    if "outliers" in traits:
        vectors[rng.random(total) < 0.003] *= 1e4
    if "size" in traits:
        vectors *= rng.choice([1e-12, 1e9])
    stored, queries = vectors[:count], vectors[count:]
    if "copies" in traits or "near copies" in traits:
        stored = stored[rng.integers(0, count // rng.choice([3, 20, 100]), count)]
    if "near copies" in traits:
        stored = stored * (1 + rng.normal(size=stored.shape) * 10 ** rng.uniform(-4, -2))
    return stored.astype("float32"), queries.astype("float32"), traits


def check_shape(db, seed):
    rng = np.random.default_rng(seed)
    dim = [1, 2, 3, 8, 31, 48, 64, 100, 200, 384, 1536][seed % 11]
    count = 5000 if dim <= 100 else 2500
    distance = str(rng.choice(["Cosine", "Dot", "Euclid", "Manhattan"]))
    quantization = QUANTIZATIONS[seed // 2 % len(QUANTIZATIONS)] if seed % 2 else None
    stored, queries, traits = draw_shape(rng, count, dim)
    if rng.random() < 0.5:
        stored = stored[np.argsort(stored[:, 0])]  # the data drifts
    points = create(db, dim, distance, str(seed), quantization_config=quantization)
    for part in np.split(np.arange(count), [int(count * rng.choice([0.5, 0.9]))]):
        points.upsert(part.tolist(), stored[part])
        points.optimize()
    recall, graph = recall_of(points, queries), graph_of(points)
    what = (seed, dim, distance, traits, quantization, recall, graph)
    assert recall >= 0.95 and abs(recall - graph["recall"]) <= 0.03, what
    assert db.verify()["problems"] == [], what
    db.delete_collection(str(seed))
    return graph


def test_recall_is_high_and_reported_on_any_shape():
    first, end = map(int, os.environ.get("GRAPE_RECALL_SEEDS", "0:33").split(":"))
    with grapedb.open("db") as db:
        graphs = [check_shape(db, seed) for seed in range(first, end)]
    assert sum(graph["method"] == "graph" for graph in graphs) >= 0.75 * len(graphs), graphs
    assert {graph["codes"] for graph in graphs} == {"bytes", "floats", "quantized"}


def test_many_results_are_found_in_tight_clusters():
    """The errors of sketches exceed the differences between the results."""
    rng = np.random.default_rng(2)
    vectors = embeddings(rng, 6000 + QUERIES, 640, 32)
    vectors += rng.normal(size=(3, 640))[rng.integers(0, 3, len(vectors))]
    with grapedb.open("db") as db:
        points = create(db, 640, "Euclid")
        points.upsert(list(range(6000)), vectors[:6000].astype("float32"))
        points.optimize()
        assert graph_of(points)["codes"] == "bytes" and points.explain(limit=100)["search"] == "graph"
        assert recall_of(points, vectors[6000:].astype("float32"), limit=100) >= 0.99


def test_equal_vectors_share_a_node():
    rng = np.random.default_rng(1)
    distinct = embeddings(rng, 500, 48).astype("float32")
    distinct[0] = 0
    queries = distinct[1:61] + embeddings(rng, 60, 48).astype("float32") / 4
    odd = grapedb.Field("odd") == 1
    with grapedb.open("db") as db:
        points = create(db, 48, "Cosine")
        points.create_index("odd", "integer")
        points.create_index("part", "integer")
        for first in (0, 4000):
            ids = range(first, first + 4000)
            points.upsert(ids, np.tile(distinct, (8, 1)), [{"odd": i // 500 % 2, "part": i % 23} for i in ids])
            points.optimize()
        assert graph_of(points)["file_bytes"] < 8000 * 48 * 4
        points.delete(range(0, 500, 10))  # these are nodes whose copies remain
        points.upsert([3], distinct[400:401])
    for optimizes in (False, True):
        with grapedb.open("db") as db:
            points = db.collection("c")
            if optimizes:
                points.optimize()
            assert db.verify()["problems"] == []
            for query in queries:
                assert points.search(query, limit=3) == points.search(query, limit=3, exact=True)
            for options in ({}, {"limit": 100}, {"filter": odd}, {"filter": grapedb.Field("part") == 5}):
                assert points.explain(options.get("filter"))["search"] in ("graph", "codes")
                assert recall_of(points, queries, **options) >= 0.98, options


def test_small_topics_and_many_clusters_are_found():
    rng = np.random.default_rng(2)
    vectors = rng.normal(size=(100, 64))[rng.integers(0, 100, 12000)] + embeddings(rng, 12000, 64) * 3
    vectors[:40] = rng.normal(size=(40, 64))
    queries = (vectors[:200] + rng.normal(size=(200, 64)) * 0.02).astype("float32")
    with grapedb.open("db") as db:
        points = create(db, 64, "Euclid")
        points.upsert(range(12000), vectors.astype("float32"))
        points.optimize()
        assert sum(hits[0].id == i for i, hits in enumerate(points.search_many(queries, 1, ef=20))) >= 197


def test_queries_far_outside_the_vectors_are_answered():
    vectors = np.random.default_rng(4).normal(size=(6100, 32)).astype("float32")
    with grapedb.open("db") as db:
        points = create(db, 32, "Euclid")
        points.upsert(range(6000), vectors[100:], [{"part": i % 4} for i in range(6000)])
        points.create_index("part", "integer")
        points.optimize()
        for queries in vectors[:100] * 3, vectors[:100] * 100, vectors[:100] + 10:
            assert recall_of(points, queries) >= 0.97
            assert recall_of(points, queries, filter=grapedb.Field("part") == 1) >= 0.97


def test_a_new_topic_gets_links_within_itself():
    rng = np.random.default_rng(6)
    old, new = embeddings(rng, 18000, 96, 20), embeddings(rng, 2100, 96, 20) * 0.2 + embeddings(rng, 1, 96)
    with grapedb.open("db") as db:
        points = create(db, 96, "Cosine")
        for first, part in ((0, old), (18000, new[100:])):
            points.upsert(range(first, first + len(part)), part.astype("float32"))
            points.optimize()
        assert graph_of(points)["default_ef"] == 64 and recall_of(points, new[:100].astype("float32")) >= 0.97


def test_a_topic_that_is_too_tight_for_the_codes_is_found():
    rng = np.random.default_rng(3)
    old, new = embeddings(rng, 26000, 32), embeddings(rng, 220, 32) * 0.003 + embeddings(rng, 1, 32)
    with grapedb.open("db") as db:
        points = create(db, 32, "Cosine")
        points.upsert(range(26170), np.vstack([old, new[:170]]).astype("float32"))
        points.optimize()
        assert graph_of(points)["codes"] == "bytes" and recall_of(points, new[170:].astype("float32")) >= 0.95


def test_topics_with_few_distinct_codes_are_found():
    rng = np.random.default_rng(0)
    sizes = [1e-5, 3e-4, 5e-4, 1e-3, 2e-3, 5e-3]
    topics = [(embeddings(rng, 200, 32) * size + embeddings(rng, 1, 32)).astype("float32") for size in sizes]
    stored = np.vstack([embeddings(rng, 9000, 32), *(each[30:] for each in topics)]).astype("float32")
    with grapedb.open("db") as db:
        points = create(db, 32, "Euclid")
        points.upsert(range(len(stored)), stored)
        points.optimize()
        recalls = [recall_of(points, each[:30]) for each in topics]
        assert graph_of(points)["codes"] == "bytes" and min(recalls) >= 0.95, recalls


def test_groups_of_near_copies_need_neither_floats_nor_a_high_ef():
    rng = np.random.default_rng(10)
    vectors = embeddings(rng, 8200, 48)
    crowded = np.flatnonzero(rng.random(8200) < 0.3)
    vectors[crowded] = embeddings(rng, 20, 48)[crowded % 20] + embeddings(rng, len(crowded), 48) * 0.005
    queries = vectors[crowded[crowded >= 8000]].astype("float32")
    with grapedb.open("db") as db:
        points = create(db, 48, "Euclid")
        points.upsert(range(8000), vectors[:8000].astype("float32"))
        points.optimize()
        assert graph_of(points)["codes"] == "bytes" and graph_of(points)["default_ef"] == 64
        assert recall_of(points, queries, ef=20) >= 0.98


def test_the_nearest_group_of_near_copies_is_found_from_afar():
    rng = np.random.default_rng(1)
    vectors = rng.normal(size=(533, 200))
    stored = vectors[rng.integers(0, 333, 4000)] * (1 + rng.normal(size=(4000, 200)) / 1000)
    with grapedb.open("db") as db:
        for distance in ("Dot", "Manhattan"):
            points = create(db, 200, distance, distance)
            points.upsert(range(4000), stored.astype("float32"))
            points.optimize()
            assert graph_of(points)["codes"] == "floats" and graph_of(points)["method"] == "graph"
            assert recall_of(points, vectors[333:].astype("float32")) >= 0.99, distance
        check_shape(db, 7345)


def test_nodes_on_the_way_do_not_replace_results_of_an_unindexed_filter():
    rng = np.random.default_rng(12)
    vectors = embeddings(rng, 12200, 48, 24).astype("float32")
    with grapedb.open("db") as db:
        points = create(db, 48, "Euclid")
        points.upsert(range(12000), vectors[:12000], [{"n": i % 100} for i in range(12000)])
        points.optimize()
        for percent in (5, 7, 9):
            recall = recall_of(points, vectors[12000:12060], filter=grapedb.Field("n") < percent)
            assert recall >= 0.985, (percent, recall)


def test_a_single_search_equals_one_in_a_batch():
    rng = np.random.default_rng(11)
    vectors = (abs(embeddings(rng, 2010, 32)) * 200).round().astype("float32")
    with grapedb.open("db") as db:
        for datatype, distance in (("float32", "Dot"), ("float16", "Cosine"), ("uint8", "Euclid")):
            points = create(db, 32, distance, datatype, datatype)
            points.upsert([i if i % 3 else f"text {i}" for i in range(2000)], vectors[:2000],
                          [{"n": i, "other": 1} for i in range(2000)])
            points.optimize()
            points.delete(range(1, 300, 3))
            for query in vectors[2000:].tolist():
                threshold = points.search(query, limit=5)[-1].score
                for more in ({}, {"limit": 700}, {"with_payload": ["n"], "with_vector": True},
                             {"score_threshold": threshold}, {"params": {"hnsw_ef": 10}}, {"params": {"exact": True}}):
                    body = {"query": query, **more}
                    single = db.request({"query_points": {"collection_name": datatype, **body}})
                    batch = db.request({"query_batch_points": {"collection_name": datatype, "searches": [body]}})
                    assert [single] == batch and single["points"], more


def test_floats_are_used_only_while_they_are_needed_and_fit():
    rng = np.random.default_rng(9)
    vectors = embeddings(rng, 4000, 512).astype("float32")
    with grapedb.open("db") as db:
        points = create(db, 64, "Dot")
        points.upsert(range(3001), np.vstack([vectors[:3000, :64], vectors[3000, :64] * 1e4]))
        points.optimize()
        assert graph_of(points)["codes"] == "floats"
        points.delete([3000])
        points.upsert([3001], vectors[3001:3002, :64])
        points.optimize()
        assert graph_of(points)["codes"] == "bytes"
    vectors[:, 0] = rng.integers(0, 12, 4000) * 1000
    with grapedb.open("small", memory_bytes_max=64 << 20) as db:
        db.request({"create_collection": {"collection_name": "c", "optimizers_config": {"indexing_threshold": 1},
                                          "vectors": {"size": 512, "distance": "Euclid", "memory": "cold"}}})
        points = db.collection("c")
        for first in range(0, 3900, 300):
            points.upsert(range(first, first + 300), vectors[first:first + 300])
        points.optimize()
        assert points.info()["indexed_vectors_count"] == 3900 and recall_of(points, vectors[3900:]) >= 0.95


def test_users_of_a_recommender_need_not_resemble_its_items():
    rng = np.random.default_rng(7)
    lengths = rng.lognormal(0, 0.6, (20000, 1))
    items, users = embeddings(rng, 20000, 64, 16), embeddings(rng, 200, 64, 16)
    with grapedb.open("db") as db:
        for name, stored, queries in (("shifted", items + 0.3, users), ("negative", abs(items), -abs(users))):
            points = create(db, 64, "Dot", name)
            points.upsert(range(20000), (stored * lengths).astype("float32"))
            points.optimize()
            assert graph_of(points)["method"] == "graph"
            assert recall_of(points, queries.astype("float32")) >= 0.95, name


def test_a_collection_of_version_0_3_is_scanned_until_its_graph_is_rebuilt():
    shutil.unpack_archive(pathlib.Path(__file__).parents[1] / "integration/cli/old_databases/0.3.tar.xz", "old")
    queries = np.random.default_rng(8).uniform(0, 7, (20, 16)).astype("float32")
    with grapedb.open("old/closed/db", read_only=True) as db:
        points = db.collection("many")
        assert points.explain()["search"] == "scan" and recall_of(points, queries) == 1
    with grapedb.open("old/closed/db") as db:
        points, is_rebuilt = db.collection("many"), False
        while not is_rebuilt:  # by background work
            is_rebuilt = points.explain()["search"] == "graph"
            assert recall_of(points, queries) >= 0.95
        assert graph_of(points)["recall"] >= 0.98


def test_floats_work_with_all_datatypes():
    rng = np.random.default_rng(3)
    centres = rng.integers(0, 2, (8, 24)) * 250
    vectors = (centres[rng.integers(0, 8, 4100)] + rng.integers(0, 3, (4100, 24))).astype("float32")
    with grapedb.open("db") as db:
        for datatype in ("uint8", "float16"):
            for distance in ("Cosine", "Euclid"):
                points = create(db, 24, distance, datatype + distance, datatype)
                points.upsert(range(4000), vectors[:4000])
                points.optimize()
                assert graph_of(points)["codes"] == "floats"
                assert recall_of(points, vectors[4000:]) >= 0.95, (datatype, distance)


def test_users_choose_the_recall():
    rng = np.random.default_rng(4)
    vectors = embeddings(rng, 10300, 64, 24).astype("float32")
    queries = vectors[10000:]
    with grapedb.open("db") as db:
        points = create(db, 64, "Cosine", recall=0.8)
        points.upsert(range(10000), vectors[:10000])
        points.optimize()
    with grapedb.open("db") as db:
        points = db.collection("c")
        low = graph_of(points)
        assert points.info()["config"]["recall"] == 0.8 and 0.8 <= low["recall"] < 0.95
        assert abs(recall_of(points, queries) - low["recall"]) <= 0.04
        for wanted in (0.9, 0.97):
            assert wanted <= points.explain(recall=wanted)["recall"] < 1
            assert recall_of(points, queries, recall=wanted) >= wanted - 0.02
        assert points.explain(recall=1)["search"] == "scan"
        points.update(recall=0)
        assert "recall" not in points.info()["config"] and graph_of(points)["default_ef"] > low["default_ef"]
        for call in (lambda: points.update(recall=1.5), lambda: points.search(queries[0], recall=0),
                     lambda: points.search(queries[0], recall=0.9, ef=20),
                     lambda: db.create_collection("d", 2, recall=-1)):
            try:
                call()
            except grapedb.InvalidError as error:
                assert "recall" in str(error)
            else:
                raise AssertionError("accepted")


def test_health_warns_if_only_a_scan_reaches_the_recall():
    vectors = np.random.default_rng(5).normal(size=(6050, 256)).astype("float32")
    with grapedb.open("db") as db:
        points = create(db, 256, "Manhattan", recall=0.9999)
        points.upsert(range(6000), vectors[:6000])
        points.optimize()
        assert graph_of(points)["method"] == "scan" and recall_of(points, vectors[6000:]) == 1
        check = db.health()["checks"]["search"]
        assert check["level"] == "warning" and "collection 'c'" in check["message"]
        assert points.explain(ef=50)["search"] == "graph"
        points.update(recall=0.7)
        assert db.health()["checks"]["search"]["level"] == "healthy" and points.explain()["search"] == "graph"
