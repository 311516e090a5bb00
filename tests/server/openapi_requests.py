"""Valid requests for openapi_test.py, as method, URL and body. They use the collections of openapi_support.py."""

from openapi_support import DENSE

PLAIN, NAMED = "/collections/plain", "/collections/named"
PLACE = {"lon": 1, "lat": -1}
RING = {"points": [PLACE, {"lon": 5, "lat": -1}, {"lon": 5, "lat": -9}, PLACE]}
PAIR = {"positive": 1, "negative": [0, 1]}
ALL = {"with_payload": True, "with_vector": True}
TWO = [{"query": [1, 0], "using": "dense"}, {"query": 3, "using": "sparse", "limit": 2}]
GROUPS = {"group_by": "n", "group_size": 2, "with_lookup": {"collection": "named", "with_vectors": ["dense"]}}

CONDITIONS = [
    *({"key": "tag", "match": each} for each in ({"value": "tag1"}, {"any": ["a"]}, {"except": [1]}, {"prefix": "t"})),
    *({"key": "text", "match": {kind: "word"}} for kind in ("text", "text_any", "phrase", "substring")),
    *({"key": "text", "match": {kind: "wrod", "typos": True}} for kind in ("text", "text_any")),
    *({"key": "text", "match": {kind: "W", "ignore_case": True}}
      for kind in ("value", "prefix", "substring", "wildcard")),
    {"key": "text", "match": {"any": ["W"], "ignore_case": True}},
    {"key": "price", "range": {"gt": 0.5, "lte": None}}, {"key": "day", "range": {"lt": "2024-02-09T00:00:00Z"}},
    {"key": "at", "geo_radius": {"center": PLACE, "radius": 1e6}},
    {"key": "at", "geo_bounding_box": {"top_left": PLACE, "bottom_right": {"lon": 9, "lat": -9}}},
    {"key": "at", "geo_polygon": {"exterior": RING, "interiors": [RING]}},
    {"key": "rooms", "values_count": {"gte": 2}}, {"key": "n", "is_null": False}, {"is_empty": {"key": "x"}},
    {"is_null": {"key": "x"}}, {"has_id": [1, "a"]}, {"has_vector": ""}, {"slice": {"total": 2, "index": 1}},
    {"nested": {"key": "rooms", "filter": {"must": {"key": "size", "match": {"value": 1}}}}},
    {"min_should": {"conditions": ["n > 1"], "min_count": 1}}, "n < 5 and tag = 'tag1'",
]
FORMULA = {"sum": ["$score[1]", 1, "price", CONDITIONS[0], {"abs": "n"}, {"pow": {"base": 2, "exponent": 2}},
                   {"div": {"left": 1, "right": "n", "by_zero_default": 0}},
                   {"exp_decay": {"x": {"geo_distance": {"origin": PLACE, "to": "at"}}, "scale": 1000}},
                   {"lin_decay": {"x": {"datetime_key": "day"}, "target": {"datetime": "2024-02-01"}}}]}
QUERIES = [
    {}, {"query": None, "filter": None}, {"query": [[1, 2]], "using": "multi"},
    {"query": {"indices": [9], "values": [1]}, "using": "sparse", "params": {"idf": {"corpus": "n > 1"}}},
    {"query": {"text": {"query": "word", "scoring": {"bm25": {"k": 1, "b": 0.5}}}}, "using": "text"},
    {"query": {"order_by": {"key": "price", "direction": "desc", "start_from": 3}}}, {"query": {"sample": "random"}},
    {"query": 1, "using": "dense", "lookup_from": {"collection": "plain", "vector": ""}, "score_threshold": 0,
     "params": {"hnsw_ef": 8, "exact": False, "quantization": {"oversampling": 2}, "acorn": {"enable": True}}},
    *({"query": each, "using": "dense"} for each in (
        {"nearest": [1, 2], "mmr": {"diversity": 0.5, "candidates_limit": 10}}, {"context": [PAIR]},
        {"recommend": {"positive": [1], "negative": [[0, 1]], "strategy": "best_score"}},
        {"discover": {"target": 2, "context": PAIR}},
        {"ask": {"text": "word", "vector": [1, 2], "field": "text", "weight": 2, "typos": True}},
        {"relevance_feedback": {"target": 1, "feedback": [{"example": 2, "score": 1}, {"example": 3, "score": 0}],
                                "strategy": {"naive": {"a": 1, "b": 1, "c": 1}}}})),
    {"query": {"text": {"query": "wrod", "typos": True}}, "using": "text", "with_payload": True, "matches_key": "at"},
    {"query": 1, "using": "sparse", "params": {"max_sparse_dims": 1}},
    {"query": {"ask": {"text": "word", "model": "bm25", "options": {}, "field": "text"}}, "using": "sparse"},
    {"query": {"fusion": "rrf"}, "prefetch": [{"prefetch": TWO, **TWO[0]}, {}], "with_prefetch_scores": True},
    *({"query": each, "prefetch": TWO} for each in (
        {"fusion": "dbsf"}, {"dbsf": {"weights": [1, 2]}}, {"rrf": {"k": 2, "weights": [1, 2]}},
        {"formula": FORMULA, "defaults": {"price": 0}})),
]

