"""Tests starts with the options and variables of Qdrant's deployments."""

import os
import shutil
import signal
import socket
import subprocess

from cluster_support import TOKEN, Cluster
from server_support import Server, program, wait_until


class QdrantCluster(Cluster):
    """The first node has only its own URL, and the others also that of the first. Even ones get them in variables."""

    def url(self, number):
        return f"http://{self.address(number)}:6335"

    def start(self, number):
        folder = os.path.join(self.folder, f"node{number}")
        os.makedirs(folder, exist_ok=True)
        given = {"uri": self.url(number)} | ({"bootstrap": self.url(1) + "/"} if number != 1 else {})
        variables = ["QDRANT__CLUSTER__ENABLED=true", "QDRANT__LOG_LEVEL=raft=warn,INFO",
                     "QDRANT__STORAGE__COLLECTION__REPLICATION_FACTOR=2", f"GRAPE__CLUSTER__TOKEN={TOKEN}"]
        options = ["--disable-telemetry"]
        if number % 2 == 0:
            variables += [f"QDRANT_{name.upper()}={url}" for name, url in given.items()]
        else:
            options += [f"--{name}={url}" for name, url in given.items()]
        self.nodes[number] = Server(folder, *options, command=["env", *variables, program()],
                                    cluster__p2p__host=self.address(number))


def refusal_of(folder, *options, **variables):
    done = subprocess.run([program(), f"{folder}/db", "--port=0", "--grpc-port=0", *options], check=False, text=True,
                          env=os.environ | variables, capture_output=True, timeout=60)
    assert done.returncode != 0
    return done.stderr


def a_first_node_that_has_lost_its_disk_joins_or_serves_nothing(folder):
    def lose_disk():
        cluster.kill(1)
        shutil.rmtree(f"{folder}/node1/db")

    def peers(node):
        return [each["state"] for each in node.send("GET", "/cluster").result["peers"].values()]

    with QdrantCluster(folder) as cluster:
        wait_until(lambda: all(each.metric("cluster_voter") for each in cluster.nodes.values()))
        cluster[2].fill("two")
        assert len(cluster.replicas("two")) == 2 and cluster[2].send("DELETE", "/collections/two").result
        cluster.create(replication_factor=3)
        lose_disk()
        cluster.start(1)
        assert cluster[1].send("GET", "/collections/c/exists").result["exists"]
        wait_until(lambda: peers(cluster[2]) == ["up"] * 3)
        for each in (2, 3):
            cluster[each].process.send_signal(signal.SIGSTOP)
        lose_disk()
        cluster.start(1)
        for each in (2, 3):
            cluster[each].process.send_signal(signal.SIGCONT)
        wait_until(lambda: b"--join" in cluster[1].send("GET", "/collections").body)
        assert cluster[1].send("GET", "/readyz").status == 503


def a_process_for_a_cluster_never_begins_a_single_database(folder):
    enabled, url = {"QDRANT__CLUSTER__ENABLED": "true"}, "http://127.0.0.1:6335"
    assert "--uri" in refusal_of(folder, **enabled)
    assert "GRAPE__CLUSTER__TOKEN" in refusal_of(folder, QDRANT_URI=url, **enabled)
    with Server(folder, command=["env", f"QDRANT_URI={url}", program()]) as server:
        server.fill()
    for options in ([], ["--uri", url]):
        assert "cluster.enabled: the directory has the database" in refusal_of(folder, *options, **enabled)
    assert "but not join one" in refusal_of(folder, "--bootstrap", url, GRAPE__CLUSTER__TOKEN=TOKEN)


def only_a_node_of_an_older_version_takes_a_variable_as_its_token(folder):
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    options = [f"--peer-port={port}", "--set=cluster.token=${THE_TOKEN_OF_THE_NODES}"]
    founding = f"--bootstrap=127.0.0.1:{port}"
    assert "looks like a variable" in refusal_of(folder, *options, founding)
    with Server(folder, *options, founding, command=["env", f"THE_TOKEN_OF_THE_NODES={TOKEN}", program()]) as server:
        server.fill()
    assert "looks like a variable" in refusal_of(folder, *options)
    os.remove(f"{folder}/db/.real-token")  # version 0.5 did not write it
    with Server(folder, *options) as server, socket.socket() as other:
        assert server.count() == 3 and "anyone can guess it" in server.log()
        assert other.connect_ex(("127.0.0.2", port)) != 0, "a cluster on loopback listens on all addresses"


def snapshots_are_restored_at_the_start(folder):
    with Server(folder) as server:
        server.fill()
        name = server.send("POST", "/collections/c/snapshots").result["name"]
        with open(f"{folder}/a:b.snapshot", "wb") as file:
            file.write(server.send("GET", f"/collections/c/snapshots/{name}").body)
        assert server.send("POST", "/collections/c/points/delete", {"points": [1]}).result
    options = [f"--snapshot={folder}/a:b.snapshot:{each}" for each in "cd"]
    assert "--force-snapshot" in refusal_of(folder, *options)
    assert "FILE:COLLECTION" in refusal_of(folder, "--snapshot=c")
    with Server(folder, *options, "--force-snapshot") as server:
        assert server.count("c") == server.count("d") == 3
