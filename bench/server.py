#!/usr/bin/env python3
"""Measures what the server adds to the library, on loopback. Use a machine that is otherwise idle.

- The median time of a small search: embedded, over REST and over gRPC, one request at a time.
- How many of these searches the server answers in a second, and its CPU time for each. nginx, which sends the same
  reply as a fixed text, is the baseline. The three take turns, and the best round counts.
- The resident memory of an idle server with an empty database, and how far one large write over REST raises it.
- The CPU time of the client and of the server during an upload through qdrant-client, and of the same import in the library.

wrk sends the searches over REST, and h2load the others; they share the cores with the server. The embedded time includes
a call through ctypes, which takes about 2 us.
"""

import argparse
import contextlib
import ctypes
import json
import os
import re
import socket
import statistics
import struct
import subprocess
import sys
import tempfile
import time

import numpy
from qdrant_client import QdrantClient, grpc, models

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "tests", "server"))
from server_support import Server, wait_until  # noqa: E402

POINTS, DIM, LIMIT = 100, 32, 10
UPLOAD_DIM, UPLOAD_BATCH = 384, 256
RANDOM = numpy.random.default_rng(1)
QUERY = RANDOM.random(DIM, numpy.float32)
REST_ROUTE, REST_SEARCH = "/collections/small/points/query", {"query": QUERY.tolist(), "limit": LIMIT}


def connect(server, **options):
    return QdrantClient("127.0.0.1", port=server.port, grpc_port=server.grpc_port, check_compatibility=False,
                        timeout=120, **options)


def resident_mb(server, field="VmRSS"):
    with open(f"/proc/{server.process.pid}/status", encoding="ascii") as file:
        return next(int(line.split()[1]) for line in file if line.startswith(field)) * 1024 / 1e6


def cpu_s(server):
    return process_cpu_s(server.process)


def process_cpu_s(process):
    with open(f"/proc/{process.pid}/stat", encoding="ascii") as file:
        user, system = file.read().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def embedded_us(library_path, folder, count):
    """Returns the median time of grape_search() in the database of a stopped server."""
    library, db, found = ctypes.CDLL(library_path), ctypes.c_void_p(), ctypes.c_size_t()
    if library.grape_open(os.path.join(folder, "db").encode(), None, ctypes.byref(db), None) != 0:
        sys.exit("cannot open the database")
    arguments = (db, b"small", (ctypes.c_float * DIM)(*QUERY), DIM, ctypes.c_size_t(LIMIT), None,
                 (ctypes.c_uint64 * LIMIT)(), (ctypes.c_float * LIMIT)(), None, ctypes.byref(found), None)
    times_ns = []
    for _ in range(count):
        started = time.perf_counter_ns()
        status = library.grape_search(*arguments)
        times_ns.append(time.perf_counter_ns() - started)
        if status != 0 or found.value != LIMIT:
            sys.exit(f"grape_search() failed with status {status}")
    library.grape_close(db, None)
    return statistics.median(times_ns) / 1000


def search_load(server, api, count, connections):
    """Sends searches. Returns their median time in us, and their number per second."""
    if api == "gRPC":
        message = grpc.QueryPoints(collection_name="small", limit=LIMIT,
                                   query={"nearest": {"dense": {"data": QUERY.tolist()}}}).SerializeToString()
        body = struct.pack(">BI", 0, len(message)) + message
        target = ["-H", "content-type: application/grpc", f"http://127.0.0.1:{server.grpc_port}/qdrant.Points/Query"]
        successes = 'grpc_responses_total{endpoint="/qdrant.Points/Query",status="0"}'
    else:
        body = json.dumps(REST_SEARCH).encode()
        target = ["--h1", f"http://127.0.0.1:{server.port}{REST_ROUTE}"]
        successes = ('rest_responses_total{method="POST",endpoint="/collections/{collection_name}/points/query",'
                     'status="200"}')
    before = server.metric(successes)
    with tempfile.NamedTemporaryFile() as body_file, tempfile.NamedTemporaryFile("r") as log:
        body_file.write(body)
        body_file.flush()
        subprocess.run(["h2load", "-n", str(count), "-c", str(connections), "-d", body_file.name,
                        "--log-file", log.name, *target], check=True, stdout=subprocess.DEVNULL)
        rows = [[int(each) for each in line.split()] for line in log]  # start, status, duration; in us
    # h2load does not see the status of gRPC.
    if server.metric(successes) - before != count:
        sys.exit(f"some searches over {api} failed")
    duration_us = max(start + took for start, _, took in rows) - min(start for start, _, _ in rows)
    return statistics.median(took for _, _, took in rows), count / duration_us * 1e6


