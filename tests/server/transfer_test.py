"""Tests how many points get into a database: from snapshots, from streams, and from another server.

The variable GRAPE_PROGRAM names the program `grape`.
"""

import contextlib
import functools
import glob
import http.server
import io
import json
import os
import subprocess
import tarfile
import threading
import time

from access_test import KEYS, token
from programs import built
from server_support import Server, wait_until

FORM = {"content-type": "multipart/form-data; boundary=edge"}


def snapshot_of(server, start="/collections/c"):
    created = server.send("POST", start + "/snapshots").result
    return created, server.send("GET", f"{start}/snapshots/{created['name']}").body


def form(data):
    return (b'--edge\r\ncontent-disposition: form-data; name="other"; filename="snapshot"\r\n\r\nx\r\n'
            b'--edge\r\ncontent-disposition: form-data; name="snapshot"; filename="a"\r\n\r\n'
            + data + b"\r\n--edge--\r\n")


def upload(server, data, name="c", query=""):
    return server.send("POST", f"/collections/{name}/snapshots/upload{query}", form(data), FORM)


def recover(server, location, name="c", query="", **more):
    return server.send("PUT", f"/collections/{name}/snapshots/recover{query}", {"location": location, **more})


def all_points(server, name="c"):
    return server.send("POST", f"/collections/{name}/points/scroll", {"limit": 100_000, "with_vector": True}).result


