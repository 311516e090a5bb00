#!/usr/bin/env python3
"""Starts a cluster of three nodes on this machine, kills one, and shows that searches and writes go on.

usage: three_nodes.py GRAPE_SERVER GRAPE

`./dev cluster` runs this. It uses the data of the demo, and deletes the nodes at the end.
"""

import json
import os
import secrets
import socket
import struct
import subprocess
import sys
import tempfile
import time
import urllib.request

DATA = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "demo", "data")
DIMENSIONS, POINTS = 384, 3000


def free_ports(count):
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    return ports


def read_vectors(name, count):
    """Reads the first rows of a NumPy file with 16-bit floats."""
    with open(os.path.join(DATA, name), "rb") as file:
        file.seek(10 + struct.unpack("<8xH", file.read(10))[0])
        return [struct.unpack(f"<{DIMENSIONS}e", file.read(2 * DIMENSIONS)) for _ in range(count)]


class Node:
    def __init__(self, directory, port, peer_port, founders, token):
        self.url = f"http://127.0.0.1:{port}"
        self.command = [sys.argv[1], directory, "--port", str(port), "--grpc-port", "0", "--peer-port", str(peer_port),
                        "--bootstrap", founders, "--set", "cluster.p2p.host=127.0.0.1", "--set", "log_level=warn"]
        self.environment = {**os.environ, "GRAPE__CLUSTER__TOKEN": token}
        self.start()

    def start(self):
        self.process = subprocess.Popen(self.command, env=self.environment)

    def wait_until_ready(self):
        while self.process.poll() is None:
            try:
                return self.send("GET", "/collections")
            except OSError:
                time.sleep(0.1)
        sys.exit("a node has stopped")

    def send(self, method, path, body=None):
        request = urllib.request.Request(self.url + path, body and json.dumps(body).encode(), method=method)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as response:
            return json.load(response)["result"]

    def show_cluster(self):
        time.sleep(3)  # until the nodes have reported to each other
        subprocess.run([sys.argv[2], "cluster", "status", self.url], check=True)


def fill(node):
    node.send("PUT", "/collections/words", {"vectors": {"size": DIMENSIONS, "distance": "Cosine"}, "shard_number": 3})
    with open(os.path.join(DATA, "definitions.jsonl"), encoding="utf-8") as file:
        points = [{"id": number, "vector": vector, "payload": json.loads(next(file))}
                  for number, vector in enumerate(read_vectors("definitions.npy", POINTS))]
    for first in range(0, POINTS, 500):
        node.send("PUT", "/collections/words/points", {"points": points[first:first + 500]})


def write_and_search(writer, reader, point):
    """Returns the time for both requests."""
    started = time.monotonic()
    vector, = read_vectors("queries.npy", 1)
    writer.send("PUT", "/collections/words/points", {"points": [{"id": point, "vector": vector}]})
    found = reader.send("POST", "/collections/words/points/query", {"query": vector, "limit": 100})["points"]
    assert point in (each["id"] for each in found)
    return time.monotonic() - started


def demonstrate(first, second, third):
    for each in (first, second, third):
        each.wait_until_ready()
    print(f"\nWriting {POINTS} definitions of words to three shards, each with three replicas")
    fill(first)
    first.show_cluster()

    print(f"\nkill -9 {first.process.pid}; then writing points through one node and finding them through another")
    first.process.kill()
    first.process.wait()
    times = [write_and_search(second, third, POINTS + i) for i in range(50)]
    print(f"All 50 succeeded. The slowest took {max(times):.1f} s, most took {sorted(times)[25] * 1000:.0f} ms.")
    second.show_cluster()

    print("\nStarting the node again")
    first.start()
    first.wait_until_ready()
    print(f"It counts {first.send('POST', '/collections/words/points/count', {'exact': True})['count']} points.")
    first.show_cluster()


def main():
    sys.stdout.reconfigure(line_buffering=True)
    ports, token = free_ports(6), secrets.token_hex(16)
    founders = ",".join(f"127.0.0.1:{each}" for each in ports[3:])
    with tempfile.TemporaryDirectory(prefix="grape-cluster-") as folder:
        nodes = [Node(os.path.join(folder, f"node{i}"), ports[i], ports[3 + i], founders, token) for i in range(3)]
        try:
            demonstrate(*nodes)
        finally:
            for each in nodes:
                each.process.terminate()
                each.process.wait()


if __name__ == "__main__":
    main()
