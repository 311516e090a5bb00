"""Writes tables part by part."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from . import _native
from . import _replies as replies
from . import _requests as requests
from . import _tables as tables
from ._arguments import as_list
from .errors import InvalidError
from .results import Written

_COMMON = ("transaction", "durability")
_NO_TABLE = "table: expected a table, such as a DataFrame"


class TableWriter:
    """`options` are those of grape_upsert_arrow(), without the columns of vectors and payloads."""

    def __init__(self, native: _native.Database, options: Mapping[str, Any], params: Mapping[str, Any]) -> None:
        self._native, self._options, self._params = native, options, params
        self._rows = 0
        self._written = Written(0, 0, False)

    def write(self, table: Any, vectors: object, payloads: Iterable[Any] | None) -> Written:
        options: dict[str, Any] = {}
        payloads = None if payloads is None else as_list(payloads, "payloads")
        with self._noting_progress():
            for part in tables.parts(tables.with_one_type(table, self._options["id"])):
                source, names, dense = tables.columns_of(part)
                chosen = options["vectors"] if options else tables.vector_columns(vectors, names, dense, self._params)
                fields = tables.payload_columns(payloads, names, [self._options["id"], *chosen.values()])
                options = {**self._options, "vectors": chosen, "payload": fields}
                if tables.package_of(part) == "pandas":
                    self._write_frame(source, options)
                else:
                    self._native.upsert_arrow(source, requests.encode(options)[0], tables.ROWS, self._count)
        if not self._rows:
            self._send("upsert_points", 0, {"points": []})  # for the version
        return self._written

    def set_payloads(self, table: Any, columns: Iterable[str] | None, missing: str) -> Written:
        if missing not in ("error", "keep", "delete"):
            raise InvalidError(f'missing: expected "error", "keep" or "delete", got {missing!r}')
        columns, key = None if columns is None else as_list(columns, "columns"), self._options["id"]
        with self._noting_progress():
            for part in tables.parts(tables.with_one_type(table, key), _NO_TABLE):
                source, names, dense = tables.columns_of(part, _NO_TABLE)
                fields = _fields_to_set(columns, names, dense + tables.vector_names(self._params), key)
                for piece in tables.slices(part, source, list(dict.fromkeys([key, *fields]))):
                    rows = tables.rows_of(piece)
                    if tables.package_of(piece) == "pandas":  # All kinds of missing values become None.
                        message = requests.encode({"upsert_points": {"payloads": rows}})[0]
                        rows = json.loads(message)["upsert_points"]["payloads"]
                    self._send("batch_update", len(rows), {"operations": [
                        {"set_payload": {"points": [row[key]], "payload": _changes(row, i, fields, missing)}}
                        for i, row in enumerate(rows)]})
        return self._written if self._rows else Written(None, 0, False)

    @contextlib.contextmanager
    def _noting_progress(self) -> Iterator[None]:
        try:
            yield
        except Exception as error:  # also from the package that reads the table
            if self._rows:
                error.add_note(f"The first {self._rows} rows were written. Positions in the message count from there, "
                               "or from the beginning of that batch of the table.")
            raise

    def _write_frame(self, frame: Any, options: Mapping[str, Any]) -> None:
        vectors = {name: frame[column] for name, column in options["vectors"].items()}
        body = requests.upsert_body(frame[options["id"]], vectors, tables.rows_of(frame[options["payload"]]))
        self._send("upsert_points", len(frame), body)

    def _send(self, operation: str, rows: int, body: dict[str, Any]) -> None:
        body |= {name: self._options[name] for name in ("collection_name", "update_mode") if name in self._options}
        message = {operation: body} | {name: self._options[name] for name in _COMMON}
        self._count(rows, self._native.request(_native.JSON, *requests.encode(message)))

    def _count(self, rows: int, reply: _native.Buffer) -> None:
        last = replies.written(json.loads(bytes(reply))["result"])
        self._rows += rows
        self._written = Written(last.version, (self._written.points or 0) + (last.points or 0), False)


def _fields_to_set(given: list[str] | None, names: list[str], vectors: list[str], key: str) -> list[str]:
    if len(set(names)) != len(names):
        raise InvalidError("table: two columns have the same name")
    fields = tables.payload_columns(given, names, [key])
    if not fields:
        raise InvalidError("columns: expected at least one column besides the ids")
    for name in fields if given is None else ():
        if name in vectors or name.partition(".")[0] == "vector":
            raise InvalidError(f"columns: {name!r} looks like vectors; list the columns to store in the payloads")
    return fields


def _changes(row: Mapping[str, Any], position: int, fields: list[str], missing: str) -> dict[str, Any]:
    """Returns the payload for the request set_payload, in which None deletes a field."""
    for name in fields if missing == "error" else ():
        if row[name] is None:
            raise InvalidError(f"column {name!r}, row {position}: the value is missing; pass "
                               'missing="keep" to keep the stored value, or missing="delete" to delete the field')
    return {name: row[name] for name in fields if row[name] is not None or missing == "delete"}
