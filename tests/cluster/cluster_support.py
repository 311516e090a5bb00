"""Shared helpers of the tests with several server processes: starting nodes, and clients that load them."""

import concurrent.futures
import http.client
import itertools
import json
import os
import random
import sys
import threading
import time

sys.path.append(os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "server"))
from server_support import Server, wait_until  # noqa: E402

TOKEN = "a secret only for tests"
PEER_PORT = 6335


class Cluster:
    """Nodes with the numbers 1, 2, 3 and so on. These are also their ids, unless a node loses its directory.

    Each has its own loopback address, so that they can all use the same port. At the end of a `with` block,
    those that are running must stop cleanly."""

    def __init__(self, folder, size=3, **settings):
        self.folder, self.settings, self.size = folder, settings, size
        self.network = f"127.{random.SystemRandom().randrange(1, 255)}.{os.getpid() % 256}"
        self.nodes = {}

    def __enter__(self):
        try:
            self.start_all(range(1, self.size + 1))
        except BaseException:
            self.__exit__(True)
            raise
        return self

    def __exit__(self, failure, *rest):
        for number, node in sorted(self.nodes.items()):
            if failure:
                print(f"--- node {number}")
            node.__exit__(failure, *rest)

    def __getitem__(self, number):
        return self.nodes[number]

    def address(self, number):
        return f"{self.network}.{number}"

    def launch(self, number, folder, options, settings):
        return Server(folder, *options, **settings)

    def start(self, number):
        folder = os.path.join(self.folder, f"node{number}")
        os.makedirs(folder, exist_ok=True)
        founders = ",".join(self.address(each) for each in range(1, self.size + 1))
        options = ["--bootstrap", founders] if number <= self.size else ["--join", self.address(min(self.nodes))]
        self.nodes[number] = self.launch(number, folder, options, {
            "cluster__token": TOKEN, "cluster__p2p__host": self.address(number),
            "cluster__p2p__address": self.address(number), **self.settings})

    def start_all(self, numbers):
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            list(pool.map(self.start, numbers))

    def kill(self, number):
        node = self.nodes.pop(number)
        assert node.process.poll() is None, node.log()
        node.process.kill()
        node.process.wait()

    def any(self):
        return random.choice(list(self.nodes.values()))

    def create(self, name="c", **settings):
        body = {"vectors": {"size": 2, "distance": "Dot"}, **settings}
        assert self.any().send("PUT", f"/collections/{name}", body).result

    def replicas(self, name="c", shard=None, node=None):
        info = (node or self.any()).send("GET", f"/collections/{name}/cluster").result
        return [each for each in info["local_shards"] + info["remote_shards"] if shard in (None, each["shard_id"])]

    def leader(self, name="c", shard=0):
        return wait_until(lambda: next((each["peer_id"] for each in self.replicas(name, shard)
                                        if each["is_leader"] and each["peer_id"] in self.nodes), None))

    def wait_for_replicas(self, wanted, name="c", shard=0):
        """Waits until all nodes say that exactly the wanted ones have the shard."""
        def has_arrived(node):
            info = node.send("GET", f"/collections/{name}/cluster").result
            return sorted(wanted) == sorted(each["peer_id"] for each in info["local_shards"] + info["remote_shards"]
                                            if each["shard_id"] == shard) and not info["shard_transfers"]
        wait_until(lambda: all(has_arrived(each) for each in self.nodes.values()))

    def check_agreement(self, name="c"):
        """Waits until all living replicas have applied the same entries, and checks that their data is equal."""
        def agree():
            states = {(each["shard_id"], each["applied_index"], each["points_count"])
                      for each in self.replicas(name) if each["peer_id"] in self.nodes}
            return len(states) == len({each[0] for each in states})

        def are_measured():
            """Nodes compare the hashes of replicas only if these were measured at the same entry."""
            reports = [each for node in self.nodes.values() for each in self.replicas(name, node=node)
                       if each["peer_id"] in self.nodes]
            states = {(each["shard_id"], each[key]) for each in reports for key in ("applied_index", "measured_index")}
            return len(states) == len({each[0] for each in states})

        wait_until(agree)
        wait_until(are_measured)
        assert all(each.send("GET", "/cluster").result["shards"]["diverged"] == 0 for each in self.nodes.values())

    def ids(self, name="c", node=None, headers=None):
        body = {"limit": 1000000, "with_payload": False}
        reply = (node or self.any()).send("POST", f"/collections/{name}/points/scroll", body, headers)
        return {each["id"] for each in reply.result["points"]}


class Client:
    """Keeps a connection to each node."""

    def __init__(self, timeout=30):
        self.connections, self.timeout = {}, timeout

    def send(self, node, method, path, body):
        """Returns the status and the result. The status is None if the connection failed."""
        if node not in self.connections:
            self.connections[node] = http.client.HTTPConnection(node.host, node.port, timeout=self.timeout)
        try:
            self.connections[node].request(method, path, json.dumps(body).encode())
            response = self.connections[node].getresponse()
            reply = json.loads(response.read())
            return response.status, reply.get("result", reply)
        except (OSError, http.client.HTTPException) as error:
            self.connections.pop(node).close()
            return None, str(error)


class Load:
    """Threads that insert new points and read them back through other nodes, until the `with` block ends.

    No request may fail. `numbers` are the nodes to use, which must stay alive."""

    def __init__(self, cluster, numbers, first_id=1000000):
        self.nodes = [cluster[each] for each in numbers]
        self.acknowledged, self.failures, self.slowest = set(), [], 0
        self.ids, self.is_over = itertools.count(first_id), False
        self.threads = [threading.Thread(target=self.run) for _ in range(3)]

    def __enter__(self):
        for each in self.threads:
            each.start()
        return self

    def __exit__(self, failure, *_):
        self.is_over = True
        for each in self.threads:
            each.join()
        print(f"{len(self.acknowledged)} writes, slowest request {self.slowest:.2f} s")
        assert failure or (self.acknowledged and not self.failures), self.failures[:3]

    def timed(self, client, *request):
        started = time.monotonic()
        reply = client.send(random.choice(self.nodes), *request)
        self.slowest = max(self.slowest, time.monotonic() - started)
        return reply

    def run(self):
        client = Client()
        while not self.is_over:
            point = next(self.ids)
            # With `if_version` 0, a second application of the same write would be a conflict.
            body = {"points": [{"id": point, "vector": [1, 2], "if_version": 0}]}
            status, result = self.timed(client, "PUT", "/collections/c/points", body)
            if status == 200:
                self.acknowledged.add(point)
                status, result = self.timed(client, "POST", "/collections/c/points", {"ids": [point]})
            if status != 200 or not result:
                self.failures.append((point, status, result))
            time.sleep(0.005)

    def wait_for_progress(self):
        before = len(self.acknowledged)
        wait_until(lambda: len(self.acknowledged) > before + 10 or self.failures)
