"""Tests the archive of a cluster of real processes."""

import datetime
import json
import os
import random
import re
import shutil
import subprocess
import tempfile
import threading
import time
from pathlib import Path
from urllib.parse import quote

import grapedb
import pytest
from archive_support import Proxy, add, content, grape, refusal, spans
from cluster_support import Cluster, Load
from programs import built
from server_support import Server, wait_until


def now():
    time.sleep(0.003)
    moment = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
    time.sleep(0.003)
    return moment.replace("+00:00", "Z")


def live(node):
    """Returns the points, the indexed fields and the aliases."""
    def ask(method, path, body=None):
        return node.send(method, path, body).result

    out = {"aliases": sorted(sorted(each.items()) for each in ask("GET", "/aliases")["aliases"])}
    for name in (quote(each["name"]) for each in ask("GET", "/collections")["collections"]):
        page = ask("POST", f"/collections/{name}/points/scroll", {"limit": 100000, "with_vector": True})
        out[name] = page["points"], sorted(ask("GET", f"/collections/{name}")["payload_schema"])
    return out


def url_of(node):
    return f"http://{node.host}:{node.port}"


def restored(address, *options):
    """Returns None if the archive is not complete."""
    with tempfile.TemporaryDirectory(dir=os.getcwd()) as parent:
        done = subprocess.run([built("GRAPE_PROGRAM"), "restore", address, parent + "/db", *options],
                              capture_output=True, text=True, check=False)
        assert done.returncode == 0 or re.search("no moment|no archive|no collection|not complete|lacks its|list of",
                                                 done.stderr), done
        if done.returncode != 0:
            return None
        with Server(parent) as server:
            return live(server)


def refusal_of_node():
    done = subprocess.run([built("GRAPE_SERVER"), "node1/db", "--bootstrap", "127.0.0.1", "--port", "0",
                           "--grpc-port", "0", "--set", "cluster.p2p.host=127.0.0.1"],
                          capture_output=True, text=True, check=False, timeout=60,
                          env=os.environ | {"GRAPE__CLUSTER__TOKEN": "a token for this test"})
    assert done.returncode != 0
    return done.stderr


def wait_for_archive(node, address):
    wanted = live(node)
    wait_until(lambda: restored(address) == wanted, 60)
    return wanted


def metric(node, name):
    return int(re.search(rf"^grape_archive_{name} (\d+)", node.send("GET", "/metrics").body.decode(), re.M)[1])


def upsert(node, name, ids, **more):
    points = [{"id": each, "vector": [each, random.randrange(9)], "payload": {"year": each % 40}} for each in ids]
    assert node.send("PUT", f"/collections/{name}/points", {"points": points, **more}).result


def split(node, name="c"):
    def count():
        return node.send("GET", f"/collections/{name}/cluster").result["shard_count"]

    before = count()
    assert node.send("POST", f"/collections/{name}/cluster", {"start_resharding": {"direction": "up"}}).result
    wait_until(lambda: count() > before)


