"""Lets the cases import the package from the build folder, and hides the user's settings of S3 from them."""

import os
import sys
import tempfile

import buckets
import pytest
from programs import built

sys.path.insert(0, os.path.dirname(built("GRAPE_PACKAGE")))


@pytest.fixture(autouse=True)
def without_settings(folder, monkeypatch):
    monkeypatch.chdir(folder)
    for name in list(os.environ):
        if name.startswith(("AWS_", "GRAPE_ARCHIVE", "GRAPE_KEY")) or name.lower().endswith("_proxy"):
            del os.environ[name]
    os.environ.update(AWS_CONFIG_FILE=folder + "/aws-config", AWS_SHARED_CREDENTIALS_FILE=folder + "/aws-keys",
                      AWS_ENDPOINT_URL="http://127.0.0.1:1", PYTHONPATH=os.pathsep.join(sys.path))


@pytest.fixture(scope="session")
def store_port(request):
    """GRAPE_STORE chooses the store of the cases that do not."""
    if not buckets.MINIO.exists():
        pytest.skip("MinIO is installed only with micromamba")
    start = getattr(buckets, getattr(request, "param", os.environ.get("GRAPE_STORE", "minio")))
    with tempfile.TemporaryDirectory(prefix="grape-") as parent, start(parent) as port:
        yield port


@pytest.fixture
def store(store_port, without_settings):
    """A new folder of a bucket, behind a proxy. The variables name its endpoint and its keys."""
    from archive_support import Proxy
    with Proxy(store_port) as proxy:
        os.environ.update(AWS_ENDPOINT_URL=proxy.url, AWS_ACCESS_KEY_ID=buckets.ACCESS_KEY,
                          AWS_SECRET_ACCESS_KEY=buckets.SECRET_KEY)
        yield proxy
