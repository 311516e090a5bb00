"""Starts MinIO or SeaweedFS, two stores with the API of S3."""

import contextlib
import http.client
import json
import os
import socket
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

MINIO = Path(os.environ.get("GRAPE_BUILD", Path(__file__).resolve().parents[2] / "build"), "minio", "bin", "minio")
BUCKET, ACCESS_KEY, SECRET_KEY = "backups", "grape", "a secret/+key"


def is_ready(port: int) -> bool:
    with contextlib.suppress(OSError), contextlib.closing(http.client.HTTPConnection("127.0.0.1", port)) as client:
        client.request("GET", "/minio/health/cluster")
        return client.getresponse().status == 200
    return False


@contextlib.contextmanager
def minio(parent: str) -> Iterator[int]:
    """Yields the port of a store with BUCKET, whose files are in a subfolder of `parent`."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    os.makedirs(f"{parent}/minio/{BUCKET}", exist_ok=True)
    variables = {"MINIO_ROOT_USER": ACCESS_KEY, "MINIO_ROOT_PASSWORD": SECRET_KEY, "MINIO_UPDATE": "off",
                 "MINIO_BROWSER": "off", "MINIO_CI_CD": "1", "MINIO_DOMAIN": "localhost", "HOME": parent}
    with subprocess.Popen([str(MINIO), "server", "--quiet", "--address", f"127.0.0.1:{port}", parent + "/minio"],
                          env=variables) as process:
        try:
            end = time.monotonic() + 120
            while not is_ready(port):
                assert process.poll() is None and time.monotonic() < end, "MinIO does not start"
                time.sleep(0.05)
            yield port
        finally:
            process.kill()


def has_made_bucket(port: int) -> bool:
    """Asks the filer of SeaweedFS, which has the buckets as folders."""
    with contextlib.suppress(OSError), contextlib.closing(http.client.HTTPConnection("127.0.0.1", port)) as client:
        client.request("PUT", f"/buckets/{BUCKET}/first", b"1")
        return client.getresponse().status == 201
    return False


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@contextlib.contextmanager
def seaweedfs(parent: str) -> Iterator[int]:
    """Yields the port of a store with BUCKET, whose files are in `parent`."""
    with contextlib.ExitStack() as probes:
        ports = {f"{server}.port{kind}": probes.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
                 for server in ("master", "volume", "filer", "s3") for kind in ("", ".grpc")}
    user = {"name": ACCESS_KEY, "credentials": [{"accessKey": ACCESS_KEY, "secretKey": SECRET_KEY}],
            "actions": ["Admin", "Read", "List", "Write"]}
    Path(parent, "users.json").write_text(json.dumps({"identities": [user]}))
    options = ports | {"dir": parent, "ip": "127.0.0.1", "master.telemetry": "false", "master.peers": "none",
                       "master.volumeSizeLimitMB": 1000, "volume.max": 100, "volume.minFreeSpace": "100MiB",
                       "filer.localSocket": "filer.sock", "s3": "true", "s3.config": "users.json",
                       "s3.domainName": "localhost", "s3.localSocket": "s3.sock", "s3.port.iceberg": 0}
    command = [str(MINIO.with_name("weed")), "server", *(f"-{name}={value}" for name, value in options.items())]
    with subprocess.Popen(command, cwd=parent, env={"HOME": parent, "TMPDIR": parent},
                          stderr=subprocess.DEVNULL) as process:
        try:
            end = time.monotonic() + 120
            while not (is_listening(ports["s3.port"]) and has_made_bucket(ports["filer.port"])):
                assert process.poll() is None and time.monotonic() < end, "SeaweedFS does not start"
                time.sleep(0.1)
            yield ports["s3.port"]
        finally:
            process.kill()
