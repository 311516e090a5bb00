"""Tests `grape serve` of the Python package, whose folder in the build has the layout of an installation."""

import os
import shutil
import signal
import subprocess
import sys

from programs import built
from server_support import ROOT, Server, program, wait_until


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
