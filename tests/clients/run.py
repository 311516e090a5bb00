#!/usr/bin/env python3
"""Runs Qdrant's clients, and programs that use them, against the server. README.md describes the tests.

Each test has a folder in build/clients for its packages and compiled files.
"""

import argparse
import functools
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time

HERE = os.path.dirname(os.path.abspath(__file__))
TESTS = os.path.dirname(HERE)
ROOT = os.path.dirname(TESTS)
BUILD = os.path.join(os.environ.get("GRAPE_BUILD", os.path.join(ROOT, "build")), "clients")
sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(TESTS, "server"))
from server_support import Server  # pylint: disable=wrong-import-position

KEY = "key-of-the-test"


class Skipped(Exception):
    pass


def is_installed(program, minimum):
    if not shutil.which(program):
        return False
    printed = subprocess.run([program, "version" if program == "go" else "--version"], text=True,
                             capture_output=True).stdout
    found = re.search(r"(\d+)\.(\d+)", printed)
    return found and (int(found[1]), int(found[2])) >= minimum


def need(program, *minimum):
    if not is_installed(program, minimum):
        raise Skipped(f"needs {program} {minimum[0]}.{minimum[1]} or later")


def download(folder, *command):
    if subprocess.run(command, cwd=folder).returncode:
        raise Skipped(f"packages could not be downloaded: {' '.join(command)}")


def copy(name):
    return shutil.copytree(os.path.join(HERE, name), os.path.join(BUILD, name), dirs_exist_ok=True)


