"""Reads all points of a collection, as a table or as a stream of Arrow's batches.

A *part* is what one page has of a column: a list, or an array of pyarrow if its values have one simple type.
"""

from __future__ import annotations

import contextlib
import itertools
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy as np
import numpy.typing as npt

from . import _frames as frames
from . import _replies as replies
from ._native import COLUMNS, Buffer, call_with_stop, make_stop, read_page_as_buffers, read_page_as_lists, take_texts
from ._searches import parts
from ._types import PayloadSelection, VectorSelection
from .errors import Error, InvalidError, LimitError, NoMemoryError
from .filters import FilterLike, filter_json

if TYPE_CHECKING:
    from ._connection import Connection

_ROWS_MIN, _ROWS_MAX = 1000, 8000
_GROWS_BELOW_BYTES = 1 << 19
_STREAM_TIMEOUT_MS = 3_600_000  # the most that a transaction may have

Positions = npt.NDArray[np.intp]
Key = tuple[str, str]  # "id", "field" or "vector", and a name
_ID = ("id", "")


def members(collection: str, filter: FilterLike | None, payload: PayloadSelection,
            vectors: VectorSelection) -> dict[str, Any]:
    """Returns the members of a scroll in the order of storage."""
    return {"collection_name": collection, "any_order": True, "filter": filter_json(filter), **parts(payload, vectors)}


class Page(NamedTuple):
    #: Numbers that ascend with the ids, but can be equal for different ids.
    ranks: npt.NDArray[np.uint64]
    parts: dict[Key, Any]
    #: The rows that have each field or vector.
    rows: dict[Key, npt.NDArray[np.uint32]]

    def part(self, key: Key) -> Any:
        return self.parts[key] if key in self.parts else [None] * len(self.ranks)


class Pager:
    """Has the members of the next request of a scroll, and converts its reply. Small pages grow."""

    def __init__(self, members: Mapping[str, Any], arrow: Any) -> None:
        self.members: dict[str, Any] = {**members, "limit": _ROWS_MIN, "offset": None}
        self.has_more = True
        self._arrow, self._rows_max = arrow, _ROWS_MAX

    @contextlib.contextmanager
    def shrinking(self) -> Iterator[None]:
        """Hides the refusal of a page that has grown, so that the caller repeats the request with a small one.
        Strict mode or a limit of memory can cause that."""
        try:
            yield
        except (InvalidError, LimitError, NoMemoryError):
            if self.members["limit"] == _ROWS_MIN:
                raise
            self.members["limit"] = self._rows_max = _ROWS_MIN

    def take(self, reply: Buffer) -> Page:
        ranks, ids, fields, vectors, offset = (read_page_as_buffers if self._arrow else read_page_as_lists)(reply)
        size = 2 * self.members["limit"] if len(memoryview(reply)) < _GROWS_BELOW_BYTES else self.members["limit"] // 2
        self.members |= {"offset": offset, "limit": min(max(size, _ROWS_MIN), self._rows_max)}
        self.has_more = offset is not None
        page = Page(np.frombuffer(ranks, np.uint64), {}, {})
        count = len(page.ranks)
        page.parts[_ID] = self._part(ids, count)
        for name, rows, values in fields:
            page.parts["field", name] = self._part(values, count)
            page.rows["field", name] = np.frombuffer(rows, np.uint32)
        for column in vectors:
            owners = range(count) if column[1] is None else column[1]
            found = dict(zip(owners, replies.vectors_of(memoryview(reply), column), strict=True))
            page.parts["vector", column[0]] = list(map(found.get, range(count)))
            page.rows["vector", column[0]] = np.array(owners, np.uint32)
        return page

    def _part(self, values: Any, count: int) -> Any:
        if isinstance(values, list):
            return values
        arrow = self._arrow
        return arrow.Array.from_buffers(arrow.type_for_alias(values[0]), count, list(map(arrow.py_buffer, values[1])))


def _as_list(part: Any) -> list[Any]:
    return part if isinstance(part, list) else list(part.to_pylist())


