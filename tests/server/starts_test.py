"""Tests what a starting server does with snapshots and their temporary files."""

import contextlib
import glob
import os
import subprocess

from server_support import Server, program, wait_until
from transfer_test import FORM, form, snapshot_of, upload


def servers_can_share_the_directory_of_snapshots(folder):
    def start(name):
        os.makedirs(f"{folder}/{name}", exist_ok=True)
        return Server(f"{folder}/{name}", storage__snapshots_path=folder + "/shared")

    def begin_upload():
        client = first.client()
        client.request("POST", "/collections/d/snapshots/upload", form(data)[:-100],
                       FORM | {"content-length": len(form(data))})
        wait_until(lambda: glob.glob(folder + "/shared/incomplete-*/archive"), 30)
        return contextlib.closing(client)

    with start("first") as first:
        first.fill()
        data = snapshot_of(first)[1]
        with begin_upload() as client, start("second") as second:
            assert upload(second, data).result
            client.send(form(data)[-100:])
            assert client.getresponse().status == 200 and first.count("d") == 3
        with begin_upload():
            first.process.kill()
            first.process.wait()
    os.mkdir(folder + "/shared/incomplete-restore")  # of an older version
    with start("second"):
        assert not glob.glob(folder + "/shared/incomplete-*")


def all_collections_of_a_snapshot_are_restored_at_the_start(folder):
    def refusal(*options):
        done = subprocess.run([program(), f"{folder}/db", "--port=0", "--grpc-port=0", *options], check=False,
                              text=True, capture_output=True, timeout=60)
        assert done.returncode == 1, done.stderr
        return done.stderr

    option = f"--storage-snapshot={folder}/all.snapshot"
    with Server(folder) as server:
        server.fill("c")
        server.fill("d", 5)
        assert server.send("POST", "/collections/aliases", {"actions": [
            {"create_alias": {"collection_name": "c", "alias_name": "a"}}]}).result
        with open(folder + "/all.snapshot", "wb") as file:
            file.write(snapshot_of(server, "")[1])
        assert server.send("DELETE", "/collections/c").result
        assert server.send("POST", "/collections/d/points/delete", {"points": [1]}).result
        server.fill("e", 1)
    assert "'d' exists already; --force-snapshot" in refusal(option)
    assert "missing" in refusal(f"--storage-snapshot={folder}/missing")
    assert "snapshot" in refusal(f"--storage-snapshot={folder}/log")
    with Server(folder) as server:
        assert not server.send("GET", "/collections/c/exists").result["exists"]
    with Server(folder, option, "--force-snapshot") as server:
        assert [server.count(each) for each in "acde"] == [3, 3, 5, 1]
    os.mkdir(folder + "/new")
    with Server(folder + "/new", option) as server:
        assert [server.count(each) for each in "acd"] == [3, 3, 5]
