"""Tests handles that were opened with a URL, through the Python package, the C ABI and the command line."""

import contextlib
import ctypes
import http.client
import json
import os
import pickle
import random
import signal
import socket
import subprocess
import sys
import threading

import grapedb
import numpy as np
import pytest
from access_test import make_certificate
from programs import built
from server_support import Server, wait_until
from url_support import Relay, call


def url_of(server):
    return f"http://{server.host}:{server.port}"


@contextlib.contextmanager
def refusing_port():
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))  # it does not listen
        yield unused.getsockname()[1]


def wrong_urls_name_their_mistake_and_never_a_key(folder):
    with Server(folder, service__api_key="se+cret&") as server, refusing_port() as port:
        here = url_of(server)
        for place, error, words in [
                ("http://", grapedb.InvalidError, "lacks a host"), ("http://a:0", grapedb.InvalidError, "port"),
                ("http://a:1,,b:1", grapedb.InvalidError, "lacks a host"), ("http://::1:1", grapedb.InvalidError, "["),
                ("http://a:1,http://b:1", grapedb.InvalidError, "only once"),
                ("http://me:hidden@a:1", grapedb.InvalidError, "api_key"),
                (here + "?apikey=hidden", grapedb.InvalidError, "'apikey'; allowed"),
                (here + "?api_key=hidden%0d%0ax:y", grapedb.InvalidError, "control"),
                (here + "?api_key=hidden&api_key=hidden", grapedb.InvalidError, "twice"),
                (here + "?retry_ms=-1", grapedb.InvalidError, "retry_ms"),
                (here + "?consistency=some", grapedb.InvalidError, "eventual"),
                (here + "?ca_file=a", grapedb.InvalidError, "https"), (here, grapedb.EncryptionKeyError, "key"),
                (here + "?api_key=hidden", grapedb.EncryptionKeyError, "key"),
                (here + "/other?api_key=se+cret%26", grapedb.UnsupportedError, "status 404"),
                (f"http://127.0.0.1:{port}?api_key=hidden", grapedb.Error, f"127.0.0.1:{port}: ")]:
            with pytest.raises(error) as caught:
                grapedb.open(place)
            assert words in str(caught.value) and "hidden" not in str(caught.value), place
        with pytest.raises(grapedb.EncryptionKeyError, match="api_key:TEXT"):
            grapedb.open(here, key="passphrase:hidden")
        for place, key in [(here + "/?api_key=se+cret%26", None), (here.upper(), "api_key:se+cret&"),
                           *[(f"http://127.0.0.1:{port},{server.host}:{server.port}", "api_key:se+cret&")] * 8]:
            with grapedb.open(place, key=key) as db:
                assert db.collections() == [] and "cret" not in repr(db)


def tls_checks_both_sides(folder):
    for name in ("server", "client", "stranger"):
        make_certificate(f"{folder}/{name}")
    with Server(folder, service__enable_tls=True, tls__cert="server.pem", tls__key="server.key",
                tls__ca_cert="client.pem", service__verify_https_client_certificate=True) as server:
        def place(host="localhost", authority="server", own="client"):
            return (f"https://{host}:{server.port}?ca_file={folder}/{authority}.pem"
                    f"&cert_file={folder}/{own}.pem&key_file={folder}/{own}.key")

        with grapedb.open(place()) as db:
            assert db.create_collection("c", 2).count() == 0
        for wrong in (place(host="127.0.0.1"), place(authority="stranger"), place(own="stranger"), place(own="none"),
                      f"https://localhost:{server.port}"):
            with pytest.raises(grapedb.Error):
                grapedb.open(wrong)


