"""Filters select points by their payload, id or vectors.

Comparisons of a `Field` create a `Filter`. Combine filters with `&` (and), `|` (or) and `~` (not):

>>> from grapedb import Field, Filter
>>> noun = Field("kind") == "noun"
>>> frequent = Field("frequency") >= 5
>>> noun & ~frequent | Filter.has_id([7])
Filter({'should': [{'must': [{'key': 'kind', 'match': {'value': 'noun'}}, {'must_not': \
[{'key': 'frequency', 'range': {'gte': 5}}]}]}, {'has_id': [7]}]})

Each comparison needs parentheses, because `&` and `|` bind more tightly than `==` and `>=`:
`(Field("a") == 1) & (Field("b") > 2)`.

Methods that take a filter also accept the two forms that docs/filters.md describes: a dictionary, such as
`{"must": [{"key": "kind", "match": {"value": "noun"}}]}`, and a text, such as `"kind = noun"`. Where a
string is an id, as in `delete()`, write `Filter("kind = noun")`.
"""

from __future__ import annotations

import datetime
import decimal
import numbers
import reprlib
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NoReturn, TypeAlias, TypedDict

import numpy as np

from ._arguments import as_list
from ._decimals import decimal_number, is_short, is_whole
from ._types import PointId
from .errors import InvalidError

#: A value that can be compared for equality.
Scalar: TypeAlias = str | int | bool | float
#: A value with an order. Dates can also be strings, such as "2024-02-29".
Ordered: TypeAlias = int | float | str | datetime.date
#: What methods accept as a filter.
FilterLike: TypeAlias = "Filter | Mapping[str, Any] | str"

_CLAUSES = frozenset(("must", "should", "must_not", "min_should"))
#: Tables and dictionaries can store values of these types in different forms.
WITH_SEVERAL_FORMS = (np.float32, np.float16, decimal.Decimal)
#: Each fraction in a list needs a condition, and a filter has at most 10,000 of them.
_FRACTIONS_MAX = 4000


class GeoPoint(TypedDict):
    """A geographic point, in degrees. Payloads contain them in the same form."""

    lon: float
    lat: float


class Filter:
    """A condition on points. Comparisons of a `Field` create filters.

    >>> both = (Field("year") > 1990) & (Field("kind") == "noun")
    >>> either = (Field("year") > 1990) | (Field("kind") == "noun")
    >>> opposite = ~(Field("year") > 1990)

    The parentheses are necessary. Filters are immutable. The argument is the condition in its JSON
    form, as a dictionary, or as a text.
    """

    __slots__ = ("_json",)

    def __init__(self, json: Mapping[str, Any] | str) -> None:
        if not isinstance(json, (Mapping, str)):
            raise _not_a_filter(json)
        self._json: dict[str, Any] = {"must": [json]} if isinstance(json, str) else dict(json)

    def to_dict(self) -> dict[str, Any]:
        """Returns the filter in its JSON form.

        >>> (Field("year") > 1990).to_dict()
        {'must': [{'key': 'year', 'range': {'gt': 1990}}]}
        """
        return self._json if self._json.keys() <= _CLAUSES else {"must": [self._json]}

    def __and__(self, other: FilterLike) -> Filter:
        """Matches points that match both filters: `a & b`."""
        return Filter({"must": [*self._parts("must"), *_filter(other)._parts("must")]})

    def __or__(self, other: FilterLike) -> Filter:
        """Matches points that match at least one of the filters: `a | b`."""
        return Filter({"should": [*self._parts("should"), *_filter(other)._parts("should")]})

    def __invert__(self) -> Filter:
        """Matches points that do not match the filter: `~a`."""
        return Filter({"must_not": [self._json]})

    def __bool__(self) -> bool:
        raise TypeError("a filter has no truth value; use & instead of `and`, | instead of `or`, "
                        "~ instead of `not`, Field.isin() instead of `in`, "
                        "and Field.range() instead of a < field < b")

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Filter) and self._json == other._json

    __hash__ = None  # type: ignore[assignment]

    def __repr__(self) -> str:
        return f"Filter({self._json!r})"

    def _parts(self, clause: str) -> list[Any]:
        """The conditions of the clause if the filter has no other one, otherwise the filter."""
        parts = self._json.get(clause) if len(self._json) == 1 else None
        return parts if isinstance(parts, list) and parts else [self._json]

    @staticmethod
    def min_should(conditions: Iterable[FilterLike], min_count: int) -> Filter:
        """Matches points for which at least `min_count` of the conditions are true."""
        parts = [_filter(each)._json for each in conditions]
        if not parts and min_count > 0:
            return ~Filter({})  # An empty clause would match all points.
        return Filter({"min_should": {"conditions": parts, "min_count": min_count}})

    @staticmethod
    def has_id(ids: Iterable[PointId]) -> Filter:
        """Matches points with these ids."""
        return Filter({"has_id": as_list(ids, "has_id")})

    @staticmethod
    def has_vector(name: str = "") -> Filter:
        """Matches points that have this vector; "" is the unnamed vector."""
        return Filter({"has_vector": name})

    @staticmethod
    def slice(total: int, index: int) -> Filter:
        """Matches one of `total` disjoint parts of all points. A hash of the id determines the part
        of a point."""
        return Filter({"slice": {"total": total, "index": index}})


