"""Tests `grape serve` of an installed wheel. packaging/python.sh runs it in a new Debian system.

usage: wheel_server.py GRAPE DATABASE with-curl|without-curl

The database is that of the first program in bindings/python/README.md.
"""

import http.client
import json
import signal
import subprocess
import sys
from typing import Any


def send(address: str, method: str, path: str, body: object = None) -> Any:
    connection = http.client.HTTPConnection(address, timeout=60)
    connection.request(method, path, None if body is None else json.dumps(body))
    return json.load(connection.getresponse())


def check_download(address: str, has_curl: bool) -> None:
    """The server downloads a snapshot from itself."""
    name = send(address, "POST", "/collections/words/snapshots")["result"]["name"]
    reply = send(address, "PUT", "/collections/copy/snapshots/recover",
                 {"location": f"http://{address}/collections/words/snapshots/{name}"})
    if has_curl:
        assert reply["status"] == "ok", reply
        assert send(address, "POST", "/collections/copy/points/count", {})["result"] == {"count": 4}
    else:
        assert "install libcurl" in str(reply["status"]), reply


def main() -> None:
    grape, database, curl = sys.argv[1:]
    with subprocess.Popen([grape, "serve", database, "--port=0", "--grpc-port=0", "--set=logger.format=json",
                           "--set=service.enable_snapshot_url_recovery=true"],
                          stderr=subprocess.PIPE, text=True) as server:
        try:
            assert server.stderr is not None
            for line in server.stderr:
                print(line, end="")
                if '"listening"' in line:
                    address = json.loads(line)["rest"].rpartition("/")[2]
                    break
            else:
                sys.exit("grape serve did not start")
            reply = send(address, "PUT", "/collections/words/points", {"points": [{"id": 4, "vector": [0, 0, 1]}]})
            assert reply["status"] == "ok", reply
            check_download(address, curl == "with-curl")
            server.send_signal(signal.SIGTERM)
            assert server.wait(60) == 0
        finally:
            server.kill()
    assert subprocess.check_output([grape, "count", database, "words"]) == b"4\n"


if __name__ == "__main__":
    main()
