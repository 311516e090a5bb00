"""Lists what the APIs of the server cannot express, and where they deliberately differ from the library.

All rules look only at the steps, never at the response.
"""

import collections

from rest_calls import names_in_path

# A cluster is tested over REST.
BOTH, REST, GRPC = ("rest", "grpc", "cluster"), ("rest", "cluster"), ("grpc",)


def has_member(value, *names):
    """Whether an object at any depth, except within payloads, has one of the members."""
    if isinstance(value, dict):
        return any(name in names or (name not in ("payload", "payloads") and has_member(each, *names))
                   for name, each in value.items())
    return isinstance(value, list) and any(has_member(each, *names) for each in value)


# --- steps that cannot be sent ---

def lacks_name(step):
    return any(step["arguments"].get(name, "") == "" for name in names_in_path(step["call"]))


def has_wrong_types(step):
    """Only an invalid request may be skipped for its types. For any other request, the case fails."""
    from grpc_calls import fits_message  # The run for REST needs no packages.
    return (step.get("error", {}).get("status") == "GRAPE_E_INVALID"
            and not fits_message(step["call"], step["arguments"]))


def has_inexact_number(value, name=None):
    """Whether a request compares with an integer above int64, or with a bound that a double would round."""
    if isinstance(value, dict):
        return any(has_inexact_number(each, key) for key, each in value.items())
    if isinstance(value, list):
        return any(has_inexact_number(each, name) for each in value)
    if name in ("lt", "lte", "gt", "gte"):
        return isinstance(value, int) and float(value) != value
    return name in ("value", "any", "except", "start_from") and isinstance(value, int) and value >= 2**63


def has_own_types(step):
    params = step["arguments"].get("vectors")
    return isinstance(params, dict) and (params.get("datatype") == "int8" or params.get("distance") == "Hamming")


Gap = collections.namedtuple("Gap", "name apis reason applies")
# The first match counts.
GAPS = [
    Gap("transactions", BOTH, "Qdrant has no transactions", lambda step: "transaction" in step),
    Gap("write_options", BOTH, "Qdrant has no durability and no idempotency_key", lambda step: "options" in step),
    Gap("databases", BOTH, "a client cannot open, close or copy directories",
        lambda step: step["call"] in ("open", "close", "backup", "restore")),
    Gap("maintenance", BOTH, "Qdrant has no calls that control or check the storage",
        lambda step: step["call"] in ("flush", "optimize", "pause_background", "resume_background", "verify",
                                      "database_info", "erase_deleted")),
    Gap("shard_keys", BOTH, "only Qdrant's API has shard keys",
        lambda step: step.get("error", {}).get("message") == "shard_key"),
    Gap("rename", BOTH, "Qdrant cannot rename or copy a collection",
        lambda step: step["call"] in ("rename_collection", "copy_collection")),
    Gap("explain", BOTH, "Qdrant has no explain", lambda step: step["call"] == "explain"),
    Gap("unknown_operation", BOTH, "an unknown operation has no route or method",
        lambda step: step["call"] == "request"),
    Gap("missing_name", REST, "a name in a path cannot be missing or empty", lacks_name),
    Gap("versions", GRPC, "the messages have no if_version, and no version of a retrieved point",
        lambda step: has_member(step["arguments"], "if_version", "if_versions")
        or (step["call"] in ("get_points", "scroll_points") and has_member(step.get("result"), "version"))),
    Gap("extensions", GRPC, "the messages have no if_not_exists, ttl_field, recall or model of a vector",
        lambda step: has_member(step["arguments"], "if_not_exists", "ttl_field", "recall")
        or (step["call"] == "get_collection" and has_member(step.get("result"), "model"))),
    Gap("forgiving_text", GRPC, "the messages have no ask, typos, matches_key, wildcard or ignore_case",
        lambda step: has_member(step["arguments"], "ask", "typos", "matches_key", "wildcard", "ignore_case")),
    Gap("bytes_and_bits", GRPC, "the client's messages have no int8 and no Hamming distance", has_own_types),
    Gap("change_feed", GRPC, "the messages have no change_feed_commits, and gRPC has the feed only as a stream",
        lambda step: step["call"] == "get_changes" or has_member(step["arguments"], "change_feed_commits")),
    Gap("find_pairs", GRPC, "no method finds pairs", lambda step: step["call"] == "find_pairs"),
    Gap("facet_numbers", GRPC, "no method describes numbers", lambda step: step["call"] == "facet_numbers"),
    Gap("several_collections", GRPC, "an operation of a batch cannot name a collection",
        lambda step: has_member(step["arguments"].get("operations"), "collection_name")),
    Gap("missing_point", GRPC, "no method fails for a missing point as get_point does",
        lambda step: step["call"] == "get_point" and step.get("error", {}).get("what") == "point"),
    Gap("large_integers", GRPC, "the messages have only int64 for values, and only double for bounds",
        lambda step: has_inexact_number(step["arguments"])),
    Gap("wrong_types", GRPC, "the types of the messages prevent the invalid request", has_wrong_types),
]


