"""Writes the structs of replies, and their writers for JSON and FlatBuffers, from schema/reply.fbs."""

import re
from collections.abc import Iterator

from compiled_schema import LIST, SCALARS, STRING, TABLE, Field, Message, Schema

NOTE = "// Generated from schema/reply.fbs by tools/generate/messages.py. Do not edit.\n"
# The C++ types with writers of their own, by the attribute `as` or the name of the table or enum.
TYPES = {
    "Point": "ReplyPoint", "Points": "std::vector<ReplyPoint>", "Hits": "std::vector<ScoredPoint>",
    "Memory": "ReplyMemory", "Aliases": "std::vector<Alias>", "FieldKind": "index::field::FieldKind",
    "Schema": "request::FieldSchema", "PointId": "payload::PointId", "Scalar": "query::MatchScalar",
    "CollectionConfig": "request::CollectionConfig", "Durability": "request::Durability",
    "Number": "payload::Number", "Columns": "PointColumns",
}
JSON_ENTRY = re.compile(r"(?:(\w*)=)?(\w+)(\?|\{|\(\)|\[\w+\])?|\}")


class Replies:
    """The tables that ReplyBody leads to, each after those that it contains."""

    def __init__(self, schema: Schema, text: str) -> None:
        self.schema, self.text = schema, text
        union = next(each for each in schema.enums if each.name == "ReplyBody")
        ordered = re.findall(r"\w+", text[text.index("/// Order:") + len("/// Order:"):text.index("union ReplyBody")])
        self.bodies = list(dict.fromkeys(ordered + [name for name, number in union.values if number != 0]))
        self.tables: list[Message] = []
        self.names: dict[str, str] = {}  # of the structs
        self.in_flatbuffers: set[str] = set()
        for name in self.bodies:
            self.add(schema.by_name[name], "", True)

    def add(self, table: Message, outer: str, is_flat: bool) -> None:
        if table.name in self.names:
            return
        inner = table.attributes.get("struct")
        self.names[table.name] = f"{outer}::{inner}" if inner else table.name
        if is_flat:
            self.in_flatbuffers.add(table.name)
        for field in self.members(table):
            if self.key(field) and self.key(field) not in TYPES:
                self.add(self.schema.by_name[self.key(field)], table.name, is_flat and not field.is_deprecated)
        self.tables.append(table)

    def members(self, table: Message) -> list[Field]:
        start = re.search(rf"^table {table.name}\b", self.text, re.M)
        assert start is not None
        fields = [each for each in table.fields if each.attributes.get("member") != ""]
        return sorted(fields, key=lambda each: self.text.index(f"\n  {each.name}:", start.end()))

    def key(self, field: Field) -> str:
        """The attribute `as`, or the name of the table or enum; "" for other types."""
        if "as" in field.attributes or field.index < 0:
            return str(field.attributes.get("as", ""))
        types = self.schema.messages if TABLE in (field.base, field.element) else self.schema.enums
        return str(types[field.index].name)

    def member(self, field: Field) -> str:
        key, is_list = self.key(field), field.base == LIST and "as" not in field.attributes
        base = field.element if is_list else field.base
        kind = TYPES.get(key) or self.names.get(key, "").split("::")[-1] or SCALARS.get(base, "std::string")
        kind = f"std::vector<{kind}>" if is_list else kind
        if "optional" in field.attributes or (field.base in SCALARS and field.is_nullable):
            kind = f"std::optional<{kind}>"
        value = field.attributes.get("init", "{}")
        value = f'"{value}"' if field.base == STRING and value != "{}" else value
        return f"{kind} {field.name} = {value};"

    def struct(self, table: Message) -> Iterator[str]:
        if comment := table.comment.partition("JSON:")[0].strip():
            yield f"// {comment}"
        yield f"struct {self.names[table.name].split('::')[-1]} {{"
        for inner in self.tables:
            if self.names[inner.name].startswith(f"{table.name}::"):
                yield from self.struct(inner)
        for field in self.members(table):
            if field.comment:
                yield f"// {field.comment}"
            yield self.member(field)
        if any(is_late := ["late" in field.attributes for field in self.members(table)]):
            yield f"static constexpr size_t first_late = {is_late.index(True)};"
        yield "};"

    def json_writer(self, table: Message) -> Iterator[str]:
        layout = table.comment.partition("JSON:")[2].split() or [each.name for each in self.members(table)]
        yield f"void write_json(const {self.names[table.name]}& in, JsonWriter& out) {{"
        if layout[0].startswith("="):
            yield f"write_json(in.{layout[0][1:]}, out);"
        else:
            yield from ["out.begin_object();", *map(json_entry, layout), "out.end_object();"]
        yield "}"

    def flat_writer(self, table: Message) -> Iterator[str]:
        fields = [each for each in self.members(table) if not each.is_deprecated]
        yield f"Offset<fb::{table.name}> to_flat(const {self.names[table.name]}& in, FlatWriter& out) {{"
        yield from (f"const auto {each.name} = to_flat(in.{each.name}, out);"
                    for each in fields if each.base not in SCALARS)
        yield f"fb::{table.name}Builder table(out.builder);"
        for field in fields:
            if field.base not in SCALARS:
                yield f"table.add_{field.name}({field.name});"
            elif field.is_nullable:
                yield f"if (in.{field.name}) table.add_{field.name}(*in.{field.name});"
            elif field.index >= 0:
                yield f"table.add_{field.name}(static_cast<fb::{self.key(field)}>(in.{field.name}));"
            else:
                yield f"table.add_{field.name}(in.{field.name});"
        yield from ["return table.Finish();", "}"]

    def generated(self, form: str) -> list[Message]:
        return [each for each in self.tables if form not in each.attributes.get("by_hand", "").split()
                and (form == "json" or each.name in self.in_flatbuffers)]


