"""Sends the same random requests to a single server and to a cluster with five shards, and compares the replies."""

import json
import os
import random

from cluster_support import Cluster
from server_support import Server

SEED = int(os.environ.get("GRAPE_SEED", random.SystemRandom().randrange(1 << 32)))
RANDOM = random.Random(SEED)
IDS = [*range(150), *(f"00000000-0000-4000-8000-{i:012}" for i in range(30))]
CONFIG = {"vectors": {"near": {"size": 4, "distance": "Euclid"}, "dot": {"size": 4, "distance": "Dot"}},
          "sparse_vectors": {"words": {}}}
LOCAL = ("version", "operation_id", "commit")  # each shard counts these by itself


def dense():
    return [RANDOM.uniform(-1, 1) for _ in range(4)]


def sparse():
    return {"indices": RANDOM.sample(range(12), 3), "values": [RANDOM.uniform(0.1, 1) for _ in range(3)]}


def words():
    return " ".join(RANDOM.choices(["the", "a", "oak", "elm", "Porto", "Porte", "ports", "sport",
                                    *(f"x{i}" for i in range(30))], k=4))


def point(name):
    return {"id": name, "vector": {"near": dense(), "dot": dense(), "words": sparse()},
            "payload": {"n": RANDOM.randrange(20), "group": RANDOM.randrange(12), "tag": RANDOM.choice("abcdef"),
                        "text": words()}}


def some_filter():
    return RANDOM.choice([None, None, {"must": [{"key": "n", "range": {"gte": RANDOM.randrange(20)}}]},
                          {"must_not": [{"key": "tag", "match": {"value": RANDOM.choice("abcdef")}}]}])


def some_write():
    ids = RANDOM.sample(IDS, RANDOM.randrange(1, 30))
    return RANDOM.choice([
        ("PUT", "points", {"points": [point(each) for each in ids]}),
        ("PUT", "points", {"points": [point(each) for each in ids], "update_mode": "insert_only"}),
        ("PUT", "points", {"points": [*map(point, ids), {"id": 1, "vector": {"near": [1]}}]}),
        ("POST", "points/delete", {"points": ids[:5]}),
        ("POST", "points/payload", {"payload": {"n": RANDOM.randrange(20)}, "filter": {"must": [{"has_id": ids}]}}),
    ])


def some_search(depth=0):
    using = RANDOM.choice(["near", "dot"])

    def example():
        return RANDOM.choice([dense(), RANDOM.choice(IDS)])

    queries = [
        {"query": example(), "using": using},
        {"query": sparse(), "using": "words"},
        {"query": {"recommend": {"positive": [example()], "negative": [example()],
                                 "strategy": RANDOM.choice(["average_vector", "sum_scores"])}}, "using": using},
        {"query": {"discover": {"target": example(), "context": [{"positive": dense(), "negative": example()}]}},
         "using": using},
        {"query": {"nearest": dense(), "mmr": {"candidates_limit": 30}}, "using": using},
        {"query": RANDOM.choice(IDS), "using": using, "lookup_from": {"collection": "other"}},
    ]
    search = {**RANDOM.choice(queries), "filter": some_filter(), "limit": RANDOM.randrange(1, 25)}
    if depth < 2 and RANDOM.random() < 0.4:
        search["prefetch"] = [some_search(depth + 1) for _ in range(2)]
        if RANDOM.random() < 0.6:
            search.update(query={"fusion": RANDOM.choice(["rrf", "dbsf"])}, using=None, lookup_from=None)
    return search


def with_typos():
    text = words() + RANDOM.choice(["", " port", " sporto", " prote"])
    return {"matches_key": "found", **RANDOM.choice([
        {"query": {"text": {"query": text, "typos": True}}, "using": "text"},
        {"query": {"ask": {"text": text, "vector": dense(), "typos": True}}, "using": "dot"}])}


