"""Finds the files that the linters check: all except those that commit 2b664a7b14 had.

exempt.txt lists these files, each with hashes of some lines that no other file had. The hashes identify a file
after it was moved, renamed and edited. Git is not used, so a shallow clone or an archive gives the same result.
"""

import functools
import os
import re
import zlib

from tree import Tree

TABLE = "tools/lint/exempt.txt"
ENDINGS = {
    "c": (".c", ".cc", ".cpp", ".h", ".hpp"),
    "python": (".py", ".pyi"),
    "shell": (".sh", ".bash"),
    "javascript": (".js", ".mjs", ".cjs", ".ts", ".mts", ".cts", ".tsx"),
}
INTERPRETERS = {"python": r"python[\d.]*", "shell": "(ba|da)?sh", "javascript": "node"}


def language_of(tree: Tree, path: str) -> str | None:
    for language, endings in ENDINGS.items():
        if path.endswith(endings):
            return language
    for language, interpreter in INTERPRETERS.items():
        if re.match(rf"#!.*[/ ]{interpreter}\s", tree.text(path)):
            return language
    return None


def line_hash(line: str) -> str:
    return f"{zlib.crc32(line.strip().encode()) & 0xFFFFFF:06x}"


def read_table(tree: Tree) -> dict[str, set[str]]:
    rows = [line.split() for line in tree.lines(TABLE) if not line.startswith("#")] if tree.exists(TABLE) else []
    return {path: set(hashes) for path, *hashes in rows}


def find_moved(old_path: str, sample: set[str], candidates: dict[str, set[str]]) -> str | None:
    """Returns the candidate with the most lines of the sample: at least half, or one if it has the old name."""
    def is_similar(path: str) -> bool:
        has_old_name = os.path.basename(path) == os.path.basename(old_path)
        return len(sample & candidates[path]) >= (1 if has_old_name else max(1, len(sample) / 2))

    return max(filter(is_similar, candidates), key=lambda path: len(sample & candidates[path]), default=None)


@functools.cache
def checked_files(tree: Tree) -> list[str]:
    table = read_table(tree)
    unlisted = {path: set(map(line_hash, tree.lines(path))) for path in tree.paths
                if path not in table and language_of(tree, path)}
    for path, sample in table.items():
        if not tree.exists(path) and (moved := find_moved(path, sample, unlisted)):
            del unlisted[moved]
    return list(unlisted)


def files_in(tree: Tree, language: str) -> list[str]:
    """Returns the files of a language that are not exempt."""
    return [path for path in checked_files(tree) if language_of(tree, path) == language]
