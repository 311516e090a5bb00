"""Installs the wheel of a folder into a new environment, and runs the first program of its page. Works on any system.

usage: try_wheel.py FOLDER
"""

import os
import re
import subprocess
import sys
import tempfile
import venv
from pathlib import Path

PAGE = Path(__file__).resolve().parents[1] / "bindings/python/README.md"


def block(language: str) -> str:
    blocks: list[str] = re.findall(rf"^```{language}\n(.*?)^```$", PAGE.read_text("utf-8"), re.M | re.S)
    return blocks[0]


def main(wheels: Path) -> None:
    [wheel] = wheels.resolve().glob("*.whl")
    with tempfile.TemporaryDirectory() as folder:
        venv.create(Path(folder, "venv"), with_pip=True)
        programs = Path(folder, "venv", "Scripts" if os.name == "nt" else "bin")

        def run(program: str, *arguments: str | Path) -> str:
            return subprocess.check_output([programs / program, *arguments], cwd=folder, encoding="utf-8")

        run("python", "-m", "pip", "install", "--quiet", "--disable-pip-version-check", wheel)
        printed = run("python", "-c", block("python")) + run("grape", "count", "words.grape", "words")
        if printed != block("text") + "3\n":
            sys.exit(f"{wheel.name} prints:\n{printed}")
        run("grape", "verify", "words.grape")
    print(wheel.name, "works")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
