"""Tests reads whose client has left, replicas that cannot go on, and the traces of a cluster."""

import json
import os
import pathlib
import time

from cluster_support import Cluster
from opentelemetry.proto.trace.v1.trace_pb2 import Span
from server_support import Server, wait_until
from traces_test import TRACE, Collector, attributes, parent

POINTS = "/collections/c/points"


class WithGateway(Cluster):
    def launch(self, number, folder, options, settings):
        return Server(folder, *options, cluster__gateway=number == 3, **settings)


def cpu_s(cluster):
    return sum(time.clock_gettime((~each.process.pid << 3) | 2) for each in cluster.nodes.values())


def a_read_ends_on_all_nodes_when_its_client_leaves(folder):
    def is_idle():
        before = cpu_s(cluster)
        time.sleep(1)
        return cpu_s(cluster) - before < 0.2

    # No index can help with these conditions, so the searches would run until their timeout.
    none = {"should": [{"nested": {"key": "list", "filter": {"must": {"key": "n", "range": {"lt": -i}}}}}
                       for i in range(100)]}
    body = json.dumps({"searches": [{"filter": none | {"must_not": {"has_id": [i]}}} for i in range(500)]})
    points = [{"id": i, "vector": [1, 1], "payload": {"list": [{"n": 1}] * 20}} for i in range(5000)]
    with WithGateway(folder, storage__performance__search_timeout_sec=600) as cluster:
        cluster.create()
        assert cluster[1].send("PUT", POINTS, {"points": points}).result
        for number in (1, 3):
            client, before = cluster[number].client(), cpu_s(cluster)
            client.request("POST", f"{POINTS}/query/batch", body)
            wait_until(lambda before=before: cpu_s(cluster) > before + 1.5)
            client.close()
            wait_until(is_idle, 20)


def a_gateway_can_be_the_arbiter(folder):
    with WithGateway(folder) as cluster:
        cluster[1].fill()
        wait_until(lambda: cluster[1].send("GET", "/collections/c/cluster").result.get("arbiters")
                   and cluster[1].send("GET", "/cluster").result["shards"]["moving"] == 0)
        cluster.kill(1)
        assert cluster[3].send("PUT", POINTS, {"points": [{"id": 4, "vector": [1, 1]}]}).result
        assert cluster[2].count() == 4 and not os.listdir(f"{folder}/node3/db/shards")


def a_replica_that_cannot_apply_a_write_fetches_a_copy(folder):
    with Cluster(folder) as cluster:
        cluster[1].fill()
        cluster.check_agreement()
        cluster.nodes.pop(3).stop()
        assert cluster[1].send("PUT", POINTS, {"points": [{"id": 4, "vector": [1, 1]}]}).result
        (replica,) = os.listdir(f"{folder}/node3/db/shards")
        pathlib.Path(folder, "node3/db/attempts", replica).write_bytes(bytes(2))  # as after two crashes
        cluster.start(3)
        wait_until(lambda: "fetched the data" in cluster[3].log(), 60)
        cluster.check_agreement()
        assert "next attempt in 600 s" in cluster[3].log()
        assert cluster.ids(node=cluster[3], headers={"x-grape-consistency": "eventual"}) == {1, 2, 3, 4}


def a_trace_follows_a_request_to_other_nodes(folder):
    def remote_spans():
        spans = {each.span_id: each for each in collector.spans(1) if each.trace_id.hex() == TRACE}
        found = {}
        for each in spans.values():
            call = spans.get(each.parent_span_id)
            request = call and spans.get(call.parent_span_id)
            if request and attributes(each).get("grape.answered"):
                assert (each.kind, call.kind, request.kind) == (Span.SPAN_KIND_SERVER, Span.SPAN_KIND_CLIENT,
                                                                Span.SPAN_KIND_SERVER)
                found[each.name] = attributes(each)["grape.node"]
        return found.keys() >= {"write shard", "read shard"} and found

    with Collector() as collector, WithGateway(folder, tracing__endpoint=collector.url) as cluster:
        cluster[1].fill()
        assert cluster[3].send("PUT", POINTS, {"points": [{"id": 4, "vector": [1, 1]}]}, parent()).result
        assert cluster[3].send("POST", f"{POINTS}/count", {}, parent()).result == {"count": 4}
        assert set(wait_until(remote_spans, 30).values()) <= {1, 2}


def searches_of_remote_shards_return_the_right_payloads(folder):
    with WithGateway(folder) as cluster:
        cluster.create(shard_number=4)
        for size in (10, 5000):
            points = [{"id": i, "vector": [i, 1], "payload": {"n": i, "text": "x" * size}} for i in range(100)]
            assert cluster[1].send("PUT", POINTS, {"points": points}).result
            for offset in (0, 0, 3, 50):
                body = {"query": [1, 0], "limit": 5, "offset": offset, "with_payload": True}
                found = cluster[3].send("POST", f"{POINTS}/query", body).result["points"]
                assert [each["payload"] for each in found] == [each["payload"] for each in points[::-1][offset:][:5]]


def slow_reads_of_remote_shards_finish_after_quick_ones(folder):
    """Shards that were quick share a thread, on which each gets little time."""
    slow = {"should": [{"nested": {"key": "list", "filter": {"must": {"key": "n", "range": {"lt": 2 - i}}}}}
                       for i in reversed(range(30))]}
    points = [{"id": i, "vector": [1, 1], "payload": {"list": [{"n": i % 4}] * 20}} for i in range(4000)]
    with WithGateway(folder) as cluster:
        cluster.create(shard_number=8)
        assert cluster[1].send("PUT", POINTS, {"points": points}).result
        for _ in range(3):
            assert cluster[3].count() == 4000
            assert cluster[3].send("POST", f"{POINTS}/count", {"filter": slow}).result == {"count": 2000}
