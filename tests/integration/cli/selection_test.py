"""Tests that an import takes no hidden or ignored file, and that a missing drive deletes no passages."""

import os
import random
import shutil
from pathlib import Path

from cli_support import grape, write
from passages_test import listed, put, run, stored


def link(folder: str, links: dict[str, str]) -> None:
    for name, target in links.items():
        Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
        Path(folder, name).symlink_to(target)


def files(root: str) -> set[str]:
    return {each["file"] for each in stored(root)}


def only_the_rule_for_the_whole_folder_is_dropped(folder: str) -> None:
    names = ["a.md", "sub/b.md", "secrets.txt", "sub/secrets.md", "own/c.md", "node_modules/d.md", "local.md"]
    put(folder, {f"data/{name}": name for name in names} | {"data/own/.gitignore": "*", "other.md": "other",
                                                            ".git/info/exclude": "local.md"})
    link(folder, {"data/other.md": "../other.md"})
    for rules in ("data/*\nsecrets*\n/*.md", "secrets*\n/data/**\n!data/.gitkeep\n/other.md", "secrets*\n*"):
        write(folder, ".gitignore", rules)
        assert listed(folder, "data") == ["data/a.md", "data/sub/b.md"], rules
    put(folder, {".gitignore": "secrets*\n/other.md", "data/.gitignore": "*\n!.gitignore"})
    assert listed(folder, "data") == ["data/a.md", "data/sub/b.md"]


def rules_are_found_in_every_form(folder: str) -> None:
    put(folder, {"w/d/a.md": "a", "w/d/secret.md": "b", "main/.git/worktrees/w/commondir": "../..\n",
                 "main/.git/info/exclude": "secret*", "main/.git/modules/w/info/exclude": "secret*"})
    for data in (f"{folder}/main/.git/worktrees/w\n", "../main/.git/modules/w\r\n"):
        write(folder, "w/.git", f"gitdir: {data}")
        assert listed(folder, "w/d") == ["w/d/a.md"]
    write(folder, "w/.git", "gitdir: gone")
    for encoding in ("utf-8-sig", "utf-16"):
        write(folder, "w/.gitignore", "/d/secret.md\r\n".encode(encoding))
        assert listed(folder, "w/d") == ["w/d/a.md"]
    link(folder, {"named": "w/d", "outer/inner": "../w/d"})
    assert [listed(folder, each) for each in ("named", "outer", "named/../d")] == [
        ["named/a.md"], ["outer/inner/a.md"], ["named/../d/a.md"]]
    Path(folder, "w/.gitignore").unlink()
    link(folder, {"w/.gitignore": "unmounted"})
    run(folder, "w/d", code=3, text="--no-ignore imports without such rules")
    assert "w/d/secret.md" in listed(folder, "w/d", "--no-ignore")


def links_are_judged_by_every_name_on_their_way(folder: str) -> None:
    pick = random.Random(os.environ["GRAPE_SEED"])
    top = f"{folder}/.project"  # the folders above the imported one do not count
    places = {"d/in": True, "out": True, "d/.cache": False, ".private": False, "d/build": False, "build/deep": False,
              "d/drafts": False, "node_modules/p": False}
    names = {"a{}.md": True, ".a{}.md": False, "secret{}.md": False}
    put(top, {".git/HEAD": "", ".gitignore": "build/\nsecret*"} | {f"{place}/.keep": "" for place in places})
    wanted = []
    for i in range(150):
        target, is_visible = "", True
        for step in range(pick.choice([1, 1, 2, 3])):
            place, name = pick.choice([*places, *["out"] * 8]), pick.choice([*names, *["a{}.md"] * 4])
            path = f"{place}/{name.format(f'{i}-{step}')}"
            if target:
                link(top, {path: pick.choice([f"{top}/{target}", os.path.relpath(target, place)])})
            else:
                put(top, {path: "text"})
            target, is_visible = path, is_visible and places[place] and names[name]
        link(top, {f"d/link{i}.md": f"../{target}"})
        wanted += [f"d/link{i}.md"] * is_visible
    found = listed(top, "d", "--exclude", "drafts/")
    assert sorted(each for each in found if each.startswith("d/link")) == sorted(wanted)
    assert 10 < len(wanted) < 140


def a_link_to_a_secret_is_only_imported_by_name(folder: str) -> None:
    put(folder, {"d/a.md": "a", "d/env.txt": "b", ".env": "c", ".ssh/notes.md": "d", "id_rsa": "e",
                 "d/..2027/volume.md": "f"})
    run(folder, "d")
    Path(folder, "d/env.txt").unlink()
    link(folder, {"d/env.txt": "../.env", "d/ssh": "../.ssh", "d/key.txt": "../id_rsa", "d/..data": "..2027",
                  "d/volume.md": "..data/volume.md", "d/loop.md": "loop.md"})
    run(folder, "d", "--no-ignore", text="links to hidden files are left out: d/env.txt, d/ssh;")
    assert files(folder) == {"d/a.md", "d/volume.md"}
    assert listed(folder, "d/env.txt") + listed(folder, "d/ssh") == ["d/env.txt", "d/ssh/notes.md"]


def an_emptied_folder_keeps_its_passages(folder: str) -> None:
    drive = {f"drive/{i % 3}/{i}.md": f"boat {i}" for i in range(12)}
    put(folder, drive | {"local/a.md": "a", "local/b.md": "b"})
    run(folder, "drive", "local")
    Path(folder, "local/b.md").unlink()
    cases: list[dict[str, str]] = [{}, {"drive/lost+found/.x": "", "drive/.hidden.md": "h", "drive/0/a.png": ""},
                                   drive | {"drive/.gitignore": "*.md"}, {"drive/README": "not mounted"}]
    for rest in cases:
        shutil.rmtree(f"{folder}/drive")
        Path(folder, "drive").mkdir()
        put(folder, rest)
        run(folder, "drive", "local", code=4, text="drive: all imported files (12) are gone or left out")
        assert files(folder) - {"drive/README"} == {*drive, "local/a.md"}
    run(folder, "drive", "--allow-empty")
    assert files(folder) == {"drive/README", "local/a.md"}
    grape(folder, "import", "db", "c", write(folder, "a.jsonl", ""), "--allow-empty", code=2, text="only for doc")


def an_emptied_subfolder_keeps_its_passages(folder: str) -> None:
    names = ["a", "mount/x/b", "mount/y/c", "only/d", "removed/e", "removed/f", "old/g", "old/h"]
    put(folder, {f"d/{name}.md": name for name in names})
    run(folder, "d")
    for name in ("mount/x", "mount/y", "removed"):
        shutil.rmtree(f"{folder}/d/{name}")
    Path(folder, "d/only/d.md").unlink()
    Path(folder, "d/old").rename(f"{folder}/d/new")
    Path(folder, "d/old").mkdir()
    result = run(folder, "d", "--json").json()
    assert result["skipped_files"] == 1 and result["warnings"][0].startswith("d/mount: all imported files (2)")
    assert files(folder) == {"d/a.md", "d/mount/x/b.md", "d/mount/y/c.md", "d/new/g.md", "d/new/h.md"}
    assert run(folder, "d", "--allow-empty", "--json").json()["deleted_files"] == 2