class Field:
    """A payload field, to create filters: `Field("year") >= 1990`.

    `path` can also lead into objects and arrays: `source.page`, `parts[].name`, `rows[3]`. If the
    field is an array, one matching element is enough. No condition is true for a missing field,
    except `is_empty()`, `values_count()`, and negations.
    """

    __slots__ = ("path",)

    def __init__(self, path: str) -> None:
        self.path = path

    def __repr__(self) -> str:
        return f"Field({self.path!r})"

    __hash__ = None  # type: ignore[assignment]

    def __eq__(self, value: Scalar) -> Filter:  # type: ignore[override]
        """Matches a string, an integer, a boolean or a number. Types must be the same: 1 does not
        equal True or "1". Equal times match, whatever their zones are."""
        if value is None:
            raise TypeError("use Field.is_null() or Field.is_empty() instead of == None")
        if _is_stored_as_float(value):
            return self._check("range", {name: _with_both_forms(name, value) for name in ("gte", "lte")})
        return self._check("match", {"value": value})

    def __ne__(self, value: Scalar) -> Filter:  # type: ignore[override]
        """The opposite of `==`. Also matches points without the field."""
        return ~(self == value)

    def __lt__(self, value: Ordered) -> Filter:
        return self._compare("lt", value)

    def __le__(self, value: Ordered) -> Filter:
        return self._compare("lte", value)

    def __gt__(self, value: Ordered) -> Filter:
        return self._compare("gt", value)

    def __ge__(self, value: Ordered) -> Filter:
        return self._compare("gte", value)

    def __rand__(self, other: object) -> NoReturn:
        raise TypeError('each comparison needs parentheses: (Field("n") > 1) & (Field("n") < 3)')

    __ror__ = __rand__

    def _compare(self, name: str, value: Ordered | None) -> Filter:
        return self._check("range", {name: self._bound(name, value)})

    def _bound(self, name: str, value: Ordered | None) -> object:
        if value is None or value != value:  # NaT would become null, which means no bound.
            raise InvalidError(f"{self.path}: expected a number or a date, got {value!r}")
        return _with_both_forms(name, value)

    def range(self, *, gt: Ordered | None = None, gte: Ordered | None = None,
              lt: Ordered | None = None, lte: Ordered | None = None) -> Filter:
        """Matches numbers or dates within all given bounds.

        >>> Field("year").range(gte=1990, lt=2000)
        Filter({'key': 'year', 'range': {'gte': 1990, 'lt': 2000}})
        """
        bounds = _bounds(gt, gte, lt, lte)
        return self._check("range", {name: self._bound(name, value) for name, value in bounds.items()})

    def _match(self, name: str, value: object, **options: bool) -> Filter:
        return self._check("match", {name: value} | {option: True for option, is_set in options.items() if is_set})

    def isin(self, values: Iterable[str | int], *, ignore_case: bool = False) -> Filter:
        """Matches values in the list. With `ignore_case`, they must be strings."""
        return self._match("any", _items(values, "isin"), ignore_case=ignore_case)

    def notin(self, values: Iterable[str | int]) -> Filter:
        """Matches values that are neither in the list nor null. Unlike `~field.isin(values)`, does
        not match points without the field, but arrays with at least one other element."""
        return self._check("match", {"except": _items(values, "notin")})

    def text(self, text: str, *, typos: bool = False) -> Filter:
        """Matches strings that contain all words of `text`. With `typos`, they may have typing errors."""
        return self._match("text", text, typos=typos)

    def text_any(self, text: str, *, typos: bool = False) -> Filter:
        """Matches strings that contain at least one of the words in `text`."""
        return self._match("text_any", text, typos=typos)

    def phrase(self, text: str) -> Filter:
        """Matches strings that contain the words of `text` next to each other, in the same order."""
        return self._check("match", {"phrase": text})

    def prefix(self, text: str, *, ignore_case: bool = False) -> Filter:
        """Matches strings that start with `text`."""
        return self._match("prefix", text, ignore_case=ignore_case)

    def substring(self, text: str, *, ignore_case: bool = False) -> Filter:
        """Matches strings that contain `text`."""
        return self._match("substring", text, ignore_case=ignore_case)

    def wildcard(self, pattern: str, *, ignore_case: bool = False) -> Filter:
        """Matches whole strings. `*` stands for any characters and `?` for one; a backslash escapes them.

        >>> documents = Field("file").wildcard("*.pdf", ignore_case=True)
        """
        return self._match("wildcard", pattern, ignore_case=ignore_case)

    def geo_radius(self, center: GeoPoint, radius: float) -> Filter:
        """Matches geographic points less than `radius` metres from `center`.

        >>> near = Field("location").geo_radius({"lon": 13.4, "lat": 52.5}, 1000)
        """
        return self._check("geo_radius", {"center": center, "radius": radius})

    def geo_bounding_box(self, top_left: GeoPoint, bottom_right: GeoPoint) -> Filter:
        """Matches geographic points inside the box."""
        return self._check("geo_bounding_box", {"top_left": top_left, "bottom_right": bottom_right})

    def geo_polygon(self, exterior: Sequence[GeoPoint],
                    interiors: Iterable[Sequence[GeoPoint]] = ()) -> Filter:
        """Matches geographic points inside the ring `exterior` and outside all rings in
        `interiors`. The last point of a ring equals the first."""
        return self._check("geo_polygon", {
            "exterior": {"points": list(exterior)},
            "interiors": [{"points": list(ring)} for ring in interiors]})

    def values_count(self, *, gt: int | None = None, gte: int | None = None,
                     lt: int | None = None, lte: int | None = None) -> Filter:
        """Matches fields whose number of values is within the bounds. An array counts its elements,
        a missing field counts 0, any other value 1."""
        return self._check("values_count", _bounds(gt, gte, lt, lte))

    def is_empty(self) -> Filter:
        """Matches points where the field is missing, null or an empty array."""
        return Filter({"is_empty": {"key": self.path}})

    def is_null(self) -> Filter:
        """Matches points where the field is null, or an array that contains null."""
        return Filter({"is_null": {"key": self.path}})

    def nested(self, filter: FilterLike) -> Filter:
        """Matches points where the field is an array with at least one object that matches the
        whole filter. Paths in the filter start at the object.

        >>> wheel = Field("parts").nested((Field("name") == "wheel") & (Field("count") > 2))
        """
        return Filter({"nested": {"key": self.path, "filter": _filter(filter).to_dict()}})

    def _check(self, kind: str, value: Mapping[str, Any]) -> Filter:
        return Filter({"key": self.path, kind: value})


