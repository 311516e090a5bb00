#!/usr/bin/env python3
"""Generates the C++ code of all operations, requests and replies from schema/request.fbs and reply.fbs.

usage: messages.py [--check] FLATC

It writes core/request/messages.h, core/request/decode/message_fields.h with its sources, the files of
operations.py and replies.py, and the tables of members in docs/requests.md. With --check it changes nothing,
and fails if one of them is not up to date.
schema/common.fbs explains the attributes that it uses.
"""

import collections
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import compiled_schema as schema_file
import operations
import replies
import request_tables
from compiled_schema import LIST, SCALARS, STRING, TABLE, UNION, Schema
from operations import NOTE

ROOT = Path(__file__).resolve().parents[2]
HEADER = "core/request/messages.h"
FIELDS = "core/request/decode/message_fields"
PAGE = "docs/requests.md"

# The sections of schema/request.fbs, and the endings of the sources that describe their messages.
SECTIONS = {
    "ids, vectors and columns": "_points", "collections and aliases": "_collections",
    "writes of points": "_points", "reads": "_queries", "payload indexes": "_collections",
    "database": "_database", "transactions": "_database", "the request": "",
}
SECTION = re.compile(r"// --- ([^;]+)(?:;.*)? ---")
DEFINITION = re.compile(r"(?:table|union) (\w+)")

# C++ types of values that are written by hand (core/request/values.h).
TAGGED = {
    "CollectionName": "std::string", "VectorName": "std::string", "SavepointName": "std::string",
    "ModelName": "std::string", "SparseModelName": "std::string", "NonemptyVectorName": "std::string",
    "TtlPath": "std::string", "TextTag": "std::string",
    "Path": "payload::JsonPath", "IndexedPath": "payload::JsonPath",
    "Paths": "std::vector<payload::JsonPath>", "VectorNames": "std::vector<std::string>",
    "Filter": "FilterPtr", "IdfCorpus": "FilterPtr", "SelectionFilter": "FilterPtr", "UpdateFilter": "FilterPtr",
    "Object": "base::JsonValue",
    "Quantization": "base::JsonValue", "QuantizationDiff": "base::JsonValue",
    "Payload": "std::string", "Schema": "FieldSchema", "Points": "std::vector<PointInput>",
    "PointVectors": "std::vector<PointInput>", "WithPayload": "WithPayload",
    "WithVectors": "WithVectors", "Query": "Query", "OrderBy": "OrderBy",
    "MaxSim": "bool", "Using": "std::string", "Modifier": "bool",
}
# These tags name a type and not a way to read it.
ONLY_TYPES = {"WithPayload", "WithVectors", "Query", "OrderBy"}
TABLES = {"PointId": "payload::PointId", "IdColumn": "std::vector<payload::PointId>"}
LISTS = {"NamedVector": "std::vector<NamedVector>"}
ENUMS = {"Distance": "vector::Distance", "Datatype": "vector::Datatype",
         "Placement": "storage::Placement", "UpdateMode": "UpdateMode", "VectorIndex": "VectorIndex"}
# Fields whose values are read into another member.
INTO = {"Columns": "points"}
# The last members of structs, with their comments. They are late, and no request has a field for them.
INTERNAL = {"PointInput": [("bool lacks_vector = false",
                            "an upsert in Qdrant's API has no `vector`, so it must not erase a stored one")]}


def snake(name):
    return re.sub(r"(?<!^)([A-Z])", r"_\1", name).lower()


def is_message(message):
    """Whether the table becomes a struct; values.h has the types of the others."""
    return message.name not in TABLES and message.name not in LISTS


def union_of(schema, message):
    """The union that a table wraps, because FlatBuffers has no lists of unions; or None."""
    fields = message.fields
    return schema.enums[fields[0].index] if len(fields) == 1 and fields[0].base == UNION else None


def enum_type(schema, field):
    if field.base in SCALARS and field.index >= 0:
        return schema.enums[field.index]
    return None


def plain_type(schema, field):
    """The C++ type without std::optional."""
    tag = field.attributes.get("as")
    if tag:
        return TAGGED[tag]
    if field.base == STRING:
        return "std::string"
    if field.base == TABLE:
        name = schema.messages[field.index].name
        return TABLES.get(name, name)
    if field.base == LIST:
        name = schema.messages[field.index].name
        return LISTS.get(name, f"std::vector<{name}>")
    enum = enum_type(schema, field)
    return ENUMS[enum.name] if enum else SCALARS[field.base]


def is_optional(field):
    return "optional" in field.attributes or (field.base in SCALARS and field.is_nullable)


