"""Tests that the route for handles with a URL has the permissions, limits and records of REST."""

import json
import os
import pathlib
import re

import url_support as url
from access_test import KEYS, for_c, routes, token
from server_support import ROOT, Server
from url_support import call, message, numbers, post, result, string, text

CLIENTS = {"other": token({"access": [{"collection": "d", "access": "rw"}]}), "r": for_c("r"), "prw": for_c("prw"),
           "rw": for_c("rw"), "reader": {"api-key": "reader"}, "manager": token({})}
POINTS, VECTOR = {"points": [9]}, {"size": 2, "distance": "Dot"}
# The members of a valid request of each type, besides the collection. None: it has no collection.
REQUESTS = {
    "create_collection": {"vectors": VECTOR}, "update_collection": {}, "delete_collection": {}, "get_collection": {},
    "collection_exists": {}, "get_collection_aliases": {}, "upsert_points": {"points": [{"id": 9, "vector": [1, 1]}]},
    "delete_points": POINTS, "update_vectors": {"points": [{"id": 9, "vector": [1, 1]}]},
    "delete_vectors": {**POINTS, "vector": [""]}, "set_payload": {**POINTS, "payload": {}},
    "overwrite_payload": {**POINTS, "payload": {}}, "delete_payload": {**POINTS, "keys": ["n"]},
    "clear_payload": POINTS, "batch_update": {"operations": [{"delete": POINTS}]}, "get_points": {"ids": [1]},
    "scroll_points": {}, "count_points": {}, "query_points": {}, "query_batch_points": {"searches": [{}]},
    "facet": {"key": "n"}, "facet_numbers": {"key": "n"}, "explain": {}, "optimize": {}, "get_changes": {},
    "create_field_index": {"field_name": "n", "field_schema": "integer"}, "delete_field_index": {"field_name": "n"},
    "query_points_groups": {"group_by": "n"}, "search_matrix_pairs": {}, "find_pairs": {},
    "rename_collection": {"new_name": "e"}, "copy_collection": {"new_name": "f"},
    "create_vector_name": {"vector_name": "v", "dense": VECTOR}, "delete_vector_name": {"vector_name": "v"},
    **dict.fromkeys(["get_collections", "update_aliases", "database_info", "flush", "pause_background",
                     "resume_background", "verify", "erase_deleted", "begin_transaction", "commit_transaction",
                     "rollback_transaction", "set_savepoint", "rollback_to_savepoint"])}


def request_of(name):
    if REQUESTS[name] is not None:
        return {name: {"collection_name": "c", **REQUESTS[name]}}
    members = {"actions": []} if name == "update_aliases" else {"name": "s"} if "savepoint" in name else {}
    return {name: members} | ({"transaction": 1} if re.search("commit|rollback|savepoint", name) else {})


def each_operation_is_allowed_exactly_if_its_route_is(folder):
    names = re.findall(r'\{"(\w+)", Kind', pathlib.Path(ROOT, "core/request/operations.h").read_text())
    main_routes = {name: (method, re.sub(r"\{\w*\}", "c", pattern)) for method, pattern, name in re.findall(
        r'"([A-Z]+)",\s+"(/[^"]*)",\s+"(\w+)"', pathlib.Path(ROOT, "core/rest/operation_routes.h").read_text())}
    assert sorted(names) == sorted(REQUESTS) and len(main_routes) > 30
    # REST lacks these. The first two tell no more than the routes here, and the rest is for managers.
    main_routes |= {"explain": main_routes["query_points"], "database_info": ("GET", "/metrics")}
    with Server(folder, **KEYS) as server:
        server.fill()
        for name in names:
            assert call(server, request_of(name), {}).http_status == 401
            for client, headers in CLIENTS.items():
                route = main_routes.get(name, ("DELETE", "/issues"))
                is_allowed = server.send(*route, b"not JSON", headers).status != 403
                outcome = call(server, request_of(name), headers)
                assert (outcome.status != url.KEY) == is_allowed == (outcome.http_status != 403), (client, outcome)
                assert is_allowed or "access" in outcome.message.lower(), outcome


def each_route_of_rest_keeps_its_permission_inside_a_call(folder):
    with Server(folder, **KEYS) as server:
        server.fill()
        for method, path in routes():
            for client, headers in CLIENTS.items():
                body = message(url.REST, url.rest_arguments(method, path, b"x"))
                inside = {each.http_status for name in ("rest", "rest_write")
                          if b"to this path" not in (each := post(server, name, body, headers)).results}
                direct = server.send(method, path, b"x", headers).status
                assert inside == {501} or [each == 403 for each in inside] == [direct == 403], (client, path)


