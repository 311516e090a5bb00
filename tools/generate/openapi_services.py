"""Describes the routes of kMoreRoutes (core/rest/routes.cc) that run no operation, by their names there."""

from dataclasses import dataclass, field

from openapi_json import (COUNT, FLAG, NUMBER, OBJECT, POSITIVE, TEXT, Json, about, array, by_name, choice, either,
                          nullable, options, record, ref, words)
from openapi_results import success
from openapi_settings import PERCENT

JSON = "application/json"
FILE = {"type": "string", "format": "binary"}


@dataclass(frozen=True)
class Service:
    summary: str
    reply: Json  # the body with status 200
    reply_type: str = JSON
    body: Json | None = None
    body_type: str = JSON
    parameters: str = ""
    others: dict[int, Json] = field(default_factory=dict)  # responses with other statuses


def response(text: str, schema: Json, media_type: str = JSON) -> Json:
    return {"description": text, "content": {media_type: {"schema": schema}}}


def counts(names: str) -> dict[str, Json]:
    return dict.fromkeys(names.split(), COUNT)


TRUE = success(FLAG)
LEVEL = words("healthy warning critical")
MOVE = options("shard_id from_peer_id to_peer_id", **counts("shard_id from_peer_id to_peer_id"))
OLD_KEY = options("shard_key", shard_key=ref("ShardKey"))
NEW_KEY = options("shard_key", shard_key=ref("ShardKey"), shards_number=POSITIVE, replication_factor=POSITIVE,
                  placement=about("the nodes to choose from", array(COUNT)), initial_state=words("Active Partial"))
SEGMENTS = array(record(uuid=TEXT, points_count=COUNT))
SNAPSHOT = ref("Snapshot")
ACCEPTED = {202: response("With `wait=false`: the work has begun. A failure is only logged.",
                          record(status=words("accepted"), time=NUMBER))}

COMPONENTS: dict[str, Json] = {
    "Snapshot": record("checksum", name=TEXT, creation_time=about("in UTC, without a zone", TEXT),
                       size=about("in bytes", COUNT), checksum=about("SHA-256", TEXT)),
    "Health": record(
        level=about("the worst level of all checks", LEVEL), state=TEXT,
        checks=by_name(record(level=LEVEL, message=TEXT)),
        latency_bounds_us=about("upper bounds of the buckets in `counts`", array(COUNT)),
        latencies=about("by kind of call", by_name(record(**counts("calls total_us"), counts=array(COUNT))))),
    "Telemetry": record(
        "search_pool", id=TEXT, app=record("features", name=TEXT, version=TEXT, startup=TEXT, features=by_name(FLAG)),
        collections=record("collections", number_of_collections=COUNT,
                           collections=about("their members depend on `details_level`", array(OBJECT))),
        cluster=record(enabled=FLAG), requests=about("counts and durations by API, route and status", OBJECT),
        search_pool=record(mode=TEXT, **counts("high_cpu_threads high_io_threads")),
        quota=record(config=ref("Quotas"), exceeded=by_name(FLAG))),
    "Cluster": either(record(status=words("disabled")), record(
        status=words("enabled"), peer_id=about("the id of this node", COUNT),
        peers=about("the nodes by their ids", by_name(record(
            uri=TEXT, state=words("up silent unreachable leaving"), zone=TEXT, is_gateway=FLAG,
            room_bytes=about("the most that one write may take on this node", COUNT),
            **counts("replicas leaders points bytes format cpu_percent memory_percent")))),
        format=about("what all nodes can read", COUNT),
        raft_info=about("of the metadata group", record(
            **counts("term commit pending_operations"), leader=nullable(COUNT), role=words("Leader Follower"),
            is_voter=FLAG)),
        consensus_thread_status=record(consensus_thread_status=TEXT, last_update=TEXT), message_send_failures=OBJECT,
        shards=record(**counts("all moving without_leader degraded diverged stalled under_replicated")))),
    "Optimizations": record(
        "queued idle_segments completed",
        summary=record(**counts("queued_optimizations queued_segments queued_points idle_segments")),
        running=array(record(uuid=TEXT, optimizer=TEXT, status=TEXT, segments=SEGMENTS,
                             progress=record(name=TEXT, **counts("done total")))),
        queued=array(record(optimizer=TEXT, segments=SEGMENTS)), idle_segments=SEGMENTS,
        completed=about("always empty; missing once the collection has an index", array(OBJECT))),
    "Quotas": about("Limits at which the server refuses writes that add data.", options(
        enabled=FLAG, max_resident_memory_percent=PERCENT, max_disk_usage_percent=PERCENT,
        release_margin_percent=about("how far the usage must then fall; missing: 5", COUNT | {"maximum": 100}))),
}

