"""Runs the commands of docs/cluster.md. Only the addresses of the machines and the directory are replaced."""

import os
import random
import re
import subprocess

from cluster_support import Cluster
from programs import built
from server_support import ROOT, Server, program, wait_until

with open(os.path.join(ROOT, "docs", "cluster.md"), encoding="utf-8") as page:
    BLOCKS = re.findall(r"^```\w*\n(.*?)^```", page.read(), re.M | re.S)
# example_test.py runs the first one, and deployments_test.py has the options of Qdrant.
_, MAKE_KEYS, BOOTSTRAP, STATUS, _, CREATE, BY_RANGE, BY_CENTROID, SPLIT, JOIN, REMOVE, MOVE, BACK_UP, RESTORE = BLOCKS


class PageCluster(Cluster):
    def __init__(self, folder):
        super().__init__(folder)
        programs = [program(), built("GRAPE_PROGRAM")]
        self.environment = {"PATH": ":".join([*map(os.path.dirname, programs), os.environ["PATH"]]), "no_proxy": "*"}

    def with_addresses(self, text):
        return re.sub(r"\bdb(\d)\b", lambda name: self.address(name[1]), text)

    def run(self, script):
        done = subprocess.run(["bash", "-ec", self.with_addresses(script)], cwd=self.folder, text=True, check=False,
                              env={**os.environ, **self.environment}, capture_output=True)
        assert done.returncode == 0, done
        return done.stdout

    def launch(self, number, folder, options, settings):
        """Ignores the arguments of other tests. The variables give each node its own address, like a machine."""
        script = self.with_addresses(BOOTSTRAP if number <= self.size else JOIN)
        script = script.replace("0.0.0.0", self.address(number))
        script = script.replace("grape-server", "exec grape-server").replace("/var/lib/grape/node", f"{folder}/db")
        variables = {**self.environment, "GRAPE__LOGGER__FORMAT": "json",
                     "GRAPE__CLUSTER__P2P__HOST": self.address(number), "GRAPE__CLUSTER__REBALANCE": "false"}
        command = ["env", "-C", self.folder, *map("=".join, variables.items()), "bash", "-c", script]
        node = Server(folder, command=command, host=self.address(number))
        node.headers = {"api-key": self.run("cat api.key").strip()}
        return node


def without_measurements(table):
    """Removes the numbers of leaders and the sizes."""
    return [line.split()[:4] + line.split()[5:6] if line[0].isdigit() else line.split() for line in table.splitlines()]


def the_commands_of_the_page_work(folder):
    cluster = PageCluster(folder)
    cluster.run(MAKE_KEYS)
    with cluster:
        assert '"result":true' in cluster.run(CREATE)
        points = [{"id": i, "vector": [i, 1]} for i in range(3000)]
        assert cluster[1].send("PUT", "/collections/words/points", {"points": points}).result
        command, _, table = cluster.with_addresses(STATUS).removeprefix("$ ").partition("\n")
        wait_until(lambda: without_measurements(cluster.run(command)) == without_measurements(table))

        cluster.start(4)
        assert '"result":true' in cluster.run(MOVE)
        cluster.wait_for_replicas([2, 3, 4], "words")
        assert '"result":true' in cluster.run(REMOVE)
        wait_until(lambda: "2" not in cluster[1].send("GET", "/cluster").result["peers"])
        cluster.nodes.pop(2).stop()

        wait_until(lambda: cluster[1].send("GET", "/cluster").result["shards"]["moving"] == 0)
        assert '"result":true' in cluster.run(SPLIT)
        wait_until(lambda: cluster[1].send("GET", "/collections/words/cluster").result["shard_count"] == 4)

        delete = 'curl -s -H "$key" -X DELETE db1:6333/collections/words\n'
        assert cluster.run(BACK_UP + delete + RESTORE).count('"result":true') == 3
        assert cluster[3].count("words") == 3000

        assert cluster[1].send("PUT", "/collections/typical", {"vectors": {"size": 384, "distance": "Cosine"}}).result
        points = [{"id": i, "vector": random.choices(range(9), k=384)} for i in range(160)]
        assert cluster[1].send("PUT", "/collections/typical/points", {"points": points}).result
        for shards, body in ((3, BY_RANGE), (16, BY_CENTROID)):
            assert cluster[1].send("PUT", f"/collections/c{shards}", body.encode()).result
            assert cluster[1].send("GET", f"/collections/c{shards}/cluster").result["shard_count"] == shards
