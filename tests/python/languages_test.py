"""Tests text in many languages, and the versions of tokens."""

import os
import random
import unicodedata
import warnings

import grapedb
import pytest
from grapedb import Field

SCRIPTS = {"chinese": "\u5065\u5eb7\u8eab\u4f53", "japanese": "\u306e\u5929\u30ab\u30e1\u30fc",
           "korean": "\ud559\uad50\uc5d0\uc11c", "thai": ["\u0e20", "\u0e32", "\u0e29", "\u0e19\u0e35\u0e48"]}


def fill(db, texts, name="c", **settings):
    points = db.create_collection(name, dim=1)
    points.upsert(range(len(texts)), [[1]] * len(texts), [{"t": text} for text in texts])
    points.create_index("t", "text", settings=settings)
    return points


def ids(points, condition):
    return [each.id for each in points.scroll(condition)]


def found(texts, words, **settings):
    with grapedb.open(":memory:") as db:
        return ids(fill(db, texts, **settings), Field("t").text(words))


def ask(db, operation, name="c", **members):
    return db.request({operation: {"collection_name": name, **members}})


def test_a_phrase_keeps_the_words_that_the_index_drops():
    dice, words = random.Random(66), ["not", "the", "d", "pump", "works", "extraordinary"]
    texts = [" ".join(dice.choices(words, k=dice.randint(1, 6))) for _ in range(150)]
    for settings in ({"language": "english"}, {"min_token_len": 4}, {"max_token_len": 5}, {"stopwords": "english"}):
        with grapedb.open(":memory:") as db:
            points = fill(db, texts, phrase_matching=True, **settings)
            for _ in range(60):
                phrase = " ".join(dice.choices(words, k=dice.randint(1, 3)))
                right = [i for i, text in enumerate(texts) if f" {phrase} " in f" {text} "]
                assert ids(points, Field("t").phrase(phrase)) == right, (settings, phrase)
                assert points.count(~Field("t").phrase(phrase)) == len(texts) - len(right)


def test_a_phrase_without_spaces_is_found_as_a_substring():
    dice = random.Random(44)
    for language, letters in SCRIPTS.items():
        for least in (None, 2, 5):
            texts = ["".join(dice.choices([*letters, "\u3002"], k=12)) for _ in range(60)]
            with grapedb.open(":memory:") as db:
                points = fill(db, texts, language=language, stopwords={}, phrase_matching=True, min_token_len=least)
                for _ in range(40):
                    units = dice.choices(letters, k=dice.randint(1 if least is None else 2, 4))
                    word = "".join(units)
                    right = {i for i, text in enumerate(texts) if word in text}
                    phrases = set(ids(points, {"must": [{"key": "t", "match": {"phrase": word}}]}))
                    matches = set(ids(points, Field("t").text(word)))
                    assert right <= phrases <= matches, (language, word)
                    assert phrases == right or (least and len(units) > 2), (language, word)
                    assert matches == right or len(units) > 2, (language, word)


def test_equivalent_spellings_find_each_other():
    words = ["imp\u00f4t", "Vi\u1ec7t", "\u0439\u043e\u0433\u0443\u0440\u0442", "\ud559\uad50", "\u30ac\u30b9"]
    for tokenizer in ("word", "whitespace", "prefix", "multilingual", "code"):
        for stored, typed in (("NFD", "NFC"), ("NFC", "NFD")):
            with grapedb.open(":memory:") as db:
                texts = [unicodedata.normalize(stored, "x " * 31 + each) for each in words]
                points = fill(db, texts, tokenizer=tokenizer)
                for i, word in enumerate(words):
                    assert ids(points, Field("t").text(unicodedata.normalize(typed, word))) == [i], (tokenizer, word)


def test_multilingual_ignores_accents_and_widths_but_keeps_numbers():
    texts = ["Caf\u00e9 M\u00fcller", "error 404", "\uff21\uff22\uff23 \uff76\uff9e\uff7d",
             "\u039f\u0394\u039f\u03a3", "2024\u5e74iPhone\u624b\u673a", "x=total"]
    for words, number in (("cafe", 0), ("404", 1), ("abc \u30ac\u30b9", 2), ("\u03bf\u03b4\u03cc\u03c2", 3),
                          ("2024 iphone \u624b\u673a", 4), ("total", 5)):
        assert found(texts, words, tokenizer="multilingual") == [number], words


