"""Converts the arguments of searches to the members of requests."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from json.encoder import encode_basestring
from typing import Any, cast

import numpy as np

from . import _requests as requests
from ._arguments import as_list
from ._error import TEXT_AS_ID
from ._types import PayloadSelection, PointId, Prefetch, Query, Vectors, VectorSelection
from .errors import Error, InvalidError
from .filters import FilterLike, filter_json

#: How many points each part of a search by words and vectors finds at least.
CANDIDATES = 100
#: The types of queries that the extension module may read itself. Subclasses can have masks.
PLAIN_VECTORS = (np.ndarray, list)


def query_json(value: Query | None) -> Any:
    """Returns the JSON form of a query, with vectors as blobs."""
    if value is None or requests.is_id(value):
        return value
    if isinstance(value, Mapping):
        return _with_sparse(value) if value else requests.sparse(value)
    found = requests.numbers(cast(Vectors, value), "query")
    if found.ndim == 1:
        found = found[np.newaxis]
    found = requests.matrix(found, "query")
    return requests.Blob(found, 0, None if len(found) == 1 else len(found))


def _with_sparse(value: Any) -> Any:
    """Returns the value with the JSON form of all sparse vectors in it."""
    if isinstance(value, Mapping) and value:
        return requests.sparse({name: _with_sparse(each) for name, each in value.items()})
    if isinstance(value, (list, tuple)) and not (value and isinstance(value[0], (int, float))):
        return [_with_sparse(each) for each in value]
    return value


def queries_json(values: Vectors | Sequence[Query]) -> list[Any]:
    """Returns the JSON form of several queries."""
    values = requests.collect(values)
    if isinstance(values, Sequence) and values and (requests.is_id(values[0])
                                                    or isinstance(values[0], Mapping)):
        return [query_json(each) for each in as_list(values, "queries")]
    return requests.items(cast(Vectors, values), "queries")


def filter_text(value: FilterLike) -> str:
    """Returns a filter as JSON."""
    return requests.encode({"search": {"filter": filter_json(value)}})[0][len('{"search":{"filter":'):-2].decode()


def words_query(text: object) -> tuple[str, str] | None:
    """Returns the field and the query as JSON, if `text` is a plain dictionary with the words for one field."""
    if type(text) is not dict or len(text) != 1:
        return None
    (field, words), = text.items()
    return (field, f'{{"text":{encode_basestring(words)}}}') if type(words) is str else None


def _prefetch_json(value: Prefetch) -> list[Any]:
    found = []
    for each in [value] if isinstance(value, Mapping) else as_list(value, "prefetch"):
        if not isinstance(each, Mapping):
            raise InvalidError(f"prefetch: expected a dictionary with a query, got {each!r}")
        search = {**each, "query": query_json(each.get("query")), "filter": filter_json(each.get("filter"))}
        if each.get("prefetch") is not None:
            search["prefetch"] = _prefetch_json(each["prefetch"])
        found.append(search)
    return found


def _by_words(search: dict[str, Any], text: Mapping[str, str], candidates: int, typos: bool) -> dict[str, Any]:
    """Returns a search that ranks payload fields by words. If `search` has a query, or there are several
    fields, it combines the rankings."""
    if not isinstance(text, Mapping) or not text:
        raise InvalidError('text: expected a dictionary with the words for a payload field, such as '
                           f'{{"title": "red chair"}}, got {text!r}')
    if search["prefetch"]:
        raise InvalidError('text: cannot be combined with prefetch; add {"query": {"text": ...}} to it')
    searches = [] if search["query"] is None else [search]
    searches += [{"query": {"text": {"query": words, "typos": True} if typos else words}, "using": field}
                 for field, words in text.items()]
    if len(searches) == 1:
        return searches[0]
    return {"query": {"fusion": "rrf"},
            "prefetch": [{**each, "limit": candidates, "expand": True} for each in searches]}


def search_body(query: Query | None, text: Mapping[str, str] | None, prefetch: Prefetch | None, *,
                limit: int, offset: int = 0, filter: FilterLike | None, using: str,
                lookup_from: Mapping[str, str] | None, score_threshold: float | None, exact: bool,
                ef: int | None, recall: float | None, typos: bool = False) -> dict[str, Any]:
    """Returns the members that describe what to search for."""
    search = {"query": query_json(query), "using": using, "lookup_from": lookup_from,
              "prefetch": None if prefetch is None else _prefetch_json(prefetch),
              "params": {"exact": exact, "hnsw_ef": ef, "recall": recall}}
    if text is not None:
        search = _by_words(search, text, max(limit, CANDIDATES), typos)
    elif typos:
        raise InvalidError("typos: requires text")
    return {**search, "limit": limit, "offset": offset, "filter": filter_json(filter),
            "score_threshold": score_threshold}


def add_hint(error: Error, query: Any) -> None:
    """Adds a note to an error that is probably a misunderstanding. `query` is in its JSON form."""
    if isinstance(query, str) and error.what == "point" and not hasattr(error, "__notes__"):
        error.add_note(TEXT_AS_ID)  # from_status() cannot tell a string of digits from a number.
    elif isinstance(query, requests.Blob) and query.rows is not None:
        error.add_note("Several vectors are one multi-vector. search_many() runs a search for each.")


def parts(payload: PayloadSelection, vectors: VectorSelection) -> dict[str, Any]:
    """Returns the members that say which parts of points to return."""
    return {"with_payload": requests.parts(payload, "payload"),
            "with_vector": requests.parts(vectors, "vectors")}