def find_gap(api, step):
    return next((gap for gap in GAPS if api in gap.apis and gap.applies(step)), None)


def for_cluster(steps):
    """Ends a case that is marked `one_node` at its first batch for several collections, which a cluster refuses."""
    for index, step in enumerate(steps):
        arguments = step["arguments"]
        names = {each.get("collection_name", arguments.get("collection_name"))
                 for operation in arguments.get("operations", []) for each in operation.values()}
        if len(names) > 1:
            refused = {name: value for name, value in step.items() if name != "result"}
            return [*steps[:index], {**refused, "error": {"status": "GRAPE_E_CROSS_SHARD"}}]
    raise AssertionError("the case does not need one node")


# --- answers that differ ---
# Each function gets a step and the steps before it. It returns the step with the outcome that the
# server should give, or None if it does not apply.

def with_error(step, **members):
    return {**step, "error": {**step["error"], **members}}


def with_null(value, name, old):
    """Expects the member to be missing, at any depth, where it was expected to be `old`."""
    if not isinstance(value, dict):
        return value
    return {key: None if (key, each) == (name, old) else with_null(each, name, old) for key, each in value.items()}


def default_settings(step, earlier):
    if step["call"] != "get_collection" or "result" not in step:
        return None
    result = with_null(with_null(step["result"], "datatype", "float32"), "memory", "cached")
    return {**step, "result": result}


def model_of_vector(step, earlier):
    if step["call"] != "get_collection" or "result" not in step:
        return None
    return {**step, "result": with_null(step["result"], "model", "bm25")}


def name_of_alias(step, earlier):
    aliases = [action["create_alias"]["alias_name"] for each in earlier
               for action in each["arguments"].get("actions", []) if "create_alias" in action]
    is_alias = step["call"] == "create_collection" and step["arguments"]["collection_name"] in aliases
    return with_error(step, status="GRAPE_E_INVALID") if is_alias and "error" in step else None


def deletion_by_alias(step, earlier):
    if step["call"] == "delete_collection" and name_of_alias({**step, "call": "create_collection"}, earlier):
        return {"call": step["call"], "arguments": step["arguments"], "result": False}
    return None


def unknown_member(step, earlier):
    """The collection of this step does not exist, which the server finds after it has read the body."""
    if step["call"] == "count_points" and "colour" in step["arguments"]:
        return with_error(step, status="GRAPE_E_NOT_FOUND", message=step["arguments"]["collection_name"])
    return None


def clamped_bytes(step, earlier):
    if step["call"] == "upsert_points" and any("'uint8'" in str(each["arguments"]) for each in earlier
                                               if each["call"] == "create_collection"):
        return {name: value for name, value in step.items() if name != "error"}
    return None


def count_of_points(step, earlier):
    result = step.get("result")
    if isinstance(result, dict) and isinstance(result.get("points"), int):
        return {**step, "result": {**result, "points": None, "status": "completed"}}
    return None


def column_of_ids(step, earlier):
    is_about_ids = "batch" in step["arguments"] and step.get("error", {}).get("message") == "ids"
    return with_error(step, message="].id") if is_about_ids else None


Difference = collections.namedtuple("Difference", "apis reason change")
DIFFERENCES = [
    Difference(BOTH, "as in Qdrant, get_collection omits a datatype or memory that was not given", default_settings),
    Difference(REST, "as in Qdrant, get_collection has no model of a vector", model_of_vector),
    Difference(BOTH, "as in Qdrant, the name of an alias is invalid for a new collection", name_of_alias),
    Difference(BOTH, "as in Qdrant, deleting a collection by its alias has no effect", deletion_by_alias),
    Difference(REST, "as in Qdrant, unknown members of a body are ignored", unknown_member),
    Difference(BOTH, "as in Qdrant, the elements of uint8 vectors are clamped", clamped_bytes),
    Difference(GRPC, "the result of a write has no number of points", count_of_points),
    Difference(GRPC, "an upsert has no columns, so errors name the id of a point", column_of_ids),
]
# Qdrant's messages (core/rest/wording.cc), with the expected parts of Grape's messages that they lack.
TRANSLATIONS = {
    "Vector dimension error: expected dim: 2, got ": ("dimensions", "vector", "operations[1]", "prefetch[0].query"),
    "No point with id 99 found": ("positive[1]", "searches[1]"),
}
