"""Uses an embedded database through the official Qdrant client."""

import asyncio
import contextlib
import os
import subprocess
import sys
import unittest.mock
import uuid

import grapedb
from qdrant_client import AsyncQdrantClient, QdrantClient, models
from qdrant_client.http.exceptions import UnexpectedResponse

from collection_test import fails

COLORS = ["red", "green", "blue", "red", "red"]


@contextlib.contextmanager
def words():
    """A client whose collection `words` has points 1 to 5 with vectors [1, 0] to [5, 0]."""
    client = grapedb.qdrant_client("a.grape")
    config = models.VectorParams(size=2, distance=models.Distance.DOT)
    assert client.create_collection("words", config)
    client.upsert("words", [
        models.PointStruct(id=i + 1, vector=[i + 1, 0], payload={"color": color, "rank": i})
        for i, color in enumerate(COLORS)])
    try:
        yield client
    finally:
        client.close()


def color(value):
    return models.Filter(must=models.FieldCondition(key="color",
                                                    match=models.MatchValue(value=value)))


def ids(points):
    return [point.id for point in points]


def test_a_missing_package():
    with unittest.mock.patch.dict("sys.modules", {"qdrant_client": None}):
        fails(ImportError, lambda: grapedb.qdrant_client("a.grape"), "pip install qdrant-client")


def test_collections():
    with words() as client:
        assert client.collection_exists("words") and not client.collection_exists("other")
        assert [each.name for each in client.get_collections().collections] == ["words"]
        info = client.get_collection("words")
        assert info.points_count == 5
        assert info.config.params.vectors.size == 2
        action = models.CreateAlias(collection_name="words", alias_name="terms")
        client.update_collection_aliases([models.CreateAliasOperation(create_alias=action)])
        assert [each.alias_name for each in client.get_aliases().aliases] == ["terms"]
        assert client.count("terms").count == 5
        assert client.delete_collection("words") and not client.delete_collection("words")
        assert client.info().version.startswith("1.")


def test_vector_names():
    with words() as client:
        config = models.DenseVectorNameConfig(
            dense=models.DenseVectorConfig(size=3, distance=models.Distance.DOT))
        done = client.create_vector_name("words", "image", config)
        assert done.status == models.UpdateStatus.COMPLETED
        client.create_vector_name("words", "text", models.SparseVectorNameConfig(
            sparse=models.SparseVectorConfig(modifier=models.Modifier.IDF)))
        params = client.get_collection("words").config.params
        assert {name: each.size for name, each in params.vectors.items()} == {"": 2, "image": 3}
        assert params.sparse_vectors["text"].modifier == models.Modifier.IDF
        client.update_vectors("words", [models.PointVectors(id=1, vector={"image": [1.0, 2.0, 3.0]})])
        assert ids(client.query_points("words", [1.0, 0.0, 0.0], using="image").points) == [1]
        client.delete_vector_name("words", "image")
        client.delete_vector_name("words", "text")
        assert client.get_collection("words").config.params.vectors.size == 2


def test_searches():
    with words() as client:
        found = client.query_points("words", query=[1.0, 0.0], limit=2, with_vectors=True).points
        assert [(point.id, point.score, point.vector) for point in found] == \
            [(5, 5.0, [5.0, 0.0]), (4, 4.0, [4.0, 0.0])]
        assert found[0].payload == {"color": "red", "rank": 4}
        red = color("red")
        assert ids(client.query_points("words", [1.0, 0.0], query_filter=red).points) == [5, 4, 1]
        assert ids(client.query_points("words", 5, limit=2).points) == [4, 3]
        requests = [models.QueryRequest(query=[1.0, 0.0], limit=1, filter=color(value))
                    for value in ("green", "blue")]
        assert [ids(each.points) for each in client.query_batch_points("words", requests)] == \
            [[2], [3]]


def test_reads():
    with words() as client:
        page, following = client.scroll("words", limit=3)
        assert (ids(page), following) == ([1, 2, 3], 4)
        page, following = client.scroll("words", limit=3, offset=following)
        assert (ids(page), following) == ([4, 5], None)
        assert client.count("words", color("red")).count == 3
        assert client.retrieve("words", [2, 9])[0].payload == {"color": "green", "rank": 1}
        client.create_payload_index("words", "color", models.PayloadSchemaType.KEYWORD)
        client.create_payload_index("words", "rank", models.PayloadSchemaType.INTEGER)
        assert set(client.get_collection("words").payload_schema) == {"color", "rank"}
        hits = client.facet("words", "color").hits
        assert [(hit.value, hit.count) for hit in hits] == [("red", 3), ("blue", 1), ("green", 1)]
        order = models.OrderBy(key="rank", direction=models.Direction.DESC)
        assert ids(client.scroll("words", limit=2, order_by=order)[0]) == [5, 4]
        client.delete_payload_index("words", "color")
        assert set(client.get_collection("words").payload_schema) == {"rank"}


