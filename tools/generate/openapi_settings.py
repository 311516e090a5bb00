"""Describes the settings of collections and payload indexes, and the members that the schema lists as `ignored`.

core/rest/qdrant_settings.cc checks them, and strict_mode.cc, quantization.cc and field_schema.cc in core/request/.
"""

from openapi_json import (COUNT, COUNT32, FLAG, NUMBER, OBJECT, POSITIVE, SHARE, TEXT, Json, about, array, by_name,
                          choice, closed, either, options, ref, words)

MEMORY = words("cached pinned cold")
ELEMENTS = words("float32 float16 uint8")
PERCENT = POSITIVE | {"maximum": 100}
NO_EFFECT = "has no effect"
PLACEMENT = {"always_ram": about(NO_EFFECT, FLAG), "memory": about(NO_EFFECT, MEMORY)}
INDEX_OPTIONS = {"memory": MEMORY, "on_disk": FLAG, "enable_hnsw": FLAG}
# The members of `params` in the description of a collection that can be changed.
LAYOUT = {
    "replication_factor": about("replicas of each shard in a cluster", COUNT32 | {"minimum": 1}),
    "write_consistency_factor": about(NO_EFFECT, COUNT32 | {"minimum": 1}),
    "read_fan_out_factor": about(NO_EFFECT, COUNT), "read_fan_out_delay_ms": about(NO_EFFECT, COUNT),
    "on_disk_payload": about(NO_EFFECT, FLAG), "payload": about(NO_EFFECT, options(memory=words("cached cold"))),
}

COMPONENTS: dict[str, Json] = {
    "Datatype": about("The types `turbo` store each element in about 4, 8 or 16 bits.",
                      words("float32 float16 uint8 turbo4 turbo8 turbo16 int8")),
    "HnswConfig": options(m=COUNT, ef_construct=COUNT | {"minimum": 4}, full_scan_threshold=COUNT,
                          max_indexing_threads=COUNT, payload_m=COUNT, on_disk=FLAG, memory=MEMORY,
                          inline_storage=FLAG),
    "OptimizersConfig": options(
        indexing_threshold=COUNT, deleted_threshold=SHARE, vacuum_min_vector_number=COUNT | {"minimum": 100},
        default_segment_number=COUNT, max_segment_size=POSITIVE, memmap_threshold=COUNT, flush_interval_sec=COUNT,
        max_optimization_threads=either(COUNT, words("auto")), prevent_unoptimized=FLAG),
    "WalConfig": options(wal_capacity_mb=POSITIVE, wal_segments_ahead=COUNT, wal_retain_closed=COUNT),
    "StrictMode": about("Limits for requests and for the size of a collection.", closed(
        **dict.fromkeys(("enabled", "unindexed_filtering_retrieve", "unindexed_filtering_update",
                         "search_allow_exact", "require_tenant_filter", "allow_snapshots"), FLAG),
        **dict.fromkeys(("max_query_limit", "max_timeout", "read_rate_limit", "write_rate_limit",
                         "changes_rate_limit", "max_points_count"), POSITIVE),
        **dict.fromkeys(("search_max_hnsw_ef", "search_max_batchsize", "filter_max_conditions", "condition_max_size",
                         "upsert_max_batchsize", "max_payload_index_count", "max_collection_vector_size_bytes",
                         "max_collection_payload_size_bytes", "max_query_offset"), COUNT),
        search_max_oversampling=NUMBER, max_resident_memory_percent=PERCENT, max_disk_usage_percent=PERCENT,
        multivector_config=by_name(closed(max_vectors=POSITIVE)), sparse_config=by_name(closed(max_length=POSITIVE)))),
    "Quantization": about("The codes that graphs compare instead of vectors.", choice(
        scalar=closed("type", type=words("int8"), quantile=SHARE | {"minimum": 0.5}, **PLACEMENT),
        binary=closed(encoding=words("one_bit one_and_half_bits two_bits"),
                      query_encoding=words("default binary scalar4bits scalar8bits"), **PLACEMENT),
        turbo=closed(bits=words("bits1 bits1_5 bits2 bits4 bits8"), **PLACEMENT),
        product=closed("compression", compression=words("x4 x8 x16 x32 x64"), **PLACEMENT))),
    "Placement": about("How values choose the shards of points in a cluster.", either(
        closed("by key bounds", by=words("range"), key=about("a payload field", TEXT),
               bounds=about("rising numbers or dates, where ranges begin", array(either(NUMBER, TEXT)))),
        closed("by sample", by=words("centroid"), using=about("the name of the vector", TEXT),
               sample=about("a collection with typical vectors", TEXT),
               recall=about("the share of the nearest points that the asked shards should have", SHARE),
               shards_max=about("the most regions that a search asks", POSITIVE)))),
    "FieldType": words("keyword integer float bool datetime uuid geo text"),
    "FieldSchema": either(ref("ValueIndex"), ref("TextIndex")),
    "ValueIndex": about("A payload index of whole values.", closed(
        "type", type=words("keyword integer float bool datetime uuid geo"),
        is_tenant=about("for `keyword` and `uuid`: the field identifies a tenant", FLAG),
        is_principal=about("for `integer`, `float` and `datetime`", FLAG),
        nested=about("an array that contains the field; `is_empty` then looks at each element", TEXT),
        lookup=about("for `integer`: supports `match`", FLAG), range=about("for `integer`: supports `range`", FLAG),
        prefix=about("for `keyword`: supports matches of prefixes", either(FLAG, OBJECT)), **INDEX_OPTIONS)),
    "TextIndex": about("A payload index of the words in texts.", closed(
        "type", type=words("text"), tokenizer=words("word whitespace prefix multilingual code"),
        language=about("selects the tokenizer, the stemmer and the stop words", TEXT),
        token_version=about("the version of the tokenizer's rules; missing: the latest", POSITIVE),
        lowercase=FLAG, ascii_folding=about("removes accents", FLAG), phrase_matching=about("supports `phrase`", FLAG),
        min_token_len=COUNT32, max_token_len=COUNT32,
        stopwords=about("a language, or languages and further words", either(TEXT, closed(
            languages=array(TEXT, "stopwords_max"), custom=array(TEXT, "stopwords_max")))),
        stemmer=closed("type", type=words("snowball none"), language=TEXT),
        scoring=about("supports the query `text`", either(FLAG, closed("type", type=words("bm25")))), **INDEX_OPTIONS)),
}

# The types of the fields with the attribute `as: "Object"` that cannot be any object.
OBJECTS: dict[str, Json] = {
    "hnsw_config": ref("HnswConfig"), "optimizers_config": ref("OptimizersConfig"), "wal_config": ref("WalConfig"),
    "strict_mode_config": ref("StrictMode"), "payload": ref("Payload"),
}

IGNORED: dict[str, Json] = LAYOUT | {
    "shard_number": about("shards of the collection in a cluster", COUNT32 | {"minimum": 1}),
    "sharding_method": words("auto custom"),
    "on_error": about("with `fail_query`, an invalid search has an `error` in its result, and the others still run",
                      words("fail_batch fail_query")),
    "params": about("new settings; missing: unchanged", options(**LAYOUT)),
    "hnsw_config": about("stored and returned for programs that expect it", ref("HnswConfig")),
    "index": about(NO_EFFECT, options(full_scan_threshold=COUNT, on_disk=FLAG, memory=MEMORY, datatype=ELEMENTS)),
    "datatype": about(NO_EFFECT, ELEMENTS),
    "exact": about("has no effect: counts are always exact", FLAG),
    "acorn": about(NO_EFFECT, options(enable=FLAG, max_selectivity=SHARE)),
}
