"""Describes ids, names, vectors and selections: the values that core/request/decode/ reads with code of their own."""

from openapi_json import (COUNT, COUNT32, FLAG, NUMBER, OBJECT, TEXT, Json, about, array, by_name, choice, closed,
                          either, limit, nullable, one_or_many, ref, words)

NAME = TEXT | {"minLength": 1, "maxLength": limit("name_bytes_max")}
VECTOR_NAME = TEXT | {"maxLength": limit("vector_name_bytes_max")}
PATH = ref("Path")
IDS = array(ref("PointId"), "points_per_request_max")
POINTS = array(ref("PointInput"), "points_per_request_max")


def by_vector(settings: str) -> Json:
    return by_name(ref(settings)) | {"maxProperties": limit("vectors_per_collection_max")}


COMPONENTS: dict[str, Json] = {
    "PointId": about("An integer, a UUID or any other string.",
                     either(COUNT, TEXT | {"minLength": 1, "maxLength": limit("string_id_bytes_max")})),
    "Path": about("The path of a payload field, such as `city`, `address.city` or `rooms[].size`.",
                  TEXT | {"minLength": 1}),
    "Payload": about("Any JSON object.", OBJECT),
    "ShardKey": about("The name of a group of shards.", either(TEXT, COUNT)),
    "ShardKeySelector": about("The shards that a request applies to.", either(
        ref("ShardKey"), array(ref("ShardKey")),
        closed("target", target=ref("ShardKey"), fallback=about("used if `target` does not exist", ref("ShardKey"))))),
    "DenseVector": array(NUMBER, "dim_max") | {"minItems": 1},
    "MultiVector": about("Vectors of the same size.", array(ref("DenseVector")) | {"minItems": 1}),
    "SparseVector": about("The dimensions that are not zero. Both lists have the same length.", closed(
        "indices values", indices=array(COUNT32, "sparse_elements_max"), values=array(NUMBER, "sparse_elements_max"))),
    "Document": about("A text that a model turns into a vector.", closed(
        "text model", text=TEXT, model=TEXT, options=about("options of the model", OBJECT))),
    "Vector": either(ref("DenseVector"), ref("MultiVector"), ref("SparseVector"), ref("Document")),
    "Vectors": about("The unnamed vector, or vectors by their names.", either(
        ref("DenseVector"), ref("MultiVector"), ref("Document"), by_vector("Vector"))),
    "PointColumns": about("Element i of each column belongs to point i.", closed(
        "ids", ids=IDS, vectors=either(array(ref("Vector")), by_name(array(ref("Vector")))),
        payloads=array(nullable(ref("Payload"))), if_versions=array(nullable(COUNT)))),
    "WithPayload": about("All or nothing, the paths to return, or the paths to leave out.",
                         either(FLAG, array(PATH), choice(include=array(PATH)), choice(exclude=array(PATH)))),
    "WithVectors": about("All or none, or the names of the vectors to return.", either(FLAG, array(VECTOR_NAME))),
    "OrderBy": about("Sorts by a payload field, which needs an index of type integer, float or datetime.", either(
        PATH, closed("key", key=PATH, direction=words("asc desc"),
                     start_from=about("a number or a date", either(NUMBER, TEXT))))),
}

# The types of fields in requests, by the attribute `as` or the name of the table. `[Name]` is a list of that table.
TYPES: dict[str, Json] = {
    "CollectionName": NAME, "VectorName": VECTOR_NAME, "NonemptyVectorName": VECTOR_NAME | {"minLength": 1},
    "VectorNames": array(VECTOR_NAME),
    "Path": PATH, "IndexedPath": PATH, "Paths": array(PATH),
    "Object": OBJECT, "Payload": ref("Payload"),
    "PointId": ref("PointId"), "IdColumn": IDS, "Points": POINTS, "PointVectors": POINTS,
    "Columns": ref("PointColumns"), "[NamedVector]": ref("Vectors"),
    "ShardKey": ref("ShardKey"), "ShardKeys": ref("ShardKeySelector"),
    "WithPayload": ref("WithPayload"), "WithVectors": ref("WithVectors"), "OrderBy": ref("OrderBy"),
    "WithLookup": either(NAME, ref("WithLookup")),
    "Filter": ref("Filter"), "SelectionFilter": ref("Filter"), "UpdateFilter": ref("Filter"), "Query": ref("Query"),
    "IdfCorpus": either(words("global"), closed("corpus", corpus=ref("Filter"))),
    "[Prefetch]": one_or_many(ref("Prefetch"), "prefetches_max"),
    "[VectorParams]": either(ref("VectorParams"), by_vector("VectorParams")),
    "[SparseVectorParams]": by_vector("SparseVectorParams"),
    "[VectorDiff]": by_vector("VectorDiff"), "[SparseVectorDiff]": by_vector("SparseVectorDiff"),
    "MaxSim": closed("comparator", comparator=words("max_sim")), "Modifier": words("none idf"),
    "Quantization": ref("Quantization"), "QuantizationDiff": either(ref("Quantization"), words("Disabled")),
    "Schema": either(ref("FieldType"), ref("FieldSchema")),
    "Datatype": ref("Datatype"),
}
