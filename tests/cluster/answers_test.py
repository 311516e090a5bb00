"""Tests that faults around the consensus give no wrong answer, and that monitoring never waits for them."""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import random
import shutil
import signal
import subprocess

from cluster_support import Cluster, Load
from programs import built
from server_support import Server, wait_until

POINTS = "/collections/c/points"
BY_YEAR = {"by": "range", "key": "year", "bounds": [2020]}


def points_of(ids, **payload):
    return {"points": [{"id": each, "vector": [1, 1], "payload": payload} for each in ids]}


def send_after_pause(node, meanwhile, method, path, body):
    """The request is sent after `meanwhile` has ended, but before the node has seen any message since its pause."""
    node.process.send_signal(signal.SIGSTOP)
    with contextlib.closing(node.client()) as client:
        try:
            meanwhile()
            client.request(method, path, json.dumps(body))
        finally:
            node.process.send_signal(signal.SIGCONT)
        response = client.getresponse()
        return response.status, json.load(response).get("result")


def a_paused_node_uses_the_present_aliases_and_shard_keys(folder):
    def point_to(name):
        action = {"create_alias": {"alias_name": "live", "collection_name": name}}
        assert cluster[1].send("POST", "/collections/aliases", {"actions": [action]}).result

    def add_key(key):
        assert cluster[1].send("PUT", "/collections/c/shards", {"shard_key": key}).result
        assert cluster[1].send("PUT", POINTS, {"shard_key": key, **points_of([key])}).result

    with Cluster(folder) as cluster:
        cluster.create(sharding_method="custom")
        cluster[1].fill("a", 1)
        cluster[1].fill("b", 2)
        point_to("a")
        node = cluster[3]
        status, _ = send_after_pause(node, lambda: point_to("b"), "PUT", "/collections/live/points", points_of([9]))
        assert (status, cluster[1].count("a"), cluster[1].count("b")) == (200, 1, 3)
        counted = send_after_pause(node, lambda: point_to("a"), "POST", "/collections/live/points/count", {})
        assert counted == (200, {"count": 1})
        assert send_after_pause(node, lambda: cluster[1].fill("new"), "GET", "/collections/new/cluster", None)[0] == 200
        status, found = send_after_pause(node, lambda: add_key(7), "POST", POINTS, {"ids": [7]})
        assert status == 200 and len(found) == 1
        named = {"ids": [8], "shard_key": 8}
        status, found = send_after_pause(node, lambda: add_key(8), "POST", POINTS, named)
        assert status == 200 and len(found) == 1
        deletion = ("POST", "/collections/c/shards/delete", {"shard_key": 8})
        assert send_after_pause(node, lambda: cluster[1].send(*deletion), "POST", POINTS, named)[0] != 200
        status, found = send_after_pause(node, lambda: point_to("c"), "POST", "/collections/live/points/scroll", {})
        assert status == 503 or [each["id"] for each in found["points"]] == [7]


def without_voters_only_eventual_requests_work_and_monitoring_does_not_wait(folder):
    with Cluster(folder) as cluster, concurrent.futures.ThreadPoolExecutor(1) as pool:
        cluster.create(shard_number=3, replication_factor=1)
        node = cluster[1]
        assert node.send("PUT", POINTS, points_of(range(30))).result
        wait_until(lambda: node.metric("collection_points{") == 30)
        node.send("PUT", "/collections/d", {"vectors": {"size": 2, "distance": "Dot"}, "sharding_method": "custom"})
        assert node.send("PUT", "/collections/d/shards", {"shard_key": 1, "placement": [1]}).result
        cluster.kill(2)
        cluster.kill(3)
        waiting = pool.submit(node.send, "POST", "/collections/c/points/count?timeout=600", {})
        for path in ("/metrics", "/telemetry?details_level=2", "/health", "/cluster", "/livez", "/readyz"):
            assert node.send("GET", path).status in (200, 503)
        assert node.metric("collection_points{") == 30
        assert not waiting.done()
        write, eventual = {"shard_key": 1, **points_of([1])}, {"x-grape-consistency": "eventual"}
        assert node.send("PUT", "/collections/d/points", write, eventual).result
        assert node.send("POST", "/collections/d/points/count", {}, eventual).result["count"] == 1
        assert b"catalogue" in node.send("PUT", "/collections/d/points", write).body
        assert waiting.result().status == 503


def a_factor_that_was_asked_for_is_a_warning_until_it_is_met(folder):
    def health():
        return cluster[1].send("GET", "/health").result["checks"]["cluster"]

    with Cluster(folder, size=1) as cluster:
        cluster.create("usual")
        wait_until(lambda: health()["level"] == "healthy")
        cluster.create(replication_factor=3)
        wait_until(lambda: "replication_factor: 1" in health()["message"])
        assert cluster[1].send("GET", "/collections/c").result["config"]["params"]["replication_factor"] == 3
        assert cluster[1].metric("cluster_shards_under_replicated") == 1
        cluster.start(2)
        cluster.start(3)
        cluster.wait_for_replicas([1, 2, 3])
        cluster.create("keys", sharding_method="custom")
        assert cluster[1].send("PUT", "/collections/keys/shards", {"shard_key": 1, "placement": [2]}).result
        wait_until(lambda: health()["level"] == "healthy")
        assert [each["peer_id"] for each in cluster.replicas("keys")] == [2]