def some_read():
    shown = {"with_payload": RANDOM.choice([True, False, ["n"]]), "with_vector": RANDOM.choice([False, ["near"]])}
    page = {"filter": some_filter(), "limit": RANDOM.randrange(1, 40), **shown}
    order = {"key": "n", "direction": RANDOM.choice(["asc", "desc"])}
    return "POST", *RANDOM.choice([
        ("points", {"ids": RANDOM.choices(IDS, k=20), **shown}),
        ("points/scroll", {**page, "offset": RANDOM.choice([None, *IDS[::9]])}),
        ("points/scroll", {**page, "order_by": order}),
        ("points/count", {"filter": some_filter()}),
        ("facet", {"key": "group", "limit": 4, "filter": some_filter()}),
        ("points/query", {**page, "query": RANDOM.choice([None, {"order_by": order}]), "offset": RANDOM.randrange(5)}),
        *[("points/query", {**some_search(), **shown, "offset": RANDOM.randrange(3)})] * 4,
        ("points/query", {**page, "query": {"ask": {"text": words(), "vector": dense()}}, "offset": RANDOM.randrange(9),
                          "using": RANDOM.choice(["near", "dot"]), "score_threshold": RANDOM.choice([None, 0.5])}),
        ("points/query", {**page, **with_typos(), "with_payload": True}),
        ("points/query/groups", {**with_typos(), "group_by": "group", "limit": 3, "with_payload": ["text"]}),
        ("points/count", {"filter": {"must": {"key": "text", "match": RANDOM.choice([
            {"text": words()[1:], "typos": True}, {"wildcard": f"*{words()[-3:].upper()}", "ignore_case": True}])}}}),
        ("points/query/batch", {"searches": [some_search(), some_search()]}),
        ("points/query/groups", {"query": dense(), "using": "near", "group_by": "group", "limit": 4, **shown,
                                 "group_size": RANDOM.randrange(1, 20), "with_lookup": "other"}),
        ("points/pairs", {"limit": 2, "using": "near", "filter": some_filter(), "page_size": 5,
                          "other": RANDOM.choice([None, "c"])}),
        ("points/search/matrix/pairs", {"sample": 500, "limit": 2, "using": "near", "filter": some_filter()}),
    ])


def is_same(first, second):
    if isinstance(first, dict) and isinstance(second, dict):
        return all(is_same(first.get(name), second.get(name)) for name in (first.keys() | second.keys()) - {*LOCAL})
    if isinstance(first, list) and isinstance(second, list):
        return len(first) == len(second) and all(map(is_same, first, second))
    if isinstance(first, float) and isinstance(second, float):
        return abs(first - second) < 1e-4
    return first == second


def five_shards_answer_like_one_database(folder):
    print(f"GRAPE_SEED={SEED}")
    with Server(folder) as single, Cluster(folder) as cluster:
        def compare(method, path, body, name="alias"):
            expected, got = (each.send(method, f"/collections/{name}/{path}".rstrip("/"), body)
                             for each in (single, cluster.any()))
            results = (json.loads(each.body).get("result") for each in (expected, got))
            assert expected.status == got.status and is_same(*results), (path, body, expected.body, got.body)
            return got.status == 200

        for name in ("c", "other"):
            assert single.send("PUT", f"/collections/{name}", CONFIG).result
            cluster.create(name, shard_number=5, **CONFIG)
            assert compare("PUT", "points", {"points": [point(each) for each in IDS[3:]]}, name)
        assert compare("POST", "", {"actions": [{"create_alias": {"collection_name": "c", "alias_name": "alias"}}]},
                       "aliases")
        assert compare("PUT", "index", {"field_name": "n", "field_schema": "integer"})
        assert compare("PUT", "index", {"field_name": "text", "field_schema": "text"})
        assert compare("POST", "points/query", {"query": {"ask": {"text": words(), "vector": dense()}}, "using": "dot"})
        succeeded = sum(compare(*(some_write() if RANDOM.random() < 0.2 else some_read())) for _ in range(600))
        assert succeeded > 400
        info = cluster.any().send("GET", "/collections/c").result
        assert info["points_count"] == single.count() == info["payload_schema"]["n"]["points"]
        assert (info["config"]["params"]["shard_number"], info["config"]["params"]["replication_factor"]) == (5, 3)
        cluster.check_agreement()


