"""A database with each kind of vector, id and index, for tests of the file formats."""

import json
import random

from cli_support import grape, write_npy

SEED = 20261
GRAPH_POINTS = 10_000  # smaller collections have no graph
GRAPH_DIM = 16
FIELDS = {"word": "keyword", "size": "integer", "weight": "float", "old": "bool", "day": "datetime",
          "key": "uuid", "where": "geo",
          "text": {"type": "text", "phrase_matching": True, "stopwords": "english",
                   "stemmer": {"type": "snowball", "language": "english"}}}


def request(folder, *requests):
    lines = "".join(json.dumps(each) + "\n" for each in requests)
    return grape(folder, "request", "db", "-", stdin=lines.encode()).points()


def payload(number):
    return {"word": f"w{number % 17}", "size": number * 10**12, "weight": number / 7, "old": number % 3 == 0,
            "day": f"20{number % 90 + 10}-02-03T04:05:06Z", "key": f"{number:032x}",
            "where": {"lon": number % 180, "lat": number % 90}, "text": f"the {number} ships sail",
            "nested": [{"a": None}, [number, "é"]]}


def point(number):
    ids = [number, f"{number:08x}-0000-4000-8000-000000000000", f"point {number}"]
    row = [(number * 7 + i) % 11 - 5 for i in range(4)]
    return {"id": ids[number % 3], "payload": payload(number),
            "vector": {"floats": [value / 3 for value in row], "halves": row, "bytes": [5 + v for v in row],
                       "lists": [row] * (number % 3 + 1),
                       "words": {"text": f"Ships {number % 9} are sailing to Málaga", "model": "bm25"},
                       "terms": {"indices": [number % 5, 10**9 + number], "values": [0.5, 2]}}}


def upsert(first, end):
    return {"upsert_points": {"collection_name": "all", "points": [point(i) for i in range(first, end)]}}


def create(directory, many_points=GRAPH_POINTS):
    """Creates two collections: `all` has each kind of vector, id and index, `many` has a graph by default."""
    def vector(**options):
        return {"size": 4, "distance": "Dot", **options}

    vectors = {"floats": vector(distance="Cosine"), "halves": vector(datatype="float16"),
               "bytes": vector(datatype="uint8"), "lists": vector(multivector_config={"comparator": "max_sim"})}
    indexes = [{"create_field_index": {"collection_name": "all", "field_name": name, "field_schema": kind}}
               for name, kind in FIELDS.items()]
    generator = random.Random(SEED)
    rows = [[generator.randrange(8) for _ in range(GRAPH_DIM)] for _ in range(many_points)]
    grape(directory, "import", "db", "many", write_npy(directory, rows), "--create", "--distance", "euclid")
    settings = {"collection_name": "all", "vectors": vectors, "metadata": {"owner": "é"},
                "sparse_vectors": {"terms": {}, "words": {"modifier": "idf"}},
                "quantization_config": {"binary": {}}, "ttl_field": "expires", "change_feed_commits": 100}
    alias = {"create_alias": {"collection_name": "all", "alias_name": "alias"}}
    request(directory, {"create_collection": settings}, {"update_aliases": {"actions": [alias]}},
            upsert(0, 200), *indexes, {"flush": {}}, upsert(200, 300))


def change(directory):
    """Changes old and new points, so that files and logs of both programs are in use."""
    request(directory, upsert(150, 250), upsert(300, 320),
            {"delete_points": {"collection_name": "all", "points": [0, 3, 300]}},
            {"set_payload": {"collection_name": "all", "payload": {"size": -1}, "points": [6, "point 2"]}},
            {"delete_points": {"collection_name": "many", "points": list(range(0, 500, 7))}})


def searches():
    near = {"collection_name": "all", "limit": 7}
    yield {"query_points": {"collection_name": "many", "query": 501, "limit": 5, "params": {"hnsw_ef": 300}}}
    yield {"query_points": {**near, "query": {"text": "sailing 23"}, "using": "text"}}
    yield {"query_points": {**near, "query": {"text": "málaga ship 3", "model": "bm25"}, "using": "words"}}
    for name in ("floats", "halves", "bytes", "lists", "terms"):
        yield {"query_points": {**near, "query": 9, "using": name}}
    for condition in ({"key": "word", "match": {"value": "w4"}}, {"key": "size", "range": {"gte": 10**14}},
                      {"key": "day", "range": {"lt": "2039-01-01T00:00:00Z"}},
                      {"key": "text", "match": {"text": "ships 17"}},
                      {"key": "where", "geo_radius": {"center": {"lon": 20, "lat": 20}, "radius": 500_000}}):
        yield {"count_points": {"collection_name": "all", "filter": {"must": condition}}}