@pytest.mark.parametrize("is_encrypted", [False, True], ids=["plain", "encrypted"])
def test_each_moment_restores_what_the_cluster_had(folder, is_encrypted):
    def alias(node):
        change = {"create_alias": {"collection_name": "c", "alias_name": f"alias{pick.randrange(99)}"}}
        assert node.send("POST", "/collections/aliases", {"actions": [change]}).result

    def with_keys(node):
        cluster.create("keys", sharding_method="custom")
        for each in "ab":
            assert node.send("PUT", "/collections/keys/shards", {"shard_key": each}).result
            upsert(node, "keys", pick.sample(range(20), 10), shard_key=each)

    def with_regions(node):
        cluster.create("regions", placement={"by": "range", "key": "year", "bounds": [10, 20]})
        upsert(node, "regions", range(40))

    def make_again(node):
        assert node.send("DELETE", "/collections/c").result
        cluster.create(replication_factor=1)

    def restart(_):
        number = pick.choice([1, 2, 3])
        cluster.kill(number)
        cluster.start(number)

    def index(node):
        assert node.send("PUT", "/collections/c/index", {"field_name": "year", "field_schema": "integer"}).result

    if is_encrypted:
        Path("key").write_bytes(os.urandom(32))
        os.environ["GRAPE_KEY"] = f"file:{folder}/key"
    pick, archive, moments = random.Random(os.environ["GRAPE_SEED"]), folder + "/archive", {}
    with Cluster(folder, storage__archive=archive + "?interval=50ms") as cluster:
        cluster.create(shard_number=2)
        steps = [alias, with_keys, with_regions, make_again, restart, index, split]
        for step in pick.sample(steps, len(steps)):
            step(cluster.any())
            upsert(cluster.any(), "c", pick.sample(range(300), 100))
            assert cluster.any().send("POST", "/collections/c/points/delete", {"points": [*range(0, 300, 7)]}).result
            state = wait_for_archive(cluster.any(), archive)
            moments[now()] = state
        assert all(metric(each, "failing") == 0 for each in cluster.nodes.values())
        assert restored(archive, "--at", now()) == state
    for moment, state in moments.items():
        assert restored(archive, "--at", moment) == state
    assert "no problems" in grape("archive", "verify", archive)
    assert re.search(r"\d+ of regions", grape("archive", "list", archive))
    assert (b"regions" in b"".join(each.read_bytes() for each in Path(archive).rglob("*.*"))) != is_encrypted

    # A lost cluster comes back with its layout.
    os.makedirs("new/node1")
    grape("restore", archive, "new/node1/db")
    with Cluster(folder + "/new", size=1) as cluster:
        assert live(cluster[1]) == state
        assert cluster[1].send("GET", "/collections/regions/cluster").result["placement"]["bounds"] == [10, 20]
        assert cluster[1].send("POST", "/collections/keys/points/count", {"shard_key": "b"}).result["count"] == 10


@pytest.mark.parametrize("is_cluster", [True, False], ids=["cluster", "server"])
def test_a_wrong_deletion_is_undone_while_it_runs(folder, store, is_cluster):
    settings = {"storage__archive": store.address + "?interval=50ms"}
    with Cluster(folder, **settings) if is_cluster else Server(folder, **settings) as running:
        node = running[2] if is_cluster else running
        node.fill(count=50)
        wanted = wait_for_archive(node, store.address)
        moment = now()
        assert node.send("POST", "/collections/c/points/delete", {"filter": {}}).result
        words = "restore", store.address, url_of(node), "--at", moment, "--collection", "c"
        assert "exists; add --replace" in grape(*words, code=5)
        assert grape(*words, "--missing") == "restored 50 points\n" and live(node) == wanted
        grape(*words, "--replace")
        assert live(node) == wanted
        upsert(node, "c", [66])  # tells the new shards from those that they replaced
        wait_for_archive(node, store.address)
        grape(*words, "--as", "old c")
        assert node.count("old%20c") == 50
        for location in (store.address + "2", folder, "s3://"):
            reply = node.send("PUT", "/collections/c/snapshots/recover", {"location": location})
            assert reply.status == 400, reply
        # The client cannot choose the store.
        other = {"location": f"{store.address}?endpoint=http://127.0.0.1:1&cache={folder}/cache"}
        assert node.send("PUT", "/collections/c/snapshots/recover", other).status in (200, 400)
        assert node.count() == 51 and not os.path.exists("cache")
        upsert(node, "c", [77])
        wanted = wait_for_archive(node, store.address)
        assert node.send("DELETE", "/collections/c").result
        wait_for_archive(node, store.address)
        words = "restore", store.address, url_of(node), "--collection", "c"
        grape(*words, *grape(*words, code=3).partition("it existed until ")[2].split())
        assert live(node) == wanted


