"""Describes the results of operations, from schema/reply.fbs. The comment at its top explains the attributes."""

from collections.abc import Iterator

from compiled_schema import LIST, SCALARS, TABLE, Field, Message, Schema
from openapi_json import COUNT, FLAG, Json, about, array, by_name, nullable, record, ref
from openapi_requests import plain_type
from openapi_results import ADDED, FORMS, FUNCTIONS, TYPES, WITH_BOOLEAN, success
from replies import JSON_ENTRY, Replies

RESULTS = "tools/generate/openapi_results.py"
USAGE = record(payload_reads=about("payloads that were read because no index could decide a condition", COUNT))


class Results:
    def __init__(self, schema: Schema, text: str) -> None:
        self.schema, self.replies = schema, Replies(schema, text)

    def body(self, operation: str, table: Message, form: str) -> Json:
        """The whole reply to an operation. `table` is that of its request."""
        if operation in WITH_BOOLEAN:
            return success(FLAG, grape=ref("Commit"))
        if form not in FORMS:
            raise SystemExit(f"{operation}: add the form {form} to FORMS in {RESULTS}")
        reply = self.schema.by_name[table.attributes["reply"]]
        return success(FORMS[form](ref(reply.name)), **({"usage": USAGE} if self.reads_payloads(reply) else {}))

    def reads_payloads(self, table: Message) -> bool:
        inner = [self.schema.messages[each.index] for each in table.fields if each.element == TABLE]
        return any(field.name == "payload_reads" for each in (table, *inner) for field in each.fields)

    def component(self, table: Message) -> Json:
        if "json" in table.attributes.get("by_hand", "").split():
            raise SystemExit(f"{table.name}: add it to COMPONENTS in {RESULTS}, because its JSON is written by hand")
        fields = {each.name: each for each in self.replies.members(table)}
        comment, _, text = table.comment.partition("JSON:")
        layout = text.split() or list(fields)
        if layout[0].startswith("="):
            return about(comment.strip(), self.type(fields[layout[0][1:]]))
        out = self.object(iter(layout), fields)
        out["properties"] |= ADDED.get(table.name, {})
        return about(comment.strip(), out)

    def object(self, layout: Iterator[str], fields: dict[str, Field]) -> Json:
        """Reads the entries of a comment `JSON:` up to the end of the current object."""
        members: dict[str, Json] = {}
        optional: list[str] = []
        for entry in layout:
            found = JSON_ENTRY.fullmatch(entry)
            if found is None or entry == "}":
                break
            name, source, mark = found[1] or found[2], found[2], found[3] or ""
            if mark == "{":
                members[name] = self.object(layout, fields)
            elif mark == "()":
                if source not in FUNCTIONS:
                    raise SystemExit(f"{source}(): add its members to FUNCTIONS in {RESULTS}")
                members |= FUNCTIONS[source]
                optional += [] if found[1] else FUNCTIONS[source]
            else:
                members[name] = self.member(fields[source], mark)
                optional += [name] if mark == "?" else []
        return record(" ".join(optional), **members)

    def member(self, field: Field, mark: str) -> Json:
        out = self.type(field)
        if mark.startswith("["):
            return about(f"by {mark[1:-1]}", by_name(out["items"]))
        can_be_missing = "optional" in field.attributes or (field.base in SCALARS and field.is_nullable)
        return about(field.comment, nullable(out) if can_be_missing and mark != "?" else out)

    def type(self, field: Field) -> Json:
        key = self.replies.key(field)
        if "as" in field.attributes:
            if key not in TYPES:
                raise SystemExit(f"{field.name}: add the type {key} to TYPES in {RESULTS}")
            return TYPES[key]
        is_table = TABLE in (field.base, field.element)
        item = TYPES.get(key, ref(key)) if is_table else plain_type(self.schema, field)
        return array(item) if field.base == LIST else item