def a_request_cannot_reach_beyond_the_rights_of_its_path(folder):
    lookup = {"query": 1, "lookup_from": {"collection": "d"}}
    with Server(folder, **KEYS) as server:
        server.fill("c")
        server.fill("d", 5)
        assert server.send("PUT", "/collections/keyed", {"vectors": VECTOR, "sharding_method": "custom"}).result
        result(call(server, {"update_aliases": {"actions": [
            {"create_alias": {"collection_name": "d", "alias_name": "e"}}]}}))
        begun = result(call(server, {"begin_transaction": {}}))["transaction"]
        for name, members, more in [
                ("find_pairs", {"other": "d"}, {}),
                ("query_points", lookup, {}), ("explain", lookup, {}), ("explain", {"prefetch": [lookup]}, {}),
                ("query_batch_points", {"searches": [{"collection_name": "d"}]}, {}),
                ("query_points_groups", {"group_by": "n", "with_lookup": "e"}, {}),
                ("get_collection_aliases", {"collection_name": "d"}, {}),
                ("batch_update", {"operations": [{"delete": {"collection_name": "d", "points": [1]}}]}, {}),
                ("count_points", {}, {"transaction": begun}), ("delete_points", POINTS, {"transaction": begun})]:
            outcome = call(server, {name: {"collection_name": "c", **members}, **more}, for_c("rw"))
            assert outcome.status == url.KEY, (name, outcome)
        assert result(call(server, {"get_collections": {}}, for_c("r"))) == {"collections": [{"name": "c"}]}
        assert result(call(server, {"get_collection_aliases": {}}, for_c("r"))) == {"aliases": []}
        keyed = token({"access": [{"collection": "keyed", "access": "rw"}]})
        assert call(server, {"upsert_points": {"collection_name": "keyed", **REQUESTS["upsert_points"]}},
                    keyed).status == url.KEY
        deletion = {"delete_points": {"collection_name": "c", "points": [1]}}
        for name in ("get_collections", "count_points", "rest", "health"):
            assert call(server, deletion, CLIENTS["reader"], name).status == url.INVALID, name
        as_rest = url.rest_arguments("POST", "/collections/c/points/delete", b'{"points": [1]}')
        assert post(server, "count_points", message(url.REST, as_rest), CLIENTS["reader"]).http_status == 400
        assert post(server, "get_collections", message(12), for_c("r")).status == url.INVALID  # health
        assert post(server, "backup", message(0, string(b"c")), for_c("rw")).status == url.KEY
        on_server = message(url.BACK_UP, text(folder + "/copy") + text(None) + text(None) + numbers(0))
        upsert = message(3, text("c") + numbers(1, 1, 5, 0, 1) + text("not JSON"))
        assert "to this path" in post(server, "get_collections", upsert, for_c("r")).message
        for name in ("backup", "flush", "rest"):
            assert post(server, name, on_server).status == url.INVALID
        assert (server.count("c"), server.count("d")) == (3, 5) and not os.path.exists(folder + "/copy")


def a_token_cannot_use_up_the_idempotency_keys_of_others(folder):
    def delete(collection, headers):
        request = {"delete_points": {"collection_name": collection, "points": [1]}, "idempotency_key": "job"}
        return result(call(server, request, headers)).get("repeated", False)

    with Server(folder, **KEYS) as server:
        server.fill("c")
        server.fill("d")
        assert [delete("c", for_c("prw")), delete("d", CLIENTS["other"]), delete("d", None)] == [False] * 3
        assert [delete("c", for_c("prw")), delete("d", CLIENTS["other"]), delete("d", None)] == [True] * 3


def limits_and_records_are_those_of_rest(folder):
    revocable = token({"sub": "ada", "value_exists": {"collection": "c", "matches": [{"key": "n", "value": 2}]}})
    with Server(folder, **KEYS, service__max_request_size_mb=1, audit__enabled=True, audit__dir="audit") as server:
        server.fill()
        for payload, words in (({"text": "x" * 2**20}, "larger than allowed"), ({"a": [[]] * 200_000}, "many values")):
            outcome = call(server, {"set_payload": {"collection_name": "c", "points": [1], "payload": payload}})
            assert outcome.status == url.LIMIT and words in outcome.message, outcome
        upsert = message(3, text("c") + numbers(1, 2, 5, 0, 1) + text(json.dumps({"a": [[]] * 200_000})))
        assert "many values" in post(server, "upsert_points", upsert).message
        assert server.send("PATCH", "/collections/c", {
            "strict_mode_config": {"enabled": True, "max_query_limit": 5}}).result
        assert "strict mode" in call(server, {"query_points": {"collection_name": "c", "limit": 6}}).message
        result(call(server, {"delete_points": {"collection_name": "c", "points": [2]}}, revocable))
        assert call(server, {"count_points": {"collection_name": "c"}}, revocable).status == url.KEY
        assert server.metric('rest_responses_total{method="POST",endpoint="/grape/v1/delete_points",status="200"') == 1
    lines = [json.loads(line) for path in pathlib.Path(folder).glob("audit/*")
             for line in path.read_bytes().splitlines()]
    assert [(each["endpoint"], each.get("collection"), each["status"]) for each in lines
            if each.get("subject") == "ada"] == [("/grape/v1/delete_points", "c", 200),
                                                 ("/grape/v1/count_points", None, 401)]


def what_a_newer_or_damaged_client_sends_is_refused(folder):
    search = text("c") + numbers(2) + b"\0\0\x80?" * 2 + numbers(1) + text(None) + numbers(0)
    with Server(folder) as server:
        server.fill()
        assert post(server, "query_points", message(url.SEARCH, search)).results == (
            numbers(1, 3, 1) + b"\0\0\x80@\0\0\0\0" + numbers(0))
        for name, body in [("sing", message(url.SEARCH, search)), ("query_points", message(99, search)),
                           ("query_points", message(url.SEARCH, search, flags=2))]:
            outcome = post(server, name, body)
            assert outcome.status == url.UNSUPPORTED and "too old" in outcome.message
        whole = message(url.SEARCH, search)
        for body in [*(whole[:size] for size in range(len(whole))), whole + whole, message(url.SEARCH, search * 2),
                     *(message(url.SEARCH, search[:size]) for size in range(0, len(search), 8))]:
            assert post(server, "query_points", body).status == url.INVALID, body
