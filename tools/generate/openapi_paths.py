"""Describes each route: its parameters, its body and its responses."""

from compiled_schema import Message
from openapi_json import Json, ref
from openapi_parameters import ACCESS, IN_URL, PARAMETERS
from openapi_replies import Results
from openapi_requests import Requests, path_names
from openapi_routes import Route
from openapi_services import JSON, SERVICES, response
from openapi_variants import VARIANTS, Variant

# A route has the first tag of which its path contains a word.
TAGS = {
    "Snapshots": "snapshot", "Cluster": "/cluster /shards", "Aliases": "/aliases", "Payload indexes": "/index",
    "Changes": "/changes", "Search": "/query /search /recommend /discover /facet", "Points": "/points",
    "Collections": "/collections", "Server": "/",
}
ERRORS = [400, 401, 403, 404, 408, 412, 422, 429, 500, 501, 503, 507]
ERRORS_OF_WRITES = [409]
ERRORS_OF_BODIES = [415]
READS = ("read", "search", "check")


def parameters(route: Route, others: list[str]) -> list[Json]:
    names = list(dict.fromkeys(path_names(route.path) + others))
    if missing := [name for name in names if name not in PARAMETERS]:
        raise SystemExit(f"{route.key}: add {missing[0]} to PLACES in tools/generate/openapi_parameters.py")
    return [{"$ref": f"#/components/parameters/{name}"} for name in names]


def responses(route: Route, own: dict[int, Json], is_write: bool, has_body: bool) -> Json:
    statuses = ERRORS + ERRORS_OF_WRITES * is_write + ERRORS_OF_BODIES * has_body
    if route.permission == "anyone":
        statuses = [403]
    errors = {status: {"$ref": f"#/components/responses/{status}"} for status in statuses}
    return {str(status): each for status, each in sorted((errors | own).items())}


def request_body(schema: Json | None, media_type: str = JSON) -> Json:
    return {"requestBody": {"required": True, "content": {media_type: {"schema": schema}}}} if schema else {}


def service(route: Route) -> Json:
    if route.name not in SERVICES:
        raise SystemExit(f"{route.key}: add {route.name} to SERVICES in tools/generate/openapi_services.py")
    found = SERVICES[route.name]
    own = {200: response("Success.", found.reply, found.reply_type)} | found.others
    return {
        "operationId": route.name + ("_of_shard" if "{shard_id}" in route.path else ""), "summary": found.summary,
        "parameters": parameters(route, found.parameters.split()), **request_body(found.body, found.body_type),
        "responses": responses(route, own, route.method != "GET", found.body is not None),
    }


def operation(route: Route, table: Message, requests: Requests, results: Results) -> Json:
    if not route.is_in_schema and route.key not in VARIANTS:
        raise SystemExit(f"{route.key}: add it to VARIANTS in tools/generate/openapi_variants.py")
    summary = table.comment or route.name.replace("_", " ").capitalize()
    variant = Variant(route.name, summary) if route.is_in_schema else VARIANTS[route.key]
    is_write = table.attributes["kind"] not in READS
    names = [name for name in table.attributes.get("ignored", "").split() if name in IN_URL]
    names += ["with_version"] if table.attributes["reply"] in ("PointsReply", "ScrollReply") else []
    names += ["x-grape-acknowledge"] * is_write + ["x-grape-consistency", "x-grape-session"]
    has_body = route.method not in ("GET", "DELETE") and bool(requests.members(table)[0])
    own = {200: response("Success.", results.body(route.name, table, route.form))}
    return {
        "operationId": variant.name, "summary": variant.summary, "parameters": parameters(route, names),
        **request_body(ref(variant.body or table.name) if has_body else None),
        "responses": responses(route, own, is_write, has_body),
        **({"deprecated": True} if variant.is_deprecated else {}),
    }


def paths(routes: list[Route], requests: Requests, results: Results) -> Json:
    out: Json = {}
    for route in routes:
        described = service(route) if route.table is None else operation(route, route.table, requests, results)
        tag = next(tag for tag, words in TAGS.items() if any(word in route.path for word in words.split()))
        described |= {"description": ACCESS[route.permission], "tags": [tag]}
        if route.permission == "anyone":
            described["security"] = []
        out.setdefault(route.path, {})[route.method.lower()] = described
    return out
