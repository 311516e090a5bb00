"""Converts the arguments of methods to request messages: JSON, with vectors and ids in blobs."""

from __future__ import annotations

import array
import contextlib
import datetime
import decimal
import itertools
import json
import os
import reprlib
import uuid
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set, Sized, ValuesView
from typing import Any, TypeVar, cast, get_args

import numpy as np
import numpy.typing as npt

from ._arguments import as_list
from ._decimals import decimal_number, is_short
from ._native import plain_json
from ._tables import is_table, package_of, plain_column
from ._types import Distance, PayloadSelection, PointId, PointIds, VectorParams, Vectors, VectorSelection
from .errors import InvalidError
from .filters import WITH_SEVERAL_FORMS, Field, Filter, FilterLike, filter_json, with_all_forms

T = TypeVar("T")

_VECTOR_TYPES = tuple(np.dtype(name) for name in ("float32", "float16", "uint8", "int8"))
#: The smallest number that becomes infinite as a float32.
_FLOAT32_END = 2.0**128 - 2.0**103
#: Members of requests whose order has no meaning, so they can be sets.
_UNORDERED = ("has_id", "any", "except", "points", "keys", "positive", "negative")


class Blob:
    """An array that is passed next to the message instead of being converted to text, or one of
    its rows, or several, which are a multi-vector."""

    __slots__ = ("array", "row", "rows")

    def __init__(self, values: npt.NDArray[Any], row: int | None = None, rows: int | None = None
                 ) -> None:
        self.array = values
        self.row = row
        self.rows = rows


def encode(message: Mapping[str, Any]) -> tuple[bytes, list[npt.NDArray[Any]]]:
    """Returns the message as JSON, and the arrays of its blobs."""
    arrays: dict[int, npt.NDArray[Any]] = {}  # by identity, because rows share an array
    has_forms = False

    def convert(value: object) -> object:
        nonlocal has_forms
        if not isinstance(value, Blob):
            has_forms = has_forms or issubclass(value.dtype.type if isinstance(value, np.ndarray) else type(value),
                                                WITH_SEVERAL_FORMS)
            return _plain(value)
        arrays.setdefault(id(value.array), value.array)
        place = {"blob": list(arrays).index(id(value.array)), "row": value.row}
        return place if value.rows is None else {**place, "rows": value.rows}

    try:
        try:
            text = _json(message, convert)
        except (TypeError, ValueError) as error:
            if isinstance(error, ValueError) and "Out of range" not in str(error):
                raise
            message = _with_lists(message, "")
            if "upsert_points" in message:
                message = _without_nan(message, False)
            text = _json(message, convert)
        if has_forms and b'"key":' in text:  # Other requests are spared the search for conditions.
            text = _json(with_all_forms(message), convert)
        return text, list(arrays.values())
    except RecursionError as error:
        raise InvalidError("cannot be converted to JSON: too many nested values") from error
    except (TypeError, ValueError) as error:  # ValueError: NaN, a cycle or a surrogate
        place = _place_of_error(message, convert)
        raise InvalidError(f"{place}cannot be converted to JSON: {error}") from error


def _with_lists(value: Any, key: object) -> Any:
    """Converts columns, ranges and sets to lists. In a payload, that would lose the labels of a Series or invent an
    order. Iterators are not converted, because a filter can be sent several times."""
    if key in ("payload", "payloads", "metadata"):
        return value
    if isinstance(value, Filter):
        value = value.to_dict()
    if isinstance(value, Mapping):
        return {name: _with_lists(each, name) for name, each in value.items()}
    if isinstance(value, (list, tuple)):
        return [_with_lists(each, "") for each in value]
    if isinstance(value, range) or (isinstance(value, Set) and key in _UNORDERED):
        return list(value)
    if (isinstance(value, Sized) and package_of(value) in ("pandas", "polars", "pyarrow", "datasets")
            and not is_table(value) and not hasattr(value, "as_py")):
        return list(plain_column(value))
    return value


def _without_nan(value: Any, is_payload: bool) -> Any:
    """In payloads, NaN is a missing value, as in pandas."""
    if is_payload and isinstance(value, (np.ndarray, np.generic)):
        value = _plain(value)
    if isinstance(value, Mapping):
        return {key: _without_nan(each, is_payload or key in ("payloads", "payload")) for key, each in value.items()}
    if isinstance(value, (list, tuple)):
        return [_without_nan(each, is_payload) for each in value]
    return None if is_payload and isinstance(value, float) and value != value else value


