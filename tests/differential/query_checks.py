"""Compares Grape's answer to a request with local mode's. Points with equal scores may be in any order."""

import grpc
import numpy as np
from qdrant_client.http.exceptions import ResponseHandlingException, UnexpectedResponse
from qdrant_client.local.distances import calculate_distance

import compare
import query_data
from oracle import EVERYTHING
from query_calls import BATCH, COUNT, FACET, GROUPS, OFFSETS, PAIRS, QUERY, SCROLL, send
from query_world import is_mmr

# Queries whose score threshold includes points with exactly that score.
FUSIONS = {"fusion", "rrf", "formula"}
# The vectors whose scores are distances: smaller is better.
DISTANCES = ("euclid", "manhattan", "multi-euclid", "multi-manhattan")
AVERAGE = "average_vector"
LIMIT, GROUP_SIZE, SAMPLE, NEIGHBOURS = 10, 3, 10, 3


def plain(points):
    return [{"id": point.id, "score": point.score, "order_value": point.order_value} for point in points]


def above(body, points):
    """Returns the points that a score threshold leaves."""
    if "score_threshold" not in body:
        return points
    query, least = body.get("query"), body["score_threshold"]
    names = set(query) if isinstance(query, dict) else {"nearest"}
    if FUSIONS & names:
        return [point for point in points if point.score >= least]
    average = names == {"recommend"} and query["recommend"].get("strategy", AVERAGE) == AVERAGE
    if ("nearest" in names or average) and body.get("using", "").startswith(DISTANCES):
        return [point for point in points if point.score < least]
    return [point for point in points if point.score > least]


# Each function below returns a function that compares Grape's answer.


def query(world, body):
    kind = body.get("query")
    limit, offset = body.get("limit", LIMIT), body.get("offset", 0)
    names = set(kind) if isinstance(kind, dict) else set()
    if "sample" in names:
        matching = {point.id for point in world.ranking({**body, "query": None})}
        return lambda got: sampled([point.id for point in got.points], matching, limit)
    ranking = world.ranking(body)
    if "order_by" in names:
        values = [(point.id, point.order_value) for point in ranking]
        return lambda got: compare.ordered(plain(got.points), values, limit)
    if is_mmr(body) or kind is None:
        return lambda got: listed(got.points, ranking[offset:offset + limit])
    scores = [(point.id, point.score) for point in above(body, ranking)]
    return lambda got: compare.search(plain(got.points), scores, limit, offset, 1.0)


def listed(got, expected):
    """Compares lists whose order is not that of the scores."""
    ids, expected_ids = [point.id for point in got], [point.id for point in expected]
    if ids != expected_ids:
        return f"ids {ids}, expected {expected_ids}"
    return next((f"point {one.id!r} has score {one.score}, expected {other.score}"
                 for one, other in zip(got, expected) if not compare.near(one.score, other.score, 1.0)), None)


def sampled(got, matching, limit):
    if len(set(got)) != len(got) or not set(got) <= matching or len(got) != min(limit, len(matching)):
        return f"sample {got} is not {min(limit, len(matching))} different points of {matching}"
    return None


def batch(world, body):
    checks = [query(world, one) for one in body["searches"]]

    def check(got):
        wrong = [check(one) for check, one in zip(checks, got, strict=True)]
        return next((f"answer {place}: {one}" for place, one in enumerate(wrong) if one), None)
    return check


def scroll(world, body):
    if "order_by" in body:
        found, _ = world.ask_local(SCROLL, {**body, "limit": EVERYTHING})
        values = [(point.id, point.order_value) for point in found]
        return lambda got: compare.ordered(
            [{"id": one.id, "order_value": one.order_value} for one in got[0]], values, body.get("limit", LIMIT))
    found, following = world.ask_local(SCROLL, body)
    expected = [(point.id, point.payload) for point in found]
    return lambda got: compare.scroll([{"id": one.id, "payload": one.payload} for one in got[0]], got[1],
                                      expected, following)


def count(world, body):
    expected = world.ask_local(COUNT, body).count
    return lambda got: None if got.count == expected else f"{got.count}, expected {expected}"


def facet(world, body):
    expected = [(hit.value, hit.count) for hit in world.ask_local(FACET, {**body, "limit": EVERYTHING}).hits]
    return lambda got: compare.facet([{"value": hit.value, "count": hit.count} for hit in got.hits],
                                     expected, body.get("limit", LIMIT))


