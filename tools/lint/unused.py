"""Finds unused files: sources missing in meson.build, headers that are never included, pages without a
link to them, and scripts that are never called. Also finds broken links."""

import os
import re

import layers
from tree import HEADER_ENDINGS, Problem

LINK = re.compile(r"\]\(([^)#\s]+)")
CODE = re.compile(r"^```.*?^```$", re.M | re.S)
# Pages that need no link to them.
DOORS = ("README.md", "CHANGELOG.md")
# Folders that other build systems compile.
FOREIGN_BUILDS = ("bindings/go/", "bindings/java/", "bindings/rust/",
                  "bindings/node/", "packaging/")


def check(tree):
    yield from check_sources(tree)
    yield from check_headers(tree)
    yield from check_pages(tree)
    yield from check_scripts(tree)
    yield from check_tests(tree)


def check_sources(tree):
    builds = {os.path.dirname(path): tree.text(path) for path in tree.paths
              if os.path.basename(path) == "meson.build"}
    for path in tree.having((".cc", ".c")):
        if not path.startswith(FOREIGN_BUILDS) and not is_named(path, builds):
            yield Problem(path, 1, "this source is not in any meson.build; add it, or delete the file")


def check_tests(tree):
    for path in tree.having("_test.py"):
        build = os.path.join(os.path.dirname(path), "meson.build")
        stem = re.escape(os.path.basename(path).removesuffix("_test.py"))
        if not (tree.exists(build) and re.search(rf"'{stem}(_test(\.py)?)?'", tree.text(build))):
            yield Problem(path, 1, f"this test never runs; add it to {build}")


def is_named(path, builds):
    """Whether a meson.build in the folder of the source, or in one above it, names the source.

    Loops in meson.build files name sources without the ending (`name + '.cc'`), or in two parts
    (`'distance_' + target`).
    """
    folder = os.path.dirname(path)
    while True:
        if folder in builds:
            below = os.path.relpath(path, folder)
            stem = os.path.splitext(below)[0]
            text = builds[folder]
            if re.search(rf"['/]{re.escape(below)}'|'{re.escape(stem)}'", text):
                return True
            front, _, back = stem.rpartition("_")
            if front and f"'{front}_'" in text and f"'{back}'" in text:
                return True
        if not folder:
            return False
        folder = os.path.dirname(folder)


def check_headers(tree):
    included = {layers.find_own(tree, name, path) for path in tree.cpp()
                for _, _, name in layers.includes(tree, path)}
    for path in tree.having(HEADER_ENDINGS):
        if path not in included and not layers.is_public(path) \
                and not path.startswith(FOREIGN_BUILDS):
            yield Problem(path, 1, "no file includes this header; use it, or delete it")


def check_pages(tree):
    linked = set()
    for path in tree.having(".md"):
        for target in LINK.findall(CODE.sub("", tree.text(path))):
            joined = os.path.normpath(os.path.join(os.path.dirname(path), target))
            if joined != path:
                linked.add(joined)
            if "://" not in target and not target.startswith("mailto:") \
                    and not exists(tree, joined):
                yield Problem(path, find_line(tree, path, target),
                              f"broken link to {target}")
    for path in tree.having(".md"):
        if path not in linked and path not in DOORS:
            yield Problem(path, 1, "no page links to this one; add a link, for example in "
                                   "docs/README.md")


def exists(tree, path):
    return tree.exists(path) or os.path.exists(os.path.join(tree.root, path))


def find_line(tree, path, target):
    return next((number for number, line in enumerate(tree.lines(path), 1)
                 if f"]({target}" in line), 1)


def check_scripts(tree):
    texts = [(path, tree.text(path)) for path in tree.paths
             if path.endswith((".py", ".sh", ".build", ".md", ".yml")) or path in ("dev", ".ci/run")]
    for path in tree.having((".py", ".sh")):
        name = os.path.basename(path)
        # Python modules are imported without the ending .py.
        word = re.compile(rf"\b{re.escape(name)}|\bimport\b.*\b{re.escape(name[:-3])}\b|"
                          rf"\bfrom {re.escape(name[:-3])}\b")
        if name in ("__init__.py", "conftest.py") or path.startswith(FOREIGN_BUILDS):
            continue
        if not any(word.search(text) for other, text in texts if other != path):
            yield Problem(path, 1, "this script is never called; call it from ./dev or a meson.build, or delete it")