def _json(value: object, convert: Callable[[object], object]) -> bytes:
    return plain_json(value, convert) or json.dumps(value, default=convert, ensure_ascii=False, allow_nan=False,
                                                    separators=(",", ":")).encode()


def _plain(value: object) -> object:
    """Converts values that the module json does not know."""
    if isinstance(value, Filter):
        return value.to_dict()
    if isinstance(value, (np.ndarray, np.generic)):
        if value.dtype == "datetime64[ns]":  # tolist() would return integers
            return np.where(np.isnat(np.asarray(value)), np.array(None), value.astype(str)).tolist()
        return value.tolist()
    if type(value).__name__ in ("NAType", "NaTType"):  # of pandas
        return None
    if isinstance(value, (datetime.date, datetime.time)):
        return value.isoformat()
    if isinstance(value, decimal.Decimal):  # It stays text if a number would alter it.
        if value.is_finite() and isinstance(number := decimal_number(value), int):
            return number
        return None if value.is_nan() else float(value) if is_short(value) else str(value)
    if hasattr(value, "as_py"):  # a scalar of Arrow
        return value.as_py()
    if isinstance(value, uuid.UUID):
        return str(value)
    if isinstance(value, os.PathLike):
        return os.fsdecode(value)
    if isinstance(value, Mapping):
        return dict(value)
    hint = ""
    if isinstance(value, Set):
        hint = "; a set has no order, so convert it with sorted() or list()"
    elif isinstance(value, Iterable) and not isinstance(value, (bytes, bytearray)):
        hint = "; convert it to a list or a dictionary"
    raise TypeError(f"unsupported type {type(value).__name__}{hint}")


def _place_of_error(message: Mapping[str, Any], convert: Callable[[object], object]) -> str:
    """Returns where the value is that cannot be converted to JSON, such as "payloads[0].file: "."""
    path: list[str] = []
    value: object = message
    seen = set()  # a value can contain itself
    while id(value) not in seen:
        seen.add(id(value))
        for name, part in _parts(value):
            try:
                _json(part, convert)
            except (TypeError, ValueError):
                path.append(name)
                value = part
                break
    names = path[2:] if path[1:2] == [".batch"] else path[1:]  # without the name of the operation
    return "".join(names).removeprefix(".") + ": " if names else ""


def _parts(value: object) -> Iterable[tuple[str, object]]:
    if isinstance(value, Mapping):
        return ((f".{key}", part) for key, part in value.items())
    if isinstance(value, (list, tuple)):
        return ((f"[{index}]", part) for index, part in enumerate(value))
    return ()


def _refuse_masked(values: object, where: str) -> None:
    """Refuses a masked array, or a list with one. NumPy would ignore the mask."""
    kinds = set(map(type, values)) if isinstance(values, (list, tuple)) else {type(values)}
    if any(issubclass(kind, np.ma.MaskedArray) for kind in kinds):
        raise InvalidError(f"{where}: masked arrays are not supported; use filled() or compressed()")


def ids(values: PointIds, where: str = "ids") -> Any:
    """Returns a list of ids, as a blob if all of them are valid numbers."""
    values = plain_column(values)
    _refuse_masked(values, where)
    if isinstance(values, np.ndarray) and values.ndim == 1 and values.dtype.kind in "iu":
        if values.dtype.kind == "u" or values.min(initial=0) >= 0:
            return Blob(np.ascontiguousarray(values, np.uint64))
    found = as_list(values, where)
    if bool not in set(map(type, found)):  # An array would contain True as 1.
        with contextlib.suppress(TypeError, OverflowError):
            return Blob(np.frombuffer(array.array("Q", cast(list[int], found)), np.uint64))
    return found  # The library says what is wrong with invalid ids.


def is_id(value: object) -> bool:
    return isinstance(value, (int, str, uuid.UUID, np.integer))


def selection(points: PointId | PointIds | FilterLike) -> dict[str, Any]:
    """Returns the members that select the points of an operation."""
    if isinstance(points, (Filter, Field, Mapping)):
        return {"filter": filter_json(points)}
    return {"points": [points] if is_id(points) else ids(cast(PointIds, points), "points")}


def parts(selected: PayloadSelection | VectorSelection, where: str) -> Any:
    """Returns which parts of payloads, or which vectors, to return."""
    return selected if isinstance(selected, (bool, Mapping)) else as_list(selected, where)


