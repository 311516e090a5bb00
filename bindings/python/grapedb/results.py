"""What reads and writes return."""

from __future__ import annotations

import dataclasses
import html
import reprlib
import textwrap
from typing import Any, Generic, NamedTuple, TypeVar

import numpy as np
import numpy.typing as npt

from . import _frames as frames
from .errors import NotFoundError

#: How many points of a list are printed.
_PRINTED = 50
_short = reprlib.Repr()
_short.maxstring = _short.maxother = 100
_short.maxdict = 20


@dataclasses.dataclass(slots=True)
class Point:
    """A point of a collection."""

    #: A number, or a string for a UUID or a text.
    id: int | str
    #: Each write that changes a collection gives the points it changes the next version.
    version: int
    #: Empty if it was not requested.
    payload: dict[str, Any]
    #: The requested vectors by name; "" is the unnamed vector. They are arrays of float32: with two
    #: dimensions for multi-vectors. Sparse vectors are dictionaries, such as `{3: 0.5, 17: 2.0}`.
    vectors: dict[str, Any]

    @property
    def vector(self) -> npt.NDArray[np.float32]:
        """The unnamed vector. Request it with `vectors=True`."""
        if "" not in self.vectors:
            raise NotFoundError("the point was returned without an unnamed vector; request vectors with "
                                "vectors=True, and read named ones with point.vectors[name]")
        vector: npt.NDArray[np.float32] = self.vectors[""]
        return vector

    def __repr__(self) -> str:
        return f"{type(self).__name__}({', '.join(self._parts())})"

    def _parts(self) -> list[str]:
        parts = [f"id={self.id!r}"]
        if self.payload:
            parts.append(f"payload={_short.repr(self.payload)}")
        if self.vectors:
            shapes = ", ".join(f"{name!r}: <{_shape(each)} floats>"
                               for name, each in self.vectors.items())
            parts.append(f"vectors={{{shapes}}}")
        return parts


def _shape(vector: npt.NDArray[np.float32] | dict[int, float]) -> str:
    return str(len(vector)) if isinstance(vector, dict) else " x ".join(map(str, vector.shape))


@dataclasses.dataclass(slots=True, repr=False)
class Hit(Point):
    """A point that a search has found."""

    #: How near the vector of the point is; see `distance` in `Database.create_collection()`.
    score: float = 0.0

    def _parts(self) -> list[str]:
        parts = Point._parts(self)
        return [parts[0], f"score={self.score:.4f}", *parts[1:]]


@dataclasses.dataclass(slots=True, repr=False)
class OrderedPoint(Point):
    """A point from `Collection.scroll_by()`."""

    #: The value of the field. Dates are microseconds since 1970.
    order_value: int | float = 0

    def _parts(self) -> list[str]:
        parts = Point._parts(self)
        return [parts[0], f"order_value={self.order_value!r}", *parts[1:]]


P = TypeVar("P", bound=Point)


class Points(list[P], Generic[P]):
    """A list of points that is printed with one point on each line, and as a table in notebooks. Long
    lists and long texts are shortened."""

    def __repr__(self) -> str:
        return "[" + ",\n ".join([*map(repr, self[:_PRINTED]), *self._rest()]) + "]"

    def to_arrow(self) -> Any:
        """Returns a table of pyarrow with the columns `id`, `score`, one for each field of the payloads, and `vector` or
        `vector.NAME`. A field whose values have no common type is JSON text."""
        return frames.arrow_table(frames.columns_of(self))

    def to_pandas(self) -> Any:
        """Returns a DataFrame with the columns of `to_arrow()`."""
        return frames.data_frame(frames.columns_of(self))

    def _rest(self) -> list[str]:
        return [f"... {len(self) - _PRINTED} more"] if len(self) > _PRINTED else []

    def _repr_html_(self) -> str:
        """Called by Jupyter."""
        shown = self[:_PRINTED]
        keys = list(dict.fromkeys(key for point in shown for key in point.payload))
        scored = any(isinstance(point, Hit) for point in shown)
        head = ["id", *(["score"] if scored else []), *keys]
        rows = [[point.id, *([f"{point.score:.4f}"] if isinstance(point, Hit) else []),
                 *(point.payload.get(key, "") for key in keys)] for point in shown]
        table = _row("th", head) + "".join(_row("td", row) for row in rows)
        return f"<table>{table}</table>{''.join(self._rest())}"


def _row(tag: str, cells: list[Any]) -> str:
    texts = (cell if isinstance(cell, str) else _short.repr(cell) for cell in cells)
    inner = "".join(f"<{tag}>{html.escape(textwrap.shorten(text, 200))}</{tag}>" for text in texts)
    return f"<tr>{inner}</tr>"


class HitArrays(NamedTuple):
    """The results of several searches: a row for each search, and as many columns as the longest has hits."""

    #: Of the type uint64; shorter rows end with 2**64 - 1. If an id is a string: objects, and None.
    ids: npt.NDArray[Any]
    #: Shorter rows end with NaN.
    scores: npt.NDArray[np.float32]
    #: The number of hits in each row.
    counts: npt.NDArray[np.intp]


class Written(NamedTuple):
    """What a write has done."""

    #: The new version of the points. None if points of several collections were changed, or none, and
    #: within a transaction.
    version: int | None
    #: How many points were written or deleted. None if the write was `repeated`.
    points: int | None
    #: Whether an earlier write had the same `idempotency_key`, so that this one changed nothing.
    repeated: bool


class FacetValue(NamedTuple):
    """A value of a payload field, and the number of points that have it."""

    value: str | int | bool
    points: int


class Bucket(NamedTuple):
    """A bar of a histogram: the number of values from `start` up to the next multiple of the interval."""

    start: int | float
    values: int


class Numbers(NamedTuple):
    """What `Collection.facet_numbers()` found. Dates are microseconds since 1970."""

    #: The number of values. Without any, `min` and `max` are None.
    values: int
    min: int | float | None
    max: int | float | None
    #: None if it is too large for a float.
    sum: int | float | None
    #: Those with values, ascending.
    buckets: list[Bucket]


class Group(NamedTuple):
    """The best points with one value of a payload field."""

    value: str | int
    hits: Points[Hit]
    #: The point of the other collection whose id is `value`, if there is one and it was requested.
    lookup: Point | None


class Pair(NamedTuple):
    """Two points, and how similar their vectors are."""

    a: int | str
    b: int | str
    score: float


class Commit(NamedTuple):
    """A commit in the change feed of a collection."""

    #: The version of the collection that the commit created.
    version: int
    #: Its number in the database.
    commit: int
    #: The points that were inserted, or whose payload or vectors were written.
    upserted: list[int | str]
    deleted: list[int | str]
    #: Whether a named vector was deleted from all points. They are not listed.
    vector_deleted: bool
    #: False if the commit has more ids than `limit` allowed. The next call continues it.
    complete: bool


class Changes(NamedTuple):
    """A part of the change feed of a collection."""

    commits: list[Commit]
    #: Pass it to `Collection.changes()` to continue after these commits.
    position: str
