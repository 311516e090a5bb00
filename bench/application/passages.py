"""Makes the points and the queries of a document search from the data set `gloss`.

A point has a UUID, a vector of bench/large/mixtures.py, a passage of ten definitions, and five more fields.
Questions are definitions that no passage has.
"""

import gzip
import json
import re
import sys
import uuid
from pathlib import Path
from typing import Any

import numpy

sys.path.append(str(Path(__file__).resolve().parents[1] / "large"))
import mixtures  # type: ignore[import-not-found]

DIM = 384
QUESTIONS = 12_000  # definitions that are kept for questions
FIRST_TIME, SECONDS = 1_700_000_000, 1_000_000
GROUPS, TOPICS, PAGES = 1000, 10, 20


class Passages:
    def __init__(self, folder: Path, count: int) -> None:
        source, dice = mixtures.Mixtures(folder), numpy.random.default_rng(0)
        with gzip.open(folder / "gloss384-payload.jsonl.gz") as lines:
            definitions = [json.loads(line)["definition"] for line in lines]
        self.count = count
        self.vectors = source.batch(0, count).vectors
        self.queries = mixtures.sets.load(folder, "gloss", None, 3000)[1]
        self.ids = [str(uuid.UUID(bytes=dice.bytes(16))) for _ in range(count)]
        topics = (self.vectors @ source.base[dice.choice(len(source.base), TOPICS)].T).argmax(axis=1).tolist()
        parts = dice.integers(QUESTIONS, len(definitions), (count, 10)).tolist()
        groups, seconds = dice.integers(GROUPS, size=count).tolist(), dice.integers(SECONDS, size=count).tolist()
        self.payloads: list[dict[str, Any]] = [
            {"text": ". ".join(definitions[each] for each in parts[i]), "document": f"manuals/{i // PAGES}.pdf",
             "page": i % PAGES, "group": f"g{groups[i]}", "time": FIRST_TIME + seconds[i], "topic": topics[i]}
            for i in range(count)]
        distinct = (list(dict.fromkeys(re.findall("[a-z]+", each.lower()))) for each in definitions[:QUESTIONS])
        self.words = [each for each in distinct if len(each) >= 6]

    def question(self, number: int) -> str:
        return " ".join(self.words[number])

    def keywords(self, number: int) -> str:
        """The two longest words of a question."""
        return " ".join(sorted(self.words[number], key=len)[-2:])

    def ten_ids(self, number: int) -> list[str]:
        """They are far apart, as the results of a search are."""
        return [self.ids[(number * 10 + i) * 7919 % self.count] for i in range(10)]

    @staticmethod
    def since(number: int, share: float) -> int:
        """Returns a time that this share of the points has reached. It differs by query, so no cache knows it."""
        return FIRST_TIME + round(SECONDS * (1 - share)) + number

    def nearest(self, number: int, since: int | None) -> set[str]:
        scores = self.vectors @ self.queries[number]
        if since is not None:
            scores[[each["time"] < since for each in self.payloads]] = -numpy.inf
        return {self.ids[each] for each in numpy.argpartition(scores, -10)[-10:]}