@pytest.mark.parametrize("is_cluster", [True, False], ids=["cluster", "server"])
def test_missing_points_return_to_their_shard_keys(folder, is_cluster):
    def by_key():
        body = {"limit": 99, "with_vector": True}
        return {key: node.send("POST", "/collections/c/points/scroll", {"shard_key": key, **body}).result
                for key in keys}

    archive, keys = folder + "/archive", ["a", "b@%#", 7, "7", ""]
    settings = {"storage__archive": archive + "?interval=50ms"}
    with Cluster(folder, **settings) if is_cluster else Server(folder, **settings) as running:
        node = running[2] if is_cluster else running
        body = {"vectors": {"size": 2, "distance": "Dot"}, "sharding_method": "custom"}
        assert node.send("PUT", "/collections/c", body).result
        for key in keys:
            assert node.send("PUT", "/collections/c/shards", {"shard_key": key}).result
            upsert(node, "c", range(10), shard_key=key)
        wait_for_archive(node, archive)
        wanted, words = by_key(), ("restore", archive, url_of(node), "--at", now(), "--collection", "c", "--missing")
        assert node.send("POST", "/collections/c/points/delete", {"points": [1, 2], "shard_key": keys[:3]}).result
        assert grape(*words) == "restored 6 points\n" and by_key() == wanted
        for key in keys[1:]:
            assert node.send("POST", "/collections/c/shards/delete", {"shard_key": key}).result
        assert node.send("POST", "/collections/c/points/delete", {"points": [3], "shard_key": "a"}).result
        assert grape(*words, "--where", "year > 20") == "restored 0 points\n"
        assert 'restored 1 point, but none of these deleted shard keys: "", "7", "b@%#", 7;' in grape(*words, code=3)
        assert node.count() == 10
        for key in keys[1:]:
            assert node.send("PUT", "/collections/c/shards", {"shard_key": key}).result
        assert grape(*words) == "restored 40 points\n" and by_key() == wanted
        assert node.send("DELETE", "/collections/c").result
        assert node.send("PUT", "/collections/c", {"vectors": body["vectors"]}).result
        assert "another sharding_method" in grape(*words, code=4) and node.count() == 0
        assert node.send("GET", "/collections").result["collections"] == [{"name": "c"}]


def test_moments_restore_after_moves_and_through_a_gateway(folder):
    class WithGateway(Cluster):
        def launch(self, number, folder, options, settings):
            return Server(folder, *options, cluster__gateway=number == 1, **settings)

    archive, moments = folder + "/archive", {}
    with WithGateway(folder, cluster__rebalance=False, storage__archive=archive + "?interval=50ms") as cluster:
        cluster.create(replication_factor=1)
        for first in range(0, 90, 30):
            source = cluster.leader()
            move = {"move_shard": {"shard_id": 0, "from_peer_id": source, "to_peer_id": 5 - source}}
            assert cluster[1].send("POST", "/collections/c/cluster", move).result
            upsert(cluster[1], "c", range(first, first + 30))
            cluster.wait_for_replicas([5 - source])
            assert cluster[1].send("POST", "/collections/c/points/delete", {"points": [first]}).result
            state = wait_for_archive(cluster[1], archive)
            moments[now()] = state
        for moment, state in moments.items():
            grape("restore", archive, url_of(cluster[1]), "--at", moment, "--collection", "c", "--replace")
            assert live(cluster[1]) == state
        # A restore makes new shards. With a further point, only they can match.
        upsert(cluster[1], "c", [90])
        wait_for_archive(cluster[1], archive)
    assert "no problems" in grape("archive", "verify", archive)


@pytest.mark.parametrize("hangs", [False, True], ids=["refusing", "hanging"])
def test_an_outage_blocks_nothing_and_is_seen(folder, store, hangs):
    is_over = threading.Event()
    with Cluster(folder, storage__archive=store.address + "?interval=50ms") as cluster:
        cluster.create(shard_number=3)
        cluster.create("doomed", shard_number=27)
        wait_for_archive(cluster[1], store.address)
        store.answer = lambda _: (hangs and is_over.wait(120) and None) or refusal(503, "SlowDown")
        with Load(cluster, [1, 2]) as load:
            upsert(cluster[1], "doomed", range(300))
            assert cluster[1].send("DELETE", "/collections/doomed").result
            cluster.create("new")
            upsert(cluster[1], "new", range(9))
            cluster.kill(3)
            cluster.start(3)
            load.wait_for_progress()
            wait_until(lambda: all(metric(each, "lag_seconds") >= 2 for each in cluster.nodes.values()))
            wait_until(lambda: cluster[3].send("GET", "/health").result["checks"]["archive"]["level"] == "warning")
            load.wait_for_progress()
        store.answer = store.forward
        is_over.set()
        assert "new" in wait_for_archive(cluster[1], store.address)
        wait_until(lambda: all(metric(each, "failing") == 0 for each in cluster.nodes.values()))


