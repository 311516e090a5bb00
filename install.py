#!/usr/bin/env python3
"""Compiles Grape's C library with Meson, and installs it.

Needs Python 3.14, and GCC 16 or a clang with C++23. It downloads Meson, ninja and Grape's dependencies if they are
missing, and writes only to the folders --work and --prefix. Cargo, npm, Maven and CMake build Grape with this script.

Further arguments, and those in the variable GRAPE_OPTIONS, go to `meson setup`: -Dprofile=edge, --cross-file=FILE.
"""

from __future__ import annotations

import argparse
import hashlib
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import urllib.request
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parent
TOOLS = "packaging/build_tools.txt"
WRAPS = ("subprojects/*.wrap", "subprojects/packagefiles")
# All that a build of the library reads.
SOURCES = ("install.py", TOOLS, "meson.build", "meson_options.txt", "LICENSE", "LICENSES.txt", "NOTICE", "bindings/cpp",
           "capi", "core", "docs", "packaging/dependencies", "schema", "storage", *WRAPS)
RELEASE = ("--buildtype=release", "--libdir=lib", "-Dcommand=disabled", "-Ddebug_checks=false", "-Dsqlite=disabled",
           "-Dtests=false")
BINDING_TARGETS = {"java": ("grapejni",), "node": ("grapedb",)}
# Meson's names for parts of the name of a toolchain, where they differ.
TOOLCHAIN_SYSTEMS = {"linux": "linux", "mingw32": "windows"}
CPU_FAMILIES = {"arm": "arm", "i.86": "x86", "powerpc64": "ppc64", "powerpc": "ppc"}
# For a Python without pip, such as Debian's.
PIP_URL = ("https://files.pythonhosted.org/packages/81/58/267b69da183283de67d6f1567dca30b7725f556a5a96451a096e426097e4/"
           "pip-26.3.1-py3-none-any.whl")
PIP_SHA256 = "5a08f47025d7d2502ca1434017098ba9ad26ab253cbfde8065aa4accc0d22afb"


class InstallError(Exception):
    """A step has failed."""


def run(purpose: str, *command: str | Path) -> None:
    if subprocess.run(command, stdout=sys.stderr, check=False).returncode != 0:
        raise InstallError(f"could not {purpose}; the lines above say why")


def output_of(*command: str) -> str:
    """Returns nothing if the program is missing or fails."""
    try:
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout
    except (OSError, subprocess.CalledProcessError):
        return ""


