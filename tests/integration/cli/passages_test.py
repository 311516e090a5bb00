"""Tests which files of a folder the program reads without Python, and how it splits them."""

import gzip
import json
import os
import random
import shutil
import subprocess
import sys

import pytest
from cli_support import grape, write

SEED = int(os.environ.get("GRAPE_SEED", random.randrange(2**32)))
MODEL = """import json, sys
texts = json.load(sys.stdin)
print(len(texts), file=open("batches", "a"))
print([[len(each), 1] for each in texts])
"""
EMBEDDER = ["--embedder", f"{sys.executable} -S model.py"]


def put(folder, files):
    for name, content in files.items():
        os.makedirs(os.path.dirname(f"{folder}/{name}"), exist_ok=True)
        write(folder, name, content)


def run(folder, *words, **options):
    write(folder, "model.py", MODEL)
    return grape(folder, "import", "db", "c", *words, *EMBEDDER, "--create", **options)


def stored(root):
    points = grape(root, "scroll", "db", "c", "--all").points()
    points.sort(key=lambda each: (each["payload"]["file"], int(each["id"].partition("#")[2])))
    return [each["payload"] for each in points]


def texts(root):
    return [each["text"] for each in stored(root)]


def listed(folder, *words):
    return [each["file"] for each in run(folder, *words, "--dry-run", "--json").points() if "file" in each]


def passages(folder, name, content):
    put(folder, {name: content})
    run(folder, name)
    return [(each["line"], each.get("heading"), each["text"]) for each in stored(folder) if each["file"].endswith(name)]


def the_files_that_git_ignores_are_left_out(folder):
    if not shutil.which("git"):
        pytest.skip("git is not installed")
    print("seed", SEED)
    pick = random.Random(SEED)
    folders, files = ["a", "b", "ab"], ["a.md", "b.md", "ab.py", "1.md", "!a.md", "#b.md", "a b.md"]
    globs = [*folders, *files, "*", "**", "*.md", "a*", "*b*", "?", "?.md", "[a-b].md", "[!a]*", "[[:digit:]].md",
             r"\!a.md", r"\#b.md", r"a\ b.md", "[]a]", "*a*b*"]

    def pattern():
        path = "/".join(pick.choices(globs, k=pick.choice([1, 1, 1, 2, 2, 3])))
        start = pick.choice(["", "", "!"]) + pick.choice(["", "", "/"])
        return start + path + pick.choice(["", "", "", "/", " ", "\r"])

    def git(*words):
        return subprocess.run(["git", "-c", "core.excludesFile=", "-c", "core.ignoreCase=false", *words], cwd=folder,
                              check=True, capture_output=True, text=True).stdout

    git("init", "--template=")
    for i in range(60):
        places = [os.path.join(f"p/{i}", *pick.choices(folders, k=pick.randrange(4))) for _ in range(8)]
        put(folder, {f"{each}/{name}": "x" for each in places for name in pick.sample(files, 2)})
        put(folder, {f"{each}/.gitignore": "\n".join(pattern() for _ in range(4)) for each in [f"p/{i}", *places[:2]]})
    put(folder, {".gitignore": "/p/*/b/a.md\n", ".git/info/exclude": "p/**/ab/1.md\n"})
    wanted = [each for each in git("ls-files", "-zo", "--exclude-standard", "p").split("\0")[:-1] if "/." not in each]
    assert sorted(listed(folder, "p")) == sorted(wanted)
    assert 50 < len(wanted) < len(listed(folder, "p", "--no-ignore")) - 50


def a_named_folder_is_imported_although_git_ignores_it(folder):
    put(folder, {".git/HEAD": "", ".gitignore": "data/*\nbuild/\nsecret.md\n", "data/a.md": "a", "build/b.md": "b",
                 "notes/secret.md": "c"})
    assert [listed(folder, each) for each in ("data", "build", "notes", "notes/secret.md")] == [
        ["data/a.md"], ["build/b.md"], [], ["notes/secret.md"]]