def _joined(pages: list[Page], key: Key) -> Any:
    """Returns the whole column, as an array of pyarrow if all parts are such arrays of one type."""
    parts = [page.parts[key] for page in pages if key in page.parts]
    types = {getattr(each, "type", None) for each in parts}
    if None in types or len(types) > 1 or sum(each.get_total_buffer_size() for each in parts) >= 2**31:
        return list(itertools.chain.from_iterable(_as_list(page.part(key)) for page in pages))
    arrow = frames.need("pyarrow")
    return arrow.concat_arrays([page.parts[key] if key in page.parts else arrow.nulls(len(page.ranks), *types)
                                for page in pages])


def _order_of_distinct(ranks: npt.NDArray[np.uint64]) -> Positions | None:
    """Sorting the high bits of each rank with its position is much faster than argsort(), and usually enough."""
    bits = len(ranks).bit_length()
    keys = ranks - ranks.min(initial=2**64 - 1)
    keys <<= np.uint64(min(64 - int(keys.max(initial=1)).bit_length(), bits))
    low = np.uint64((1 << bits) - 1)
    keys &= ~low
    keys |= np.arange(len(ranks), dtype=np.uint64)
    keys.sort()
    if (keys[1:] ^ keys[:-1]).min(initial=2**64 - 1) > low:
        keys &= low
        return np.array(keys, np.intp)
    order = np.argsort(ranks)
    return order if np.diff(ranks[order]).all() else None


def _order_of(ranks: npt.NDArray[np.uint64], ids: Any) -> Positions:
    """Returns the positions of the ids in ascending order. An id that was written meanwhile can come twice."""
    if (order := _order_of_distinct(ranks)) is not None:
        return order
    if isinstance(ids, list):
        places = {each: i for i, each in enumerate(zip(ranks.tolist(), ids, strict=True))}
        return np.array([places[each] for each in sorted(places)], np.intp)
    arrow, compute = frames.need("pyarrow"), frames.need("pyarrow.compute")
    found = compute.sort_indices(arrow.table({"rank": ranks, "id": ids}), [("rank", "ascending"), ("id", "ascending")])
    ids = ids.take(found)
    is_last = np.append(np.asarray(compute.not_equal(ids[1:], ids[:-1]), bool), True)
    return np.asarray(found, np.intp).compress(is_last)


def _taken(column: Any, order: Positions) -> Any:
    if isinstance(column, list):
        return list(map(column.__getitem__, order.tolist()))
    arrow = frames.need("pyarrow")
    if column.type != arrow.string() or column.null_count:
        return column.take(order)
    assert column.offset == 0
    _, ends, texts = column.buffers()
    new_ends, new_texts = arrow.allocate_buffer(ends.size), arrow.allocate_buffer(texts.size)  # No row comes twice.
    take_texts(ends, texts, order, new_ends, new_texts)
    return arrow.Array.from_buffers(column.type, len(order), [None, new_ends, new_texts])


def _sorted_keys(pages: list[Page], order: Positions) -> list[Key]:
    """Returns the keys that the points at these positions have, by the first point that has them."""
    count = sum(len(page.ranks) for page in pages)
    keys = {key for page in pages for key in page.rows}
    if all(len(page.rows) == len(keys) and all(len(rows) == len(page.ranks) for rows in page.rows.values())
           for page in pages):
        return sorted(keys)
    places = np.full(count, count)
    places[order] = np.arange(len(order))
    first_place = dict.fromkeys(keys, count)
    for page in pages:
        for key, rows in page.rows.items():
            first_place[key] = min(first_place[key], int(places[rows].min()))
        places = places[len(page.ranks):]
    return sorted((key for key in keys if first_place[key] < count), key=lambda key: (first_place[key], key))


def sorted_columns(pages: list[Page]) -> frames.Named:
    """Returns the columns as if the points had come in the order of their ids."""
    ids = _joined(pages, _ID) if any(len(page.ranks) for page in pages) else []
    order = _order_of(np.concatenate([page.ranks for page in pages]), ids)
    return _named({_ID: _taken(ids, order)}
                  | {key: _taken(_joined(pages, key), order) for key in _sorted_keys(pages, order)})


def _named(columns: dict[Key, Any]) -> frames.Named:
    fields, vectors = ({key[1]: each for key, each in columns.items() if key[0] == kind}
                       for kind in ("field", "vector"))
    return frames.named({"id": columns[_ID]}, fields, vectors)


