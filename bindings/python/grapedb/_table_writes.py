"""Upserts tables part by part."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Any

from . import _native
from . import _replies as replies
from . import _requests as requests
from . import _tables as tables
from ._arguments import as_list
from .errors import Error
from .results import Written

_COMMON = ("transaction", "durability")


class TableWriter:
    """`options` are those of grape_upsert_arrow(), without the columns of vectors and payloads."""

    def __init__(self, native: _native.Database, options: Mapping[str, Any], params: Mapping[str, Any]) -> None:
        self._native, self._options, self._params = native, options, params
        self._rows = 0
        self._written = Written(0, 0, False)

    def write(self, table: Any, vectors: object, payloads: Iterable[Any] | None) -> Written:
        options: dict[str, Any] = {}
        payloads = None if payloads is None else as_list(payloads, "payloads")
        try:
            for part in tables.parts(table):
                source, names, dense = tables.columns_of(part)
                chosen = options["vectors"] if options else tables.vector_columns(vectors, names, dense, self._params)
                fields = tables.payload_columns(payloads, names, [self._options["id"], *chosen.values()])
                options = {**self._options, "vectors": chosen, "payload": fields}
                if tables.package_of(part) == "pandas":
                    self._write_frame(source, options)
                else:
                    self._native.upsert_arrow(source, requests.encode(options)[0], tables.ROWS, self._count)
        except Error as error:
            if self._rows:
                error.add_note(f"The first {self._rows} rows were written. Positions in the message count from there, "
                               "or from the beginning of that batch of the table.")
            raise
        if not self._rows:
            self._send(0, {"points": []})  # for the version
        return self._written

    def _write_frame(self, frame: Any, options: Mapping[str, Any]) -> None:
        vectors = {name: frame[column] for name, column in options["vectors"].items()}
        self._send(len(frame), requests.upsert_body(frame[options["id"]], vectors,
                                                    tables.rows_of(frame[options["payload"]])))

    def _send(self, rows: int, body: dict[str, Any]) -> None:
        body |= {name: self._options[name] for name in ("collection_name", "update_mode")}
        message = {"upsert_points": body} | {name: self._options[name] for name in _COMMON}
        self._count(rows, self._native.request(_native.JSON, *requests.encode(message)))

    def _count(self, rows: int, reply: _native.Buffer) -> None:
        last = replies.written(json.loads(bytes(reply))["result"])
        self._rows += rows
        self._written = Written(last.version, (self._written.points or 0) + (last.points or 0), False)
