"""Shared by the tests of /openapi.json: checks of requests and replies against it, and collections to use them on."""

import json
import re

from jsonschema import Draft202012Validator
from jsonschema.exceptions import best_match

JSON = "application/json"
FIELDS = {"n": "integer", "price": "float", "tag": {"type": "keyword", "prefix": True}, "day": "datetime",
          "at": "geo", "yes": "bool", "text": {"type": "text", "scoring": True, "phrase_matching": True}}
DENSE = {"size": 2, "distance": "Dot"}
COLLECTIONS = {
    "plain": {"vectors": DENSE, "change_feed_commits": 100, "result_cache_bytes": 100_000},
    "named": {"vectors": {"dense": {"size": 2, "distance": "Cosine"},
                          "bytes": {"size": 2, "distance": "Euclid", "datatype": "uint8"},
                          "multi": {**DENSE, "multivector_config": {"comparator": "max_sim"}}},
              "sparse_vectors": {"sparse": {"modifier": "idf"}}, "change_feed_commits": 100},
}


def point(name, i):
    vectors = {"dense": [i, 1], "bytes": [i, 2], "multi": [[i, 1], [1, i]],
               "sparse": {"indices": [i % 4, 9], "values": [i, 1]}}
    payload = {"n": i, "price": i / 4, "tag": f"tag{i % 3}", "day": f"2024-02-{i + 1:02}T12:00:00Z", "yes": i % 2 == 0,
               "at": {"lon": i, "lat": -i}, "text": f"the word number {i}", "rooms": [{"size": i}, {"size": 1}]}
    return {"id": i, "vector": vectors if name == "named" else [i, 1], "payload": payload}


def filling(name):
    """Yields the requests that create one of COLLECTIONS, with the points 0 to 19."""
    yield "PUT", f"/collections/{name}", COLLECTIONS[name]
    yield "PUT", f"/collections/{name}/points", {"points": [point(name, i) for i in range(20)]}
    for field, schema in FIELDS.items():
        yield "PUT", f"/collections/{name}/index", {"field_name": field, "field_schema": schema}


def closed(schema):
    """Returns a copy in which objects cannot have members that it does not describe."""
    if isinstance(schema, list):
        return [closed(each) for each in schema]
    if not isinstance(schema, dict):
        return schema
    copy = {name: each if name == "allOf" else closed(each) for name, each in schema.items()}
    return {"additionalProperties": False, **copy} if "properties" in copy and "type" in copy else copy


class Document:
    """An OpenAPI document. `used` has the ids of the operations whose successful replies it has checked."""

    def __init__(self, tree):
        self.tree, self.used = tree, set()
        self.closed_components = closed(tree["components"])

    def operations(self):
        return [(method.upper(), path, operation)
                for path, item in self.tree["paths"].items() for method, operation in item.items()]

    def operation(self, method, url):
        found = [(path.count("{"), operation) for each, path, operation in self.operations()
                 if each == method and re.fullmatch(re.sub(r"\{\w+\}", "[^/]+", path), url.partition("?")[0])]
        assert found, f"{method} {url} is not described"
        return min(found, key=lambda each: each[0])[1]

    def resolved(self, part):
        if "$ref" not in part:
            return part
        _, _, kind, name = part["$ref"].split("/")
        return self.tree["components"][kind][name]

    def request_error(self, method, url, body):
        """Returns how a request differs from the document, or None."""
        operation = self.operation(method, url)
        known = {self.resolved(each)["name"] for each in operation["parameters"]}
        if unknown := set(re.findall(r"[?&]([^=]+)=", url)) - known:
            return f"unknown parameters: {unknown}"
        if body is None or isinstance(body, bytes):
            return None if ("requestBody" in operation) == (body is not None) else "the body is missing or unexpected"
        schema = operation["requestBody"]["content"][JSON]["schema"]
        return best_match(Draft202012Validator({**schema, "components": self.tree["components"]}).iter_errors(body))

    def check_reply(self, method, url, status, content_type, body):
        """Unlike the document, this does not allow further members."""
        operation, request = self.operation(method, url), f"{method} {url}: {status} {content_type} {body[:1000]}"
        assert str(status) in operation["responses"], request
        content = self.resolved(operation["responses"][str(status)])["content"]
        media_type = content_type.partition(";")[0]
        assert media_type in content, request
        if media_type == JSON:
            schema = {**closed(content[JSON]["schema"]), "components": self.closed_components}
            error = best_match(Draft202012Validator(schema).iter_errors(json.loads(body)))
            assert error is None, f"{request}\n{error.json_path}: {error.message}"
        if status == 200:
            self.used.add(operation["operationId"])