def _shapes(value: Any, path: tuple[str | None, ...] = ()) -> Iterator[object]:
    """Yields the place, the type and the size class of each part of a value. They decide the type of its column."""
    size = (value < 0, abs(value) > 2**53, value >= 2**63) if isinstance(value, int) else None
    yield path, type(value), size
    if isinstance(value, dict):
        for key, each in value.items():
            yield from _shapes(each, (*path, key))
    elif isinstance(value, list):
        is_plain = len(value) > 2 and set(map(type, value)) in ({int}, {float}, {str})
        for each in (min(value), max(value)) if is_plain else value:
            yield from _shapes(each, (*path, None))


class _Samples:
    """Keeps a few values of each column, from which pyarrow infers the same type as from all its values."""

    def __init__(self) -> None:
        self.values: dict[Key, list[Any]] = {_ID: []}
        self._shapes: dict[Key, set[object]] = {_ID: set()}
        self._counts: dict[Key, int] = {}
        self._rows = 0

    def add(self, page: Page) -> None:
        self._rows += len(page.ranks)
        for key in [_ID, *sorted(page.rows, key=lambda key: (page.rows[key][0], key))]:
            part, known = page.parts[key], self._shapes.setdefault(key, set())
            if key[0] == "vector":
                self.values.setdefault(key, [part[page.rows[key][0]]])
                self._counts[key] = self._counts.get(key, 0) + len(page.rows[key])
                continue
            if not isinstance(part, list):
                part = frames.need("pyarrow.compute").min_max(part).as_py().values()
            for each in part:
                if not known.issuperset(shapes := set(_shapes(each))):
                    known |= shapes
                    self.values.setdefault(key, []).append(each)

    def table(self) -> Any:
        """Returns an empty table with the columns in the order of `keys()`."""
        gaps = {key: [None] * (count < self._rows) for key, count in self._counts.items()}
        values, vectors = _named({key: each + gaps.get(key, []) for key, each in self.values.items()})
        return frames.need("pyarrow").table({name: each[:0] for name, each in frames.arrays(values, vectors).items()})

    def keys(self) -> list[Key]:
        return sorted(self.values, key=lambda key: key[0] == "vector")


def _pages(read: Callable[[Mapping[str, Any]], Buffer], pager: Pager) -> Iterator[Page]:
    while pager.has_more:
        page = None
        with pager.shrinking():
            page = pager.take(read(pager.members))
        if page is not None:
            yield page


@contextlib.contextmanager
def _one_state(connection: Connection) -> Iterator[Callable[[Mapping[str, Any]], Buffer]]:
    """Gives a function that reads pages in a new transaction."""
    begin = {"begin_transaction": {"read_only": True, "timeout_ms": _STREAM_TIMEOUT_MS}}
    transaction = connection.send(begin)["transaction"]
    try:
        yield lambda page: connection.read({"scroll_points": page, "transaction": transaction}, COLUMNS)
    finally:
        with contextlib.suppress(Error):  # The database may be closed.
            rollback = {"rollback_transaction": {}, "transaction": transaction}
            call_with_stop(make_stop(), lambda: connection.send(rollback))  # also for a cancelled caller


def _schema_and_batches(connection: Connection, members: Mapping[str, Any]) -> Iterator[Any]:
    """Payloads have no schema, so this reads the points twice: for the types, and for the values."""
    arrow, samples = frames.need("pyarrow"), _Samples()
    with contextlib.ExitStack() as state:
        read = state.enter_context(_one_state(connection))
        pages: Iterable[Page] = []
        for number, page in enumerate(_pages(read, Pager(members, arrow))):
            samples.add(page)
            pages = [page] if number == 0 else _pages(read, Pager(members, arrow))
        if isinstance(pages, list):  # The only page is still here.
            state.close()
        schema, keys = samples.table().schema, samples.keys()
        yield schema
        for page in pages:
            assert page.parts.keys() <= set(keys)
            columns = [frames.array_of_type(arrow, page.part(key), kind, key[0] == "vector")
                       for key, kind in zip(keys, schema.types, strict=True)]
            if len(page.ranks):
                yield arrow.RecordBatch.from_arrays(columns, schema=schema)


def stream(connection: Connection, members: Mapping[str, Any]) -> Any:
    """Returns a RecordBatchReader. `connection` is from `for_stream()`, and `members` are those of scroll_points."""
    batches = _schema_and_batches(connection, members)
    return frames.need("pyarrow").RecordBatchReader.from_batches(next(batches), batches)
