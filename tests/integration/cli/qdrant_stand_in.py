"""A stand-in for the routes of Qdrant 1.19 that an import reads, with these traits of the real server:

- A scroll sorts numbers before UUIDs, and returns an id only once, even if several shard keys have it.
- A count adds up the shards. Queued writes and deferred points are only numbers in the collection's info.
- Strict mode limits the size of pages, and can forbid exact counts.
"""

import http.server
import json
import threading
import urllib.parse


def order(point_id):
    return isinstance(point_id, str), point_id


class Collection:
    def __init__(self, points, distance="Dot", size=2):
        self.points, self.aliases, self.indexes = list(points), [], {}
        self.queue = {"length": 0}
        self.params = {"vectors": {"size": size, "distance": distance}, "shard_number": 2, "replication_factor": 3,
                       "write_consistency_factor": 1, "on_disk_payload": True}
        self.config = {"params": self.params, "hnsw_config": {"m": 16, "ef_construct": 100, "full_scan_threshold": 1},
                       "optimizer_config": {"deleted_threshold": 0.2, "max_segment_size": None},
                       "wal_config": {"wal_capacity_mb": 32}, "quantization_config": None,
                       "strict_mode_config": {"enabled": False}}

    def answer(self, name, route, body):
        limits = self.config["strict_mode_config"] if self.config["strict_mode_config"]["enabled"] else {}
        points = [each for each in self.points if "shard_key" not in body or each["shard_key"] == body["shard_key"]]
        by_id = {each["id"]: each for each in points}
        if route == "":
            return {"points_count": len(points), "config": self.config, "payload_schema": self.indexes,
                    "update_queue": self.queue}
        if route == "aliases":
            return {"aliases": [{"alias_name": each, "collection_name": name} for each in self.aliases]}
        if route == "cluster":
            shards = [{"shard_key": each["shard_key"]} for each in points]
            return {"local_shards": shards[:1], "remote_shards": shards[1:]}
        if route == "points/count":
            if body.get("exact", True) and not limits.get("search_allow_exact", True):
                raise PermissionError("Exact search disabled!")
            return {"count": len(points)}
        if route == "points":
            return [by_id[each] for each in body["ids"] if each in by_id]
        assert route == "points/scroll", route
        if body["limit"] > limits.get("max_query_limit", body["limit"]):
            raise PermissionError("Limit exceeded")
        ids = sorted((each for each in by_id if order(each) >= order(body["offset"] or 0)), key=order)
        return {"points": [by_id[each] if body["with_vector"] else {"id": each} for each in ids[:body["limit"]]],
                "next_page_offset": ids[body["limit"]] if len(ids) > body["limit"] else None}


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        server = self.server
        body = json.loads(self.rfile.read(int(self.headers.get("content-length", 0))) or "{}")
        name, _, route = self.path.removeprefix("/collections").removeprefix("/").partition("/")
        name = urllib.parse.unquote(name)
        server.requests.append((name, route, body))
        fault = server.before(name, route, body)
        if fault == "close":
            return
        if isinstance(fault, int):
            self.send_error(fault)  # as a proxy does, without JSON
            return
        try:
            result = (server.collections[name].answer(name, route, body) if name
                      else {"collections": [{"name": each} for each in server.collections]})
            status, reply = 200, json.dumps({"result": result, "status": "ok"}).encode()
        except PermissionError as error:
            status, reply = 400, json.dumps({"status": {"error": f"Bad request: {error}"}}).encode()
        server.bytes_max = max(server.bytes_max, len(reply))
        self.send_response(status)
        self.send_header("content-length", str(len(reply)))
        self.end_headers()
        self.wfile.write(reply[:len(reply) // 2] if fault == "cut" else reply)

    do_POST = do_GET

    def log_message(self, *_):
        """Tests print only their own lines."""


class StandIn(http.server.HTTPServer):
    """`before(collection, route, body)` runs for each request. It may return a status, "close" or "cut" as a fault."""

    def __init__(self, **collections):
        super().__init__(("127.0.0.1", 0), Handler)
        self.collections, self.requests, self.bytes_max = collections, [], 0
        self.before = lambda *_: None
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def handle_error(self, request, client_address):
        """A killed import leaves broken connections."""

    def pages(self):
        return [body for _, route, body in self.requests if route == "points/scroll"]
