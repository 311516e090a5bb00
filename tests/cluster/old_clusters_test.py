#!/usr/bin/env python3
"""Tests that the directories of clusters of earlier versions still work.

old_clusters/ has an archive for each version, which never changes. It contains three killed nodes, one of which lags,
and requests with the results that this version gave. Since 0.5, it also has the continuous backup of such a cluster.
To add the version of SERVER:

    GRAPE_SERVER=PROGRAM old_clusters_test.py --add 0.5
"""

import json
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile

from cluster_support import Cluster
from programs import built
from server_support import Server, wait_until

ARCHIVES = pathlib.Path(__file__).resolve().with_name("old_clusters")
DENSE = {"size": 2, "distance": "Dot"}
# Each collection has its settings, and the members that its writes need.
OF_ALL_VERSIONS = {"c": ({"vectors": DENSE, "shard_number": 3, "replication_factor": 3}, {})}
SINCE_0_4 = {
    "keys": ({"vectors": DENSE, "sharding_method": "custom"}, {"shard_key": "eu"}),
    "ranges": ({"vectors": {**DENSE, "datatype": "turbo8"}, "placement": {"by": "range", "key": "n", "bounds": [30]}},
               {}),
}
READS = [("scroll", {"limit": 1000, "with_vector": True}),
         ("query", {"query": [1, 0], "limit": 5, "filter": {"must": {"key": "text", "match": {"text": "3"}}}})]


def cluster_of(version, folder, **settings):
    """The address of a node cannot change, so each version has a fixed network."""
    cluster = Cluster(folder, **settings)
    cluster.network = "127.255." + version.partition(".")[2]
    return cluster


def upsert(node, name, ids, members):
    points = [{"id": i, "vector": [i, 1], "payload": {"n": i, "text": f"word {i % 7}"}} for i in ids]
    assert node.send("PUT", f"/collections/{name}/points", {"points": points, **members}).result


def read(node, name):
    replies = [node.send("POST", f"/collections/{name}_alias/points/{route}", body) for route, body in READS]
    return [[[point.get(member) for member in ("id", "score", "payload", "vector")] for point in each.result["points"]]
            for each in replies]


def is_restored(backup, answers):
    with tempfile.TemporaryDirectory() as folder:
        if subprocess.run([built("GRAPE_PROGRAM"), "restore", backup, f"{folder}/db"], check=False).returncode != 0:
            return False
        with Server(folder) as server:
            aliases = server.send("GET", "/aliases").result["aliases"]
            return len(aliases) == len(answers) and all(read(server, name) == answers[name][1] for name in answers)


def old_backups_of_clusters_are_restored(folder):
    for archive in ARCHIVES.glob("*.tar.xz"):
        shutil.unpack_archive(archive, pathlib.Path(folder, archive.name))
    backups = list(pathlib.Path(folder).glob("*/backup"))
    assert backups
    for each in backups:
        assert is_restored(each, json.loads(each.with_name("answers.json").read_text())), each


def old_clusters_give_the_same_answers_and_accept_writes(folder):
    archives = sorted(ARCHIVES.glob("*.tar.xz"))
    assert archives
    for archive in archives:
        version = archive.name.removesuffix(".tar.xz")
        shutil.unpack_archive(archive, own := pathlib.Path(folder, version))
        with cluster_of(version, own) as cluster:
            for name, (members, answers) in json.loads((own / "answers.json").read_text()).items():
                assert all(answers) and all(read(each, name) == answers for each in cluster.nodes.values()), name
                upsert(cluster[3], name, [1000], members)
                assert cluster[1].count(name) == len(answers[0]) + 1
                cluster.check_agreement(name)
            newest = cluster[1].send("GET", "/cluster").result["peers"]["1"]["format"]
            wait_until(lambda node=cluster[1], newest=newest: node.send("GET", "/cluster").result["format"] == newest)


def an_old_cluster_does_not_wait_for_a_missing_node(folder):
    shutil.unpack_archive(ARCHIVES / "0.4.tar.xz", folder)
    cluster = cluster_of("0.4", folder)
    cluster.start_all = lambda _: Cluster.start_all(cluster, (1, 2))
    with cluster:
        node = cluster[1]
        lacking = {"points": [{"id": 1}]}
        assert node.send("PUT", "/collections/c/points", lacking).status == 400
        assert node.send("POST", "/collections/c/points/batch", {"operations": [{"upsert": lacking}]}).status == 400
        assert node.send("PUT", "/collections/c/points", {"points": [{"id": 1000}]}).result
        wait_until(lambda: node.send("GET", "/cluster").result["format"] == 5)
        cluster.start(3)
        cluster.check_agreement()


def fill(cluster, collections):
    node = cluster[1]
    for name, (settings, members) in collections.items():
        assert node.send("PUT", f"/collections/{name}", settings).result
        if members:
            assert node.send("PUT", f"/collections/{name}/shards", members).result
        assert node.send("PUT", f"/collections/{name}/index", {"field_name": "text", "field_schema": "text"}).result
        alias = {"create_alias": {"collection_name": name, "alias_name": f"{name}_alias"}}
        assert node.send("POST", "/collections/aliases", {"actions": [alias]}).result
        upsert(node, name, range(50), members)
    if len(collections) > 1:
        assert node.send("POST", "/collections/c/cluster", {"start_resharding": {"direction": "up"}}).result
        wait_until(lambda: node.send("GET", "/collections/c/cluster").result["shard_count"] == 4)
    cluster.check_agreement()
    cluster.kill(3)
    for name, (_, members) in collections.items():
        wait_until(lambda name=name: node.send("POST", f"/collections/{name}/points/count", {}).status == 200)
        upsert(node, name, range(40, 80), members)
        changed = {"payload": {"flag": True}, "filter": {"must": {"key": "n", "range": {"gte": 60}}}}
        assert node.send("POST", f"/collections/{name}/points/payload", changed | members).result
        assert node.send("POST", f"/collections/{name}/points/delete", {"points": [3, 45], **members}).result
    return {name: (members, read(node, name)) for name, (_, members) in collections.items()}


def without_machine(member):
    member.uid = member.gid = member.mtime = 0
    member.uname = member.gname = ""
    return None if member.name.endswith("/ballast") else member


def add_archive(version, work):
    with cluster_of(version, work) as cluster:
        answers = fill(cluster, OF_ALL_VERSIONS | SINCE_0_4)
        cluster.kill(1)
        cluster.kill(2)
    # These nodes are not kept, because they know the address of the backup.
    with cluster_of(version, work / "other", storage__archive=f"{work}/backup") as cluster:
        assert fill(cluster, OF_ALL_VERSIONS | SINCE_0_4) == answers
        cluster.start(3)
        wait_until(lambda: is_restored(work / "backup", answers), 90)
    (work / "answers.json").write_text(json.dumps(answers))
    with tarfile.open(ARCHIVES / f"{version}.tar.xz", "x:xz", preset=9) as archive:
        for part in ("answers.json", "node1/db", "node2/db", "node3/db", "backup"):
            archive.add(work / part, part, filter=without_machine)


if __name__ == "__main__":
    if sys.argv[1:2] == ["--add"]:
        with tempfile.TemporaryDirectory() as temporary:
            add_archive(sys.argv[2], pathlib.Path(temporary))
    else:
        sys.exit(__doc__)
