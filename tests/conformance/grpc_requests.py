"""Builds gRPC messages from the arguments of calls.

The conversions of qdrant-client do most of the work, so the server is checked against Qdrant's own
mapping between REST and gRPC.
"""

import functools

import pydantic
from google.protobuf import message_factory
from qdrant_client import grpc as messages, models
from qdrant_client.conversions.conversion import RestToGrpc


class WrongType(ValueError):
    """The arguments do not fit the types of the message."""


class Convert(RestToGrpc):
    @classmethod
    def convert_field_condition(cls, model):
        """The client would send only the first of several tests, such as `match` and `range`."""
        merged = messages.FieldCondition()
        for name in model.model_fields_set - {"key"}:
            part = models.FieldCondition(key=model.key, **{name: getattr(model, name)})
            merged.MergeFrom(super().convert_field_condition(part))
        return merged


# For messages that the client converts: the type of its model, and the conversion.
CONVERSIONS = {
    "AliasOperations": (models.AliasOperations, Convert.convert_alias_operations),
    "Filter": (models.Filter, Convert.convert_filter),
    "LookupLocation": (models.LookupLocation, Convert.convert_lookup_location),
    "OrderBy": (models.OrderByInterface, Convert.convert_order_by_interface),
    "PayloadIndexParams": (models.PayloadSchemaParams, Convert.convert_payload_schema_params),
    "PointId": (models.ExtendedPointId, Convert.convert_extended_point_id),
    "PointsUpdateOperation": (models.UpdateOperation, Convert.convert_update_operation),
    "PrefetchQuery": (models.Prefetch, Convert.convert_prefetch_query),
    "QuantizationConfig": (models.QuantizationConfig, Convert.convert_quantization_config),
    "QuantizationConfigDiff": (models.QuantizationConfigDiff, Convert.convert_quantization_config_diff),
    "Query": (models.QueryInterface, Convert.convert_query_interface),
    "SparseVectorConfig": (dict[str, models.SparseVectorParams], Convert.convert_sparse_vector_config),
    "Vectors": (models.VectorStruct, Convert.convert_vector_struct),
    "VectorsConfig": (models.VectorsConfig, Convert.convert_vectors_config),
    "VectorsConfigDiff": (dict[str, models.VectorParamsDiff], Convert.convert_vectors_config_diff),
    "WithPayloadSelector": (models.WithPayloadInterface, Convert.convert_with_payload_interface),
    "WithVectorsSelector": (models.WithVector, Convert.convert_with_vectors),
}
# Messages that are a single value in REST, with the field for that value.
WRAPPERS = {"PointsIdsList": "ids", "VectorsSelector": "names", "WithLookup": "collection",
            "ShardKeySelector": "shard_keys", "ShardKey": "keyword"}
# The field for a member of REST, in messages that have no field of the member's name.
FIELDS = {"vector": "vectors", "vectors": "vectors_config", "sparse_vectors": "sparse_vectors_config",
          "with_vector": "with_vectors", "dense": "dense_config", "sparse": "sparse_config",
          "searches": "query_points", "shard_key": "shard_key_selector"}


# --- arguments that have another structure in gRPC ---

def rows_of(column, count):
    if len(column) != count:
        raise WrongType("the columns of the batch have different lengths")
    return column


def points_of(batch):
    """gRPC has no batches of columns."""
    points = [{"id": each} for each in batch["ids"]]
    vectors = batch.get("vectors", {})
    if isinstance(vectors, dict):
        columns = {name: rows_of(column, len(points)) for name, column in vectors.items()}
        vectors = [{name: column[i] for name, column in columns.items()} for i in range(len(points))]
    payloads = batch.get("payloads", [None] * len(points))
    return [{**point, "vector": vector, "payload": payload} for point, vector, payload
            in zip(points, rows_of(vectors, len(points)), rows_of(payloads, len(points)))]


def restructure(message_type, arguments):
    members = dict(arguments)
    if "batch" in members:
        members["points"] = points_of(members.pop("batch"))
    if "field_schema" in members:
        schema = members.pop("field_schema")
        members["field_type"] = schema["type"] if isinstance(schema, dict) else schema
        members["field_index_params"] = schema if isinstance(schema, dict) else None
    for field in message_type.fields:
        if field.message_type and field.message_type.name == "PointsSelector":
            selector = {name: members.pop(name) for name in ("points", "filter") if name in members}
            if len(selector) > 1:
                raise WrongType("a selector has either points or a filter")
            members[field.name] = selector or None
    return members


# --- messages ---

@functools.cache
def validator(name):
    return pydantic.TypeAdapter(CONVERSIONS[name][0])


def enum_number(enum_type, word):
    for value in enum_type.values:
        if value.name.removeprefix(enum_type.name).lower() == word.replace("_", "").lower():
            return value.number
    raise WrongType(f"{enum_type.name} has no value {word}")


def make_item(field, value):
    if field.message_type:
        return make_message(field.message_type, value)
    return enum_number(field.enum_type, value) if field.enum_type else value


def make_field(field, value):
    if field.message_type and field.message_type.GetOptions().map_entry:
        if not isinstance(value, dict):
            raise WrongType(f"{field.name} is a map")
        return Convert.convert_payload(value)
    if field.is_repeated:
        return [make_item(field, each) for each in (value if isinstance(value, list) else [value])]
    return make_item(field, value)


def make_message(message_type, value):
    name = message_type.name
    if name in CONVERSIONS:
        return CONVERSIONS[name][1](validator(name).validate_python(value))
    members = value if isinstance(value, dict) else {WRAPPERS[name]: value}
    fields = {}
    for member, each in members.items():
        field = message_type.fields_by_name.get(member) or message_type.fields_by_name.get(FIELDS.get(member, ""))
        if field is None:
            raise WrongType(f"{name} has no field {member}")
        if each is not None:
            fields[field.name] = make_field(field, each)
    return message_factory.GetMessageClass(message_type)(**fields)


def make_request(message_type, arguments):
    """Raises ValueError if the arguments do not fit the message."""
    return make_message(message_type, restructure(message_type, arguments))
