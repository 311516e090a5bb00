"""Searches the dictionary of examples/demo with LangChain, without a server or a network.

Besides grapedb, it needs: pip install langchain-qdrant
"""

import json
import os

import grapedb
import numpy as np
from langchain_core.documents import Document
from langchain_core.embeddings import Embeddings
from langchain_qdrant import QdrantVectorStore
from qdrant_client import models

DATA = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "demo", "data")


class StoredEmbeddings(Embeddings):
    """Looks up the vectors in the demo's files. Use an embedding model instead, for example
    HuggingFaceEmbeddings."""

    def __init__(self, definitions, queries):
        vectors = np.load(os.path.join(DATA, "definitions.npy"), mmap_mode="r")
        self.vectors = dict(zip(definitions, vectors))
        self.vectors.update(zip(queries, np.load(os.path.join(DATA, "queries.npy"))))

    def embed_documents(self, texts):
        return [self.vectors[text].tolist() for text in texts]

    def embed_query(self, text):
        return self.vectors[text].tolist()


def main():
    with open(os.path.join(DATA, "definitions.jsonl"), encoding="utf-8") as file:
        entries = [json.loads(line) for line in file]
    with open(os.path.join(DATA, "queries.tsv"), encoding="utf-8") as file:
        queries = [line.split("\t")[0] for line in file]
    embeddings = StoredEmbeddings([entry["definition"] for entry in entries], queries)

    client = grapedb.qdrant_client(":memory:")
    client.create_collection("words", models.VectorParams(size=384, distance=models.Distance.COSINE))
    # The validation would embed a text that is not in the files.
    store = QdrantVectorStore(client, "words", embeddings, validate_collection_config=False)
    events = [entry for entry in entries if entry["domain"] == "event"]
    store.add_documents([Document(entry["definition"], metadata={"word": entry["words"][0]})
                         for entry in events])

    question = "ceremony in which two people marry"
    for document, score in store.similarity_search_with_score(question, k=3):
        print(f"{score:.2f}  {document.metadata['word']}: {document.page_content}")
    client.close()


if __name__ == "__main__":
    main()
