#!/usr/bin/env python3
"""Generates the typed requests of the language bindings from schema/request.fbs, and their constants from grape.h.

usage: models.py [--check] FLATC

Each file tools/generate/models_LANGUAGE.py writes the source files of one language: its function
`files(requests)` returns their texts by path. models_abi.py writes the constants of several. `requests` are the requests of the C ABI in their JSON
form (docs/requests.md), with the structs that they contain. With --check, nothing is changed, and the
program fails if a file is not up to date.
"""

import importlib
import re
import sys
from dataclasses import dataclass, field
from pathlib import Path

import messages
import request_tables
from compiled_schema import BOOL, LIST, SCALARS, STRING


@dataclass
class Member:
    """A member of a JSON object.

    `type` is one of `string`, `boolean`, `integer`, `number`, the name of a struct, the name of an enum
    (request_tables.WORDS has the words), or the name of a value with its own form, which each binding
    writes by hand: request_tables.TYPES lists them with their meaning (`PointId`, `Filter`, `Query`,
    `Object` ...).
    """

    name: str
    type: str
    comment: str
    is_list: bool = False  # of structs
    is_map: bool = False  # structs by name: vectors and sparse_vectors
    is_required: bool = False
    default: str = ""  # in words or in JSON, for documentation; "" if there is none


@dataclass
class Struct:
    name: str
    comment: str
    members: list[Member] = field(default_factory=list)
    operation: str = ""  # requests only: the name of the operation in JSON
    writes: bool = False  # requests only: accepts write options


# Types of strings that have rules of their own, such as VectorName and IndexedPath.
TEXT = re.compile(r"\w*(Name|Path)|Using|TextTag")
# Structs that JSON requests contain as objects by name.
MAPS = {"VectorParams", "SparseVectorParams", "VectorDiff", "SparseVectorDiff"}


def member(tables, schema, each, others):
    key = tables.key(each)
    kind = "string" if TEXT.fullmatch(key) else key
    if not kind:
        kind = {STRING: "string", BOOL: "boolean"}.get(each.base)
    if not kind:
        kind = "number" if SCALARS[each.base] in ("float", "double") else "integer"
    default = tables.default(each, others)
    return Member(name=request_tables.json_name(each), type=kind,
                  comment=request_tables.DEFAULT.sub("", each.comment) or (
                      request_tables.COLLECTION if key == "CollectionName" else ""),
                  is_list=each.base == LIST and kind in schema.by_name and kind not in MAPS,
                  is_map=each.base == LIST and kind in MAPS,
                  is_required=default == "required", default=default.replace("required", ""))


def read(flatc):
    """Returns the structs that requests contain, and then the requests, in the order of the schema."""
    schema = messages.compiled(flatc)
    tables = request_tables.Tables(schema, messages.read("core/base/limits.h"))
    types = messages.Types(schema)
    requests = types.unions["RequestBody"]
    out = []
    for message in types.messages:
        members = [member(tables, schema, each, others) for each, others in tables.members(message)]
        is_request = message.name in requests
        out.append(Struct(message.name, message.comment, members,
                          messages.operation_name(message) if is_request else "",
                          message.attributes.get("kind") in ("points", "settings", "commit")))
    return out


def languages():
    for path in sorted(Path(__file__).parent.glob("models_*.py")):
        yield importlib.import_module(path.stem)


def main():
    requests = read(sys.argv[-1])
    texts = {path: text for each in languages() for path, text in each.files(requests).items()}
    messages.update(texts, "models.py")


if __name__ == "__main__":
    main()
