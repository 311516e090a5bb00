"""Tests the client of S3 against MinIO and SeaweedFS."""

import os
import threading
from pathlib import Path

import buckets
import grapedb
import pytest
from archive_support import Listener, Reply, add, commit_of, content, grape, refusal
from server_support import wait_until

pytestmark = pytest.mark.parametrize("store_port", ["minio", "seaweedfs"], indirect=True)


def round_trip(address, count=100, dim=8):
    with grapedb.open("db", archive=address) as db:
        add(db, 0, count, dim)
        db.flush()
        with grapedb.open(address) as reader:
            assert content(reader) == content(db)


def test_large_files_go_in_parts_with_checksums(store):
    round_trip(store.address + "/a b+ü", 10_000, 512)
    assert "no problems" in grape("archive", "verify", store.address + "/a b+ü")
    assert any("partNumber=2" in request.path for request in store.requests)
    assert all("x-amz-checksum-crc32c" in request.headers for request in store.requests if request.method == "PUT")


def test_the_bucket_can_be_part_of_the_host(store):
    endpoint = store.url.replace("127.0.0.1", "localhost")
    os.environ["http_proxy"] = "http://127.0.0.1:1"
    round_trip(f"{store.address}?endpoint={endpoint}&addressing=virtual&checksum=md5")
    assert all(request.headers["host"].startswith("backups.localhost:") for request in store.requests)


def test_keys_come_from_a_profile_and_are_read_again(store):
    def write_keys(secret):
        Path("aws-keys").write_text(f"[work]\naws_access_key_id = {buckets.ACCESS_KEY}\naws_secret_access_key={secret}")

    Path("aws-config").write_text(f"[profile work]\nendpoint_url = {os.environ.pop('AWS_ENDPOINT_URL')}\n")
    del os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"]
    os.environ["AWS_PROFILE"] = "work"
    address = f"{store.address}?endpoint={store.url}"
    write_keys(buckets.SECRET_KEY)
    round_trip(address)
    write_keys("outdated")
    with pytest.raises(grapedb.Error, match="SignatureDoesNotMatch"):
        grapedb.open("new", archive=address)
    with grapedb.open("db", archive=address) as db:
        wait_until(lambda: "SignatureDoesNotMatch" in db.health()["checks"]["archive"]["message"])
        write_keys(buckets.SECRET_KEY)
        wait_until(lambda: db.health()["checks"]["archive"]["level"] == "healthy")


def test_a_token_is_exchanged_for_temporary_keys(store):
    def issue(request):
        assert b"WebIdentityToken=a%2Btoken" in request.body and b"RoleArn=role" in request.body
        return Reply(200, [], b"<R><AccessKeyId>temporary</AccessKeyId><SecretAccessKey>s</SecretAccessKey>"
                              b"<SessionToken>t&amp;1</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration></R>")

    Path("token").write_text("a+token\n")
    del os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"]
    with Listener(issue) as service:
        os.environ.update(AWS_WEB_IDENTITY_TOKEN_FILE="token", AWS_ROLE_ARN="role", AWS_ENDPOINT_URL_STS=service.url)
        store.answer = lambda request: refusal(404, "NoSuchKey")
        with pytest.raises(grapedb.NotFoundError):
            grapedb.open(store.address)
    (request,) = store.requests
    assert request.headers["x-amz-security-token"] == "t&1"
    assert "Credential=temporary/" in request.headers["authorization"]


@pytest.mark.parametrize("failure", [None, refusal(503, "SlowDown"), refusal(400, "RequestTimeout")])
def test_passing_failures_are_retried_and_others_are_not(store, failure):
    round_trip(store.address)
    store.requests.clear()
    store.answer = lambda request: failure if len(store.requests) <= 2 else store.forward(request)
    with grapedb.open(store.address) as db:
        assert db.collection("c").count() == 100
    store.requests.clear()
    store.answer = lambda request: refusal(403, "AccessDenied")
    with pytest.raises(grapedb.Error, match="403 AccessDenied"):
        grapedb.open(store.address)
    assert len(store.requests) == 1


def test_a_store_that_ignores_conditions_is_refused(store):
    def ignore(request):
        reply = store.forward(request)
        return Reply(200, [("etag", '"1"')], b"") if reply.status == 412 else reply

    store.answer = ignore
    with pytest.raises(grapedb.Error, match="lacks conditional writes"):
        grapedb.open("db", archive=store.address)


def test_a_store_that_hangs_never_blocks_writes(store):
    is_back = threading.Event()
    with grapedb.open("db", archive=store.address + "?interval=10ms") as db:
        add(db, 0, 10)
        db.flush()
        commit = commit_of(db)
        store.answer = lambda request: is_back.wait() and store.forward(request)
        for step in range(10):
            add(db, step * 1000, 2000)
        db.optimize()
        wait_until(lambda: db.health()["archive"]["lag_ms"] > 100)
        assert commit_of(db) == commit
        is_back.set()
        db.flush()
        with grapedb.open(store.address) as reader:
            assert content(reader) == content(db)


def test_a_store_that_refuses_quoted_tags_works(store):
    def like_ceph(request):
        if request.headers.get("if-match", "").startswith('"'):
            return refusal(412, "PreconditionFailed")
        return store.forward(request)

    store.answer = like_ceph
    round_trip(store.address)


@pytest.mark.parametrize(("status", "needs_condition", "cause"), [
    (403, False, "status 403"), (501, False, "lacks conditional writes"), (412, True, "was changed meanwhile")])
def test_an_address_that_has_never_worked_never_opens(store, status, needs_condition, cause):
    def refuse(request):
        is_refused = request.method == "PUT" and (not needs_condition or "if-match" in request.headers)
        return refusal(status, "Refused") if is_refused else store.forward(request)

    store.answer = refuse
    grapedb.open("archived", archive="folder").close()
    for name in ("db", "archived") * 2:
        with pytest.raises(grapedb.Error, match=cause):
            grapedb.open(name, archive=f"{store.address}/{name}")
    with grapedb.open("archived") as db:
        assert db.health()["archive"]["address"].endswith("/folder")


def test_refused_deletions_have_pauses_and_show_in_health(store):
    def deletions():
        return [request.path for request in store.requests if request.method == "DELETE"]

    store.answer = lambda request: refusal(403, "Locked") if request.method == "DELETE" else store.forward(request)
    with grapedb.open("db", archive=store.address + "?keep=100ms&interval=10ms") as db:
        add(db, 0, 5)
        db.flush()
        add(db, 5, 5)
        wait_until(lambda: "cannot delete old moments" in db.health()["checks"]["archive"]["message"])
        for first in range(10, 30):
            add(db, first, 1)
            db.flush()
        assert deletions().count(deletions()[0]) < 15
        store.answer = store.forward
        wait_until(lambda: db.health()["level"] == "healthy")


def test_an_object_that_cannot_be_read_shows_in_health(store):
    round_trip(store.address, 5000, 64)
    store.answer = lambda request: (refusal(403, "InvalidObjectState") if request.path.endswith(".vec")
                                    else store.forward(request))
    del os.environ["AWS_ENDPOINT_URL"]  # the database remembers it
    with grapedb.open("db") as db:
        db.flush()
        assert "InvalidObjectState" in db.health()["checks"]["archive"]["message"]