def test_another_replica_continues_after_a_loss(folder):
    archive = folder + "/archive"
    with Cluster(folder, storage__archive=archive + "?interval=50ms") as cluster:
        cluster.create(shard_number=3)
        upsert(cluster[1], "c", range(50))
        before = wait_for_archive(cluster[1], archive)
        assert len(os.listdir(archive + "/shards")) == 4
        cluster.kill(1)
        upsert(cluster[2], "c", range(50, 99))
        in_gap, lost = now(), live(cluster[2])
        assert cluster[2].send("PUT", "/collections/c/vectors/words", {"sparse": {}}).result
        points = [{"id": each, "vector": {"words": {"indices": [1], "values": [1]}}} for each in range(50, 99)]
        assert cluster[2].send("PUT", "/collections/c/points", {"points": points}).result
        cluster.create("later", replication_factor=2)
        late_in_gap = now()
        wait_for_archive(cluster[2], archive)
        assert len(restored(archive, "--at", late_in_gap, "--partial")["c"][0]) > 50
        assert "add --partial" in grape("restore", archive, "gap", "--at", in_gap, code=3)
        location = {"location": f"{archive}?at={in_gap}"}
        assert cluster[2].send("PUT", "/collections/c/snapshots/recover", location).status == 404
        report = json.loads(grape("restore", archive, "gap", "--at", in_gap, "--partial", "--json"))
        assert report["warnings"] and all("has no moment between" in each for each in report["warnings"])
        assert all(each in restored(archive, "--at", in_gap, "--partial")["c"][0] for each in before["c"][0])
        cluster.start(1)
        upsert(cluster[1], "c", range(99, 150))
        wait_for_archive(cluster[1], archive)
    # The old sender has caught up. Its archive has a gap, or the true times of what it has missed.
    report = json.loads(grape("restore", archive, "after", "--at", in_gap, "--partial", "--json"))
    assert report["warnings"] or restored(archive, "--at", in_gap) == lost


def test_writes_during_a_restart_keep_their_times(folder):
    archive, moments = folder + "/archive", {}
    with Cluster(folder, storage__archive=archive + "?interval=50ms") as cluster:
        cluster.create(shard_number=3)
        wait_for_archive(cluster[1], archive)
        cluster.nodes.pop(1).stop()
        for first in (0, 50):
            upsert(cluster[2], "c", range(first, first + 50))
            moments[now()] = live(cluster[2])
        assert cluster[2].send("POST", "/collections/c/points/delete", {"filter": {}}).result
        cluster.start(1)
        wait_for_archive(cluster[1], archive)
    for moment, state in moments.items():
        assert restored(archive, "--at", moment) == state


def test_a_faulty_replica_sends_nothing(folder):
    archive = folder + "/archive"
    with Cluster(folder, storage__archive=archive + "?interval=50ms") as cluster:
        cluster.create()
        upsert(cluster[1], "c", range(30))
        wait_for_archive(cluster[1], archive)
        (note,) = Path(folder).glob("node*/db/shards/*/.archive")
        number = int(note.relative_to(folder).parts[0].removeprefix("node"))
        cluster.nodes.pop(number).stop()
        with grapedb.open(note.parent, archive="off") as db:
            for each in range(20):
                db.collection("c").delete([each])
        cluster.start(number)
        wait_until(lambda: "fetched the data" in cluster[number].log())
        upsert(cluster[1], "c", range(30, 35))
        assert len(wait_for_archive(cluster[1], archive)["c"][0]) == 35


def test_a_node_without_the_address_is_noticed(folder):
    with Cluster(folder, storage__archive="own-archive") as cluster:
        cluster.create(shard_number=3)
        wait_until(lambda: metric(cluster[1], "failing") == 1, 60)
        assert "all nodes need this address" in cluster[1].log()


def test_a_lost_part_is_written_again(folder):
    archive = folder + "/archive"
    with Cluster(folder, size=1, storage__archive=archive + "?interval=50ms") as cluster:
        cluster[1].fill()
        wait_for_archive(cluster[1], archive)
        shutil.move(archive + "/shards", "lost")
        upsert(cluster[1], "c", range(9))
        cluster[1].fill("new")
        wait_for_archive(cluster[1], archive)


