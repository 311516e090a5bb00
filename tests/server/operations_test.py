"""Tests settings, logs, metrics, snapshots, shutdown and crashes.

The variable GRAPE_PROGRAM names the program `grape`; GRAPE_SEED repeats the random choices.
"""

import contextlib
import hashlib
import http.client
import io
import itertools
import json
import os
import random
import re
import shutil
import signal
import socket
import subprocess
import tarfile
import threading

from programs import built
from server_support import HAS_SANITIZER, ROOT, Server, program, read_to_end, wait_until


def run(*words, code=0, stdin="", **environment):
    done = subprocess.run([program(), *words], env={**os.environ, **environment}, capture_output=True,
                          input=stdin, text=True, timeout=60, check=False)
    assert done.returncode == code, done
    return done.stdout + done.stderr


def write(path, text):
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    return path


def later_sources_override_earlier_ones(folder):
    file = write(folder + "/a.yaml", "service:\n  http_port: 1\n  grpc_port: null\nstorage: {wal: {size: 3}}")
    words, environment = ["--print-config", "--config", file], {}
    assert "http_port: 1\n" in run(*words) and "enable_grpc: false" in run(*words)
    for port, name in enumerate(["QDRANT__SERVICE__HTTP_PORT", "GRAPE__SERVICE__HTTP_PORT"], 2):
        environment[name] = str(port)
        assert f"http_port: {port}\n" in run(*words, **environment)
    printed = run(*words, "--port", "4", folder, **environment)
    assert "http_port: 4\n" in printed
    assert run("--print-config", "--config", write(file, printed)) == printed


def only_a_server_with_a_key_and_tls_listens_on_all_addresses(folder):
    key, tls = {"QDRANT__SERVICE__API_KEY": "s3cret"}, {"GRAPE__SERVICE__ENABLE_TLS": "true"}
    for variables in ({}, key, tls):
        printed = run("--print-config", folder, **variables)
        assert 'host: "127.0.0.1"' in printed and '"0.0.0.0"' not in printed and "s3cret" not in printed
    assert 'host: "0.0.0.0"' in run("--print-config", folder, **key, **tls)


def a_configuration_from_a_pipe_keeps_its_keys(folder):
    words, key = ("--print-config", "--config", "/dev/stdin"), "service: {api_key: s3cret}"
    assert "# api_key: set" in run(*words, stdin=key)
    assert "more than one document" in run(*words, stdin="log_level: info\n---\n" + key, code=2)
    assert "cannot be read" in run("--print-config", "--config", folder, code=2)
    assert "not with tabs" in run(*words, stdin="service:\n\thttp_port: 1\n", code=2)
    assert "tabs" not in run(*words, stdin="service: [\n", code=2)


def a_pipe_is_not_reloaded(folder):
    os.mkfifo(pipe := folder + "/pipe")
    threading.Thread(target=write, args=(pipe, "service: {api_key: s3cret}"), daemon=True).start()
    with Server(folder, "--config", pipe) as server:
        server.process.send_signal(signal.SIGHUP)
        wait_until(lambda: server.events("not reloaded"))
        assert server.send("GET", "/collections").status == 401


def empty_keys_are_errors(folder):
    for group, name in [("service", "api_key"), ("service", "alt_api_key"), ("service", "read_only_api_key"),
                        ("storage", "encryption_key")]:
        error = f"{group}.{name}: is empty"
        for text in (f"{group}:\n  {name}:\n", f"{group}: {{{name}: ''}}"):
            assert error in run("--print-config", "--config", write(folder + "/a.yaml", text), code=2)
        for prefix in ("GRAPE", "QDRANT"):
            assert error in run("--print-config", code=2, **{f"{prefix}__{group}__{name}".upper(): ""})
    assert "GRAPE_KEY" in run("--print-config", code=2, GRAPE_KEY="")
    run("--print-config", "--config", os.path.join(ROOT, "packaging", "debian", "server.yaml"))


def the_key_of_the_command_encrypts_the_database(folder):
    with Server(folder, command=["env", "GRAPE_KEY=passphrase:first", program()]) as server:
        server.fill()
    assert "encrypted" in run(folder + "/db", "--port", "0", "--grpc-port", "0", code=1)
    variables = ["GRAPE__STORAGE__ENCRYPTION_KEY=passphrase:first", "GRAPE_KEY=passphrase:second"]
    with Server(folder, command=["env", *variables, program()]) as server:
        assert server.count() == 3


