"""Tests that a protection that the settings ask for is there, or the start fails."""

import os
import random
import re
import socket
import subprocess
from collections.abc import Iterator

from operations_test import run, write
from programs import built
from server_support import Server

S3 = "storage.snapshots_config.s3_config."
SNAPSHOTS_IN_S3 = "storage.snapshots_config.snapshots_storage=s3"
PROTECTIONS = ["service.api_key", "service.alt_api_key", "service.read_only_api_key", "service.jwt_rbac",
               "service.enable_tls", "service.verify_https_client_certificate", "storage.encryption_key",
               "storage.archive", "storage.snapshots_config.snapshots_storage", "cluster.token", "cluster.enabled",
               "audit.enabled"]
DETAILS = ["tls.cert", "tls.key", "tls.ca_cert", S3 + "bucket", S3 + "secret_key", "audit.dir"]
# The names are those of Qdrant's settings, with some that a later version could add.
FOR_QDRANT = """
telemetry_disabled: true
per_collection_metrics_enabled: true
logger: {on_disk: {enabled: true, log_file: a.log}}
storage:
  temp_path: null
  on_disk_payload: true
  node_type: Normal
  shard_transfer_method: stream_records
  wal: {wal_capacity_mb: 8, wal_segments_ahead: 1}
  collection: {vectors: {on_disk: null}, quantization: null, strict_mode: {enabled: true, search_allow_exact: false}}
  snapshots_config: {snapshots_storage: local, s3_config: {bucket: "", access_key: ""}}
  default_tokenizer: word
service: {enable_tls: false, hide_jwt_dashboard: true, http_client_disconnect_timeout_sec: 5, enable_metrics: true}
cluster: {enabled: false, resharding_enabled: true, p2p: {enable_tls: false}, consensus: {tick_period_ms: 50}}
tls: {cert: a.pem, key: a.key, ca_cert: null, cert_ttl: null}
audit: {enabled: true, rotation: daily, trust_forwarded_headers: false}
inference: {address: "https://example.org", token: a}
gpu: {indexing: true, devices: [0, 1]}
"""


def refusal(*words: str, stdin: str = "", **variables: str) -> str:
    text: str = run("--print-config", *words, code=2, stdin=stdin, **variables)
    assert "s3cret" not in text
    return text


def refusal_of_file(text: str) -> str:
    return refusal("--config", "/dev/stdin", stdin=text)


def sets(*settings: str) -> list[str]:
    return [f"--set={each}" for each in settings]


def as_yaml(key: str, value: str) -> str:
    return "".join(f"\n{'  ' * depth}{part}:" for depth, part in enumerate(key.split("."))) + f" {value}\n"


def typos_of(key: str, rng: random.Random) -> Iterator[str]:
    """Yields the key with a missing, a doubled and a swapped letter."""
    places = [each.start() for each in re.finditer(r"([a-z])(?=(?!\1)[a-z])", key)]
    missing, doubled, swapped = (rng.choice(places) for _ in range(3))
    yield key[:missing] + key[missing + 1:]
    yield key[:doubled + 1] + key[doubled:]
    yield key[:swapped] + key[swapped + 1] + key[swapped] + key[swapped + 2:]


def test_misspelt_and_misplaced_protections_are_refused() -> None:
    rng = random.Random(os.environ["GRAPE_SEED"])
    for key in PROTECTIONS + DETAILS:
        typos = list(typos_of(key, rng))
        for wrong in {*typos, key.title(), key.replace("_", "-"), key.replace(".", "_"), "grape." + key} - {key}:
            text = refusal_of_file(as_yaml(wrong, "s3cret"))
            assert f"{wrong}: unknown setting" in text and (wrong.startswith("grape") or "did you mean" in text)
        name = key.rpartition(".")[2]
        if name not in ("enabled", "dir"):
            for wrong in (name, "logger." + name):
                assert "unknown setting" in refusal_of_file(as_yaml(wrong, "s3cret"))
        whole, typo = (each.replace(".", "__").upper() for each in (key, rng.choice(typos)))
        for wrong in (f"QDRANT__{typo}", f"GRAPE__{typo}", f"GRAPE_{whole}", f"QDRANT_{whole.replace('__', '_')}",
                      f"qdrant__{whole.lower()}", f"GRAEP__{whole}"):
            assert re.search(f"{wrong}: .*did you mean", refusal(**{wrong: "s3cret"}))
    assert "did you mean service.api_key?" in refusal_of_file("storage: {api_kye: s3cret}")
    for text in ("tls: true", "tls: {enabled: true}", "service: {ssl: true}", "storage: {backup: 's3://b'}",
                 "storage: {cipher: 'passphrase:s3cret'}", "service: {api_key_file: a}", "service:\n  api_kye:s3cret",
                 "storage: {encrypt: true}", "auth: {password: s3cret}", "service: {api_kye: }",
                 "servce: api_key:s3cret"):
        refusal_of_file(text)


