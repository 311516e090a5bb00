"""Writes the requests of the Go binding: bindings/go/requests.go. See models.py."""

import re

import request_tables

PATH = "bindings/go/requests.go"

# The Go type of a value, and the method of `message` (bindings/go/message.go) that writes it.
TYPES = {
    "string": ("string", "text"), "Modifier": ("string", "text"),
    "Paths": ("[]string", "texts"), "VectorNames": ("[]string", "texts"),
    "boolean": ("bool", "flag"), "MaxSim": ("bool", "maxSim"),
    "integer": ("int", "integer"), "number": ("float64", "number"),
    "Object": ("any", "value"), "Payload": ("any", "value"), "Schema": ("any", "value"),
    "Quantization": ("any", "value"), "QuantizationDiff": ("any", "value"),
    "Filter": ("Filter", "filter"), "SelectionFilter": ("Filter", "filter"), "UpdateFilter": ("Filter", "filter"),
    "IdfCorpus": ("Filter", "corpus"),
    "WithPayload": ("Selection", "payload"), "WithVectors": ("Selection", "vectors"),
    "Query": ("Query", "part"), "IdColumn": ("IDColumn", "part"), "NamedVector": ("PointVectors", "part"),
    "AliasOperation": ("[]Operation", "operations"), "PointOperation": ("[]Operation", "operations"),
    "OrderBy": ("*OrderBy", "orderBy"),
}
# Functions of message.go that write values of any type.
STRUCTS = {"Points": ("[]PointInput", "list"), "PointVectors": ("[]PointInput", "list"),
           "Columns": ("*Columns", "optional"), "PointId": ("*PointID", "optional")}
# A missing value differs from 0 and from "" if its default is one of these.
NO_VALUE = ("none", "any score", "unchanged")
POINTERS = {"integer": ("*uint64", "optionalInteger"), "number": ("*float64", "optionalNumber"),
            "string": ("*string", "optionalText")}
NAMES = {"id": "ID", "ids": "IDs"}
# Constants in Go, by their words in JSON.
CONSTANTS = {f'`"{word}"`': f"[{word.title().replace('_', '')}]"
             for words in request_tables.WORDS.values() for word in words}
# What the parts of requests are.
PARTS = {
    "VectorParams": "contains the settings of a vector",
    "SparseVectorParams": "contains the settings of a sparse vector",
    "VectorDiff": "contains new settings of a vector",
    "SparseVectorDiff": "contains new settings of a sparse vector",
    "CreateAlias": "creates an alias, or moves it to another collection",
    "DeleteAlias": "deletes an alias",
    "RenameAlias": "renames an alias",
    "PointInput": "is a point to write",
    "QuantizationParams": "says how a search uses the codes of quantised vectors",
    "SearchParams": "contains settings of a search",
    "LookupFrom": "says where the points are whose ids are used as examples",
    "Prefetch": "is a search whose results are the input of another one",
    "WithLookup": "adds the points of another collection whose ids are the values of the groups",
}
# The defaults of methods, if they differ from those of the requests.
DEFAULTS = {"WithPayload": "all", "ScrollPoints.limit": "all points",
            "CreateCollection.collection_name": "the name that the method is called with"}
COLLECTION = "the collection whose method is called"
# The members of these structs are part of other ones.
LEFT_OUT = ("CollectionConfig", "PointSelection")


def go_name(name):
    return "".join(NAMES.get(word, word.capitalize()) for word in name.split("_"))


def go_type(member):
    """Returns the type of a member and the statement that writes it."""
    name, field = member.name, f"r.{go_name(member.name)}"
    if name == "collection_name":
        return "string", f"m.collectionName({field})"
    if member.type in POINTERS and member.default in NO_VALUE:
        kind, writer = POINTERS[member.type]
    elif member.type in TYPES:
        kind, writer = TYPES[member.type]
    elif member.type in request_tables.WORDS:
        return member.type, f'm.text("{name}", string({field}))'
    elif member.type == "PointId" and member.is_required:
        return "PointID", f'member(m, "{name}", {field})'
    else:
        if member.type == "VectorParams" and member.is_map:
            return "map[string]VectorParams", f'm.settings("{name}", {field})'
        prefix, function = ("map[string]", "named") if member.is_map else \
            ("[]", "list") if member.is_list else ("*", "optional")
        kind, function = STRUCTS.get(member.type, (prefix + member.type, function))
        return kind, f'{function}(m, "{name}", {field})'
    return kind, f'm.{writer}("{name}", {field})'


def is_needed(struct):
    """Requests without other members than the collection are methods without a struct."""
    return struct.name not in LEFT_OUT and any(each.name != "collection_name" for each in struct.members)


def sentence(text):
    return text[:1].upper() + text[1:].rstrip(".") + "." if text else ""


def field_comment(struct, member):
    names = {each.name for each in struct.members}
    text = re.sub(r"`(\w+)`", lambda match: go_name(match[1]) if match[1] in names else match[1],
                  sentence(member.comment)).replace("`", "")
    default = DEFAULTS.get(f"{struct.name}.{member.name}", DEFAULTS.get(member.type, member.default))
    if member.name == "collection_name" and struct.operation and not default:
        default = COLLECTION
    if default.startswith(", or "):
        other = re.sub(r"`(\w+)`", lambda match: go_name(match[1]), default.removeprefix(", or "))
        return f"{text} Required, or {other}."
    if member.is_required and not default:
        return f"{text} Required."
    if default in ("", "none", "empty", "`false`", "`0`"):
        return text
    return f"{text} Default: {CONSTANTS.get(default, default)}.".replace("`", "")


def wrapped(text, indent=""):
    """Returns a comment with lines of at most 100 characters."""
    lines, line = [], f"{indent}//"
    for word in text.split():
        if len(line.expandtabs(4)) + 1 + len(word) > 100:
            lines.append(line)
            line = f"{indent}//"
        line += f" {word}"
    return "\n".join([*lines, line]) + "\n"


def struct_text(struct):
    about = f"is the request {struct.operation}" if struct.operation else PARTS[struct.name]
    comment = struct.comment.replace("`", "") if struct.operation else ""
    text = wrapped(f"{struct.name} {about}. {sentence(comment)}")
    text += f"type {struct.name} struct {{\n"
    for member in struct.members:
        text += wrapped(field_comment(struct, member), "\t")
        text += f"\t{go_name(member.name)} {go_type(member)[0]}\n"
    if struct.writes:
        text += "\tWriteOptions\n"
    text += "}\n\n"
    text += f"func (r {struct.name}) encode(m *message) {{\n\tm.open()\n"
    text += "".join(f"\t{go_type(member)[1]}\n" for member in struct.members) + "\tm.close()\n}\n"
    operation = struct.operation or (struct.name.endswith("Alias") and
                                     re.sub(r"(?<!^)([A-Z])", r"_\1", struct.name).lower())
    if operation:
        text += f'\nfunc ({struct.name}) operation() string {{ return "{operation}" }}\n'
    return text


def enum_text(name, words):
    width = max(len(go_name(word)) for word in words)
    constants = "".join(f'\t{go_name(word):{width}} {name} = "{word}"\n' for word in words)
    return f"// {name} is one of the constants of this type.\ntype {name} string\n\nconst (\n{constants})\n"


def files(requests):
    parts = ["// Code generated by tools/generate/models_go.py from schema/request.fbs. DO NOT EDIT.\n\n"
             "//go:build cgo\n\npackage grape\n"]
    parts += [enum_text(name, words) for name, words in request_tables.WORDS.items()]
    parts += [struct_text(each) for each in requests if is_needed(each)]
    return {PATH: "\n".join(parts)}
