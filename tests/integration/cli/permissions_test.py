"""Tests that no copy which the command makes is more open than its source."""

import os
import random
import shutil
from collections.abc import Iterator
from pathlib import Path
from unittest import mock

import pytest
from cli_support import fill, grape, rows, write, write_npy
from readers import is_open, is_private, readable, usual_umask

COPIES = ["backup", "existing", "salvaged", "export.jsonl", "archive"]


@pytest.fixture(autouse=True)
def _umask() -> Iterator[None]:
    with usual_umask():
        yield


def copy_everything(top: str, source: str, to: str) -> None:
    Path(top, to, "existing").mkdir()
    grape(top, "backup", source, f"{to}/backup")
    grape(top, "backup", source, f"{to}/existing")
    grape(top, "salvage", source, f"{to}/salvaged")
    grape(top, "export", source, "c", f"{to}/export.jsonl")
    with mock.patch.dict(os.environ, GRAPE_ARCHIVE=f"{top}/{to}/archive"):
        grape(top, "delete", source, "c", 2)


def copies_admit_only_the_readers_of_their_source(folder: str) -> None:
    pick = random.Random(os.environ["GRAPE_SEED"])
    fill(folder)
    grape(folder, "import", "db", "large", write_npy(folder, rows(500, 128)), "--create")  # fills `files`
    groups = [os.getegid(), 4242] if os.geteuid() == 0 else [os.getegid()]
    # Each part of the source is private once, and is once limited to a group.
    parts = ["home", "home/db", "home/db/store", "home/db/files", "home/db/store/*", "home/db/files/*"]
    for i, (part, mask) in enumerate((part, mask) for part in parts for mask in (0o700, pick.choice([0o750, 0o705]))):
        top = Path(folder, str(i))
        shutil.copytree(f"{folder}/db", top / "home/db")
        (top / "to").mkdir()
        # Opening replaces some files of the store, so those alone must not decide who can read the source.
        store_group = pick.choice(groups)
        for path in (top / "to", *top.glob(part)):
            os.chown(path, -1, store_group if path.parent.name == "store" else pick.choice(groups))
            path.chmod(path.stat().st_mode & mask if path.name != "to" else pick.choice([0o755, 0o2755]))
        strangers = [each for each in ([], *([group] for group in groups)) if not is_open(top, "home/db", each)]
        assert strangers
        copy_everything(str(top), "home/db", "to")
        for name in COPIES:
            assert all(is_private(top, f"to/{name}", each) for each in strangers), (part, oct(mask), name)


def copies_of_an_open_database_stay_open(folder: str) -> None:
    os.environ["GRAPE_KEY"] = f"file:{write(folder, 'key', 'ab' * 32)}"
    fill(folder)
    Path(folder, "db/lost+found").mkdir(0o700)
    copy_everything(folder, "db", ".")
    grape(folder, "restore", "archive", "restored")
    assert [name for name in ["db", "restored", *COPIES] if not is_open(folder, name)] == []


def the_group_of_a_database_can_read_its_copies(folder: str) -> None:
    fill(folder)
    Path(folder, "db").chmod(0o750)
    copy_everything(folder, "db", ".")
    assert all(is_open(folder, name, [os.getegid()]) and is_private(folder, name) for name in COPIES)


def what_comes_from_a_private_archive_is_private(folder: str) -> None:
    def read_archive(to: str) -> list[str]:
        grape(folder, "restore", "archive", f"{to}/restored")
        grape(folder, "export", f"archive?cache={folder}/{to}/cache", "c", f"{to}/export.jsonl")
        grape(folder, "count", f"archive?copy={folder}/{to}/copy", "c")
        return [f"{to}/{name}" for name in ("restored", "cache", "export.jsonl", "copy")]

    with mock.patch.dict(os.environ, GRAPE_ARCHIVE=f"{folder}/archive"):
        fill(folder)
    for name in ("open", "closed"):
        Path(folder, name).mkdir()
    assert all(is_open(folder, name) for name in read_archive("open"))
    Path(folder, "archive").chmod(0o700)
    assert all(is_private(folder, name) for name in read_archive("closed"))


def an_archive_becomes_private_with_its_database(folder: str) -> None:
    os.environ["GRAPE_ARCHIVE"] = f"{folder}/archive"
    fill(folder)
    assert is_open(folder, "archive")
    Path(folder, "db").chmod(0o700)
    grape(folder, "delete", "db", "c", 2)
    assert readable(folder) == {Path(folder, "points.jsonl")}
