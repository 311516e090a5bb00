"""Tests the query `ask`, which ranks by meaning and by words."""

import math
import random

import grapedb
import numpy as np
import pytest
from collection_test import fails, ids

FILLERS = [f"filler{'abcdefghij'[i // 10]}{'abcdefghij'[i % 10]} and some more plain text" for i in range(60)]


def notes_with(texts, similarities, **index):
    """The question [1, 0] has the given cosines with the texts."""
    notes = grapedb.open(":memory:").create_collection("notes", 2)
    notes.upsert(range(len(texts)), [[each, math.sqrt(1 - each * each)] for each in similarities],
                 [{"text": each} for each in texts])
    notes.create_index("text", "text", settings={"tokenizer": "multilingual", **index})
    return notes


def ask(notes, question, limit=10, vector=(1, 0), weight=None, field=None, **options):
    query = {"text": question, "vector": [float(each) for each in vector], "weight": weight, "field": field}
    return notes.search({"ask": query}, limit, **options)


@pytest.mark.parametrize("others", [0, 3, 60])
@pytest.mark.parametrize(("question", "near", "far", "winner"), [
    ("When does a ship sail?", "The ferry leaves at nine.", "Bees dance to show a direction.", "near"),
    ("How do the insects talk to each other?", "Bees dance.", "How to do the one after each other.", "near"),
    ("How Do The Insects Talk To Each Other?", "Bees dance.", "How to do the one after each other.", "near"),
    ("Wann fährt das Schiff für die Gäste ab?", "Abfahrt um neun.", "Das ist für die Bienen.", "near"),
    ("Когда же он отходит?", "Паром уходит в девять.", "Когда же он проснётся.", "near"),
    ("What is wrong with order ax-4471?", "Order AX-4417 is late.", "The lid of AX-4471 has a crack.", "far"),
    ("What did Okonkwo say?", "The guest spoke of rain.", "Okonkwo wants a refund.", "far"),
    ("invoice Ben", "The guest pays.", "Ben repairs boats.", "far"),
    ("Who is Ben?", "The guest is a doctor.", "Ben repairs boats.", "far"),
    ("Что сказал Оконкво?", "Гость говорил о дожде.", "Оконкво хочет вернуть деньги.", "far"),
    ("订单ZM900怎么了", "货物迟到。", "ZM900的盖子裂开。", "far"),
])
def test_names_and_codes_beat_a_small_lead_in_meaning_and_common_words_do_not(others, question, near, far, winner):
    texts = [near, far, "Bread needs salt.", *FILLERS[:others]]
    notes = notes_with(texts, [0.5, 0.42, 0.2, *np.linspace(0.1, 0.3, others)])
    assert ids(ask(notes, question, 1)) == [["near", "far"].index(winner)]
    assert ids(ask(notes, question, 1, weight=0)) == [0]


def test_scores_tell_when_nothing_fits():
    notes = notes_with(["Order 4471 is late.", "The lid has a crack.", *FILLERS], [0.1, 0.15, *[0.05] * 60])
    assert ask(notes, "How do I make a pancake?")[0].score < 0.2
    assert ids(ask(notes, "How do I make a pancake?", score_threshold=0.2)) == []
    assert ids(ask(notes, "Where is order 4471?", score_threshold=0.2)) == [0]
    assert ask(notes, "Order ZM-4471-9")[0].score < ask(notes, "Order 4471")[0].score / 1.3
    assert 0.9 < ask(notes, "4471", weight=1000)[0].score <= 1


def random_notes(rng, distance, count):
    words = [f"zq{a}{b}" for a in "abcdefgh" for b in "abcdefgh"]
    notes = grapedb.open(":memory:").create_collection("notes", 6, distance)
    notes.upsert(range(count), [[rng.gauss(0, 1) for _ in range(6)] for _ in range(count)],
                 [{"text": " ".join(rng.choices(words, k=rng.randrange(1, 9))), "n": i % 7} for i in range(count)])
    notes.create_index("text", "text")
    return notes, words


def expected_scores(notes, question, vector, weight, is_distance, **options):
    """Follows docs/design/0031-questions.md, for questions without names and stop words."""
    similar = {hit.id: 1 - hit.score**2 / 2 if is_distance else hit.score
               for hit in notes.search(vector, 1000, exact=True, **options)}
    words = {hit.id: hit.score for hit in notes.search(text={"text": question}, limit=100, **options)}
    sample = list(similar.values())[:100]
    unit = max(np.mean(sample) - sample[-1], (1 - sample[-1]) / 10, 0.001)
    usual = 4 + sum(words.values()) / len(sample)
    floor = (min(words.values()) / usual) ** 2 if len(words) == 100 else 0
    blind = max(1, 0.5 * (1 + sum(list(words.values())[:10])) / (1 + sum(words.get(i, 0) for i in list(similar)[:10])))
    for i, score in words.items():
        similar[i] += 0.9 * weight * blind * unit * ((score / usual) ** 2 - floor)
    best, room = sample[0], unit if sample[0] > 1.001 else max(1 - sample[0], 0.001)
    return {i: each if each <= best else best + room * (each - best) / (40 * unit + each - best)
            for i, each in similar.items()}