def test_parts_expire_only_when_no_moment_needs_them(folder):
    archive = folder + "/archive"
    with Cluster(folder, size=1, storage__archive=archive + "?interval=50ms&keep=2s") as cluster:
        for name in ("idle", "c", "gone"):
            cluster[1].fill(name)
        wait_for_archive(cluster[1], archive)
        cluster[1].stop()
        cluster.start(1)
        deleted = time.monotonic()
        assert cluster[1].send("DELETE", "/collections/gone").result
        upsert(cluster[1], "c", range(9))
        wanted = wait_for_archive(cluster[1], archive)
        wait_until(lambda: len(os.listdir(archive + "/shards")) == 3, 60)
        assert time.monotonic() > deleted + 2 and restored(archive) == wanted


def test_a_longer_keep_also_applies_to_deleted_shards(folder):
    archive = folder + "/archive"
    with Cluster(folder, size=1, storage__archive=archive + "?interval=50ms&keep=6s") as cluster:
        cluster[1].fill()
        wait_for_archive(cluster[1], archive)
        assert cluster[1].send("DELETE", "/collections/c").result
        (note,) = wait_until(lambda: list(Path(archive).glob("shards/*/GRAPE.ended")))
        cluster.kill(1)
    time.sleep(6)
    with Cluster(folder, size=1, storage__archive=archive + "?keep=30d") as cluster:
        cluster[1].fill()
        wait_for_archive(cluster[1], archive)
    assert note.with_name("GRAPE.head").exists()


def test_new_shards_that_have_not_arrived_are_named(folder):
    archive = folder + "/archive"
    with Cluster(folder, size=1, storage__archive=archive + "?interval=50ms") as cluster:
        cluster[1].fill(count=50)
        before = wait_for_archive(cluster[1], archive)
        old = set(os.listdir(archive + "/shards"))
        split(cluster[1])
        cluster[1].fill("new")
        upsert(cluster[1], "c", range(60, 70))
        wait_for_archive(cluster[1], archive)
    for name in set(os.listdir(archive + "/shards")) - old:
        shutil.rmtree(f"{archive}/shards/{name}")
    os.mkdir("part")
    output = grape("restore", archive, "part/db", code=7)
    assert "'c' lacks its writes since" in output and "'new' cannot be restored" in output
    with Server(folder + "/part") as server:
        assert live(server) == before
    assert "'new' cannot be restored" in grape("archive", "verify", archive, code=7)
    for name in set(os.listdir(archive + "/shards")) - {each for each in old if each.startswith("0-")}:
        Path(archive, "shards", name, "GRAPE.head").write_bytes(b"damaged")
    assert "the object is damaged" in grape("archive", "verify", archive, code=7)
    assert "restored 0 collections" in grape("restore", archive, "nothing", code=7)
    assert "each shard of a cluster has its own" in grape("restore", archive, "other", "--commit", 3, code=4)
    assert "has no moment up to" in grape("restore", archive, "other", "--at=-1d", code=3)
    assert "no collection 'x'" in grape("restore", archive, "other", "--collection", "x", code=3)
    assert not [each for each in os.listdir() if each.startswith("other")]


def test_a_second_writer_is_refused(folder):
    grapedb.open("single.grape", archive="single").close()
    with Cluster(folder, size=1, storage__archive=folder + "/archive") as cluster:
        cluster[1].fill()
        wait_for_archive(cluster[1], "archive")
    for opening in ({"path": "db", "archive": "archive"}, {"path": "archive"}):
        with pytest.raises(grapedb.Error, match="archive of a cluster"):
            grapedb.open(opening.pop("path"), **opening)
    for name in ("archive", "single"):
        before = spans(name)
        with Cluster(f"{folder}/for-{name}", size=1, storage__archive=f"{folder}/{name}") as cluster:
            cluster[1].fill()
            wait_until(lambda: metric(cluster[1], "failing") == 1)
            assert "another cluster or database writes" in cluster[1].log()
        assert spans(name) == before


def test_an_archive_that_begins_during_a_restore_is_missing_or_whole(folder, store):
    with Cluster(folder, size=1, storage__archive=store.address + "?interval=50ms") as cluster:
        cluster[1].fill()
        wanted = wait_for_archive(cluster[1], store.address)
    late = [refusal(404, "NoSuchKey")]
    store.answer = lambda request: late.pop() if late else store.forward(request)
    assert restored(store.address) is None
    assert restored(store.address) == wanted


