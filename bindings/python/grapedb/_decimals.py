"""Gives the whole decimals of a column one type. A number of more than 64 bits makes them text, but the library
sees only its batch. So a table that can be read twice is searched for such numbers first.

A *leaf* is a column, or a place in a nested column, whose type can hold such numbers.
"""

from __future__ import annotations

import decimal
import math
from collections.abc import Callable, Iterable, Mapping
from typing import Any

import numpy as np

from ._frames import need

_DIGITS_OF_64_BITS = 18
_LEAST, _MOST = -2**63, 2**64 - 1
Leaf = tuple[int, ...]  # in Arrow: the position in each struct or map on the way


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


def _has_leaf(kind: Any) -> bool:
    if hasattr(kind, "scale"):
        return bool(kind.scale <= 0 and kind.precision - kind.scale > _DIGITS_OF_64_BITS)
    if hasattr(kind, "value_type"):
        return _has_leaf(kind.value_type)
    return any(_has_leaf(kind.field(i).type) for i in range(kind.num_fields))


def _with_leaves(array: Any, change: Callable[[Leaf, Any], Any], leaf: Leaf = ()) -> Any:
    """Returns an array of Arrow in which `change` has replaced the values of each leaf."""
    arrow, kind = need("pyarrow"), array.type
    if not _has_leaf(kind) or isinstance(kind, arrow.BaseExtensionType):
        return array
    if isinstance(array, arrow.ChunkedArray):
        chunks = [_with_leaves(each, change) for each in array.chunks]
        return arrow.chunked_array(chunks) if chunks else array
    if arrow.types.is_decimal(kind):
        return change(leaf, array)
    if arrow.types.is_dictionary(kind):
        return _with_leaves(array.dictionary_decode(), change, leaf)
    if arrow.types.is_run_end_encoded(kind):
        return _with_leaves(need("pyarrow.compute").run_end_decode(array), change, leaf)
    if arrow.types.is_struct(kind):
        parts = [_with_leaves(each, change, (*leaf, i)) for i, each in enumerate(array.flatten())]
        return arrow.StructArray.from_arrays(parts, [each.name for each in kind], mask=array.is_null())
    lists = array.view(arrow.list_(kind.field(0))) if arrow.types.is_map(kind) else array
    ends = np.append(0, np.cumsum(lists.value_lengths().fill_null(0), dtype=np.int64))
    items = _with_leaves(lists.flatten(), change, leaf)
    if arrow.types.is_map(kind):
        return arrow.MapArray.from_arrays(arrow.array(ends, "int32"), *items.flatten(), mask=array.is_null())
    return arrow.LargeListArray.from_arrays(ends, items, mask=array.is_null())


def huge_columns(schema: Any, scan: Callable[[list[str]], Iterable[Any]], id_column: str | None = None
                 ) -> dict[str, set[Leaf]]:
    """Returns the leaves of Arrow's columns in which any number has more than 64 bits."""
    names = [each.name for each in schema
             if each.name != id_column and schema.names.count(each.name) == 1 and _has_leaf(each.type)]
    found: dict[str, set[Leaf]] = {}

    def look_at(name: str, column: Any) -> None:
        def note(leaf: Leaf, values: Any) -> Any:
            if _is_huge(*need("pyarrow.compute").min_max(values).as_py().values()):
                found.setdefault(name, set()).add(leaf)
            return values

        _with_leaves(column, note)

    for batch in scan(names) if names else ():
        for name in names:
            look_at(name, batch[name])
    return found


def with_texts(batch: Any, huge: Mapping[str, set[Leaf]]) -> Any:
    """Converts the leaves that `huge_columns()` has found, in a table or a batch."""
    def converted(name: str) -> Any:
        whole = need("pyarrow").decimal256(76, 0)  # A negative scale would give an exponent.
        return _with_leaves(batch[name], lambda leaf, values: (
            values.cast(whole).cast("string") if leaf in huge[name] else values))

    for name in huge:
        batch = batch.set_column(batch.schema.get_field_index(name), name, converted(name))
    return batch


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


