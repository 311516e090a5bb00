"""Sends the calls of the cases to the REST API of a server."""

import json
import string
import urllib.parse

# The method and the path of each call. ~ stands for /collections/{collection_name}.
ROUTES = {
    "get_collections": "GET /collections",
    "get_collection": "GET ~",
    "create_collection": "PUT ~",
    "update_collection": "PATCH ~",
    "delete_collection": "DELETE ~",
    "collection_exists": "GET ~/exists",
    "update_aliases": "POST /collections/aliases",
    "get_collection_aliases": "GET ~/aliases",
    "get_collections_aliases": "GET /aliases",
    "create_vector_name": "PUT ~/vectors/{vector_name}",
    "delete_vector_name": "DELETE ~/vectors/{vector_name}",
    "create_field_index": "PUT ~/index",
    "delete_field_index": "DELETE ~/index/{field_name}",
    "upsert_points": "PUT ~/points",
    "delete_points": "POST ~/points/delete",
    "update_vectors": "PUT ~/points/vectors",
    "delete_vectors": "POST ~/points/vectors/delete",
    "set_payload": "POST ~/points/payload?wait=true",
    "overwrite_payload": "PUT ~/points/payload?wait=true",
    "delete_payload": "POST ~/points/payload/delete?wait=true",
    "clear_payload": "POST ~/points/payload/clear?wait=true",
    "batch_update": "POST ~/points/batch?wait=true",
    "get_point": "GET ~/points/{id}?with_version=true",
    "get_points": "POST ~/points?with_version=true",
    "scroll_points": "POST ~/points/scroll?with_version=true",
    "count_points": "POST ~/points/count",
    "facet": "POST ~/facet",
    "facet_numbers": "POST ~/facet/numbers",
    "get_changes": "POST ~/changes",
    "query_points": "POST ~/points/query",
    "query_batch_points": "POST ~/points/query/batch",
    "query_points_groups": "POST ~/points/query/groups",
    "find_pairs": "POST ~/points/pairs",
    "search_matrix_pairs": "POST ~/points/search/matrix/pairs",
}


class Refused(Exception):
    """An error response. `status` is a number in REST and a name in gRPC."""

    def __init__(self, status, message):
        super().__init__(f"{status} {message}")
        self.status, self.message = status, message


def route_of(call):
    return ROUTES[call].replace("~", "/collections/{collection_name}").split()


def names_in_path(call):
    return [name for _, name, _, _ in string.Formatter().parse(route_of(call)[1]) if name]


def only_result(results):
    """A batch is one commit, whose result the server repeats for each operation."""
    assert all(each == results[0] for each in results), results
    return results[0]


class RestCalls:
    # The statuses of the responses for each status of the library.
    STATUSES = {"INVALID": (400, 422), "LIMIT": (400, 422), "NOT_FOUND": (404,), "EXISTS": (409,),
                "CONFLICT": (409,), "UNSUPPORTED": (501,), "CROSS_SHARD": (412,)}

    def __init__(self, server):
        self.server = server

    def run(self, call, arguments):
        """Returns the result in the form of docs/requests.md, or raises Refused."""
        method, path = route_of(call)
        body = dict(arguments)
        parts = {name: urllib.parse.quote(str(body.pop(name)), safe="") for name in names_in_path(call)}
        reply = self.server.send(method, path.format(**parts), body if body or method != "GET" else None)
        if reply.status != 200:
            raise Refused(reply.status, json.loads(reply.body)["status"]["error"])
        return only_result(reply.result) if call == "batch_update" else reply.result
