"""Finds the built files that tests use. An environment variable names each; the default is in the build folder."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(os.environ.get("GRAPE_TEST_BUILD") or Path(os.environ.get("GRAPE_BUILD", ROOT / "build"), "test"))
DEFAULTS = {
    "GRAPE_DEMO": "examples/demo/grape-demo",
    "GRAPE_INTERRUPT": "tests/upgrade/libinterrupt.so",
    "GRAPE_LIB": "capi/libgrape.so",
    "GRAPE_NATIVE": "tools/grape/grape",
    "GRAPE_PACKAGE": "bindings/python/grapedb",
    "GRAPE_PROGRAM": "tools/grape/grape",
    "GRAPE_SERVER": "net/server/grape-server",
    "GRAPE_SERVER_LIB": "net/server/libgrape_server.so",
    "GRAPE_UPSERT_MEMORY": "tests/python/upsert_memory",
}
# Cases change the working directory.
START = Path.cwd()


def built(variable: str) -> str:
    """Returns the absolute path of the file that the variable names."""
    return os.path.normpath(START / os.environ.get(variable, BUILD / DEFAULTS[variable]))