def initial_value(schema, field):
    if "init" in field.attributes:
        return " = " + field.attributes["init"]
    if is_optional(field):
        return " = std::nullopt"
    enum = enum_type(schema, field)
    if enum:
        names = dict((number, name) for name, number in enum.values)
        name = names[field.default]
        if name == "UNSET":
            name = names[1]
        return f" = {ENUMS[enum.name]}::{name.lower()}"
    if field.base == schema_file.BOOL:
        return " = true" if field.default else " = false"
    if field.base in SCALARS:
        return f" = {field.default}"
    return " = nullptr" if plain_type(schema, field) == "FilterPtr" else ""


def members(message):
    return [f for f in message.fields if f.attributes.get("as") not in INTO]


def struct(schema, message):
    lines = [f"// {message.comment}"] if message.comment else []
    lines.append(f"struct {message.name} {{")
    internal = INTERNAL.get(message.name, [])
    is_late = ["late" in field.attributes for field in members(message)] + [True] * len(internal)
    if any(is_late):
        lines.append(f"    static constexpr size_t first_late = {is_late.index(True)};")
    for field in members(message):
        kind = plain_type(schema, field)
        kind = f"std::optional<{kind}>" if is_optional(field) else kind
        if field.comment:
            lines.append(f"    // {field.comment}")
        lines.append(f"    {kind} {field.name}{initial_value(schema, field)};")
    lines += [f"    // {comment}\n    {member};" for member, comment in internal]
    return "\n".join(lines + ["};"])


class Types:
    """The structs and variants that requests need, each after the ones that it uses."""

    def __init__(self, schema):
        self.schema, self.texts, self.messages, self.unions, self.seen = schema, [], [], {}, set()
        self.add_union("RequestBody", next(e for e in schema.enums if e.name == "RequestBody"))

    def add_union(self, name, enum):
        kinds = [kind for kind, number in enum.values if number != 0]
        for kind in kinds:
            self.add(self.schema.by_name[kind])
        if name != "RequestBody":  # operations.py writes that one
            self.texts.append(f"using {name} = std::variant<{', '.join(kinds)}>;")
        self.unions[name] = kinds

    def add(self, message):
        if message.name in self.seen:
            return
        self.seen.add(message.name)
        wrapped = union_of(self.schema, message)
        if wrapped:
            return self.add_union(message.name, wrapped)
        for field in message.fields:
            if field.base in (TABLE, LIST) and field.index >= 0:
                child = self.schema.messages[field.index]
                if is_message(child) and child.name in plain_type_or_nothing(self.schema, field):
                    self.add(child)
        self.texts.append(struct(self.schema, message))
        self.messages.append(message)
        return None


def plain_type_or_nothing(schema, field):
    return "" if field.attributes.get("as") in {*INTO, *ONLY_TYPES} else plain_type(schema, field)


def rules(field):
    """The initialiser of Rules, without the members that have their defaults."""
    attributes, out = field.attributes, []
    if "mandatory" in attributes:
        out.append(".mandatory = true")
    for name in ("min", "max"):
        if name in attributes:
            value = attributes[name]
            out.append(f".{name} = " + (value if value.isdigit() else f"limits::{value}"))
    if "alias" in attributes:
        out.append(f'.alias = "{attributes["alias"]}"')
    return f", {{{', '.join(out)}}}" if out else ""


def row(message, field):
    attributes = field.attributes
    name = attributes.get("json", field.name)
    tag = attributes.get("as")
    member = f"&{message.name}::{INTO.get(tag, field.name)}"
    arguments = member if not tag or tag in ONLY_TYPES else f"{member}, as::{tag}"
    if "inline" in attributes:
        return f'    inlined<{arguments}>("{field.name}", {field.id}),'
    return f'    field<{arguments}>("{name}", {field.id}{rules(field)}),'


def table(message):
    lines = []
    if message.fields:
        lines.append(f"constexpr Field k{message.name}[] = {{")
        lines += [row(message, field) for field in message.fields]
        lines.append("};")
    return "\n".join(lines)


def type_function(message):
    attributes = message.attributes
    settings = [f'.{name} = "{attributes[name]}"' for name in ("one_of", "ignored", "unsupported")
                if name in attributes]
    if "batch" in attributes:
        settings.append(".is_batch = true")
    fields = f"k{message.name}" if message.fields else "{}"
    return (f"template <>\nconst MessageType& type_of<{message.name}>() {{\n"
            f"    static constexpr MessageType type{{{', '.join([f'.fields = {fields}', *settings])},"
            f" .finish = finisher<{message.name}>()}};\n    return type;\n}}")


def operation_name(message):
    return message.attributes.get("json", snake(message.name))


