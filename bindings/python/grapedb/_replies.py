"""Converts replies to the results of methods."""

from __future__ import annotations

import itertools
import json
from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING, Any, TypeVar

import numpy as np

from ._native import Buffer
from .results import Changes, Commit, Group, Hit, OrderedPoint, Point, Points, Written

if TYPE_CHECKING:
    from ._native import Columns, GroupColumns, VectorColumn

P = TypeVar("P", bound=Point)


def points(reply: Buffer, columns: Columns, kind: type[P]) -> Points[P]:
    """Returns a list of points. Their vectors are views of the reply."""
    ids, versions, payloads, vectors = columns[:4]
    texts: list[dict[str, Any]] = json.loads(payloads) if payloads else [{} for _ in ids]
    found = Points(map(kind, ids, versions, texts, [{} for _ in ids]))
    for column in vectors:
        name, owners = column[:2]
        for point, vector in zip(found if owners is None else map(found.__getitem__, owners),
                                 _vectors(memoryview(reply), column)):
            point.vectors[name] = vector
    return found


def _vectors(reply: memoryview, column: VectorColumn) -> Iterable[Any]:
    """Returns the vectors of a column, one for each of its points."""
    _, _, dim, size, offset, counts, indices_offset = column
    values = np.frombuffer(reply, np.float32, size, offset)
    if counts is None:
        return values.reshape(-1, dim)
    if indices_offset is None:
        return _split(values.reshape(-1, dim), counts)
    indices = np.frombuffer(reply, np.uint32, size, indices_offset)
    return (dict(zip(*each)) for each in zip(_split(indices.tolist(), counts), _split(values.tolist(), counts)))


def _split(items: Any, counts: Sequence[int]) -> Iterator[Any]:
    """Returns the first counts[0] items, the next counts[1] and so on."""
    return (items[end - count:end] for count, end in zip(counts, itertools.accumulate(counts)))


def hits(reply: Buffer, columns: Columns) -> Points[Hit]:
    found = points(reply, columns, Hit)
    for hit, score in zip(found, columns[4]):
        hit.score = score
    return found


def ordered(reply: Buffer, columns: Columns) -> Points[OrderedPoint]:
    found = points(reply, columns, OrderedPoint)
    for point, value in zip(found, columns[5]):
        point.order_value = value
    return found


def groups(reply: Buffer, found: list[GroupColumns]) -> list[Group]:
    return [Group(value, hits(reply, columns), None if lookup is None else points(reply, lookup, Point)[0])
            for value, columns, lookup in found]


def written(result: dict[str, Any]) -> Written:
    return Written(result["operation_id"], result.get("points"), result.get("repeated", False))


def feed(result: dict[str, Any]) -> Changes:
    commits = [Commit(*(each[name] for name in Commit._fields)) for each in result["commits"]]
    return Changes(commits, result["position"])
