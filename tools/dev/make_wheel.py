"""Packs the Python package of a cross build into a wheel. pip builds wheels only for the machine that runs it.

usage: make_wheel.py BUILD_FOLDER OUTPUT_FOLDER PLATFORM_TAG [LIBRARY...]

The libraries are added to the package, where libgrape.so finds them.
"""

import shutil
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

from pyproject_metadata import StandardMetadata


def describe(root: Path, version: str, tag: str) -> None:
    """Writes the folder .dist-info, without the list of files."""
    settings = tomllib.loads(Path("pyproject.toml").read_text(encoding="utf-8"))
    project = settings["project"]
    project["version"] = version
    del project["dynamic"]
    folder = root / f"{project['name']}-{version}.dist-info"
    (folder / "licenses").mkdir(parents=True)
    for name in project["license-files"]:
        shutil.copy(name, folder / "licenses")
    (folder / "METADATA").write_bytes(bytes(StandardMetadata.from_pyproject(settings).as_rfc822()))
    (folder / "WHEEL").write_text(
        f"Wheel-Version: 1.0\nGenerator: grape\nRoot-Is-Purelib: false\nTag: cp314-abi3-{tag}\n", encoding="utf-8")
    scripts = "".join(f"{name} = {function}\n" for name, function in project["scripts"].items())
    (folder / "entry_points.txt").write_text(f"[console_scripts]\n{scripts}", encoding="utf-8")


def main() -> None:
    build, output, tag, *libraries = sys.argv[1:]
    header = Path("capi/include/grape/grape.h").read_text(encoding="utf-8")
    version = header.split('#define GRAPE_VERSION_STRING "')[1].split('"')[0]
    with tempfile.TemporaryDirectory() as stage:
        subprocess.run(["meson", "install", "-C", build, "--quiet", "--no-rebuild", "--tags", "python-runtime",
                        "--destdir", stage], check=True)
        root = next(Path(stage).rglob("grapedb_command.py")).parent
        for unwanted in [*root.rglob("__pycache__"), *root.rglob("*.dll.a")]:
            shutil.rmtree(unwanted) if unwanted.is_dir() else unwanted.unlink()
        for library in libraries:
            shutil.copy(library, root / "grapedb")
        if libraries:
            for name in ("libgrape.so", "grape"):
                subprocess.run(["patchelf", "--set-rpath", "$ORIGIN", root / "grapedb" / name], check=True)
        describe(root, version, tag)
        Path(output).mkdir(exist_ok=True)
        subprocess.run(["wheel", "pack", "--dest-dir", output, root], check=True)


if __name__ == "__main__":
    main()
