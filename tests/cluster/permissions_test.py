"""Tests that the files of a cluster are no more open than the database that it came from."""

import subprocess
from pathlib import Path

import pytest
from cluster_support import Cluster
from programs import built
from readers import is_open, is_private, usual_umask
from server_support import Server, wait_until


@pytest.mark.parametrize("mode", [0o755, 0o700])
def test_a_node_keeps_the_permissions_of_its_database(folder: str, mode: int) -> None:
    def restore() -> bool:
        words = [built("GRAPE_PROGRAM"), "restore", "archive", "new/restored", "--collection", "c"]
        return subprocess.run(words, cwd=folder, check=False).returncode == 0

    with usual_umask():
        Path(folder, "node1").mkdir()
        with Server(f"{folder}/node1") as single:
            single.fill()
        for name in ("store", "files"):
            Path(folder, "node1/db", name).chmod(mode)
        with Cluster(folder, 1, storage__archive=f"{folder}/archive") as cluster:
            assert cluster[1].count() == 3 and cluster[1].send("POST", "/collections/c/snapshots").result
            wait_until(restore)
    has_mode = is_private if mode == 0o700 else is_open
    names = ["node1/db/log", "node1/db/shards", "node1/db-snapshots", "archive", "new/restored"]
    assert [name for name in names if not has_mode(folder, name)] == []
