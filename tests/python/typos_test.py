"""Tests the tolerance for typing errors, and the positions of matched words."""

import functools
import math
import random

import grapedb
import pytest
from collection_test import fails, ids
from grapedb import Field


@functools.cache
def edits(a, b):
    if not a or not b:
        return len(a + b)
    swapped = [edits(a[2:], b[2:]) + 1] if len(a) > 1 and a[:2] == b[1::-1] else []
    return min(edits(a[1:], b) + 1, edits(a, b[1:]) + 1, edits(a[1:], b[1:]) + (a[0] != b[0]), *swapped)


def errors(word, token):
    """Returns None if there are too many."""
    allowed = 0 if len(word) < 4 or not (word + token).isalpha() else 1 if len(word) < 8 else 2
    return edits(word, token) if abs(len(word) - len(token)) <= allowed >= edits(word, token) else None


def scores(texts, query):
    """BM25, as in docs/design/0032-forgiving-text.md."""
    documents = {point: text.split() for point, text in texts.items()}
    tokens, weights = {token for each in documents.values() for token in each}, {}

    def rarity(count):
        return math.log1p((len(documents) - count + 0.5) / (count + 0.5))

    for word in query.split():
        similar = {token: errors(word, token) for token in tokens if errors(word, token) is not None}
        uses = {token: sum(token in each for each in documents.values()) for token in similar}
        for token, count in similar.items():
            own = rarity(min(sum(uses.values()), len(documents)) if count else uses[token])
            weights[token] = max(weights.get(token, 0), own * 0.4 ** (count - min(similar.values())))
    average = sum(map(len, documents.values())) / len(documents)
    found = {point: sum(weight * 2.2 * each.count(token) / (each.count(token) + 0.3 + 0.9 * len(each) / average)
                        for token, weight in weights.items()) for point, each in documents.items()}
    return {point: score for point, score in found.items() if score}


def test_files_memory_and_transactions_agree_with_a_plain_model():
    rng, texts = random.Random(1), {}
    roots = ["oak", "ship", "fähre", "harbours", "ax447", "ordinary"]

    def words(count):
        def changed(word):
            at = rng.randrange(len(word))
            return rng.choice([word, word, word[:at] + rng.choice(["", "e", "rö"]) + word[at + 1:],
                               word[:at] + word[at:at + 2][::-1] + word[at + 2:]])
        return " ".join(changed(changed(rng.choice(roots))) for _ in range(count))

    def write(collection, count):
        changed = {rng.randrange(300): words(rng.randrange(1, 4)) for _ in range(count)}
        collection.upsert(list(changed), [[1.0] * 1024] * len(changed),
                          [{"text": each, "plain": each} for each in changed.values()])
        texts.update(changed)

    def compare(collection):
        for _ in range(25):
            query = words(rng.randrange(1, 3))
            hits = collection.search(text={"text": query}, limit=500, typos=True, matches_key="found")
            assert {each.id: each.score for each in hits} == pytest.approx(scores(texts, query), rel=1e-4), query
            for hit in hits:
                text = hit.payload["text"]
                assert [text[each["start"]:each["end"]] for each in hit.payload["found"]["text"]] == [
                    token for token in text.split() if any(errors(word, token) is not None for word in query.split())]
            has_all = [point for point, text in sorted(texts.items()) if all(
                any(errors(word, token) is not None for token in text.split()) for word in query.split())]
            for field in (Field("text"), Field("plain")):
                assert ids(collection.scroll(filter=field.text(query, typos=True))) == has_all, query
                assert ids(collection.scroll(filter=field.text_any(query, typos=True))) == sorted(ids(hits)), query

    with grapedb.open("db") as db:
        stored = db.create_collection("c", 1024)
        stored.create_index("text", "text")
        write(stored, 900)
        stored.optimize()
        write(stored, 50)
        compare(stored)
        with db.transaction() as transaction:
            write(transaction.collection("c"), 50)
            compare(transaction.collection("c"))


def notes_of(*texts, **index):
    notes = grapedb.open(":memory:").create_collection("notes", 2)
    notes.upsert(range(len(texts)), [[1, i / 100] for i in range(len(texts))], [{"text": each} for each in texts])
    notes.create_index("text", "text", settings=index)
    return notes


