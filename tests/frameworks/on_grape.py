"""A pytest plugin that runs the tests of other packages on Grape, without changes to these tests.

Each Qdrant client for `:memory:` or a `path` gets an embedded Grape database. Clients for the URL in
QDRANT_URL share one. A test fails if it constructs the client's own local mode.

If GRAPE_TEST_SERVER is the path of `grape-server`, each database gets a server process instead, and
GRAPE_TEST_PROTOCOL (`rest` or `grpc`) selects how the clients connect. tests/clients/run.py sets both.

The folder GRAPE_TEST_LISTS has two lists of exceptions: waiting.txt for tests of features that Grape does
not have yet, and needs-network.txt for tests that download models. Each line is `pattern | reason`, where
`*` stands for any characters.
"""

import collections
import fnmatch
import functools
import os
import tempfile
import weakref

import pytest
import qdrant_client
from qdrant_client.local import async_qdrant_local, qdrant_local

SERVER = os.environ.get("QDRANT_URL")
PROGRAM = os.environ.get("GRAPE_TEST_SERVER")
STOP = {}  # for each path, a function that stops its last server


def start_server(path):
    """Returns a client for a new server, which stops when the client is deleted."""
    if path != ":memory:" and path in STOP:
        STOP[path]()  # the garbage collector may not have deleted the last client yet
    folder = tempfile.TemporaryDirectory(prefix="grape-frameworks-")
    process = Server(folder.name if path == ":memory:" else path, command=[PROGRAM], service__api_key="key")
    # verify=False saves the time for loading certificates, which HTTP does not need.
    client = qdrant_client.QdrantClient(url=f"http://127.0.0.1:{process.port}", grpc_port=process.grpc_port,
                                        prefer_grpc=os.environ["GRAPE_TEST_PROTOCOL"] == "grpc",
                                        api_key="key", verify=False, check_compatibility=False)
    STOP[path] = weakref.finalize(client, lambda: (process.stop(), folder.cleanup()))
    return client


if PROGRAM:
    from server_support import Server
    open_client = start_server
else:
    from grapedb import qdrant_client as open_client


@functools.cache
def server():
    return open_client(":memory:")


async def close_nothing(**options):
    """Replaces close() of clients that share a database."""


def replace_local_mode(client_class, close_shared):
    """Changes the constructor of QdrantClient or AsyncQdrantClient."""
    initialize = client_class.__init__

    def use_database_of(self, client):
        if isinstance(client, client_class):
            vars(self).update(vars(client))  # creating a client takes much longer
        else:
            initialize(self, **client.init_options)

    @functools.wraps(initialize)
    def initialize_on_grape(self, location=None, *arguments, path=None, **options):
        if location == ":memory:" or path is not None:
            opened = open_client(path or ":memory:")
            use_database_of(self, opened)
            self.opened = opened  # deleting this client closes the database
        elif SERVER and SERVER in (location, options.get("url")):
            use_database_of(self, server())
            self.close = close_shared
        else:
            initialize(self, location, *arguments, **options)

    client_class.__init__ = initialize_on_grape


def refuse_local_mode(self, *arguments, **options):
    pytest.fail("the test uses the local mode of qdrant-client instead of Grape")


replace_local_mode(qdrant_client.QdrantClient, lambda **options: None)
replace_local_mode(qdrant_client.AsyncQdrantClient, close_nothing)
qdrant_local.QdrantLocal.__init__ = refuse_local_mode
async_qdrant_local.AsyncQdrantLocal.__init__ = refuse_local_mode


@functools.cache
def read_list(name):
    path = os.path.join(os.environ["GRAPE_TEST_LISTS"], name)
    if not os.path.exists(path):
        return []
    with open(path, encoding="utf-8") as file:
        lines = [line.strip() for line in file if line.strip() and not line.startswith("#")]
    return [[part.strip() for part in line.split("|")] for line in lines]


def reason(name, text):
    return next((why for pattern, why in read_list(name) if fnmatch.fnmatchcase(text, pattern)), None)


def describe(item):
    """Returns the name of a test with its parameters, such as `tests/a.py::test_b size=2`."""
    parameters = item.callspec.params if hasattr(item, "callspec") else {}
    return " ".join([item.nodeid.partition("[")[0], *(f"{key}={value}" for key, value in parameters.items())])


def pytest_ignore_collect(collection_path):
    return True if reason("needs-network.txt", str(collection_path)) else None


def pytest_collection_modifyitems(items):
    for item in items:
        feature = reason("waiting.txt", describe(item))
        if feature:
            item.add_marker(pytest.mark.xfail(reason=feature, strict=True))


def pytest_terminal_summary(terminalreporter):
    """Prints the counts as ./dev test expects them."""
    counts = {kind: len(reports) for kind, reports in terminalreporter.stats.items()}
    waiting = collections.Counter(report.wasxfail for report in terminalreporter.stats.get("xfailed", []))
    for feature, count in waiting.items():
        terminalreporter.write_line(f"{count} tests need {feature}")
    skipped = terminalreporter.stats.get("skipped", [])
    for report in skipped:
        terminalreporter.write_line(f"skipped: {report.nodeid.rpartition('::')[2]}: {report.longrepr[2]}")
    failed = counts.get("failed", 0) + counts.get("error", 0)
    terminalreporter.write_line(f"{counts.get('passed', 0)} passed, {failed} failed, {len(skipped)} skipped")
