"""Finds out from modes and groups which files another user could read."""

import contextlib
import os
from collections.abc import Collection, Iterator
from pathlib import Path


@contextlib.contextmanager
def usual_umask() -> Iterator[None]:
    before = os.umask(0o022)
    try:
        yield
    finally:
        os.umask(before)


def files_in(path: Path) -> set[Path]:
    """The files with content at or below `path`, except keys, which are always private."""
    return {each for each in [path, *path.rglob("*")]
            if each.is_file() and each.stat().st_size and each.name != "KEYS"}


def readable(top: Path | str, name: str = "", groups: Collection[int] = ()) -> set[Path]:
    """Those files of `top / name` that a member of `groups` can read after entering `top`."""
    def allows(path: Path, right: int) -> bool:
        status = path.stat()
        return bool(status.st_mode >> (3 if status.st_gid in groups else 0) & right)

    return {each for each in files_in(Path(top, name)) if allows(each, os.R_OK)
            and all(allows(above, os.X_OK) for above in each.parents if Path(top) in above.parents)}


def is_open(top: Path | str, name: str, groups: Collection[int] = ()) -> bool:
    """Whether `top / name` has files, and the user can read all of them."""
    return readable(top, name, groups) == files_in(Path(top, name)) != set()


def is_private(top: Path | str, name: str, groups: Collection[int] = ()) -> bool:
    """Whether `top / name` has files, and the user can read none of them."""
    return bool(files_in(Path(top, name))) and not readable(top, name, groups)
