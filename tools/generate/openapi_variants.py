"""Describes the routes of kMoreRoutes (core/rest/routes.cc) that run an operation in another form."""

from dataclasses import dataclass

from openapi_json import Json, array, closed, either, having, options, ref
from openapi_queries import EXAMPLE, EXAMPLES, PAIRS, STRATEGY
from openapi_requests import Requests
from openapi_values import VECTOR_NAME


@dataclass(frozen=True)
class Variant:
    name: str
    summary: str
    body: str = ""  # the name of a component; missing: that of the operation
    is_deprecated: bool = False


def older(name: str, summary: str, body: str) -> Variant:
    return Variant(name, f"{summary} The routes `query` replace this.", body, True)


VARIANTS = {
    "GET /aliases": Variant("get_collections_aliases", "Lists the aliases of all collections."),
    "GET ~/cluster": Variant("collection_cluster_info", "Returns the shards of a collection and their replicas."),
    "GET ~/shards": Variant("list_shard_keys", "Lists the shard keys of a collection."),
    "GET ~/points/{id}": Variant("get_point", "Returns a point with its payload and its vectors."),
    "POST ~/points/search/matrix/offsets": Variant(
        "search_matrix_offsets", "Compares randomly chosen points with each other, and returns a sparse matrix."),
    "POST ~/points/search": older("search_points", "Finds the nearest points.", "SearchPoints"),
    "POST ~/points/search/batch": older("search_batch_points", "Runs several searches.", "SearchBatch"),
    "POST ~/points/search/groups": older("search_point_groups", "Searches and groups the points.", "SearchGroups"),
    "POST ~/points/recommend": older("recommend_points", "Finds points by examples.", "RecommendPoints"),
    "POST ~/points/recommend/batch": older("recommend_batch_points", "Runs several searches by examples.",
                                           "RecommendBatch"),
    "POST ~/points/recommend/groups": older("recommend_point_groups", "Searches by examples and groups the points.",
                                            "RecommendGroups"),
    "POST ~/points/discover": older("discover_points", "Finds points by pairs of examples.", "DiscoverPoints"),
    "POST ~/points/discover/batch": older("discover_batch_points", "Runs several searches by pairs of examples.",
                                          "DiscoverBatch"),
}

# The members that core/rest/call.cc turns into a query, and those of which one is required.
OLDER_QUERIES: dict[str, tuple[dict[str, Json], list[str]]] = {
    "Search": ({"vector": either(ref("Vector"), closed("name vector", name=VECTOR_NAME, vector=ref("Vector")))},
               ["vector"]),
    "Recommend": ({"positive": EXAMPLES, "negative": EXAMPLES, "strategy": STRATEGY}, ["positive", "negative"]),
    "Discover": ({"target": EXAMPLE, "context": PAIRS}, ["target", "context"]),
}


def older_bodies(requests: Requests) -> dict[str, Json]:
    """Returns the bodies of the older searches. They have the members of the operations that replace them."""
    bodies = {}
    for kind, (own, own_required) in OLDER_QUERIES.items():
        for form in ("Points", "Groups"):
            members, required = requests.members(requests.schema.by_name[f"Query{form}"])
            shared = {name: schema for name, schema in members.items() if name not in ("query", "prefetch")}
            bodies[kind + form] = options(" ".join(required), **own, **shared) | either(*map(having, own_required))
        bodies[f"{kind}Batch"] = options("searches", searches=array(ref(f"{kind}Points"), "queries_per_batch_max"))
    return bodies
