"""Runs the checks of tests/server/strict_test.py in a cluster. With one replica, a shard has one bucket of credits."""

import os

from cluster_support import Cluster
from strict_test import (KEYS, Provider, check_changes, check_lookups, check_offsets, check_snapshots, check_texts,
                         embedder_of, fill)

LAYOUTS = [{"shard_number": 1, "replication_factor": 1}, {"shard_number": 3, "replication_factor": 1}]


def in_each_layout(folder, check, layouts=LAYOUTS, **settings):
    """Uses both nodes, so that each shard is local once and remote once."""
    with Cluster(os.path.join(folder, "cluster"), 2, **settings) as cluster:
        for layout in layouts:
            for node in cluster.nodes.values():
                check(node, **layout)
                for each in node.send("GET", "/collections").result["collections"]:
                    assert node.send("DELETE", f"/collections/{each['name']}").result


def the_offset_has_its_own_limit(folder):
    in_each_layout(folder, check_offsets)


def lookups_take_the_credits_of_their_source(folder):
    in_each_layout(folder, check_lookups, [*LAYOUTS, {"keys": ["a", "b"], "replication_factor": 1}])


def a_failed_lookup_in_a_batch_does_not_use_the_searched_collection(folder):
    with Cluster(folder, 1) as cluster:
        fill(cluster[1], "c")
        fill(cluster[1], "source", count=1)
        batch = {"searches": [{"query": 5, "lookup_from": {"collection": "source"}}]}
        assert cluster[1].send("POST", "/collections/c/points/query/batch", batch).status == 404


def changes_have_their_own_rate(folder):
    in_each_layout(folder, check_changes)


def snapshots_can_be_reserved_for_global_access(folder):
    with Cluster(folder, 1, **KEYS) as cluster:
        check_snapshots(cluster[1])


def refused_texts_do_not_reach_the_provider(folder):
    ranges = {"replication_factor": 1, "placement": {"by": "range", "key": "n", "bounds": [5]}}
    with Provider("openai") as provider:
        in_each_layout(folder, lambda node, **layout: check_texts(node, provider, **layout), [*LAYOUTS, ranges],
                       **embedder_of(provider))
