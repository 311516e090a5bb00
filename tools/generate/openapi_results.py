"""Describes the parts of replies whose JSON is written by hand, in core/reply/ and core/rest/."""

from collections.abc import Callable

from openapi_json import (COUNT, FLAG, INTEGER, NUMBER, OBJECT, SHARE, TEXT, Json, about, array, either,
                          nullable, record, ref, words)
from openapi_settings import IGNORED, LAYOUT
from openapi_values import TYPES as REQUEST_TYPES

HITS = array(ref("Hit"))
POINT = {
    "id": ref("PointId"), "version": about("changes with each write of the point", COUNT), "payload": ref("Payload"),
    "vector": ref("Vectors"), "order_value": about("the value of the field of `order_by`", NUMBER),
    "shard_key": ref("ShardKey"),
}
OPTIONAL = "payload vector order_value shard_key"
PREFETCH_SCORES = about("with `with_prefetch_scores`: an element for each prefetch; null if it did not find the point",
                        array(nullable(ref("PrefetchScore"))))
COMMIT = {
    "status": words("completed acknowledged"), "durability": words("full group none"),
    "commit": about("the number of the commit in the database", COUNT),
    "repeated": about("an earlier request made this write", FLAG),
    "points": about("number of points written or deleted", COUNT),
}
OPERATION_ID = about("the version of the changed points; null if there are none", nullable(COUNT))
# The operations whose result is a boolean. Their reply has the commit in the member `grape`.
WITH_BOOLEAN = ("create_collection", "update_collection", "delete_collection", "rename_collection", "copy_collection",
                "update_aliases", "erase_deleted")

COMPONENTS: dict[str, Json] = {
    "Point": record(f"version {OPTIONAL}", **POINT),
    "Hit": about("A point that a search found.",
                 record(f"prefetch {OPTIONAL}", **POINT, score=NUMBER, prefetch=PREFETCH_SCORES)),
    "PrefetchScore": record("prefetch", score=about("null if the prefetch has no scores", nullable(NUMBER)),
                            prefetch=PREFETCH_SCORES),
    "Commit": record("durability commit repeated points", **COMMIT),
    "WriteReply": record("durability commit repeated points", operation_id=OPERATION_ID, **COMMIT),
    "CollectionNames": record(collections=about("sorted", array(record(name=TEXT)))),
    "FieldInfo": about("A payload index.", record(
        "params automatic", data_type=ref("FieldType"),
        params=about("missing if all options have their defaults", ref("FieldSchema")),
        points=about("number of points with a value in the index", COUNT),
        automatic=about("created by the database because filters needed it", FLAG))),
    "CollectionParams": record(
        "sparse_vectors sharding_method read_fan_out_factor read_fan_out_delay_ms payload",
        vectors=REQUEST_TYPES["[VectorParams]"], sparse_vectors=REQUEST_TYPES["[SparseVectorParams]"],
        shard_number=IGNORED["shard_number"], sharding_method=IGNORED["sharding_method"], **LAYOUT),
    "ShardReplica": about("Only `shard_id`, `state` and `points_count` exist on a single server.", record(
        "shard_key region peer_id replica_id is_leader is_stalled applied_index measured_index", shard_id=COUNT,
        shard_key=ref("ShardKey"), region=about("with a `placement`: the range or part of the space", COUNT),
        state=words("Active Partial Dead"), points_count=COUNT, peer_id=COUNT, replica_id=COUNT, is_leader=FLAG,
        is_stalled=FLAG, applied_index=COUNT,
        measured_index=about("the entry after which the points were counted and compared", COUNT))),
}

# The types of fields in replies, by the attribute `as` or the name of the table.
TYPES: dict[str, Json] = {
    "Point": ref("Point"), "Points": array(ref("Point")), "Hits": HITS, "PointId": ref("PointId"),
    "Scalar": either(TEXT, INTEGER, FLAG), "CollectionConfig": ref("CollectionSettings"),
    "Aliases": array(record(alias_name=TEXT, collection_name=TEXT)), "Number": NUMBER,
}
# The members that the functions in comments `JSON:` write. A function without a name before it may write none.
FUNCTIONS: dict[str, dict[str, Json]] = {
    "write_optimizer_status": {"optimizer_status": either(words("ok"), record(error=TEXT))},
    "write_history_hash": {"history_hash": about("checksum of all changes, in 16 hexadecimal digits", TEXT)},
    "write_hit_rate": {"hit_rate": SHARE},
}
# The optional members that REST adds to tables.
ADDED: dict[str, dict[str, Json]] = {
    "QueryReply": {"error": about("in a batch with `on_error`: why this search failed", record(
        "point_id", code=words("bad_request not_found point_not_found"), message=TEXT, point_id=ref("PointId")))},
    "CollectionInfo": {"warnings": about("settings that are not applied", array(record(message=TEXT))),
                       "update_queue": record(length=about("always 0", COUNT))},
}

# The result for each ResultForm (core/rest/result_form.h), given that of the operation.
FORMS: dict[str, Callable[[Json], Json]] = {
    "unchanged": lambda result: result,
    "collection": lambda result: result,
    "repeated": array,
    "first": lambda _: ref("Point"),
    "points": lambda _: HITS,
    "points_of_each": lambda _: array(HITS),
    "offsets": lambda _: about("Pair i consists of `ids[offsets_row[i]]` and `ids[offsets_col[i]]`.", record(
        offsets_row=array(COUNT), offsets_col=array(COUNT), scores=array(NUMBER), ids=array(ref("PointId")))),
    "shards": lambda _: record(
        "resharding_operations arbiters placement",
        peer_id=COUNT, shard_count=COUNT, local_shards=array(ref("ShardReplica")),
        remote_shards=array(ref("ShardReplica")),
        shard_transfers=array(record(**{"shard_id": COUNT, "from": COUNT, "to": COUNT,
                                        "sync": about("the source keeps its replica", FLAG)})),
        resharding_operations=array(record("shard_key region", uuid=TEXT, direction=words("up"), shard_id=COUNT,
                                           peer_id=COUNT, shard_key=ref("ShardKey"), region=COUNT)),
        arbiters=array(record(shard_id=COUNT, peer_id=COUNT)),
        placement=record("key bounds using searches", by=words("range centroid"), key=TEXT,
                         bounds=array(either(NUMBER, TEXT)), using=TEXT,
                         searches=array(record(limit=COUNT, recall=NUMBER, regions=NUMBER)))),
    "shard_keys": lambda _: record("shard_keys", shard_keys=array(record(key=ref("ShardKey")))),
}


def collection_settings(given: dict[str, Json]) -> Json:
    """The settings in the description of a collection. `given` has the members of the table CollectionConfig."""
    members = {name.replace("optimizers", "optimizer"): schema for name, schema in given.items()
               if name not in COMPONENTS["CollectionParams"]["properties"]}
    members |= {"quantization_config": nullable(members["quantization_config"]), "metadata": OBJECT}
    optional = set(members) - {"hnsw_config", "optimizer_config", "wal_config", "metadata"}
    return record(" ".join(optional), params=ref("CollectionParams"), **members)


def success(result: Json, **others: Json) -> Json:
    """The body of a reply with status 200. `others` are optional members."""
    return record(" ".join(others), result=result, status=words("ok"), time=about("in seconds", NUMBER), **others)
