"""Describes what routes share: parameters in URLs and headers, errors and keys."""

from openapi_json import (COUNT, FLAG, NUMBER, POSITIVE, TEXT, Json, about, either, record, ref, words)
from openapi_values import NAME, PATH, VECTOR_NAME

# By place: the description and the type. core/rest/parameters.cc checks those of the query.
PLACES: dict[str, dict[str, tuple[str, Json]]] = {
    "path": {
        "collection_name": ("the name of the collection; most routes also accept an alias", NAME),
        "vector_name": ("the name of the vector", VECTOR_NAME | {"minLength": 1}),
        "field_name": ("the payload field", PATH),
        "id": ("the id of the point; digits are a numeric id", TEXT | {"minLength": 1}),
        "snapshot_name": ("the name of the snapshot", TEXT | {"minLength": 1}),
        "shard_id": ("a single server has only the shard 0", COUNT),
        "peer_id": ("the id of the node", COUNT),
    },
    "query": {
        "timeout": ("seconds after which a read fails, or a write in a cluster", POSITIVE),
        "wait": ("with `false`, routes of snapshots reply at once with status 202; writes always wait", FLAG),
        "ordering": ("has no effect", words("weak medium strong")),
        "consistency": ("has no effect; see the header `x-grape-consistency`",
                        either(POSITIVE, words("majority quorum all"))),
        "with_version": ("return the `version` of each point", FLAG),
        "details_level": ("from 1 on, also describe each collection", COUNT),
        "anonymize": ("leave out the collections", FLAG),
        "per_collection": ("report the durations of requests by collection", FLAG),
        "with": ("further lists, with commas between them: `queued`, `idle_segments`", TEXT),
        "batch": ("maximum number of points that are written atomically", POSITIVE),
        "shard_key": ("the shard key of the points, as JSON or as plain text", TEXT),
        "from_version": ("the version of the first commit; missing: that of the next commit", POSITIVE),
        "position": ("`position` of an earlier reply, to continue after it", TEXT),
        "checksum": ("the SHA-256 of the file", TEXT | {"pattern": "^[0-9a-fA-F]{64}$"}),
        "from_collection": ("the collection to take from a full snapshot; missing: that with the same name", TEXT),
        "replace": ("false: fail if the collection exists", {"type": "boolean"}),
    },
    "header": {
        "last-event-id": ("the id of the last event that the client received; overrides `position`", TEXT),
        "x-grape-consistency": ("in a cluster: which writes a read sees", words("linearizable session eventual")),
        "x-grape-acknowledge": ("in a cluster: when a write is acknowledged", words("quorum all async")),
        "x-grape-session": ("in a cluster, with the consistency `session`: this header of the last response", TEXT),
    },
}
PARAMETERS: dict[str, Json] = {
    name: {"name": name, "in": place, "description": text, "schema": schema} | (
        {"required": True} if place == "path" else {})
    for place, parameters in PLACES.items() for name, (text, schema) in parameters.items()}
# Members of requests that REST takes from the URL.
IN_URL = ("timeout", "wait", "ordering", "consistency")

ERRORS = {
    400: "The request is invalid or too large.",
    401: "The key or the token is missing or invalid.",
    403: "The key, the token or a setting does not allow this.",
    404: "A collection, a point or another object does not exist.",
    405: "The server is not a node of a cluster.",
    408: "The request has timed out.",
    409: "The object already exists, or a point has another version than `if_version`.",
    412: "The operation is not possible across several shards.",
    415: "The server does not support the `content-encoding`.",
    422: "A value is out of range.",
    429: "A rate limit of strict mode is exceeded. The header `retry-after` says how many seconds to wait.",
    500: "An internal error. In a cluster, a write may still be applied.",
    501: "Grape does not support the feature.",
    503: "The server is busy, or a shard is unavailable. Repeat the request later.",
    507: "There is not enough memory or disk space.",
}
COMPONENTS: dict[str, Json] = {
    "Error": record(status=record(error=about("what is wrong", TEXT)), time=NUMBER),
}
RESPONSES: dict[str, Json] = {
    str(status): {"description": text, "content": {"application/json": {"schema": ref("Error")}} | (
        {"text/plain": {"schema": TEXT}} if status in (401, 403) else {})}
    for status, text in ERRORS.items()}

SECURITY: dict[str, Json] = {
    "api-key": {"type": "apiKey", "in": "header", "name": "api-key", "description": "An API key or a JSON Web Token."},
    "bearer": {"type": "http", "scheme": "bearer", "description": "The same, in the header `Authorization`."},
}
# For each request::Permission.
ACCESS = {
    "anyone": "Needs no key.", "any_key": "Needs any valid key or token.",
    "read": "Needs access `r` to the collection.", "write_points": "Needs access `prw` to the collection.",
    "write": "Needs access `rw` to the collection.", "read_all": "Needs access `r` to all collections.",
    "manage": "Needs full access.",
}
