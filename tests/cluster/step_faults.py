#!/usr/bin/env python3
"""Kills, pauses or partitions a node at each step of a move, a split and an upgrade, under load. The same happens at
random moments of snapshots, of moves between regions, and of copies to a shard key.

usage: step_faults.py GRAPE_SERVER [--old GRAPE_SERVER] [--only PATTERN]

Each case must finish its operation, keep all acknowledged writes, and have only linearizable reads. In a rolling
restart, no request may fail. Upgrades need --old. All cases take over an hour; `./dev cluster-faults` runs them.

The steps are recognised from outside, so a fault comes some milliseconds late. A case is repeated if its step has
passed unseen.
"""

import argparse
import collections
import concurrent.futures
import contextlib
import functools
import io
import itertools
import os
import random
import re
import sys
import tempfile
import threading
import time
import traceback

import histories
from cluster_support import Client, Load
from fault_support import Clients, IsolatedCluster, create_network, isolate
from server_support import wait_until
from snapshots_test import restore

FAULTS = ["kill", "pause", "partition"]
FAULT_SECONDS = 3  # long enough for the others to elect a leader and go on
FIRST_ID = 1000000000
TRIES = 20  # a hand-over passes unseen in about half of the tries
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
                     "copying": lambda: files_in(cluster, target, "copies"),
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


SPLIT_STEPS = ["planned", "copying", "following", "all following", "finished"]