def writes_are_applied_once_whatever_gets_lost(folder):
    dice, late = random.Random(os.environ["GRAPE_SEED"]), []

    def answer(path, body, forward):
        fault = dice.choice(["none", "none", "request", "response", "proxy", "twice"]) if "hello" not in path else ""
        if fault == "request":
            late.append((path, body))
            return None
        reply = forward(server)
        return {"response": None, "proxy": (502, b"<html>")}.get(fault, forward(server) if fault == "twice" else reply)

    with Server(folder) as server, Relay(answer) as relay, grapedb.open(relay.url + "?retry_ms=600000") as db:
        db.create_collection("a", 2)
        points = db.create_collection("c", 2)
        db.request({"update_aliases": {"actions": [{"create_alias": {"collection_name": "c", "alias_name": "0"}}]}})
        for step in range(40):
            db.request({"upsert_points": {"collection_name": "c", "points": [
                {"id": step, "vector": [1, 0], "if_version": 0}]}})
            db.request({"update_aliases": {"actions": [
                {"rename_alias": {"old_alias_name": str(step), "new_alias_name": str(step + 1)}}]}})
            assert points.count() == step + 1
        points.delete(list(range(40)))
        assert len(late) > 3
        for path, body in late:
            server.send("POST", path, body)
        assert server.count("40") == 0 and db.request({"database_info": {}})["last_commit"] == 84


def a_write_without_a_reply_has_an_unknown_outcome_and_others_do_not(folder):
    def answer(path, _, forward):
        reply = forward(server)
        return reply if path.endswith("hello") else None

    with Server(folder) as server:
        server.fill()
        with Relay(answer) as relay, grapedb.open(relay.url + "?retry_ms=50") as db:
            with pytest.raises(grapedb.UnknownOutcomeError):
                db.collection("c").delete([1])
            with pytest.raises(grapedb.Error) as read:
                db.collection("c").count()
        with grapedb.open(url_of(server) + "?retry_ms=50") as db:
            server.stop()
            with pytest.raises(grapedb.Error) as unsent:
                db.collection("c").delete([2])
        assert read.value.status == unsent.value.status == -7


def an_error_after_a_lost_reply_does_not_deny_the_write(folder):
    """On a kept connection, libcurl itself sends the request again."""
    seen = set()

    def answer(path, body, forward):
        if path.endswith("hello") or body in seen:
            return forward(server)
        seen.add(body)
        server.send("PUT", "/quotas", {"enabled": False})
        forward(server)
        assert server.send("PUT", "/quotas", {"enabled": True, "max_disk_usage_percent": 1}).result
        return None

    points = {"points": [{"id": 9, "vector": [1, 1]}]}
    with Server(folder) as server, Relay(answer) as relay:
        server.fill()
        with grapedb.open(relay.url) as db, pytest.raises(grapedb.UnknownOutcomeError):
            db.request({"upsert_points": {"collection_name": "c", **points}})
        with grapedb.open(relay.url) as db, pytest.raises(grapedb.UnknownOutcomeError):
            db._connection.native.rest("PUT", b"/collections/c/points", b"", json.dumps(points).encode())
        assert server.count() == 4


def a_handle_keeps_its_connection_and_survives_a_restart(folder):
    with Server(folder, storage__share=False) as server, Relay(lambda _, __, forward: forward(server)) as relay:
        server.fill()
        with grapedb.open(relay.url) as db:
            assert [db.collection("c").count() for _ in range(20)] == [3] * 20 and relay.connections == 1
        db = grapedb.open(url_of(server) + "?retry_ms=600000")
        number = db.request({"begin_transaction": {}})["transaction"]
        db.request({"delete_points": {"collection_name": "c", "points": [3]}, "transaction": number})
        server.process.kill()
        server.process.wait()
    waiting = threading.Thread(target=db.collection("c").delete, args=[[1]])
    waiting.start()
    with Server(folder, "--port", str(server.port), storage__share=False) as server, db:
        waiting.join()
        assert db.request({"begin_transaction": {}})["transaction"] != number
        with pytest.raises(grapedb.RetryError):
            db.request({"commit_transaction": {}, "transaction": number})
        assert server.count() == 2


def a_pickle_has_the_url_but_never_a_key(folder):
    with Server(folder) as server, grapedb.open(url_of(server)) as db:
        server.fill()
        assert pickle.loads(pickle.dumps(db.collection("c"))).count() == 3
        for path, key in (url_of(server) + "?api_key=secret", None), (url_of(server), "api_key:secret"):
            with grapedb.open(path, key=key) as keyed, pytest.raises(TypeError, match="with a secret"):
                pickle.dumps(keyed)