def shards_merge_numbers_and_uuids_by_value(folder):
    values = [-1, 0.5, 2, 2.0, 2**53 + 1, -2**62 - 1, 2**64 - 1, 2**64 - 2, 1e30, IDS[-1], IDS[-1].replace("-", "")]
    points = [{"id": i, "vector": [i], "payload": {"v": each}} for i, each in enumerate(values * 2)]
    config = {"vectors": {"size": 1, "distance": "Dot"}}
    with Server(folder) as single, Cluster(folder) as cluster:
        assert single.send("PUT", "/collections/c", config).result
        cluster.create("c", shard_number=5, **config)
        for method, path, body in [
                ("PUT", "points", {"points": points}),
                ("PUT", "index", {"field_name": "v", "field_schema": "float"}),
                ("POST", "points/delete", {"filter": {"must": {"key": "v", "range": {"gt": 2**64 - 2, "lt": 1e20}}}}),
                ("POST", "points/scroll", {"order_by": "v", "limit": 50}),
                ("POST", "points/query", {"query": {"order_by": {"key": "v", "direction": "desc"}}, "limit": 50}),
                ("POST", "facet", {"key": "v"}),
                ("POST", "points/query/groups", {"query": [1], "group_by": "v"})]:
            expected, got = (each.send(method, f"/collections/c/{path}", body).result
                             for each in (single, cluster.any()))
            assert is_same(expected, got), (path, expected, got)
        assert single.count() == len(points) - 2


def a_batch_must_stay_within_one_shard(folder):
    with Cluster(folder) as cluster:
        cluster.create(shard_number=5)

        def batch(ids):
            operations = [{"upsert": {"points": [{"id": each, "vector": [1, 1]}]}} for each in ids]
            return cluster.any().send("POST", "/collections/c/points/batch", {"operations": operations})

        refused = batch(range(20))
        assert refused.status == 412 and b"Cross-shard" in refused.body and not cluster.ids(), refused
        assert batch([7, 7]).result and cluster.ids() == {7}


def strict_mode_and_telemetry(folder):
    with Cluster(folder) as cluster:
        cluster[1].fill()
        limits = {"strict_mode_config": {"enabled": True, "upsert_max_batchsize": 1, "max_query_limit": 2}}
        assert cluster[2].send("PATCH", "/collections/c", limits).result
        points = [{"id": each, "vector": [1, 1]} for each in (8, 9)]
        assert cluster[3].send("PUT", "/collections/c/points", {"points": points}).status == 400
        assert cluster[3].send("POST", "/collections/c/points/query", {"limit": 3}).status == 400
        assert cluster[1].count() == 3
        telemetry = cluster[1].send("GET", "/telemetry?details_level=3").result
        assert telemetry["cluster"]["enabled"] and "shards" not in telemetry["collections"]["collections"][0]
        metrics = cluster[1].send("GET", "/metrics").body
        assert b"grape_writable" not in metrics and b"grape_commits_total" not in metrics


def errors_and_cached_results_pass_between_nodes(folder):
    with Cluster(folder) as cluster:
        cluster.create(shard_number=3, replication_factor=1)
        points = [{"id": each, "vector": [each, 1]} for each in range(30)]
        assert cluster[1].send("PUT", "/collections/c/points", {"points": points}).result
        assert cluster[2].send("PATCH", "/collections/c", {"result_cache_bytes": 100_000}).result

        def search(node, query):
            return cluster[node].send("POST", "/collections/c/points/query", {"query": query, "limit": 1})

        for node in (1, 2, 3):  # Qdrant's words need the reason and its arguments.
            assert b"Vector dimension error: expected dim: 2, got 1" in search(node, [1]).body
            assert search(node, [1, 0]).result["points"][0]["id"] == 29
        assert sum(each.metric("grape_result_cache_hits_total") for each in cluster.nodes.values()) == 6
        assert cluster[1].send("POST", "/collections/c/points/delete", {"points": [29]}).result
        assert search(2, [1, 0]).result["points"][0]["id"] == 28


