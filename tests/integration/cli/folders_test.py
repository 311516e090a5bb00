"""Tests the import of texts with --embedder."""

import json
import os
import random
import sys
import time
from unittest import mock

from cli_support import grape, write

SEED = int(os.environ.get("GRAPE_SEED", random.randrange(2**32)))
MODEL = """import json, sys
texts = json.load(sys.stdin)
open("texts", "a").write("".join(json.dumps(each) + "\\n" for each in texts if each != "a"))
json.dump([[each.count("ferry") + each.count("ship"), each.count("bread"), 0.1] for each in texts], sys.stdout)
"""
EMBEDDER = ["--embedder", f"{sys.executable} -S model.py"]


def payloads(folder, name="c"):
    found = [each["payload"] for each in grape(folder, "scroll", "db", name, "--all").points()]
    return sorted(found, key=lambda each: (each["file"], each["line"]))


def a_folder_is_followed(folder):
    def run(path="docs"):
        write(folder, "texts", "")
        result = grape(folder, "import", "db", "c", path, *EMBEDDER, "--create", "--json").json()
        with open(f"{folder}/texts", encoding="utf-8") as file:
            assert len(file.readlines()) == result["points"]
        return [result[f"{each}_files"] for each in ("changed", "unchanged", "deleted")]

    for each in ("docs/sub", "docs/.git", "other"):
        os.makedirs(f"{folder}/{each}")
    os.symlink("..", f"{folder}/docs/sub/loop")
    for name, text in {"model.py": MODEL, "docs/a.md": "The ferry leaves at nine.", "docs/.git/x.md": "hidden",
                       "docs/sub/b.TXT": "bread needs salt".encode("utf-16"), "docs/c.png": b"\xff",
                       "docs/empty.md": "",
                       "docs/long.md": "word " * 500, "other/d.md": "another folder"}.items():
        write(folder, name, text)
    assert (run(), run("other"), run("./docs/")) == ([3, 1, 0], [1, 0, 0], [0, 4, 0])
    found = grape(folder, "search", "db", "c", "--text", "ship", *EMBEDDER).points()
    assert found[0]["payload"]["file"] == "docs/a.md"
    assert grape(folder, "search", "db", "c", "--text", "salt").points()[0]["payload"]["text"] == "bread needs salt"
    write(folder, "docs/long.md", "short now")
    os.remove(f"{folder}/docs/a.md")
    before = payloads(folder)
    grape(folder, "import", "db", "c", "docs", "--embedder", "false", code=4, text="the program failed")
    assert payloads(folder) == before and run() == [1, 2, 1]
    assert [each["text"] for each in payloads(folder)] == ["short now", "bread needs salt", "another folder"]


def folders_with_the_same_name_stay_apart(folder):
    def run(project, path="docs"):
        write(folder, f"{project}/model.py", MODEL)
        grape(f"{folder}/{project}", "import", "../db", "c", path, *EMBEDDER, "--create")
        return sorted(each["text"] for each in payloads(folder))

    for project in ("shop", "blog", "wiki"):
        os.makedirs(f"{folder}/{project}/docs/api")
        write(folder, f"{project}/docs/api/index.md", project)
    assert (run("shop"), run("blog"), run("shop"), run("blog")) == (["shop"], *[["blog", "shop"]] * 3)
    os.rename(f"{folder}/shop", f"{folder}/moved")
    assert run("blog") == run("moved") == ["blog", "shop"]
    assert run("wiki", "docs/api") == ["blog", "shop", "wiki"]
    write(folder, "moved/docs/api/index.md", "changed")
    assert run("moved") == ["blog", "changed", "wiki"]
    os.rename(f"{folder}/moved", f"{folder}/away")
    for project, path in (("news", "docs"), ("help", "docs/api")):
        os.makedirs(f"{folder}/{project}/docs/api")
        write(folder, f"{project}/docs/api/index.md", project)
        assert {"changed", project} <= set(run(project, path))


def other_points_and_files_are_left_alone(folder):
    def run(*words):
        return grape(folder, "import", "db", "c", "docs", EMBEDDER[0], " ".join([EMBEDDER[1], *words]), "--create",
                     "--json").json()["changed_files"]

    os.mkdir(f"{folder}/docs")
    os.mkfifo(f"{folder}/docs/pipe.txt")
    os.symlink("nothing", f"{folder}/docs/link.md")
    write(folder, "model.py", MODEL)
    write(folder, "docs/a.md", b"one\rtwo\r\nend")
    assert run() == 1
    own = '{"id": 1, "vector": [1, 0, 0], "payload": {"file": "docs/a.md", "line": 9, "text": "mine"}}'
    grape(folder, "import", "db", "c", write(folder, "own.jsonl", own))
    assert (run(), run("other")) == (0, 1)
    assert [each["text"] for each in payloads(folder)] == ["one\ntwo\nend", "mine"]


def passages_have_the_whole_text_and_their_lines(folder):
    print("seed", SEED)
    pick = random.Random(SEED)
    parts = ["word", " ", " ", ". ", "\n", "\n\n", "\n\n# Title\n", "ü" * 30, "葡萄" * 400]
    os.mkdir(f"{folder}/docs")
    write(folder, "model.py", MODEL)
    texts = ["".join(pick.choices(parts, [40, 20, 20, 5, 5, 2, 1, 1, 0.2], k=3000)) for _ in range(5)]
    for i, text in enumerate(texts):
        write(folder, f"docs/{i}.md", text)
    grape(folder, "import", "db", "c", "docs", *EMBEDDER, "--create", "--batch", 20)
    points = grape(folder, "scroll", "db", "c", "--all").points()
    for i, text in enumerate(texts):
        position = 0
        for point in sorted((each for each in points if each["payload"]["file"] == f"docs/{i}.md"),
                            key=lambda each: int(each["id"].partition("#")[2])):
            own = point["payload"]
            position += len(text[position:]) - len(text[position:].lstrip())
            assert text.startswith(own["text"], position) and 0 < len(own["text"].encode()) <= 1000
            assert own["line"] == 1 + text.count("\n", 0, position)
            position += len(own["text"])
        assert not text[position:].strip()


def a_column_of_texts_becomes_vectors(folder):
    write(folder, "model.py", MODEL)
    write(folder, "a.csv", "id,note\n1,bread\n2,\n3,a ferry\n4,007\n")
    done = grape(folder, "import", "db", "c", "a.csv", "--text-field", "note", "--id-field", "id", *EMBEDDER,
                 "--create")
    assert "1 point has no vector" in done.out
    assert grape(folder, "search", "db", "c", "--text", "ship", *EMBEDDER).points()[0]["payload"] == {"note": "a ferry"}
    grape(folder, "delete-index", "db", "c", "note")
    assert grape(folder, "search", "db", "c", "--text", "bread", *EMBEDDER).points()[0]["id"] == 1


def a_local_time_does_not_expire_early(folder):
    grape(folder, "create", "db", "c", "--dim", 1)
    grape(folder, "request", "db", '{"update_collection": {"collection_name": "c", "ttl_field": "until"}}')
    in_an_hour = time.strftime("%FT%T", time.gmtime(time.time() - 7 * 3600))
    write(folder, "a.jsonl", json.dumps({"id": 1, "vector": [1], "payload": {"until": in_an_hour}}))
    with mock.patch.dict(os.environ, TZ="PST8"):
        grape(folder, "import", "db", "c", "a.jsonl")
    assert grape(folder, "get", "db", "c", 1).points()
