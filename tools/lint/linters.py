"""Runs ruff, mypy, ShellCheck and ESLint on the files that are not exempt (see exempt.py)."""

import json
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import exempt
from tree import Problem, Tree

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(os.environ.get("GRAPE_BUILD", ROOT / "build")).resolve()
FINDING = re.compile(r"^(\S[^:\n]*):(\d+):(?:\d+:)? (.*)$", re.M)
TEST = re.compile(r"(^|/)tests?/")


class NotInstalledError(Exception):
    """A check cannot run, because its program is missing."""


def run(folder: str, program: str | Path, *arguments: str | Path) -> subprocess.CompletedProcess[str]:
    if shutil.which(program) is None:
        raise NotInstalledError(f"{Path(program).name} is not installed")
    return subprocess.run([program, *arguments], cwd=folder, capture_output=True, text=True, errors="replace",
                          check=False)


def failure(done: subprocess.CompletedProcess[str]) -> Problem:
    return Problem(Path(done.args[0]).name, 0, f"exit code {done.returncode}: {done.stdout}{done.stderr}".strip())


def findings(done: subprocess.CompletedProcess[str]) -> list[Problem]:
    """Reads lines of the form `path:line: text`. A program that failed without any is a problem too."""
    if done.returncode == 0:
        return []
    return [Problem(path, int(line), text) for path, line, text in FINDING.findall(done.stdout)] or [failure(done)]


def ruff(tree: Tree) -> Iterator[Problem]:
    if paths := exempt.files_in(tree, "python"):
        yield from findings(run(tree.root, BUILD / "python/bin/ruff", "check", "--no-cache", "--config",
                                ROOT / "ruff.toml", "--output-format=concise", *paths))


def mypy(tree: Tree) -> Iterator[Problem]:
    checked = exempt.files_in(tree, "python")
    paths = [path for path in checked if not TEST.search(path)]
    untyped = sorted({Path(path).stem for path in tree.having(".py") if path not in checked})
    # One run for each folder, because scripts in different folders may have the same name.
    for folder in sorted({os.path.dirname(path) for path in paths}):
        yield from findings(run(tree.root, BUILD / "python/bin/mypy", "--config-file", ROOT / "tools/lint/mypy.ini",
                                "--cache-dir", BUILD / "mypy",
                                *(f"--untyped-calls-exclude={name}" for name in untyped if name.isidentifier()),
                                *(path for path in paths if os.path.dirname(path) == folder)))


def shellcheck(tree: Tree) -> Iterator[Problem]:
    for path in exempt.files_in(tree, "shell"):
        dialect = [] if tree.text(path).startswith("#!") else ["--shell=bash"]
        yield from findings(run(tree.root, "shellcheck", "--format=gcc", "--external-sources",
                                "--source-path=SCRIPTDIR", *dialect, path))


def eslint(tree: Tree) -> Iterator[Problem]:
    if paths := exempt.files_in(tree, "javascript"):
        folder = ROOT / "tools/lint/eslint"
        done = run(tree.root, folder / "node_modules/.bin/eslint", "--config", folder / "eslint.config.mjs",
                   "--format=json", *paths)
        if not done.stdout.startswith("["):
            yield failure(done)
            return
        for file in json.loads(done.stdout):
            for message in file["messages"]:
                yield Problem(os.path.relpath(file["filePath"], tree.root), message.get("line", 0),
                              f"{message['message']} [{message['ruleId']}]")
