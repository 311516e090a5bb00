"""Tests a node of a cluster that lets a provider compute the vectors of texts."""

from cluster_support import Cluster
from provider_test import (
    GEMINI_2,
    VECTORS,
    check_that_a_new_collection_gets_prefixes,
    check_that_a_silent_provider_delays_no_others,
    settings_for,
)
from providers import Provider


def a_silent_provider_delays_no_other_requests(folder: str) -> None:
    with Provider("openai") as provider, Cluster(folder, 1, **settings_for(provider)) as cluster:
        assert cluster[1].send("PUT", "/collections/c", VECTORS).result
        check_that_a_silent_provider_delays_no_others(cluster[1], provider, 330)


def all_shards_get_the_prefixes_of_gemini_2(folder: str) -> None:
    with Provider("gemini", model=GEMINI_2) as provider, Cluster(folder, 1, **settings_for(provider)) as cluster:
        assert cluster[1].send("PUT", "/collections/new", VECTORS | {"shard_number": 4}).result
        check_that_a_new_collection_gets_prefixes(cluster[1], provider)
