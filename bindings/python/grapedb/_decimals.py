"""Gives the whole decimals of a column one type. A number of more than 64 bits makes them text, but the library
sees only its batch. So a table is searched for such numbers first. A query must not run twice, because its source
may be a pipe, so only its first batches are searched, and kept meanwhile.

A *leaf* is a column, or a place in a nested column, whose type can hold such numbers.
"""

from __future__ import annotations

import collections
import decimal
import itertools
import math
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

import numpy as np

from ._frames import need

#: How much of the result of a query is kept in memory while it is searched for huge numbers.
AHEAD_BYTES = 128 << 20
_DIGITS_OF_64_BITS = 18
_LEAST, _MOST = -2**63, 2**64 - 1
Leaf = tuple[int, ...]  # the position in each struct or map on the way


def is_short(value: decimal.Decimal) -> bool:
    """Whether a float keeps all digits."""
    return decimal.Decimal(str(float(value))) == value


def is_whole(value: decimal.Decimal) -> bool:
    """Whether a finite decimal has no digits after the point, not even zeros."""
    return int(value.as_tuple().exponent) >= 0


def decimal_number(value: decimal.Decimal) -> int | float:
    """Returns the number that a table stores for a finite decimal."""
    is_integer = _LEAST <= value <= _MOST and value == int(value)
    return int(value) if is_integer and (is_whole(value) or abs(int(value)) > 2**53) else float(value)


def _is_finite(value: object) -> bool:
    return isinstance(value, decimal.Decimal) and value.is_finite()


def _are_texts(values: list[decimal.Decimal]) -> bool:
    numbers = list(map(decimal_number, values))
    return any(map(math.isinf, numbers)) or (float in map(type, numbers) and all(map(is_whole, values)))


def convert_in_rows(rows: list[dict[Any, Any]], name: object) -> None:
    """Makes all decimals of a column numbers, or all texts, as for Arrow. A whole number may be an id."""
    rows = [row for row in rows if _is_finite(row[name])]
    are_texts = _are_texts([row[name] for row in rows])
    for row in rows:
        row[name] = f"{row[name]:f}" if are_texts else decimal_number(row[name])


def _is_huge(*numbers: Any) -> bool:
    return any(each is not None and not _LEAST <= each <= _MOST for each in numbers)


def has_leaf(kind: Any) -> bool:
    """Takes a type or a schema of Arrow."""
    if hasattr(kind, "mode") or hasattr(kind, "storage_type"):  # a union or an extension
        return False
    if hasattr(kind, "scale"):
        return bool(kind.scale <= 0 and kind.precision - kind.scale > _DIGITS_OF_64_BITS)
    if hasattr(kind, "value_type"):
        return has_leaf(kind.value_type)
    fields = kind if hasattr(kind, "types") else map(kind.field, range(kind.num_fields))
    return any(has_leaf(each.type) for each in fields)


def _as_lists(array: Any) -> Any:
    arrow = need("pyarrow")
    return array.view(arrow.list_(array.type.field(0))) if arrow.types.is_map(array.type) else array


def _huge_leaves(array: Any) -> set[Leaf]:
    types, kind = need("pyarrow").types, array.type
    if not has_leaf(kind):
        return set()
    if hasattr(array, "chunks"):
        return {leaf for each in array.chunks for leaf in _huge_leaves(each)}
    if types.is_decimal(kind):
        return {()} if _is_huge(*need("pyarrow.compute").min_max(array).as_py().values()) else set()
    if types.is_struct(kind):
        return {(i, *leaf) for i in range(kind.num_fields) for leaf in _huge_leaves(array.field(i))}
    if types.is_dictionary(kind):
        return _huge_leaves(array.dictionary_decode() if types.is_decimal(kind.value_type) else array.dictionary)
    if types.is_run_end_encoded(kind):
        return _huge_leaves(array.values.slice(array.find_physical_offset(), array.find_physical_length()))
    return _huge_leaves(_as_lists(array).flatten())


def _within(leaves: set[Leaf], position: int) -> set[Leaf]:
    return {each[1:] for each in leaves if each[0] == position}


def _texts_at(array: Any, leaves: set[Leaf]) -> Any:
    arrow, kind = need("pyarrow"), array.type
    if not leaves:
        return array
    if hasattr(array, "chunks"):
        return arrow.chunked_array([_texts_at(each, leaves) for each in array.chunks or [arrow.nulls(0, kind)]])
    if arrow.types.is_decimal(kind):
        return array.cast(arrow.decimal256(76, 0)).cast("string")  # A negative scale would give an exponent.
    if arrow.types.is_struct(kind):
        parts = [_texts_at(array.field(i), _within(leaves, i)) for i in range(kind.num_fields)]
        fields = [field.with_type(part.type) for field, part in zip(kind, parts, strict=True)]
        return arrow.StructArray.from_arrays(parts, fields=fields, mask=array.is_null())
    if arrow.types.is_dictionary(kind):
        return arrow.DictionaryArray.from_arrays(array.indices, _texts_at(array.dictionary, leaves))
    if arrow.types.is_run_end_encoded(kind):
        whole = arrow.RunEndEncodedArray.from_arrays(array.run_ends, _texts_at(array.values, leaves))
        return whole.slice(array.offset, len(array))
    lists = _as_lists(array)
    ends = np.append(0, np.cumsum(lists.value_lengths().fill_null(0), dtype=np.int64))
    items = _texts_at(lists.flatten(), leaves)
    if arrow.types.is_map(kind):
        return arrow.MapArray.from_arrays(arrow.array(ends, "int32"), *items.flatten(), mask=array.is_null())
    return arrow.LargeListArray.from_arrays(ends, items, mask=array.is_null())


