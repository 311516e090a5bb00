"""Runs clang-tidy on the C and C++ files that are not exempt (see exempt.py), with the flags of build/test.

Most of the time goes into parsing headers. So the files of one unity target are checked together, without its exempt
files, and a group that passed is checked again only if a file that it reads has changed.
"""

import collections
import concurrent.futures
import hashlib
import json
import os
import re
import shlex
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import exempt
import layers
from linters import BUILD, ROOT, TEST, NotInstalledError, failure, findings, run
from tree import HEADER_ENDINGS, Problem, Tree

# Versions before 21 also analyse system headers, which takes several times as long.
PROGRAM = "clang-tidy-22"
CONFIG = ROOT / ".clang-tidy"
CONFIGURED = Path(os.environ.get("GRAPE_LINT_BUILD", BUILD / "test"))
CACHE = Path(os.environ.get("GRAPE_CACHE") or Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "grape"))
# The static analyser would spend its time in the macros of GoogleTest. Tests use fixed seeds on purpose.
NOT_IN_TESTS = "-clang-analyzer-*,-bugprone-random-generator-seed,-bugprone-throwing-static-initialization"


class Command(NamedTuple):
    flags: tuple[str, ...]
    is_unity: bool


def read_commands(tree: Tree, build: Path) -> dict[str, Command]:
    """Returns how Meson compiles each source."""
    if not (build / "compile_commands.json").exists():
        raise NotInstalledError(f"{build} is not configured")
    commands: dict[str, Command] = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        words = shlex.split(re.sub(r" (-isystem|-include) ", r" \1", entry["command"]))
        flags = tuple(word for word in words if word.startswith(("-I", "-i", "-D", "-U", "-std=", "-m", "-pthread")))
        file = build / entry["file"]
        is_unity = bool(re.search(r"-unity\d+$", file.stem))
        for source in re.findall(r'#include ?[<"](.*)[>"]', file.read_text()) if is_unity else [file]:
            commands.setdefault(os.path.relpath((build / source).resolve(), os.path.realpath(tree.root)),
                                Command(flags, is_unity))
    return commands


def default_command(tree: Tree, path: str) -> Command:
    """Returns flags for a file that Meson does not compile, such as the native code for Java and Node.js."""
    flags = ["-std=c99" if path.endswith(".c") else "-std=c++23", "-I.", "-Ischema"]
    flags += [f"-I{tree.root}/{folder}" for folder in ("", "capi/include", "bindings/cpp")]
    if path.startswith("subprojects/packagefiles/"):
        library = f"subprojects/grape-{path.split('/')[2]}-*/*"
        for folder in ("include", "src"):
            flags += [f"-isystem{headers}" for headers in Path(tree.root).glob(f"{library}/{folder}")]
    if "windows" in os.path.basename(path):
        flags += ["--target=x86_64-w64-mingw32", "-D_WIN32_WINNT=0x0A00"]
        for headers in sorted(Path("/usr/lib/gcc/x86_64-w64-mingw32").glob("*-posix/include/c++")):
            flags += [f"-isystem{headers}", f"-isystem{headers}/x86_64-w64-mingw32"]
    for program, folder in (("node", "include/node"), ("javac", "include"), ("javac", "include/linux")):
        if found := shutil.which(program):
            flags.append(f"-isystem{Path(found).resolve().parents[1] / folder}")
    return Command(tuple(flags), False)


def source_for(path: str, includers: dict[str, list[str]]) -> str:
    """Returns the nearest source that includes a header, or else the file itself."""
    queue = [path]
    for file in queue:
        if not file.endswith(HEADER_ENDINGS):
            return file
        queue += sorted((other for other in includers[file] if other not in queue),
                        key=lambda other: os.path.relpath(other, path).count("/"))
    return path


def make_groups(tree: Tree, paths: list[str], build: Path) -> list[tuple[Command, list[str]]]:
    commands = read_commands(tree, build)
    includers = collections.defaultdict(list)
    for path in tree.cpp():
        for name in re.findall(r'^#\s*include [<"](.*)[>"]', tree.text(path), re.M):
            includers[layers.find_own(tree, name, path)].append(path)
    groups = collections.defaultdict(list)
    for path in sorted(paths, key=lambda path: path.endswith(HEADER_ENDINGS)):
        source = source_for(path, includers)
        command = commands.get(source) or default_command(tree, source)
        groups[command, "" if command.is_unity else source].append(path)
    return [(command, members) for (command, _), members in groups.items()]


def fingerprint(build: Path, unit: Path, flags: tuple[str, ...], settings: str) -> str | None:
    """Returns a hash of all inputs of a check, or None if an included file is missing."""
    done = run(str(build), "gcc", "-M", "-MT", "unit", *flags, unit)
    if done.returncode != 0:
        return None
    digest = hashlib.sha256(f"{settings} {flags}".encode())
    _target, _unit, *included = re.findall(r"(?:\\ |[^\s\\])+", done.stdout)
    for name in [str(CONFIG), __file__, *included]:
        digest.update((build / name.replace("\\ ", " ")).read_bytes())
    return digest.hexdigest()


def check_group(tree: Tree, build: Path, command: Command, paths: list[str], version: str) -> list[Problem]:
    is_cpp = any(re.match(r"-std=\w+\+\+", flag) for flag in command.flags)
    with tempfile.TemporaryDirectory() as folder:
        # The static analyser looks at included sources only if the main file has this name.
        unit = Path(folder, "UnifiedSource.cc" if is_cpp else "UnifiedSource.c")
        unit.write_text("".join(f'#include "{tree.root}/{path}"  // NOLINT\n' for path in paths))
        key = fingerprint(build, unit, command.flags, f"{version} {paths}")
        if key and (CACHE / "tidy" / key).exists():
            return []
        names = "|".join(re.escape(os.path.basename(path)) for path in paths)
        done = run(str(build), PROGRAM, "--quiet", f"--config-file={CONFIG}", f"--header-filter=(^|/)({names})$",
                   f"--checks={NOT_IN_TESTS if TEST.search(paths[0]) else ''}", unit, "--", *command.flags)
    found = [problem._replace(path=os.path.relpath(build / problem.path, tree.root))
             for problem in findings(done) if problem.text.startswith("error: ")]
    if done.returncode != 0 and (done.returncode != 1 or not found):
        return [failure(done)]
    # A finding in an exempt header is printed too, if one of its notes is in this group.
    problems = [problem for problem in found if problem.path in paths or "[clang-diagnostic-error" in problem.text]
    if key and not problems:
        (CACHE / "tidy").mkdir(parents=True, exist_ok=True)
        (CACHE / "tidy" / key).touch()
    return problems


def check(tree: Tree, build: Path = CONFIGURED) -> Iterator[Problem]:
    if paths := exempt.files_in(tree, "c"):
        version = run(tree.root, PROGRAM, "--version").stdout
        with concurrent.futures.ThreadPoolExecutor(int(os.environ.get("GRAPE_JOBS", os.cpu_count() or 1))) as pool:
            for job in [pool.submit(check_group, tree, build, command, members, version)
                        for command, members in make_groups(tree, paths, build)]:
                yield from job.result()