def json_entry(entry: str) -> str:
    found = JSON_ENTRY.fullmatch(entry)
    if found is None:
        raise SystemExit(f"schema/reply.fbs: cannot read `{entry}` in a comment JSON:")
    if entry == "}":
        return "out.end_object();"
    name, member, mark = found[1], found[2], found[3] or ""
    place = f'out.key("{name or member}")'
    if mark == "{":
        return f"{place}.begin_object();"
    if mark == "()":
        return f"{member}(in, {place if name else 'out'});"
    if mark.startswith("["):
        return f"write_by_key(in.{member}, [](const auto& each) {{ return each.{mark[1:-1]}; }}, {place});"
    return f"{f'if (is_set(in.{member})) ' if mark else ''}write_json(in.{member}, {place});"


def file(head: str, parts: list[str]) -> str:
    body = "\n\n".join(parts)
    return f"{NOTE}{head}\n\nnamespace grape::reply {{\n\n{body}\n\n}}  // namespace grape::reply\n"


def files(schema: Schema, text: str, requests: list[Message]) -> dict[str, str]:
    """Returns the path and the text of each file. `text` is that of the schema."""
    replies = Replies(schema, text)
    names = replies.names
    structs = ["\n".join(replies.struct(each)) for each in replies.tables if "::" not in names[each.name]]
    json_heads = [f"void write_json(const {names[each.name]}& in, base::JsonWriter& out);" for each in replies.tables]
    flat_heads = [f"Offset<fb::{each.name}> to_flat(const {names[each.name]}& in, FlatWriter& out);"
                  for each in replies.tables if each.name in replies.in_flatbuffers]
    return {
        "core/reply/replies.h": file('#pragma once\n\n#include "core/reply/values.h"',
                                     [*structs, "\n".join(json_heads)]),
        "core/reply/reply_body.h": file('#pragma once\n\n#include <tuple>\n\n#include "core/reply/replies.h"', [
            f"struct ReplyBody : std::variant<{', '.join(replies.bodies)}> {{ GRAPE_DECLARE_VARIANT(ReplyBody); }};",
            "// The reply to each alternative of request::RequestBody.\n"
            f"using RepliesOfRequests = std::tuple<{', '.join(each.attributes['reply'] for each in requests)}>;"]),
        "core/reply/replies_json.cc": file('#include "core/reply/json_parts.h"', [
            "using base::JsonWriter;", *("\n".join(replies.json_writer(each)) for each in replies.generated("json"))]),
        "core/reply/replies_flat.h": file('#pragma once\n\n#include "core/reply/flat_parts.h"',
                                          ["\n".join(flat_heads)]),
        "core/reply/replies_flat.cc": file('#include "core/reply/replies_flat.h"', [
            "\n".join(replies.flat_writer(each)) for each in replies.generated("flat")]),
    }
