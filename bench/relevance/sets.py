"""The sets of texts and questions that run.py and typos.py measure."""

from __future__ import annotations

import html
import json
import math
import random
import re
from pathlib import Path
from typing import NamedTuple

DEMO = Path(__file__).resolve().parents[2] / "examples/demo/data"
LIMIT = 10


class Set(NamedTuple):
    texts: list[str]
    questions: list[str]
    relevant: list[set[int]]  # for each question, the positions of its answers in `texts`


def demo() -> Set:
    """Descriptions of words, and the definitions of a dictionary."""
    rows = [json.loads(line) for line in (DEMO / "definitions.jsonl").read_text("utf-8").splitlines()]
    asked = [line.split("\t") for line in (DEMO / "queries.tsv").read_text("utf-8").splitlines()]
    return Set([row["definition"] for row in rows], [question for question, _ in asked],
               [{i for i, row in enumerate(rows) if word in row["words"]} for _, word in asked])


def plain(markup: str) -> str:
    return " ".join(html.unescape(re.sub(r"<[^>]*>", "", markup)).split())


def cranfield(folder: Path) -> Set:
    """Questions about 1,400 scientific abstracts, with the judgements of the collection."""
    def elements(name: str, tag: str) -> list[str]:
        return [plain(each) for each in re.findall(rf"<{tag}>(.*?)</{tag}>", (folder / name).read_text("utf-8"), re.S)]

    places = {int(number): i for i, number in enumerate(elements("cran.all.1400.xml", "docno"))}
    questions = elements("cran.qry.xml", "title")
    relevant: list[set[int]] = [set() for _ in questions]
    for line in (folder / "cranqrel.trec.txt").read_text("utf-8").splitlines():
        question, _, document, grade = map(int, line.split())
        if grade > 0:
            relevant[question - 1].add(places[document])
    return Set(elements("cran.all.1400.xml", "text"), questions, relevant)


def faq(folder: Path) -> Set:
    """The headings of a translation of the Debian FAQ, and the texts below them."""
    pairs = []
    for page in sorted(folder.glob("*.html")):
        body = page.read_text("utf-8").partition('<div class="navfooter">')[0]
        for section in re.split(r'<h[234] class="title">', body)[1:]:
            heading, answer = re.split(r"</h[234]>", section, maxsplit=1)
            pairs.append((re.sub(r"^[\d.]+\s*", "", plain(heading)), plain(answer)))
    pairs = [(question, answer) for question, answer in pairs if len(answer) > 40]
    return Set([answer for _, answer in pairs], [question for question, _ in pairs], [{i} for i in range(len(pairs))])


# A device and a fault as a ticket names them, and in other words.
DEVICES = {"kettle": "water boiler", "laptop": "notebook computer", "bicycle": "bike", "fridge": "refrigerator",
           "television": "TV set", "phone": "mobile", "oven": "stove", "lamp": "light", "speaker": "sound box",
           "camera": "camcorder", "printer": "inkjet", "watch": "timepiece"}
FAULTS = {"arrived with a cracked case": "was delivered broken", "gets very hot": "overheats",
          "makes a loud noise": "is too noisy", "does not turn on": "will not start",
          "came two weeks late": "had a delayed shipment", "was charged twice": "was billed double",
          "smells of smoke": "has a burning odour", "has the wrong colour": "is not the shade that was ordered"}
SYLLABLES = ["ba", "do", "fen", "gar", "hol", "ka", "lin", "mor", "nak", "os", "pel", "ri", "sun", "tav", "vo", "zel"]


def names(count: int = 2000, questions: int = 240) -> Set:
    """Generated tickets of a shop. A question has a code, a name, both or neither."""
    rng = random.Random(1)
    people = ["".join(rng.choices(SYLLABLES, k=3)).title() for _ in range(count // 3)]
    codes = [f"{rng.choice(['AX', 'BK', 'TR', 'ZM'])}-{number}" for number in rng.sample(range(1000, 10000), count)]
    rows = [(code, rng.choice(people), rng.choice(list(DEVICES)), rng.choice(list(FAULTS))) for code in codes]
    forms = ["{1} writes that the {2} of order {0} {3}.", "Order {0}: the {2} {3}, says {1}.",
             "The {2} that {1} bought {3}. The order number is {0}."]
    # Each question with the columns that its answers share.
    asks = [("What is wrong with {0}?", [0]), ("{0}", [0]), ("What did {1} complain about?", [1]),
            ("Which problem does {1} have with a {2}?", [1, 2]), ("Is there a customer whose {2} {3}?", [2, 3])]
    out = Set([rng.choice(forms).format(*row) for row in rows], [], [])
    for number, row in enumerate(rng.sample(rows, questions)):
        form, shared = asks[number % len(asks)]
        out.questions.append(form.format(row[0], row[1], DEVICES[row[2]], FAULTS[row[3]]))
        out.relevant.append({i for i, other in enumerate(rows) if all(other[k] == row[k] for k in shared)})
    return out


def ndcg(found: list[int], relevant: set[int]) -> float:
    gain = sum(1 / math.log2(place + 2) for place, one in enumerate(found[:LIMIT]) if one in relevant)
    return gain / sum(1 / math.log2(place + 2) for place in range(min(LIMIT, len(relevant))))
