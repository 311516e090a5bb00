"""Tests that /openapi.json is valid and describes the server.

`./dev openapi` sends far more requests, which schemathesis generates from the document.
"""

import contextlib
import json

import openapi_spec_validator
from cluster_support import Cluster
from openapi_requests import ONLY_ON_ONE_SERVER, PLAIN, READS, SERVICES, WRITES
from openapi_support import COLLECTIONS, DENSE, Document, filling
from server_support import Server

KEY = "a key for all tests"


class Checked:
    """Sends requests to a server, and compares them and their replies with its document."""

    def __init__(self, server):
        self.server = server
        self.document = Document(json.loads(server.send("GET", "/openapi.json", headers={}).body))

    def send(self, method, url, body=None, headers=None, status=200, is_valid=True):
        error = self.document.request_error(method, url, body)
        assert (error is None) == is_valid, (method, url, body, error)
        reply = self.server.send(method, url, body, headers)
        assert reply.status == status, (method, url, body, reply)
        self.document.check_reply(method, url, status, reply.headers["content-type"], reply.body)
        return reply

    def send_all(self, requests):
        for each in requests:
            self.send(*each)

    def use_snapshots(self, url):
        name = self.send("POST", url).result["name"]
        self.send("GET", url)
        data = self.send("GET", f"{url}/{name}").body
        if url != "/snapshots":
            self.send("PUT", f"{url}/recover", {"location": f"file:///{name}"})
            form = b'--edge\r\nContent-Disposition: form-data; name="snapshot"\r\n\r\n' + data + b"\r\n--edge--\r\n"
            self.send("POST", f"{url}/upload", form, {"content-type": "multipart/form-data; boundary=edge"})
        self.send("DELETE", f"{url}/{name}")
        self.send("DELETE", f"{url}/{name}?wait=false", status=202)

    def open_stream(self, url):
        with contextlib.closing(self.server.client()) as client:
            client.request("GET", url)
            response = client.getresponse()
            self.document.check_reply("GET", url, response.status, response.headers["content-type"], b"")


def the_document_is_valid_and_says_which_routes_need_a_key(folder):
    with Server(folder, service__api_key=KEY) as server:
        document = Checked(server).document
        openapi_spec_validator.validate(document.tree)
        for method, path, operation in document.operations():
            url = path.replace("{", "").replace("}", "")
            reply = server.send(method, url, headers={})
            assert reply.status == (200 if operation.get("security") == [] else 401), (method, path, reply)
            document.check_reply(method, url, reply.status, reply.headers["content-type"], reply.body)


def all_routes_of_a_server_agree_with_the_document(folder):
    with Server(folder) as server:
        checked = Checked(server)
        for name in COLLECTIONS:
            checked.send_all(filling(name))
        checked.send_all([("GET", "/openapi.json"), *SERVICES, *READS, *WRITES, *ONLY_ON_ONE_SERVER])
        checked.open_stream(f"{PLAIN}/changes/stream")
        for url in ("/snapshots", f"{PLAIN}/snapshots", f"{PLAIN}/shards/0/snapshots"):
            checked.use_snapshots(url)
        unused = {each["operationId"] for _, _, each in checked.document.operations()} - checked.document.used
        assert unused == {"remove_peer", "update_collection_cluster"}, f"add to openapi_requests.py: {unused}"


def a_cluster_agrees_with_the_document(folder):
    with Cluster(folder, cluster__shard_number=2) as cluster:
        checked = Checked(cluster[1])
        for name in COLLECTIONS:
            checked.send_all(filling(name))
        checked.send_all([*SERVICES, *READS])
        checked.send("PUT", f"{PLAIN}/points", {"points": [{"id": 1, "vector": [1, 2]}]},
                     {"x-grape-acknowledge": "async"})
        checked.send("POST", f"{PLAIN}/cluster", {"drop_replica": {"shard_id": 0, "peer_id": 3}})
        checked.send("GET", f"{PLAIN}/cluster")
        checked.send("POST", f"{PLAIN}/changes", {"from_version": 2}, status=412)
        checked.send("DELETE", "/cluster/peer/9", status=404)


def errors_agree_with_the_document(folder):
    with Server(folder, service__api_key=KEY, service__read_only_api_key="reader") as server:
        checked = Checked(server)
        checked.send_all(filling("plain"))
        checked.send("DELETE", PLAIN, headers={"authorization": "Bearer reader"}, status=403)
        checked.send("GET", "/collections/missing", status=404)
        checked.send("DELETE", "/cluster/peer/1", status=405)
        checked.send("PUT", PLAIN, {"vectors": DENSE}, status=409)
        checked.send("POST", f"{PLAIN}/points/count", {}, {"api-key": KEY, "content-encoding": "x"}, status=415)
        checked.send("POST", f"{PLAIN}/cluster", {"abort_transfer": {"shard_id": 0}}, status=501)
        for method, url, body, status in [
                ("POST", f"{PLAIN}/points/query", {"limit": 0}, 422),
                ("POST", f"{PLAIN}/points/query", {"query": {"fusion": "other"}}, 400),
                ("POST", f"{PLAIN}/points/count", {"filter": {"mist": []}}, 400),
                ("POST", f"{PLAIN}/points/delete", {"points": [1], "filter": {}}, 400),
                ("POST", f"{PLAIN}/facet", {}, 400),
                ("PUT", "/collections/new", {"vectors": {"size": 65537, "distance": "Dot"}}, 422)]:
            checked.send(method, url, body, status=status, is_valid=False)