@contextlib.contextmanager
def web_site(directory):
    class Quiet(http.server.SimpleHTTPRequestHandler):
        def log_message(self, *_):
            pass

    with http.server.HTTPServer(("127.0.0.1", 0), functools.partial(Quiet, directory=directory)) as site:
        threading.Thread(target=site.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{site.server_port}"
        site.shutdown()


def the_only_shard_has_snapshots_of_its_own(folder):
    shard = "/collections/c/shards/0"
    with Server(folder) as server:
        server.fill("c", 5)
        points = all_points(server)
        created, data = snapshot_of(server, shard)
        streamed = server.send("GET", shard + "/snapshot").body
        assert server.send("GET", shard + "/snapshots").result == [created]
        assert server.send("GET", "/collections/c/snapshots").result == []
        for restore in (lambda: upload(server, data, "c/shards/0", "?checksum=" + created["checksum"]),
                        lambda: upload(server, streamed, "c/shards/0"),
                        lambda: recover(server, "file:///" + created["name"], "c/shards/0")):
            assert server.send("POST", "/collections/c/points/delete", {"points": [1, 2]}).result
            assert restore().result and all_points(server) == points
        for name in ("c/shards/1", "c/shards/x", "none/shards/0"):
            assert upload(server, data, name).status == server.send("GET", f"/collections/{name}/snapshot").status == 404
        assert server.send("GET", "/collections/c%2Fshard-0/snapshots/" + created["name"]).status != 200
    with Server(folder, **KEYS) as server:
        assert server.send("GET", shard + "/snapshot", None, {"api-key": "reader"}).status == 403
        assert server.send("POST", "/collections/c/rename", {"new_name": "d"}).result
        assert server.send("GET", shard + "/snapshots").result == [created]
        assert server.send("DELETE", f"{shard}/snapshots/{created['name']}").result
        assert server.send("GET", shard + "/snapshots").status == 404


def a_snapshot_replaces_a_collection_or_creates_one(folder):
    # An upload is not limited by the size of other bodies.
    with Server(folder, service__max_request_size_mb=1) as server:
        server.fill("c", 3000)
        server.fill("d", 1)
        for i in range(1, 5):
            payload = {"x": os.urandom(400_000).hex()}
            server.send("POST", "/collections/c/points/payload", {"points": [i], "payload": payload})
        points = all_points(server)
        created, data = snapshot_of(server)
        whole = snapshot_of(server, "")[1]
        assert len(data) > 2 << 20
        assert upload(server, data, "d", "?checksum=" + created["checksum"]).result
        assert recover(server, "file:///any/where/" + created["name"], "e").result
        assert recover(server, "file:///" + created["name"], "f", "?wait=false").status == 202
        wait_until(lambda: server.send("GET", "/collections/f/exists").result["exists"])
        assert [all_points(server, name) == points for name in "def"] == [True] * 3
        wait_until(lambda: upload(server, whole, "d").status != 503)
        assert server.count("d") == 1
        assert upload(server, whole, "g").status == 400


def snapshots_of_an_encrypted_server_are_encrypted(folder):
    servers = []
    for name in ("plain", "first", "second"):
        os.mkdir(f"{folder}/{name}")
        key = {} if name == "plain" else {"storage__encryption_key": f"passphrase:{name}"}
        servers.append(Server(f"{folder}/{name}", **key))
    with servers[0] as plain, servers[1] as first, servers[2] as second:
        for server in (plain, first):
            server.fill("canary")
        open_data, secret_data = (snapshot_of(server, "/collections/canary")[1] for server in (plain, first))
        assert b"canary" in open_data and b"canary" not in secret_data
        assert upload(first, open_data, "a").result and upload(first, secret_data, "b").result
        assert first.count("a") == first.count("b") == 3
        for server in (plain, second):
            assert b"encrypted with a key" in upload(server, secret_data, "a").body
        assert first.send("GET", "/health").result["checks"]["store"]["level"] == "healthy"


def urls_are_used_only_if_that_is_allowed(folder):
    with web_site(folder) as site:
        with Server(folder) as server:
            server.fill()
            with open(folder + "/a.tar", "wb") as file:
                file.write(snapshot_of(server)[1])
            assert recover(server, site + "/a.tar", "d").status == 403
        with Server(folder, service__enable_snapshot_url_recovery="true") as server:
            assert recover(server, site + "/a.tar", "d").result
            assert all_points(server, "d") == all_points(server)
            for location, more in [(site + "/none", {}), ("ftp://127.0.0.1/", {}),
                                   (site + "/a.tar", {"api_key": "a\r\nb: c"}),
                                   (site + "/a.tar", {"checksum": "0" * 64})]:
                assert recover(server, location, "e", **more).status == 400, location
            os.rename(folder + "/a.tar", folder + "/a.snapshot")
            assert recover(server, f"file://{folder}/a.snapshot", "e").status == 400
            assert recover(server, "file:///etc/passwd", "e").status == 403


def hostile_snapshots_change_nothing(folder):
    def archive_with(name, **properties):
        out, entry = io.BytesIO(), tarfile.TarInfo(name)
        for key, value in properties.items():
            setattr(entry, key, value)
        with tarfile.open(fileobj=out, mode="w") as archive, tarfile.open(fileobj=io.BytesIO(data)) as original:
            archive.addfile(entry)
            for each in original:
                archive.addfile(each, original.extractfile(each))
        return out.getvalue()

    with Server(folder) as server:
        server.fill("c", 5000)
        data = snapshot_of(server)[1]
        server.send("POST", "/collections/c/points/delete", {"points": [1]})
        with tarfile.open(fileobj=io.BytesIO(data)) as archive:
            largest = max(archive, key=lambda each: each.size)
        middle = largest.offset_data + largest.size // 2
        for wrong in [b"", b"no tar file", data[:middle], data[:middle] + bytes(64) + data[middle + 64:],
                      archive_with(folder + "/escaped"), archive_with("../../../escaped"), archive_with("store/../x"),
                      archive_with("link", type=tarfile.SYMTYPE, linkname=folder),
                      archive_with("link", type=tarfile.LNKTYPE, linkname="GRAPE"),
                      archive_with("pipe", type=tarfile.FIFOTYPE)]:
            reply = upload(server, wrong)
            assert reply.status == 400, reply
        for body, headers in [(form(data)[:-12], FORM), (form(data), {}), (b"--edge\r\n" + b"a" * 100_000, FORM)]:
            assert server.send("POST", "/collections/c/snapshots/upload", body, headers).status == 400
        assert server.count() == 4999 and not os.path.exists(folder + "/escaped")
        assert upload(server, archive_with("harmless")).result and server.count() == 5000
        server.check_health()


def a_crash_during_a_recovery_leaves_the_old_or_the_new_collection(folder):
    with Server(folder) as server:
        server.fill("c", 100_000)
        name = server.send("POST", "/collections/c/snapshots").result["name"]
        server.fill("d")
        commits = server.metric("grape_commits_total")
        assert recover(server, "file:///" + name, "d", "?wait=false").status == 202
        wait_until(lambda: server.metric("grape_commits_total") > commits + 15)
        server.process.kill()
        server.process.wait()
    with Server(folder) as server:
        assert not glob.glob(folder + "/db-snapshots/incomplete-*")
        assert server.count("d") in (3, 100_000)
        assert recover(server, "file:///" + name, "d").result and server.count("d") == 100_000
    subprocess.run([built("GRAPE_PROGRAM"), "verify", folder + "/db"], check=True, capture_output=True)


def lines_of(ids):
    return b"".join(b'{"id": %d, "vector": [1, 2], "payload": {"text": "%s"}}\n' % (i, b"x" * 100) for i in ids)


def a_stream_of_lines_has_no_limit(folder):
    path = "/collections/c/points/stream"
    with Server(folder, service__max_request_size_mb=1) as server:
        server.fill("c", 0)
        assert server.send("PUT", path, b"\n" + lines_of(range(50_000)).strip()).result["points"] == 50_000
        assert server.count() == 50_000
        reply = server.send("PUT", path, lines_of(range(50_000, 80_000)) + b"{\n" + lines_of([80_000]))
        error = json.loads(reply.body)["status"]["error"]
        written = server.count() - 50_000
        assert reply.status == 400 and "line 30001" in error and f"after {written} written lines" in error, error
        assert 0 < written <= 30_000
        assert server.send("PUT", path, b" " * (5 << 20)).status == 400
        server.send("PATCH", "/collections/c", {"strict_mode_config": {"enabled": True, "upsert_max_batchsize": 7}})
        assert [server.send("PUT", path + query, lines_of(range(20))).status for query in ("", "?batch=7")] == [400, 200]
        assert server.send("PUT", "/collections/none/points/stream", b"").status == 404
        server.check_health()


def a_stream_of_lines_ends_when_its_token_is_revoked(folder):
    writer = token({"access": [{"collection": "c", "access": "prw"}],
                    "value_exists": {"collection": "users", "matches": [{"key": "n", "value": 1}]}})
    with Server(folder, **KEYS, service__max_request_size_mb=1) as server, contextlib.closing(server.client()) as client:
        server.fill("c", 0)
        server.fill("users")
        batch = lines_of(range(5000))
        client.request("PUT", "/collections/c/points/stream", batch, {**writer, "content-length": len(batch) + 1})
        wait_until(server.count)
        assert server.send("POST", "/collections/users/points/delete", {"points": [1]}).result
        time.sleep(1.1)  # the interval of the checks
        client.send(b"\n")
        assert client.getresponse().status == 401 and server.count() <= 5000


def import_copies_a_running_server(folder):
    def grape_import(*words, key="secret"):
        done = subprocess.run([built("GRAPE_PROGRAM"), "import", folder + "/copy/db", *words, "--from-qdrant",
                               f"http://127.0.0.1:{source.port}/"], env={**os.environ, "QDRANT_API_KEY": key},
                              capture_output=True, text=True, timeout=100, check=False)
        print(done.stdout + done.stderr)
        return done.returncode

    def description(server, name):
        info = server.send("GET", f"/collections/{name}").result
        return info["config"], info["payload_schema"], server.send("GET", "/aliases").result

    os.mkdir(folder + "/copy")
    with Server(folder, service__api_key="secret") as source:
        source.fill("c", 2500)
        name = "%C3%A4%20%27%25"
        for method, path, body in [
                ("PUT", name, {"sparse_vectors": {"s": {"modifier": "idf"}}, "metadata": {"a": 1}, "vectors": {
                    "m": {"size": 2, "distance": "Dot", "on_disk": True, "multivector_config": {"comparator": "max_sim"}}}}),
                ("PUT", name + "/points", {"points": [{"id": 2**64 - 1}, {
                    "id": 'a"\\', "payload": {"t": "\n", "r": 1.0},
                    "vector": {"s": {"indices": [3], "values": [0.1]}, "m": [[1, 2], [3, 4]]}}]}),
                ("PUT", name + "/index", {"field_name": "t", "field_schema": {"type": "text", "lowercase": False}}),
                ("PUT", name + "/index", {"field_name": "r", "field_schema": "float"}),
                ("POST", "aliases", {"actions": [{"create_alias": {"collection_name": "c", "alias_name": "a"}}]}),
                ("PATCH", name, {"strict_mode_config": {"enabled": True, "max_query_limit": 1, "max_points_count": 1}})]:
            assert source.send(method, "/collections/" + path, body).result
        assert (grape_import(key="wrong"), grape_import("none"), grape_import("--append")) == (8, 3, 2)
        assert not os.path.exists(folder + "/copy/db")
        assert (grape_import("c"), grape_import(), grape_import("--replace"), grape_import("--replace")) == (0, 5, 0, 0)
        with Server(folder + "/copy") as copy:
            for each in ("c", name):
                assert description(copy, each) == description(source, each)
                for server in (source, copy):
                    server.send("PATCH", "/collections/" + each, {"strict_mode_config": {"enabled": False}})
                assert all_points(copy, each) == all_points(source, each)