def split(folder, step, fault, victim, aborts=False):
    with IsolatedCluster(folder, 3) as cluster:
        earlier = fill(cluster, 6000, 100, shard_number=1)
        with checked_load(cluster, earlier):
            leader = cluster.leader()
            victims = {"leader": leader, "follower": leader % 3 + 1, "catalogue": catalogue_leader(cluster)}
            watched, other = victims[victim], cluster[victims[victim] % 3 + 1]

            def has_halves(number):
                return len(files_in(cluster, number, "shards")) == 3

            def is_finished():
                return "is finished" in other.log()

            steps = {"planned": lambda: True,
                     "copying": lambda: files_in(cluster, watched, "scratch"),
                     "following": lambda: has_halves(watched),
                     "all following": lambda: all(map(has_halves, cluster.nodes)),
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


@contextlib.contextmanager
def repeating(*steps):
    """Calls each step again and again in a thread of its own, until the `with` block ends."""
    def repeat(step):
        client = Client(timeout=5)
        while not is_over.is_set():
            step(client)

    is_over = threading.Event()
    with concurrent.futures.ThreadPoolExecutor(len(steps)) as pool:
        threads = [pool.submit(repeat, each) for each in steps]
        try:
            yield
        finally:
            is_over.set()
    for each in threads:
        each.result()


def send_until_done(client, cluster, method, path, body, numbers=(1, 2, 3)):
    end = time.monotonic() + 120
    while time.monotonic() < end:
        node = cluster.nodes.get(random.choice(numbers))
        status, result = client.send(node, method, f"/collections/c/{path}?timeout=2", body) if node else (None, None)
        if status == 200:
            return result
        assert status in (None, 500, 503), result
        time.sleep(0.02)
    raise AssertionError(f"{path}: {result}")


def regions(folder, fault):
    """Each writer moves its point from region to region. It must never be lost, and in the end have one copy."""
    def move_point(point, client):
        """A node that is paused or cut off may apply an old attempt late, so only its existence is certain."""
        payload = {"year": random.choice([0, 15, 25])}
        send_until_done(client, cluster, "PUT", "points",
                        {"points": [{"id": point, "vector": [1, 1], "payload": payload}]})
        wait_until(lambda: send_until_done(client, cluster, "POST", "points", {"ids": [point]}))
        TOTALS["moves between regions"] += 1

    with IsolatedCluster(folder, 3) as cluster:
        fill(cluster, 0, 0, placement={"by": "range", "key": "year", "bounds": [10, 20]})
        with repeating(*[functools.partial(move_point, point) for point in range(4)]):
            for victim in (1, 2, 3):
                time.sleep(random.uniform(1, 2))
                suffer(cluster, fault, victim)
        assert cluster.ids() == set(range(4))
        time.sleep(FAULT_SECONDS)
        for point in range(4):
            move_point(point, Client())
        assert cluster.any().count() == 4
        cluster.check_agreement()


def snapshots(folder, fault):
    """A writer adds one point after the other. Each snapshot that succeeds must have all points up to some id."""
    def write(client):
        send_until_done(client, cluster, "PUT", "points", {"points": [{"id": len(written), "vector": [1, 1]}]})
        written.append(True)

    def take_snapshot(_):
        earlier = len(written)
        status, made = Client(timeout=60).send(cluster[1], "POST", "/collections/c/snapshots", {})
        assert status in (200, 503), made
        taken.extend([(earlier, made["name"])] if status == 200 else [])

    written, taken = [], []
    with IsolatedCluster(folder, 3) as cluster:
        fill(cluster, 0, 0, shard_number=4)
        with repeating(write, take_snapshot):
            for victim in (2, 3, 2):
                before = len(taken)
                wait_until(lambda before=before: len(taken) > before)
                time.sleep(random.uniform(0, 0.3))
                suffer(cluster, fault, victim)
        for earlier, name in taken:
            assert restore(cluster[1], "d", cluster[1].send("GET", f"/collections/c/snapshots/{name}").body).result
            ids = cluster.ids("d")
            assert ids == set(range(len(ids))) and len(ids) >= earlier, (earlier, len(ids), max(ids))
            assert cluster[1].send("DELETE", "/collections/d").result
        TOTALS["snapshots"] += len(taken)


def key_copy(folder, fault):
    """Writers add points with a fallback while they are copied. After a failure, the copy starts with a new key."""
    def write(client):
        point = next(ids)
        body = {"points": [{"id": point, "vector": [1, 1]}], "shard_key": {"target": "own", "fallback": "all"}}
        send_until_done(client, cluster, "PUT", "points", body)
        acknowledged.add(point)

    def copy():
        body = {"replicate_points": {"from_shard_key": "all", "to_shard_key": "own"}}
        return Client(timeout=120).send(cluster[1], "POST", "/collections/c/cluster", body)[0]

    def is_active():
        return all(each["state"] != "Partial" for each in cluster.replicas() if each["shard_key"] == "own")

    ids, acknowledged = itertools.count(5000), set(range(5000))
    new_key = {"shard_key": "own", "initial_state": "Partial"}
    for victim in (1, 2):
        os.mkdir(f"{folder}/{victim}")
        with IsolatedCluster(f"{folder}/{victim}", 3) as cluster, concurrent.futures.ThreadPoolExecutor() as pool:
            fill(cluster, 0, 0, sharding_method="custom")
            assert all(cluster[1].send("PUT", "/collections/c/shards", each).result
                       for each in ({"shard_key": "all"}, new_key))
            points = [{"id": each, "vector": [1, 1]} for each in acknowledged]
            assert cluster[1].send("PUT", "/collections/c/points", {"points": points, "shard_key": "all"}).result
            with repeating(write, write):
                first = pool.submit(copy)
                time.sleep(random.uniform(0, 1))
                suffer(cluster, fault, victim)
                if first.result() != 200 and not is_active():
                    send_until_done(Client(), cluster, "POST", "shards/delete", {"shard_key": "own"}, [3])
                    send_until_done(Client(), cluster, "PUT", "shards", new_key, [3])
                    wait_until(lambda: copy() == 200)
                    TOTALS["repeated copies to a key"] += 1
                wanted = len(acknowledged) + 20
                wait_until(lambda wanted=wanted: len(acknowledged) > wanted)
            found = send_until_done(Client(), cluster, "POST", "points/scroll", {"shard_key": "own", "limit": 99999})
            assert {each["id"] for each in found["points"]} == acknowledged


def all_cases(old):
    yield "rolling restart", rolling_restart
    for fault, step, victim in itertools.product(FAULTS, MOVE_STEPS, ["source", "target", "follower", "catalogue"]):
        yield f"move, {step}: {fault} {victim}", functools.partial(move, step=step, fault=fault, victim=victim)
    for fault, step, victim in itertools.product(FAULTS, SPLIT_STEPS, ["leader", "follower", "catalogue"]):
        case = functools.partial(split, step=step, fault=fault, victim=victim)
        yield f"split, {step}: {fault} {victim}", case
        if step != "finished" and victim != "follower":
            yield f"abort, {step}: {fault} {victim}", functools.partial(case, aborts=True)
    for fault, case in itertools.product(FAULTS, [regions, snapshots, key_copy]):
        yield f"{case.__name__}: {fault}", functools.partial(case, fault=fault)
    if old:
        yield "upgrade without faults", functools.partial(rolling_restart, old=old)
        for fault, victim in itertools.product(FAULTS, ["upgraded", "other"]):
            yield f"upgrade: {fault} {victim}", functools.partial(upgrade, old=old, fault=fault, victim=victim)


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
    parser.add_argument("--old", type=os.path.abspath, help="the server of the previous release")
    parser.add_argument("--only", default="", help="a regular expression for the names of the cases")
    arguments = parser.parse_args()
    os.environ["GRAPE_SERVER"] = arguments.server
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
