"""Writes the tables of members in docs/requests.md from the schema.

The page marks the place of each table with `<!-- members: NAME -->` and `<!-- end -->`. NAME is an
operation or a table of the schema.
"""

import re

from compiled_schema import BOOL, LIST, SCALARS, STRING, TABLE

MARKED = re.compile(r"(<!-- members: (\w+) -->\n).*?(<!-- end -->)", re.S)
DEFAULT = re.compile(r"(?:^|; )missing: (.*)$")

POINTS = "array of [points](#points)"
SELECTION = "boolean, or [selection](#selecting-payloads-and-vectors)"
# The types of values that have their own readers, by the attribute `as` or the name of the table.
TYPES = {
    "Path": "[path](#paths)", "IndexedPath": "[path](#paths)",
    "TtlPath": "[path](#paths)", "Paths": "array of [paths](#paths)",
    "VectorNames": "array of strings", "Filter": "[filter](filters.md)",
    "SelectionFilter": "[filter](filters.md)", "UpdateFilter": "[filter](filters.md)",
    "Object": "object", "Payload": "object",
    "Quantization": "[quantisation](quantization.md)", "QuantizationDiff": "[quantisation](quantization.md)",
    "Schema": "string or object", "Points": POINTS, "PointVectors": POINTS, "Columns": "object",
    "WithPayload": SELECTION, "WithVectors": SELECTION, "OrderBy": "[path](#paths) or object",
    "IdfCorpus": "string or object", "Query": "[query](#queries)", "Prefetch": "array of [prefetches](#prefetches), or one of them",
    "MaxSim": '`{"comparator": "max_sim"}`', "Modifier": '`"none"`, `"idf"`',
    "SparseVectorParams": "object", "LookupFrom": "object", "WithLookup": "string or object",
    "PointId": "[id](#ids)",
    "IdColumn": "array of [ids](#ids)", "NamedVector": "[vector](#vectors) or object",
    "VectorParams": "object", "VectorDiff": "object", "SparseVectorDiff": "object",
}
WORDS = {
    "Distance": ["Cosine", "Dot", "Euclid", "Manhattan", "Hamming"],
    "Datatype": ["float32", "float16", "uint8", "turbo4", "turbo8", "turbo16", "int8"],
    "Placement": ["cached", "pinned", "cold"],
    "UpdateMode": ["upsert", "insert_only", "update_only"],
    "VectorIndex": ["automatic", "graph", "partitions"],
}
# The maximum lengths of lists that the schema does not state.
LENGTHS = {"Points": "points_per_request_max", "PointVectors": "points_per_request_max",
           "IdColumn": "points_per_request_max"}
COLLECTION = "the name of the collection or an alias"


class Tables:
    """`limits` is the text of core/base/limits.h."""

    def __init__(self, schema, limits):
        self.schema, self.limits = schema, limits

    def table(self, message):
        rows = ["| member | type | default | meaning |", "|---|---|---|---|"]
        rows += [self.row(field, others) for field, others in self.members(message)]
        return "\n".join(rows) + "\n"

    def members(self, message):
        """Yields each member in JSON with the names of its alternatives."""
        one_of = message.attributes.get("one_of", "").split()
        for field in message.fields:
            name = json_name(field)
            if "inline" in field.attributes:
                yield from self.members(self.schema.messages[field.index])
            elif name:
                yield field, [each for each in one_of if name in one_of and each != name]

    def row(self, field, others):
        name = f"`{json_name(field)}`"
        if "alias" in field.attributes:
            name += f" or `{field.attributes['alias']}`"
        comment = field.comment
        if not comment and field.attributes.get("as") == "CollectionName":
            comment = COLLECTION
        meaning = DEFAULT.sub("", comment)
        if not meaning:
            raise SystemExit(f"schema: the field {field.name} needs a `///` comment")
        kind = self.type(field) + self.bounds(field)
        return f"| {name} | {kind} | {self.default(field, others)} | {meaning} |"

    def type(self, field):
        key = self.key(field)
        if key in TYPES:
            return TYPES[key]
        if key in WORDS:
            return ", ".join(f'`"{word}"`' for word in WORDS[key])
        if field.base == BOOL:
            return "boolean"
        if field.base in SCALARS:
            return "number" if SCALARS[field.base] in ("float", "double") else "integer"
        return {STRING: "string", TABLE: "object", LIST: "array of objects"}[field.base]

    def key(self, field):
        """The attribute `as`, or the name of the table or enum; "" for other types."""
        if field.index < 0 or "as" in field.attributes:
            return field.attributes.get("as", "")
        types = self.schema.enums if field.base in SCALARS else self.schema.messages
        return types[field.index].name

    def default(self, field, others):
        stated = DEFAULT.search(field.comment)
        if others:
            return "required, or " + " or ".join(f"`{each}`" for each in others)
        if "mandatory" in field.attributes:
            return "required"
        return stated[1] if stated else self.value(field)

    def value(self, field):
        if field.base not in SCALARS or field.is_nullable:
            return "none"
        if "init" in field.attributes:
            return f"`{field.attributes['init']}`"
        if field.index >= 0:
            return f'`"{WORDS[self.schema.enums[field.index].name][0]}"`'
        if field.base == BOOL:
            return "`true`" if field.default else "`false`"
        return f"`{field.default}`"

    def bounds(self, field):
        low = field.attributes.get("min")
        high = field.attributes.get("max", LENGTHS.get(self.key(field)))
        if high is None:
            return ""
        return f" ({low} to {self.limit(high)})" if low else f" (maximum {self.limit(high)})"

    def limit(self, name):
        digits = name if name.isdigit() else re.search(rf"\b{name} = ([\d']+);", self.limits)[1]
        number = int(digits.replace("'", ""))
        return f"{number:,}"


def json_name(field):
    return field.attributes.get("json", field.name)


def updated_page(page, schema, operations, limits):
    """Returns the page with new tables. `operations` maps the names of operations to messages."""
    tables, messages = Tables(schema, limits), {**schema.by_name, **operations}
    marked = {match[2] for match in MARKED.finditer(page)}
    missing = [name for name, message in operations.items()
               if message.fields and name not in marked]
    if missing:
        raise SystemExit(f"docs/requests.md: no table of members for {', '.join(missing)}")
    return MARKED.sub(lambda match: match[1] + tables.table(messages[match[2]]) + match[3], page)
