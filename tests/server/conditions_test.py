"""Tests the claim `value_exists` in a cluster, where its collection can be unavailable."""

import os
import sys

from access_test import KEYS, token
from server_support import ROOT, wait_until

sys.path.append(os.path.join(ROOT, "tests", "cluster"))
from cluster_support import Cluster


def a_token_that_cannot_be_checked_is_not_called_invalid(folder):
    def status(collection):
        headers = token({"value_exists": {"collection": collection, "matches": [{"key": "n", "value": 1}]}})
        return cluster[1].send("GET", "/collections", None, headers).status

    with Cluster(folder, 2, **KEYS, storage__performance__search_timeout_sec=2) as cluster:
        cluster[1].fill("users")
        wait_until(lambda: status("users") == 200 and status("missing") == 401)
        cluster.kill(2)
        wait_until(lambda: status("users") != 200)
        assert status("users") == 503
        cluster.kill(1)