def strict_mode_applies_to_the_request_and_not_to_its_parts(folder):
    limits = {"enabled": True, "max_query_limit": 6, "condition_max_size": 1, "search_max_batchsize": 2}
    near = {"query": dense(), "using": "near", "limit": 5}
    fusion = {"prefetch": [near, near], "query": {"fusion": "rrf"}}
    groups = {**near, "group_by": "group", "limit": 2}
    reads = [(200, "facet", {"key": "group", "limit": 6}), (400, "facet", {"key": "group", "limit": 7}),
             (200, "points/query", {**near, "offset": 5}), (200, "points/query", {**near, "prefetch": near}),
             (200, "points/query", {**fusion, "limit": 6}), (400, "points/query", {**fusion, "limit": 7}),
             (200, "points/query/groups", {**groups, "group_size": 3}),
             (400, "points/query/groups", {**groups, "group_size": 4}),
             (200, "points/query/batch", {"searches": [near] * 2}),
             (400, "points/query/batch", {"searches": [near] * 3}),
             (400, "points/search/matrix/pairs", {"sample": 4, "limit": 2, "using": "near"}),
             (400, "points", {"ids": IDS[:7]})]
    with Cluster(folder, 1) as cluster:
        cluster.create(shard_number=5, strict_mode_config=limits, **CONFIG)
        node = cluster[1]
        assert node.send("PUT", "/collections/c/points", {"points": [point(each) for each in IDS]}).result
        alias = {"create_alias": {"collection_name": "c", "alias_name": "alias"}}
        assert node.send("POST", "/collections/aliases", {"actions": [alias]}).result
        replies = [(*each, node.send("POST", f"/collections/alias/{each[1]}", each[2])) for each in reads]
        wrong = [each for each in replies if each[0] != each[3].status]
        assert not wrong, wrong


def nested(depth, wrap, value):
    return value if depth == 0 else wrap(nested(depth - 1, wrap, value))


def unusual_writes_have_the_same_effect_through_the_log(folder):
    config = {"vectors": {"half": {"size": 2, "distance": "Dot", "datatype": "float16"},
                          "many": {"size": 2, "distance": "Dot", "multivector_config": {"comparator": "max_sim"}}},
              "sparse_vectors": {"words": {}}}
    vectors = [{"half": [0.1, 6e4]}, {"half": []}, {"half": [1e9, 1]}, {"half": [[1, 2]]}, {"many": []}, {"many": [[]]},
               {"many": [[], []]}, {"many": [[1, 2], [3, 4]]}, {"words": {"indices": [], "values": []}},
               {"words": {"text": "a b", "model": "qdrant/bm25"}}, {}, []]
    values = [1.0, -0.0, 1e300, 5e-324, 2**64 - 1, -2**63, "\0\U0001f347", {"": None},
              *(nested(depth, lambda inner: [inner], 1) for depth in (55, 56))]
    keys = ['""', '"a.b"."[]"', "a[]", "a[18446744073709551615]", "\u00e4", ".".join("a" * 55), ".".join("a" * 56)]
    is_one = {"must": [{"has_id": [1]}]}
    filters = [{}, {"should": []}, {"min_should": {"conditions": [], "min_count": 1}},
               nested(29, lambda inner: {"must": inner}, is_one), {"must": {"nested": {"key": "a", "filter": {}}}}]
    writes = [("PUT", "points", {"points": [{"id": i, "vector": each}]}) for i, each in enumerate([{}, {}, *vectors])]
    writes += [("POST", "points/payload", {"points": [1], "payload": {f"v{i}": each}}) for i, each in enumerate(values)]
    writes += [("POST", "points/payload", {"points": [0], "payload": {"k": 1}, "key": each}) for each in keys]
    writes += [("POST", "points/payload", {"filter": each, "payload": {f"f{i}": 1}}) for i, each in enumerate(filters)]
    writes += [("PUT", "index", {"field_name": each, "field_schema": "integer"}) for each in keys]
    with Server(folder) as single, Cluster(folder, 1) as cluster:
        both = (single, cluster[1])
        for method, path, body in [("PUT", "", config), *writes]:
            expected, got = (each.send(method, f"/collections/c/{path}".rstrip("/"), body) for each in both)
            assert expected.status == got.status, (body, expected, got)
        everything = {"limit": 100, "with_vector": True}
        expected, got = (each.send("POST", "/collections/c/points/scroll", everything).result for each in both)
        assert len(got["points"]) > 6
        for name in ("id", "vector", "payload"):  # as text, because 1 == 1.0
            assert repr([each[name] for each in expected["points"]]) == repr([each[name] for each in got["points"]])