def invalid_settings_are_explained(folder):
    database = folder + "/db"
    assert "directory" in run(code=2)
    assert "0 to 65535" in run(database, "--port", "65536", code=2)
    assert "unknown setting" in run(database, code=2, GRAPE__SERVICE__APIKEY="a")
    assert "requires service.api_key" in run(database, "--set", "service.jwt_rbac=true", code=2)
    for text in ("service: [", "service: {api_key: [a]}", "a: &a {b: *a}", "text"):
        assert "a.yaml" in run(database, "--config", write(folder + "/a.yaml", text), code=2)
    # A key must not be ignored.
    for text in ("storage: {api_key: s3cret}", "service: {api-key: s3cret}", "service:\n  api_key:s3cret",
                 "encryption_key: s3cret", "service: {api_key:s3cret}", "service: {api_key=s3cret}",
                 "service:\n  - api_key: s3cret", "service: &a [*a, {api_key: s3cret}]",
                 "server: [{api_key: s3cret}]", "log_level: info\n---\nservice: {api_key: s3cret}",
                 "{log_level: info}, {service: {api_key: s3cret}}", ","):
        assert "s3cret" not in run("--print-config", "--config", write(folder + "/a.yaml", text), code=2)
    assert "cert.pem: No such file" in run(database, "--set", "service.enable_tls=true", code=1)
    assert not os.path.exists(database)
    with Server(folder) as server:
        assert "in use by process" in run(database, "--port", "0", "--grpc-port", "0", code=1)
        assert "Address already in use" in run(folder + "/other", "--port", str(server.port), code=1)


def the_documentation_lists_all_settings(folder):
    with open(os.path.join(ROOT, "docs", "server-reference.md"), encoding="utf-8") as file:
        assert run("--print-config") in file.read(), "copy the output of --print-config to docs/server-reference.md"
    assert not os.listdir(folder)


def the_commands_of_the_documentation_work(folder):
    with open(os.path.join(ROOT, "docs", "server.md"), encoding="utf-8") as file:
        script = "".join(re.findall(r"^```sh\n(.*?)^```", file.read(), re.M | re.S))
    path = os.path.dirname(built("GRAPE_PROGRAM")) + ":" + os.environ["PATH"]
    with Server(folder) as server:
        server.fill("words", 6038)
        done = subprocess.run(["bash", "-ec", script.replace("6333", str(server.port))], cwd=folder, text=True,
                              env={**os.environ, "PATH": path, "no_proxy": "*"}, capture_output=True, check=False)
    assert done.returncode == 0 and '"id":6037' in done.stdout and '"points":1000' in done.stdout, done
    assert done.stdout.count('"result":true') == 3, done


def systemd_learns_when_the_server_is_ready(folder):
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(folder + "/notify")
        systemd.settimeout(60)
        with Server(folder, command=["env", f"NOTIFY_SOCKET={folder}/notify", program()]):
            assert systemd.recv(100) == b"READY=1"
        words = [program(), folder + "/db", "--port", "0", "--grpc-port", "0"]
        variables = {**os.environ, "NOTIFY_SOCKET": folder + "/notify", "GRAPE_KEY": "passphrase:not its key"}
        assert subprocess.run(words, env=variables, capture_output=True, timeout=60, check=False).returncode == 78


def grape_serve_starts_the_server(folder):
    path = os.environ["PATH"]
    os.environ["PATH"] = os.path.dirname(program())
    try:
        with Server(folder, command=[built("GRAPE_PROGRAM"), "serve"]) as server:
            server.fill()
    finally:
        os.environ["PATH"] = path


def slow_requests_are_logged_with_their_ids(folder):
    trace = "4bf92f3577b34da6a3ce929d0e0e4736"
    with Server(folder, service__slow_query_secs=0) as server:
        reply = server.send("GET", "/collections/c", None, {"traceparent": f"00-{trace}-00f067aa0ba902b7-01"})
        [event] = server.events("slow request")
        assert [event[name] for name in ("request_id", "trace_id", "status", "collection")] == [
            reply.headers["x-request-id"], trace, 404, "c"]