def test_similar_variables_are_refused_only_while_the_protection_is_missing() -> None:
    for name in ("GRAPE_API_KEY", "GRAPE_ENCRYPTION_KEY", "GRAPE_KYE", "GRAPE_PASSPHRASE", "GRAPE_ARCHIV"):
        assert name in refusal(**{name: "s3cret"})
    assert "GRAPE__SERVICE__API_KEY" in refusal("--host=192.0.2.1", QDRANT_API_KEY="s3cret")
    run("--print-config", GRAPE_API_KEY="a", GRAPE__SERVICE__API_KEY="a")
    run("--print-config", *sets("service.read_only_api_key=${GRAPE_API_KEY}"), GRAPE_API_KEY="a")
    run("--print-config", QDRANT_API_KEY="a", GRAPH_API_KEY="a", GRAPE_NEW_KEY="a", GRAPE_SERVICE_HOST="192.0.2.1",
        GRAPE_ARCHIVE_PORT="1", AWS_SECRET_ACCESS_KEY="a")


def test_the_command_creates_no_database_without_the_key_of_another_variable(folder: str) -> None:
    done = subprocess.run([built("GRAPE_PROGRAM"), "create", folder + "/db", "c", "--dim", "2"], check=False,
                          env=os.environ | {"GRAPE_ENCRYPTION_KEY": "passphrase:a"}, capture_output=True)
    assert done.returncode != 0 and b"GRAPE_KEY" in done.stderr and not os.listdir(folder)


def test_empty_repeated_and_invalid_values_are_refused(folder: str) -> None:
    for key in PROTECTIONS:
        assert f"{key}: is empty" in refusal_of_file(as_yaml(key, ""))
        assert f"{key}: is empty" in refusal(*sets(key + "="))
    assert "is empty" in refusal(GRAPE_ARCHIVE="")
    assert "is set twice" in refusal_of_file("service: {enable_tls: true}\nservice.enable_tls: false")
    file = write(folder + "/a.yaml", "service: {api_key: s3cret}\nservice: {http_port: 1}")
    assert "# api_key: set" in run("--print-config", "--config", file)
    assert "one file" in refusal("--config", file, "--config", os.devnull)
    for text in ("tls: {cert_ttl: x}", "cluster: {enabled: x}", "storage: {quotas: {enabled: x}}"):
        assert "'x' is not" in refusal_of_file(text)


def test_half_a_protection_is_refused(folder: str) -> None:
    for key in (*DETAILS, "storage.alt_encryption_key", "cluster.alt_token"):
        assert f"{key}: has no effect without" in refusal(*sets(key + "=s3cret"))
    with Server(folder, service__read_only_api_key="reader") as server:
        assert server.send("GET", "/collections").status == 401
        assert server.send("DELETE", "/collections/c", headers={"api-key": "reader"}).status == 403


def test_the_other_settings_of_qdrant_are_accepted(folder: str) -> None:
    with Server(folder, "--config", write(folder + "/a.yaml", FOR_QDRANT)) as server:
        assert "storage.on_disk_payload" in [each["key"] for each in server.events("unknown setting ignored")]


def test_snapshots_for_a_bucket_never_stay_on_the_disk(folder: str) -> None:
    for name in [each for each in os.environ if each.startswith("AWS_")]:
        del os.environ[name]
    os.environ.update(HOME=folder, AWS_MAX_ATTEMPTS="1")
    bucket = sets(SNAPSHOTS_IN_S3, S3 + "bucket=b")
    assert "bucket: is required" in refusal(*sets(SNAPSHOTS_IN_S3))
    assert "needs access_key" in refusal(*bucket)
    assert "needs access_key" in refusal(*bucket, *sets(S3 + "secret_key=s3cret"))
    assert "needs access_key" in refusal(*bucket, AWS_ACCESS_KEY_ID="a", AWS_SECRET_ACCESS_KEY="${SECRET}")
    os.mkdir(folder + "/.aws")
    write(folder + "/.aws/credentials", "[default]\naws_access_key_id = a\naws_secret_access_key = b\n")
    assert "endpoint: must be" in refusal(*bucket, *sets(S3 + "endpoint_url=ftp://localhost"))
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))  # it does not listen
        with Server(folder, *bucket, *sets(f"{S3}endpoint_url=127.0.0.1:{refusing.getsockname()[1]}")) as server:
            assert server.send("POST", "/snapshots").status >= 500 and not os.listdir(folder + "/db-snapshots")


def test_printed_addresses_have_no_password() -> None:
    for key in ("embedder.url", "tracing.endpoint", "storage.archive", "storage.storage_path"):
        for url in ("https://user:s3cret@example.org", "https://example.org/?key=s3cret"):
            assert "s3cret" not in run("--print-config", *sets(f"{key}={url}"))
    assert '"https://example.org/v1"' in run("--print-config", *sets("embedder.url=https://example.org/v1"))