def wait_for_points(cluster):
    """Replicas also seem to agree before their first reports."""
    wait_until(lambda: all(each["points_count"] for each in cluster.replicas()))
    cluster.check_agreement()


def stop_a_follower(cluster):
    """Returns the number of its node, its id and its directory."""
    wait_for_points(cluster)
    number = 1 + cluster.leader() % 3
    replica = next(each["replica_id"] for each in cluster.replicas() if each["peer_id"] == number)
    cluster.nodes.pop(number).stop()
    return number, replica, f"{cluster.folder}/node{number}/db/shards/{replica}"


def delete_three_points(directory):
    """Makes three commits, so that the entry of an election cannot hide them."""
    for each in (1, 2, 3):
        request = json.dumps({"delete_points": {"collection_name": "c", "points": [each]}})
        subprocess.run([built("GRAPE_PROGRAM"), "request", directory, request], check=True, stdout=subprocess.DEVNULL)


def wait_for_agreement(cluster):
    wait_until(lambda: not any(each.metric("cluster_shards_diverged") for each in cluster.nodes.values()))
    cluster.check_agreement()


def a_changed_replica_is_named_not_read_and_copied_again(folder):
    with Cluster(folder) as cluster:
        cluster[1].fill(count=100)
        number, replica, directory = stop_a_follower(cluster)
        delete_three_points(directory)
        cluster.start(number)
        while f"replica {replica} was copied again" not in cluster[number].log():
            assert cluster[number].count() == 100
        assert f"replica {replica} of shard 0 of 'c' differs" in cluster[number].log()
        assert len(cluster.ids(node=cluster[number], headers={"x-grape-consistency": "eventual"})) == 100
        wait_for_agreement(cluster)


def a_replica_stays_faulty_after_a_restart(folder):
    with Cluster(folder, size=2) as cluster:
        cluster[1].fill(count=100)
        replica = next(each["replica_id"] for each in cluster.replicas() if each["peer_id"] == 2)
        wait_for_points(cluster)
        cluster.kill(1)
        cluster.nodes.pop(2).stop()
        directory = pathlib.Path(f"{folder}/node2/db/shards/{replica}")
        delete_three_points(directory)
        cluster.start(2)
        wait_until((directory / ".faulty").exists)
        cluster.start(1)
        wait_until(lambda: "was copied again" in cluster[2].log())
        assert cluster[2].count() == 100 and not (directory / ".faulty").exists()
        cluster.nodes.pop(2).stop()
        (directory / ".faulty").touch()
        cluster.start(2)
        wait_until(lambda: "was copied again" in cluster[2].log())


def replicas_are_compared_during_writes(folder):
    """The change hides among entries that the replica had logged, so only the hashes show it."""
    with Cluster(folder) as cluster:
        cluster[1].fill(count=100)
        number, replica, directory = stop_a_follower(cluster)
        shutil.copytree(directory, f"{folder}/old")
        delete_three_points(f"{folder}/old")
        cluster.start(number)
        with Load(cluster, [each for each in (1, 2, 3) if each != number]) as load:
            load.wait_for_progress()
            assert cluster[number].count() > 100
            cluster.nodes.pop(number).stop()
            shutil.rmtree(directory)
            shutil.move(f"{folder}/old", directory)
            cluster.start(number)
            wait_until(lambda: f"replica {replica} was copied again" in cluster[number].log())
        wait_for_agreement(cluster)
        assert cluster.ids(node=cluster[number]) == set(range(1, 101)) | load.acknowledged


def start_a_follower_from_an_older_disk(cluster):
    number, count = 1 + cluster.leader() % cluster.size, cluster[1].count()
    directory, eventual = f"{cluster.folder}/node{number}/db", {"x-grape-consistency": "eventual"}
    cluster.nodes.pop(number).stop()
    shutil.copytree(directory, directory + "-old", ignore=shutil.ignore_patterns("ballast"))
    cluster.start(number)
    assert cluster[1].send("PUT", POINTS, points_of([count + 1]), {"x-grape-acknowledge": "all"}).result
    cluster.kill(number)
    shutil.rmtree(directory)
    shutil.move(directory + "-old", directory)
    cluster.start(number)
    wait_until(lambda: len(cluster.ids(node=cluster[number], headers=eventual)) == count + 1)
    wait_until(lambda: cluster[number].send("GET", "/readyz").status == 200)
    return any("of shard 0 of 'c' has gone back" in each.log() for each in cluster.nodes.values())