def version_of(program: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", output_of(program, "--version"))[:2]]


def find_pip(work: Path) -> list[str]:
    if output_of(sys.executable, "-m", "pip", "--version"):
        return [sys.executable, "-m", "pip"]
    try:
        with urllib.request.urlopen(PIP_URL, timeout=60) as reply:
            data = reply.read()
    except OSError as error:
        raise InstallError(f"could not download {PIP_URL}: {error}. Install pip, or Meson 1.13 and ninja.") from error
    if hashlib.sha256(data).hexdigest() != PIP_SHA256:
        raise InstallError(f"{PIP_URL} has another SHA-256 than expected")
    (work / "pip.whl").write_bytes(data)
    return [sys.executable, str(work / "pip.whl" / "pip")]


def find_meson(work: Path) -> list[str]:
    """Returns the command."""
    tools = work / "tools"
    if not tools.exists():
        if version_of("meson") >= [1, 13] and version_of("ninja") >= [1, 8]:
            return ["meson"]
        shutil.rmtree(work / "tools.new", ignore_errors=True)
        os.environ["PIP_ROOT_USER_ACTION"] = "ignore"  # Its warning is about the system's packages.
        run("download Meson and ninja (install Meson 1.13 and ninja to do without)", *find_pip(work), "install",
            "--quiet", "--disable-pip-version-check", "--no-compile", "--no-user", "--only-binary=:all:",
            "--require-hashes", "--requirement", ROOT / TOOLS, "--target", work / "tools.new")
        (work / "tools.new").rename(tools)
    os.environ["PYTHONPATH"] = str(tools)
    os.environ["PATH"] = str(tools / "bin") + os.pathsep + os.environ.get("PATH", os.defpath)
    return [sys.executable, "-m", "mesonbuild.mesonmain"]


def files_in(folder: Path, *patterns: str) -> Iterator[Path]:
    for pattern in patterns:
        for path in sorted(folder.glob(pattern)):
            yield from sorted(filter(Path.is_file, path.rglob("*"))) if path.is_dir() else [path]


def copy_changed(folder: Path, target: Path, *patterns: str) -> None:
    for path in files_in(folder, *patterns):
        copy, data = target / path.relative_to(folder), path.read_bytes()
        if not copy.exists() or copy.read_bytes() != data:
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_bytes(data)


def copy_sources(source: Path, binding: str | None) -> None:
    """Meson unpacks wraps next to the sources, and package managers do not allow changes there."""
    copy_changed(ROOT, source, "subprojects/packagecache")
    if binding is None:
        copy_changed(ROOT, source, *SOURCES)
    else:
        copy_changed(ROOT / "bindings" / binding / "native", source, "*")
        copy_changed(ROOT, source / "subprojects" / "grape", *SOURCES, f"bindings/{binding}/native/*.h")


def setup_options(arguments: argparse.Namespace, further: list[str]) -> list[str]:
    options = [*RELEASE, f"--prefix={arguments.prefix}", *shlex.split(os.environ.get("GRAPE_OPTIONS", "")), *further]
    if arguments.binding is None:
        return options
    # Grape is the binding's subproject.
    names = "|".join(re.findall(r"^option\('(\w+)'", (ROOT / "meson_options.txt").read_text("utf-8"), re.M))
    return [re.sub(rf"^-D({names})=", r"-Dgrape:\1=", option) for option in options]


def write_cross_file(toolchain: str, work: Path) -> Path:
    """Describes a GNU toolchain, whose programs have names such as aarch64-linux-gnu-g++."""
    cpu = toolchain.partition("-")[0]
    system = next((system for word, system in TOOLCHAIN_SYSTEMS.items() if word in toolchain.split("-")), None)
    if system is None or not re.fullmatch(r"[\w.-]+", toolchain):
        raise InstallError(f"--toolchain: expected one for Linux or MinGW, like aarch64-linux-gnu, got '{toolchain}'")
    programs = {"c": "gcc", "cpp": "g++", "ar": "ar", "objcopy": "objcopy", "strip": "strip"}
    for program in programs.values():
        if not shutil.which(f"{toolchain}-{program}"):
            raise InstallError(f"--toolchain: there is no program {toolchain}-{program} in PATH")
    family = next((family for start, family in CPU_FAMILIES.items() if re.match(start, cpu)), cpu)
    is_big = "__BYTE_ORDER__ __ORDER_BIG_ENDIAN__" in output_of(f"{toolchain}-gcc", "-x", "c", "-dM", "-E", os.devnull)
    lines = ["[binaries]", *(f"{name} = '{toolchain}-{program}'" for name, program in programs.items()),
             "[properties]", "needs_exe_wrapper = true", "[host_machine]", f"system = '{system}'",
             f"cpu_family = '{family}'", f"cpu = '{cpu}'", f"endian = '{'big' if is_big else 'little'}'"]
    path = work / f"{toolchain}.txt"
    work.mkdir(parents=True, exist_ok=True)
    path.write_text("\n".join(lines) + "\n", "utf-8")
    return path


def build(arguments: argparse.Namespace, options: list[str], work: Path) -> None:
    source, objects, stamp = work / "grape-source", work / "grape-objects", work / "grape-settings"
    # Meson notices neither changed wraps nor other compilers, not even those in a cross file.
    variables = [os.environ.get(name) for name in ("CC", "CXX", "CFLAGS", "CXXFLAGS", "LDFLAGS")]
    wraps = [path.read_bytes() for path in files_in(ROOT, *WRAPS)]
    cross_files = [Path(option.partition("=")[2]) for option in options if option.startswith("--cross-file=")]
    variables += [path.read_text("utf-8") for path in cross_files if path.is_file()]
    settings = hashlib.sha256(repr((arguments.binding, options, variables, wraps)).encode()).hexdigest()
    is_configured = stamp.exists() and stamp.read_text() == settings
    if not is_configured:
        stamp.unlink(missing_ok=True)
        shutil.rmtree(source, ignore_errors=True)
        shutil.rmtree(objects, ignore_errors=True)
    copy_sources(source, arguments.binding)
    if arguments.until == "copy":
        return
    meson = find_meson(work)
    if not is_configured:
        run("configure Grape, which needs GCC 16 or a clang with C++23", *meson, "setup", *options, objects, source)
        stamp.write_text(settings)
    if arguments.until == "configure":
        return
    run("compile Grape", *meson, "compile", "-C", objects, "--jobs", str(arguments.jobs),
        *BINDING_TARGETS.get(arguments.binding, ()))
    run(f"install Grape in {arguments.prefix}", *meson, "install", "-C", objects, "--no-rebuild", "--only-changed",
        "--quiet", "--skip-subprojects")


def check_writable(prefix: Path) -> None:
    existing = next(folder for folder in (prefix / "lib", prefix, *prefix.parents) if folder.exists())
    if not (existing.is_dir() and os.access(existing, os.W_OK)):
        raise InstallError(f"cannot write to the folder {existing}; use sudo, or choose another one with --prefix")


def register(prefix: Path) -> None:
    """Updates the loader's list of libraries, and says what else programs need in order to find this one."""
    lib = prefix / "lib"
    if sys.platform == "linux" and prefix == Path("/usr/local") and os.geteuid() == 0:
        output_of("/sbin/ldconfig")
    print(f"Grape is installed in {prefix}.")
    if sys.platform == "linux" and f"=> {lib}/libgrape" not in output_of("/sbin/ldconfig", "-p"):
        print("Compilers and programs find it after this command:\n"
              f"export PKG_CONFIG_PATH={shlex.quote(str(lib / 'pkgconfig'))} LD_LIBRARY_PATH={shlex.quote(str(lib))}")


def main() -> None:
    if sys.version_info < (3, 14):  # noqa: UP036 (nothing else checks the version for this script)
        raise InstallError(f"Python 3.14 or later is needed, but {sys.executable} is {sys.version.split()[0]}")
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
                                     allow_abbrev=False)
    parser.add_argument("--prefix", type=Path, default="/usr/local", help="where to install (default: %(default)s)")
    parser.add_argument("--work", type=Path, help="keep the build in this folder, so that the next one is faster")
    parser.add_argument("--jobs", type=int, default=os.environ.get("GRAPE_JOBS", "0"),
                        help="how many files to compile at once (default: GRAPE_JOBS, or ninja's choice)")
    parser.add_argument("--binding", choices=BINDING_TARGETS,
                        help="instead of the library, install this package's native code, which contains it")
    parser.add_argument("--toolchain", help="compile for another system with TOOLCHAIN-g++, such as aarch64-linux-gnu")
    parser.add_argument("--private", action="store_true", help="only one program uses the library: do not register it")
    parser.add_argument("--until", choices=("copy", "configure"), help="stop after this step; needs --work")
    arguments, further = parser.parse_known_args()
    if arguments.until and not arguments.work:
        parser.error("--until needs --work")
    arguments.prefix = arguments.prefix.resolve()
    if not arguments.until:
        check_writable(arguments.prefix)
    with tempfile.TemporaryDirectory(prefix="grape-") as temporary:
        work = (arguments.work or Path(temporary)).resolve()
        if arguments.toolchain is not None:
            further.append(f"--cross-file={write_cross_file(arguments.toolchain, work)}")
        build(arguments, setup_options(arguments, further), work)
    if not (arguments.until or arguments.binding or arguments.private or arguments.toolchain):
        register(arguments.prefix)


if __name__ == "__main__":
    try:
        main()
    except (InstallError, OSError) as failure:
        sys.exit(f"install.py: {failure}")
