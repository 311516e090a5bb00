"""Tests `grape serve` of the Python package, whose folder in the build has the layout of an installation."""

import concurrent.futures
import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import sys

from programs import built
from server_support import ROOT, Reply, Server, program, wait_until


def install(folder: str, *names: str) -> list[str]:
    """Installs the launcher and these files of the package. Returns `grape serve`, without a server in PATH."""
    package = built("GRAPE_PACKAGE")
    os.mkdir(f"{folder}/grapedb")
    shutil.copy(f"{ROOT}/bindings/python/grapedb_command.py", folder)
    for name in names:
        shutil.copy(f"{package}/{name}", f"{folder}/grapedb")
    return ["env", f"PATH={folder}", f"PYTHONPATH={folder}", f"LD_LIBRARY_PATH={package}", sys.executable, "-B", "-c",
            "import grapedb_command; grapedb_command.main()", "serve"]


def run(*words: str) -> tuple[int, str, str]:
    done = subprocess.run(words, capture_output=True, text=True, timeout=60, check=False)
    return done.returncode, done.stdout, done.stderr


def signals_reach_the_server(folder: str) -> None:
    serve = install(folder, "grape", "grape-server")
    with Server(folder, command=serve) as server:
        server.fill()
        server.process.send_signal(signal.SIGHUP)
        wait_until(lambda: server.events("reloaded"))
        server.process.send_signal(signal.SIGINT)
        assert server.process.wait(60) == 0
    with Server(folder, command=serve) as server:
        assert server.count() == 3


def options_and_exit_codes_are_those_of_the_server(folder: str) -> None:
    serve = install(folder, "grape", "grape-server")
    for words in (["--print-config", "--port", "7"], ["--version"], [], ["--config-path", f"{folder}/missing.yaml"],
                  [f"{folder}/grapedb_command.py", "--port", "0", "--grpc-port", "0"]):
        assert run(*serve, *words) == run(program(), *words), words
    code, text, _ = run(*serve, "--help")
    options = [line.split()[0] for line in run(program(), "--help")[1].splitlines() if line.startswith("  --")]
    assert code == 0 and options and all(option in text for option in options), text


def a_package_without_the_server_names_the_remedy(folder: str) -> None:
    code, _, message = run(*install(folder, "grape"), f"{folder}/db")
    assert code == 3 and "apt-get install" in message and "pip" in message, message


# Takes the place of fastembed. A vector has the length of its text, its role, and the id of the process.
FASTEMBED = """
import os, pathlib, sys, time, types
sys.modules["fastembed.common.model_description"] = types.SimpleNamespace(PoolingType={"MEAN": 0}, ModelSource=dict)
class TextEmbedding:
    add_custom_model = staticmethod(lambda *_, **__: None)
    def __init__(self, name):
        print("loading", name)
    def embed(self, texts, role=0):
        if texts == ["wait"]:
            pathlib.Path("waiting").touch()
            while os.path.exists("waiting"):
                time.sleep(0.01)
        assert texts != ["fail"], "no such token"
        if texts == ["crash"]:
            os._exit(1)
        return [[len(each), role, os.getpid()] for each in texts]
    def query_embed(self, texts):
        return self.embed(texts, 1)
"""


def serve_models(folder: str, fastembed: str, **settings: int) -> Server:
    serve = install(folder, "grape", "grape-server", *(each for each in os.listdir(built("GRAPE_PACKAGE"))
                                                       if each.endswith((".py", ".so"))))
    pathlib.Path(folder, "fastembed.py").write_text(fastembed)
    os.environ["FASTEMBED_CACHE_PATH"] = folder
    server = Server(folder, command=serve, service__max_workers=1, **settings)
    for name, model in [("local", "local"), ("local2", "local:e5-small")]:
        vectors = {"size": 3, "distance": "Manhattan", "model": model}
        assert server.send("PUT", f"/collections/{name}", {"vectors": vectors}).result
    return server


def ask(server: Server, text: str, collection: str = "local", model: str = "local", parameters: str = "") -> Reply:
    body = {"query": {"text": text, "model": model}, "limit": 1, "with_vector": True}
    return server.send("POST", f"/collections/{collection}/points/query{parameters}", body)


def the_server_runs_local_models(folder: str) -> None:
    with serve_models(folder, FASTEMBED) as server, concurrent.futures.ThreadPoolExecutor() as pool:
        for collection, model, prefix in [("local", "local", ""), ("local2", "local:e5-small", "passage: ")]:
            points = [{"id": i, "vector": {"text": "ü\n" * 100 * i, "model": model}} for i in range(70)]
            points[-1]["vector"] = {"text": "x" * 500_000, "model": model}
            assert server.send("PUT", f"/collections/{collection}/points", {"points": points}).result
            (hit,) = ask(server, "x" * 8000, collection, model).result["points"]
            assert (hit["id"], hit["vector"][:2], hit["score"]) == (40, [8000 + len(prefix), 0], 3 if prefix else 1)
        assert b"only for a vector that has this model" in ask(server, "a", "local", "local:large").body

        waiting = pool.submit(ask, server, "wait", parameters="?timeout=600")
        wait_until(pathlib.Path(folder, "waiting").exists)
        assert server.count("local") == 70 and ask(server, "a", parameters="?timeout=1").status == 408
        os.remove(f"{folder}/waiting")
        assert waiting.result().status == 200
        # The answer for a client that has left must not reach the next one.
        with contextlib.closing(server.client()) as client:
            client.request("POST", "/collections/local/points/query", '{"query": {"text": "wait", "model": "local"}}')
            wait_until(pathlib.Path(folder, "waiting").exists)
        wait_until(lambda: server.send("GET", "/metrics").body.count(b'status="408"} 2'))
        os.remove(f"{folder}/waiting")
        assert ask(server, "x" * 200).result["points"][0]["id"] == 1

        for text, cause in [("fail", b"no such token"), ("crash", b"ended without an answer")]:
            reply = ask(server, text)
            assert reply.status == 503 and cause in reply.body, reply
        assert server.send("PUT", "/collections/local/points", {"points": [
            {"id": 0, "vector": {"text": "a", "model": "local"}}]}).result
        process = int(server.send("GET", "/collections/local/points/0").result["vector"][2])
        assert os.path.exists(f"/proc/{process}") and "loading" not in server.log()
    assert not os.path.exists(f"/proc/{process}")


def a_model_that_hangs_is_started_again(folder: str) -> None:
    with serve_models(folder, FASTEMBED, embedder__timeout_sec=2) as server:
        wait_until(lambda: ask(server, "a").status == 200)
        assert ask(server, "wait").status == 503
        wait_until(lambda: ask(server, "a").status == 200)


def a_server_without_fastembed_names_the_remedy(folder: str) -> None:
    with serve_models(folder, "raise ModuleNotFoundError('No module named fastembed')") as server:
        reply = ask(server, "a")
        assert reply.status == 400 and b"pip install fastembed" in reply.body, reply
