"""Builds parts of JSON Schemas, in the dialect of OpenAPI 3.1. No function changes its arguments."""

import re
from pathlib import Path
from typing import Any

Json = dict[str, Any]
ROOT = Path(__file__).resolve().parents[2]
LIMITS = "core/base/limits.h"
SCHEMAS = "#/components/schemas/"

NULL: Json = {"type": "null"}
FLAG: Json = {"type": "boolean"}
TEXT: Json = {"type": "string"}
NUMBER: Json = {"type": "number"}
INTEGER: Json = {"type": "integer"}
COUNT: Json = {"type": "integer", "format": "uint64", "minimum": 0}
COUNT32: Json = {"type": "integer", "format": "uint32", "minimum": 0, "maximum": 2**32 - 1}
POSITIVE: Json = COUNT | {"minimum": 1}
SHARE: Json = NUMBER | {"minimum": 0, "maximum": 1}
OBJECT: Json = {"type": "object"}


def limit(name: str) -> int:
    """Returns a constant of core/base/limits.h, or the number that `name` consists of."""
    if name.isdigit():
        return int(name)
    found = re.search(rf"\b{name} = ([\dxA-F']+)[ul]*(?: << (\d+))?;", (ROOT / LIMITS).read_text(encoding="utf-8"))
    if found is None:
        raise SystemExit(f"{LIMITS}: cannot read the value of {name}")
    return int(found[1].replace("'", ""), 0) << int(found[2] or 0)


def ref(name: str) -> Json:
    return {"$ref": SCHEMAS + name}


def about(text: str, schema: Json) -> Json:
    return schema | {"description": text} if text else schema


def words(text: str) -> Json:
    return {"type": "string", "enum": text.split()}


def array(items: Json, maximum: str = "") -> Json:
    return {"type": "array", "items": items} | ({"maxItems": limit(maximum)} if maximum else {})


def by_name(values: Json) -> Json:
    return {"type": "object", "additionalProperties": values}


def either(*schemas: Json) -> Json:
    return {"anyOf": list(schemas)}


def one_or_many(item: Json, maximum: str = "") -> Json:
    return either(item, array(item, maximum))


def nullable(schema: Json) -> Json:
    if "anyOf" in schema:
        return schema | either(*schema["anyOf"], NULL)
    if isinstance(schema.get("type"), str) and "enum" not in schema:
        return schema | {"type": [schema["type"], "null"]}
    notes = {name: schema[name] for name in ("description", "default", "deprecated") if name in schema}
    return either({name: value for name, value in schema.items() if name not in notes}, NULL) | notes


def record(optional: str = "", /, **members: Json) -> Json:
    """An object of a reply. It has all members except perhaps those in `optional`."""
    required = [name for name in members if name not in optional.split()]
    return {"type": "object", "properties": members} | ({"required": required} if required else {})


def options(required: str = "", /, **members: Json) -> Json:
    """An object of a request. Members that are not in `required` can be null, and unknown ones are ignored."""
    optional = [name for name in members if name not in required.split()]
    return record(" ".join(optional), **(members | {name: nullable(members[name]) for name in optional}))


def closed(required: str = "", /, **members: Json) -> Json:
    """As options(), but unknown members are refused."""
    return options(required, **members) | {"additionalProperties": False}


def having(name: str) -> Json:
    """A condition on an object: it has this member, which is not null."""
    return {"required": [name], "properties": {name: {"not": NULL}}}


def choice(**members: Json) -> Json:
    """An object with exactly one of these members."""
    return either(*(closed(name, **{name: schema}) for name, schema in members.items()))