def patterns_choose_files_and_only_exclusion_deletes(folder):
    put(folder, {f"d/{name}": name for name in ("a.md", "b.log", "drafts/c.md", "src/e.py", "node_modules/f.md",
                                                "env/pyvenv.cfg", "env/g.py")})
    done = run(folder, "d")
    assert texts(folder) == ["a.md", "drafts/c.md", "src/e.py"]
    assert "left out: d/b.log;" in done.err and "ignored: d/env, d/node_modules;" in done.err
    assert listed(folder, "d", "--include", "src/", "--include", "*.log") == ["d/b.log", "d/src/e.py"]
    run(folder, "d", "--include", "*.log", text="keep their old passages: d/a.md, d/drafts/c.md, d/src/e.py")
    run(folder, "d", "--exclude", "sketches", text="--exclude matches nothing in d")
    for pattern in ("d/drafts", "./d/drafts/", "./drafts", f"{folder}/d/drafts/*.md"):
        assert listed(folder, "d", "--exclude", pattern) == ["d/a.md", "d/src/e.py"]
    assert "db/" not in run(folder, ".", "--dry-run").err
    write(folder, "d/.gitignore", "*.py")
    run(folder, "d", "--exclude", "drafts/", text="lose their passages: d/drafts/c.md, d/src/e.py")
    assert texts(folder) == ["a.md", "b.log"]
    grape(folder, "import", "db", "c", write(folder, "a.jsonl", ""), "--exclude", "a", code=2, text="only for doc")


def bad_files_are_named_and_keep_their_passages(folder):
    bad = {"d/binary.txt": bytes(range(256)), "d/russian.txt": "Паром уходит".encode("cp1251"),
           "d/large.md": "word " * 200_001, "d/bomb.md.gz": gzip.compress(b"a" * 3_000_000),
           "d/cut.md.gz": gzip.compress(b"abc" * 99)[:-9], "d/headings.md": "# a\nb\n" * 5001,
           "d/app.js": "var a=1;" * 500, "d/api.go": "// Code generated by protoc. DO NOT EDIT.\npackage api\n"}
    put(folder, dict.fromkeys([*bad, "d/good.md", "d/link.md", "away/sub/a.md"], "old"))
    os.symlink("../away/sub", f"{folder}/d/sub")
    run(folder, "d")
    put(folder, bad | {"d/good.md": "caf\xe9".encode("cp1252"), "d/\x1b[2Jnew.pdf": "%PDF", "d/\udcff.md": "name"})
    os.remove(f"{folder}/d/link.md")
    os.symlink("nothing", f"{folder}/d/link.md")
    shutil.rmtree(f"{folder}/away")
    done = run(folder, "d", "--max-size", 1, "--quiet")
    for name in [*bad, "d/link.md", "d/sub"]:
        assert any(f"{name}: " in line and "old passages are kept" in line for line in done.err.splitlines()), name
    assert "d/\\u001b[2Jnew.pdf: needs the command `grape` of the Python package" in done.err
    assert "d/good.md: is not UTF-8, and is read as Windows-1252" in done.err and "name is not UTF-8" in done.err
    assert sorted(texts(folder)) == ["caf\xe9"] + ["old"] * 10 and "0 deleted, 12 skipped" in done.out
    result = run(folder, "d", "--max-size", 1, "--json").json()
    assert result["skipped_files"] == len(result["warnings"]) == 12


def single_files_belong_to_their_folder(folder):
    def counts(*paths):
        result = run(folder, *paths, "--json").json()
        return [result[f"{each}_files"] for each in ("changed", "unchanged", "deleted")]

    run(folder, "nothing", code=3, text="cannot open nothing")
    assert not os.path.exists(f"{folder}/db")
    put(folder, {"d/a.txt": "a", "d/b.md": "b", "d/sub/c.md": "c", "e/f.log": "f", "e/g.bin": bytes(9)})
    assert (counts("d/a.txt"), counts("./d/b.md", "d/b.md"), counts("d")) == ([1, 0, 0], [1, 0, 0], [1, 2, 0])
    write(folder, "d/sub/c.md", "new")
    assert (counts("d/sub/c.md"), counts("d", "d/a.txt")) == ([1, 0, 0], [0, 3, 0])
    run(folder, "e/g.bin", "e/f.log", code=4, text="e/g.bin: is not text")
    assert texts(folder) == ["a", "b", "new", "f"]
    os.remove(f"{folder}/d/sub/c.md")
    assert counts("d") == [0, 2, 1]
    run(folder, write(folder, "a.csv", "a\n1\n"), code=2, text="a file needs both or neither")


