"""Tests sharing, quotas and snapshots in S3.

The variable GRAPE_PROGRAM names the program `grape`.
"""

import contextlib
import email.utils
import hashlib
import json
import os
import random
import resource
import subprocess
import time

import buckets
import pytest
from programs import built
from server_support import Server, wait_until

POINT = {"points": [{"id": 9, "vector": [1, 1]}]}


def grape(folder, verb, *words, **variables):
    return subprocess.run([built("GRAPE_PROGRAM"), verb, folder + "/db", *words], capture_output=True, text=True,
                          env={**os.environ, **variables}, check=False)


def the_command_works_while_the_server_runs(folder):
    upsert = json.dumps({"upsert_points": {"collection_name": "c", **POINT}})
    with Server(folder) as server:
        server.fill()
        assert grape(folder, "count", "c").stdout.split()[0] in ("3", '{"count":3}')
        assert grape(folder, "request", upsert).returncode == 0 and server.count() == 4
    assert "4" in grape(folder, "count", "c").stdout
    with Server(folder, storage__share="false"):
        assert grape(folder, "count", "c").returncode == 6


def a_local_process_needs_the_key_of_the_database(folder):
    with Server(folder, storage__encryption_key="passphrase:right words") as server:
        server.fill()
        assert "3" in grape(folder, "count", "c", GRAPE_KEY="passphrase:right words").stdout
        assert grape(folder, "count", "c", GRAPE_KEY="passphrase:wrong words").returncode != 0
        assert grape(folder, "count", "c").returncode != 0


def responses_have_a_date(folder):
    with Server(folder) as server:
        before = int(time.time())
        date = email.utils.parsedate_to_datetime(server.send("GET", "/healthz").headers["date"])
        assert before - 1 <= date.timestamp() <= time.time()


@pytest.mark.extra
def a_lack_of_space_is_reported_once_and_passes(folder):
    large = {"points": [{"id": 9, "vector": [1, 1], "payload": {"text": "x" * 500_000}}]}
    with Server(folder) as server:
        server.fill()
        usual = resource.prlimit(server.process.pid, resource.RLIMIT_FSIZE, (300_000, resource.RLIM_INFINITY))
        assert {server.send("PUT", "/collections/c/points", large).status for _ in range(9)} == {507}
        assert b"the last write has failed" in server.send("GET", "/health").body
        resource.prlimit(server.process.pid, resource.RLIMIT_FSIZE, usual)
        assert server.send("PUT", "/collections/c/points", large).result
        wait_until(lambda: "writes work again" in server.log())
        assert server.log().count("writes fail") == server.log().count("Insufficient storage") == 1


def a_quota_allows_only_deletions(folder):
    with Server(folder) as server:
        server.fill()
        state = server.send("GET", "/quotas").result
        used = state["usage"]["disk_usage_percent"]
        if not 2 <= used <= 97:
            pytest.skip("the disk is nearly empty or full")
        assert state["config"] == {"enabled": False}
        for wrong in ({"max_disk_usage_percent": 0}, {"enabled": 1}, [], b"{"):
            assert server.send("PUT", "/quotas", wrong).status in (400, 422)
        limits = {"enabled": True, "max_disk_usage_percent": 1, "release_margin_percent": 0}
        assert server.send("PUT", "/quotas", limits).result is True
    with Server(folder) as server:
        assert server.send("GET", "/quotas").result["config"] == limits
        refused = server.send("PUT", "/collections/c/points", POINT)
        assert refused.status == 507 and b"max_disk_usage_percent" in refused.body
        assert server.send("POST", "/collections/c/points/batch", {"operations": [{"upsert": POINT}]}).status == 507
        assert server.send("POST", "/collections/c/points/batch", {"operations": [{"delete": {"points": [1]}}]}).result
        assert server.metric('quota_exceeded{resource="disk"}') == 1 and server.count() == 2
        assert server.send("PUT", "/quotas", {**limits, "max_disk_usage_percent": 100}).result
        assert server.send("PUT", "/collections/c/points", POINT).result and server.count() == 3
        assert server.send("GET", "/telemetry").result["quota"]["exceeded"] == {"disk_usage": False}


@contextlib.contextmanager
def minio(parent):
    """Starts a store with the bucket `backups`, and yields the settings of a server for it."""
    if not buckets.MINIO.exists():
        pytest.skip("MinIO is installed only with micromamba")
    with buckets.minio(parent) as port:
        values = {"bucket": buckets.BUCKET, "endpoint_url": f"http://127.0.0.1:{port}",
                  "access_key": buckets.ACCESS_KEY, "secret_key": buckets.SECRET_KEY}
        yield {"storage__snapshots_config__snapshots_storage": "s3",
               **{f"storage__snapshots_config__s3_config__{name}": value for name, value in values.items()}}


@pytest.mark.extra
def snapshots_go_to_a_bucket(folder):
    text = random.Random(44).randbytes(1 << 20).hex()
    os.mkdir(folder + "/other")
    with minio(folder) as settings:
        with Server(folder, **settings) as server:
            server.fill()
            for i in range(10, 22):  # several parts of 16 MiB
                point = {"id": i, "vector": [1, 1], "payload": {"text": text}}
                assert server.send("PUT", "/collections/c/points", {"points": [point]}).result
            made, full = (server.send("POST", path).result for path in ("/collections/c/snapshots", "/snapshots"))
            assert made["size"] > 16 << 20 and os.listdir(folder + "/db-snapshots") == []
        path = "/collections/c/snapshots/" + made["name"]
        with Server(folder + "/other", **settings) as server:
            assert server.send("GET", "/collections/c/snapshots").result == [made]
            assert server.send("GET", "/snapshots").result == [full]
            assert hashlib.sha256(server.send("GET", path).body).hexdigest() == made["checksum"]
            recovery = {"location": "file:///" + made["name"], "checksum": made["checksum"]}
            assert server.send("PUT", "/collections/c/snapshots/recover", recovery).result and server.count() == 15
            assert server.send("DELETE", path).result and server.send("GET", path).status == 404
            assert server.send("GET", "/collections/c/snapshots").result == []
        for name, cause in (("secret_key", b"SignatureDoesNotMatch"), ("bucket", b"NoSuchBucket")):
            with Server(folder, **{**settings, f"storage__snapshots_config__s3_config__{name}": "wrong"}) as server:
                assert cause in server.send("POST", "/snapshots").body
