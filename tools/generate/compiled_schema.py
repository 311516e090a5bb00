"""Reads a schema that flatc compiled with `-b --schema --bfbs-comments`."""

import struct

# Base types of fields, as in reflection.fbs.
UNION_TYPE, BOOL, STRING, LIST, TABLE, UNION = 1, 2, 13, 14, 15, 16
SCALARS = {2: "bool", 3: "int8_t", 4: "uint8_t", 5: "int16_t", 6: "uint16_t", 7: "int32_t",
           8: "uint32_t", 9: "int64_t", 10: "uint64_t", 11: "float", 12: "double"}


class Table:
    """A FlatBuffers table; `slot` is the id of a field."""

    def __init__(self, data, at):
        self.data, self.at = data, at
        self.vtable = at - struct.unpack_from("<i", data, at)[0]
        self.vtable_bytes = struct.unpack_from("<H", data, self.vtable)[0]

    def _place(self, slot):
        entry = 4 + 2 * slot
        if entry >= self.vtable_bytes:
            return None
        offset = struct.unpack_from("<H", self.data, self.vtable + entry)[0]
        return self.at + offset if offset else None

    def _target(self, place):
        return place + struct.unpack_from("<I", self.data, place)[0]

    def _text(self, at):
        size = struct.unpack_from("<I", self.data, at)[0]
        return self.data[at + 4:at + 4 + size].decode()

    def number(self, slot, code, default=0):
        place = self._place(slot)
        return default if place is None else struct.unpack_from("<" + code, self.data, place)[0]

    def text(self, slot):
        place = self._place(slot)
        return "" if place is None else self._text(self._target(place))

    def table(self, slot):
        place = self._place(slot)
        return None if place is None else Table(self.data, self._target(place))

    def _items(self, slot):
        place = self._place(slot)
        if place is None:
            return []
        first = self._target(place)
        count = struct.unpack_from("<I", self.data, first)[0]
        return [self._target(first + 4 + 4 * i) for i in range(count)]

    def tables(self, slot):
        return [Table(self.data, at) for at in self._items(slot)]

    def texts(self, slot):
        return [self._text(at) for at in self._items(slot)]


def attributes(table, slot):
    return {each.text(0): each.text(1) for each in table.tables(slot)}


def comment(lines):
    return " ".join(line.strip() for line in lines)


def short(name):
    return name.rsplit(".", 1)[-1]


class Field:
    def __init__(self, table):
        kind = table.table(1)
        self.name, self.id = table.text(0), table.number(2, "H")
        self.base = kind.number(0, "b")
        self.index = kind.number(2, "i", -1)  # of the table, union or enum
        self.default = table.number(4, "q")
        self.element = kind.number(1, "b")  # the base type of the items of a list
        self.is_deprecated = bool(table.number(6, "B"))
        self.is_nullable = bool(table.number(11, "B"))
        self.attributes = attributes(table, 9)
        self.comment = comment(table.texts(10))


class Message:
    """A table of the schema, with its fields in the order of their ids."""

    def __init__(self, table):
        self.name = short(table.text(0))
        fields = [Field(each) for each in table.tables(1)]
        self.fields = sorted((f for f in fields if f.base != UNION_TYPE), key=lambda f: f.id)
        self.attributes = attributes(table, 5)
        self.comment = comment(table.texts(6))


class Enum:
    """An enum or a union; `values` are pairs of name and number."""

    def __init__(self, table):
        self.name = short(table.text(0))
        self.values = [(short(v.text(0)), v.number(1, "q")) for v in table.tables(1)]


class Schema:
    def __init__(self, data):
        root = Table(data, struct.unpack_from("<I", data, 0)[0])
        self.messages = [Message(each) for each in root.tables(0)]
        self.enums = [Enum(each) for each in root.tables(1)]
        self.by_name = {message.name: message for message in self.messages}
