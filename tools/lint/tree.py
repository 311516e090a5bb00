"""Gives the checks access to the files of the repository, with or without comments and strings.

A check is a function that takes a Tree and yields a Problem for each violation.
"""

import collections
import functools
import os
import re
import subprocess

Problem = collections.namedtuple("Problem", "path line text")

CPP_ENDINGS = (".h", ".hpp", ".cc", ".c")
HEADER_ENDINGS = (".h", ".hpp")
SCRIPT_ENDINGS = (".py", ".sh")
# Copies of the headers and schemas of older versions, which never change.
OLD_VERSIONS = "tests/abi/0."
# The folders that git ignores.
IGNORED = re.compile(r"\.git|build[^/]*|out|bindings/\w+/(build|dist|target)|(.*/)?(__pycache__|node_modules)|"
                     r"subprojects/(?!packagefiles$)[^/]+")

# Comments and literals. A quote after a digit is not a literal but a digit separator, as in 1'000.
TOKEN = re.compile(
    r"(?P<comment>//[^\n]*|/\*.*?\*/)"
    r'|R"(?P<raw>[^\s()\\]{0,16})\(.*?\)(?P=raw)"'
    r'|"(?:\\.|[^"\\\n])*"'
    r"|(?<![0-9a-fA-F])'(?:\\.|[^'\\\n])+'",
    re.S)


def blank(text):
    """Returns as many empty lines as `text` has line breaks."""
    return "\n" * text.count("\n")


class Tree:
    """The files of a checkout, without those that git ignores. Outside of git, all files."""

    def __init__(self, root):
        self.root = os.path.abspath(root)
        self.paths = sorted(path for path in self._list() if not path.startswith(OLD_VERSIONS))

    def _list(self):
        names = self._git("ls-files", "-z", "--cached", "--others", "--exclude-standard")
        if names is None:
            return self._walk()
        return [name for name in names.split("\0") if name and os.path.isfile(self._full(name))]

    def _walk(self):
        found = []
        for folder, folders, files in os.walk(self.root):
            folders[:] = [f for f in folders if not IGNORED.fullmatch(
                os.path.relpath(os.path.join(folder, f), self.root))]
            found += [os.path.relpath(os.path.join(folder, f), self.root) for f in files]
        return found

    def _full(self, path):
        return os.path.join(self.root, path)

    def _git(self, *arguments):
        """Returns the output of a git command, or None if it fails or the root is not a checkout."""
        if not os.path.exists(os.path.join(self.root, ".git")):
            return None
        run = subprocess.run(["git", "-C", self.root, *arguments], stdout=subprocess.PIPE,
                             stderr=subprocess.DEVNULL, check=False)
        return run.stdout.decode("utf-8", "replace") if run.returncode == 0 else None

    def git(self, *arguments):
        return self._git(*arguments)

    def exists(self, path):
        return path in self._set()

    @functools.lru_cache(maxsize=None)
    def _set(self):
        return frozenset(self.paths)

    def having(self, endings):
        return [path for path in self.paths if path.endswith(endings)]

    def cpp(self):
        return self.having(CPP_ENDINGS)

    def headers(self):
        return self.having(HEADER_ENDINGS)

    @functools.lru_cache(maxsize=None)
    def text(self, path):
        """Returns the content of a text file, or an empty string for a binary file."""
        with open(self._full(path), "rb") as file:
            data = file.read()
        if b"\0" in data[:4096]:
            return ""
        return data.decode("utf-8", "replace")

    def lines(self, path):
        return self.text(path).splitlines()

    @functools.lru_cache(maxsize=None)
    def code(self, path):
        """Returns C or C++ code without comments and with empty strings. Line numbers do not change."""
        return TOKEN.sub(_without_strings, self.text(path))

    @functools.lru_cache(maxsize=None)
    def uncommented(self, path):
        """Returns C or C++ code without comments. Line numbers do not change."""
        return TOKEN.sub(_without_comments, self.text(path))


def _without_comments(match):
    return " " + blank(match.group()) if match.group("comment") else match.group()


def _without_strings(match):
    if match.group("comment"):
        return " " + blank(match.group())
    quote = match.group()[-1]
    return quote + quote + blank(match.group())


def line_of(text, offset):
    return text.count("\n", 0, offset) + 1
