"""Tests a write of very many points on a disk that becomes full."""

import contextlib
import os
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor

import grapedb
import numpy as np
import pytest
from guest_test import wait_until
from shortage_test import small_disk, succeeds


@pytest.mark.mounts
def test_a_large_write_can_be_undone_after_another_program_has_filled_the_disk(folder):
    def has_written_much():
        with contextlib.suppress(OSError):  # A file may just have been deleted.
            return sum(each.stat().st_size for each in os.scandir(f"{folder}/db/store")) > 110 << 20

    def has_no_space():
        """Unlike a file that grows, this cannot take the space that the database gives up."""
        command = ["mount", "-o", f"remount,size={shutil.disk_usage(folder).used}", folder]
        return subprocess.run(command, capture_output=True, check=False).returncode == 0

    ids = [os.urandom(120).hex() for _ in range(300_000)]
    with small_disk(folder, "600m"), ThreadPoolExecutor(1) as pool:
        db = grapedb.open(f"{folder}/db", durability="none")
        points = db.create_collection("c", dim=1)
        points.upsert(range(9), [[1]] * 9)
        written = pool.submit(succeeds, points.upsert, ids, np.ones((len(ids), 1)))
        wait_until(lambda: (written.done() or has_written_much()) and has_no_space())
        count = 8 + written.result() * len(ids)
        points.delete(0)
        db.close()
        with grapedb.open(f"{folder}/db") as db:
            assert db.collection("c").count() == count
