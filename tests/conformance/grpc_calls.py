"""Sends the calls of the cases to the gRPC API of a server."""

import grpc
from google._upb._message import SetAllowOversizeProtos
from google.protobuf import descriptor_pool, message_factory
from qdrant_client.conversions.conversion import GrpcToRest as Convert

from grpc_requests import make_request
from rest_calls import Refused, only_result

# By default, protobuf reads only 100 levels of messages. Each level of a payload is three of them.
SetAllowOversizeProtos(True)


# --- results ---

def dump(model):
    return model.model_dump(mode="json", exclude_none=True)


def points_result(points):
    return [dump(Convert.convert_retrieved_point(each)) for each in points]


def hits_result(response):
    return {"points": [dump(Convert.convert_scored_point(each)) for each in response.result]}


def page_result(response):
    has_next = response.HasField("next_page_offset")
    return {"points": points_result(response.result),
            "next_page_offset": Convert.convert_point_id(response.next_page_offset) if has_next else None}


def aliases_result(response):
    return {"aliases": [dump(Convert.convert_alias_description(each)) for each in response.aliases]}


def batch_result(response):
    return only_result([dump(Convert.convert_update_result(each)) for each in response.result])


def result_by(convert):
    return lambda response: dump(convert(response.result))


def flag_result(response):
    return response.result


write_result = result_by(Convert.convert_update_result)

# The method of each call, and a function that converts its response.
METHODS = {
    "get_collections": ("Collections.List",
                        lambda response: {"collections": [{"name": each.name} for each in response.collections]}),
    "get_collection": ("Collections.Get", result_by(Convert.convert_collection_info)),
    "create_collection": ("Collections.Create", flag_result),
    "update_collection": ("Collections.Update", flag_result),
    "delete_collection": ("Collections.Delete", flag_result),
    "collection_exists": ("Collections.CollectionExists", lambda response: {"exists": response.result.exists}),
    "update_aliases": ("Collections.UpdateAliases", flag_result),
    "get_collection_aliases": ("Collections.ListCollectionAliases", aliases_result),
    "get_collections_aliases": ("Collections.ListAliases", aliases_result),
    "create_vector_name": ("Points.CreateVectorName", write_result),
    "delete_vector_name": ("Points.DeleteVectorName", write_result),
    "create_field_index": ("Points.CreateFieldIndex", write_result),
    "delete_field_index": ("Points.DeleteFieldIndex", write_result),
    "upsert_points": ("Points.Upsert", write_result),
    "delete_points": ("Points.Delete", write_result),
    "update_vectors": ("Points.UpdateVectors", write_result),
    "delete_vectors": ("Points.DeleteVectors", write_result),
    "set_payload": ("Points.SetPayload", write_result),
    "overwrite_payload": ("Points.OverwritePayload", write_result),
    "delete_payload": ("Points.DeletePayload", write_result),
    "clear_payload": ("Points.ClearPayload", write_result),
    "batch_update": ("Points.UpdateBatch", batch_result),
    "get_point": ("Points.Get", lambda response: points_result(response.result)[0]),
    "get_points": ("Points.Get", lambda response: points_result(response.result)),
    "scroll_points": ("Points.Scroll", page_result),
    "count_points": ("Points.Count", result_by(Convert.convert_count_result)),
    "facet": ("Points.Facet",
              lambda response: {"hits": [dump(Convert.convert_facet_value_hit(each)) for each in response.hits]}),
    "query_points": ("Points.Query", hits_result),
    "query_batch_points": ("Points.QueryBatch", lambda response: [hits_result(each) for each in response.result]),
    "query_points_groups": ("Points.QueryGroups", result_by(Convert.convert_groups_result)),
    "search_matrix_pairs": ("Points.SearchMatrixPairs", result_by(Convert.convert_search_matrix_pairs)),
}


# --- calls ---

def method_of(call):
    return descriptor_pool.Default().FindMethodByName("qdrant." + METHODS[call][0])


def request_of(call, arguments):
    if call == "get_point":
        arguments = {"collection_name": arguments["collection_name"], "ids": [arguments["id"]], "with_vector": True}
    request = make_request(method_of(call).input_type, arguments)
    if hasattr(request, "wait"):
        request.wait = True  # as in the library, a missing point is then an error
    return request


def fits_message(call, arguments):
    try:
        request_of(call, arguments)
    except ValueError:
        return False
    return True


class GrpcCalls:
    # The statuses of the responses for each status of the library.
    STATUSES = {"INVALID": ("INVALID_ARGUMENT",), "LIMIT": ("INVALID_ARGUMENT",), "NOT_FOUND": ("NOT_FOUND",),
                "EXISTS": ("ALREADY_EXISTS",), "UNSUPPORTED": ("UNIMPLEMENTED",)}

    def __init__(self, server):
        self.channel = grpc.insecure_channel(f"127.0.0.1:{server.grpc_port}", [("grpc.enable_http_proxy", 0)])

    def run(self, call, arguments):
        """Returns the result in the form of docs/requests.md, or raises Refused."""
        method = method_of(call)
        send = self.channel.unary_unary(f"/{method.containing_service.full_name}/{method.name}")
        try:
            response = send(request_of(call, arguments).SerializeToString(), timeout=120)
        except grpc.RpcError as error:
            raise Refused(error.code().name, error.details()) from None
        return METHODS[call][1](message_factory.GetMessageClass(method.output_type).FromString(response))