def markdown_loses_what_is_not_text(folder):
    lines = ["---", "layout: post", 'title: "Ferries"', "---", "", "Take [the ferry](http://a.b/c_(d)) &amp; sleep.",
             "<!-- a note", "", "# hidden -->", "## Times ##", "![a map](data:image/png;base64," + "A" * 5000 + ")",
             '<img src="a.png"><b>At</b> nine<!-- or ten -->, in `<b>[a](b)</b>` or vector<int>.', "[c]: https://a.b",
             "", "Code", "----", "````sh", "# no heading <!-- x -->", "```", "````", "<style>", "p {}", "</style>",
             "# Last", "### Deep", "#hashtag, a <!-- b", "", "c --> d"]
    assert passages(folder, "a.md", "\r\n".join(lines)) == [
        (3, "Ferries", "Ferries\n\n\nTake the ferry & sleep."),
        (10, "Times", "## Times ##\na map\nAt nine, in `<b>[a](b)</b>` or vector<int>."),
        (15, "Code", "Code\n````sh\n# no heading <!-- x -->\n```\n````"),
        (24, "Deep", "# Last\n### Deep\n#hashtag, a <!-- b\n\nc --> d")]
    code = "Write:\n\n    <b>a</b>\n    <!-- b -->\n\n- item\n\n    "
    assert passages(folder, "c.md", code + "[c](d)")[0][2] == code + "c"
    assert passages(folder, "b.md", "---\nA rule, then: text\n\n---\n")[0][2] == "---\nA rule, then: text\n\n---"


def other_formats_have_their_own_headings(folder):
    for name, text in {"a.rst": "=====\nOne\n=====\na\n\nTwo\n~~~\nb", "a.txt": "One\n===\na\n\n# Two\nb",
                       "a.adoc": "= One\n----\n= no\n----\n== Two\nb", "a.mdx": "import A\nfrom 'a'\n\n# One\na\n# Two",
                       "a.org": "* One\n#+BEGIN_SRC c\n* no\n#+END_SRC\n** Two\nb"}.items():
        assert [heading for _, heading, _ in passages(folder, name, text)] == ["One", "Two"], name
    functions = [f"# Number {i}\ndef f{i}():\n" + "    a = '[a](b) <b>. '\n\n" * 25 + "    return a" for i in range(3)]
    assert passages(folder, "a.py", "\n\n".join(functions)) == [(1 + 54 * i, None, functions[i]) for i in range(3)]


def each_word_keeps_its_line_and_its_heading(folder):
    print("seed", SEED)
    pick = random.Random(SEED)
    lines, heading, wanted = [], None, []
    for _ in range(1500):
        word = f"w{len(lines) + 1}"
        form = pick.choice(["{}", "{} " * 30, "{}. ", "[{}](no)", "{} <!-- no -->", "## {}", "", "<!--\nno\n\n-->",
                            "[no]: /no", "<br>", "<script>\nno\n</script>"])
        heading = word if form.startswith("#") else heading
        wanted += [(word, heading)] * form.count("{}")
        lines += form.replace("{}", word).split("\n")
    found = []
    for line, heading, text in passages(folder, "a.md", "\n".join(lines)):
        words = text.replace("#", "").replace(".", "").split()
        assert words[0] == f"w{line}" and heading == wanted[len(found) + len(words) - 1][1]
        assert "##" not in text.lstrip("#w0123456789\n") or not any(
            each.strip() and not each.startswith("#") for each in text[:text.rindex("##")].splitlines())
        found += words
    assert found == [word for word, _ in wanted]


