"""Tests handles with the URL of a cluster: no acknowledged write is lost or applied twice."""

import concurrent.futures
import itertools
import signal

import grapedb
import pytest
from cluster_support import Cluster
from server_support import wait_until
from url_support import Relay, call, result


def url_of(cluster):
    return "http://" + ",".join(f"{each.host}:{each.port}" for each in cluster.nodes.values()) + "?retry_ms=120000"


def count_up(db, point):
    """Adds one to the number of a point, each time that it is applied."""
    steps = [{"set_payload": {"payload": {"n": (n + 1) % 10, "done": True}, "filter": {"must": [
        {"has_id": [point]}, {"key": "n", "match": {"value": n}}, {"key": "done", "match": {"value": False}}]}}}
             for n in range(10)]
    db.request({"batch_update": {"collection_name": "c", "operations": [
        *steps, {"set_payload": {"payload": {"done": False}, "points": [point]}}]}})


def writes_are_applied_once_while_leaders_are_killed_and_suspended(folder):
    counts, is_over = [0] * 6, False

    def work(point):
        with grapedb.open(place) as db:
            db.collection("c").upsert([point], [[1, 0]], [{"n": 0, "done": False}])
            while not is_over:
                count_up(db, point)
                counts[point] += 1
                assert db.collection("c").get(point).payload["n"] == counts[point] % 10

    def wait_for_progress():
        before = list(counts)
        wait_until(lambda: all(now > old + 5 for now, old in zip(counts, before, strict=True))
                   or any(each.done() for each in workers))

    with Cluster(folder) as cluster, concurrent.futures.ThreadPoolExecutor(len(counts)) as pool:
        cluster.create(shard_number=1, replication_factor=3)
        place = url_of(cluster)
        workers = [pool.submit(work, each) for each in range(len(counts))]
        try:
            for fault in ("kill", "suspend", "kill", "kill"):
                wait_for_progress()
                number = cluster.leader()
                leader = cluster[number]
                cluster.kill(number) if fault == "kill" else leader.process.send_signal(signal.SIGSTOP)
                wait_for_progress()
                if fault == "kill":
                    cluster.settings["service__http_port"] = leader.port
                    cluster.start(number)
                else:
                    leader.process.send_signal(signal.SIGCONT)
            wait_for_progress()
        finally:
            is_over = True
        for each in workers:
            each.result()
        cluster.check_agreement()
        with grapedb.open(place) as db:
            assert [each.payload["n"] for each in db.collection("c").get_many(range(6))] == [n % 10 for n in counts]


def repeated_calls_change_nothing_on_other_nodes_after_restarts_and_splits(folder):
    sent = []

    def answer(path, body, forward):
        sent.append((path, body))
        return [forward(node) for node in cluster.nodes.values()][-1]

    def change_alias(**action):
        db.request({"update_aliases": {"actions": [action]}})

    with Cluster(folder) as cluster, Relay(answer) as relay:
        cluster.create(shard_number=2, replication_factor=3)
        with grapedb.open(relay.url) as db:
            db.create_collection("again", 2)
            assert db.delete_collection("again")
            db.create_collection("again", 2).upsert([1], [[1, 0]])
            change_alias(create_alias={"collection_name": "c", "alias_name": "a"})
            change_alias(rename_alias={"old_alias_name": "a", "new_alias_name": "b"})
            db.request({"upsert_points": {"collection_name": "c", "points": [
                {"id": i, "vector": [1, 0], "if_version": 0} for i in range(30)]}})
            db.collection("c").delete(list(range(20)))
            db.collection("c").upsert(range(10), [[0, 1]] * 10)
        assert cluster[1].send("POST", "/collections/c/cluster", {"start_resharding": {"direction": "up"}}).result
        wait_until(lambda: len({each["shard_id"] for each in cluster.replicas()}) == 3)
        for number in list(cluster.nodes):
            cluster.kill(number)
        cluster.start_all([1, 2, 3])
        for (path, body), node in zip(reversed(sent), itertools.cycle(cluster.nodes.values())):
            assert node.send("POST", path, body).status == 200, path
        assert cluster.ids("b") == {*range(10), *range(20, 30)} and cluster.ids("again") == {1}
        assert len(result(call(cluster.any(), {"get_collection_aliases": {}}))["aliases"]) == 1
        cluster.check_agreement()


def a_cluster_says_what_it_cannot_do_and_gives_backups(folder):
    with Cluster(folder) as cluster, grapedb.open(url_of(cluster) + "&acknowledge=all&consistency=eventual") as db:
        cluster.create(shard_number=2)
        db.collection("c").upsert(range(50), [[1, 0]] * 50)
        db.flush()
        for refused in (db.transaction().__enter__, db.optimize, db.collection("c").optimize, db.verify,
                        lambda: db.request({"delete_points": {"collection_name": "c", "points": [1]},
                                            "transaction": 1})):
            with pytest.raises(grapedb.UnsupportedError, match="in a cluster"):
                refused()
        db.backup(folder + "/copy")
        with grapedb.open(folder + "/copy") as copy:
            assert copy.collection("c").count() == 50


def a_repeated_upsert_does_not_delete_a_point_that_has_moved(folder):
    with Cluster(folder) as cluster, grapedb.open(url_of(cluster)) as db:
        cluster.create(placement={"by": "range", "key": "zone", "bounds": [10]})
        points = db.collection("c")
        for zone, key in ((1, "first"), (20, None), (1, "first")):
            points.upsert([7], [[1, 0]], [{"zone": zone}], idempotency_key=key)
        assert points.count() == 1 and points.get(7).payload == {"zone": 20}
