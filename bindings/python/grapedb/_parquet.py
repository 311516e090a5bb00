"""The Parquet files of `grape export`. docs/formats/export.md describes them."""

from __future__ import annotations

import base64
import collections
import json
import os
from collections.abc import Iterator
from typing import Any, BinaryIO, NamedTuple

import numpy as np

from . import _tables as tables
from ._frames import need
from ._requests import numbers
from .errors import InvalidError

_KEY = b"grape_export"
_PAYLOAD_COLUMNS_MAX = 500
_GROUP_BYTES = 64 << 20  # of JSON


class _Column(NamedTuple):
    name: str
    #: "id", "vector" or "payload".
    part: str
    #: The name of the vector or the field. None: the whole part.
    key: str | None
    #: A key of `_types()`.
    kind: str

    def take(self, point: dict[str, Any]) -> Any:
        whole = point.get(self.part)
        if self.part == "vector" and not isinstance(whole, dict):
            whole = {"": whole}
        if self.key is not None and self.key not in (whole or {}):
            return None
        value = whole if self.key is None or whole is None else whole[self.key]
        return json.dumps(value, ensure_ascii=False) if self.kind == "json" else value

    def put(self, value: Any, point: dict[str, Any]) -> None:
        if value is None:
            return
        if self.kind == "json":
            value = json.loads(value)
        elif self.kind == "dense":
            vector = np.ascontiguousarray(numbers(value, f"column {self.name!r}"), np.float32)
            value = {"float32": base64.b64encode(vector.data).decode()}
        if self.key is None:
            point[self.part] = value
        else:
            point.setdefault(self.part, {})[self.key] = value


def _types(arrow: Any) -> dict[str, Any]:
    floats = arrow.list_(arrow.float32())
    return {"bool": arrow.bool_(), "int": arrow.int64(), "uint": arrow.uint64(), "float": arrow.float64(),
            "str": arrow.string(), "strs": arrow.list_(arrow.string()), "json": arrow.json_(), "dense": floats,
            "multi": arrow.list_(floats),
            "sparse": arrow.struct({"indices": arrow.list_(arrow.uint32()), "values": floats})}


def _kind_of(value: object) -> str:
    """Only JSON tells a field that is null from a missing one."""
    if isinstance(value, list):
        return "strs" if all(isinstance(each, str) for each in value) else "json"
    is_plain = isinstance(value, (str, float)) or (isinstance(value, int) and value < 2**63)
    return type(value).__name__ if is_plain else "json"


def _plan_columns(header: dict[str, Any], points: Iterator[dict[str, Any]]) -> list[_Column]:
    ids: set[str] = set()
    fields: dict[str, set[str]] = collections.defaultdict(set)
    for point in points:
        ids.add("str" if isinstance(point["id"], str) else "uint")
        for key, value in (point.get("payload") or {}).items():
            if len(fields) <= _PAYLOAD_COLUMNS_MAX:
                fields[key].add(_kind_of(value))
    columns = [_Column("id", "id", None, ids.pop() if len(ids) == 1 else "json")]
    dense = header["vectors"] or {}
    dense = {"": dense} if isinstance(dense.get("size"), int) else dense
    kinds = {name: "multi" if each.get("multivector_config") else "dense" for name, each in dense.items()}
    for name, kind in (kinds | dict.fromkeys(header["sparse_vectors"] or {}, "sparse")).items():
        columns.append(_Column(f"vector.{name}" if name else "vector", "vector", name, kind))
    if len(fields) > _PAYLOAD_COLUMNS_MAX:
        return [*columns, _Column("payload", "payload", None, "json")]
    for key, found in fields.items():
        name = key or "payload."
        while name in [each.name for each in columns]:
            name = f"payload.{name}"
        columns.append(_Column(name, "payload", key, found.pop() if len(found) == 1 else "json"))
    return columns


def write_parquet(lines: BinaryIO, path: str) -> None:
    """Converts an export in JSON lines, which it reads twice."""
    arrow, parquet = need("pyarrow"), need("pyarrow.parquet")
    lines.seek(0)
    header = json.loads(first := lines.readline())
    columns, types = _plan_columns(header, map(json.loads, lines)), _types(arrow)
    schema = arrow.schema([(each.name, types[each.kind]) for each in columns],
                          {_KEY: json.dumps({"version": 1, "header": header, "columns": columns})})
    lines.seek(len(first))
    with open(path, "wb") as file:
        with parquet.ParquetWriter(file, schema, compression="zstd", write_page_checksum=True) as writer:
            while points := [json.loads(each) for each in lines.readlines(_GROUP_BYTES)]:
                writer.write_table(arrow.table([arrow.array([each.take(point) for point in points], types[each.kind])
                                                for each in columns], schema=schema))
        file.flush()
        os.fsync(file.fileno())


def exported_lines(file: Any) -> Iterator[list[bytes]] | None:
    """Returns the lines of the export in a ParquetFile. Returns None if it is none, or if its columns were changed."""
    stored = json.loads((file.schema_arrow.metadata or {}).get(_KEY, "null"))
    if stored is not None and stored["version"] != 1:
        raise InvalidError(f"grape_export: format {stored['version']} is not supported; expected 1")
    columns = [_Column(*each) for each in stored["columns"]] if stored else []
    if not columns or [each.name for each in columns] != file.schema_arrow.names:
        return None

    def lines() -> Iterator[list[bytes]]:
        # Other programs keep the metadata when they filter the rows.
        yield [json.dumps(stored["header"] | {"points": file.metadata.num_rows}).encode()]
        for batch in tables.parquet_batches(file):
            points: list[dict[str, Any]] = [{} for _ in range(len(batch))]
            for column, values in zip(columns, batch.columns, strict=True):
                for point, value in zip(points, tables.plain_column(values) if column.kind == "dense"
                                        else values.to_pylist(), strict=True):
                    column.put(value, point)
            yield [json.dumps(each, separators=(",", ":")).encode() for each in points]

    return lines()
