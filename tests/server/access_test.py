"""Tests keys, tokens, TLS and the audit log."""

import base64
import contextlib
import glob
import hmac
import json
import os
import pathlib
import re
import signal
import ssl
import subprocess
import time
import urllib.parse

from server_support import ROOT, Server, wait_until

KEYS = {"service__api_key": "full", "service__read_only_api_key": "reader", "service__jwt_rbac": True}
PUBLIC = {"/", "/healthz", "/livez", "/readyz"}


def routes():
    """Returns method and path of each route in the source code, for the collection `c`."""
    found = []
    for name in ("routes.cc", "operation_routes.h"):
        with open(os.path.join(ROOT, "core", "rest", name), encoding="utf-8") as file:
            found += re.findall(r'"([A-Z]+)",\s+"(/[^"]*)"', file.read())
    assert len(found) > 60
    return [(method, re.sub(r"\{\w*\}", "c", pattern)) for method, pattern in found]


def token(claims, secret="full", algorithm="HS256"):
    def encode(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=")
    content = encode(json.dumps({"alg": algorithm}).encode()) + b"." + encode(json.dumps(claims).encode())
    signature = hmac.digest(secret.encode(), content, "sha256") if secret is not None else b""
    return {"authorization": "Bearer " + (content + b"." + encode(signature)).decode()}


def for_c(access):
    return token({"access": [{"collection": "c", "access": access}]})


def every_route_needs_a_key(folder):
    with Server(folder, **KEYS) as server:
        server.fill()
        for method, path in [*routes(), ("GET", "/unknown")]:
            for headers in ({}, {"api-key": "ful"}, {"api-key": ""}, {"authorization": "Basic full"}):
                status = server.send(method, path, b"not JSON", headers).status
                assert status == (200 if path in PUBLIC else 401), (method, path, status)
        assert server.send("GET", "/collections", None, {"authorization": "bearer full"}).status == 200


def each_level_allows_its_routes_only(folder):
    def level_of(method, path):
        """0: any key; 1 to 3: r, prw and rw on the collection; 4: global read; 5: manage."""
        rest = path.removeprefix("/collections/c")
        if path in PUBLIC or path in ("/collections", "/aliases"):
            return 0
        if rest == path:
            return 4 if method == "GET" else 5
        if rest == "/shards/c/snapshot":  # it makes one
            return 3
        if method == "GET" or (method == "POST" and re.match(
                r"/changes|/facet|/points($|/(scroll|count|pairs|query|search|recommend|discover))", rest)):
            return 1
        if rest in ("", "/cluster", "/rename", "/copy", "/shards", "/shards/delete") or rest.endswith(
                ("/snapshots/recover", "/snapshots/upload")):
            return 5
        return 2 if rest.startswith("/points") else 3

    other = token({"access": [{"collection": "d", "access": "rw"}]})
    with Server(folder, **KEYS) as server:
        server.fill()
        for headers, levels in [(other, {0}), (for_c("r"), {0, 1}), (for_c("prw"), {0, 1, 2}),
                                (for_c("rw"), {0, 1, 2, 3}), ({"api-key": "reader"}, {0, 1, 4}),
                                (token({"access": "r"}), {0, 1, 4}), (token({}), range(6))]:
            for method, path in routes():
                status = server.send(method, path, b"not JSON", headers).status
                is_allowed = level_of(method, path) in levels and not (levels == {0, 1, 2} and "/snapshots" in path)
                assert status == 501 or (status != 403) == is_allowed, (method, path, levels)


def a_body_cannot_reach_other_collections(folder):
    lookup = {"query": 1, "lookup_from": {"collection": "d"}}
    with Server(folder, **KEYS) as server:
        server.fill("c")
        server.fill("d", 5)
        server.send("POST", "/collections/aliases", {"actions": [
            {"create_alias": {"collection_name": "d", "alias_name": "e"}}]})
        for path, body in [
                ("query", lookup), ("query", {"prefetch": {"prefetch": [lookup], "query": [1, 1]}, "query": [1, 1]}),
                ("query/batch", {"searches": [{}, lookup]}), ("pairs", {"other": "d"}),
                ("query/groups", {"query": [1, 1], "group_by": "n", "with_lookup": "e"}),
                ("recommend", {"positive": [1], "limit": 1, "lookup_from": {"collection": "d"}}),
                ("batch", {"operations": [{"delete": {"collection_name": "d", "points": [1]}}]})]:
            assert server.send("POST", f"/collections/c/points/{path}", body, for_c("rw")).status == 403, body
        for name in ("collection", "collection_name"):
            for path, body in [("query", {name: "d"}), ("query/batch", {"searches": [{name: "d"}]})]:
                assert b'"id":5' not in server.send("POST", f"/collections/c/points/{path}", body, for_c("r")).body
        assert server.send("GET", "/collections", None, for_c("r")).result == {"collections": [{"name": "c"}]}
        assert server.send("GET", "/aliases", None, for_c("r")).result == {"aliases": []}
        assert server.count("d") == 5


def invalid_tokens_are_refused(folder):
    now = time.time()
    with Server(folder, **KEYS) as server:
        for headers in [token({"exp": now - 100}), token({"exp": "never"}), token({"nbf": now + 100}),
                        token({}, None, "none"), token({}, None), token({}, ""), token({}, "reader"),
                        token({}, "full", "none"), token([]), token({"access": None}), token({"access": "rw"}),
                        token({"access": [{"collection": "c", "access": "r", "payload": {"a": 1}}]}),
                        token({"value_exists": {"collection": "c"}}), {"api-key": ".."}]:
            assert server.send("GET", "/collections", None, headers).status == 403, headers
        assert server.send("GET", "/collections", None, token({"exp": now + 100})).status == 200
    with Server(folder, service__api_key="full") as server:
        assert server.send("GET", "/collections", None, token({})).status == 401


def deleting_a_point_revokes_a_token(folder):
    headers = token({"value_exists": {"collection": "c", "matches": [{"key": "n", "value": 2}]}})
    with Server(folder, **KEYS) as server:
        assert server.send("GET", "/collections", None, headers).status == 401
        server.fill()
        assert server.send("GET", "/collections", None, headers).status == 200
        server.send("POST", "/collections/c/points/delete", {"points": [2]})
        for path in ("/collections", "/metrics", "/snapshots/a.snapshot"):
            assert server.send("GET", path, None, headers).status == 401


def names_do_not_become_paths(folder):
    with open(os.path.join(folder, "secret.snapshot"), "w", encoding="ascii") as file:
        file.write("secret text")
    with Server(folder) as server:
        server.fill()
        assert server.send("POST", "/collections/c/snapshots").result
        for name in ["..", ".", "../secret.snapshot", "../../secret.snapshot", folder + "/secret.snapshot",
                     "..\\secret.snapshot", "c\0"]:
            once = urllib.parse.quote(name, safe="")
            for text in {name.replace("\0", ""), once, urllib.parse.quote(once), once.replace(".", "%2e"),
                         once.replace("%2F", "%c0%af")}:
                for method, path in [("PUT", "/collections/{}"), ("POST", "/collections/{}/snapshots"),
                                     ("GET", "/collections/{}/snapshots/secret.snapshot"), ("GET", "/dashboard/{}"),
                                     *((method, start + "/snapshots/{}") for method in ("GET", "DELETE")
                                       for start in ("", "/collections/c"))]:
                    reply = server.send(method, path.format(text), {"vectors": {}})
                    assert reply.status < 500 and b"secret text" not in reply.body, (method, path, text)
    assert sorted(os.listdir(folder)) == ["db", "db-snapshots", "log", "secret.snapshot"]


def other_web_sites_cannot_use_a_server_without_a_key(folder):
    foreign = {"origin": "https://example.org"}
    with Server(folder) as server:
        server.fill()
        for case in json.loads(pathlib.Path(ROOT, "bindings", "requests_of_pages.json").read_bytes()):
            headers = {name: case[name] for name in ("host", "origin") if case[name]}
            for reply in (server.send("POST", "/collections/c/points/count", {}, headers),
                          server.send("GET", "/collections", None, headers)):
                assert reply.status == case["status"] and "access-control-allow-origin" not in reply.headers, case
    with Server(folder, service__enable_cors=True) as server:
        for method in ("OPTIONS", "GET"):
            reply = server.send(method, "/collections", None, foreign)
            assert (reply.status, reply.headers["access-control-allow-origin"]) == (200, "*")


def make_certificate(path):
    """Writes PATH.pem and PATH.key. Returns a context for clients that trusts the certificate."""
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=localhost",
                    "-addext", "subjectAltName=DNS:localhost", "-out", path + ".pem", "-keyout", path + ".key"],
                   check=True, capture_output=True)
    return ssl.create_default_context(cafile=path + ".pem")


