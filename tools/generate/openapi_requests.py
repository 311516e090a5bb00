"""Describes the bodies of requests, from schema/request.fbs. schema/common.fbs explains the attributes."""

import re

import messages
from compiled_schema import BOOL, LIST, SCALARS, STRING, TABLE, Field, Message, Schema
from openapi_json import (COUNT, COUNT32, FLAG, INTEGER, NUMBER, TEXT, Json, about, array, choice, having, limit,
                          options, ref)
from openapi_parameters import IN_URL
from openapi_settings import IGNORED, OBJECTS
from openapi_values import NAME, TYPES
from request_tables import WORDS, json_name

NUMBERS = {"float": NUMBER, "double": NUMBER, "uint64_t": COUNT, "uint32_t": COUNT32,
           "uint16_t": COUNT32 | {"maximum": 2**16 - 1}, "uint8_t": COUNT32 | {"maximum": 2**8 - 1}}
# The members that REST adds to tables (core/rest/search_extras.h and qdrant_settings.cc).
ADDED = {"QueryPoints": {"with_prefetch_scores": about("return the scores of each point in the prefetches", FLAG)},
         "CreateCollection": {"placement": ref("Placement")}}


def plain_type(schema: Schema, field: Field) -> Json:
    """The type of a string, a number, a boolean or an enum, or of the elements of a list of them."""
    base = field.element if field.base == LIST else field.base
    if field.index >= 0:
        enum = schema.enums[field.index]
        names = WORDS.get(enum.name, [name.lower() for name, _ in enum.values if name != "UNSET"])
        return TEXT | {"enum": names}
    return TEXT if base == STRING else FLAG if base == BOOL else NUMBERS.get(SCALARS[base], INTEGER)


def path_names(route: str) -> list[str]:
    return re.findall(r"\{(\w+)\}", route.replace("~", "{collection_name}"))


class Requests:
    def __init__(self, schema: Schema) -> None:
        self.schema = schema
        union = next(each for each in schema.enums if each.name == "RequestBody")
        tables = [schema.by_name[name] for name, number in union.values if number != 0]
        self.operations: dict[str, Message] = {messages.operation_name(each): each for each in tables}
        self.operations |= {each.attributes["alias"]: each for each in tables if "alias" in each.attributes}

    def fields(self, table: Message) -> list[Field]:
        """The fields that are members in JSON, including those of inline tables."""
        out = []
        for field in table.fields:
            if "inline" in field.attributes:
                out += self.fields(self.schema.messages[field.index])
            elif json_name(field):
                out.append(field)
        return out

    def members(self, table: Message) -> tuple[dict[str, Json], list[str]]:
        """Returns the members that are not in the URL, and the names of the required ones."""
        in_path = path_names(table.attributes.get("route", ""))
        members, required = {}, []
        for field in self.fields(table):
            name, alias = json_name(field), field.attributes.get("alias")
            if name in in_path:
                continue
            members[name] = self.member(field)
            if alias == "on_disk":
                members[alias] = about(f"has no effect, and `{name}` overrides it", FLAG)
            elif alias:
                members[alias] = about(f"another name of `{name}`", self.type(field))
            if "mandatory" in field.attributes:
                required.append(name)
        for name in table.attributes.get("ignored", "").split():
            if name not in IGNORED and name not in IN_URL:
                raise SystemExit(f"{table.name}.{name}: add its type to IGNORED in tools/generate/openapi_settings.py")
            members |= {name: IGNORED[name]} if name in IGNORED else {}
        if "shard_key" in table.attributes.get("unsupported", "").split() and "FieldIndex" not in table.name:
            members["shard_key"] = ref("ShardKeySelector")  # only Qdrant's API has it
        return members, required

    def component(self, table: Message) -> Json:
        if union := messages.union_of(self.schema, table):
            kinds = [self.schema.by_name[name] for name, number in union.values if number != 0]
            suffix = "_points" if table.name == "PointOperation" else ""
            return choice(**{messages.operation_name(each).removesuffix(suffix): self.part(each) for each in kinds})
        members, required = self.members(table)
        out = about(table.comment, options(" ".join(required), **members, **ADDED.get(table.name, {})))
        inlined = [self.schema.messages[each.index] for each in table.fields if "inline" in each.attributes]
        for each in (table, *inlined):
            if names := each.attributes.get("one_of", "").split():
                out["oneOf"] = [having(name) for name in names]
        return out

    def part(self, table: Message) -> Json:
        """A table inside a body. An operation can name its own collection there."""
        if "route" not in table.attributes:
            return ref(table.name)
        return {"allOf": [ref(table.name), options(collection_name=about("missing: that of the URL", NAME))]}

    def member(self, field: Field) -> Json:
        out = about(field.comment, self.type(field))
        is_list = out.get("type") == "array"
        if "min" in field.attributes:
            out = out | {"minItems" if is_list else "minimum": limit(field.attributes["min"])}
        if "max" in field.attributes and out.get("type") != "object":
            out = out | {"maxItems" if is_list else "maximum": limit(field.attributes["max"])}
        is_plain = field.base in SCALARS and field.index < 0 and not field.is_nullable
        if is_plain and not {"as", "mandatory"} & field.attributes.keys():
            value = field.attributes.get("init", field.default)
            out = out | {"default": value in ("true", 1) if field.base == BOOL else int(value)}
        return out

    def type(self, field: Field) -> Json:
        if tag := field.attributes.get("as"):
            if tag not in TYPES and messages.TAGGED.get(tag) == "std::string":
                return TEXT
            if tag not in TYPES:
                raise SystemExit(f"{field.name}: add the type {tag} to TYPES in tools/generate/openapi_values.py")
            return OBJECTS.get(field.name, TYPES[tag]) if tag == "Object" else TYPES[tag]
        if TABLE in (field.base, field.element):
            table = self.schema.messages[field.index]
            if field.base == LIST:
                return TYPES.get(f"[{table.name}]", array(self.part(table)))
            return TYPES.get(table.name, self.part(table))
        if field.base == LIST:
            return array(plain_type(self.schema, field))
        enum = self.schema.enums[field.index].name if field.index >= 0 else ""
        return TYPES.get(enum, plain_type(self.schema, field))
