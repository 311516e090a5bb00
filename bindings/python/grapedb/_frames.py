"""Converts points to tables of Arrow and pandas."""

from __future__ import annotations

import importlib
import itertools
import json
from collections.abc import Iterator, Sequence
from typing import Any

import numpy as np


def need(module: str, extra: str = "tables") -> Any:
    """Imports an optional package."""
    try:
        return importlib.import_module(module)
    except ModuleNotFoundError as error:
        error.add_note(f"Install it with: pip install {module.partition('.')[0]}; the extra grapedb[{extra}] names "
                       "the usual packages")
        raise


def _add_rows(columns: dict[str, list[Any]], rows: list[dict[str, Any]], rows_before: int) -> None:
    """A column has None for each row that lacks its key."""
    for key in dict.fromkeys(itertools.chain.from_iterable(rows)):
        if key not in columns:
            columns[key] = [None] * rows_before
    for key, column in columns.items():
        column += [row.get(key) for row in rows]


class Columns:
    """Collects the values of points, page by page.

    The points themselves would need far more memory, and the garbage collector would visit them again and again.
    """

    def __init__(self, points: Sequence[Any] = ()) -> None:
        self._own: dict[str, list[Any]] = {"id": []}
        self._fields: dict[str, list[Any]] = {}
        self._vectors: dict[str, list[Any]] = {}
        self.add(points)

    def add(self, points: Sequence[Any]) -> None:
        ids = self._own["id"]
        _add_rows(self._fields, [each.payload for each in points], len(ids))
        _add_rows(self._vectors, [each.vectors for each in points], len(ids))
        ids += [each.id for each in points]
        for name in ("score", "order_value"):
            if points and hasattr(points[0], name):
                self._own.setdefault(name, []).extend(getattr(each, name) for each in points)

    def named(self) -> tuple[dict[str, list[Any]], dict[str, list[Any]]]:
        """Returns the columns of ids, scores and payloads, and those of vectors."""
        values = dict(self._own)
        vectors = {f"vector.{name}" if name else "vector": column for name, column in self._vectors.items()}
        for key, column in self._fields.items():
            name = key
            while name in values or name in vectors:
                name = f"payload.{name}"
            values[name] = column
        return values, vectors


def _leaves(value: Any, path: tuple[str, ...] = ()) -> Iterator[tuple[tuple[str, ...], type]]:
    if isinstance(value, dict):
        for key, each in value.items():
            yield from _leaves(each, (*path, key))
    elif isinstance(value, list):
        for each in value:
            yield from _leaves(each, path)
    else:
        yield path, type(value)


def _value_array(arrow: Any, values: list[Any]) -> Any:
    """A column whose values have no common type is JSON text."""
    kinds = {type(each) for each in values if each is not None}
    try:
        if kinds == {int} and max(each or 0 for each in values) >= 2**63:
            return arrow.array(values, arrow.uint64())
        leaves = set(_leaves(values)) if kinds & {list, dict} else set()
        has_mixed_booleans = any(kind is float and (path, bool) in leaves for path, kind in leaves)
        if (len(kinds) <= 1 or kinds == {int, float}) and not has_mixed_booleans:
            return arrow.array(values)
    except (arrow.ArrowException, OverflowError):
        pass
    return arrow.array([None if each is None else json.dumps(each, ensure_ascii=False) for each in values],
                       arrow.json_())


def _vector_array(arrow: Any, vectors: list[Any]) -> Any:
    first, floats = next(each for each in vectors if each is not None), arrow.list_(arrow.float32())
    if isinstance(first, dict):
        rows = [None if each is None else {"indices": list(each), "values": list(each.values())} for each in vectors]
        return arrow.array(rows, arrow.struct({"indices": arrow.list_(arrow.uint32()), "values": floats}))
    if first.ndim == 2:
        return arrow.array([None if each is None else list(each) for each in vectors], arrow.list_(floats))
    if any(each is None for each in vectors):
        return arrow.array(vectors, floats)
    return arrow.FixedSizeListArray.from_arrays(np.concatenate(vectors), len(first))


def arrow_table(columns: Columns) -> Any:
    arrow = need("pyarrow")
    values, vectors = columns.named()
    return arrow.table({name: _value_array(arrow, each) for name, each in values.items()}
                       | {name: _vector_array(arrow, each) for name, each in vectors.items()})


def data_frame(columns: Columns) -> Any:
    pandas = need("pandas")
    values, vectors = columns.named()

    def series(column: list[Any]) -> Any:
        """By default, a missing value or a float would turn integers into floats."""
        kinds = set(map(type, column))
        if float in kinds and any(isinstance(each, int) and abs(each) > 2**53 for each in column):
            return pandas.Series(column, dtype=object)
        return pandas.array(column) if kinds == {int, type(None)} else pandas.Series(column)

    return pandas.DataFrame({name: series(each) for name, each in values.items()}
                            | {name: pandas.Series(each, dtype=object) for name, each in vectors.items()})
