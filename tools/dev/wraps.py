"""Downloads and unpacks the wraps in subprojects/, so that Meson finds them ready.

usage: wraps.py CACHE_FOLDER [NAME...]

Meson itself would ask upstream first, and retry for half a minute where only Debian can be reached. It also keeps
outdated copies of subprojects/packagefiles, and two runs at once can spoil each other's folders.
"""

import configparser
import fcntl
import hashlib
import http.client
import os
import shutil
import subprocess
import sys
import urllib.request
from collections.abc import Mapping
from pathlib import Path

SUBPROJECTS = Path("subprojects")


def is_intact(archive: Path, sha256: str) -> bool:
    return archive.is_file() and hashlib.sha256(archive.read_bytes()).hexdigest() == sha256


def write_whole(path: Path, data: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    partial = path.with_name(f"{path.name}.{os.getpid()}")
    partial.write_bytes(data)
    partial.replace(path)


def download(wrap: Mapping[str, str]) -> bytes:
    failures = []
    for url in sorted((wrap["source_url"], wrap["source_fallback_url"]), key=lambda url: "/debian/pool/" not in url):
        print(f"dev: downloading {url}", file=sys.stderr)
        try:
            with urllib.request.urlopen(url, timeout=30) as reply:
                data: bytes = reply.read()
        except (OSError, http.client.HTTPException) as error:
            failures.append(f"{url}: {error}")
            continue
        if hashlib.sha256(data).hexdigest() == wrap["source_hash"]:
            return data
        failures.append(f"{url}: the file has another SHA-256")
    sys.exit(f"dev: cannot get {wrap['source_filename']}; put it into {SUBPROJECTS}/packagecache\n  "
             + "\n  ".join(failures))


def is_current(wrap: Mapping[str, str]) -> bool:
    """Whether the wrap is unpacked, with today's files from packagefiles."""
    ours = SUBPROJECTS / "packagefiles" / wrap["patch_directory"]
    copies = {path: SUBPROJECTS / wrap["directory"] / path.relative_to(ours)
              for path in ours.rglob("*") if path.is_file()}
    return all(copy.is_file() and copy.read_bytes() == path.read_bytes() for path, copy in copies.items())


def prepare(path: Path, cache: Path) -> None:
    parser = configparser.ConfigParser(interpolation=None)
    if not parser.read(path):
        sys.exit(f"dev: there is no {path}")
    wrap = parser["wrap-file"]
    archive, cached = (folder / wrap["source_filename"] for folder in (SUBPROJECTS / "packagecache", cache))
    if not is_intact(archive, wrap["source_hash"]):
        if not is_intact(cached, wrap["source_hash"]):
            write_whole(cached, download(wrap))
        write_whole(archive, cached.read_bytes())
    if not is_current(wrap):
        shutil.rmtree(SUBPROJECTS / wrap["directory"], ignore_errors=True)
        done = subprocess.run(["meson", "subprojects", "download", path.stem], capture_output=True, text=True,
                              check=False)
        if not is_current(wrap):
            sys.exit(f"dev: Meson could not unpack {archive}:\n{done.stdout}{done.stderr}")


def main() -> None:
    cache, *names = sys.argv[1:]
    fcntl.flock(os.open(SUBPROJECTS / "packagefiles", os.O_RDONLY), fcntl.LOCK_EX)
    for path in [SUBPROJECTS / f"grape-{name}.wrap" for name in names] or sorted(SUBPROJECTS.glob("*.wrap")):
        prepare(path, Path(cache))


if __name__ == "__main__":
    main()