def alternative(schema, union, kind):
    message = schema.by_name[kind]
    name = operation_name(message)
    if union == "PointOperation":
        name = name.removesuffix("_points")
    extra = ""
    if "alias" in message.attributes:
        extra += f', .alias = "{message.attributes["alias"]}"'
    return (f'        {{.name = "{name}", .type = type_of<{kind}>, '
            f".emplace = emplace<{union}, {kind}>{extra}}},")


def union_function(schema, name, kinds):
    rows = "\n".join(alternative(schema, name, kind) for kind in kinds)
    return (f"template <>\nstd::span<const Alternative> alternatives_of<{name}>() {{\n"
            f"    static constexpr Alternative list[] = {{\n{rows}\n    }};\n    return list;\n}}")


def declarations(types):
    return "\n".join([f"template <>\nconst MessageType& type_of<{each.name}>();"
                      for each in types.messages] +
                     [f"template <>\nstd::span<const Alternative> alternatives_of<{name}>();"
                      for name in types.unions])


def header(types):
    return f"""{NOTE}//
// All requests as plain structs.
#pragma once

#include "core/request/values.h"

namespace grape::request {{

{chr(10).join(text + chr(10) for text in types.texts)}
}}  // namespace grape::request
"""


def fields_header(types):
    return f"""{NOTE}//
// The descriptions of all requests.
#pragma once

#include "core/request/decode/message_type.h"
#include "core/request/operations.h"

namespace grape::request::decode {{

template <typename Message>
const MessageType& type_of();
// The kinds of a variant, in the order of the FlatBuffers union.
template <typename Variant>
std::span<const Alternative> alternatives_of();

{declarations(types)}

}}  // namespace grape::request::decode
"""


def endings():
    """Returns the ending of the source that describes each message."""
    # Messages of schema/common.fbs are settings of collections.
    found, ending = collections.defaultdict(lambda: "_collections"), None
    for line in read("schema/request.fbs").splitlines():
        if section := SECTION.match(line):
            ending = SECTIONS[section.group(1)]
        elif definition := DEFINITION.match(line):
            found[definition.group(1)] = ending
    return found


def source(schema, messages, unions):
    tables = "\n".join(table(each) for each in messages if each.fields)
    if tables:
        tables = f"namespace limits = base::limits;\n\nnamespace {{\n\n{tables}\n\n}}  // namespace\n"
    functions = "\n\n".join([type_function(each) for each in messages] +
                            [union_function(schema, name, kinds) for name, kinds in unions])
    return f"""{NOTE}#include "core/request/decode/message_fields.h"

#include "core/base/limits.h"
#include "core/request/decode/message_readers.h"

namespace grape::request::decode {{

{tables}
{functions}

}}  // namespace grape::request::decode
"""


def sources(schema, types):
    """Returns the path and the text of each source of message_fields.h."""
    found = endings()
    return {f"{FIELDS}{ending}.cc": source(
                schema, [each for each in types.messages if found[each.name] == ending],
                [each for each in types.unions.items() if found[each[0]] == ending])
            for ending in sorted(set(SECTIONS.values()))}


def compiled(flatc, name="request"):
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([flatc, "-b", "--schema", "--bfbs-comments", "-I", "schema", "-o", folder,
                        f"schema/{name}.fbs"], check=True, cwd=ROOT)
        return Schema(Path(folder, f"{name}.bfbs").read_bytes())


def formatted(text):
    return subprocess.run(["clang-format-14", "--assume-filename=a.cc"], input=text, text=True,
                          stdout=subprocess.PIPE, check=True, cwd=ROOT).stdout


def read(path):
    """Returns the text of a file, or "" if it has not been generated yet."""
    return (ROOT / path).read_text(encoding="utf-8") if (ROOT / path).exists() else ""


def update(texts, program):
    """Writes the files that differ from their texts. With --check, fails if there are any."""
    stale = [path for path, text in texts.items() if read(path) != text]
    if stale and "--check" in sys.argv:
        sys.exit(f"{', '.join(stale)}: not up to date; run tools/generate/{program} flatc")
    for path in stale:
        (ROOT / path).write_text(texts[path], encoding="utf-8")


def main():
    schema = compiled(sys.argv[-1])
    types = Types(schema)
    code = {HEADER: header(types), f"{FIELDS}.h": fields_header(types), **sources(schema, types)}
    requests = {operation_name(schema.by_name[kind]): schema.by_name[kind] for kind in types.unions["RequestBody"]}
    code |= operations.files(requests)
    code |= replies.files(compiled(sys.argv[-1], "reply"), read("schema/reply.fbs"), list(requests.values()))
    texts = {path: formatted(text) for path, text in code.items()}
    texts[PAGE] = request_tables.updated_page(read(PAGE), schema, requests, read("core/base/limits.h"))
    update(texts, "messages.py")


if __name__ == "__main__":
    main()