def test_the_right_spelling_wins_and_frequent_words_are_preferred():
    notes = notes_of("smith", "smith", "smith", "smyth", "zmith")
    assert ids(notes.search(text={"text": "smith"}, typos=True)) == [0, 1, 2, 3, 4]
    assert ids(notes.search(text={"text": "smyth"}, typos=True)) == [3, 0, 1, 2]
    assert ids(notes.search(text={"text": "smiht"})) == []
    notes = notes_of(*(f"hous{chr(0x4E00 + i)}" for i in range(1100)), "hous\u9FA5", "hous\u9FA5")
    found = ids(notes.search(text={"text": "hous"}, limit=2000, typos=True))
    assert len(found) == 65 and {1100, 1101} < set(found)
    notes.delete([*range(1099), 1100, 1101])
    assert ids(notes.search(text={"text": "hous"}, typos=True)) == [1099]


def test_one_string_of_an_array_needs_all_words():
    notes = notes_of(["large ship", "small boat"], ["small ship"])
    assert ids(notes.scroll(filter=Field("text").text("smal shpi", typos=True))) == [1]


def marked(notes, query, **options):
    payload = notes.search(query, 1, matches_key="found", **options)[0].payload
    values = payload["text"] if isinstance(payload["text"], list) else [payload["text"]]
    return [values[each["index"]][each["start"]:each["end"]] for each in payload["found"]["text"]]


@pytest.mark.parametrize(("index", "text", "query", "expected"), [
    ({}, "😀 Cafe\u0301, café!", "CAFÉ", ["Cafe\u0301", "café"]),
    ({}, ["oak", 7, "an Oak"], "oak", ["oak", "Oak"]),
    ({"language": "english"}, "The ships are sailing", "the ship sails", ["ships", "sailing"]),
    ({"tokenizer": "multilingual"}, "我们去北京大学看ZM900。京", "北京大学 zm900", ["北京大学", "ZM900"]),
    ({"tokenizer": "multilingual"}, "Ein Café", "cafe", ["Café"]),
    ({"tokenizer": "prefix"}, "a harbour", "har", ["harbour"]),
    ({"tokenizer": "code"}, "x = get_userName()", "name", ["get_userName"]),
    ({"tokenizer": "whitespace"}, "a c++ b", "C++", ["c++"]),
    ({}, "a " * 1500, "a", ["a"] * 1000),
])
def test_positions_count_the_characters_of_the_stored_text(index, text, query, expected):
    assert marked(notes_of(text, **index), None, text={"text": query}) == expected


def test_questions_hybrid_searches_and_groups_have_positions():
    notes = notes_of("Bees dance.", "When is the ferry of Okonkwo?")
    question = {"text": "Where is the ferry of Okonko?", "vector": [1, 0], "typos": True}
    assert marked(notes, {"ask": question}) == ["ferry", "Okonkwo"]
    assert marked(notes, [1, 1], text={"text": "the"}) == ["the"]
    hits = notes.search([1, 0], text={"text": "ferry"}, matches_key="found")
    assert hits[1].payload == {"text": "Bees dance.", "found": {"text": []}} and "found" not in notes.get(0).payload


def test_cached_results_keep_their_options_apart():
    notes = notes_of("a ship")
    notes.update(result_cache_bytes=1 << 20)
    for _ in range(2):
        assert notes.search(text={"text": "ship"})[0].payload == {"text": "a ship"}
        assert marked(notes, None, text={"text": "ship"}) == ["ship"]
        assert [len(notes.search(text={"text": "shpi"}, typos=each)) for each in (False, True)] == [0, 1]


@pytest.mark.parametrize(("options", "text"), [
    ({"payload": False}, "with_payload must include 'text'"), ({"payload": ["text[0]"]}, "must include 'text'"),
    ({"matches_key": "text"}, "would replace"), ({"text": None, "query": [1, 0]}, "needs a query"),
    ({"text": None, "query": [1, 0], "typos": True}, "requires text"),
    ({"text": {"text": "é" * 1001}, "typos": True}, "maximum 1000"),
])
def test_useless_requests_are_refused(options, text):
    notes = notes_of("a ship")
    fails(grapedb.Error, lambda: notes.search(**{"text": {"text": "ship"}, "matches_key": "found", **options}), text)