def _polars_type(kind: Any, values: Any, is_text: Callable[[Any], object]) -> Any:
    """Returns the type with text for some leaves. `is_text` gets an expression for the values of each."""
    polars = need("polars")
    if isinstance(kind, polars.Struct):
        return polars.Struct({each.name: _polars_type(each.dtype, values.struct.field(each.name), is_text)
                              for each in kind.fields})
    if isinstance(kind, (polars.List, polars.Array)):
        inner = _polars_type(kind.inner, values.explode(), is_text)
        return polars.List(inner) if isinstance(kind, polars.List) else polars.Array(inner, kind.size)
    is_decimal = getattr(kind, "scale", 1) == 0 and (kind.precision or math.inf) > _DIGITS_OF_64_BITS
    return polars.String if (is_decimal or str(kind).endswith("Int128")) and is_text(values) else kind


def for_polars(frame: Any, id_column: str) -> Any:
    """Also takes a LazyFrame, unless it reads from Python code, which may give its rows only once."""
    polars, query, schema = need("polars"), frame.lazy(), frame.collect_schema()

    def types(is_text: Callable[[Any], object]) -> dict[str, Any]:
        return {name: _polars_type(kind, polars.nth(i), is_text)
                for i, (name, kind) in enumerate(schema.items()) if name != id_column}

    leaves: list[Any] = []
    types(leaves.append)
    if not leaves or "PYTHON" in query.explain(optimized=False):
        return frame
    limits = query.select(polars.struct(least=each.min(), most=each.max()).alias(str(i))
                          for i, each in enumerate(leaves)).collect().row(0)
    answers = (_is_huge(*each.values()) for each in limits)
    return frame.cast({name: kind for name, kind in types(lambda _: next(answers)).items() if kind != schema[name]})


def _quoted(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


def _duckdb_type(kind: Any, value: str, around: Callable[[str], str], is_text: Callable[[str], object]) -> str:
    """As `_polars_type()`, but `is_text` gets a condition for the rows with a huge number. `around` turns a
    condition for the expression `value` into one for rows."""
    parts = dict(kind.children) if kind.id in ("struct", "list", "array", "map", "decimal") else {}
    if kind.id == "struct" and all(parts):
        types = [f"{_quoted(name)} {_duckdb_type(each, f'({value}).{_quoted(name)}', around, is_text)}"
                 for name, each in parts.items()]
        return f"STRUCT({', '.join(types)})"
    if kind.id in ("list", "array", "map"):
        items, item = f"map_values({value})" if kind.id == "map" else value, f"item_{len(value)}_{len(around(''))}"
        inner = _duckdb_type(parts.get("value", parts.get("child")), item,
                             lambda test: around(f"list_bool_or([{test} FOR {item} IN {items}])"), is_text)
        return f"MAP({parts['key']}, {inner})" if kind.id == "map" else f"{inner}[{parts.get('size', '')}]"
    is_leaf = kind.id.endswith("hugeint") or (parts.get("scale") == 0 and parts["precision"] > _DIGITS_OF_64_BITS)
    least = 0 if kind.id == "uhugeint" else _LEAST
    return "VARCHAR" if is_leaf and is_text(around(f"{value} NOT BETWEEN {least} AND {_MOST}")) else str(kind)


def for_duckdb(relation: Any, id_column: str) -> Any:
    """Leaves a query of Arrow's data as it is, because that may give its rows only once."""
    def types(is_text: Callable[[str], object]) -> list[str]:
        return [_duckdb_type(kind, f"#{i + 1}", str, is_text) if name != id_column else ""
                for i, (name, kind) in enumerate(zip(relation.columns, relation.types, strict=True))]

    leaves: list[str] = []
    before = types(leaves.append)
    if not leaves or "ARROW_SCAN" in relation.explain():
        return relation
    answers = iter(relation.aggregate(", ".join(f"bool_or({each})" for each in leaves)).fetchall()[0])
    after = types(lambda _: next(answers))
    columns = [f"#{i + 1}{'' if old == new else f'::{new}'} AS {_quoted(name)}"
               for i, (name, old, new) in enumerate(zip(relation.columns, before, after, strict=True))]
    return relation if before == after else relation.project(", ".join(columns))