@contextlib.contextmanager
def nginx(program, folder, reply):
    """Runs one process that answers each request with `reply`. Yields it and its port."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    temporary = "".join(f"{kind}_temp_path {folder};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    with open(f"{folder}/nginx.conf", "w", encoding="ascii") as file:
        file.write(f"daemon off; master_process off; pid {folder}/nginx.pid; events {{}} http {{ access_log off; {temporary} "
                   f"keepalive_requests 100000000; default_type application/json; "
                   f"server {{ listen 127.0.0.1:{port}; return 200 '{reply}'; }} }}")
    with subprocess.Popen([program, "-e", "stderr", "-c", f"{folder}/nginx.conf"]) as process:
        try:
            wait_until(lambda: os.path.exists(f"{folder}/nginx.pid"))
            yield process, port
        finally:
            process.terminate()


def wrk_load(process, port, connections):
    """Sends searches for two seconds. Returns the CPU time of the process for each in us, and their number per second."""
    with tempfile.NamedTemporaryFile("w") as script:
        script.write(f"wrk.method = 'POST'; wrk.body = '{json.dumps(REST_SEARCH)}'")
        script.flush()
        before_s = process_cpu_s(process)
        report = subprocess.check_output(["wrk", "-t1", f"-c{connections}", "-d2s", "-s", script.name,
                                          f"http://127.0.0.1:{port}{REST_ROUTE}"], text=True)
    if "Non-2xx" in report or "errors" in report:
        sys.exit(report)
    count = int(re.search(r"(\d+) requests in", report)[1])
    return (process_cpu_s(process) - before_s) / count * 1e6, count / 2


def compare_loads(server, options):
    count, connections = options.searches, options.connections

    def grpc_load():
        before_s = cpu_s(server)
        rate = search_load(server, "gRPC", count, connections)[1]
        return (cpu_s(server) - before_s) / count * 1e6, rate

    reply = server.send("POST", REST_ROUTE, REST_SEARCH).body.decode()
    with nginx(options.nginx, server.folder, reply) as (process, port):
        rounds = [(wrk_load(process, port, connections), wrk_load(server.process, server.port, connections), grpc_load())
                  for _ in range(3)]
    for name, results in zip(("nginx", "REST", "gRPC"), zip(*rounds)):
        print(f"  {name:8} CPU {min(results)[0]:4.1f} us, {min(results)[1]:.0f} per second on {connections} connections")


def import_s(library_path, folder, vectors):
    """Returns the CPU time that upload() takes with grape_upsert()."""
    library, db = ctypes.CDLL(library_path), ctypes.c_void_p()
    create = json.dumps({"create_collection": {"collection_name": "import", "optimizers_config": {"indexing_threshold": 0},
                                               "vectors": {"size": UPLOAD_DIM, "distance": "Cosine"}}}).encode()
    ids = numpy.arange(len(vectors), dtype=numpy.uint64)
    batches = []
    for first in range(0, len(vectors), UPLOAD_BATCH):
        payloads = [json.dumps({"n": int(i)}).encode() for i in ids[first:first + UPLOAD_BATCH]]
        batches.append((ids[first:].ctypes.data_as(ctypes.c_void_p), vectors[first:].ctypes.data_as(ctypes.c_void_p),
                        ctypes.c_size_t(len(payloads)), UPLOAD_DIM, (ctypes.c_char_p * len(payloads))(*payloads)))
    failed = library.grape_open(os.path.join(folder, "db").encode(), None, ctypes.byref(db), None) or library.grape_request(
        db, 1, create, ctypes.c_size_t(len(create)), None, ctypes.c_size_t(0), None, None)
    started_s = time.process_time()
    if failed or any(library.grape_upsert(db, b"import", *batch, None) for batch in batches):
        sys.exit("the import failed")
    took_s = time.process_time() - started_s
    library.grape_close(db, None)
    return took_s


def upload(server, api, vectors):
    client = connect(server, prefer_grpc=api == "gRPC")
    # Without a graph, whose build would count as time of the upload.
    client.create_collection(api, models.VectorParams(size=UPLOAD_DIM, distance="Cosine"),
                             optimizers_config=models.OptimizersConfigDiff(indexing_threshold=0))
    payloads = [{"n": i} for i in range(len(vectors))]
    started = time.monotonic(), time.process_time(), cpu_s(server)
    client.upload_collection(api, vectors, payloads, range(len(vectors)), batch_size=UPLOAD_BATCH, wait=True)
    wall, own, other = (now - then for now, then in zip((time.monotonic(), time.process_time(), cpu_s(server)), started))
    if server.count(api) != len(vectors):
        sys.exit(f"the upload over {api} is incomplete")
    print(f"  {api:8} {wall:6.2f} s, CPU of the client {own:.2f} s, CPU of the server {other:.2f} s")


def large_writes(command):
    """Prints the peak memory of a new server for an upsert of 8 MB, as a multiple of that size."""
    shapes = {"vectors": (RANDOM.random(UPLOAD_DIM).tolist(), {}),
              "vectors of single digits": ([1] * UPLOAD_DIM, {}),
              "payloads of single digits": ([1], {"list": [1] * 1000}),
              "tiny points": ([1], {})}
    for name, (vector, payload) in shapes.items():
        rest = json.dumps({"vector": vector, "payload": payload}, separators=(",", ":"))[1:]
        points = ",".join(f'{{"id":{i},{rest}' for i in range(8_000_000 // (len(rest) + 13)))
        body = f'{{"points":[{points}]}}'.encode()
        with tempfile.TemporaryDirectory(prefix="grape-bench-") as folder, Server(folder, command=command) as server:
            connect(server).create_collection("large", models.VectorParams(size=len(vector), distance="Dot"),
                                              optimizers_config=models.OptimizersConfigDiff(indexing_threshold=0))
            before_mb = resident_mb(server)
            reply = server.send("PUT", "/collections/large/points?wait=true", body)
            if reply.status != 200:
                sys.exit(f"the write of {name} failed: {reply.body}")
            print(f"  {name}: {(resident_mb(server, 'VmHWM') - before_mb) * 1e6 / len(body):.1f}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--server", required=True, help="the program grape-server")
    parser.add_argument("--library", help="libgrape.so of the same build; default: in its build folder")
    parser.add_argument("--nginx", default="nginx", help="the program")
    parser.add_argument("--searches", type=int, default=50_000, help="for each measurement")
    parser.add_argument("--connections", type=int, default=32, help="for the searches per second")
    parser.add_argument("--points", type=int, default=50_000, help="for each upload")
    options = parser.parse_args()
    command = [os.path.abspath(options.server)]
    library = os.path.abspath(options.library or os.path.dirname(command[0]) + "/../../capi/libgrape.so")
    with tempfile.TemporaryDirectory(prefix="grape-bench-") as folder:
        with Server(folder, command=command) as server:
            time.sleep(1)
            print(f"idle server: {resident_mb(server):.1f} MB resident")
            client = connect(server)
            client.create_collection("small", models.VectorParams(size=DIM, distance="Dot"))
            client.upload_collection("small", RANDOM.random((POINTS, DIM), numpy.float32), ids=range(POINTS), wait=True)
            client.close()
        print(f"search for {LIMIT} of {POINTS} points with {DIM} dimensions:")
        embedded = embedded_us(library, folder, options.searches)
        print(f"  embedded p50 {embedded:4.0f} us")
        with Server(folder, command=command) as server:
            for api in ("REST", "gRPC"):
                median_us, _ = search_load(server, api, options.searches, 1)
                print(f"  {api:8} p50 {median_us:4.0f} us ({median_us - embedded:+.0f} us)")
            compare_loads(server, options)
            print(f"upload of {options.points} points with {UPLOAD_DIM} dimensions through qdrant-client:")
            vectors = RANDOM.random((options.points, UPLOAD_DIM), numpy.float32)
            for api in ("REST", "gRPC"):
                upload(server, api, vectors)
        print(f"  embedded CPU {import_s(library, folder, vectors):.2f} s")
    print("peak memory of a large write / size of its body:")
    large_writes(command)


if __name__ == "__main__":
    main()
