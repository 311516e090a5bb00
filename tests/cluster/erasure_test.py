"""Tests that POST /erase_deleted removes deleted data from the files of all nodes, or says why it cannot."""

import base64
import contextlib
import os
import pathlib
import random
import struct

from cluster_support import Cluster, Load
from server_support import wait_until


def make_point(rng, number):
    """Returns a point, and the bytes by which its text and its vector are found in files."""
    text = base64.b64encode(rng.randbytes(12))
    vector = struct.pack("<4f", *(rng.gauss(0, 1) for _ in range(4)))
    point = {"id": number, "vector": struct.unpack("<4f", vector), "payload": {"text": text.decode()}}
    return point, {text[2:-2], vector[2:-2]}  # compression can join their ends with what surrounds them


def fill(cluster, rng, name, numbers):
    made = {number: make_point(rng, number) for number in numbers}
    body = {"points": [point for point, _ in made.values()]}
    assert cluster.any().send("PUT", f"/collections/{name}/points", body).result
    return {number: marks for number, (_, marks) in made.items()}


def on_disk(folder, marks):
    found = set()
    for path, _, names in os.walk(folder):
        for name in set(names) - {"ballast"}:
            with contextlib.suppress(FileNotFoundError):
                data = pathlib.Path(path, name).read_bytes()
                found |= {each for each in marks if each in data}
    return found


def fill_and_delete(cluster):
    """Returns the marks of the remaining data, and those of deleted and replaced data."""
    rng = random.Random(1)
    for name in ("notes", "dropped"):
        cluster.create(name, vectors={"size": 4, "distance": "Euclid"}, shard_number=2, replication_factor=3)
    index = {"field_name": "text", "field_schema": "keyword"}
    assert cluster.any().send("PUT", "/collections/notes/index", index).result
    notes, dropped = fill(cluster, rng, "notes", range(60)), fill(cluster, rng, "dropped", range(10))
    deleted = set().union(*dropped.values(), *(notes.pop(number) for number in range(30)))
    notes |= fill(cluster, rng, "notes", range(20, 30))
    assert cluster.any().send("POST", "/collections/notes/points/delete", {"points": list(range(20))}).result
    assert cluster.any().send("DELETE", "/collections/dropped").result
    return set().union(*notes.values()), deleted


def test_all_nodes_erase_while_others_write(folder):
    with Cluster(folder) as cluster:
        cluster.create()
        cluster.start(4)
        kept, deleted = fill_and_delete(cluster)
        assert len(on_disk(folder, deleted)) > len(deleted) * 0.9
        with Load(cluster, [1, 2, 3]) as load:
            load.wait_for_progress()
            wait_until(lambda: cluster[4].send("POST", "/erase_deleted").status == 200)  # replicas may be moving
            assert not on_disk(folder, deleted)
            load.wait_for_progress()
        assert len(on_disk(folder, kept)) > len(kept) * 0.9
        for number in range(1, 5):
            cluster.kill(number)
        cluster.start_all(range(1, 4))
        assert cluster.ids("notes") == set(range(20, 60)) and cluster.ids() == load.acknowledged


def test_a_node_that_is_down_is_named(folder):
    with Cluster(folder) as cluster:
        _, deleted = fill_and_delete(cluster)
        cluster.kill(3)
        assert cluster[1].send("POST", "/collections/notes/points/delete", {"points": [59]}).result
        refused = cluster[1].send("POST", "/erase_deleted")
        assert refused.status == 503 and "node 3 is down" in refused.body.decode(), refused
        cluster.start(3)
        assert cluster[2].send("POST", "/erase_deleted").result is True
        assert not on_disk(folder, deleted)
        assert cluster.ids("notes", cluster[3]) == set(range(20, 59))
        cluster.check_agreement("notes")