def unclosed_markup_takes_linear_time(folder):
    marks = ["[", "[a](", "<", "<!--", "a<!--\n", "<!--\n", "<a ", "` `` ", "data:;base64,", "<style\n", "a\n", " "]
    put(folder, {f"d/{i}.md": each * (400_000 // len(each)) for i, each in enumerate(marks)})
    put(folder, {"d/nested.md": "[" * 100_000 + "a](b)" * 100_000, "d/.gitignore": "*a" * 40 + "b\n" + "**/" * 40 + "b",
                 f"d/{'a' * 99}.md": "a"})
    before = os.times().children_user
    assert len(listed(folder, "d")) == len(marks) + 2
    assert os.times().children_user - before < 20


def progress_shows_before_the_first_vector(folder):
    put(folder, {"d/a.md": "# a\nb\n" * 300})
    lines = run(folder, "d").err.splitlines()
    assert lines[0] == "import: reading 1 file" and lines[1].startswith("import: 32 %, 96 points"), lines
    with open(f"{folder}/batches", encoding="utf-8") as file:
        assert file.read().split() == ["1", "32", "64", "128", "76"]
    write(folder, "d/a.md", "# a\nc\n" * 300)
    write(folder, "model.py", MODEL + "sys.exit(len(texts) == 128)")
    grape(folder, "import", "db", "c", "d", *EMBEDDER, code=4)
    assert texts(folder) == ["# a\nb"] * 300


def the_text_index_gets_a_language(folder):
    put(folder, {"d/a.md": "The ferries are leaving"})
    run(folder, "d", "--language", "klingon", code=2, text="--language:")
    assert not os.path.exists(f"{folder}/db")
    assert "--language" not in run(folder, "d", "--language", "english").err + run(folder, "d", "--language", "en").err
    assert [grape(folder, "count", "db", "c", "--where", "text contains ferry").out] == ["1\n"]
    run(folder, "d", "--language", "german", code=4, text="has no text index of 'text' in this language")


def passages_of_version_0_4_count_as_unchanged(folder):
    def fnv(text):
        state = 0xCBF29CE484222325
        for byte in text.encode():
            state = (state ^ byte) * 0x100000001B3 % 2**64
        return str(state)

    put(folder, {f"d/{name}.md": "# One\r\ntext" for name in "ab"})
    old = [{"id": f"{fnv(path)}#{i}", "vector": [1, 1], "payload": {
        "folder": "d", "file": path, "line": 1, "hash": fnv(f"{EMBEDDER[1]}\n# One\ntext"), "text": "old"}}
        for path in ("d/a.md", "d/b.md", "d/gone.md") for i in range(2)]
    grape(folder, "import", "db", "c", write(folder, "old.jsonl", "\n".join(map(json.dumps, old))), "--create")
    write(folder, "d/b.md", "new")
    run(folder, "d")
    assert texts(folder) == ["old", "old", "new"]


def text_that_only_resembles_markup_stays(folder):
    for i, (content, wanted) in enumerate([
            ("<script-name> runs.\n\nkept\n\n</script>\n", "<script-name> runs.\n\nkept"),
            ('<svg class="icon" />kept <svg></svg>\n', "kept"),
            ("---\n\nDate: Monday\n\nWe buy the ferry.\n\n---\n", "We buy the ferry."),
            ("Speakers:\n[Alice]: Agreed.\n", "[Alice]: Agreed."),
            ("See [1](who measured it twice).\n", "measured it twice"),
            ("---\ndescription: >\n  two\n  lines\nn: 1\n---\n", "two lines")]):
        assert wanted in "".join(each[2] for each in passages(folder, f"{i}.md", content)), content


def a_link_does_not_hide_the_folder_that_it_names(folder):
    put(folder, {"a/v2/x.md": "new"})
    os.symlink("v2", f"{folder}/a/latest")
    assert listed(folder, "a") == listed(folder, "a", "--include", "v2/") == ["a/v2/x.md"]
    assert listed(folder, "a", "--include", "latest/") == ["a/latest/x.md"]


def imports_of_a_folder_and_its_parts_share_their_files(folder):
    put(folder, {"b/sub/n.md": "gone", "b/sub/m.md": "stays", "b/node_modules/p.md": "chosen"})
    run(folder, "b/sub", "b/node_modules")
    os.remove(f"{folder}/b/sub/n.md")
    done = run(folder, "b", "--json").json()
    assert (done["changed_files"], done["deleted_files"], texts(folder)) == (0, 1, ["chosen", "stays"])
