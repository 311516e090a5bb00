#!/usr/bin/env python3
"""Compares all kinds of queries in Grape with the local mode of qdrant-client.

usage: queries_test.py [--cases N] [--seed N] [--kind TEXT] [--server PROGRAM]

Sends the same random requests through a Qdrant client to Grape and to local mode. The package grapedb
must be in PYTHONPATH, unless the requests go to grape-server, by gRPC.
waiting.txt lists the kinds that Grape does not support yet. The test fails if
another kind gives different answers, or if a kind in the list works. docs/testing.md has the details.
"""

import argparse
import contextlib
import json
import os
import random
import sys
import tempfile
import time

from differential_test import finish, has_oracle

HERE = os.path.dirname(os.path.abspath(__file__))
CASES, QUICK = 300, 60
# The least share of requests whose answer does not depend on the order of points with equal scores, and
# of these requests the least share that finds points.
CLEAR, TELLING = 0.5, 0.5
# The first words of the differences that consist of an error.
REFUSED = {"Grape", "Grape's", "both"}


def options():
    parser = argparse.ArgumentParser(description=__doc__.split("\n\n")[0])
    quick = os.environ.get("GRAPE_TEST_QUICK") == "1"
    parser.add_argument("--cases", type=int, default=QUICK if quick else CASES, help="requests of each kind")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--kind", default="", help="only kinds whose name contains this text")
    parser.add_argument("--server", help="the path of grape-server")
    return parser.parse_args()


@contextlib.contextmanager
def open_grape(folder, server):
    """Yields a Qdrant client for a new database."""
    if not server:
        import grapedb
        with grapedb.open(os.path.join(folder, "grape"), durability="none") as database:
            yield grapedb.qdrant_client(database)
        return
    sys.path.insert(0, os.path.join(HERE, "..", "server"))
    from qdrant_client import QdrantClient
    from server_support import Server
    with Server(folder, command=[os.path.abspath(server)]) as running:
        yield QdrantClient("127.0.0.1", port=running.port, grpc_port=running.grpc_port, prefer_grpc=True, timeout=120)


def read_waiting():
    with open(os.path.join(HERE, "waiting.txt"), encoding="utf-8") as file:
        lines = [line.split("|") for line in file if line.strip() and not line.startswith("#")]
    return {kind.strip(): feature.strip() for kind, feature in lines}


def smallest(world, route, body, fault):
    """Returns a request that is as small as possible and has the same kind of difference."""
    from query_checks import difference
    from shrink import shrink

    def fails(candidate):
        try:
            found, _ = difference(world, route, candidate)
        except Exception:  # the client cannot send it, or its answer is unclear
            return False
        return found is not None and (found == fault or not REFUSED & {found.split()[0], fault.split()[0]})
    return shrink(body, fails)


def run(world, kind, args):
    """Sends requests of one kind. Returns a description of the first difference, or None."""
    from query_cases import Cases, KINDS
    from query_checks import difference
    from query_world import Unclear
    cases = Cases(random.Random(f"{args.seed} {kind}"), world)
    made = clear = telling = 0
    while clear < args.cases and made < args.cases / CLEAR:
        made += 1
        route, body = KINDS[kind](cases)
        try:
            fault, found = difference(world, route, body)
        except Unclear:
            continue
        if fault:
            return fault, route, body
        clear += 1
        telling += found
    if clear < args.cases or telling < TELLING * clear:
        return f"only {clear} of {made} requests have a clear answer, {telling} find points", None, None
    return None


def describe(world, kind, args, fault, route, body):
    """Prints a difference with a small request that has it."""
    if route:
        body = smallest(world, route, body, fault)
        from query_checks import difference
        fault, _ = difference(world, route, body)
        print(f"POST /collections/points/{route}\n{json.dumps(body, ensure_ascii=False)}")
    print(f"{kind} differs: {fault}\nagain: --kind {kind} --seed {args.seed} --cases {args.cases}")


def main():
    if not has_oracle():
        return finish(0, [], {"oracle": "the Python package qdrant-client is not installed"})
    from query_cases import KINDS
    from query_world import World
    args, waiting = options(), read_waiting()
    chosen = [kind for kind in KINDS if args.kind in kind]
    failed = [f"{kind} is in waiting.txt, but not a kind" for kind in waiting if kind not in KINDS]
    passed = 0
    print(f"seed {args.seed}, {args.cases} requests of each kind", flush=True)
    with tempfile.TemporaryDirectory(prefix="grape-queries-") as folder, open_grape(folder, args.server) as client:
        world = World(client, args.seed)
        for kind in chosen:
            started = time.monotonic()
            difference = run(world, kind, args)
            if difference and (args.kind or kind not in waiting):
                describe(world, kind, args, *difference)
            passed += not difference and kind not in waiting
            if bool(difference) != (kind in waiting):
                failed.append(kind if difference else f"{kind} works: delete its line in waiting.txt")
            print(f"{kind}: {time.monotonic() - started:.1f} s", flush=True)
    print(f"waiting: {', '.join(kind for kind in chosen if kind in waiting) or 'none'}")
    return finish(passed, failed, {})


if __name__ == "__main__":
    sys.exit(main())