def filter_json(value: FilterLike | None) -> dict[str, Any] | str | None:
    """Returns the JSON form of the filter that a method was called with."""
    if value is None or isinstance(value, str):
        return value
    if isinstance(value, Filter):
        return value.to_dict()
    if not isinstance(value, Mapping) or value and value.keys().isdisjoint(_CLAUSES):
        raise _not_a_filter(value)
    return dict(value)


def _not_a_filter(value: object) -> InvalidError:
    return InvalidError('filter: expected a condition such as Field("year") == 1147, or a dictionary '
                        f'such as {{"must": [...]}}, got {reprlib.repr(value)}')


def _filter(value: FilterLike) -> Filter:
    return value if isinstance(value, Filter) else Filter(value)


def _bounds(gt: Ordered | None, gte: Ordered | None, lt: Ordered | None,
            lte: Ordered | None) -> dict[str, Ordered]:
    bounds = {"gt": gt, "gte": gte, "lt": lt, "lte": lte}
    return {name: bound for name, bound in bounds.items() if bound is not None}


def _is_stored_as_float(value: object) -> bool:
    if isinstance(value, decimal.Decimal):  # Others are stored as integers or texts.
        return value != value.to_integral_value() and is_short(value)
    return isinstance(value, numbers.Real) and not isinstance(value, numbers.Integral)