SERVICES = [("GET", url, None) for url in (
    "/", "/healthz", "/livez", "/readyz", "/health", "/metrics?per_collection=true", "/issues", "/cluster",
    "/quotas", "/telemetry", "/telemetry?details_level=3", "/collections", f"{NAMED}/exists",
    f"{NAMED}/cluster", f"{NAMED}/shards", f"{NAMED}/optimizations?with=queued,idle_segments", NAMED)]

READS = [
    ("GET", f"{NAMED}/points/1?with_version=true", None),
    ("POST", f"{NAMED}/points?consistency=all&timeout=60", {"ids": [1, "a"], **ALL}),
    ("POST", f"{PLAIN}/points/scroll", {"limit": 2, "offset": 1, "with_payload": {"exclude": ["at"]}}),
    ("POST", f"{PLAIN}/points/scroll", {"order_by": "day", "with_payload": ["n"], "with_vectors": True}),
    *(("POST", f"{PLAIN}/points/count", {"filter": {"should": [each]}, "exact": True}) for each in CONDITIONS),
    *(("POST", f"{PLAIN}/facet/numbers", {"key": key, "interval": 0.5}) for key in ("tag", "n")),
    *(("POST", f"{PLAIN}/facet", {"key": key}) for key in ("tag", "n", "yes")),
    *(("POST", f"{NAMED}/points/query", {**each, **ALL}) for each in QUERIES),
    ("POST", f"{NAMED}/points/query/batch", {"searches": QUERIES}),
    ("POST", f"{PLAIN}/points/query/batch", {"searches": [{"query": 99}, {"query": [1]}, {}],
                                             "on_error": "fail_query"}),
    ("POST", f"{PLAIN}/points/query/groups", {"query": [1, 2], **GROUPS}),
    ("POST", f"{PLAIN}/points/pairs", {"limit": 1, "page_size": 1}),
    *(("POST", f"{PLAIN}/points/search/matrix/{form}", {"sample": 4}) for form in ("pairs", "offsets")),
    *(("POST", f"{PLAIN}/points/{route}", each)
      for kind, body in (("search", {"vector": {"name": "", "vector": [1, 2]}, **ALL}),
                         ("recommend", {"positive": [1], "limit": 3}), ("discover", {"target": 2, "context": [PAIR]}))
      for route, each in ((kind, body), (f"{kind}/batch", {"searches": [body]}), (f"{kind}/groups", body | GROUPS))
      if route != "discover/groups"),
    ("GET", PLAIN, None),
]