def test_folding_leaves_other_scripts_alone():
    # Each pair differs only in a mark: in Hindi, Thai and Russian.
    texts = ["\u0915\u093e\u092e", "\u0915\u092e", "\u0e14\u0e35", "\u0e14\u0e39",
             "\u043c\u043e\u0439", "\u043c\u043e\u0438"]
    for tokenizer in ("word", "whitespace", "multilingual"):
        for i, text in enumerate(texts):
            assert found(texts, text, tokenizer=tokenizer, ascii_folding=True) == [i], (tokenizer, text)
    assert found(["\u0141\u00f3d\u017a"], "lodz", ascii_folding=True) == [0]


def test_code_is_found_by_the_parts_of_names():
    texts = ["getUserName", "get user name", "getusername", "get_user_name", "user get", "a getUser b"]
    with grapedb.open(":memory:") as db:
        points = fill(db, texts, tokenizer="code", phrase_matching=True)
        for kind, words, right in (("text", "getUser", [0, 1, 3, 4, 5]), ("text", "getusername", [0, 2, 3]),
                                   ("phrase", "getUser", [0, 1, 3, 5]), ("phrase", "a get user b", [5])):
            assert ids(points, {"must": [{"key": "t", "match": {kind: words}}]}) == right, words


def test_many_marks_in_a_row_are_kept():
    assert found(["a" + "\u0301\u0323" * 200_000 + " end"], "end") == [0]


def test_a_language_sets_stems_and_stop_words():
    with grapedb.open(":memory:") as db:
        points = fill(db, ["they walked", "the end"])
        points.create_index("t", "text", language="en")
        assert ids(points, Field("t").text("the walking")) == [0]
        settings = ask(db, "get_collection")["payload_schema"]["t"]["params"]
        assert (settings["stemmer"]["language"], settings["stopwords"]["languages"]) == ("english", ["english"])
        points.create_index("t", "text", language="english", settings={"stemmer": {"type": "none"}})
        assert ids(points, Field("t").text("walking")) == []
        try:
            points.create_index("t", "text", language="klingon")
        except grapedb.UnsupportedError as error:
            assert "field_schema.language: unknown language 'klingon'" in str(error)
        else:
            raise AssertionError("accepted")


def test_an_index_keeps_its_version():
    texts, word = ["\u8eab\u4f53\u5065\u5eb7", "\u5eb7\u5e08\u5085\u5065\u8eab"], Field("t").text("\u5065\u5eb7")
    with grapedb.open("db") as db:
        fill(db, texts, tokenizer="multilingual", token_version=1)
    with grapedb.open("db") as db:
        points = db.collection("c")
        for settings, version, matches in (({}, 1, [0, 1]), ({"token_version": 2}, 2, [0]), ({}, 2, [0]),
                                           ({"token_version": 1}, 1, [0, 1]), ({"phrase_matching": True}, 2, [0])):
            points.create_index("t", "text", settings={"tokenizer": "multilingual", **settings})
            assert ask(db, "get_collection")["payload_schema"]["t"]["params"]["token_version"] == version
            assert ids(points, word) == matches


def test_vectors_keep_their_version():
    text = {"text": "don", "model": "bm25"}  # a stop word only in version 2
    # The second handle sends its requests to the first, as another process would.
    with grapedb.open("db") as owner, grapedb.open("db") as guest:
        for name, settings in (("old", {"model": "bm25", "token_version": 1}), ("new", {"model": "bm25"}),
                               ("unnamed", {})):
            ask(owner, "create_collection", name, sparse_vectors={"s": settings})
            ask(owner, "create_vector_name", name, vector_name="t", sparse={"model": "bm25"})
        ask(owner, "create_collection", "old", sparse_vectors={"s": {"model": "bm25"}, "t": {}}, if_not_exists=True)
        alias = {"create_alias": {"collection_name": "old", "alias_name": "a"}}
        owner.request({"update_aliases": {"actions": [alias]}})
        names = ("a", "new", "unnamed")
        for db in (owner, guest):
            db.request({"batch_update": {"operations": [
                {"upsert": {"collection_name": name, "points": [{"id": 1, "vector": {"s": text, "t": text}}]}}
                for name in names]}})
            results = db.request({"query_batch_points": {"searches": [
                {"collection_name": name, "query": text, "using": vector} for name in names for vector in "st"]}})
            assert [len(each["points"]) for each in results] == [1, 0, 0, 0, 0, 0]
        for name, version in zip(names, (1, 2, 2), strict=True):
            vectors = ask(owner, "get_collection", name)["config"]["params"]["sparse_vectors"]
            assert list(vectors.values()) == [{"model": "bm25", "token_version": each} for each in (version, 2)]
            ask(owner, "create_collection", name + "-copy", sparse_vectors=vectors)
            assert ask(owner, "get_collection", name + "-copy")["config"]["params"]["sparse_vectors"] == vectors