SERVICES = {
    "root": Service("Returns the version of Qdrant's API that the server implements.",
                    record(title=TEXT, version=TEXT, commit=TEXT)),
    "openapi": Service("Returns this document.", OBJECT),
    "healthz": Service("Succeeds while the server runs.", TEXT, "text/plain"),
    "livez": Service("Succeeds while the server runs.", TEXT, "text/plain"),
    "readyz": Service("Succeeds if the server can answer requests.", TEXT, "text/plain",
                      others={503: response("The node is cut off, or is catching up.", TEXT, "text/plain")}),
    "health": Service("Returns the health report.", success(ref("Health")), others={503: response(
        "A check is critical, or the server is busy.", either(success(ref("Health")), ref("Error")))}),
    "telemetry": Service("Returns statistics of the server and its collections.", success(ref("Telemetry")),
                         parameters="details_level anonymize"),
    "metrics": Service("Returns metrics for Prometheus.", TEXT, "text/plain", parameters="per_collection"),
    "get_issues": Service("Returns an empty list, for Qdrant's clients.", success(record(issues=array(OBJECT)))),
    "clear_issues": Service("Has no effect.", TRUE),
    "get_quotas": Service("Returns the quotas of the server and the current usage.", success(record(
        config=ref("Quotas"),
        usage=record(resident_memory_percent=nullable(COUNT), disk_usage_percent=nullable(COUNT))))),
    "update_quotas": Service("Replaces the quotas of a single server.", TRUE, body=ref("Quotas")),
    "get_optimizations": Service("Returns the state of the work on indexes.", success(ref("Optimizations")),
                                 parameters="with"),

    "cluster_status": Service("Returns the nodes of the cluster and the state of its shards.", success(ref("Cluster"))),
    "remove_peer": Service("Moves all replicas away from a node, and then removes it.", TRUE,
                           others={405: {"$ref": "#/components/responses/405"}}),
    "update_collection_cluster": Service("Changes the replicas, shards or shard keys.", TRUE, body=choice(
        create_sharding_key=NEW_KEY, drop_sharding_key=OLD_KEY, abort_resharding=OBJECT,
        start_resharding=options("direction", direction=words("up"), shard_key=ref("ShardKey")),
        move_shard=MOVE, replicate_shard=MOVE, drop_replica=options("shard_id peer_id", **counts("shard_id peer_id")),
        abort_transfer=options("shard_id", shard_id=COUNT), restart_transfer=MOVE,
        replicate_points=options("from_shard_key to_shard_key", from_shard_key=ref("ShardKey"),
                                 to_shard_key=ref("ShardKey"), filter=ref("Filter")))),
    "create_shard_key": Service("Creates a shard key.", TRUE, body=NEW_KEY),
    "delete_shard_key": Service("Deletes a shard key with its points.", TRUE, body=OLD_KEY),

    "stream_points": Service(
        "Upserts any number of points, in batches.",
        success(record(operation_id=COUNT, status=words("completed"), points=COUNT)),
        body=about("Each line is a point.", ref("PointInput")), body_type="application/x-ndjson",
        parameters="batch shard_key"),
    "stream_changes": Service(
        "Sends the change feed of a collection until the client leaves.",
        about("The data of an event is a reply of `get_changes`. The event `end` has an `Error`.", TEXT),
        "text/event-stream", parameters="from_version position last-event-id"),

    "list_full_snapshots": Service("Lists the snapshots of the database.", success(array(SNAPSHOT))),
    "create_full_snapshot": Service("Creates a snapshot of the database.", success(SNAPSHOT),
                                    parameters="wait", others=ACCEPTED),
    "get_full_snapshot": Service("Downloads a snapshot of the database.", FILE, "application/octet-stream"),
    "delete_full_snapshot": Service("Deletes a snapshot of the database.", TRUE, parameters="wait", others=ACCEPTED),
    "list_snapshots": Service("Lists snapshots.", success(array(SNAPSHOT))),
    "create_snapshot": Service("Creates a snapshot.", success(SNAPSHOT), parameters="wait", others=ACCEPTED),
    "get_snapshot": Service("Downloads a snapshot.", FILE, "application/octet-stream"),
    "delete_snapshot": Service("Deletes a snapshot.", TRUE, parameters="wait", others=ACCEPTED),
    "stream_snapshot": Service("Sends a new snapshot without keeping it.", FILE, "application/octet-stream"),
    "recover_from_snapshot": Service(
        "Restores a collection from a snapshot of this server or from a URL.", TRUE, body=options(
            "location", checksum=about("the SHA-256 of the file", TEXT), api_key=about("for the URL", TEXT),
            location=about("`file:///NAME.snapshot`, or a URL if `service.enable_snapshot_url_recovery` is set", TEXT)),
        parameters="wait from_collection replace", others=ACCEPTED),
    "recover_from_uploaded_snapshot": Service(
        "Restores a collection from an uploaded snapshot.", TRUE, body=record(snapshot=FILE),
        body_type="multipart/form-data", parameters="checksum from_collection replace"),
}
