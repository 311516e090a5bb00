#!/usr/bin/env python3
"""Measures a cluster of three processes on loopback. Use a machine that is otherwise idle.

- The time of small writes and searches, one at a time, next to that of a single server.
- The time from `kill -9` of a leader to the next acknowledged write.
- What idle shards cost, and how evenly points are spread over shards.
- How many replicas move when a fourth node joins.

The times include the client, which is written in Python.
"""

import argparse
import os
import random
import statistics
import sys
import tempfile
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "tests", "cluster"))
from cluster_support import Client, Cluster  # noqa: E402
from server_support import Server, wait_until  # noqa: E402

DIM = 32
VECTORS = {"size": DIM, "distance": "Dot"}


def vector():
    return [round(random.random(), 3) for _ in range(DIM)]


def timed_ms(client, node, *request):
    started = time.perf_counter()
    status, result = client.send(node, *request)
    assert status == 200, result
    return (time.perf_counter() - started) * 1000


def write_ms(client, node, name="c"):
    point = {"id": random.randrange(100), "vector": vector()}
    return timed_ms(client, node, "PUT", f"/collections/{name}/points", {"points": [point]})


def show_latencies(title, node, count, name="c"):
    client = Client()
    writes = [write_ms(client, node, name) for _ in range(count)]
    searches = [timed_ms(client, node, "POST", f"/collections/{name}/points/query", {"query": vector()})
                for _ in range(count)]
    figures = [each for times in (writes, searches)
               for each in (statistics.median(times), statistics.quantiles(times, n=100)[98])]
    print(f"{title:28}" + "".join(f"{each:12.2f}" for each in figures), flush=True)


def measure_requests(folder, count):
    print(f"{'ms':28}{'write p50':>12}{'p99':>12}{'search p50':>12}{'p99':>12}")
    with Server(folder) as server:
        assert server.send("PUT", "/collections/c", {"vectors": VECTORS}).result
        show_latencies("single server", server, count)
    with Cluster(folder) as cluster:
        cluster.create(vectors=VECTORS)
        cluster.create("many", vectors=VECTORS, shard_number=12)
        leader = cluster.leader()
        show_latencies("one shard, at its leader", cluster[leader], count)
        show_latencies("one shard, at a follower", cluster[leader % 3 + 1], count)
        show_latencies("12 shards", cluster[1], count, "many")
        failovers = []
        for _ in range(10):
            leader = cluster.leader()
            cluster.kill(leader)
            failovers.append(write_ms(Client(), cluster.any()) / 1000)
            cluster.start(leader)
            time.sleep(2)
        print(f"failover, 10 times: median {statistics.median(failovers):.2f} s, longest {max(failovers):.2f} s")


def usage(node):
    """Returns the CPU seconds, the threads and the resident megabytes."""
    with open(f"/proc/{node.process.pid}/stat", encoding="ascii") as file:
        words = file.read().rpartition(")")[2].split()
    return ((int(words[11]) + int(words[12])) / os.sysconf("SC_CLK_TCK"), int(words[17]),
            int(words[21]) * os.sysconf("SC_PAGESIZE") / 1e6)


def measure_idle(folder, shards):
    with Cluster(folder) as cluster:
        for first in range(0, shards, 50):
            cluster.create(f"c{first}", shard_number=min(50, shards - first))
            wait_until(lambda: cluster[1].send("GET", "/cluster").result["shards"]["without_leader"] == 0)
            cluster[1].count(f"c{first}")
        time.sleep(10)
        before = usage(cluster[1])
        time.sleep(10)
        cpu_s, threads, resident_mb = usage(cluster[1])
        print(f"a node with {shards} idle replicas: {(cpu_s - before[0]) * 10:.1f} % of a core, {threads} threads, "
              f"{resident_mb:.0f} MB", flush=True)


def measure_spread(folder):
    with Cluster(folder) as cluster:
        cluster.create(shard_number=12)
        for first in range(0, 120000, 10000):
            points = [{"id": i, "vector": [1, 1]} for i in range(first, first + 10000)]
            assert cluster[1].send("PUT", "/collections/c/points", {"points": points}).result
        cluster.check_agreement()
        before = cluster.replicas()
        print(f"120,000 points in 12 shards: the largest has {max(each['points_count'] for each in before)}")
        cluster.start(4)
        started = time.monotonic()
        wait_until(lambda: len(now := cluster.replicas()) == 36 and sum(each["peer_id"] == 4 for each in now) == 9)
        seconds = time.monotonic() - started
        time.sleep(10)
        places = [{(each["shard_id"], each["peer_id"]) for each in replicas} for replicas in (before, cluster.replicas())]
        print(f"a fourth node joined: {len(places[1] - places[0])} of 36 replicas moved, in {seconds:.0f} s")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server", help="the program grape-server")
    parser.add_argument("--requests", type=int, default=2000)
    parser.add_argument("--shards", type=int, default=1000, help="`ulimit -Hn` must be 16 times as high")
    arguments = parser.parse_args()
    os.environ["GRAPE_SERVER"] = arguments.server
    for measure in (lambda folder: measure_requests(folder, arguments.requests), measure_spread,
                    lambda folder: measure_idle(folder, arguments.shards)):
        with tempfile.TemporaryDirectory(prefix="grape-bench-") as folder:
            measure(folder)


if __name__ == "__main__":
    main()
