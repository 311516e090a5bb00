"""Converts points to tables of Arrow and pandas."""

from __future__ import annotations

import importlib
import itertools
import json
from collections.abc import Iterator, Sequence
from typing import Any

import numpy as np

#: The columns of ids, scores and payloads, and those of vectors. The former can be arrays of pyarrow already.
Named = tuple[dict[str, Any], dict[str, Any]]


def need(module: str, extra: str = "tables") -> Any:
    """Imports an optional package."""
    try:
        return importlib.import_module(module)
    except ModuleNotFoundError as error:
        error.add_note(f"Install it with: pip install {module.partition('.')[0]}; the extra grapedb[{extra}] names "
                       "the usual packages")
        raise


def _columns(rows: list[dict[str, Any]]) -> dict[str, list[Any]]:
    """A column has None for each row that lacks its key."""
    return {key: [row.get(key) for row in rows] for key in dict.fromkeys(itertools.chain.from_iterable(rows))}


def named(own: dict[str, Any], fields: dict[str, Any], vectors: dict[str, Any]) -> Named:
    """Gives the columns of vectors and fields names that no other column has."""
    values, vectors = dict(own), {f"vector.{name}" if name else "vector": each for name, each in vectors.items()}
    for key, column in fields.items():
        name = key
        while name in values or name in vectors:
            name = f"payload.{name}"
        values[name] = column
    return values, vectors


def columns_of(points: Sequence[Any]) -> Named:
    names = ["id", *(name for name in ("score", "order_value") if points and hasattr(points[0], name))]
    return named({name: [getattr(each, name) for each in points] for name in names},
                 _columns([each.payload for each in points]), _columns([each.vectors for each in points]))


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
    return array_of_type(arrow, values, arrow.json_(), False)


def _vector_array(arrow: Any, vectors: list[Any]) -> Any:
    first, kind = next(each for each in vectors if each is not None), arrow.list_(arrow.float32())
    if isinstance(first, dict):
        kind = arrow.struct({"indices": arrow.list_(arrow.uint32()), "values": kind})
    elif first.ndim == 2:
        kind = arrow.list_(kind)
    elif all(each is not None for each in vectors):
        kind = arrow.list_(arrow.float32(), len(first))
    return array_of_type(arrow, vectors, kind, True)


def array_of_type(arrow: Any, values: Any, kind: Any, are_vectors: bool) -> Any:
    """`values` is a list or an array."""
    if not isinstance(values, list):
        if values.type == kind:
            return values
        values = values.to_pylist()
    if kind == arrow.json_():
        values = [None if each is None else json.dumps(each, ensure_ascii=False) for each in values]
    elif are_vectors and arrow.types.is_struct(kind):
        values = [None if each is None else {"indices": list(each), "values": list(each.values())} for each in values]
    elif are_vectors and arrow.types.is_fixed_size_list(kind):
        return arrow.FixedSizeListArray.from_arrays(np.concatenate(values), kind.list_size)
    elif are_vectors and arrow.types.is_list(kind.value_type):
        values = [None if each is None else list(each) for each in values]
    return arrow.array(values, kind)


def arrays(values: dict[str, Any], vectors: dict[str, Any]) -> dict[str, Any]:
    arrow = need("pyarrow")
    return ({name: _value_array(arrow, each) if isinstance(each, list) else each for name, each in values.items()}
            | {name: _vector_array(arrow, each) for name, each in vectors.items()})


def arrow_table(columns: Named) -> Any:
    return need("pyarrow").table(arrays(*columns))


def data_frame(columns: Named) -> Any:
    pandas = need("pandas")
    values, vectors = columns

    def series(column: list[Any]) -> Any:
        """By default, a missing value or a float would turn integers into floats."""
        kinds = set(map(type, column))
        if float in kinds and any(isinstance(each, int) and abs(each) > 2**53 for each in column):
            return pandas.Series(column, dtype=object)
        return pandas.array(column) if kinds == {int, type(None)} else pandas.Series(column)

    return pandas.DataFrame({name: series(each) for name, each in values.items()}
                            | {name: pandas.Series(each, dtype=object) for name, each in vectors.items()})
