"""Collects the sources of the site in a folder: the pages, the files that they link to, and the references.

usage: sources.py FOLDER

The sections of docs/README.md become the navigation.
"""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import c_reference

ROOT = Path(__file__).resolve().parents[2]
CONTENTS = Path("docs/README.md")
LINK = re.compile(r"^```.*?^```$|!?\[([^\]]*)\]\((?!\w+:)([^)#]*)[^)]*\)", re.M | re.S)
HEADERS = ("grape.h", "values.h", "arrow.h", "server.h")
PYTHON = {
    "Database": ["Database", "Transaction"],
    "Collection": ["Collection"],
    "filters": ["Field", "Filter"],
    "asyncio": ["AsyncDatabase", "AsyncCollection", "AsyncTransaction"],
}
PYTHON_MODULES = ("results", "embedders", "errors", "qdrant")


def target_of(page: Path, link: re.Match[str]) -> Path | None:
    return Path(os.path.normpath(page.parent / link[2])) if link[2] else None


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, "utf-8")


def copy_page(page: Path, folder: Path) -> list[Path]:
    """Also copies the other files that the page links to, and returns the pages among them."""
    linked = []

    def follow(link: re.Match[str]) -> str:
        target = target_of(page, link)
        if target is None:
            return link[0]
        if (ROOT / target).is_dir():
            return link[1]  # a site cannot show a folder
        if target.name in HEADERS:
            return f"[{link[1]}](/reference/{target.stem}.md)"
        if target.suffix == ".md":
            linked.append(target)
        else:
            (folder / target).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / target, folder / target)
        return link[0]

    write(folder / page, LINK.sub(follow, (ROOT / page).read_text("utf-8")))
    return linked


def copy_package(package: Path) -> None:
    """Sphinx imports the Python package, but does without its compiled module."""
    shutil.copytree(ROOT / "bindings/python/grapedb", package)
    inputs = [package / each for each in ("_collection_writes.py", "collection.py", "database.py")]
    subprocess.run([sys.executable, ROOT / "bindings/python/make_async.py", *inputs, package / "aio.py"], check=True)


def write_references(folder: Path) -> list[str]:
    pages = {}
    for name in HEADERS:
        header = (ROOT / "capi/include/grape" / name).read_text("utf-8")
        pages[name.replace(".h", ".md")] = c_reference.page_of(name, header)
    parts = {title: [f"autoclass:: grapedb.{each}" for each in names] for title, names in PYTHON.items()}
    parts |= {each: [f"automodule:: grapedb.{each}"] for each in PYTHON_MODULES}
    for title, directives in parts.items():
        lines = [f"Python: {title}", "=" * 40, *(f"\n.. {each}" for each in directives)]
        pages[f"python-{title.lower()}.rst"] = "\n".join(lines) + "\n"
    for name, text in pages.items():
        write(folder / "reference" / name, text)
    return [f"reference/{name}" for name in pages]


def navigation(references: list[str]) -> dict[str, list[str]]:
    out = {}
    for section in (ROOT / CONTENTS).read_text("utf-8").split("\n## ")[1:]:
        title, _, text = section.partition("\n")
        out[title] = [str(target_of(CONTENTS, link)) for link in LINK.finditer(text) if link[2] and "#" not in link[0]]
        if title == "Reference":
            out["C and Python"] = references
    return out


def main(folder: Path) -> None:
    shutil.rmtree(folder, ignore_errors=True)
    pages = [Path("README.md")]
    for page in pages:  # grows meanwhile
        pages += [each for each in dict.fromkeys(copy_page(page, folder)) if each not in pages]
    if lost := {each.relative_to(ROOT) for each in ROOT.glob("docs/**/*.md")} - set(pages):
        sys.exit(f"no page links to {', '.join(sorted(map(str, lost)))}")
    copy_package(folder / "python/grapedb")
    sections = navigation(write_references(folder))
    listed = {each for names in sections.values() for each in names}
    for page in pages:
        if str(page) not in listed:
            write(folder / page, "---\norphan: true\n---\n" + (folder / page).read_text("utf-8"))
    trees = (f"```{{toctree}}\n:hidden:\n:caption: {title}\n\n" + "\n".join(names) + "\n```\n"
             for title, names in sections.items())
    write(folder / "index.md", "\n".join([(folder / "README.md").read_text("utf-8").split("---\n", 2)[2], *trees]))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
