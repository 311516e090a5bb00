"""Collects about a million distinct English sentences from dictionaries and manuals in Debian's packages."""

import gzip
import random
import re
import subprocess
import tempfile
from collections.abc import Iterable
from pathlib import Path

# Packages of Debian 12, and their files of plain text.
PACKAGES = ("dict-foldoc", "dict-gcide", "dict-jargon", "fortunes", "git-doc", "linux-doc-6.1", "llvm-14-doc",
            "perl-doc", "python3.11-doc", "vim-runtime")
FILES = ("*.dict.dz", "*.pod", "*.txt", "*.u8")
MARKUP = re.compile(r"\[[^\]\n]*\]|\\[^\\\n]*\\|:\w+:(?=`)|[{}`*|]")  # sources, pronunciations, roles, emphasis
END_OF_SENTENCE = re.compile(r"[.;?!]\s|\n\s*\n|\n%\n")
WORDS = range(3, 31)
SHARE_OF_LETTERS_MIN = 0.85  # leaves out tables and code


def split(text: str) -> Iterable[str]:
    for part in END_OF_SENTENCE.split(MARKUP.sub(" ", text)):
        words = part.split()
        sentence = " ".join(words)
        letters = sum(c.isalpha() or c == " " for c in sentence)
        if len(words) in WORDS and letters > SHARE_OF_LETTERS_MIN * len(sentence):
            yield sentence


def unpack(folder: Path) -> None:
    """Installing the packages would also install a dictionary server."""
    subprocess.run(["apt-get", "download", "-qq", "-o", "APT::Sandbox::User=", *PACKAGES], cwd=folder, check=True)
    for package in folder.glob("*.deb"):
        subprocess.run(["dpkg", "-x", package, folder], check=True)


def read(more: Iterable[str]) -> list[str]:
    """Returns the sentences of the packages and of `more`, in a fixed random order."""
    found = {sentence for text in more for sentence in split(text)}
    with tempfile.TemporaryDirectory() as name:
        unpack(Path(name))
        for path in (path for pattern in FILES for path in Path(name).rglob(pattern) if path.is_file()):
            data = gzip.decompress(path.read_bytes()) if path.suffix == ".dz" else path.read_bytes()
            found.update(split(data.decode(errors="replace")))
    # The models ignore case, so two spellings of a sentence would have the same vector.
    distinct = list({sentence.lower(): sentence for sentence in sorted(found)}.values())
    random.Random(1).shuffle(distinct)
    return distinct
