"""Runs docs/tutorial.md in one shell, with the real model. Only its ports are replaced."""

import contextlib
import itertools
import os
import random
import re
import signal
import socket
import subprocess
from pathlib import Path

import pytest
from programs import ROOT, built

ENVIRONMENT = Path(os.environ.get("GRAPE_BUILD", ROOT / "build"), "python-model").resolve()
BLOCKS = re.findall(r"^```(\w+)\n(.*?)^```$", (ROOT / "docs/tutorial.md").read_text("utf-8"), re.M | re.S)
END = "\n<end of block>\n"


def free_tens():
    """Returns a number that gives free ports with a further digit, below those that the system hands out."""
    while True:
        tens = random.randrange(2000, 3200)
        with contextlib.suppress(OSError), contextlib.ExitStack() as ports:
            for digit in range(10):
                ports.enter_context(socket.create_server(("127.0.0.1", 10 * tens + digit)))
            return str(tens)


def test_the_tutorial(folder, monkeypatch):
    monkeypatch.chdir(folder)
    if not any(ENVIRONMENT.glob("lib/*/site-packages/fastembed")):
        pytest.skip("fastembed is not installed")
    ports = {each: free_tens() for each in ("633", "700", "710")}
    commands = [text for language, text in BLOCKS if language == "sh"]
    script = "".join(f"{each}printf '{END}'\n" for each in commands)
    script = re.sub(r"\b(633|700|710)(?=\d\b|\$n)", lambda match: ports[match[1]], script)
    script = script.replace("serve notes.grape", f"serve notes.grape --port {ports['633']}3 --grpc-port 0")
    Path("ask.py").write_text(dict(BLOCKS)["python"])
    package = Path(built("GRAPE_PACKAGE"))
    folders = [package, Path(built("GRAPE_SERVER")).parent, ENVIRONMENT / "bin", os.environ["PATH"]]
    variables = {"PATH": ":".join(map(str, folders)), "PYTHONPATH": package.parent, "no_proxy": "localhost,127.0.0.1",
                 "GRAPE_PYTHON": ENVIRONMENT / "bin/python", "FASTEMBED_CACHE_PATH": ENVIRONMENT / "models"}
    # Files, because a server that is left over would keep a pipe open.
    with open("output", "w") as output, open("errors", "w") as errors:
        shell = subprocess.Popen(["bash", "-ec", script], env=os.environ | variables, stdout=output, stderr=errors,
                                 start_new_session=True)
    try:
        assert shell.wait(240) == 0, Path("errors").read_text()
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)
    printed = dict(zip(commands, Path("output").read_text().split(END), strict=False))
    shown = [(command, text) for (_, command), (kind, text) in itertools.pairwise(BLOCKS) if kind == "text"]
    assert len(shown) == 3 and all(printed[command] == text for command, text in shown), printed
    assert "The ferry to the island" in next(text for command, text in printed.items() if "grape search" in command)
