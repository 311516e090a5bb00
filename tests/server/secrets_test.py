"""Tests that the name of a variable never becomes a secret, and that names cannot forge logs."""

import json
import os
import secrets
import signal
import subprocess
from pathlib import Path
from urllib.parse import quote

from operations_test import run, write
from programs import built
from server_support import Server, wait_until

SECRETS = ("service.api_key", "service.alt_api_key", "service.read_only_api_key", "cluster.token", "embedder.api_key",
           "storage.encryption_key", "storage.snapshots_config.s3_config.secret_key", "storage.archive")
UNSAFE = "\x80\x85\x9b\u061c\u200e\u200f\u2028\u2029\u202a\u202e\u2066\u2069"


def grape(*words, **variables):
    return subprocess.run([built("GRAPE_PROGRAM"), *words], check=False, text=True, capture_output=True,
                          env=os.environ | variables)


def a_variable_without_a_value_is_refused_in_any_source(folder):
    for name in SECRETS:
        value, variable = "${NO_KEY}", name.replace(".", "__").upper()
        file = write(folder + "/a.yaml", f"{name}: {value}\n")
        for words, environment in [(["--config", file], {}), (["--set", f"{name}={value}"], {"NO_KEY": ""}),
                                   ([], {"QDRANT__" + variable: value, "NO_KEY": "$OTHER_KEY"})]:
            text = run("--print-config", *words, code=2, **environment)
            assert f"{name}: looks like a variable" in text and "GRAPE__" + variable in text
    run("--print-config", "--config", write(file, "service: {api_key: $NO_KEY}"), GRAPE__SERVICE__API_KEY="s3cret")


def variables_are_refused_but_passwords_are_not(folder):
    def printed(value, code):
        path = write(folder + "/a.yaml", f"service:\n  api_key: {value}\n")
        return run("--print-config", "--config", path, code=code)

    for value in ("$KEY", "$api_key", "$apiKey", "${apiKey}", "a-${KEY:-s3cret}", "$${KEY}", "$(cat my.key)",
                  "a-$(KEY)", "'`cat my.key`'", "'{{ key }}'", "a{{ key }}", "${{ secrets.KEY }}", "'%KEY%'",
                  "'\"$KEY\"'", "|\n    $KEY", "!env KEY",
                  "$env:KEY", "<your-api-key>", "'{KEY}'", "a-$API_KEY", "$K8S_KEY_2"):
        assert "s3cret" not in printed(value, 2), value
    for value in ("pa$$word", "$2b$12$aBc", "$xK9mQ2", "$a8f3c2d9", "a${9}b", "a${b", "$", "'%'", "'%aB%'", "!!str 123",
                  "'!a b'", "a$bc", "<xK9mQ2>"):
        assert "# api_key: set" in printed(value, 0), value


def a_variable_with_a_value_is_expanded(folder):
    os.environ.update(KEY=secrets.token_hex(), PASSPHRASE=secrets.token_hex())
    text = "service: {api_key: $KEY}\nstorage: {encryption_key: 'passphrase:${PASSPHRASE}'}"
    for _ in range(2):
        with Server(folder, "--config", write(folder + "/a.yaml", text)) as server:
            write(folder + "/a.yaml", "service: {api_key: '${NO_KEY}'}")
            server.process.send_signal(signal.SIGHUP)
            wait_until(lambda: server.events("not reloaded"))
            for key, status in (("$KEY", 401), ("${NO_KEY}", 401), (os.environ["KEY"], 200)):
                assert server.send("GET", "/collections", headers={"api-key": key}).status == status
    assert grape("verify", folder + "/db", GRAPE_KEY="passphrase:" + os.environ["PASSPHRASE"]).returncode == 0


def the_library_takes_no_variable_as_a_new_passphrase(folder):
    key, database, real = "passphrase:${KEY}", folder + "/db", "passphrase:pa$$word"
    assert "looks like a variable" in grape("create", database, "c", "--dim", "2", GRAPE_KEY=key).stderr
    assert not os.listdir(folder)
    assert grape("create", database, "c", "--dim", "2", GRAPE_KEY=real).returncode == 0
    for words in (["change-key", database], ["backup", database, folder + "/copy", "--encrypt"]):
        assert "looks like a variable" in grape(*words, GRAPE_KEY=real, GRAPE_NEW_KEY=key).stderr


def a_database_that_is_encrypted_with_a_variable_still_opens(folder):
    """Version 0.5 has made the database, with `grape create db c --dim 2`."""
    key = "passphrase:${KEY}"
    subprocess.run(["tar", "-xf", Path(__file__).with_name("variable_as_key.tar.xz"), "-C", folder], check=True)
    for value in ("", "s3cret"):
        os.environ["KEY"] = value
        with Server(folder, storage__encryption_key=key) as server:
            assert server.count() == 0 and "anyone can guess it" in server.log()
    assert grape("create", folder + "/db", "d", "--dim", "2", GRAPE_KEY=key).returncode == 0
    assert grape("change-key", folder + "/db", GRAPE_KEY=key, GRAPE_NEW_KEY="passphrase:s3cret").returncode == 0
    with Server(folder, storage__encryption_key=key) as server:
        assert server.count("d") == 0 and "anyone can guess it" not in server.log()


def names_are_escaped_in_logs_and_metrics(folder):
    name = f"ü{UNSAFE}😀"
    escaped = f"ü{json.dumps(UNSAFE)[1:-1]}😀"
    with Server(folder, log_level="debug", audit__enabled="true") as server:
        server.fill(quote(name))
        server.send("GET", "/collections/a%7f%1b%0a%ff")
        metrics = server.send("GET", "/metrics?per_collection=true").body.decode()
        assert server.send("GET", "/collections").result["collections"] == [{"name": name}]
    audit = "".join(file.read_text("utf-8") for file in Path(folder, "db-audit").iterdir())
    assert name in [json.loads(line).get("collection") for line in audit.splitlines()]
    for label in ("id", "collection"):
        assert f"{label}={json.dumps(escaped, ensure_ascii=False)}" in metrics
    # A warning in the text format, then an error, because the directory is a file.
    file = write(f"{folder}/{name}", json.dumps({name: 1}, ensure_ascii=False))
    warning, *_, error = run(file, "--config", file, "--port", "0", "--grpc-port", "0", code=1).splitlines()
    for text in (Path(server.log_path).read_text("utf-8"), audit, warning, error, metrics.replace("\\\\", "\\")):
        assert escaped in text and not set(text) & set(UNSAFE + "\x7f\x1b"), text
