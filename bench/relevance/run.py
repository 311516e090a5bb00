#!/usr/bin/env python3
"""Measures how well searches find relevant texts: nDCG@10 on the Cranfield collection.

usage: run.py [--folder FOLDER] [--parts dense,text,hybrid] [--model-folder FOLDER] [--vectors FILE]

FOLDER has cran.all.1400.xml, cran.qry.xml and cranqrel.trec.txt: 1,400 abstracts, 225 questions and
the abstracts that answer them. The parts search by embeddings, by BM25, and by both. The package bm25s
ranks the same tokens with the same parameters, and should reach the same result as Grape.
"""

import argparse
import html
import math
import os
import re
import tempfile

import bm25s
import grapedb
import numpy as np
import Stemmer
from bm25s.stopwords import STOPWORDS_EN
from grapedb.embedders import local_model
from qdrant_client import models

NAME, LIMIT, CANDIDATES = "abstracts", 10, 50
MODEL = "Xenova/all-MiniLM-L6-v2"  # the model "local"
K1, B = 1.2, 0.75
# Payload fields, each with its own text index, and whether words are stemmed and stop words left out.
FIELDS = {"words": False, "stems": True}
FUSIONS = {"RRF, k = 2": models.FusionQuery(fusion=models.Fusion.RRF),
           "RRF, k = 60": models.RrfQuery(rrf=models.Rrf(k=60)),
           "DBSF": models.FusionQuery(fusion=models.Fusion.DBSF)}


def read(folder, name):
    with open(os.path.join(folder, name), encoding="utf-8") as file:
        return file.read()


def elements(text, name):
    return [" ".join(html.unescape(inner).split())
            for inner in re.findall(rf"<{name}>(.*?)</{name}>", text, re.S)]


def load(folder):
    """Returns the texts by number, the questions, and the set of relevant texts of each question."""
    documents = read(folder, "cran.all.1400.xml")
    texts = dict(zip(map(int, elements(documents, "docno")), elements(documents, "text"), strict=True))
    questions = elements(read(folder, "cran.qry.xml"), "title")
    relevant = [set() for _ in questions]
    for line in read(folder, "cranqrel.trec.txt").splitlines():
        question, _, document, grade = map(int, line.split())
        if grade > 0:
            relevant[question - 1].add(document)
    return texts, questions, relevant


def ndcg(found, relevant):
    gain = sum(1 / math.log2(place + 2) for place, one in enumerate(found[:LIMIT]) if one in relevant)
    return gain / sum(1 / math.log2(place + 2) for place in range(min(LIMIT, len(relevant))))


def report(name, search, questions, relevant):
    """Prints the mean of a search function over all questions that have relevant texts."""
    scores = [ndcg(search(number), wanted) for number, wanted in enumerate(relevant) if wanted]
    print(f"{name:<34} {sum(scores) / len(scores):.4f}   {len(scores)} questions", flush=True)


def tokens(text, stemmed):
    words = re.findall(r"[^\W_]+", text.lower())
    if stemmed:
        words = Stemmer.Stemmer("english").stemWords([word for word in words if word not in STOPWORDS_EN])
    return words


def reference(texts, questions, stemmed):
    """Returns a search function of bm25s."""
    ids = list(texts)
    ranker = bm25s.BM25(method="lucene", k1=K1, b=B)
    ranker.index([tokens(text, stemmed) for text in texts.values()], show_progress=False)

    def search(number):
        query = list(dict.fromkeys(tokens(questions[number], stemmed)))
        places, _ = ranker.retrieve([query], k=LIMIT, show_progress=False)
        return [ids[place] for place in places[0]]
    return search


def embed(texts, questions, options):
    """Returns the vectors of the texts and of the questions. Computing them takes minutes."""
    if options.vectors and os.path.exists(options.vectors):
        vectors = np.load(options.vectors)
    else:
        model = local_model(MODEL, options.model_folder, pooling="mean")
        vectors = np.array([*model.embed(texts), *model.query_embed(questions)])
        if options.vectors:
            np.save(options.vectors, vectors)
    return vectors[:len(texts)].tolist(), vectors[len(texts):].tolist()


def index_texts(client):
    for field, stemmed in FIELDS.items():
        more = {"stemmer": models.SnowballParams(type="snowball", language="english"),
                "stopwords": models.StopwordsSet(custom=list(STOPWORDS_EN))} if stemmed else {}
        client.create_payload_index(NAME, field, models.TextIndexParams(
            type="text", tokenizer="word", lowercase=True, scoring=True, **more))


def main():
    parser = argparse.ArgumentParser(description="Measures nDCG@10 on the Cranfield collection.")
    parser.add_argument("--folder", default="build/data/cranfield", help="folder of the collection (default: %(default)s)")
    parser.add_argument("--parts", default="dense,text,hybrid", help="default: %(default)s")
    parser.add_argument("--model-folder", help=f"folder with the ONNX files of {MODEL}")
    parser.add_argument("--vectors", metavar="FILE.npy", help="keep the embeddings there for later runs")
    options = parser.parse_args()
    parts = options.parts.split(",")
    texts, questions, relevant = load(options.folder)
    vectors, asked = embed(list(texts.values()), questions, options)
    with tempfile.TemporaryDirectory() as folder:
        client = grapedb.qdrant_client(os.path.join(folder, "grape"))
        client.create_collection(NAME, models.VectorParams(size=len(asked[0]), distance=models.Distance.COSINE))
        client.upsert(NAME, models.Batch(ids=list(texts), vectors=vectors, payloads=[
            dict.fromkeys(FIELDS, text) for text in texts.values()]))

        def search(**query):
            return [point.id for point in client.query_points(NAME, limit=LIMIT, **query).points]

        if "dense" in parts:
            report("dense", lambda number: search(query=asked[number]), questions, relevant)
        if {"text", "hybrid"} & set(parts):
            index_texts(client)
        for field, stemmed in FIELDS.items() if "text" in parts else ():
            report(f"text, {field}", lambda number: search(
                query=models.TextQuery(text=questions[number]), using=field), questions, relevant)
            report(f"text, {field}, by bm25s", reference(texts, questions, stemmed), questions, relevant)
        for name, fusion in FUSIONS.items() if "hybrid" in parts else ():
            report(f"hybrid, {name}", lambda number: search(query=fusion, prefetch=[
                models.Prefetch(query=models.TextQuery(text=questions[number]), using="stems", limit=CANDIDATES),
                models.Prefetch(query=asked[number], limit=CANDIDATES)]), questions, relevant)
        client.close()


if __name__ == "__main__":
    main()
