"""Tests that a variable is never a secret without a warning, and that names cannot forge logs."""

import json
import os
import signal
import subprocess
from pathlib import Path
from urllib.parse import quote

from operations_test import run, write
from programs import built
from server_support import Server, wait_until

KEYS = ("service.api_key", "service.alt_api_key", "service.read_only_api_key")
PUBLIC = ("--print-config", "--host", "0.0.0.0")
UNSAFE = "\x80\x85\x9b\u061c\u200e\u200f\u2028\u2029\u202a\u202e\u2066\u2069"


def a_variable_from_any_source_gives_a_warning(folder):
    for name in (*KEYS, "cluster.token"):
        value, variable = "${KEY}", name.replace(".", "__").upper()
        file = write(folder + "/a.yaml", name.replace(".", ":\n  ") + f": {value}\n")
        for words, environment in [(["--config", file], {}), (["--set", f"{name}={value}"], {}),
                                   ([], {"QDRANT__" + variable: value})]:
            text = run(*PUBLIC, *words, KEY="s3cret", **environment)
            assert f"warning: {name}: looks like a variable" in text and "GRAPE__" + variable in text
            assert "guessable text is the secret" in text
        assert "looks like" not in run(*PUBLIC, "--config", file, **{"GRAPE__" + variable: "s3cret"})
    for host in ("::", "127.example.org", "192.0.2.1"):
        assert "so it is ignored" in run("--print-config", "--host", host, "--set", "service.api_key=${KEY}",
                                         "--set", "service.alt_api_key=s3cret")
    text = run(*PUBLIC, "--set", "service.api_key=${KEY}", "--set", "service.read_only_api_key=s3cret")
    assert "# api_key: set, not shown" in text


def other_variables_give_a_warning(folder):
    def printed(*settings):
        return run("--print-config", *(word for each in settings for word in ("--set", each)))

    for name in KEYS:
        text = printed(name + "=${KEY}")
        assert f"warning: {name}: looks like" in text and "warning: service.host: is 127.0.0.1" in text
        assert '\n  host: "127.0.0.1"' in text
    for settings in (["embedder.api_key=${KEY}", "service.host=0.0.0.0"], ["storage.encryption_key=passphrase:${KEY}"],
                     ["cluster.token=${KEY}", "cluster.p2p.host=127.0.0.1"],
                     ["service.api_key=${KEY}", "service.host=::1"],
                     ["service.api_key=${KEY}", "service.host=0.0.0.0", "service.enable_tls=true",
                      "service.verify_https_client_certificate=true"]):
        assert "guessable text is the secret" in printed(*settings)
    text = printed("service.api_key=s3cret", "service.read_only_api_key=${KEY}")
    assert "so it is ignored" in text and "# read_only_api_key: not set" in text and "service.host: is" not in text


def a_variable_is_a_key_on_this_machine(folder):
    with Server(folder, service__api_key="${KEY}") as server:
        assert "service.api_key: looks like a variable" in server.log()
        server.process.send_signal(signal.SIGHUP)
        wait_until(lambda: server.events("reloaded"))
        for key, status in (("${KEY}", 200), ("other", 401)):
            assert server.send("GET", "/collections", headers={"api-key": key}).status == status


def a_reload_adds_no_variable_as_a_key(folder):
    with Server(folder, "--config", write(folder + "/a.yaml", "service: {api_key: s3cret}")) as server:
        write(folder + "/a.yaml", "service: {api_key: s3cret, alt_api_key: '${KEY}'}")
        server.process.send_signal(signal.SIGHUP)
        wait_until(lambda: server.events("reloaded"))
        assert "so it is ignored" in server.log()
        assert server.send("GET", "/collections", headers={"api-key": "${KEY}"}).status == 401


def variables_give_a_warning_but_passwords_do_not(folder):
    def check(value, warns):
        file = write(folder + "/a.yaml", f"service:\n  api_key: {value}\n")
        text = run(*PUBLIC, "--config", file)
        assert "s3cret" not in text and ("looks like a variable" in text) == warns, value

    for value in ("$KEY", "$api_key", "${apiKey}", "a-${KEY:-s3cret}", "$${KEY}", "$(cat my.key)", "'`cat my.key`'",
                  "'{{ key }}'", "${{ secrets.KEY }}", "'%KEY%'", "'\"$KEY\"'", "|\n    $KEY", "!env KEY"):
        check(value, True)
    for value in ("pa$$word", "$2b$12$aBc", "$xK9mQ2", "a${9}b", "a${b", "$", "'%'", "'%aB%'", "!!str 123", "'!a b'"):
        check(value, False)


def a_reload_with_a_variable_keeps_the_old_key(folder):
    with Server(folder, "--config", write(folder + "/a.yaml", "service: {api_key: s3cret}")) as server:
        write(folder + "/a.yaml", "service: {api_key: '${KEY}'}")
        server.process.send_signal(signal.SIGHUP)
        wait_until(lambda: "reloaded" in server.log())
        for key, status in (("${KEY}", 401), ("s3cret", 200)):
            assert server.send("GET", "/collections", headers={"api-key": key}).status == status


def a_database_that_is_encrypted_with_a_variable_still_opens(folder):
    key = "passphrase:${KEY}"
    subprocess.run([built("GRAPE_PROGRAM"), "create", folder + "/db", "c", "--dim", "2"], check=True,
                   env={**os.environ, "GRAPE_KEY": key})
    with Server(folder, storage__encryption_key=key) as server:
        assert server.count() == 0 and "grape change-key" in server.log()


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
