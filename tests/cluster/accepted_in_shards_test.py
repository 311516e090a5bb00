#!/usr/bin/env python3
"""Tests large limits, zero vectors and clamped bytes in a collection with several shards."""

import importlib
import sys

from cluster_support import Cluster
from server_support import run_cases

# Its folder is in the path only after cluster_support has been imported.
accepted = importlib.import_module("accepted_test")


def shards_accept_what_one_server_accepts(folder):
    with Cluster(folder) as cluster:
        node = cluster.any()
        client = accepted.connect(node)
        for check in (accepted.check_large_limits, accepted.check_bytes):
            check(client)
            cluster.check_agreement()
            client.delete_collection("c")
        client.close()


if __name__ == "__main__":
    run_cases(sys.modules[__name__])
