#!/usr/bin/env python3
"""Measures how well searches find the texts that answer a question: nDCG@10, beside Chroma and LanceDB.

All get the same vectors and their default settings. Each set has two halves of questions: the constants of `ask` were
chosen with one, and the other is for reports.
"""

from __future__ import annotations

import argparse
import hashlib
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import chromadb
import grapedb
import lancedb
import numpy as np
import sets
from grapedb.embedders import as_function, local_model

LIMIT = sets.LIMIT
MODEL = "Xenova/all-MiniLM-L6-v2"  # the model "local"
THRESHOLDS = (0.3, 0.4, 0.5)
#: Takes a question and its vector, and returns the positions of the best texts.
Search = Callable[[str, Any], list[int]]


def embed(texts: list[str], options: argparse.Namespace) -> Any:
    """Computing vectors takes minutes, so they are kept."""
    path = options.vectors / f"{hashlib.sha256(repr(texts).encode()).hexdigest()[:16]}.npy"
    if not path.exists():
        order = np.argsort([len(each) for each in texts])  # a batch is as slow as its longest text
        model = local_model(MODEL, options.model_folder, pooling="mean")
        embed_batch = as_function(model)
        parts = [embed_batch([texts[i] for i in order[at:at + 16]], False) for at in range(0, len(order), 16)]
        path.parent.mkdir(parents=True, exist_ok=True)
        np.save(path, np.concatenate(parts)[np.argsort(order)])
    return np.load(path).astype(np.float32)


def chosen_sets(options: argparse.Namespace) -> Iterator[tuple[str, sets.Set, Any, Any]]:
    """Yields the name, the set, and the vectors of its texts and questions."""
    for name in options.sets.split(","):
        if name == "demo":
            vectors = (np.load(sets.DEMO / f"{each}.npy").astype(np.float32) for each in ("definitions", "queries"))
            yield name, sets.demo(), next(vectors), next(vectors)
        elif name == "cranfield" and not options.folder.is_dir():
            print(f"cranfield: left out, because {options.folder} does not exist; see --folder")
        else:
            data = (sets.cranfield(options.folder) if name == "cranfield" else sets.names() if name == "names" else
                    sets.faq(options.faq / name.removeprefix("faq-")))
            yield name, data, embed(data.texts, options), embed(data.questions, options)


def fill_grape(folder: Path, data: sets.Set, vectors: Any) -> grapedb.Collection:
    points = grapedb.open(folder / "grape").create_collection("texts", vectors.shape[1], model="m", text_field="text")
    points.upsert(range(len(vectors)), vectors, [{"text": each} for each in data.texts])
    return points


def ask(points: grapedb.Collection, question: str, vector: Any) -> Any:
    """Sends the query of Collection.ask(), with a given vector."""
    return points.search({"ask": {"text": question, "vector": vector.tolist()}}, LIMIT, payload=False)


def searches_of(points: grapedb.Collection) -> dict[str, Search]:
    def ids(hits: Any) -> list[int]:
        return [each.id for each in hits]

    return {"meaning": lambda _, vector: ids(points.search(vector, LIMIT)),
            "words": lambda question, _: ids(points.search(text={"text": question}, limit=LIMIT)),
            "ranks": lambda question, vector: ids(points.search(vector, LIMIT, text={"text": question})),
            "ask": lambda question, vector: ids(ask(points, question, vector))}


def chroma(folder: Path, data: sets.Set, vectors: Any) -> Search:
    """The embedded Chroma ranks only by vectors."""
    client = chromadb.PersistentClient(folder / "chroma", chromadb.Settings(anonymized_telemetry=False))
    texts = client.create_collection("texts", embedding_function=None)
    for at in range(0, len(vectors), 5000):
        part = vectors[at:at + 5000]
        texts.add([str(at + i) for i in range(len(part))], part, documents=data.texts[at:at + 5000])
    return lambda _, vector: [int(each) for each in texts.query([vector], n_results=LIMIT)["ids"][0]]


def lance(folder: Path, data: sets.Set, vectors: Any) -> Search:
    rows = [{"id": i, "text": text, "vector": vectors[i]} for i, text in enumerate(data.texts)]
    table = lancedb.connect(folder / "lance").create_table("texts", rows)
    table.create_index("text", config=lancedb.index.FTS())
    # Quotation marks would ask for a phrase.
    return lambda question, vector: [each["id"] for each in table.search(query_type="hybrid").vector(vector).text(
        question.replace('"', " ")).limit(LIMIT).to_list()]


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--sets", default="demo,cranfield,names,faq-de,faq-ru,faq-zh-cn", help="which to measure")
    parser.add_argument("--half", choices=["report", "tuning"], default="report", help="of the questions")
    parser.add_argument("--folder", type=Path, default="build/data/cranfield",
                        help="has cran.all.1400.xml, cran.qry.xml and cranqrel.trec.txt")
    parser.add_argument("--faq", type=Path, default="build/data/faq", help="has a folder for each language")
    parser.add_argument("--model-folder", help=f"has the ONNX files of {MODEL}")
    parser.add_argument("--vectors", type=Path, default="build/data/relevance", help="keeps the vectors")
    return parser.parse_args()


def main() -> None:
    options = parse_options()
    chosen, notes = list(chosen_sets(options)), []
    rows: list[list[Any]] = []
    for name, data, vectors, asked in chosen:
        half = [i for i, wanted in enumerate(data.relevant) if wanted and i % 2 == (options.half == "report")]
        with tempfile.TemporaryDirectory() as folder:
            points = fill_grape(Path(folder), data, vectors)
            searches = searches_of(points) | {"Chroma": chroma(Path(folder), data, vectors),
                                              "LanceDB": lance(Path(folder), data, vectors)}
            if not rows:
                print(f"{'set':<10} questions", *(f"{each:>8}" for each in searches))
            rows.append([np.mean([sets.ndcg(search(data.questions[i], asked[i]), data.relevant[i]) for i in half])
                         for search in searches.values()])
            print(f"{name:<10} {len(half):9}", *(f"{each:8.3f}" for each in rows[-1]), flush=True)
            # The English sets have different subjects, so they do not answer each other's questions.
            others = [pair for other in chosen if other[0] != name and not other[0].startswith("faq")
                      for pair in zip(other[1].questions[:100], other[3], strict=False)]
            if others and not name.startswith("faq"):
                own = np.array([ask(points, data.questions[i], asked[i])[0].score for i in half])
                foreign = np.array([ask(points, *each)[0].score for each in others])
                notes.append(f"{name:<10} " + "   ".join(
                    f"{each}: {np.mean(own >= each):4.0%} {np.mean(foreign >= each):4.0%}" for each in THRESHOLDS))
    print(f"{'mean':<20}", *(f"{each:8.3f}" for each in np.mean(rows, axis=0)))
    print("\nQuestions with a result above a threshold: those of the set, and those of other sets", *notes, sep="\n")


if __name__ == "__main__":
    main()