def groups(world, body):
    whole = {**body, "limit": EVERYTHING, "group_size": EVERYTHING}
    whole.pop("score_threshold", None)
    expected = {}
    for group in world.ask_local(GROUPS, whole).groups:
        hits = above(body, group.hits)
        if hits:
            expected[group.id] = ([(hit.id, hit.score) for hit in hits], group.lookup)
    limit, size = body.get("limit", LIMIT), body.get("group_size", GROUP_SIZE)
    best = [hits[0][1] for hits, _ in expected.values()][:limit]

    def check(got):
        if len(got.groups) != len(best) or len({group.id for group in got.groups}) != len(best):
            return f"groups {[group.id for group in got.groups]}, expected {list(expected)[:limit]}"
        for group, score in zip(got.groups, best):
            hits, lookup = expected.get(group.id, ([], None))
            wrong = compare.search(plain(group.hits), hits, size, 0, 1.0)
            if not wrong and not compare.near(group.hits[0].score, score, 1.0):
                wrong = f"the best score is {group.hits[0].score}, expected {score}"
            if not wrong and shown(group.lookup) != shown(lookup):
                wrong = f"lookup {shown(group.lookup)}, expected {shown(lookup)}"
            if wrong:
                return f"group {group.id!r}: {wrong}"
        return None
    return check


def shown(record):
    return None if record is None else (record.id, record.payload, record.vector)


def matrix(world, body):
    """Checks a sample of random points and the neighbours of each of them in the sample."""
    using = body["using"]
    having = [one for one in world.points if using in one["vector"]]
    vectors = {one["id"]: np.array(one["vector"][using], dtype=np.float32) for one in having}
    listing = {"query": None, **({"filter": body["filter"]} if "filter" in body else {})}
    matching = {point.id for point in world.ranking(listing)} & set(vectors)
    size = min(body.get("sample", SAMPLE), len(matching))
    distance = query_data.DENSE[using][0]

    def check(got):
        ids, rows = table(got)
        if size < 2:
            return None if not ids else f"sample {ids} of {len(matching)} points"
        wrong = sampled(ids, matching, size)
        for one in [] if wrong else ids:
            others = [other for other in ids if other != one]
            scores = calculate_distance(vectors[one], np.array([vectors[other] for other in others]), distance)
            ranking = sorted(zip(others, scores.tolist()), key=lambda pair: pair[1],
                             reverse=not using.startswith(DISTANCES))
            wrong = wrong or compare.search(rows[one], ranking, body.get("limit", NEIGHBOURS), 0, 1.0)
        return wrong
    return check


def table(got):
    """Returns the ids of the sample and the neighbours of each, from either form of a matrix."""
    if hasattr(got, "pairs"):
        pairs = [(pair.a, pair.b, pair.score) for pair in got.pairs]
        ids = list(dict.fromkeys(pair[0] for pair in pairs))
    else:
        ids = got.ids
        pairs = [(ids[row], ids[column], score)
                 for row, column, score in zip(got.offsets_row, got.offsets_col, got.scores, strict=True)]
    rows = {one: [] for one in ids}
    for one, other, score in pairs:
        rows[one].append({"id": other, "score": score})
    return ids, rows


CHECKS = {QUERY: query, BATCH: batch, SCROLL: scroll, COUNT: count, FACET: facet, GROUPS: groups,
          PAIRS: matrix, OFFSETS: matrix}


def has_results(got):
    """Returns whether an answer has any points, groups, hits or pairs."""
    if isinstance(got, (list, tuple)):
        return bool(got) and has_results(got[0])
    names = [name for name in ("points", "groups", "hits", "pairs", "ids", "count") if hasattr(got, name)]
    return bool(getattr(got, names[0])) if names else True


def difference(world, route, body):
    """Returns what differs between the answers, or None, and whether there are results."""
    check = refusal = None
    try:
        check = CHECKS[route](world, body)
    except (ValueError, OverflowError) as error:
        refusal = error
    try:
        got = send(world.grape, route, body)
    except UnexpectedResponse as refused:
        if refusal:
            fault = f"both refuse the request, Grape with status {refused.status_code}"
            return None if 400 <= refused.status_code < 500 else fault, False
        return f"Grape refuses the request: {refused.content.decode()}", False
    except grpc.RpcError as refused:
        if refusal and refused.code().name in ("INVALID_ARGUMENT", "NOT_FOUND"):
            return None, False
        return f"Grape refuses the request: {refused.details()}", False
    except ResponseHandlingException as error:
        return f"Grape's response is invalid: {error}", False
    if refusal:
        return f"Grape answers, but local mode refuses the request: {refusal}", False
    return check(got), has_results(got)