def collect(values: T) -> T | list[Any]:
    """Returns the items of an iterator or a column, which NumPy cannot read."""
    if type(values) in (list, np.ndarray):
        return values
    return list(values) if isinstance(values, (Iterator, ValuesView)) else plain_column(values)


def numbers(values: Vectors, where: str) -> npt.NDArray[Any]:
    """Returns an array of any shape, with a type that the library can read."""
    values = collect(values)
    _refuse_masked(values, where)
    try:
        found = np.asarray(values)
    except ValueError as error:
        raise InvalidError(f"{where}: the vectors have different lengths") from error
    if found.dtype.kind not in "fiub":
        got = "text" if found.dtype.kind in "US" else reprlib.repr(values)
        raise InvalidError(f"{where}: expected numbers, got {got}")
    if found.dtype in _VECTOR_TYPES:
        return found
    if found.dtype.kind == "f":  # An overflow, or a comparison with NaN, would end a program that traps them.
        is_finite = np.isfinite(found)
        finite = found if is_finite.all() else found[is_finite]
        if max(finite.max(initial=0), -finite.min(initial=0)) >= np.float64(_FLOAT32_END):
            raise InvalidError(f"{where}: a number is too large for float32")
    return found.astype(np.float32)


def matrix(values: Vectors, where: str = "vectors") -> npt.NDArray[Any]:
    """Returns vectors as an array with one row for each. Copies only if the library cannot read the
    array. Error messages start with `where`."""
    found = numbers(values, where)
    if found.ndim > 0 and len(found) == 0:
        return np.empty((0, 0), np.float32)
    if found.ndim != 2:
        got = "a single vector" if found.ndim == 1 else f"{found.ndim} dimensions"
        raise InvalidError(f"{where}: expected a list of vectors, got {got}")
    if found.shape[1] == 0:
        raise InvalidError(f"{where}: the vectors are empty")
    row, item = found.strides
    is_readable = item == found.itemsize and row >= found.shape[1] * item and found.flags.aligned
    return found if is_readable else np.ascontiguousarray(found)


def sparse(vector: Mapping[Any, Any]) -> Mapping[Any, Any]:
    """Returns the JSON form of a sparse vector: `{1: 0.5}` becomes `{"indices": [1], "values": [0.5]}`.
    Other dictionaries are returned as they are."""
    if any(isinstance(key, str) for key in vector):
        return vector
    return {"indices": list(vector.keys()), "values": list(vector.values())}


def _multi(values: Iterable[Any], where: str) -> list[Blob]:
    """Returns the multi-vectors of points, which share an array."""
    parts = [matrix(each, f"{where}[{i}]") for i, each in enumerate(values)]
    try:
        found = np.concatenate(parts)
    except ValueError as error:
        raise InvalidError(f"{where}: the vectors have different lengths") from error
    ends = itertools.accumulate(map(len, parts))
    return [Blob(found, end - len(part), len(part)) for part, end in zip(parts, ends)]


def _column(values: Vectors, where: str = "vectors") -> Any:
    """Returns the vectors of one name: a blob, or a list of sparse vectors or multi-vectors."""
    values = collect(values)
    if isinstance(values, np.ndarray) and values.dtype == object and values.ndim == 1:
        values = list(values)
    if isinstance(values, list) and type(None) in map(type, values):
        given = iter(items([each for each in values if each is not None], where))
        return [None if each is None else next(given) for each in values]
    first = values[0] if isinstance(values, (list, tuple, np.ndarray)) and len(values) else None
    if isinstance(first, Mapping):
        return [sparse(each) if isinstance(each, Mapping) else each for each in cast(list[Any], values)]
    if _dimensions(first) == 2:
        return _multi(cast(Iterable[Any], values), where)
    found = matrix(values, where)
    return Blob(found) if len(found) else []


def _dimensions(values: object) -> int:
    """Returns 2 for a list of lists, even if their lengths differ."""
    is_nested = isinstance(values, (list, tuple)) and values and isinstance(values[0], (list, tuple))
    return 2 if is_nested else getattr(values, "ndim", 0)


def items(values: Vectors, where: str) -> list[Any]:
    """Returns the vectors of one name one by one."""
    column = _column(values, where)
    if isinstance(column, Blob):
        return [Blob(column.array, row) for row in range(len(column.array))]
    for i, each in enumerate(column):
        if each is None:
            raise InvalidError(f"{where}[{i}]: expected a vector, got None")
    return cast(list[Any], column)