def is_refused(server, context):
    server.context, before = context, server.context
    try:
        return server.send("GET", "/").status != 200
    except OSError:
        return True
    finally:
        server.context = before


def tls_encrypts_and_checks_clients(folder):
    context = make_certificate(folder + "/server")
    make_certificate(folder + "/client")
    make_certificate(folder + "/stranger")

    def presenting(name):
        result = ssl.create_default_context(cafile=folder + "/server.pem")
        result.load_cert_chain(f"{folder}/{name}.pem", f"{folder}/{name}.key")
        return result

    with Server(folder, context=presenting("client"), service__enable_tls=True, tls__cert="server.pem",
                tls__key="server.key", tls__ca_cert="client.pem",
                service__verify_https_client_certificate=True) as server:
        server.fill(count=5000)
        assert len(server.send("POST", "/collections/c/points/scroll", {"limit": 9999}).result["points"]) == 5000
        old, modern = presenting("client"), presenting("client")
        old.maximum_version = ssl.TLSVersion.TLSv1_2
        assert all(is_refused(server, each) for each in (None, context, presenting("stranger"), old))
        modern.set_alpn_protocols(["http/1.1", "h2"])
        with modern.wrap_socket(server.connect(), server_hostname="localhost") as connection:
            assert connection.selected_alpn_protocol() == "h2"