# The members of each group give equal tokens.
OPTIONS = [[{}, {"language": "english"}, {"k": 2}], [{"language": "german"}, {"language": "german", "avg_len": 9}],
           [{"language": "none"}], [{"stopwords": {"custom": ["the", *(f"word{i}" for i in range(99))]}}]]


def write_text(db, name, point, options):
    """Returns the vector that is stored."""
    text = {"text": "the walking H\u00e4user und B\u00e4ume", "model": "bm25", "options": options}
    ask(db, "upsert_points", name, points=[{"id": point, "vector": {"s": text}}])
    return ask(db, "get_points", name, ids=[point], with_vector=True)[0]["vector"]


@pytest.mark.parametrize("number", range(12))
def test_texts_without_options_get_those_of_the_first(folder, number):
    dice = random.Random(f"{os.environ['GRAPE_SEED']} {number}")
    groups = dice.choices(OPTIONS, k=2)
    first, later = map(dice.choice, groups)
    settings = dice.choice([{}, {"model": "bm25"}, {"model": "bm25", "token_version": 1}])
    with grapedb.open(f"{folder}/db") as db:
        for name in ("c", "other"):
            ask(db, "create_collection", name, sparse_vectors={"s": settings})
        stored, wanted = write_text(db, "c", 1, first), write_text(db, "other", 1, later or first)
    with (grapedb.open(f"{folder}/db") as owner, grapedb.open(f"{folder}/db") as guest,
          warnings.catch_warnings(record=True, action="always") as caught):
        db = dice.choice([owner, guest])
        assert len(ask(db, "query_points", query={"text": "H\u00e4user", "model": "bm25"}, using="s")["points"]) == 1
        assert [write_text(db, "c", 2, each) for each in (later, later, {})] == [wanted, wanted, stored]
        assert len(caught) == (bool(later) and groups[0] is not groups[1])
        vectors = ask(db, "get_collection")["config"]["params"]["sparse_vectors"]
        assert vectors["s"].get("options", {}) == first
        ask(db, "create_collection", "copy", sparse_vectors=vectors)
        assert write_text(db, "copy", 1, {}) == stored


def test_a_text_fixes_no_options_after_texts_that_may_have_had_others():
    with grapedb.open(":memory:") as db:
        for name in ("c", "plain"):
            ask(db, "create_collection", name, sparse_vectors={"s": {"model": "bm25"}})
        plain = write_text(db, "plain", 1, {})
        ask(db, "upsert_points", points=[{"id": 1, "vector": plain}])
        assert write_text(db, "c", 2, {"language": "german"}) != plain == write_text(db, "c", 3, {})


@pytest.mark.parametrize("settings", [{"options": {}}, *({"model": "bm25", "options": each}
                                                         for each in ({"b": 2}, {"langage": "german"}, 5))])
def test_wrong_options_of_a_vector_are_refused(settings):
    with grapedb.open(":memory:") as db, pytest.raises(grapedb.InvalidError, match=r"sparse_vectors\.s"):
        ask(db, "create_collection", sparse_vectors={"s": settings})


def test_version_1_stems_more_languages():
    options = {"language": "catalan", "stopwords": {}}
    with grapedb.open(":memory:") as db:
        ask(db, "create_collection", sparse_vectors={"old": {"model": "bm25", "token_version": 1}, "new": {}})
        text = {"text": "municipals municipal", "model": "bm25", "options": options}
        ask(db, "upsert_points", points=[{"id": 1, "vector": {"old": text, "new": text}}])
        vectors = ask(db, "get_points", ids=[1], with_vector=True)[0]["vector"]
        assert (len(vectors["old"]["indices"]), len(vectors["new"]["indices"])) == (1, 2)
