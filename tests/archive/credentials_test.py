"""Tests where the settings and credentials for S3 come from, with stand-ins on loopback."""

import json
import os
from pathlib import Path

import grapedb
import pytest
from archive_support import Listener, Reply, refusal

END = "2100-01-01T00:00:00Z"


def issued(name):
    return Reply(200, [], f"<R><AccessKeyId>{name}</AccessKeyId><SecretAccessKey>s</SecretAccessKey>"
                          f"<SessionToken>t</SessionToken><Expiration>{END}</Expiration></R>".encode())


def key_of(request):
    return request.headers["authorization"].partition("Credential=")[2].partition("/")[0]


@pytest.fixture
def bucket(without_settings):
    with Listener(lambda _: refusal(403, "AccessDenied")) as listener:
        os.environ["AWS_ENDPOINT_URL"] = listener.url
        yield listener


def refusal_of_opening():
    with pytest.raises(grapedb.Error) as caught:
        grapedb.open("s3://bucket/a")
    return str(caught.value)


def test_an_error_says_that_a_request_was_not_signed(bucket):
    assert "was not signed" in refusal_of_opening()
    Path("aws-keys").write_text("[default]\n  AWS_ACCESS_KEY_ID=upper\n  Aws_Secret_Access_Key: s\n")
    assert "was not signed" not in refusal_of_opening() and key_of(bucket.requests[-1]) == "upper"


def test_the_section_services_names_the_store(bucket):
    del os.environ["AWS_ENDPOINT_URL"]
    Path("aws-config").write_text(
        "[default]\nendpoint_url = http://127.0.0.1:1\nservices = own\n[services own]\n"
        f"s3 =\n  endpoint_url = {bucket.url}\nsqs =\n  endpoint_url = http://127.0.0.1:1\n")
    assert "AccessDenied" in refusal_of_opening()


@pytest.mark.parametrize("profiles", [
    "[default]\nrole_arn = last\nsource_profile = default\naws_access_key_id = base\naws_secret_access_key = s",
    "[default]\nrole_arn = last\nsource_profile = b\n[profile b]\nrole_arn = base\nsource_profile = c\n"
    "[profile c]\naws_access_key_id = first\naws_secret_access_key = s"], ids=["own keys", "chain"])
def test_a_role_is_assumed_also_after_a_passing_failure(bucket, profiles):
    def issue(request):
        assert request.body.startswith(b"Action=AssumeRole&") and "/sts/" in request.headers["authorization"]
        role = request.body.decode().partition("RoleArn=")[2].partition("&")[0]
        return refusal(503, "ServiceUnavailable") if len(service.requests) == 1 else issued(role)

    Path("aws-config").write_text(profiles)
    with Listener(issue) as service:
        os.environ["AWS_ENDPOINT_URL_STS"] = service.url
        refusal_of_opening()
    assert key_of(service.requests[-1]) == "base" and key_of(bucket.requests[-1]) == "last"


def test_a_role_without_a_source_is_refused(bucket):
    Path("aws-config").write_text("[default]\nrole_arn = r\nsource_profile = default\n")
    assert "needs a source_profile" in refusal_of_opening() and not bucket.requests


def test_a_container_gets_its_credentials_only_from_its_address(bucket):
    keys = {"AccessKeyId": "pod", "SecretAccessKey": "s", "Token": "t", "Expiration": END}
    Path("token").write_text("secret\n")
    with Listener(lambda _: Reply(200, [], json.dumps(keys).encode())) as agent:
        os.environ.update(AWS_CONTAINER_CREDENTIALS_FULL_URI=agent.url + "/v1/credentials",
                          AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE="token")
        refusal_of_opening()
        (asked,), (request,) = agent.requests, bucket.requests
        assert (asked.path, asked.headers["authorization"]) == ("/v1/credentials", "secret")
        assert (key_of(request), request.headers["x-amz-security-token"]) == ("pod", "t")
        agent.answer = lambda _: Reply(302, [("location", bucket.url)], b"")
        assert "status 302" in refusal_of_opening() and len(bucket.requests) == 1
