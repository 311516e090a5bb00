"""The methods of `Collection` that write points."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from types import EllipsisType
from typing import Any, Literal

from . import _replies as replies
from . import _requests as requests
from . import _tables as tables
from . import _texts as text_search
from ._arguments import as_list
from ._connection import Connection
from ._table_writes import TableWriter
from ._types import Durability, PointId, PointIds, Table, Vectors
from .errors import InvalidError
from .filters import FilterLike
from .results import Written


class _CollectionWrites:
    def __init__(self, connection: Connection, name: str, transaction: int | None = None) -> None:
        self._connection = connection
        self._transaction = transaction
        #: The name of the collection, or an alias.
        self.name = name

    def __repr__(self) -> str:
        return f"<grapedb.{type(self).__name__} {self.name!r}>"

    def _send(self, operation: str, body: Mapping[str, Any], durability: Durability | None = None,
              idempotency_key: str | None = None) -> Any:
        return self._connection.send({operation: {"collection_name": self.name, **body},
                                      "transaction": self._transaction,
                                      "durability": durability, "idempotency_key": idempotency_key})

    def _config(self) -> Any:
        """A transaction does not allow this request."""
        return self._connection.send({"get_collection": {"collection_name": self.name}})["config"]

    # --- writing points ---

    def upsert(self, ids: PointIds | Table, vectors: Vectors | Mapping[str, Vectors] | EllipsisType | None = ...,
               payloads: Iterable[Mapping[str, Any] | None] | Iterable[str] | Table | None = None, *,
               id_column: str = "id",
               mode: Literal["upsert", "insert_only", "update_only"] = "upsert",
               if_versions: Iterable[int | None] | None = None, durability: Durability | None = None,
               idempotency_key: str | None = None) -> Written:
        """Inserts points. Points with the same ids are replaced, with their vectors and payloads.

        >>> words.upsert([4, 5], [[1, 0], [0, 1]], [{"word": "fir"}, {"word": "yew"}])
        Written(version=2, points=2, repeated=False)

        The arguments can be columns and tables of pandas, polars, Arrow or Hugging Face, whose missing values
        become None. Or `ids` is a whole table, also of DuckDB, or a ParquetFile: `upsert(table)`. Then `vectors`
        and `payloads` name its columns, if they are not obvious. A whole table may be larger than the memory,
        because it is written in parts; after an error, the earlier parts remain. If it has the collection's
        `text_field` but no vectors, these are computed as by `upsert_texts()`.

        Args:
            id_column: The column of a whole table that has the ids.
            ids: One id for each point. If an id occurs several times, its last point is kept.
            vectors: One row for each point. A NumPy array of the type float32, float16, uint8 or int8 is
                not copied. For named vectors, a dictionary: `{"image": array, "text": array}`.
                Sparse vectors are dictionaries with the values that are not zero, such as
                `{3: 0.5, 17: 2.0}`, and multi-vectors are two-dimensional arrays.
                Or texts with their model: `[{"text": "...", "model": "..."}]`.
            payloads: For each point a dictionary, or None. Values must be JSON; NumPy values, dates,
                UUIDs and paths are converted.
            mode: "insert_only" skips points that exist, "update_only" those that do not.
            if_versions: For each point the version that it must have, or None. 0: the point must
                not exist. If one differs, ConflictError is raised and nothing changes.
        """
        if vectors is ... or tables.is_table(ids):
            if if_versions is not None or idempotency_key is not None:
                raise InvalidError("if_versions, idempotency_key: not allowed with a table, which takes several writes")
            options = {"collection_name": self.name, "id": id_column, "update_mode": mode,
                       "transaction": self._transaction, "durability": durability}
            writer = TableWriter(self._connection, options, self._config())
            return self._connection.call(writer.write, ids, vectors, payloads)
        body = requests.upsert_body(ids, vectors, None if payloads is None else tables.rows_of(payloads),
                                    None if if_versions is None else as_list(if_versions, "if_versions"))
        return replies.written(self._send("upsert_points", {**body, "update_mode": mode}, durability, idempotency_key))

    def upsert_texts(self, ids: PointIds, texts: Iterable[str],
                     payloads: Iterable[Mapping[str, Any] | None] | Table | None = None, *,
                     durability: Durability | None = None, idempotency_key: str | None = None) -> Written:
        """Like `upsert()`, for a collection that was created with `model` and `text_field`. Each text becomes
        the vector of its point, and that field of its payload."""
        settings = text_search.settings_of(self._config())
        self._connection.call(self._connection.need_model, settings.model)
        vectors, rows = text_search.points_of(settings, texts, payloads)
        return self.upsert(ids, vectors, rows, durability=durability, idempotency_key=idempotency_key)

    def update_vectors(self, ids: PointIds, vectors: Vectors | Mapping[str, Vectors], *,
                       durability: Durability | None = None, idempotency_key: str | None = None
                       ) -> Written:
        """Replaces vectors of existing points. Their payloads and other vectors stay as they are."""
        points = requests.rows(ids, vectors)
        return replies.written(self._send("update_vectors", {"points": points}, durability,
                                          idempotency_key))

    def delete(self, points: PointId | PointIds | FilterLike, *, if_version: int | None = None,
               durability: Durability | None = None, idempotency_key: str | None = None) -> Written:
        """Deletes points by id or by filter. Ids that do not exist are ignored.

        >>> words.delete(Field("word") == "oak").points
        1

        An empty filter, `{}`, deletes all points.
        """
        body = {**requests.selection(points), "if_version": if_version}
        return replies.written(self._send("delete_points", body, durability, idempotency_key))

    def delete_vectors(self, points: PointId | PointIds | FilterLike, names: Iterable[str], *,
                       if_version: int | None = None, durability: Durability | None = None,
                       idempotency_key: str | None = None) -> Written:
        """Deletes the vectors with these names. "" is the unnamed vector."""
        body = {**requests.selection(points), "vector": as_list(names, "names"),
                "if_version": if_version}
        return replies.written(self._send("delete_vectors", body, durability, idempotency_key))

    # --- changing payloads ---

    def set_payload(self, points: PointId | PointIds | FilterLike, payload: Mapping[str, Any], *,
                    key: str | None = None, if_version: int | None = None,
                    durability: Durability | None = None, idempotency_key: str | None = None
                    ) -> Written:
        """Sets keys in the payloads of points. Other keys stay as they are, and a key with the value
        None is removed.

        With `key`, sets them in the object at this path: `key="source.pages[]"`.

        >>> words.set_payload([2], {"rank": 7})
        Written(version=2, points=1, repeated=False)
        """
        body = {**requests.selection(points), "payload": payload, "key": key,
                "if_version": if_version}
        return replies.written(self._send("set_payload", body, durability, idempotency_key))

    def set_payloads(self, table: Table, columns: Iterable[str] | None = None, *, id_column: str = "id",
                     missing: Literal["error", "keep", "delete"] = "error", durability: Durability | None = None
                     ) -> Written:
        """Sets payload fields from the `columns` of a table (default: all), which is written in parts as in `upsert()`.
        Vectors and other fields stay as they are, so a column for the collection's `text_field` gives a warning.
        An unknown id raises NotFoundError. A missing value raises InvalidError, unless `missing` says to "keep" the
        stored value or to "delete" the field."""
        options = {"collection_name": self.name, "id": id_column, "transaction": self._transaction,
                   "durability": durability}
        writer = TableWriter(self._connection, options, self._config())
        return self._connection.call(writer.set_payloads, table, columns, missing)

    def overwrite_payload(self, points: PointId | PointIds | FilterLike, payload: Mapping[str, Any],
                          *, if_version: int | None = None, durability: Durability | None = None,
                          idempotency_key: str | None = None) -> Written:
        """Replaces the payloads of points."""
        body = {**requests.selection(points), "payload": payload, "if_version": if_version}
        return replies.written(self._send("overwrite_payload", body, durability, idempotency_key))

    def delete_payload(self, points: PointId | PointIds | FilterLike, keys: Iterable[str], *,
                       if_version: int | None = None, durability: Durability | None = None,
                       idempotency_key: str | None = None) -> Written:
        """Deletes values from the payloads of points. `keys` are paths, such as "source.page"."""
        body = {**requests.selection(points), "keys": as_list(keys, "keys"), "if_version": if_version}
        return replies.written(self._send("delete_payload", body, durability, idempotency_key))

    def clear_payload(self, points: PointId | PointIds | FilterLike, *,
                      if_version: int | None = None, durability: Durability | None = None,
                      idempotency_key: str | None = None) -> Written:
        """Deletes the whole payloads of points."""
        body = {**requests.selection(points), "if_version": if_version}
        return replies.written(self._send("clear_payload", body, durability, idempotency_key))
