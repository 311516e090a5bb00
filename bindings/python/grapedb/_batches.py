"""Sends batches of pyarrow to the program `grape`, which makes the structs of Arrow's C data interface from them.

A batch is a line with # and a description in JSON, and then its buffers. Arrow's own format for streams would need a
library in the program. The reader is tools/grape/input/arrow_batch.cc.
"""

from __future__ import annotations

import ctypes
import json
from typing import Any, BinaryIO

from ._frames import need

_ALIGNMENT = 16
_POINTERS = ctypes.POINTER(ctypes.c_void_p)


class _Schema(ctypes.Structure):
    _fields_ = (("format", ctypes.c_char_p), ("name", ctypes.c_char_p), ("metadata", ctypes.c_void_p),
                ("flags", ctypes.c_int64), ("n_children", ctypes.c_int64), ("children", _POINTERS),
                ("dictionary", ctypes.c_void_p))


class _Array(ctypes.Structure):
    _fields_ = (("length", ctypes.c_int64), ("null_count", ctypes.c_int64), ("offset", ctypes.c_int64),
                ("n_buffers", ctypes.c_int64), ("n_children", ctypes.c_int64), ("buffers", _POINTERS),
                ("children", _POINTERS))


class _UnknownSizeError(Exception):
    """The interface has no sizes of buffers, and pyarrow does not list those of nested dictionaries and views."""


def _address(capsule: object, name: bytes) -> int:
    get_pointer = ctypes.PYFUNCTYPE(ctypes.c_void_p, ctypes.py_object, ctypes.c_char_p)
    return int(get_pointer(("PyCapsule_GetPointer", ctypes.pythonapi))(capsule, name))


def _metadata(address: int) -> bytes:
    """It is a count, and that many keys and values, each after its size."""
    end = address + 4
    for _ in range(2 * ctypes.c_int32.from_address(address).value):
        end += 4 + ctypes.c_int32.from_address(end).value
    return ctypes.string_at(address, end - address)


def _own_column(column: Any) -> Any:
    """A slice or a dictionary would bring along the values of other batches."""
    arrow = need("pyarrow")
    if arrow.types.is_dictionary(column.type):
        column = _own_column(column.dictionary).take(column.indices)
    if arrow.types.is_string_view(column.type):
        column = column.cast(arrow.large_string())
    return arrow.concat_arrays([column]) if column.get_total_buffer_size() > 1.25 * column.nbytes + 4096 else column


class _Message:
    def __init__(self, batch: Any) -> None:
        every = [each for column in batch.columns for each in column.buffers() if each is not None]
        self._buffers = {each.address: each for each in sorted(every, key=len)}
        self.pieces: list[Any] = []
        self.size = 0

    def _add(self, piece: Any) -> int:
        start, padding = self.size, bytes(-len(piece) % _ALIGNMENT)
        self.pieces += [piece, padding]
        self.size += len(piece) + len(padding)
        return start

    def describe(self, schema_address: int, array_address: int) -> dict[str, Any]:
        schema, array = _Schema.from_address(schema_address), _Array.from_address(array_address)
        addresses = array.buffers[:array.n_buffers] if array.n_buffers else []
        if schema.dictionary or any(each and each not in self._buffers for each in addresses):
            raise _UnknownSizeError
        return {"format": schema.format.decode(), "name": (schema.name or b"").decode(),
                "metadata": self._add(_metadata(schema.metadata)) if schema.metadata else None,
                "length": array.length, "offset": array.offset, "has_nulls": array.null_count != 0,
                "buffers": [self._add(self._buffers[each]) if each else None for each in addresses],
                "children": [self.describe(schema.children[i], array.children[i]) for i in range(schema.n_children)]}


def write_batch(batch: Any, out: BinaryIO) -> bool:
    """Returns False, and writes nothing, if the batch has a type that cannot be sent."""
    arrow = need("pyarrow")
    try:
        batch = arrow.record_batch([_own_column(each) for each in batch.columns], batch.schema.names)
        (schema, array), message = batch.__arrow_c_array__(), _Message(batch)
        description = message.describe(_address(schema, b"arrow_schema"), _address(array, b"arrow_array"))
    except (_UnknownSizeError, arrow.ArrowNotImplementedError):
        return False
    out.write(b"#%s\n" % json.dumps({"bytes": message.size, "batch": description}).encode())
    out.writelines(message.pieces)
    return True
