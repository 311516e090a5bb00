"""The oracle of the differential test: qdrant-client's local mode, in memory.

For speed, this module caches parsed JSON paths, parsed datetimes, and, until the next change, the
points that match a filter.
"""

import functools
import uuid
import warnings
from unittest import mock

from qdrant_client import QdrantClient
from qdrant_client.http import models
from qdrant_client.local import datetime_utils, local_collection, order_by, payload_filters, payload_value_extractor

import data
from differences import translate

NAME = "points"
EVERYTHING = 1_000_000
warnings.filterwarnings("ignore", module="qdrant_client")


class Masks:
    """Caches the results of calculate_payload_mask. Call forget() after each change."""

    def __init__(self):
        self.original = local_collection.calculate_payload_mask
        self.known = {}
        local_collection.calculate_payload_mask = self

    def forget(self):
        self.known.clear()

    def __call__(self, payloads, payload_filter, ids_inv, deleted_per_vector):
        key = "" if payload_filter is None else payload_filter.model_dump_json()
        if key not in self.known:
            if len(self.known) > 16:
                self.forget()
            self.known[key] = self.original(payloads, payload_filter, ids_inv, deleted_per_vector)
        return self.known[key].copy()


payload_value_extractor.parse_json_path = functools.lru_cache(4096)(
    payload_value_extractor.parse_json_path)
datetime_utils.parse = order_by.parse = functools.lru_cache(4096)(datetime_utils.parse)
MASKS = Masks()
USUAL_UUIDS = {spelled: each for each in data.UUIDS for spelled in (each.upper(), uuid.UUID(each).hex)}


def meaning(value):
    """Grape compares 1.0 as 1, and all spellings of a UUID as one. Local mode does not."""
    if isinstance(value, float) and value.is_integer():
        return int(value)
    return USUAL_UUIDS.get(value, value) if isinstance(value, str) else value


def values_match(first, second, original=payload_filters.values_match):
    return original(meaning(first), meaning(second))


def meanings_by_key(payload, key):
    return [meaning(each) for each in payload_value_extractor.value_by_key(payload, key) or []]


payload_filters.values_match = values_match


class Oracle:
    """One collection. Filters are in REST format."""

    def __init__(self):
        self.client = QdrantClient(":memory:")
        config = {name: models.VectorParams(size=dim, distance=models.Distance(distance))
                  for name, (dim, distance, _) in data.VECTORS.items()}
        self.client.create_collection(NAME, vectors_config=config)
        MASKS.forget()

    def filter(self, tree):
        return None if tree is None else translate(tree)

    def selector(self, ids, tree):
        if tree is None:
            return models.PointIdsList(points=ids)
        return models.FilterSelector(filter=self.filter(tree))

    def change(self, name, **arguments):
        getattr(self.client, name)(collection_name=NAME, **arguments)
        MASKS.forget()

    def upsert(self, points):
        self.change("upsert", points=[models.PointStruct(**point) for point in points])

    def update_vectors(self, points):
        self.change("update_vectors", points=[models.PointVectors(**point) for point in points])

    def delete(self, ids, tree):
        self.change("delete", points_selector=self.selector(ids, tree))

    def set_payload(self, payload, ids, tree, key):
        self.change("set_payload", payload=payload, points=self.selector(ids, tree), key=key)

    def overwrite_payload(self, payload, ids, tree):
        self.change("overwrite_payload", payload=payload, points=self.selector(ids, tree))

    def delete_payload(self, keys, ids, tree):
        self.change("delete_payload", keys=keys, points=self.selector(ids, tree))

    def clear_payload(self, ids, tree):
        self.change("clear_payload", points_selector=self.selector(ids, tree))

    def delete_vectors(self, names, ids, tree):
        self.change("delete_vectors", vectors=names, points=self.selector(ids, tree))

    def count(self, tree):
        return self.client.count(NAME, count_filter=self.filter(tree)).count

    def search(self, using, vector, tree, threshold):
        """Returns all matching points as (id, score), best first."""
        found = self.client.query_points(
            NAME, query=vector, using=using, query_filter=self.filter(tree), limit=EVERYTHING,
            score_threshold=threshold, with_payload=False)
        return [(point.id, point.score) for point in found.points]

    def scroll(self, tree, limit, offset):
        found, following = self.client.scroll(NAME, scroll_filter=self.filter(tree), limit=limit,
                                              offset=offset, with_payload=True)
        return [(point.id, point.payload) for point in found], following

    def ordered(self, tree, key, direction, start_from):
        """Returns all matching points as (id, value), ordered by `key`."""
        order = models.OrderBy(key=key, direction=models.Direction(direction), start_from=start_from)
        found, _ = self.client.scroll(NAME, scroll_filter=self.filter(tree), limit=EVERYTHING,
                                      order_by=order, with_payload=False)
        return [(point.id, point.order_value) for point in found]

    def facet(self, tree, key):
        with mock.patch.object(local_collection, "value_by_key", meanings_by_key):
            found = self.client.facet(NAME, key=key, facet_filter=self.filter(tree), limit=EVERYTHING)
        return [(hit.value, hit.count) for hit in found.hits]

    def get(self, ids):
        found = self.client.retrieve(NAME, ids=ids, with_payload=True, with_vectors=True)
        return {point.id: (point.payload, point.vector) for point in found}
