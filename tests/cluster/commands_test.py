"""Tests that the commands of `grape` work with the URL of a cluster as with a directory."""

import json
import subprocess
from pathlib import Path

from cluster_support import Cluster
from programs import built
from server_support import wait_until


def grape(*words):
    done = subprocess.run([built("GRAPE_PROGRAM"), *words], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done
    return done.stdout


def test_the_commands_work_with_a_dead_node(folder, monkeypatch):
    monkeypatch.chdir(folder)
    with Cluster(folder) as cluster:
        cluster.create(shard_number=3)
        url = "http://" + ",".join(f"{each.host}:{each.port}" for _, each in sorted(cluster.nodes.items()))
        points = [{"id": i, "vector": [i, 1], "payload": {"n": i}} for i in range(250)]
        assert cluster[1].send("PUT", "/collections/c/points", {"points": points}).result
        cluster.kill(1)
        grape("export", url, "c", "c.jsonl")
        exported = [json.loads(each) for each in Path("c.jsonl").read_text().splitlines()[1:]]
        assert [{name: each[name] for name in points[0]} for each in exported] == points
        grape("import", url, "copy", "c.jsonl", "--create")
        assert grape("count", url, "copy") == "250\n"
        assert "shards: " in grape("cluster", "status", url)
        wait_until(lambda: json.loads(grape("health", url, "--json"))["level"] == "warning")
        assert "cluster" in grape("health", url) and "in memory" not in grape("health", url)
        assert "last commit" not in grape("info", url) and "250" in grape("info", url)