CHANGES = [
    ("PUT", "", "upsert", {"batch": {"ids": [30, "a"], "vectors": [[1, 2], [3, 4]], "payloads": [{"a": 1}, None]},
                           "update_mode": "insert_only"}),
    ("PUT", "/vectors", "update_vectors", {"points": [{"id": 1, "vector": [5, 6]}], "update_filter": "n = 1"}),
    ("POST", "/vectors/delete", "delete_vectors", {"points": [2], "vector": [""]}),
    ("POST", "/payload", "set_payload", {"points": [3], "payload": {"a": 1}, "key": "inner"}),
    ("PUT", "/payload", "overwrite_payload", {"filter": "n = 4", "payload": {"n": 4}}),
    ("POST", "/payload/delete", "delete_payload", {"points": [5], "keys": ["rooms[].size"]}),
    ("POST", "/payload/clear", "clear_payload", {"points": [6], "filter": None}),
    ("POST", "/delete", "delete", {"points": [7]}),
]
SETTINGS = {
    "hnsw_config": {"m": 8}, "optimizers_config": {"max_optimization_threads": "auto"}, "metadata": {"a": [1]},
    "quantization_config": {"scalar": {"type": "int8", "quantile": 0.9}}, "recall": 0.9, "vector_index": "graph",
    "strict_mode_config": {"enabled": False, "sparse_config": {"s": {"max_length": 5}}}, "ttl_field": "until",
    "small": True,
    "sparse_vectors": {"s": {"modifier": "none", "index": {"on_disk": True}}},
}
TEXT_INDEX = {"type": "text", "tokenizer": "code", "min_token_len": 2, "stopwords": "english", "on_disk": True,
              "stemmer": {"type": "snowball", "language": "german"}, "language": "en", "token_version": 1}

WRITES = [
    *((method, f"{PLAIN}/points{path}?wait=true&ordering=weak", body) for method, path, _, body in CHANGES),
    ("POST", f"{PLAIN}/points/batch", {"operations": [{name: body} for _, _, name, body in CHANGES]}),
    ("PUT", f"{PLAIN}/points/stream?batch=1", b'{"id": 40, "vector": [1, 2]}\n'),
    ("PUT", "/collections/new", {
        "vectors": {"v": {**DENSE, "on_disk": True, "datatype": "turbo4", "hnsw_config": {"m": 4}}},
        "wal_config": {"wal_capacity_mb": 1}, "on_disk_payload": False, "shard_number": 1, **SETTINGS}),
    ("PATCH", "/collections/new", {"vectors": {"v": {"memory": "pinned", "quantization_config": {"binary": {}}}},
                                   "params": {"read_fan_out_factor": 1}, **SETTINGS}),
    ("PUT", "/collections/new/vectors/w", {"dense": DENSE}),
    ("PUT", "/collections/new/index", {"field_name": "text", "field_schema": TEXT_INDEX}),
    ("GET", "/collections/new", None),
    ("DELETE", "/collections/new/vectors/w", None),
    ("DELETE", "/collections/new/index/text", None),
    ("POST", "/collections/aliases", {"actions": [{"create_alias": {"collection_name": "new", "alias_name": "a"}},
                                                  {"rename_alias": {"old_alias_name": "a", "new_alias_name": "b"}},
                                                  {"delete_alias": {"alias_name": "c"}}]}),
    ("GET", "/aliases", None),
    ("GET", "/collections/new/aliases", None),
    ("DELETE", "/collections/new", None),
]

ONLY_ON_ONE_SERVER = [
    ("PUT", "/collections/keyed", {"vectors": DENSE, "sharding_method": "custom"}),
    ("PUT", "/collections/keyed/shards", {"shard_key": 7, "shards_number": 2}),
    ("PUT", "/collections/keyed/points", {"points": [{"id": 1, "vector": [1, 2]}], "shard_key": 7}),
    ("POST", "/collections/keyed/points/scroll", {"shard_key": {"target": "a", "fallback": 7}}),
    ("GET", "/collections/keyed/cluster", None),
    ("POST", "/collections/keyed/shards/delete", {"shard_key": 7}),
    ("POST", f"{PLAIN}/changes", {"from_version": 1}),
    ("POST", f"{NAMED}/copy", {"new_name": "branch"}),
    ("POST", f"{NAMED}/rename", {"new_name": "other"}),
    ("POST", "/erase_deleted", None),
    ("DELETE", "/issues", None),
    ("PUT", "/quotas", {"enabled": True, "max_disk_usage_percent": 100, "release_margin_percent": 1}),
    ("GET", "/telemetry", None),
    ("GET", f"{PLAIN}/shards/0/snapshot", None),
]
