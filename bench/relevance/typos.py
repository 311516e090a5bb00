#!/usr/bin/env python3
"""Measures what `typos` gains and costs in searches by words: nDCG@10 and the CPU time of a search.

The questions are asked as they are, and with an error in each third word of five or more letters.
"""

from __future__ import annotations

import argparse
import random
import re
import statistics
import tempfile
import time
from pathlib import Path

import grapedb
import sets


def misspelled(question: str, rng: random.Random) -> str:
    def changed(found: re.Match[str]) -> str:
        word, letter = found[0], rng.choice("aeinrst")
        at = rng.randrange(len(word) - 1)
        head, first, second, tail = word[:at], word[at], word[at + 1], word[at + 2:]
        middle = rng.choice([second, letter + second, first + letter + second, second + first])
        return head + middle + tail if rng.randrange(3) == 0 else word

    return re.sub(r"[a-z]{5,}", changed, question)


def measure(name: str, data: sets.Set, folder: str) -> None:
    with grapedb.open(Path(folder, name)) as db:
        points = db.create_collection("texts", 256)  # with small vectors, a collection gets no files
        points.create_index("text", "text")
        points.upsert(range(len(data.texts)), [[1.0] * 256] * len(data.texts), [{"text": each} for each in data.texts])
        points.optimize()
        words = len({word for each in data.texts for word in re.findall(r"\w+", each.lower())})
        rng = random.Random(1)
        asked = [(each, wanted) for each, wanted in zip(data.questions, data.relevant, strict=True) if wanted]
        wrong = [(misspelled(each, rng), wanted) for each, wanted in asked]
        for typos in (False, True):
            started = time.process_time()
            scores = [statistics.mean(
                sets.ndcg([int(hit.id) for hit in points.search(text={"text": each}, typos=typos, payload=False)],
                          wanted)
                for each, wanted in questions) for questions in (asked, wrong)]
            milliseconds = (time.process_time() - started) * 1000 / len(asked) / 2
            print(f"{name}, {words} words, typos={typos}: {scores[0]:.3f} as they are, {scores[1]:.3f} misspelled, "
                  f"{milliseconds:.2f} ms")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--folder", type=Path, default="build/data/cranfield", help="as for run.py")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        measure("demo", sets.demo(), folder)
        if options.folder.is_dir():
            measure("cranfield", sets.cranfield(options.folder), folder)


if __name__ == "__main__":
    main()
