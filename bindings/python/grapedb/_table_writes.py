"""Writes tables part by part."""

from __future__ import annotations

import contextlib
import json
import warnings
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from . import _native
from . import _replies as replies
from . import _requests as requests
from . import _tables as tables
from . import _texts as texts
from ._arguments import as_list
from ._connection import AsyncConnection, Connection
from .errors import InvalidError
from .results import Written

_COMMON = ("transaction", "durability")
_NO_TABLE = "table: expected a table, such as a DataFrame"


class TableWriter:
    """`options` are those of grape_upsert_arrow(), without the columns of vectors and payloads."""

    def __init__(self, connection: Connection | AsyncConnection, options: Mapping[str, Any],
                 config: Mapping[str, Any]) -> None:
        self._connection, self._native, self._options = connection, connection.native, options
        self._params, self._texts = config["params"], texts.settings_if_any(config)
        self._rows = 0
        self._written = Written(0, 0, False)

    def write(self, table: Any, vectors: object, payloads: Iterable[Any] | None) -> Written:
        options: dict[str, Any] = {}
        payloads = None if payloads is None else as_list(payloads, "payloads")
        with self._noting_progress():
            for part in tables.parts(tables.with_one_type(table, self._options["id"])):
                source, names, dense = tables.columns_of(part)
                if vectors is ... and not options and self._has_only_texts(names, {*dense} - {*(payloads or ())}):
                    self._write_texts(part, source, tables.payload_columns(payloads, names, [self._options["id"]]))
                    continue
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
                if self._texts and self._texts.field in fields and not self._rows:
                    warnings.warn(f"set_payloads() changes the text in {self._texts.field!r}, but keeps the vector of "
                                  "the old text; upsert() and upsert_texts() replace both", stacklevel=4)
                for rows in _row_lists(part, source, [key, *fields]):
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

    def _has_only_texts(self, names: list[str], dense: set[str]) -> bool:
        named = [each for each in names if each in tables.vector_names(self._params) or each.split(".")[0] == "vector"]
        return self._texts is not None and self._texts.field in names and not dense and not named

    def _write_texts(self, part: Any, source: Any, fields: list[str]) -> None:
        assert self._texts is not None
        key, field = self._options["id"], self._texts.field
        self._connection.need_model(self._texts.model)
        for rows in _row_lists(part, source, [key, field, *fields]):
            vectors, payloads = texts.points_of(self._texts, [row[field] for row in rows],
                                                [{name: row[name] for name in fields} for row in rows])
            self._send("upsert_points", len(rows), requests.upsert_body([row[key] for row in rows], vectors, payloads))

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


def _row_lists(part: Any, source: Any, names: list[str]) -> Iterator[list[dict[str, Any]]]:
    for piece in tables.slices(part, source, list(dict.fromkeys(names))):
        rows = tables.rows_of(piece)
        if tables.package_of(piece) == "pandas":  # All kinds of missing values become None.
            rows = json.loads(requests.encode({"upsert_points": {"payloads": rows}})[0])["upsert_points"]["payloads"]
        yield rows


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