def sighup_reloads_keys_and_certificates(folder):
    def reload(text, event):
        with open(folder + "/config.yaml", "w", encoding="ascii") as file:
            file.write(text)
        if event:
            before = len(server.events(event))
            server.process.send_signal(signal.SIGHUP)
            wait_until(lambda: len(server.events(event)) > before)

    def status(key):
        return server.send("GET", "/collections", None, {"api-key": key}).status

    first = make_certificate(folder + "/server")
    reload("service: {api_key: one}", None)
    with Server(folder, "--config", "config.yaml", context=first, service__enable_tls=True,
                tls__cert="server.pem", tls__key="server.key") as server:
        server.context = make_certificate(folder + "/server")
        reload("service: {api_key: two}", "reloaded")
        assert (status("one"), status("two"), is_refused(server, first)) == (401, 200, True)
        reload("service: {}", "not reloaded")
        os.remove(folder + "/server.key")
        reload("service: {api_key: three}", "not reloaded")
        assert (status(""), status("two"), status("three")) == (401, 200, 401)


def certificates_are_renewed_by_time(folder):
    first = make_certificate(folder + "/server")
    with Server(folder, context=first, service__enable_tls=True, tls__cert="server.pem", tls__key="server.key",
                tls__cert_ttl=1) as server:
        server.context = make_certificate(folder + "/server")
        wait_until(lambda: not is_refused(server, server.context))
        assert is_refused(server, first)
        errors = len(server.events("certificates not renewed"))
        os.remove(folder + "/server.key")
        wait_until(lambda: len(server.events("certificates not renewed")) > errors)
        assert server.send("GET", "/collections").status == 200


