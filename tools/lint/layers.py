"""Checks that includes follow layers.txt."""

import fnmatch
import os
import re

from tree import HEADER_ENDINGS, Problem, line_of

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*([<"])([^>"\n]+)[>"]', re.M)
TABLE = "tools/lint/layers.txt"
# In layers.txt, this name stands for all public headers: the C ABI and its C++ wrapper.
PUBLIC = "grape.h"
# Code written like a user's program: its includes are relative to its own folder.
USERS = ("tests/capi/", "bindings/", "examples/", "subprojects/")
SYSTEM_FOLDERS = ("sys/", "linux/", "mach/", "netinet/", "arpa/", "sanitizer/", "bits/")


class Layers:
    """The rules in layers.txt.

    `folders` maps a folder to what it may include. `uses` maps a third-party header to the files that
    may include it.
    """

    def __init__(self, text):
        self.folders = {}
        self.uses = {}
        for line in text.splitlines():
            line = line.split("#")[0].strip()
            if not line:
                continue
            name, _, allowed = line.partition(":")
            table = self.uses if name.startswith("use ") else self.folders
            table[name.removeprefix("use ").strip()] = allowed.split()

    def folder_of(self, path):
        """Returns the innermost folder in the table that contains `path`, or None."""
        fitting = [name for name in self.folders if path.startswith(name + "/")]
        return max(fitting, key=len, default=None)

    def allows(self, folder, target):
        """Whether `folder` may include the header `target`, a path from the root."""
        for allowed in self.folders[folder]:
            if allowed in ("all", target) or is_public(target) and allowed == PUBLIC:
                return True
            if not allowed.endswith(HEADER_ENDINGS) and self.folder_of(target) == allowed:
                return True
        return False

    def owners(self, header):
        """Returns the files that may include a third-party header, or None if it is not listed."""
        for prefix, owners in self.uses.items():
            if header.startswith(prefix) or fnmatch.fnmatchcase(header, prefix):
                return owners
        return None


def is_public(target):
    return target.startswith(("capi/include/grape/", "bindings/cpp/"))


def includes(tree, path):
    """Yields (line, kind, name) for each include; kind is `<` or `"`."""
    text = tree.uncommented(path)
    for match in INCLUDE.finditer(text):
        yield line_of(text, match.start()), match.group(1), match.group(2)


def find_own(tree, name, includer=""):
    """Returns the path of an included header of this repository, or None for other headers."""
    candidates = [name]
    if includer.startswith(USERS):
        candidates.append(os.path.normpath(os.path.join(os.path.dirname(includer), name)))
    if "grape" in name:
        candidates += ["capi/include/" + name, "capi/include/grape/" + name,
                       "bindings/cpp/" + os.path.basename(name)]
    return next((path for path in candidates if tree.exists(path)), None)


def check(tree):
    layers = Layers(tree.text(TABLE))
    for path in tree.cpp():
        for line, _, name in includes(tree, path):
            yield from check_include(tree, layers, path, line, name)


def check_include(tree, layers, path, line, name):
    target = find_own(tree, name, path)
    folder = layers.folder_of(path)
    if folder is None:
        if target is not None and "/" in path:
            yield Problem(path, line, f"the folder of this file is not in {TABLE}; add a line for it")
    elif target is None:
        yield from check_foreign(layers, path, line, name)
    elif layers.folder_of(target) != folder and not layers.allows(folder, target):
        allowed = " ".join(layers.folders[folder]) or "nothing"
        yield Problem(path, line, f"{folder} must not include {name} ({TABLE} allows: {allowed}); "
                                  "pass the value as an argument, or move the code to another layer")


def check_foreign(layers, path, line, name):
    owners = layers.owners(name)
    if owners is not None:
        if not any(fnmatch.fnmatchcase(path, owner) for owner in owners):
            yield Problem(path, line, f"only {' '.join(owners)} may include <{name}>; "
                                      "use the functions of that folder")
    elif "/" in name and not name.startswith(SYSTEM_FOLDERS):
        yield Problem(path, line, f"{name} is neither in the repository nor in {TABLE}; "
                                  "correct the path, or add a `use` line")


def reach(edges, folder):
    seen, todo = set(), [folder]
    while todo:
        for target in edges.get(todo.pop(), ()):
            if target not in seen:
                seen.add(target)
                todo.append(target)
    return seen
