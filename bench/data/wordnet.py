"""Reads the definitions of WordNet 3.0 from the files of Debian's package `wordnet-base`."""

import random
from collections import Counter
from pathlib import Path
from typing import TypedDict

PARTS_OF_SPEECH = {"noun": "1", "verb": "2", "adj": "35", "adv": "4"}  # with their digits in sense keys
# The topics of the lexicographer files, by number: see lexnames(5WN).
DOMAIN_NAMES = """all pert all Tops act animal artifact attribute body cognition communication event feeling food group
location motive object person phenomenon plant possession process quantity relation shape state substance time body
change cognition communication competition consumption contact creation emotion motion perception possession social
stative weather ppl"""
DOMAINS = DOMAIN_NAMES.split()


class Entry(TypedDict):
    words: list[str]
    definition: str
    part_of_speech: str
    domain: str
    frequency: int  # how often the words have this meaning in WordNet's tagged texts


def frequencies(folder: Path) -> Counter[tuple[str, str]]:
    """Returns the count of each (part of speech, offset in its data file)."""
    counts = {}
    for line in (folder / "cntlist.rev").read_text(encoding="ascii").splitlines():
        key, sense, count = line.split()
        word, kind = key.split("%")
        part = next(name for name, digits in PARTS_OF_SPEECH.items() if kind[0] in digits)
        counts[part, word, int(sense)] = int(count)
    totals: Counter[tuple[str, str]] = Counter()
    for part in PARTS_OF_SPEECH:
        for fields in map(str.split, records(folder / f"index.{part}")):
            for number, offset in enumerate(fields[-int(fields[2]):], 1):
                totals[part, offset] += counts.get((part, fields[0], number), 0)
    return totals


def records(path: Path) -> list[str]:
    """Returns the lines after the licence, whose lines are indented."""
    return [line for line in path.read_text(encoding="latin-1").splitlines() if not line.startswith(" ")]


def read(folder: Path) -> tuple[list[Entry], list[str]]:
    """Returns all entries in a fixed random order, and all example sentences."""
    counts, entries, examples = frequencies(folder), [], []
    for part in PARTS_OF_SPEECH:
        for line in records(folder / f"data.{part}"):
            head, _, gloss = line.partition(" | ")
            fields = head.split()
            definition, *quoted = gloss.split('"')
            words = fields[4:4 + 2 * int(fields[3], 16):2]
            entries.append(Entry(words=[word.partition("(")[0].replace("_", " ") for word in words],
                                 definition=definition.strip(" ;:"), part_of_speech=part,
                                 domain=DOMAINS[int(fields[1])], frequency=counts[part, fields[0]]))
            examples += quoted[::2]
    random.Random(1).shuffle(entries)
    return entries, examples