def open_requests_end_when_their_key_is_replaced(folder):
    def begin(start, key):
        """Returns a connection whose request was accepted, and lacks its body."""
        connection = stack.enter_context(server.connect())
        connection.settimeout(20)
        connection.sendall(f"{start} HTTP/1.1\r\napi-key: {key}\r\nexpect: 100-continue\r\ncontent-length: 2\r\n"
                           "content-type: multipart/form-data; boundary=edge\r\n\r\n".encode())
        assert connection.recv(100).startswith(b"HTTP/1.1 100")
        return connection

    config = pathlib.Path(folder, "config.yaml")
    config.write_text("service: {api_key: removed, alt_api_key: reduced}", encoding="ascii")
    with Server(folder, "--config", "config.yaml") as server, contextlib.ExitStack() as stack:
        server.headers = {"api-key": "reduced"}
        server.fill()
        delayed = [begin("DELETE /collections/c", "removed"), begin("POST /snapshots", "reduced")]
        idle = [begin("PUT /collections/c/points/stream", "removed"),
                begin("POST /collections/c/snapshots/upload", "reduced")]
        config.write_text("service: {api_key: new, read_only_api_key: reduced}", encoding="ascii")
        server.process.send_signal(signal.SIGHUP)
        wait_until(lambda: server.events("reloaded"))
        for connection in delayed:
            connection.sendall(b"{}")
        for connection in delayed + idle:
            assert (answer := connection.recv(12)) == b"HTTP/1.1 401", answer
        assert server.count() == 3 and server.send("GET", "/snapshots").result == []


def the_audit_log_names_clients_but_no_keys(folder):
    os.mkdir(folder + "/db-audit")
    for name in ("audit-2001-01-01.log", "audit-2001-01-02.log", "notes"):
        with open(f"{folder}/db-audit/{name}", "w", encoding="ascii"):
            pass
    headers = token({"subject": "a\nb", "access": []})
    with Server(folder, audit__enabled=True, audit__max_log_files=2, log_level="debug", **KEYS) as server:
        server.send("GET", "/healthz")
        server.send("GET", "/collections", None, {"api-key": "guess"})
        server.send("DELETE", "/collections/c", None, {**headers, "x-request-id": "r1"})
    names = sorted(glob.glob(folder + "/db-audit/*"))
    assert [os.path.basename(name) for name in names[::2]] == ["audit-2001-01-02.log", "notes"]
    with open(names[1], encoding="utf-8") as file:
        text = file.read()
    first, second = map(json.loads, text.splitlines())
    assert (first["status"], first["auth_type"]) == (401, "none")
    assert [second[name] for name in ("status", "subject", "collection", "method", "request_id")] == [
        403, "a\nb", "c", "DELETE", "r1"]
    assert not any(secret in text + server.log() for secret in ("guess", "full", headers["authorization"][7:]))


def metrics_have_the_size_of_the_audit_log(folder):
    os.mkdir(folder + "/db-audit")
    with open(folder + "/db-audit/audit-2001-01-01.log", "wb") as file:
        file.write(b"\n" * 5000)
    with Server(folder, audit__enabled=True, **KEYS) as server:
        assert server.metric("audit_log_dir_size_bytes") == 5000
        wait_until(lambda: server.metric("audit_log_dir_size_bytes") > 5000)


def strangers_cannot_fill_the_audit_log(folder):
    with Server(folder, audit__enabled=True, **KEYS) as server:
        for _ in range(200):
            server.send("GET", "/collections", None, {})
            server.send("GET", "/collections")
    text = "".join(pathlib.Path(name).read_text(encoding="utf-8") for name in glob.glob(folder + "/db-audit/*"))
    assert text.count('"status":200') == 200 and 60 <= text.count('"status":401') <= 120