def test_changes():
    with words() as client:
        client.set_payload("words", {"seen": True}, points=[1, 2])
        client.overwrite_payload("words", {"color": "black"}, points=color("blue"))
        client.delete_payload("words", ["rank"], points=[1])
        client.clear_payload("words", [5])
        payloads = [point.payload for point in client.scroll("words")[0]]
        assert payloads == [{"color": "red", "seen": True},
                            {"color": "green", "rank": 1, "seen": True},
                            {"color": "black"}, {"color": "red", "rank": 3}, {}]
        done = client.batch_update_points("words", [
            models.DeleteOperation(delete=models.PointIdsList(points=[1])),
            models.UpsertOperation(upsert=models.PointsList(
                points=[models.PointStruct(id=6, vector=[6.0, 0.0])]))])
        assert [each.status for each in done] == [models.UpdateStatus.COMPLETED] * 2
        client.delete("words", color("red"))
        assert ids(client.scroll("words")[0]) == [2, 3, 5, 6]


def test_errors():
    with words() as client:
        calls = {404: lambda: client.count("other"),
                 409: lambda: client.create_collection("words", models.VectorParams(
                     size=2, distance=models.Distance.DOT)),
                 400: lambda: client.query_points("words", query=[1.0, 2.0, 3.0]),
                 501: lambda: client.create_snapshot("words")}
        for status, call in calls.items():
            try:
                call()
                raise AssertionError(f"no error, expected {status}")
            except UnexpectedResponse as problem:
                assert problem.status_code == status, problem


def test_asynchronous_client():
    async def use():
        client = grapedb.async_qdrant_client("a.grape")
        await client.create_collection("words", models.VectorParams(
            size=2, distance=models.Distance.DOT))
        await asyncio.gather(*(client.upsert("words", [models.PointStruct(id=i, vector=[i, 1.0])])
                               for i in range(20)))
        assert (await client.count("words")).count == 20
        await AsyncQdrantClient(**client.init_options).close()
        assert (await client.count("words")).count == 20
        await client.close()
        grapedb.open("a.grape", shared=False).close()

    asyncio.run(use())


def test_only_the_first_client_closes_the_database():
    with words() as client:
        client.upload_points("words", [models.PointStruct(id=6, vector=[6, 0])])
        QdrantClient(**client.init_options).close()
        assert client.count("words").count == 6
    grapedb.open("a.grape", shared=False).close()


def test_client_of_an_open_database():
    with grapedb.open(":memory:") as db:
        client = grapedb.qdrant_client(db)
        client.create_collection("words", models.VectorParams(size=2, distance=models.Distance.DOT))
        client.close()
        assert db.collections() == ["words"]


def test_settings_of_qdrant_in_the_library():
    def params_of(db, name):
        return db.request({"get_collection": {"collection_name": name}})["config"]["params"]

    with grapedb.open("db") as db:
        vectors = {"a": models.VectorParams(size=2, distance="Dot", on_disk=True),
                   "b": models.VectorParams(size=2, distance="Dot", memory="cold")}
        grapedb.qdrant_client(db).create_collection("mapped", vectors)
        db.request({"create_collection": {"collection_name": "own", "shard_number": 8}})
        db.request({"update_collection": {"collection_name": "own", "params": {"replication_factor": 2}}})
    with grapedb.open("db") as db:
        assert grapedb.qdrant_client(db).get_collection("mapped").config.params.vectors == vectors
        assert [each["memory"] for each in params_of(db, "mapped")["vectors"].values()] == ["cached"] * 2
        assert [params_of(db, "own")[name] for name in ("shard_number", "replication_factor")] == [8, 2]


def test_the_command_imports_a_directory_of_the_local_mode():
    def grape_import(*words):
        start = ("import sys; sys.path[:0] = sys.argv[1:3]; import grapedb, grapedb_command as command; "
                 "command.__file__ = grapedb.__path__[0]; del sys.argv[1:3]; command.main()")
        folder = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "bindings", "python")
        return subprocess.run([sys.executable, "-B", "-c", start, os.path.dirname(grapedb.__path__[0]), folder, "import",
                               *words], capture_output=True, text=True, check=False)

    ids = [*range(20), *(uuid.UUID(int=(i + 1) * 0xABCDEF << 70).hex for i in range(20))]
    points = [models.PointStruct(id=each, payload={"n": i, "none": None, "text": "\u00e4\n"},
                                 vector={"dense": [0.3, 0.4],
                                         "words": models.SparseVector(indices=[9, i + 10], values=[1, 2])})
              for i, each in enumerate(ids)]
    local = QdrantClient(path="old")
    local.create_collection("my notes", {"dense": models.VectorParams(size=2, distance="Cosine", datatype="uint8")},
                            sparse_vectors_config={"words": models.SparseVectorParams()})
    local.upsert("my notes", points)
    local.update_collection_aliases([models.CreateAliasOperation(
        create_alias=models.CreateAlias(collection_name="my notes", alias_name="notes"))])
    busy = grape_import("new.grape", "--from-qdrant=old")
    assert busy.returncode == 8 and "cannot open old" in busy.stderr, busy
    local.close()
    done = grape_import("--from-qdrant", "old", "new.grape")
    assert (done.returncode, done.stdout) == (0, "imported 40 points into 'my notes'\n"), done
    with contextlib.closing(grapedb.qdrant_client("new.grape")) as client:
        found = client.retrieve("notes", ids, with_vectors=True)
        assert [(each.payload, each.vector["words"]) for each in found] == [
            (each.payload, each.vector["words"]) for each in points]
        assert {tuple(round(x, 6) for x in each.vector["dense"]) for each in found} == {(0.6, 0.8)}
