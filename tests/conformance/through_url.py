#!/usr/bin/env python3
"""Runs a runner of the cases with a handle that has a URL, instead of a database in memory.

usage: through_url.py GRAPE_SERVER server|cluster COMMAND...

The runner opens GRAPE_TEST_URL at the beginning of each case. A relay sees that, and empties the server first.
With `cluster`, each call goes to the next of three nodes.
"""

import contextlib
import itertools
import os
import subprocess
import sys
import tempfile

TESTS = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path += [os.path.join(TESTS, "server"), os.path.join(TESTS, "cluster")]
from cluster_support import Cluster
from server_support import Server
from url_support import Relay, call, numbers, result


class Site:
    def __init__(self, is_cluster, stack):
        self.is_cluster, self.stack = is_cluster, stack
        self.start()

    def start(self):
        folder = self.stack.enter_context(tempfile.TemporaryDirectory())
        if self.is_cluster:
            nodes = self.stack.enter_context(Cluster(folder)).nodes.values()
        else:
            nodes = [self.stack.enter_context(Server(folder))]
        self.nodes, self.remembers = itertools.cycle(nodes), False

    def empty(self):
        if self.remembers:
            self.stack.close()
            self.start()
        node = next(self.nodes)
        for each in result(call(node, {"get_collections": {}}))["collections"]:
            result(call(node, {"delete_collection": {"collection_name": each["name"]}}))

    def answer(self, path, body, forward):
        if path.endswith("/hello") and body[24:32] == numbers(1):  # the first call of a handle
            self.empty()
        # A cluster keeps the keys of other writes in the shards.
        outlives_collection = not self.is_cluster or path.endswith(("_collection", "_aliases"))
        has_key = b'"idempotency_key":"' in body.replace(b" ", b"")
        self.remembers |= (outlives_collection and has_key) or path.endswith("/pause_background")
        return forward(next(self.nodes))


def main():
    os.environ["GRAPE_SERVER"], kind, *command = os.path.abspath(sys.argv[1]), *sys.argv[2:]
    with contextlib.ExitStack() as stack, Relay(Site(kind == "cluster", stack).answer) as relay:
        return subprocess.run(command, env={**os.environ, "GRAPE_TEST_URL": relay.url, "GRAPE_TEST_SITE": kind},
                              check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