@pytest.mark.parametrize("distance", ["cosine", "dot", "euclid"])
@pytest.mark.parametrize("count", [1, 30, 600])
def test_pages_are_parts_of_the_ranking_of_all_points(distance, count):
    rng = random.Random(count)
    notes, words = random_notes(rng, distance, count)
    for _ in range(10):
        question, vector = " ".join(rng.sample(words, rng.randrange(1, 6))), [rng.gauss(0, 1) for _ in range(6)]
        weight, options = rng.choice([0, 1, 5]), {"filter": rng.choice([None, "n != 3"])}
        scores = expected_scores(notes, question, vector, weight, distance == "euclid", **options)
        limit, exact = rng.choice([7, 150]), rng.random() < 0.5
        found = [hit for page in range(3) for hit in ask(notes, question, limit, vector, weight, offset=page * limit,
                                                         exact=exact, **options)]
        assert [hit.score for hit in found] == pytest.approx(sorted(scores.values())[::-1][:3 * limit], abs=1e-4)
        assert [hit.score for hit in found] == pytest.approx([scores.pop(hit.id) for hit in found], abs=1e-4)


def test_works_in_groups_and_prefetches_and_without_vectors():
    notes, words = random_notes(random.Random(1), "cosine", 300)
    notes.upsert([1000], {"": [None]}, [{"text": "part 4471", "n": 9}])
    query = {"ask": {"text": f"{words[0]} 4471", "vector": [1, 0, 0, 0, 0, 0]}}
    best = ids(notes.search(query, 5))
    assert best[0] == 1000 and 1000 not in ids(notes.search({"ask": query["ask"] | {"weight": 0}}, 500))
    assert ids(notes.search({"formula": "$score"}, 5, prefetch={"query": query, "limit": 5})) == best
    groups = notes.search_groups(query, "n", size=40, limit=8)
    assert groups[0].hits[0].id == 1000 and sorted(len(each.hits) for each in groups) == [1, *[40] * 7]


def test_finds_its_field_or_says_what_is_missing():
    db = grapedb.open(":memory:")
    notes = db.create_collection("notes", 2)
    notes.upsert([1, 2], [[1, 1], [1, 1]], [{"a": "x1", "b c": "y"}, {"a": "y", "b c": "x1"}])
    fails(grapedb.InvalidError, lambda: ask(notes, "x1"), "query.ask.field: no field has a text index")
    fails(grapedb.InvalidError, lambda: ask(notes, "x1", field="a"), "query.ask.field: field 'a' has no text index")
    notes.create_index("a", "text")
    assert ids(ask(notes, "x1")) == [1, 2] and ids(ask(notes, "")) == [1, 2]
    notes.create_index('"b c"', "text")
    fails(grapedb.InvalidError, lambda: ask(notes, "x1"), "query.ask.field: is required")
    notes.update(metadata={"text_field": "b c"})
    assert ids(ask(notes, "x1")) == [2, 1] and ids(ask(notes, "x1", field="a")) == [1, 2]
    for wrong, text in [({}, "model or vector is required"), ({"model": "m", "vector": [1, 0]}, "not allowed"),
                        ({"vector": [1, 0], "weight": -1}, "query.ask.weight"), ({"vector": 1}, "query.ask.vector"),
                        ({"model": "m"}, "query.ask.model: no embedder"), ({"vector": [1]}, "2 dimensions")]:
        fails(grapedb.InvalidError, lambda wrong=wrong: notes.search({"ask": {"text": "x1", **wrong}}), text)
    fails(grapedb.InvalidError, lambda: ask(notes, "x1", prefetch={"query": [1, 0]}), "prefetch: is not allowed")


def test_the_method_has_a_weight_and_a_threshold_and_splits_chinese():
    db = grapedb.open(":memory:")
    db.register_embedder("m", lambda texts: [[1, 0.2 * ("船" in each)] for each in texts])
    notes = db.create_collection("notes", model="m", text_field="text")
    notes.upsert_texts([1, 2], ["面包需要盐和时间", "渡轮九点出发，船票很便宜"])
    assert ids(notes.ask("渡轮九点出发吗", weight=20)) == [2, 1]
    assert ids(notes.ask("渡轮九点出发吗", weight=0)) == [1, 2]
    assert ids(notes.ask("渡轮九点出发吗", weight=0, score_threshold=0.99)) == [1]
    assert "ask()" in fails(grapedb.NotFoundError, lambda: notes.search("When does it leave?")).__notes__[0]