def metrics_have_the_measured_recall(folder):
    with Server(folder) as server:
        server.send("PUT", "/collections/r", {"vectors": {"size": 2, "distance": "Euclid"}, "recall": 0.9,
                                              "optimizers_config": {"indexing_threshold": 1}})
        server.send("PUT", "/collections/r/points", {"points": [
            {"id": number, "vector": [number % 50, number // 50]} for number in range(2000)]})
        line = re.compile(r'^grape_graph_recall\{id="r",vector="",method="graph",codes="\w+"\} (.*)$', re.MULTILINE)
        found = wait_until(lambda: line.search(server.send("GET", "/metrics").body.decode()))
        assert 0.9 <= float(found[1]) <= 1


def metrics_count_requests(folder):
    with Server(folder) as server:
        server.fill()
        for _ in range(3):
            server.count()
        for path in ("/", "/a", "/b", "/collections"):
            server.send("GET", path)
        lines = server.send("GET", "/metrics").body.decode().splitlines()
        values = dict(line.rsplit(" ", 1) for line in lines if line[0] != "#")
        assert len(values) >= 100
        assert all(re.fullmatch(r'\w+(\{\w+="[^"]*"(,\w+="[^"]*")*\})?', name) for name in values)
        labels = 'method="POST",endpoint="/collections/{collection_name}/points/count",status="200"'
        assert values[f"rest_responses_total{{{labels}}}"] == "3"
        assert values[f'rest_responses_duration_seconds_bucket{{{labels},le="30"}}'] == "3"
        assert values['rest_responses_total{endpoint="other",status="404"}'] == "2"
        assert values['collection_points{id="c"}'] == "3"
        assert values['collection_vectors{collection="c",vector=""}'] == values["collections_vector_total"] == "3"
        assert values['collection_update_queue_length{id="c"}'] == values["cluster_enabled"] == "0"
        assert 3 < int(values["process_open_fds"]) < int(values["process_max_fds"]) and int(values["process_threads"]) > 1
        assert int(values["process_open_mmaps"]) > 10 and int(values["memory_resident_bytes"]) > 1 << 20
        responses = server.send("GET", "/telemetry").result["requests"]["rest"]["responses"]
        assert responses["PUT /collections/{collection_name}/points"]["200"]["count"] == 1


def metrics_count_the_costs_of_each_collection(folder):
    def cost(name):
        return server.metric(f'collection_hardware_metric_{name}{{id="c"}}')

    with Server(folder) as server:
        server.fill("other")
        assert server.send("PUT", "/collections/c", {"vectors": {"size": 100, "distance": "Dot"}}).result
        points = [{"id": each, "vector": [1] * 100, "payload": {"text": "x" * 1000}} for each in range(10)]
        assert server.send("PUT", "/collections/c/points", {"points": points}).result
        assert server.send("POST", "/collections/c/points/query",
                           {"query": 1, "limit": 3, "with_payload": True, "with_vector": True}).result
        assert (cost("vector_io_write"), cost("vector_io_read")) == (4000, 1200) and cost("cpu") > 0
        assert (cost("payload_io_write") // 1000, cost("payload_io_read") // 1000) == (10, 3)
        assert server.send("DELETE", "/collections/c").result and cost("cpu") == 0


def metrics_follow_the_memory(folder):
    if HAS_SANITIZER:
        return  # it replaces the allocator
    with Server(folder) as server:
        names = ["memory_allocated_bytes", "memory_active_bytes"]
        before = [server.metric(name) for name in names]
        server.send("PUT", "/collections/c", {"vectors": {"size": 1024, "distance": "Dot"}})
        assert server.send("PUT", "/collections/c/points", {"points": [
            {"id": number, "vector": [1] * 1024} for number in range(1000)]}).result
        for name, old in zip(names, before, strict=True):
            assert server.metric(name) > old + 3_000_000, name
        assert server.metric("memory_active_bytes") < server.metric("memory_resident_bytes")
        assert server.metric("memory_retained_bytes") > 0


def a_snapshot_is_a_database_in_a_tar_file(folder):
    with Server(folder) as server:
        server.fill("c", 20_000)
        server.fill("d")
        assert [server.send(method, "/collections/e/snapshots").status for method in ("POST", "GET")] == [404, 404]
        server.send("POST", "/collections/aliases", {"actions": [
            {"create_alias": {"collection_name": "c", "alias_name": "e"}}]})
        for start, names in [("/collections/c", ["c"]), ("", ["c", "d"])]:
            created = server.send("POST", start + "/snapshots").result
            assert server.send("GET", start.replace("s/c", "s/e") + "/snapshots").result == [created]
            path = f"{start}/snapshots/{created['name']}"
            assert server.send("GET", f"/collections/d/snapshots/{created['name']}").status == 404
            download = server.send("GET", path, None, {"x-request-id": "r1"})
            assert download.headers["x-request-id"] == "r1"
            data = download.body
            assert (len(data), hashlib.sha256(data).hexdigest()) == (created["size"], created["checksum"])
            copy = f"{folder}/copy{len(names)}"
            with tarfile.open(fileobj=io.BytesIO(data)) as archive:
                archive.extractall(copy + "/db")
            with Server(copy) as restored:
                assert [each["name"] for each in restored.send("GET", "/collections").result["collections"]] == names
                assert restored.count() == 20_000
            with server.connect() as connection:  # a client that leaves
                connection.sendall(f"GET {path} HTTP/1.1\r\n\r\n".encode())
                connection.recv(1)
            assert server.send("DELETE", path).result
            assert server.send("GET", start + "/snapshots").result == []


def a_shutdown_finishes_accepted_requests(folder):
    body = json.dumps({"points": [{"id": 9, "vector": [1, 1]}]}).encode()
    start = b"PUT /collections/c/points HTTP/1.1\r\nexpect: 100-continue\r\ncontent-length: %d\r\n\r\n" % len(body)
    with Server(folder) as server, server.connect() as idle, server.connect() as busy:
        server.fill()
        busy.sendall(start)
        assert b" 100 " in busy.recv(100)
        server.process.terminate()
        assert read_to_end(idle) == b""
        busy.sendall(body)
        assert re.match(rb"HTTP/1.1 200 .*connection: close", read_to_end(busy), re.S)
        assert server.process.wait(60) == 0
    with Server(folder, service__shutdown_timeout_sec=1) as server, server.connect() as stalled:
        assert server.count() == 4
        stalled.sendall(start)
        stalled.recv(100)
        server.stop()


def a_kill_loses_no_acknowledged_write(folder):
    seed = int(os.environ.get("GRAPE_SEED", random.randrange(1 << 32)))
    print("seed", seed)
    choices, numbers, acknowledged, size = random.Random(seed), itertools.count(1), [], 10

    def write_batches():
        with contextlib.closing(server.client()) as client, contextlib.suppress(OSError, http.client.HTTPException):
            for batch in numbers:
                points = [{"id": batch * size + i, "vector": [batch, i], "payload": {}} for i in range(size)]
                client.request("PUT", "/collections/c/points", json.dumps({"points": points}))
                response = client.getresponse()
                response.read()
                if response.status == 200:
                    acknowledged.append(batch)

    with Server(folder) as server:
        server.fill(count=1)
    for _ in range(int(os.environ.get("GRAPE_KILLS", 5))):
        with Server(folder) as server:
            writers = [threading.Thread(target=write_batches) for _ in range(6)]
            goal = len(acknowledged) + choices.randint(1, 150)
            for writer in writers:
                writer.start()
            wait_until(lambda: len(acknowledged) >= goal)
            server.process.kill()
            server.process.wait()
            for writer in writers:
                writer.join()
    with Server(folder) as server:
        points = server.send("POST", "/collections/c/points/scroll", {"limit": 1_000_000, "offset": size}).result
    batches = {batch: len(list(group)) for batch, group
               in itertools.groupby(point["id"] // size for point in points["points"])}
    assert set(batches.values()) == {size} and set(acknowledged) <= set(batches)


def the_server_belongs_to_its_directory(folder):
    path, point = os.path.join(folder, "db"), {"points": [{"id": 9, "vector": [1, 1]}]}
    with Server(folder) as server:
        os.rename(path, path + ".old")
        os.mkdir(path)
        server.fill()
        shutil.rmtree(path + ".old")
        refused = server.send("PUT", "/collections/c/points", point)
        assert refused.status >= 400 and b"deleted or replaced" in refused.body, refused
        assert server.send("GET", "/health").status == 503
    assert os.listdir(path) == []