def _with_both_forms(name: str, bound: object) -> object:
    """A table stores the shortest digits of a float32, and a dictionary all digits. Both count as equal to it."""
    if isinstance(bound, decimal.Decimal) and bound.is_finite():
        return decimal_number(bound)
    if not isinstance(bound, (np.float32, np.float16)):
        return bound
    forms: list[float] = _forms(bound)
    return min(forms) if name in ("lt", "gte") else max(forms)


def _items(values: Iterable[Any], where: str) -> list[Any]:
    """The items of a Series would lose the type float32."""
    is_float32 = getattr(getattr(values, "dtype", None), "type", None) is np.float32
    return as_list(np.asanyarray(values) if is_float32 else values, where)


def _forms(value: Any) -> list[Any]:
    """Returns what tables and dictionaries store for a value of one of the types WITH_SEVERAL_FORMS."""
    if isinstance(value, np.floating):
        return [float(value), float(str(np.float32(value)))]
    if isinstance(value, decimal.Decimal) and value.is_finite():
        number = decimal_number(value)
        if is_whole(value) and not isinstance(number, int):  # It may be an id, so it is not rounded.
            return [number if is_short(value) else str(value), f"{value:f}"]
        return [number] if is_short(value) else [number, str(value)]
    return [value]


def _match_all_forms(condition: dict[str, Any]) -> dict[str, Any]:
    ((kind, given),) = condition["match"].items()
    values = [given] if kind == "value" else given
    if kind not in ("value", "any", "except") or not isinstance(values, list) or not any(
            isinstance(each, WITH_SEVERAL_FORMS) for each in values):
        return condition
    listed, fractions = [], set()
    for value in values:
        if not isinstance(value, WITH_SEVERAL_FORMS):
            listed.append(value)
            continue
        for form in _forms(value):
            if isinstance(form, float) and not (form.is_integer() and -2**63 < form < 2**64):
                fractions.add(form)
            else:
                listed.append(form)
    if len(fractions) > _FRACTIONS_MAX:
        return condition
    match = {**condition, "match": {"except" if kind == "except" else "any": listed}}
    ranges = [{"key": condition["key"], "range": {"gte": each, "lte": each}} for each in fractions]
    if not ranges:
        return match
    return {"must": [match], "must_not": ranges} if kind == "except" else {"should": [match, *ranges]}


def with_all_forms(part: Any) -> Any:
    """Returns a part of a request, with conditions that match all stored forms of their values."""
    if isinstance(part, Filter):
        part = part.to_dict()
    if isinstance(part, (list, tuple)):
        return [with_all_forms(each) for each in part]
    if not isinstance(part, Mapping):
        return list(part) if isinstance(part, np.ndarray) and part.ndim == 1 else part
    out = {name: each if name in ("payload", "payloads", "metadata") else with_all_forms(each)
           for name, each in part.items()}
    if "key" in out and isinstance(out.get("range"), dict):
        out["range"] = {name: _with_both_forms(name, each) for name, each in out["range"].items()}
    is_match = "key" in out and isinstance(out.get("match"), dict) and len(out["match"]) == 1
    return _match_all_forms(out) if is_match else out