def a_suspended_server_is_left_for_the_next_address(folder):
    os.mkdir(folder + "/b")
    with Server(folder) as first, Server(folder + "/b") as second:
        first.fill(count=1)
        second.fill(count=2)
        with grapedb.open(f"{url_of(first)},{second.host}:{second.port}") as db:
            count = db.collection("c").count()
            used = first if count == 1 else second
            used.process.send_signal(signal.SIGSTOP)
            os.waitpid(used.process.pid, os.WUNTRACED)  # its threads may answer until then
            try:
                assert db.collection("c").count() == 3 - count
            finally:
                used.process.send_signal(signal.SIGCONT)


def transactions_last_as_long_as_their_client(folder):
    script = ("import grapedb, sys; db = grapedb.open(sys.argv[1]);"
              "print(db.request({'begin_transaction': {'timeout_ms': 3600000}})['transaction'], flush=True); input()")

    def asks(number):
        """Returns why another client cannot use the transaction."""
        return call(server, {"count_points": {"collection_name": "c"}, "transaction": number}).message

    with Server(folder) as server, grapedb.open(url_of(server)) as db:
        server.fill()
        kept = db.request({"begin_transaction": {"timeout_ms": 3600000}})["transaction"]
        db.request({"delete_points": {"collection_name": "c", "points": [1]}, "transaction": kept})
        assert "not begun by this handle" in asks(kept)
        with grapedb.open(url_of(server)) as closed:
            number = closed.request({"begin_transaction": {"timeout_ms": 3600000}})["transaction"]
        wait_until(lambda: "rolled back" in asks(number) and "silent" not in asks(number))
        with subprocess.Popen([sys.executable, "-c", script, url_of(server)], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE) as vanishing:
            number = int(vanishing.stdout.readline())
            assert "not begun by this handle" in asks(number)
            vanishing.kill()
        wait_until(lambda: "rolled back" in asks(number))
        db.request({"commit_transaction": {}, "transaction": kept})
        assert server.count() == 2


def a_transaction_ends_if_one_of_its_writes_arrives_twice(folder):
    def answer(path, _, forward):
        if path.endswith("delete_points"):
            forward(server)
        return forward(server)

    with Server(folder) as server, Relay(answer) as relay, grapedb.open(relay.url) as db:
        server.fill()
        in_write, in_commit = (pytest.raises(grapedb.RetryError, match="reply") for _ in range(2))
        with in_commit, db.transaction() as transaction, in_write:
            transaction.collection("c").delete([1])
        assert server.count() == 3


def options_models_and_backups_work_as_with_a_directory(folder):
    vectors = np.random.default_rng(1).normal(size=(9000, 128)).astype("float32")
    with Server(folder) as server, grapedb.open(url_of(server), durability="none") as db:
        db.register_embedder("letters", lambda texts: [[each.count("e"), each.count("o")] for each in texts])
        notes = db.create_collection("notes", model="letters", text_field="text")
        notes.upsert_texts([1, 2], ["elm tree", "oak wood"])
        assert [hit.id for hit in notes.ask("wood", limit=1)] == [2]
        assert db.request({"delete_points": {"collection_name": "notes", "points": [9]}})["durability"] == "none"
        db.create_collection("c", 128).upsert(range(9000), vectors)
        db.optimize()
        assert db.health()["level"] == "healthy"
        with grapedb.open(url_of(server), read_only=True) as reader:
            for write in (lambda: reader.collection("c").delete([1]), reader.optimize):
                with pytest.raises(grapedb.ReadOnlyError):
                    write()
            seen = []
            reader.backup(folder + "/copy", progress=lambda done, total: seen.append((done, total)))
            assert seen == sorted(seen) and seen[-1] == (9002, 9002)
            for name, options in [("copy", {}), ("none", {"collection": "none"}), ("none", {"key": "passphrase:a"}),
                                  ("none", {"progress": lambda *_: 1 / 0})]:
                with pytest.raises((grapedb.Error, ZeroDivisionError)):
                    reader.backup(f"{folder}/{name}", **options)
            assert not os.path.exists(folder + "/none")
        with grapedb.open(folder + "/copy") as copy:
            assert copy.verify()["problems"] == [] and copy.collections() == ["c", "notes"]
            assert copy.collection("c").search(vectors[7]) == db.collection("c").search(vectors[7])


