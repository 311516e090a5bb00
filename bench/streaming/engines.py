"""Starts the two servers of the benchmark, and describes them to vectordb-bench."""

import contextlib
import os
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from vectordb_bench.backend.clients import DB
from vectordb_bench.backend.clients.api import MetricType
from vectordb_bench.backend.clients.pgvector.config import PgVectorConfig, PgVectorHNSWConfig
from vectordb_bench.backend.clients.qdrant_local.config import QdrantLocalConfig, QdrantLocalIndexConfig


class Engine:
    """Each run has a new server with an empty database."""

    name: str
    db: Any
    user: str | None = None

    def __init__(self, program: str) -> None:
        self.program = os.path.abspath(program)
        self.port = 0
        self.cpu_seconds = 0.0  # of the last run, with all processes of the server

    def command(self, folder: str) -> list[str]:
        raise NotImplementedError

    def connection(self) -> Any:
        raise NotImplementedError

    def index(self, ef: int, *, is_streaming: bool) -> Any:
        raise NotImplementedError

    def has_started(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        with socket.create_server(("127.0.0.1", 0)) as probe:
            self.port = probe.getsockname()[1]
        with tempfile.TemporaryDirectory() as folder:
            process = subprocess.Popen(self.command(folder), user=self.user, cwd=folder)
            try:
                while not self.has_started():
                    if process.poll() is not None:
                        raise RuntimeError(f"{self.name} has not started")
                    time.sleep(0.1)
                yield
            finally:
                process.send_signal(signal.SIGINT)
            usage = os.wait4(process.pid, 0)[2]
            self.cpu_seconds = usage.ru_utime + usage.ru_stime


class Grape(Engine):
    name, db = "Grape", DB.QdrantLocal

    def command(self, folder: str) -> list[str]:
        return [self.program, f"{folder}/db", "--port", str(self.port), "--grpc-port", "0", "--set", "log_level=error"]

    def connection(self) -> Any:
        return QdrantLocalConfig(url=f"http://127.0.0.1:{self.port}")

    def index(self, ef: int, *, is_streaming: bool) -> Any:
        return QdrantLocalIndexConfig(metric_type=MetricType.COSINE, m=16, ef_construct=100, hnsw_ef=ef)


class Postgres(Engine):
    """`program` is the folder with its programs. The index has the defaults of pgvector, and fits into memory."""

    name, db = "pgvector", DB.PgVector
    user = "nobody" if os.geteuid() == 0 else None  # PostgreSQL refuses to run as root

    def command(self, folder: str) -> list[str]:
        if self.user:
            shutil.chown(folder, self.user)
        subprocess.run([f"{self.program}/initdb", "--auth=trust", "--username=postgres", f"{folder}/db"],
                       user=self.user, cwd=folder, check=True, stdout=subprocess.DEVNULL)
        return [f"{self.program}/postgres", "-D", f"{folder}/db", "-h", "127.0.0.1", "-p", str(self.port), "-k", folder,
                "--shared_buffers=2GB", "--maintenance_work_mem=2GB", "--log_min_messages=fatal"]

    def has_started(self) -> bool:
        words = ["-h", "127.0.0.1", "-p", str(self.port), "-U", "postgres", "-c", "create extension vector"]
        return subprocess.run([f"{self.program}/psql", *words], capture_output=True, check=False).returncode == 0

    def connection(self) -> Any:
        return PgVectorConfig(user_name="postgres", password="unused", host="127.0.0.1", port=self.port,
                              db_name="postgres")

    def index(self, ef: int, *, is_streaming: bool) -> Any:
        return PgVectorHNSWConfig(metric_type=MetricType.COSINE, m=16, ef_construction=64, ef_search=ef,
                                  create_index_before_load=is_streaming, create_index_after_load=not is_streaming)
