"""Starts MinIO, a store with the API of S3."""

import contextlib
import http.client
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
