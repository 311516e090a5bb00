"""Converts replies to the results of methods."""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING, Any

import numpy as np

from ._native import Buffer, read_arrays
from .results import Bucket, Changes, Commit, Group, Hit, HitArrays, Numbers, OrderedPoint, Point, Points, Written

if TYPE_CHECKING:
    from ._native import Columns, GroupColumns, VectorColumn

#: What the extension module takes from here.
__all__ = ["Hit", "OrderedPoint", "Point", "Points"]


def points(reply: Buffer, columns: Columns) -> Points[Any]:
    """Returns a list of points. Their vectors are views of the reply."""
    found, vectors = columns
    for column in vectors:
        name, owners = column[:2]
        for point, vector in zip(found if owners is None else map(found.__getitem__, owners),
                                 vectors_of(memoryview(reply), column)):
            point.vectors[name] = vector
    return found


def vectors_of(reply: memoryview, column: VectorColumn) -> Iterable[Any]:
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


def arrays(replies: list[Buffer]) -> HitArrays:
    """Returns the results of one or several batches of searches."""
    parts = [read_arrays(reply) for reply in replies]
    counts = np.frombuffer(b"".join(part[0] for part in parts), np.uint64).astype(np.intp)
    is_hit = np.arange(counts.max(initial=0)) < counts[:, np.newaxis]
    columns = [np.array(others, object) if others else np.frombuffer(numbers, np.uint64)
               for _, numbers, others, _ in parts]
    found = np.concatenate(columns)
    ids = np.full(is_hit.shape, None if found.dtype == object else 2**64 - 1, found.dtype)
    scores = np.full(is_hit.shape, np.nan, np.float32)
    ids[is_hit] = found
    scores[is_hit] = np.frombuffer(b"".join(part[3] for part in parts), np.float32)
    return HitArrays(ids, scores, counts)


def groups(reply: Buffer, found: list[GroupColumns]) -> list[Group]:
    return [Group(value, points(reply, columns), None if lookup is None else points(reply, lookup)[0])
            for value, columns, lookup in found]


def written(result: dict[str, Any]) -> Written:
    return Written(result["operation_id"], result.get("points"), result.get("repeated", False))


def feed(result: dict[str, Any]) -> Changes:
    commits = [Commit(*(each[name] for name in Commit._fields)) for each in result["commits"]]
    return Changes(commits, result["position"])


def numbers(result: dict[str, Any]) -> Numbers:
    buckets = [Bucket(each["start"], each["count"]) for each in result["buckets"]]
    return Numbers(result["count"], result["min"], result["max"], result["sum"], buckets)