def test_a_damaged_list_of_collections_is_named(folder):
    archive, heads = folder + "/archive", []
    for name in ("old", "new"):
        with Cluster(folder, size=1, storage__archive=archive + "?interval=50ms") as cluster:
            cluster[1].fill(name)
            wait_for_archive(cluster[1], archive)
        heads += set(Path(archive).glob("shards/0-*/GRAPE.head")) - set(heads)
    heads[-1].write_bytes(b"damaged")
    for number, options in enumerate([[], ["--collection", "old"]]):
        report = json.loads(grape("restore", archive, f"db{number}", "--partial", "--json", *options))
        assert any("the list of collections may be outdated" in each for each in report["warnings"]), report
    assert "may be outdated" in grape("restore", archive, "db", code=7)


def test_a_time_is_restored_only_if_all_shards_are_complete(folder):
    archive = folder + "/archive"
    with Cluster(folder, size=1, storage__archive=archive + "?interval=50ms") as cluster:
        cluster.create(shard_number=2)
        upsert(cluster[1], "c", range(9))
        wanted, idle = wait_for_archive(cluster[1], archive), now()
        assert restored(archive, "--at", idle) == wanted
        cluster.kill(1)
    words = "restore", archive, "db", "--at", now()
    assert "'c' is complete only until" in grape(*words, code=3) and not os.path.exists("db")
    assert "complete only until" in json.loads(grape(*words, "--partial", "--json"))["warnings"][0]
    assert restored(archive, "--at", idle) == restored(archive) == wanted
    assert "this node has sent to an archive" in refusal_of_node()
    with Cluster(folder, size=1, storage__archive="off") as cluster:
        assert live(cluster[1]) == wanted


def test_another_replica_stands_in_for_one_that_cannot_reach_the_store(folder, store):
    class WithOwnPath(Cluster):
        def launch(self, number, folder, options, settings):
            endpoint = path.url if number == 1 else store.url
            return Server(folder, *options, **settings, storage__archive=f"{store.address}?endpoint={endpoint}")

    with Proxy(store.port) as path, WithOwnPath(folder) as cluster:
        cluster.create(shard_number=3)
        upsert(cluster[1], "c", range(30))
        wait_for_archive(cluster[1], store.address)
        path.answer = lambda _: None
        upsert(cluster[1], "c", range(30, 60))
        cluster.create("later")
        wanted = live(cluster[1])
        wait_until(lambda: time.sleep(2) or restored(store.address) == wanted, 120)


def test_a_server_that_becomes_a_cluster_goes_on_archiving(folder):
    archive = folder + "/archive"
    os.mkdir("node1")
    with grapedb.open("node1/db", archive=archive) as db:
        add(db, 0, 5, dim=2)
        db.flush()
        before = now()
        db.collection("c").delete([0])
    assert "give all nodes that address" in refusal_of_node()
    with Cluster(folder, size=1, storage__archive=archive + "?interval=50ms") as cluster:
        upsert(cluster[1], "c", range(10, 12))
        assert len(wait_for_archive(cluster[1], archive)["c"][0]) == 6
        assert len(restored(archive, "--at", before)["c"][0]) == 5
        words = "restore", archive, url_of(cluster[1]), "--at", before, "--collection", "c", "--missing"
        assert grape(*words) == "restored 1 point\n" and "single database" in grape("archive", "list", archive)
    with Cluster(folder, size=1, storage__archive=archive + "?interval=50ms&keep=1s") as cluster:
        wait_until(lambda: not os.path.exists(archive + "/GRAPE.former") and not os.listdir(archive + "/data"))
        wait_for_archive(cluster[1], archive)


def test_a_cluster_restores_a_backup_and_copies_a_collection(folder):
    with grapedb.open("single") as db:
        add(db, 0, 200).create_index("n", "integer")
        db.backup("backup")
        wanted = content(db)
    with Cluster(folder) as cluster, grapedb.open(url_of(cluster[1])) as db:
        assert db.restore("backup") == {"collections": ["c"], "points": 200}
        db.copy_collection("c", "before")
        db.collection("c").delete(range(50))
        assert db.restore("backup", missing=True, filter="n < 10")["points"] == 10
        assert (db.collection("c").count(), content(db, "before")) == (160, wanted)
        with pytest.raises(grapedb.ExistsError):
            db.copy_collection("before", "c")
        db.copy_collection("before", "c", replace=True)
        assert content(db) == wanted
        assert list(db.collection("c").info()["payload_schema"]) == ["n"]
