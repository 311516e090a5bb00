"""Tests that writes which would exhaust the nodes are refused, instead of stalling a shard."""

import random
import resource
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from cluster_support import Cluster
from resources_test import POINT, leave_free, mount, set_payload
from server_support import wait_until

PREFIXES = {"field_name": "text", "field_schema": {"type": "text", "tokenizer": "prefix"}}


def wait_for_reports(cluster, free_bytes):
    """Waits until all nodes know of the new limit. A write may take a quarter of what is free, which varies."""
    wait_until(lambda: all(free_bytes / 8 < peer["room_bytes"] < free_bytes / 4 + (32 << 20)
                           for node in cluster.nodes.values()
                           for peer in node.send("GET", "/cluster").result["peers"].values()))


def data_bytes(node):
    with open(f"/proc/{node.process.pid}/statm", encoding="ascii") as file:
        return int(file.read().split()[5]) * resource.getpagesize()


def wait_for_rest(node):
    """After a large write, background work takes and frees tens of megabytes, which would move a limit of memory."""
    def state():
        with open(f"/proc/{node.process.pid}/io", encoding="ascii") as file:
            written = int(dict(line.split(": ") for line in file)["wchar"])
        return data_bytes(node), written >> 20

    def is_steady():
        before = state()
        time.sleep(1.5)
        return state() == before

    wait_until(lambda: node.send("GET", "/collections/c").result["status"] == "green" and is_steady())


def leave_memory(cluster, size):
    for node in cluster.nodes.values():
        resource.prlimit(node.process.pid, resource.RLIMIT_DATA, (data_bytes(node) + size, resource.RLIM_INFINITY))
    wait_for_reports(cluster, size)


def long_words(count):
    return " ".join(random.randbytes(125).hex() for _ in range(count))


def is_refused(reply, cause):
    return reply.status == 400 and cause in reply.body


def assert_nothing_stalled(cluster):
    cluster.check_agreement()
    assert not any("cannot apply the entries" in each.log() for each in cluster.nodes.values())


@pytest.mark.limits_memory
def payload_indexes_count_for_the_cost_of_a_write(folder):
    large = [{"id": i, "vector": [1, 1], "payload": {"text": long_words(8000)}} for i in range(1, 4)]
    with Cluster(folder) as cluster:
        node = cluster[1]
        node.fill(count=1000)
        assert node.send("PUT", "/collections/c/index", PREFIXES).result
        leave_memory(cluster, 600 << 20)
        assert is_refused(node.send("PUT", "/collections/c/points", {"points": large}), b"with their indexes")
        assert is_refused(set_payload(node, {"text": long_words(30)}), b"with their indexes")
        assert set_payload(node, {"other": long_words(30), "text": "some short words"}).result
        assert set_payload(node, {"text": long_words(30)}, filter={"must": [{"has_id": [1]}]}).result

        assert node.send("DELETE", "/collections/c/index/text").result
        assert node.send("PUT", "/collections/c/points", {"points": large}).result
        assert is_refused(node.send("PUT", "/collections/c/index", PREFIXES), b"too large to be built")
        short = {**PREFIXES, "field_schema": {**PREFIXES["field_schema"], "max_token_len": 10}}
        assert node.send("PUT", "/collections/c/index", short).result
        assert node.send("PUT", "/collections/c/points", POINT).result
        assert_nothing_stalled(cluster)


@pytest.mark.limits_memory
def many_points_and_shards_count_for_the_cost_of_a_write(folder):
    def upsert(name, ids, payload):
        batch = {"ids": [*ids], "vectors": [[1, 1]] * len(ids), "payloads": [payload] * len(ids)}
        assert cluster[1].send("PUT", f"/collections/{name}/points?timeout=100", {"batch": batch}).result

    with Cluster(folder, size=1) as cluster:
        node, settings = cluster[1], {"optimizers_config": {"indexing_threshold": 0}}
        cluster.create("shards", shard_number=32)
        upsert("shards", range(3200), {})
        cluster.create(**settings)
        for first in range(0, 300_000, 50_000):
            upsert("c", range(first, first + 50_000), {"n": first, "until": "2001-01-01"} if first < 100_000 else {})
        wait_for_rest(node)
        leave_memory(cluster, 70 << 20)
        large = {"payload": {"text": "x" * 130_000}, "filter": {}}
        assert is_refused(node.send("POST", "/collections/shards/points/payload", large), b"select fewer points")
        for route in ("delete", "payload/clear"):
            assert is_refused(node.send("POST", f"/collections/c/points/{route}", {"filter": {}}), b"fewer points")
        assert is_refused(set_payload(node, {"a": 1}), b"select fewer points")
        assert node.send("POST", "/collections/c/points/delete?timeout=100",
                         {"filter": {"must": {"key": "n", "match": {"value": 0}}}}).result
        leave_memory(cluster, 1 << 30)
        assert node.send("PATCH", "/collections/c", {"ttl_field": "until"}).result
        wait_until(lambda: node.count() == 200_000)  # in several steps
        assert_nothing_stalled(cluster)


@pytest.mark.mounts
def large_writes_take_turns(folder):
    def fill(name):
        body = {"payload": {"text": random.randbytes(90_000).hex()}, "filter": {}}
        return cluster[1].send("POST", f"/collections/{name}/points/payload?timeout=60", body).status

    mount(folder, "size=4g")
    names = "abcdefgh"
    try:
        with Cluster(folder, size=1) as cluster:
            for name in names:
                cluster[1].fill(name, count=1000)
            leave_free(folder, 900 << 20)  # enough for each write alone
            wait_for_reports(cluster, 900 << 20)
            with ThreadPoolExecutor(len(names)) as pool:
                statuses = list(pool.map(fill, names))
            assert {200} < set(statuses) <= {200, 400, 507}, statuses
            assert_nothing_stalled(cluster)
    finally:
        subprocess.run(["umount", "--lazy", folder], check=True)
