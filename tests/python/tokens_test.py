"""Compares tokens and vectors of BM25 with those of Qdrant's own code, in qdrant-edge-py."""

import gzip
import os
import random
import re
import tempfile
import unicodedata
from pathlib import Path

import grapedb
import numpy as np
import qdrant_edge as edge
import pytest

TEXTS = Path(os.environ.get("GRAPE_BUILD", Path(__file__).resolve().parents[2] / "build"), "texts")
LANGUAGES = {"ca": "catalan", "da": "danish", "de": "german", "el": "greek", "en": "english", "es": "spanish",
             "fr": "french", "id": "indonesian", "it": "italian", "nl": "dutch", "pt": "portuguese",
             "ro": "romanian", "ru": "russian", "sv": "swedish"}
PARAGRAPHS = 1000


def paragraphs(code):
    if not TEXTS.exists():
        pytest.skip("packages: installation-guide-amd64 could not be downloaded")
    packed = (TEXTS / f"install.{code}.txt.gz").read_bytes()
    text = gzip.decompress(packed).decode("koi8-r" if code == "ru" else "utf-8")
    found = [" ".join(each.split()) for each in text.split("\n\n") if len(each.split()) >= 5]
    assert len(found) >= PARAGRAPHS
    return found[:PARAGRAPHS]


def in_edge(options):
    options = dict(options)
    if "tokenizer" in options:
        options["tokenizer"] = getattr(edge.TokenizerType, options["tokenizer"].capitalize())
    if options.get("language") == "none":
        options.update(language=None, stopwords=edge.StopwordsSet(), stemmer=edge.DisabledStemmer())
    return edge.Bm25(edge.Bm25Config(**options))


def compare_vectors(texts, **options):
    with grapedb.open(":memory:") as db:
        db.request({"create_collection": {"collection_name": "c", "sparse_vectors": {"s": {}}}})
        points = [{"id": i, "vector": {"s": {"text": text, "model": "qdrant/bm25", "options": options}}}
                  for i, text in enumerate(texts)]
        db.request({"upsert_points": {"collection_name": "c", "points": points}})
        stored = db.request({"scroll_points": {"collection_name": "c", "limit": len(texts), "with_vector": True}})
    model = in_edge(options)
    for text, point in zip(texts, stored["points"], strict=True):
        ours, theirs = point["vector"].get("s", {"indices": [], "values": []}), model.embed_document(text)
        assert ours["indices"] == theirs.indices, (options, text)
        assert np.array_equal(np.float32(ours["values"]), np.float32(theirs.values)), (options, text)


def test_vectors_of_real_paragraphs():
    for code, language in LANGUAGES.items():
        compare_vectors(paragraphs(code), language=language)


def test_vectors_with_other_options():
    for code in ("de", "en", "es", "fr", "ru", "vi"):
        texts = paragraphs(code)[:300]
        language = LANGUAGES.get(code, "none")
        for tokenizer in ("multilingual", "whitespace", "code"):
            compare_vectors(texts, language=language, tokenizer=tokenizer)
        compare_vectors(texts, language=language, ascii_folding=True, min_token_len=3, max_token_len=9, k=2, b=0.5)
        compare_vectors(texts, language=language, tokenizer="prefix", lowercase=False, max_token_len=4)


def test_every_character():
    # Later versions of Unicode than that of utf8proc differ in some marks and capitals beyond this range, and add
    # letters and marks to it. At the Lao mark U+0ECE of Unicode 15, only Qdrant splits a word.
    added = {0x88F, 0x897, 0xC5C, 0xCDC, 0xECE, *range(0x1ACF, 0x1AEC), 0x1C89, 0x1C8A}
    characters = [chr(each) for each in range(33, 0x3000)
                  if unicodedata.category(chr(each)) != "Cn" and each not in added]
    texts = [f"x{each}Y{each}" for each in characters]
    compare_vectors(texts, language="none", tokenizer="whitespace", ascii_folding=True, lowercase=False)
    compare_vectors(texts, language="none")
    compare_vectors(texts, language="none", tokenizer="code", lowercase=False)


def test_random_words():
    dice = random.Random(44)

    def words(letters, endings=("",)):
        return ["".join(dice.choices(letters, k=dice.randint(1, 8))) + dice.choice(endings) for _ in range(2000)]

    compare_vectors(words("aAsSB1_\u4e2d\u00e9\u00b2"), language="none", tokenizer="code", lowercase=False)
    compare_vectors(words("aAsSB1_"), language="none", tokenizer="code")
    compare_vectors(words("a\u03a3\u03a3\u03911'.\u0130"), language="none", tokenizer="whitespace")
    # Qdrant has older stemmers for these.
    compare_vectors(words("aeot1\u00f1", ("", "en", "er")), language="da")
    compare_vectors(words("aeot1\u00f1", ("", "ssa", "n")), language="fi")
    compare_vectors(words("aotr\u00ef", ("", "que", "sme", "s")), language="fr")
    compare_vectors(words("\u0451\u0435\u0442\u043d", ("", "\u0441\u044f")), language="ru")


def test_stop_words_of_all_languages():
    """The words are those of all lists, from the source, so a word that is missing there is not found."""
    source = (Path(__file__).resolve().parents[2] / "core/index/text/stopword_lists.h").read_text(encoding="utf-8")
    lists = re.findall(r'\{"(\w+)",\n(.*?)\},\n', source, re.S)
    assert len(lists) == 30
    words, word = [], b""
    for shared, rest in re.findall(r'([A-Z])([^A-Z"]*)', "".join(text for _, text in lists)):
        word = word[:ord(shared) - ord("A")] + rest.encode()
        words.append(word.decode())
    texts = [" ".join(words[first:first + 50]) for first in range(0, len(words), 50)]
    for language, _ in lists:
        if language != "japanese":  # Qdrant's list is made for its dictionary
            compare_vectors(texts, language=language, tokenizer="whitespace")


def test_filters_match_the_same_paragraphs():
    dice = random.Random(44)
    for code in ("de", "en", "es", "it", "nl", "pt"):
        texts, language = paragraphs(code), LANGUAGES[code]
        with grapedb.open(":memory:") as db, tempfile.TemporaryDirectory() as folder:
            ours = db.create_collection("c", dim=1)
            ours.upsert(range(len(texts)), [[1]] * len(texts), [{"t": text} for text in texts])
            ours.create_index("t", "text", language=code)
            theirs = edge.EdgeShard.create(folder, edge.EdgeConfig(
                vectors=edge.EdgeVectorParams(size=1, distance=edge.Distance.Dot)))
            theirs.update(edge.UpdateOperation.upsert_points(
                [edge.Point(i, [1.0], {"t": text}) for i, text in enumerate(texts)]))
            theirs.update(edge.UpdateOperation.create_field_index("t", edge.TextIndexParams(
                stopwords=getattr(edge.Language, language.capitalize()),
                stemmer=edge.SnowballParams(getattr(edge.SnowballLanguage, language.capitalize())))))
            matches = 0
            for _ in range(100):
                words = " ".join(dice.sample(dice.choice(texts).split(), 2))
                wanted = edge.Filter(must=[edge.FieldCondition("t", match=edge.MatchText(words))])
                found = [each.id for each in theirs.scroll(edge.ScrollRequest(limit=len(texts), filter=wanted))[0]]
                assert [each.id for each in ours.scroll(grapedb.Field("t").text(words))] == found, (code, words)
                matches += len(found)
            theirs.close()
            assert matches > 100
