#!/usr/bin/env python3
"""Kills, pauses or partitions a node at each step of a move, a split and an upgrade, under load.

usage: step_faults.py GRAPE_SERVER [--old GRAPE_SERVER]... [--only PATTERN]

Each case must finish its operation, keep all acknowledged writes, and have only linearizable reads. In a rolling
restart, no request may fail. Upgrades need --old. All cases take about half an hour; `./dev cluster-faults` runs them.

The steps are recognised from outside, so a fault comes some milliseconds late. A case is repeated if its step has
passed unseen.
"""

import argparse
import collections
import contextlib
import functools
import io
import itertools
import os
import re
import sys
import tempfile
import time
import traceback

import histories
from cluster_support import Client, Load
from fault_support import Clients, IsolatedCluster, create_network, isolate
from server_support import wait_until

FAULTS = ["kill", "pause", "partition"]
FAULT_SECONDS = 3  # long enough for the others to elect a leader and go on
FIRST_ID = 1000000000
TRIES = 5
TOTALS = collections.Counter()


class MissedStepError(Exception):
    pass


def layout(node):
    return node.send("GET", "/collections/c/cluster").result


def is_ready(node):
    return node.send("GET", "/readyz").status == 200


def catalogue_leader(cluster):
    return wait_until(lambda: next((number for number, node in cluster.nodes.items()
                                    if node.send("GET", "/cluster").result["raft_info"]["role"] == "Leader"), None))


def files_in(cluster, number, name):
    return set(os.listdir(os.path.join(cluster[number].folder, "db", name)))