def run(command, folder, **variables):
    """Shows the output of a command, and returns it."""
    lines = []
    with subprocess.Popen(command, cwd=folder, env=dict(os.environ, **variables), text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
        for line in process.stdout:
            print(line, end="", flush=True)
            lines.append(line)
    assert process.returncode == 0, f"`{' '.join(command)}` exited with {process.returncode}"
    return "".join(lines)


def scenario(options, folder, *command):
    with tempfile.TemporaryDirectory(prefix="grape-clients-") as data, \
            Server(data, command=[options.server], service__api_key=KEY) as server:
        printed = run(["timeout", "300", *command], folder, REST_PORT=str(server.port),
                      GRPC_PORT=str(server.grpc_port), API_KEY=KEY)
    # The clients only print a warning if their check of the version fails.
    assert "compatib" not in printed, "the client did not accept the version of the server"


def javascript(script, options):
    folder = copy("javascript")
    need("node", 26, 0)
    download(folder, "npm", "install", "--no-audit", "--no-fund", "--loglevel=error")
    scenario(options, folder, "node", script)


def go(options):
    need("go", 1, 27)
    folder = copy("go")
    download(folder, "go", "mod", "download")
    run(["go", "build"], folder)
    scenario(options, folder, "./scenario")


def rust(options):
    need("cargo", 1, 100)
    folder = copy("rust")
    download(folder, "cargo", "fetch", "--quiet")
    run(["cargo", "build", "--quiet", "--target-dir", "target"], folder)
    scenario(options, folder, "target/debug/scenario")


def java(options):
    need("javac", 25, 0)
    need("mvn", 3, 10)
    folder = copy("java")
    shutil.rmtree(os.path.join(folder, "target"), ignore_errors=True)
    download(folder, "mvn", "--batch-mode", "--quiet", "dependency:copy-dependencies")
    # The client logs each failed call with a stack trace, also the expected ones.
    scenario(options, folder, "java", "-Dorg.slf4j.simpleLogger.log.io.qdrant.client.QdrantClient=off",
             "-cp", "target/dependency/*", "Scenario.java")


def framework(package, protocol, options):
    folder = os.path.join(TESTS, "frameworks")
    more = [os.path.join(folder, package, "test_vector_store.py")] if package == "langchain-qdrant" else []
    printed = run([sys.executable, "frameworks_test.py", os.path.join(TESTS, "server"), package, *more], folder,
                  GRAPE_TEST_SERVER=options.server, GRAPE_TEST_PROTOCOL=protocol)
    if printed.endswith("1 skipped\n"):
        raise Skipped("pip could not download the package")


def python_folder(name):
    """Copies a folder, and installs its requirements.txt in its subfolder `venv`."""
    folder = copy(name)
    if not os.path.exists(os.path.join(folder, "venv", "bin", "pip")):
        run([sys.executable, "-m", "venv", "venv"], folder)
    download(folder, "venv/bin/pip", "install", "--quiet", "--disable-pip-version-check", "--no-compile",
             "--requirement", "requirements.txt")
    return folder


def examples(options):
    build = options.server.removesuffix("/net/server/grape-server")
    package_parent = os.path.join(build, "bindings", "python")
    if not os.path.isdir(package_parent):
        raise Skipped("the server is not in a build folder with the Python package")
    folder = python_folder("examples")
    run(["venv/bin/python3", "-B", "-m", "pytest", "--quiet", "-p", "no:cacheprovider",
         os.path.join(TESTS, "frameworks", "test_documentation.py")], folder,
        PYTHONPATH=package_parent, MEM0_TELEMETRY="False", MEM0_DIR=folder)


def vectordb_bench(options):
    if not os.path.exists(os.path.join(options.data, "gloss384-base-i8.npy")):
        raise Skipped(f"the data set gloss is not in {options.data}; ./dev bench data --sets gloss makes it")
    folder = python_folder("vectordb-bench")
    # The command `qdrantlocal` has no option for a key.
    with tempfile.TemporaryDirectory(prefix="grape-clients-") as data, \
            Server(data, command=[options.server]) as server:
        run([os.path.join(folder, "venv", "bin", "python3"), os.path.join(folder, "gloss.py"),
             f"http://127.0.0.1:{server.port}", options.data, str(options.points)], data,
            PYTHONPATH=os.path.join(ROOT, "bench", "ann"), PYTHONPYCACHEPREFIX=os.path.join(folder, "cache"))


CASES = {
    "javascript-rest": functools.partial(javascript, "rest.mjs"),
    "javascript-grpc": functools.partial(javascript, "grpc.mjs"),
    "go": go,
    "rust": rust,
    "java": java,
    **{f"{name}-{protocol}": functools.partial(framework, package, protocol)
       for name, package in (("langchain", "langchain-qdrant"), ("haystack", "qdrant-haystack"))
       for protocol in ("rest", "grpc")},
    "examples": examples,
    "vectordb-bench": vectordb_bench,
}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server", type=os.path.abspath, help="the program grape-server")
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"default: all of {', '.join(CASES)}")
    parser.add_argument("--data", type=os.path.abspath, default=os.path.join(ROOT, "build", "data"),
                        help="the folder with the data set gloss")
    parser.add_argument("--points", type=int, default=57000, help="how many of its points vectordb-bench uses")
    options = parser.parse_intermixed_args()
    for name in set(options.names) - set(CASES):
        parser.error(f"{name}: no such test (known: {', '.join(CASES)})")
    # Only login shells have the default folders of Go and Rust in their path.
    cargo = os.environ.get("CARGO_HOME", os.path.expanduser("~/.cargo"))
    os.environ["PATH"] = f"{os.environ['PATH']}:/usr/local/go/bin:{cargo}/bin"
    counts = {"passed": 0, "failed": 0, "skipped": 0}
    for name in options.names or CASES:
        started = time.monotonic()
        try:
            CASES[name](options)
            outcome, detail = "passed", f"{time.monotonic() - started:.0f} s"
        except Skipped as reason:
            outcome, detail = "failed" if os.environ.get("CI") else "skipped", reason
        except AssertionError as error:
            outcome, detail = "failed", error
        counts[outcome] += 1
        print(f"{outcome}: {name}: {detail}", flush=True)
    print(", ".join(f"{count} {outcome}" for outcome, count in counts.items()))
    return 1 if counts["failed"] else 0


if __name__ == "__main__":
    sys.exit(main())
