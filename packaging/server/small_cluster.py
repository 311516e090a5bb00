"""Tests the cluster mode of an installed server, with three nodes. The tests of the packages run it.

usage: small_cluster.py COMMAND...

The command starts the server, and takes its options.
"""

import contextlib
import http.client
import json
import os
import random
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import Any

PORT = 16333


def send(host: str, method: str, path: str, body: object = None) -> Any:
    with contextlib.closing(http.client.HTTPConnection(host, PORT, timeout=60)) as connection:
        connection.request(method, path, None if body is None else json.dumps(body))
        response = connection.getresponse()
        text = response.read()
    if response.status != 200:
        raise ConnectionError(f"{method} {host}{path}: status {response.status}: {text!r}")
    return json.loads(text)["result"] if text.startswith(b"{") else None


@contextlib.contextmanager
def started(command: list[str], host: str, hosts: list[str]) -> Iterator[subprocess.Popen[bytes]]:
    options = ["--bootstrap", ",".join(hosts), f"--host={host}", f"--port={PORT}", "--grpc-port=0",
               f"--set=cluster.p2p.host={host}"]
    environment = {**os.environ, "GRAPE__CLUSTER__TOKEN": "a secret only for tests"}
    with (tempfile.TemporaryDirectory() as folder,
          subprocess.Popen([*command, *options, f"{folder}/node"], env=environment) as node):
        try:
            yield node
        finally:
            node.kill()


def wait_until_ready(host: str, nodes: list[subprocess.Popen[bytes]]) -> None:
    end = time.monotonic() + 120
    while time.monotonic() < end and all(node.poll() is None for node in nodes):
        with contextlib.suppress(ConnectionError):
            send(host, "GET", "/readyz")
            return
        time.sleep(0.1)
    sys.exit("the cluster did not start")


def upsert(host: str, ids: range) -> None:
    send(host, "PUT", "/collections/c/points", {"points": [{"id": each, "vector": [each, 1]} for each in ids]})


def main() -> None:
    # Each node has its own loopback address, so that all can use the same ports.
    network = f"127.{random.randrange(1, 255)}.{os.getpid() % 256}"
    hosts = [f"{network}.{number}" for number in (1, 2, 3)]
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(started(sys.argv[1:], host, hosts)) for host in hosts]
        for host in hosts:
            wait_until_ready(host, nodes)
        send(hosts[0], "PUT", "/collections/c", {"vectors": {"size": 2, "distance": "Dot"}, "shard_number": 3})
        upsert(hosts[0], range(3000))
        nodes[0].kill()
        upsert(hosts[1], range(3000, 3100))
        assert send(hosts[2], "POST", "/collections/c/points/count", {}) == {"count": 3100}
        for node in nodes[1:]:
            node.terminate()
            assert node.wait(60) == 0
    print("the cluster kept its points and took writes after a node was killed")


if __name__ == "__main__":
    main()