def a_backup_cannot_write_outside_its_directory(folder):
    def answer(path, _, forward):
        status, body = forward(server)
        return status, body.replace(b"store/CURRENT", b"store/../../x") if path.endswith("backup") else body

    with Server(folder) as server, Relay(answer) as relay, grapedb.open(relay.url) as db:
        with pytest.raises(grapedb.Error, match="damaged backup"):
            db.backup(folder + "/copy")
        assert not {"x", "copy"} & set(os.listdir(folder))


class HttpRequest(ctypes.Structure):
    _fields_ = [("url", ctypes.c_char_p), ("headers", ctypes.POINTER(ctypes.c_char_p)), ("count", ctypes.c_size_t),
                ("body", ctypes.c_void_p), ("size", ctypes.c_size_t), ("timeout_ms", ctypes.c_uint64)]


def a_program_can_bring_its_own_transport(folder):
    library, hosts = ctypes.CDLL(built("GRAPE_LIB")), []

    @ctypes.CFUNCTYPE(ctypes.c_int32, ctypes.c_void_p, ctypes.POINTER(HttpRequest), ctypes.c_void_p, ctypes.c_void_p)
    def transport(_ctx, given, response, _error):
        request = given.contents
        _, _, host, path = request.url.decode().split("/", 3)
        hosts.append(host)
        if host == "down.invalid" or len(hosts) == 3:
            return -10
        headers = dict(each.decode().split(": ") for each in request.headers[:request.count])
        with contextlib.closing(http.client.HTTPConnection(server.host, server.port)) as client:
            client.request("POST", "/" + path, ctypes.string_at(request.body, request.size), headers)
            reply = client.getresponse()
            while part := reply.read(5):
                library.grape_http_receive(ctypes.c_void_p(response), reply.status, part, ctypes.c_size_t(len(part)))
        return 0

    options, db, count = (ctypes.c_uint64 * 13)(), ctypes.c_void_p(), ctypes.c_uint64()
    library.grape_open_options_init(options, ctypes.sizeof(options))
    options[12] = ctypes.cast(transport, ctypes.c_void_p).value
    with Server(folder, service__api_key="secret") as server:
        server.fill()
        assert library.grape_open(b"https://down.invalid,up.invalid?api_key=secret", options, ctypes.byref(db),
                                  None) == 0
        for _ in range(3):
            assert library.grape_count(db, b"c", None, ctypes.byref(count), None) == 0 and count.value == 3
        assert library.grape_backup(db, f"{folder}/copy".encode(), None, None) == 0
        assert library.grape_close(db, None) == 0 and set(hosts) == {"down.invalid", "up.invalid"}


def the_command_line_takes_a_url(folder):
    def grape(*words, code=0):
        done = subprocess.run([built("GRAPE_PROGRAM"), *words], capture_output=True, text=True, cwd=folder, check=False)
        assert done.returncode == code and "secret" not in done.stdout + done.stderr, done
        return done.stdout + done.stderr

    with open(folder + "/points.jsonl", "w", encoding="ascii") as file:
        file.writelines(json.dumps({"id": i, "vector": [i, 1], "payload": {"n": i}}) + "\n" for i in range(5))
    with Server(folder, service__api_key="secret") as server:
        place = url_of(server) + "?api_key=secret"
        grape("create", place, "c", "--dim", "2", "--distance", "dot")
        grape("import", place, "c", "points.jsonl")
        assert "5" in grape("info", place) and server.count() == 5
        grape("backup", place, "copy")
        grape("verify", place)
        for words in (["inspect", place], ["serve", place]):
            assert "not a URL" in grape(*words, code=2)
        assert "not a URL" in grape("salvage", place, "saved", code=4)
        search = ["c", "--vector", "[1, 0]", "--limit", "2"]
        expected = grape("search", "copy", *search)
        os.environ["GRAPE_KEY"] = "api_key:secret"
        assert grape("search", url_of(server), *search) == expected
    assert not [name for name in os.listdir(folder) if name.startswith("http")]
