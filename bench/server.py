#!/usr/bin/env python3
"""Measures what the server adds to the library, on loopback. Use a machine that is otherwise idle.

- The median time of a small search: embedded, over REST and over gRPC, one request at a time.
- How many of these searches the server answers in a second.
- The resident memory of an idle server with an empty database.
- The CPU time of the client and of the server during an upload through qdrant-client.

h2load sends the searches, and shares the cores with the server. The embedded time includes a call through
ctypes, which takes about 2 us.
"""

import argparse
import ctypes
import json
import os
import statistics
import struct
import subprocess
import sys
import tempfile
import time

import numpy
from qdrant_client import QdrantClient, grpc, models

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "tests", "server"))
from server_support import Server  # noqa: E402

POINTS, DIM, LIMIT = 100, 32, 10
UPLOAD_DIM, UPLOAD_BATCH = 384, 256
RANDOM = numpy.random.default_rng(1)
QUERY = RANDOM.random(DIM, numpy.float32)


def connect(server, **options):
    return QdrantClient("127.0.0.1", port=server.port, grpc_port=server.grpc_port, check_compatibility=False,
                        timeout=120, **options)


def resident_mb(server):
    with open(f"/proc/{server.process.pid}/status", encoding="ascii") as file:
        return next(int(line.split()[1]) for line in file if line.startswith("VmRSS")) * 1024 / 1e6


def cpu_s(server):
    with open(f"/proc/{server.process.pid}/stat", encoding="ascii") as file:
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
        body = json.dumps({"query": QUERY.tolist(), "limit": LIMIT}).encode()
        target = ["--h1", f"http://127.0.0.1:{server.port}/collections/small/points/query"]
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


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--server", required=True, help="the program grape-server")
    parser.add_argument("--library", help="libgrape.so of the same build; default: in its build folder")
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
                _, rate = search_load(server, api, options.searches, options.connections)
                print(f"  {api:8} p50 {median_us:4.0f} us ({median_us - embedded:+.0f} us), "
                      f"{rate:.0f} per second on {options.connections} connections")
            print(f"upload of {options.points} points with {UPLOAD_DIM} dimensions through qdrant-client:")
            vectors = RANDOM.random((options.points, UPLOAD_DIM), numpy.float32)
            for api in ("REST", "gRPC"):
                upload(server, api, vectors)


if __name__ == "__main__":
    main()
