"""The same random collections in Grape and in local mode."""

import json
import random

from qdrant_client import QdrantClient, models
from qdrant_client.http.exceptions import UnexpectedResponse

import compare
import query_calls
import query_data
from conditions import OUTER
from oracle import EVERYTHING
from query_calls import COUNT, QUERY, send
from query_data import DENSE, INDEXES, MULTI, NAME, OTHER, SPARSE, TEXT

FILTERS = 200  # local mode is slow, so requests choose from this number of filters


def is_mmr(body):
    return isinstance(body.get("query"), dict) and "mmr" in body["query"]


class Unclear(Exception):
    """The right answer depends on the order of points with equal scores."""


class World:
    """Two clients with the same collections."""

    def __init__(self, grape, seed):
        rng = random.Random(seed)
        self.grape, self.local = grape, QdrantClient(":memory:")
        self.ties = query_calls.Ties()
        names = [*DENSE, *SPARSE, *MULTI]
        self.supported = [name for name in names if self.supports(name)]
        self.points, self.others = query_data.points(rng, names), query_data.points(rng, names)
        for one, number in zip(self.others, range(6)):  # lookups of groups find ids from 0 to 3
            one["id"] = number if number < 4 else one["id"]
        self.known, self.answer = None, None
        for client, vectors in ((self.local, names), (self.grape, self.supported)):
            for name, points in ((NAME, self.points), (OTHER, self.others)):
                query_data.create(client, name, vectors)
                self.upsert(client, name, points, vectors)
        self.scoring = self.create_indexes()
        deleted = [one["id"] for one in self.points[::10]]
        for client in (self.local, self.grape):
            client.delete(NAME, deleted)
        self.points = [one for one in self.points if one["id"] not in deleted]
        query_calls.Masks()
        conditions = query_data.QueryFilters(rng, lambda: [one["id"] for one in self.points])
        self.filters = [self.telling_filter(conditions) for _ in range(FILTERS)]
        self.conditions = [conditions.leaf(OUTER) for _ in range(FILTERS)]

    def supports(self, name):
        """Returns whether Grape has this kind of vectors."""
        try:
            query_data.create(self.grape, "probe", [name])
        except UnexpectedResponse as refused:
            if refused.status_code != 501:
                raise
            return False
        self.grape.delete_collection("probe")
        return True

    @staticmethod
    def upsert(client, name, points, vectors):
        client.upsert(name, [models.PointStruct(id=one["id"], payload=one["payload"], vector={
            key: value for key, value in one["vector"].items() if key in vectors}) for one in points])

    def create_indexes(self):
        """Returns whether Grape has text indexes that rank."""
        scoring = True
        for field, schema in INDEXES.items():
            kind = models.TextIndexParams(**schema) if schema is TEXT else schema
            self.local.create_payload_index(NAME, field, kind)
            try:
                self.grape.create_payload_index(NAME, field, kind)
            except UnexpectedResponse as refused:
                if schema is not TEXT or refused.status_code != 501:
                    raise
                scoring = False
                self.grape.create_payload_index(NAME, field, kind.model_copy(update={"scoring": None}))
        return scoring

    # Local mode's answers

    def ask_local(self, route, body):
        return send(self.local, route, query_calls.for_local_mode(body))

    def telling_filter(self, conditions):
        """Returns a filter that usually matches some, but not all points."""
        for _ in range(4):
            tree = conditions.filter()
            if 0 < self.ask_local(COUNT, {"filter": tree}).count < len(self.points):
                break
        return tree

    def ranking(self, body):
        """Returns all points that a query finds without limit and threshold.

        With MMR, the threshold remains: it applies to the candidates, not to the result.
        """
        whole = {key: value for key, value in body.items() if key != "offset"}
        if not is_mmr(body):
            whole.pop("score_threshold", None)
        whole["limit"] = EVERYTHING
        key = json.dumps(whole, sort_keys=True)
        if key != self.known:
            self.known = None
            self.ties.found = False
            self.answer = self.ask_local(QUERY, whole).points
            if self.ties.found:
                raise Unclear
            self.known = key
        return self.answer

    def threshold(self, body):
        """Returns a score threshold that rounding errors cannot affect, or nothing."""
        try:
            scores = [point.score for point in self.ranking(body)]
        except (Unclear, ValueError):
            return {}
        if not scores:
            return {}
        chosen = scores[len(scores) // 3] + 1e-3
        return {} if any(compare.near(chosen, one, 1.0) for one in scores) else {"score_threshold": chosen}