def huge_columns(schema: Any, scan: Callable[[list[str]], Iterable[Any]], id_column: str | None = None
                 ) -> dict[str, set[Leaf]]:
    """Returns the leaves of Arrow's columns in which any number has more than 64 bits."""
    found: dict[str, set[Leaf]] = {each.name: set() for each in schema if has_leaf(each.type)
                                   and each.name != id_column and schema.names.count(each.name) == 1}
    for batch in scan(list(found)) if found else ():
        for name, leaves in found.items():
            leaves.update(_huge_leaves(batch[name]))
    return {name: leaves for name, leaves in found.items() if leaves}


def with_texts(batch: Any, huge: Mapping[str, set[Leaf]]) -> Any:
    """Converts the leaves that `huge_columns()` has found, in a table or a batch."""
    for name, leaves in huge.items():
        batch = batch.set_column(batch.schema.get_field_index(name), name, _texts_at(batch[name], leaves))
    return batch


def _read_ahead(batches: Iterable[Any], size_of: Callable[[Any], int]) -> tuple[Sequence[Any], Iterator[Any]]:
    """Returns the first batches, and an iterator of all, which removes them from there."""
    first: collections.deque[Any] = collections.deque()
    rest, size = itertools.chain(batches), 0  # A chain does not ask its source again after the end.
    while size < AHEAD_BYTES and (batch := next(rest, None)) is not None:
        first.append(batch)
        size += size_of(batch)
    return first, itertools.chain((first.popleft() for _ in range(len(first))), rest)


def for_arrow_query(schema: Any, batches: Iterable[Any], id_column: str) -> Iterator[Any]:
    first, every = _read_ahead(batches, lambda each: each.get_total_buffer_size())
    huge = huge_columns(schema, lambda _: first, id_column)
    empty = [] if first else [need("pyarrow").Table.from_batches([], schema)]  # Its columns are checked too.
    return (with_texts(each, huge) for each in empty or every)


def _pandas_texts(column: Any, has_batches: bool) -> Any:
    """Returns the new values, or None if the column can stay."""
    kind = getattr(column.dtype, "pyarrow_dtype", None)
    if kind is not None and kind.num_fields:
        table = need("pyarrow").table({"": column.array.__arrow_array__()})
        huge = huge_columns(table.schema, lambda _: [table])
        return type(column.array)(with_texts(table, huge)[0]) if huge else None
    values = column.tolist() if has_batches else []
    if decimal.Decimal in map(type, values) and _are_texts(list(filter(_is_finite, values))):
        return np.array([f"{each:f}" if _is_finite(each) else each for each in values], "O")
    return None


def for_pandas(frame: Any, id_column: str, has_batches: bool) -> Any:
    for position, (name, kind) in enumerate(frame.dtypes.items()):
        texts = _pandas_texts(frame.iloc[:, position], has_batches) if kind.kind == "O" and name != id_column else None
        if texts is not None:
            frame = frame.copy(deep=False)
            frame.isetitem(position, texts)
    return frame


def has_polars_leaf(kind: Any) -> bool:
    if hasattr(kind, "fields"):
        return any(has_polars_leaf(each.dtype) for each in kind.fields)
    if hasattr(kind, "inner"):
        return has_polars_leaf(kind.inner)
    is_decimal = getattr(kind, "scale", 1) == 0 and (kind.precision or math.inf) > _DIGITS_OF_64_BITS
    return is_decimal or str(kind).endswith("Int128")


def _polars_type(kind: Any, parts: list[Any]) -> Any:
    """Returns the type of these series, with text for each leaf that has a huge number."""
    if not has_polars_leaf(kind):
        return kind
    parts = [each.alias("part") for each in parts]  # Some names select several columns.
    if hasattr(kind, "fields"):
        frames = [each.struct.unnest() for each in parts]
        return type(kind)({field.name: _polars_type(field.dtype, [each.to_series(i) for each in frames])
                           for i, field in enumerate(kind.fields)})
    if hasattr(kind, "inner"):
        inner = _polars_type(kind.inner, [each.explode() for each in parts])
        return type(kind)(inner, kind.size) if hasattr(kind, "size") else type(kind)(inner)
    polars = need("polars")  # Other packages do not know its types for 128 bits.
    return polars.String if any(_is_huge(each.min(), each.max()) for each in parts) else polars.Decimal(38, 0)


def for_polars(frames: Iterator[Any], id_column: str) -> Iterator[Any]:
    first, every = _read_ahead(frames, lambda each: each.estimated_size())
    kinds = [kind if name == id_column else _polars_type(kind, [each.to_series(i) for each in first])
             for i, (name, kind) in enumerate(first[0].schema.items() if first else ())]
    for frame in every:
        out = frame.clone()
        for i, (old, new) in enumerate(zip(frame.dtypes, kinds, strict=True)):
            if old != new:
                out.replace_column(i, frame.to_series(i).cast(new))
        yield out
