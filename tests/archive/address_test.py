"""Tests addresses of archives that lack a part."""

import os
import pathlib
import unittest

import grapedb
import pytest
from archive_support import Listener, refusal


def test_an_endpoint_without_a_scheme_has_plain_http_only_on_loopback() -> None:
    with Listener(lambda _: refusal(403, "AccessDenied")) as listener:
        own = listener.url.removeprefix("http://")
        os.environ.update(http_proxy=listener.url, https_proxy=listener.url, AWS_MAX_ATTEMPTS="1")
        # The proxy refuses CONNECT, so it records only requests in plain HTTP.
        for host in ("store.invalid:9000", "localhost.invalid", "127.0.0.1.invalid"):
            for address in (f"s3://bucket/a?endpoint={host}", "s3://bucket/a"):
                os.environ["AWS_ENDPOINT_URL"] = host
                with pytest.raises(grapedb.Error):
                    grapedb.open(address)
        assert not listener.requests
        with unittest.TestCase().assertLogs("grapedb") as log, pytest.raises(grapedb.Error, match="AccessDenied"):
            grapedb.open("db", archive=f"s3://bucket/a?endpoint={own}")
        assert f"http://{own}" in "".join(log.output)


def test_a_damaged_address_of_a_bucket_is_no_folder() -> None:
    for address in (pathlib.Path("s3://bucket/a"), "s3:bucket", "S3:/bucket", "gs:/bucket"):
        with pytest.raises(grapedb.InvalidError, match="s3://BUCKET"):
            grapedb.open("db", archive=address)
    assert set(os.listdir()) <= {"db"}
