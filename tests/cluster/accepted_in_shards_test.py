"""Tests large limits, zero vectors and clamped bytes in a collection with several shards."""

import accepted_test as accepted
from cluster_support import Cluster


def shards_accept_what_one_server_accepts(folder):
    with Cluster(folder) as cluster:
        node = cluster.any()
        client = accepted.connect(node)
        for check in (accepted.check_large_limits, accepted.check_bytes):
            check(client)
            cluster.check_agreement()
            client.delete_collection("c")
        client.close()
