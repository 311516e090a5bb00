"""Tests GrapeVectorStore, first with the tests that LangChain has for all vector stores."""

import grapedb
import pytest
from grapedb.langchain import GrapeVectorStore
from langchain_core.embeddings import Embeddings
from langchain_tests.integration_tests import VectorStoreIntegrationTests


class TestGrapeVectorStore(VectorStoreIntegrationTests):
    @pytest.fixture
    def vectorstore(self):
        with grapedb.open(":memory:") as db:
            yield GrapeVectorStore(self.get_embeddings(), db)


class Numbers(Embeddings):
    """A text is its vector."""

    def embed_query(self, text):
        return [float(each) for each in text.split()]

    def embed_documents(self, texts):
        return [self.embed_query(text) for text in texts]


@pytest.fixture
def store():
    metadata = [{"page": 1, "a.b": 0.5}, {"page": 2, "kind": "x"}, {"page": 3, "kind": None}, {}]
    return GrapeVectorStore.from_texts(["1 0", "9 1", "1 1", "-1 0"], Numbers(), metadata, ids=list("abcd"))


def ids(documents):
    return "".join(document.id for document in documents)


@pytest.mark.parametrize("condition, expected", [
    ({}, "abcd"), ({"page": 2}, "b"), ({"page": [1, 3]}, "ac"), ({"page": []}, ""), ({"a.b": 0.5}, "a"),
    ({"page": 1, "kind": "x"}, ""), ({"kind": None}, "c"), (grapedb.Field("metadata.page") > 1, "bc"),
])
def test_filters(store, condition, expected):
    assert ids(store.as_retriever(search_kwargs={"filter": condition}).invoke("1 0")) == expected


def test_relevance_and_diversity(store):
    scores = [score for _, score in store.similarity_search_with_relevance_scores("1 0")]
    assert scores == pytest.approx([1, 0.9969, 0.8536, 0], abs=1e-4)
    assert ids(store.max_marginal_relevance_search("1 0", 2, lambda_mult=1)) == "ab"
    assert ids(store.max_marginal_relevance_search("1 0", 2, 3, lambda_mult=0)) == "ac"


def test_deleting_takes_only_what_is_named(store):
    for nothing in {}, {"filter": {}}:
        with pytest.raises(grapedb.InvalidError, match="ids or a filter"):
            store.delete(**nothing)
    store.delete([])
    store.delete(["a", "b"], filter={"page": [2, 3]})
    assert ids(store.get_by_ids(list("dcba"))) == "dca"
    store.delete(filter={"page": 3})
    assert ids(store.get_by_ids(list("abcd"))) == "ad"


def test_ids_keep_their_spelling_after_reopening(tmp_path):
    names = ["A1" * 16, "7"]
    GrapeVectorStore.from_texts(["1 0", "0 1"], Numbers(), ids=names, database=tmp_path).database.close()
    assert [each.id for each in GrapeVectorStore(Numbers(), tmp_path).get_by_ids(names)] == names


def test_mistakes(store):
    with pytest.raises(grapedb.InvalidError, match="ids: expected one for each of the 2 texts"):
        store.add_texts(["1 0", "0 1"], ids=["e"])
    with pytest.raises(grapedb.InvalidError, match="page: expected a value"):
        store.similarity_search("1 0", filter={"page": {"$gt": 1}})
    store.database.create_collection("far", 2, "euclid")
    with pytest.raises(grapedb.UnsupportedError, match="cosine"):
        GrapeVectorStore(Numbers(), store.database, "far").similarity_search_with_relevance_scores("1 0")
