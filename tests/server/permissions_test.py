"""Tests that no file of a server is more open than its database, or than the snapshot that it came from."""

import contextlib
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from programs import built
from readers import is_open, is_private, usual_umask
from server_support import Server, wait_until
from transfer_test import FORM, form


@pytest.fixture(autouse=True)
def _umask() -> Iterator[None]:
    with usual_umask():
        yield


def take_snapshots(folder: str) -> None:
    with Server(folder, audit__enabled=True, service__api_key="a-long-enough-key") as server:
        server.send("DELETE", "/collections/c")
        server.fill()
        assert server.send("POST", "/snapshots").result and server.send("POST", "/collections/c/snapshots").result


def snapshots_and_the_audit_log_follow_the_database(folder: str) -> None:
    take_snapshots(folder)
    assert is_open(folder, "db-snapshots") and is_open(folder, "db-audit")
    for each in Path(folder, "db-snapshots").rglob("*.snapshot*"):
        each.unlink()
    Path(folder, "db").chmod(0o700)
    take_snapshots(folder)
    assert is_private(folder, "db-snapshots") and is_private(folder, "db-audit")


def what_passes_through_the_network_is_private(folder: str) -> None:
    with Server(folder) as server:
        server.fill()
        for words in (["backup", "backup"], ["export", "c", "export.jsonl"]):
            subprocess.run([built("GRAPE_PROGRAM"), words[0], f"http://127.0.0.1:{server.port}", *words[1:]],
                           cwd=folder, check=True)
            assert is_private(folder, words[-1])
        with contextlib.closing(server.client()) as client:
            upload = form(bytes(1 << 20))
            client.request("POST", "/collections/d/snapshots/upload", upload[:-100],
                           FORM | {"content-length": len(upload)})
            wait_until(lambda: any(each.stat().st_size for each in Path(folder).glob("db-snapshots/*/archive")))
            assert is_private(folder, "db-snapshots")


def a_new_database_is_as_private_as_its_snapshot(folder: str) -> None:
    take_snapshots(folder)
    snapshot = next(Path(folder).glob("db-snapshots/*/*.snapshot"))
    for mode, has_mode in ((0o644, is_open), (0o600, is_private)):
        shutil.rmtree(f"{folder}/db")
        snapshot.chmod(mode)
        with Server(folder, f"--snapshot={snapshot}:c") as server:
            assert server.count() == 3
        assert has_mode(folder, "db")
