#!/usr/bin/env python3
"""Runs schemathesis against a server of its own: run.py GRAPE_SERVER [--cluster] [--document FILE] [OPTION...].

It fails if a reply has status 500 or differs from /openapi.json, or if the server ends. `./dev openapi` installs the
packages and runs this script. Other options go to `schemathesis run`, for example `--max-examples 500`, `--seed 1`
or `--include-operation-id query_points`. `--phases coverage` tries the bounds of each member instead of random values,
which takes much longer.
"""

import argparse
import contextlib
import os
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parents[1] / "cluster")]
from cluster_support import Cluster
from server_support import Server

# With recovery from URLs, the server would connect to the generated locations.
SETTINGS = {"service__enable_snapshot_url_recovery": "false"}


@contextlib.contextmanager
def started(folder, is_cluster):
    if is_cluster:
        with Cluster(folder, cluster__shard_number=2, **SETTINGS) as cluster:
            yield cluster[1]
    else:
        with Server(folder, **SETTINGS) as server:
            yield server


def main():
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("server", help="the program")
    parser.add_argument("--cluster", action="store_true", help="test a cluster of three nodes")
    parser.add_argument("--document", type=Path, help="use this file instead of the server's /openapi.json")
    args, options = parser.parse_known_args()
    os.environ["GRAPE_SERVER"] = args.server
    with tempfile.TemporaryDirectory(prefix="grape-openapi-") as folder, started(folder, args.cluster) as server:
        document = Path(folder, "openapi.json")
        document.write_bytes(args.document.read_bytes() if args.document else server.send("GET", "/openapi.json").body)
        url = f"http://{server.host}:{server.port}"
        environment = {**os.environ, "SCHEMATHESIS_HOOKS": str(HERE / "hooks.py"), "PYTHONPATH": str(HERE.parent),
                       "GRAPE_URL": url, "NO_PROXY": server.host}
        command = [sys.executable, "-B", "-m", "schemathesis.cli", "--config-file", HERE / "schemathesis.toml", "run",
                   document, "--url", url, "--phases", "fuzzing", *options]
        status = subprocess.run(command, cwd=folder, env=environment, check=False).returncode
        assert server.send("GET", "/healthz").status == 200
    return status


if __name__ == "__main__":
    sys.exit(main())
