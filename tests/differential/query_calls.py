"""Sends REST requests through a Qdrant client: to Grape as they are, to local mode translated.

Local mode gets each filter as one condition, so that it does not mix the `should` clauses of a query
and of its prefetches. `Ties` notices prefetches whose result depends on the order of equal scores.
"""

import itertools
import warnings

import numpy as np
from qdrant_client import models
from qdrant_client.local import local_collection
from qdrant_client.local.local_collection import LocalCollection

import compare
from conditions import listed
from differences import condition_of, translate
from query_data import NAME

QUERY, BATCH, GROUPS = "points/query", "points/query/batch", "points/query/groups"
SCROLL, COUNT, FACET = "points/scroll", "points/count", "facet"
PAIRS, OFFSETS = "points/search/matrix/pairs", "points/search/matrix/offsets"
# route: (method of the client, its class for the body, its name for the filter)
ROUTES = {QUERY: ("query_points", models.QueryRequest, "query_filter"),
          GROUPS: ("query_points_groups", models.QueryGroupsRequest, "query_filter"),
          SCROLL: ("scroll", models.ScrollRequest, "scroll_filter"),
          COUNT: ("count", models.CountRequest, "count_filter"),
          FACET: ("facet", models.FacetRequest, "facet_filter"),
          PAIRS: ("search_matrix_pairs", models.SearchMatrixRequest, "query_filter"),
          OFFSETS: ("search_matrix_offsets", models.SearchMatrixRequest, "query_filter")}
RENAMED = {"params": "search_params", "with_vector": "with_vectors"}
CONDITION = {"key", "must", "should", "must_not", "min_should", "nested", "has_id", "has_vector",
             "is_empty", "is_null", "slice"}

warnings.filterwarnings("ignore", message="Payload indexes|Local mode")


def send(client, route, body):
    """Returns the client's result for a request to /collections/points/ROUTE."""
    if route == BATCH:
        requests = [models.QueryRequest(**one) for one in body["searches"]]
        return client.query_batch_points(NAME, requests)
    method, kind, filter_name = ROUTES[route]
    request = kind(**body)
    renamed = dict(RENAMED, filter=filter_name)
    arguments = {renamed.get(name, name): getattr(request, name) for name in request.model_fields_set}
    if "with_payload" in kind.model_fields:
        arguments.setdefault("with_payload", False)
    return getattr(client, method)(NAME, **arguments)


def for_local_mode(value, in_formula=False):
    """Returns a copy of a request, or of a part of it, with the filters of local mode."""
    if isinstance(value, list):
        return [for_local_mode(one, in_formula) for one in value]
    if not isinstance(value, dict):
        return value
    if in_formula and CONDITION & set(value):
        return condition_of(value)
    return {name: models.Filter(must=[translate(inner)]) if name in ("filter", "corpus")
            else for_local_mode(inner, in_formula or name == "formula")
            for name, inner in value.items()}


def place(point):
    """Returns the number that determines a point's place in a ranking."""
    return point.score if point.order_value is None else point.order_value


class Masks:
    """Remembers which points match each condition in the `must` and `must_not` of a filter."""

    def __init__(self):
        self.original = local_collection.calculate_payload_mask
        self.known = {}
        local_collection.calculate_payload_mask = self

    def __call__(self, payloads, payload_filter, ids_inv, deleted_per_vector):
        if payload_filter is None or payload_filter.should is not None or payload_filter.min_should:
            return self.original(payloads, payload_filter, ids_inv, deleted_per_vector)

        def mask(condition):
            key = condition.model_dump_json()
            if key not in self.known:
                only = models.Filter(must=[condition])
                self.known[key] = self.original(payloads, only, ids_inv, deleted_per_vector)
            return self.known[key]

        matching = np.ones(len(payloads), dtype=bool)
        for condition in listed(payload_filter.must or []):
            matching &= mask(condition)
        for condition in listed(payload_filter.must_not or []):
            matching &= ~mask(condition)
        return matching


class Ties:
    """Sets `found` if equal scores may change what a prefetch returns, or the result of RRF."""

    def __init__(self):
        self.found = False
        fetch, merge = LocalCollection._prefetch, LocalCollection._merge_sources

        def prefetch(collection, one, *arguments):
            limit = one.limit or 10
            points = fetch(collection, one.model_copy(update={"limit": limit + 1}), *arguments)
            if one.query is not None and len(points) > limit:
                self.compare(points[limit - 1:])
            return points[:limit]

        def merge_sources(collection, sources, query, **arguments):
            if isinstance(query, models.RrfQuery) or getattr(query, "fusion", None) == models.Fusion.RRF:
                for points in sources:
                    self.compare(points)
            return merge(collection, sources=sources, query=query, **arguments)

        LocalCollection._prefetch = prefetch
        LocalCollection._merge_sources = merge_sources

    def compare(self, points):
        self.found |= any(compare.near(place(one), place(other), 1.0)
                          for one, other in itertools.pairwise(points))
