"""Hooks of schemathesis, for run.py.

Generated names, ids and vectors rarely fit a collection, so the server would refuse nearly all requests at once. These
hooks replace them in most requests, and create the collections again when writes have changed them.
"""

import collections
import json
import os
import random
from pathlib import Path
from urllib.parse import quote, unquote

import requests
import schemathesis
from openapi_support import COLLECTIONS, FIELDS, Document, filling

URL = os.environ["GRAPE_URL"]
DOCUMENT = Document(json.loads(Path("openapi.json").read_bytes()))
SESSION = requests.Session()
PATHS = [*FIELDS, "rooms", "rooms[].size"]
VECTORS = {"plain": [""], "named": ["dense", "dense", "bytes", "multi", "sparse"]}
EXAMPLES = ("query", "nearest", "target", "positive", "negative", "example", "vector", "vectors")
IDS = (*EXAMPLES, "id", "ids", "points", "has_id")
CREATION = "PUT /collections/{collection_name}"
# Schemathesis rarely generates optional members. It still omits these in the requests that it makes invalid.
REQUIRED = {"QueryPoints": "query", "QueryGroups": "query", "Prefetch": "query", "CountPoints": "filter",
            "Clauses": "must", "CreateCollection": "vectors", "PointInput": "vector", "RecommendPoints": "positive",
            "RecommendGroups": "positive"}
WRITES_BETWEEN_RESETS = 20
state = collections.Counter(writes=WRITES_BETWEEN_RESETS)


@schemathesis.hook
def before_load_schema(context, document):
    schemas = document["components"]["schemas"]
    schemas["Filter"] = {"$ref": "#/components/schemas/Clauses"}  # random strings are no expressions
    for name, member in REQUIRED.items():
        schema = schemas[name]
        schema["required"] = [*schema.get("required", []), member]
        schema["properties"][member]["not"] = {"enum": [None, []]}


def reset():
    SESSION.put(f"{URL}/quotas", json={})
    for each in SESSION.get(f"{URL}/collections").json()["result"]["collections"]:
        SESSION.delete(f"{URL}/collections/{quote(each['name'], safe='').replace('.', '%2E')}")
    for name in COLLECTIONS:
        for method, path, body in filling(name):
            SESSION.request(method, URL + path, json=body).raise_for_status()
    state["writes"] = 0


def is_number(value):
    return type(value) in (int, float)


def search_needs(query, collection, rng):
    """Returns the members without which the server refuses a search with this query."""
    kinds = set(query) if isinstance(query, dict) else set()
    dense = {"using": VECTORS[collection][0]}
    if kinds & {"fusion", "rrf", "dbsf", "formula"}:
        return {"prefetch": [{"query": rng.randrange(20), **dense}], "with_prefetch_scores": rng.random() < 0.5}
    if kinds & {"indices", "model"}:
        return {"using": "sparse"}
    return {"using": "text"} if "text" in kinds else {} if kinds & {"order_by", "sample"} else dense


def fitted(value, member, collection, rng):
    """Returns a value like this one that refers to existing data. `member` is its name in the enclosing object."""
    if isinstance(value, dict):
        out = {name: fitted(each, name, collection, rng) for name, each in value.items()}
        if isinstance(out.get("indices"), list) and isinstance(out.get("values"), list):
            out["indices"] = rng.sample(range(len(out["values"]) + 9), len(out["values"]))
        needs = search_needs(out["query"], collection, rng) if "query" in out and member != "text" else {}
        return out | {name: each for name, each in needs.items() if not out.get(name)}
    if isinstance(value, list):
        if member in EXAMPLES and value and all(map(is_number, value)):
            return (value * 2)[:2]
        return [fitted(each, member, collection, rng) for each in value]
    if member in IDS and type(value) in (int, float, str):
        return rng.randrange(20)
    if not isinstance(value, str):
        return value
    if member in ("key", "keys", "group_by", "field_name", "order_by", "to", "datetime_key", "include", "exclude",
                  "with_payload", "formula", "ttl_field"):
        return rng.choice(PATHS)
    if member in ("collection", "collection_name", "with_lookup"):
        return rng.choice(list(COLLECTIONS))
    if member in ("using", "with_vector", "with_vectors", "has_vector", "name"):
        return rng.choice(VECTORS[collection])
    return {"model": "bm25", "language": "english"}.get(member, value)


def snapshot_name(url):
    """Returns the name of a snapshot in the list at `url`, which it creates if there is none."""
    listed = SESSION.get(URL + url).json().get("result") or [SESSION.post(URL + url).json().get("result", {})]
    return listed[0].get("name", "missing")


def fit_path(case, collection, rng):
    own = {"collection_name": collection, "shard_id": 0, "id": rng.randrange(20), "field_name": rng.choice([*FIELDS])}
    if case.method == "DELETE":
        own["vector_name"] = rng.choice(VECTORS["named"])
    if case.operation.label == CREATION:
        own["collection_name"] = f"new{state['writes']}"
    if "snapshot_name" in case.path_parameters:
        own["snapshot_name"] = snapshot_name(case.path.rpartition("/")[0].format(**own))
    case.path_parameters = {name: own.get(name, value) for name, value in case.path_parameters.items()}


@schemathesis.hook
def before_call(context, case, kwargs):
    if state["writes"] >= WRITES_BETWEEN_RESETS:
        reset()
    rng = random.Random(repr((case.path_parameters, case.query, case.body)))
    if rng.random() < 0.1:
        return
    collection = rng.choice(list(COLLECTIONS))
    fit_path(case, collection, rng)
    if isinstance(case.body, dict) and "json" in case.media_type and rng.random() < 0.8:
        case.body = fitted(case.body, "", collection, rng)
        if "location" in case.body:
            case.body["location"] = "file:///" + snapshot_name(f"/collections/{collection}/snapshots")


@schemathesis.serializer("application/x-ndjson")
def as_line(context, value):
    return value if isinstance(value, bytes) else json.dumps(value).encode() + b"\n"


@schemathesis.hook
def after_call(context, case, response):
    if response.status_code == 200 and is_write(case):
        # Other writes can make the server refuse all further requests.
        is_harmless = "/points" in case.path or "/snapshots" in case.path or case.operation.label == CREATION
        state["writes"] += 1 if is_harmless else WRITES_BETWEEN_RESETS


def is_write(case):
    return case.method != "GET" and "409" in case.operation.definition.raw["responses"]


@schemathesis.check
def changed_collection_conformance(context, response, case):
    """After a write, the description of the collection and its points must still agree with the document."""
    name = unquote(str(case.path_parameters.get("collection_name", "")))
    if response.status_code != 200 or not is_write(case) or not name.isalnum():
        return
    for method, path, body in (("GET", "", None), ("POST", "/points/scroll", {"limit": 50, "with_vector": True})):
        url = f"/collections/{quote(name)}{path}"
        reply = SESSION.request(method, URL + url, json=body)
        assert reply.status_code != 500, f"{method} {url}: {reply.text}"
        DOCUMENT.check_reply(method, url, reply.status_code, reply.headers["content-type"], reply.content)