def fill(cluster, count, filling_bytes, **settings):
    """Creates the collection, and returns the ids of its points."""
    wait_until(lambda: all(map(is_ready, cluster.nodes.values())))
    cluster.create(**settings)
    ids = range(FIRST_ID, FIRST_ID + count)
    for first in range(0, count, 500):
        points = [{"id": each, "vector": [1, 2], "payload": {"filling": os.urandom(filling_bytes // 2).hex()}}
                  for each in ids[first:first + 500]]
        assert cluster.any().send("PUT", "/collections/c/points", {"points": points}).result
    return set(ids)


def wait_for_step(has_begun, is_over):
    end = time.monotonic() + 120
    while not has_begun():
        assert time.monotonic() < end, "the operation does not go on"
        if is_over():
            raise MissedStepError
        time.sleep(0.003)


@contextlib.contextmanager
def checked_load(cluster, earlier):
    with Clients(cluster, threads=4) as clients:
        clients.wait_for_progress()
        yield
        clients.wait_for_progress()
    clients.check(earlier)
    TOTALS["acknowledged points"] += len(clients.acknowledged)
    TOTALS["operations on shared points"] += clients.count_operations()


def suffer(cluster, fault, victim):
    with cluster.fault(fault, {victim}):
        time.sleep(FAULT_SECONDS)
    TOTALS["faults"] += 1


MOVE_STEPS = ["planned", "copying", "fetched", "promoted", "handed over", "settled"]


def move(folder, step, fault, victim):
    """The leader's replica moves. So it must also hand over, and the "follower" may succeed it."""
    with IsolatedCluster(folder, 4, cluster__transfer_mb_per_sec=1) as cluster:
        earlier = fill(cluster, 2000, 500, shard_number=1)
        with checked_load(cluster, earlier):
            source, holders = cluster.leader(), {each["peer_id"] for each in cluster.replicas()}
            (target,) = cluster.nodes.keys() - holders
            victims = {"source": source, "target": target, "follower": min(holders - {source}),
                       "catalogue": catalogue_leader(cluster)}

            def seen_by(number):
                """Returns the node's own replica while it is moving, or else an empty one."""
                info = layout(cluster[number])
                return info["local_shards"][0] if info["shard_transfers"] and info["local_shards"] else {}

            def is_settled():
                return {each["peer_id"] for each in layout(cluster[target])["remote_shards"]} == holders - {source}

            steps = {"planned": lambda: True,
                     "copying": lambda: files_in(cluster, target, "scratch"),
                     "fetched": lambda: "fetched the data" in cluster[target].log(),
                     "promoted": lambda: seen_by(target).get("state") == "Active",
                     "handed over": lambda: seen_by(source).get("is_leader") is False,
                     "settled": is_settled}
            body = {"move_shard": {"shard_id": 0, "from_peer_id": source, "to_peer_id": target}}
            assert cluster[target].send("POST", "/collections/c/cluster", body).result
            wait_for_step(steps[step], lambda: step != "settled" and is_settled())
            suffer(cluster, fault, victims[victim])
            cluster.wait_for_replicas(holders - {source} | {target})
        wait_until(lambda: not files_in(cluster, source, "shards"))


SPLIT_STEPS = ["planned", "forking", "child begun", "child copied", "trimming", "finished"]


def split(folder, step, fault, victim, aborts=False):
    with IsolatedCluster(folder, 3) as cluster:
        earlier = fill(cluster, 6000, 100, shard_number=1)
        with checked_load(cluster, earlier):
            leader = cluster.leader()
            victims = {"leader": leader, "follower": leader % 3 + 1, "catalogue": catalogue_leader(cluster)}
            watched, other = victims[victim], cluster[victims[victim] % 3 + 1]

            def has_child(number):
                return len(files_in(cluster, number, "shards")) == 2

            def has_copies():
                return sum(has_child(each) and not files_in(cluster, each, "scratch") for each in cluster.nodes) >= 2

            def is_finished():
                return "is finished" in other.log()

            def holds_reads():
                """A frozen parent still answers them, but one that deletes points does not."""
                return Client(timeout=0.2).send(other, "POST", "/collections/c/points", {"ids": [0]})[0] is None

            steps = {"planned": lambda: True,
                     "forking": lambda: files_in(cluster, watched, "scratch"),
                     "child begun": lambda: has_child(watched),
                     "child copied": has_copies,
                     "trimming": lambda: has_copies() and holds_reads() and not is_finished(),
                     "finished": is_finished}
            assert other.send("POST", "/collections/c/cluster", {"start_resharding": {"direction": "up"}}).result
            wait_for_step(steps[step], lambda: step != "finished" and is_finished())
            if aborts:
                status, _ = Client().send(other, "POST", "/collections/c/cluster", {"abort_resharding": {}})
                if status == 404:
                    raise MissedStepError
                assert status == 200
            suffer(cluster, fault, watched)

            def shard_counts():
                layouts = [layout(each) for each in cluster.nodes.values()]
                counts = {each["shard_count"] for each in layouts}
                return not any("resharding_operations" in each for each in layouts) and len(counts) == 1 and counts

            (count,) = wait_until(shard_counts)
            assert count == 2 or aborts, "the split was taken back"
            TOTALS["splits that were aborted too late" if count == 2 else "splits taken back"] += aborts
        wait_until(lambda: all(len(files_in(cluster, each, "shards")) == count for each in cluster.nodes))
        wait_until(lambda: not any(files_in(cluster, each, "scratch") for each in cluster.nodes))


def upgrade(folder, old, fault, victim):
    """Each node's upgrade has a fault when the node has stopped, has started, and is ready.

    The last "started" comes before the format rises, and the last "ready" just after that."""
    with IsolatedCluster(folder, 3, dict.fromkeys((1, 2, 3), old)) as cluster:
        earlier = fill(cluster, 1500, 100, shard_number=3)

        def has_newest_format():
            infos = [each.send("GET", "/cluster").result for each in cluster.nodes.values()]
            return all(each["format"] == each["peers"][str(each["peer_id"])]["format"] for each in infos)

        with checked_load(cluster, earlier):
            for number in (1, 2, 3):
                other = number % 3 + 1
                cluster.nodes.pop(number).stop()
                suffer(cluster, fault, other)
                del cluster.programs[number]
                cluster.start(number)
                suffer(cluster, fault, number if victim == "upgraded" else other)
                wait_until(lambda number=number: is_ready(cluster[number]))
                if number == 3:
                    wait_until(has_newest_format)
                suffer(cluster, fault, number if victim == "upgraded" else catalogue_leader(cluster))
                cluster.ids(node=cluster[number])  # waits until each shard has a leader


def rolling_restart(folder, old=None):
    """Load allows no failed request."""
    with IsolatedCluster(folder, 3, dict.fromkeys((1, 2, 3), old) if old else None) as cluster:
        stored = fill(cluster, 1500, 100, shard_number=6)
        for turn, number in enumerate((1, 2, 3, 1, 2, 3), 1):
            with Load(cluster, cluster.nodes.keys() - {number}, first_id=turn * 1000000) as load:
                load.wait_for_progress()
                cluster.nodes.pop(number).stop()
                load.wait_for_progress()
                cluster.programs.pop(number, None)
                cluster.start(number)
                wait_until(lambda number=number: is_ready(cluster[number]))
                load.wait_for_progress()
            stored |= load.acknowledged
            TOTALS["acknowledged points"] += len(load.acknowledged)
        assert cluster.ids() == stored
        cluster.check_agreement()


def all_cases(old_servers):
    yield "rolling restart", rolling_restart
    for fault, step, victim in itertools.product(FAULTS, MOVE_STEPS, ["source", "target", "follower", "catalogue"]):
        yield f"move, {step}: {fault} {victim}", functools.partial(move, step=step, fault=fault, victim=victim)
    for fault, step, victim in itertools.product(FAULTS, SPLIT_STEPS, ["leader", "follower", "catalogue"]):
        case = functools.partial(split, step=step, fault=fault, victim=victim)
        yield f"split, {step}: {fault} {victim}", case
        if step != "finished" and victim != "follower":
            yield f"abort, {step}: {fault} {victim}", functools.partial(case, aborts=True)
    for number, old in enumerate(old_servers, 1):
        yield f"upgrade {number} without faults", functools.partial(rolling_restart, old=old)
        for fault, victim in itertools.product(FAULTS, ["upgraded", "other"]):
            yield f"upgrade {number}: {fault} {victim}", functools.partial(upgrade, old=old, fault=fault, victim=victim)


def passes(case):
    for _ in range(TRIES):
        with tempfile.TemporaryDirectory(prefix="grape-cluster-") as folder, \
                contextlib.redirect_stdout(io.StringIO()) as output:
            try:
                case(folder)
                return True
            except MissedStepError:
                TOTALS["repeated cases"] += 1
                continue
            except Exception:  # pylint: disable=broad-except
                traceback.print_exc(file=output)
        print(output.getvalue())
        return False
    print("the step has always passed unseen")
    return False


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("server")
    parser.add_argument("--old", type=os.path.abspath, action="append", default=[], help="an earlier server")
    parser.add_argument("--only", default="", help="a regular expression for the names of the cases")
    arguments = parser.parse_args()
    if not isolate():
        return 0
    create_network(4)
    histories.check_itself()
    results = collections.Counter()
    for name, case in all_cases(arguments.old):
        if re.search(arguments.only, name):
            started, has_passed = time.monotonic(), passes(case)
            results[has_passed] += 1
            print(f"{'' if has_passed else 'FAILED '}{name}: {time.monotonic() - started:.1f} s", flush=True)
    print("; ".join(f"{name}: {count}" for name, count in TOTALS.items() if count))
    print(f"{results[True]} passed, {results[False]} failed, 0 skipped")
    return 1 if results[False] or not results[True] else 0


if __name__ == "__main__":
    sys.exit(main())