def a_node_from_an_older_disk_is_named_and_catches_up(folder):
    """After an election, it is only a replica that lags. Two voters usually have one while the node is down."""
    for size in (2, 3):
        with Cluster(f"{folder}/{size}", size=size) as cluster:
            cluster[1].fill(count=100)
            assert any(start_a_follower_from_an_older_disk(cluster) or size == 2 for _ in range(4))


def a_failed_move_between_regions_leaves_one_copy(folder):
    def has_one_copy_of_each():
        return cluster[2].count() == 50

    with Cluster(folder) as cluster, concurrent.futures.ThreadPoolExecutor() as pool:
        cluster.create(placement=BY_YEAR)
        assert cluster[1].send("PUT", POINTS, points_of(range(50), year=2021)).result
        cluster.kill(3)
        assert cluster[1].send("PUT", POINTS, points_of(range(50), year=2021)).result  # waits for the elections
        everywhere = {"x-grape-acknowledge": "all"}
        assert cluster[1].send("PUT", f"{POINTS}?timeout=2", points_of(range(50), year=2010), everywhere).status == 500
        wait_until(has_one_copy_of_each)
        year = cluster[2].send("GET", f"{POINTS}/1").result["payload"]["year"]
        # Then the node dies in the middle of a move. The second time, it does not return.
        for returns in (True, False):
            year = 4031 - year
            pool.submit(cluster[1].send, "PUT", POINTS, points_of(range(50), year=year), everywhere)
            wait_until(lambda: cluster[2].count() == 100)
            cluster.kill(1)
            cluster.start(1 if returns else 3)
            wait_until(has_one_copy_of_each)
            year = cluster[2].send("GET", f"{POINTS}/1").result["payload"]["year"]
        only = {"filter": {"must": [{"key": "year", "match": {"value": year}}]}}
        assert cluster[2].send("POST", f"{POINTS}/delete", only).result
        assert cluster[2].count() == 0


def check_has_id_without_a_key(server, keys, wanted):
    """`keys` has the ids of each key. Strict mode shows how many ids the shards get."""
    limits = {"enabled": True, "condition_max_size": len(wanted), "max_query_limit": 999}
    assert server.send("PATCH", "/collections/c", {"strict_mode_config": limits}).result
    stored = [each for own in keys.values() for each in own]
    has_id = {"has_id": wanted}
    for condition, is_wanted in [({"must": has_id}, True), ({"must_not": {"should": has_id}}, False)]:
        matching = [each for each in stored if (each in wanted) == is_wanted]
        assert server.send("POST", f"{POINTS}/count", {"filter": condition}).result["count"] == len(matching)
        page = server.send("POST", f"{POINTS}/scroll", {"filter": condition, "limit": 999}).result
        assert {each["id"] for each in page["points"]} == set(matching)
        search = {"prefetch": {"query": [1, 1], "filter": condition, "limit": 999}, "limit": 999,
                  "query": {"formula": {"sum": [1, has_id]}}}
        hits = server.send("POST", f"{POINTS}/query", search).result["points"]
        assert {each["score"] for each in hits} == {1 + is_wanted} and {each["id"] for each in hits} <= set(matching)
    # Ids without points count too.
    missing = list(range(5000, 6000))
    assert server.send("POST", f"{POINTS}/count", {"filter": {"must": {"has_id": missing}}}).status == 400
    assert server.send("POST", POINTS, {"ids": missing}).status == 400
    assert server.send("POST", POINTS, {"ids": missing[1:]}).result == []


def many_ids_without_a_shard_key_give_the_points_of_the_first_keys(folder):
    draw = random.Random(os.environ["GRAPE_SEED"])
    ids = [*range(300), *(f"{draw.choice(['a', 'a!', 'a@', 'b#'])}{'z' * draw.randrange(3)}{i}" for i in range(300)),
           *(f"00000000-0000-0000-0000-{i:012}" for i in range(100))]
    keys = {f"key{number:02}": draw.sample(ids, draw.choice([1, 5, 200])) for number in range(30)}
    with Cluster(folder, size=1) as cluster, Server(folder) as single:
        for server in (cluster[1], single):
            config = {"vectors": {"size": 2, "distance": "Dot"}, "sharding_method": "custom"}
            assert server.send("PUT", "/collections/c", config).result
            for key, own in keys.items():
                assert server.send("PUT", "/collections/c/shards", {"shard_key": key}).result
                assert server.send("PUT", POINTS, {"shard_key": key, **points_of(own)}).result
            for selected in (None, draw.sample(sorted(keys), 20)):
                wanted = [*draw.choices(ids, k=1000), "x" * 255]
                found = server.send("POST", POINTS, {"ids": wanted, "shard_key": selected}).result
                expected = [(each, key) for each in dict.fromkeys(wanted)
                            for key in [key for key in sorted(selected or keys) if each in keys[key]][:1]]
                assert [(each["id"], each["shard_key"]) for each in found] == expected
            check_has_id_without_a_key(server, keys, draw.sample(ids, 150))
