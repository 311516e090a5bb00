"""Tests that equal times are equal in filters, and that text filters compare words, with and without indexes."""

import datetime
import email.utils
import os
import random
from typing import Any

import grapedb
import pytest
from grapedb import Field

START = datetime.datetime(2023, 12, 29, tzinfo=datetime.UTC)


def spell(time: datetime.datetime, rng: random.Random) -> str:
    minutes = rng.choice([0, 60, 330, -720, 1439, -1439])
    local = time.astimezone(datetime.timezone(datetime.timedelta(minutes=minutes)))
    plain = time.replace(tzinfo=None)
    forms = [local.isoformat(), local.isoformat(" ", "microseconds"), plain.isoformat() + "Z", plain.isoformat(),
             plain.isoformat(timespec="microseconds") + "000+00:00", local.strftime("%Y%m%dT%H%M%S.%f%z")]
    if time.microsecond == 0:
        forms.append(email.utils.format_datetime(local))
    if plain.time() == datetime.time():
        forms.append(plain.date().isoformat())
    return rng.choice(forms)


@pytest.mark.parametrize("index", [None, "keyword", "datetime", "uuid"])
def test_equal_times_are_equal_in_all_spellings(folder: str, index: Any) -> None:
    rng = random.Random(os.environ["GRAPE_SEED"])
    times = [START + datetime.timedelta(hours=hours, microseconds=us) for hours in range(0, 960, 8) for us in (0, 1)]
    # Other strings stay keywords, also if they begin like a date or differ from a time by a nanosecond.
    meanings: list[Any] = [*times, "2024-01-20/report", "2024-1-5", "2023-12-29T00:00:00.000000001Z", "other"]

    def text(meaning: Any) -> str:
        return meaning if isinstance(meaning, str) else spell(meaning, rng)

    # Enough points for the index to get a file, whose scans skip keys.
    stored = [rng.sample(meanings, rng.choice([1, 1, 2])) for _ in range(3000)]
    with grapedb.open(os.path.join(folder, "db"), durability="none") as db:
        c = db.create_collection("c", dim=128)
        if index:
            c.create_index("at", index)
        for ids in (range(2900), range(2900, 3000)):
            db.flush()
            c.upsert(list(ids), [[1] * 128] * len(ids), [{"at": [text(each) for each in stored[n]]} for n in ids])
        for _ in range(12):
            asked = [rng.choice(times), rng.choice(meanings), rng.choice(meanings[-4:])]
            texts = [text(each) for each in asked]
            equal = sum(asked[0] in each for each in stored)
            listed = sum(any(value in asked for value in each) for each in stored)
            for selected, expected in [
                    (Field("at") == texts[0], equal), (Field("at[]") == asked[0], equal),
                    (f"at != '{texts[0]}'", len(stored) - equal), (Field("at").isin(texts), listed),
                    ("at not in ('{}', '{}', '{}')".format(*texts), len(stored) - listed),
                    (Field("at").notin(texts), sum(any(value not in asked for value in each) for each in stored))]:
                assert c.count(selected) == expected, selected
        assert c.explain(Field("at") == texts[0])["reads_payloads"] is False or index != "keyword"


@pytest.mark.parametrize("settings", [None, {}, {"phrase_matching": True}])
def test_text_filters_compare_words(settings: Any) -> None:
    with grapedb.open(":memory:") as db:
        c = db.create_collection("c", dim=1)
        if settings is not None:
            c.create_index("text", "text", settings=settings)
        texts = ("Art for children", "A quarter", "Modern-art, for all")
        c.upsert([1, 2, 3], [[1]] * 3, [{"text": each} for each in texts])
        text = Field("text")
        for selected, expected in [(text.text("art"), [1, 3]), (text.text("FOR modern"), [3]), (text.text(""), []),
                                   (text.text_any("child QUARTER"), [2]), (text.phrase("art for"), [1, 3]),
                                   (text.phrase("for art"), []), (text.substring("art"), [2, 3]),
                                   ("text contains ART", [1, 3])]:
            assert [each.id for each in c.scroll(selected)] == expected, selected
