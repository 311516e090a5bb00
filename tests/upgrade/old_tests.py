#!/usr/bin/env python3
"""Runs the tests of version 0.4 against today's packages and command. `./dev old-tests` prepares and starts it.

usage: old_tests.py [python|command|go|java|node|rust]...

Exactly the cases in CHANGED must fail. The packages for Go, Java, Node.js and Rust are those of the last commit.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(os.environ.get("GRAPE_BUILD", ROOT / "build"))
LIBRARIES = BUILD / "test/capi"
COMMIT = "ba3967f5"

# The cases whose results have changed, each with words of the line in docs/upgrading.md that says so.
CHANGED = {
    "test_files_that_cannot_be_read_name_their_cause": "A column of bytes is left out with a warning",
    "test_one_question_searches_by_meaning_and_by_words": "`ask()`, and `grape search --text` with a model",
    "test_a_service_finds_the_text_that_is_refused": "Python sends blank texts to a provider",
    "test_all_types_of_arrow_become_their_json": "Arrow's decimals are numbers",
    "create_says_what_is_wrong": "also creates the missing folders",
    "search_with_an_embedder": "`ask()`, and `grape search --text` with a model",
    "ambiguous_files_are_refused_with_their_cause": "A `.json` file with one object",
    "create_leaves_a_collection_alone_that_is_there": "a `--distance` that contradicts the collection",
}
# The old tests get today's version of these: the stand-in for fastembed, and the list of installed pages.
RENEWED = ["tests/python/models/fastembed.py", "bindings/python/grapedb/meson.build"]
# For each language: its tests in bindings/LANGUAGE, and the command that runs them.
LANGUAGES = {
    "go": ("*_test.go", "go test ."),
    "java": ("src/test/**/*.java", f"mvn --batch-mode -Dgrape.libfolder={LIBRARIES} test"),
    "node": ("test/*", f"./build.sh {LIBRARIES} && node --expose-gc test/package.test.mjs && "
                       "node test/search.test.mjs"),
    "rust": ("grapedb/tests/*.rs", "cargo test --quiet --package grapedb --test rust --test fork"),
}


def unpack(commit, folder):
    folder.mkdir()
    archive = subprocess.run(["git", "archive", commit], cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(["tar", "-x"], cwd=folder, input=archive, check=True)


def programs(part, old, new):
    """Yields the file or folder of each test program, the folder in which it runs, and its command."""
    if part == "python":
        for file in sorted(old.glob("tests/python/*_test.py")):
            yield file, old, [sys.executable, "-B", file.with_name("run.py"), BUILD / "test/bindings/python", file]
    elif part == "command":
        for file in sorted(old.glob("tests/integration/cli/*_test.py")):
            yield file, old, [sys.executable, "-B", file, BUILD / "test/tools/grape/grape", old / "docs/cli.md"]
    else:
        pattern, command = LANGUAGES[part]
        source, target = old / "bindings" / part, new / "bindings" / part
        for file in target.glob(pattern):
            file.unlink()
        for file in source.glob(pattern):
            shutil.copy(file, target / file.relative_to(source))
        yield target, target, ["bash", "-c", command]


def passes(source, folder, command, environment):
    done = subprocess.run(command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace", check=False)
    name = f"{source.parent.name}/{source.name}"
    cases = re.findall(r"^def (\w+)\(", source.read_text(), re.MULTILINE) if source.is_file() else []
    expected, failed = CHANGED.keys() & cases, set(re.findall(r"^FAILED (\w+)", done.stdout, re.MULTILINE))
    has_ended = not cases or re.search(r"^\d+ passed, \d+ failed, 0 skipped$", done.stdout, re.MULTILINE)
    if has_ended and failed == expected and (done.returncode != 0) == bool(expected):
        print(f"ok     {name}", *(f"changed: {case}" for case in sorted(expected)), sep="\n         ", flush=True)
        return True
    print(done.stdout, f"FAILED {name}: only these should fail: {sorted(expected)}", sep="\n", flush=True)
    return False


def environment_for(folder):
    (folder / "grape.pc").write_text(f"Name: grape\nDescription: -\nVersion: 0\nLibs: -L{LIBRARIES} -lgrape\n")
    tools = [BUILD / "python/bin", os.environ["PATH"], "/usr/local/go/bin", Path.home() / ".cargo/bin"]
    settings = {"PATH": os.pathsep.join(map(str, tools)), "GRAPE_BUILD": BUILD, "PKG_CONFIG_PATH": folder,
                "GRAPE_NATIVE": BUILD / "test/tools/grape/grape", "GRAPE_LIB_DIR": LIBRARIES,
                "UPSERT_MEMORY": BUILD / "test/tests/python/upsert_memory", "CARGO_TARGET_DIR": BUILD / "rust",
                "CGO_LDFLAGS": f"-L{LIBRARIES}", "LD_LIBRARY_PATH": LIBRARIES}
    return os.environ | {name: str(value) for name, value in settings.items()}


def main():
    known = ["python", "command", *LANGUAGES]
    parts = sys.argv[1:] or known
    if not set(parts) <= set(known):
        sys.exit(__doc__)
    page = (ROOT / "docs/upgrading.md").read_text()
    for case, words in CHANGED.items():
        assert words in page, f"docs/upgrading.md does not explain {case}"
    with tempfile.TemporaryDirectory(prefix="grape-old-") as name:
        folder = Path(name)
        old, new, environment = folder / "old", folder / "new", environment_for(folder)
        unpack(COMMIT, old)
        unpack("HEAD", new)
        for path in RENEWED:
            shutil.copy(ROOT / path, old / path)
        results = [passes(*program, environment) for part in parts for program in programs(part, old, new)]
    print(f"{results.count(True)} passed, {results.count(False)} failed, 0 skipped")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