def vectors(values: Vectors | Mapping[str, Vectors] | None) -> Any:
    """Returns one column of vectors, or a column for each name."""
    if values is None:
        return None
    if isinstance(values, Mapping):
        return {name: _column(column, f"vectors.{name}") for name, column in values.items()}
    return _column(values)


def upsert_body(point_ids: PointIds, values: Vectors | Mapping[str, Vectors] | None, payloads: list[Any] | None,
                if_versions: list[int | None] | None = None) -> dict[str, Any]:
    """Returns the points as columns, or one by one if some lack a vector, which columns do not allow."""
    batch = {"ids": ids(point_ids), "vectors": vectors(values), "payloads": payloads, "if_versions": if_versions}
    named = batch["vectors"] if isinstance(batch["vectors"], dict) else {"": batch["vectors"]}
    if not any(isinstance(each, list) and type(None) in map(type, each) for each in named.values()):
        return {"batch": batch}
    points = batch["ids"].array.tolist() if isinstance(batch["ids"], Blob) else batch["ids"]
    named = {name: [Blob(each.array, row) for row in range(len(each.array))] if isinstance(each, Blob) else each
             for name, each in named.items()}
    others = {name: batch[name + "s"] for name in ("payload", "if_version") if batch[name + "s"] is not None}
    for where, column in [*(("vector", each) for each in named.values()), *others.items()]:
        if len(column) != len(points):
            raise InvalidError(f"{where}s: expected {len(points)}, one for each id, got {len(column)}")
    return {"points": [{"id": point, "vector": {name: each[i] for name, each in named.items() if each[i] is not None},
                        **{name: each[i] for name, each in others.items()}} for i, point in enumerate(points)]}


def rows(point_ids: PointIds, values: Vectors | Mapping[str, Vectors]) -> list[Any]:
    """Returns points with their vectors one by one, for requests that do not accept columns."""
    points = as_list(plain_column(point_ids), "ids")
    named = values if isinstance(values, Mapping) else {"": values}
    columns = {name: items(column, f"vectors.{name}" if name else "vectors")
               for name, column in named.items()}
    for column in columns.values():
        if len(column) != len(points):
            raise InvalidError(f"vectors: expected {len(points)}, one for each id, got {len(column)}")
    return [{"id": point, "vector": {name: column[i] for name, column in columns.items()}}
            for i, point in enumerate(points)]


def vector_params(params: VectorParams, where: str = "") -> dict[str, Any]:
    """Returns the settings of a vector as the library names them. Error messages start with `where`."""
    allowed = VectorParams.__annotations__
    if not isinstance(params, Mapping) or not params.keys() <= allowed.keys():
        raise InvalidError(f"{where.removesuffix('.')}: expected a dictionary with some of "
                           f"{', '.join(allowed)}; got {params!r}")
    others = {name: value for name, value in params.items()
              if name not in ("dim", "distance", "multi", "sparse", "idf")}
    if params.get("sparse"):
        if wrong := params.keys() & {"dim", "distance", "datatype", "memory", "multi"}:
            raise InvalidError(f"{where}{min(wrong)}: sparse vectors do not have this setting")
        return {"modifier": "idf" if params.get("idf") else "none", **others}
    if params.get("idf"):
        raise InvalidError(f"{where}idf: only sparse vectors have this setting")
    dim, distance = params.get("dim"), str(params.get("distance", "cosine")).lower()
    if not isinstance(dim, (int, np.integer)) or isinstance(dim, bool) or dim < 1:
        raise InvalidError(f"{where}dim: expected an integer of at least 1, got {dim!r}")
    if distance not in get_args(Distance):
        raise InvalidError(f"{where}distance: expected one of {', '.join(get_args(Distance))}; "
                           f"got {params['distance']!r}")
    return {"size": dim, "distance": "Euclid" if distance == "l2" else distance.capitalize(),
            "multivector_config": {"comparator": "max_sim"} if params.get("multi") else None, **others}


def named_vectors(params: Mapping[str, VectorParams]) -> dict[str, Any]:
    """Returns the members of `create_collection` that describe its vectors."""
    dense: dict[str, Any] = {}
    sparse: dict[str, Any] = {}
    for name, each in params.items():
        settings = vector_params(each, f"vectors.{name}.")
        (sparse if "modifier" in settings else dense)[name] = settings
    return {"vectors": dense if dense or not sparse else None, "sparse_vectors": sparse or None}
