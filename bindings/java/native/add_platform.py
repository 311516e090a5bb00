#!/usr/bin/env python3
"""Compiles the native code for the platform of a Meson build of Grape, such as one of `./dev platforms`.

It writes the native code, that build's library and its SLEEF to a folder in PLATFORMS_FOLDER, with the name that
NativeFiles.java expects. build.sh copies these folders into the jar. It uses the build's compiler, which must be in
PATH, the headers of a JDK for Linux, and for Linux patchelf.
"""

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
# By Meson's name of a system: its name in the jar, the library, the native code, and the flags for that.
SYSTEMS = {
    "linux": ("linux", "libgrape.so.0", "libgrapejni.so",
              ["-fPIC", "-Wl,-rpath,$ORIGIN", "-Wl,-z,nodelete", "-Wl,-z,defs"]),
    "darwin": ("macos", "libgrape.0.dylib", "libgrapejni.dylib", ["-Wl,-install_name,libgrapejni.dylib"]),
    # The headers for Linux have the right types for Windows, too.
    "windows": ("windows", "grape.dll", "grapejni.dll",
                ["-static", "-DGRAPE_SHARED", "-DJNIEXPORT=__declspec(dllexport)"]),
}


class PlatformError(Exception):
    """The build cannot be added."""


def introspect(build: Path, topic: str) -> Any:
    path = build / "meson-info" / f"intro-{topic}.json"
    if not path.exists():
        raise PlatformError(f"{build} is not a build folder of Meson")
    return json.loads(path.read_bytes())


def target(build: Path, name: str, kind: str) -> Any:
    for each in introspect(build, "targets"):
        if (each["name"], each["type"]) == (name, kind) and Path(each["defined_in"]).parent.name == "capi":
            return each
    raise PlatformError(f"{build} has no {kind} {name}")


def machine_of(compiler: list[str]) -> tuple[str, str]:
    """Returns the system and the CPU. Debian's Meson does not record them, so the compiler is asked."""
    macros = subprocess.run([*compiler, "-x", "c++", "-dM", "-E", os.devnull], check=True, text=True,
                            stdout=subprocess.PIPE).stdout.split()
    systems = {"__ANDROID__": "android", "__linux__": "linux", "__APPLE__": "darwin", "_WIN32": "windows"}
    cpus = {"__x86_64__": "amd64", "__aarch64__": "aarch64", "__arm__": "arm", "__i386__": "x86"}
    system, cpu = (next((name for macro, name in names.items() if macro in macros), "unknown")
                   for names in (systems, cpus))
    if system not in SYSTEMS or cpu == "unknown":
        raise PlatformError(f"the jar has no folder for the system '{system}' with the CPU '{cpu}'")
    return system, cpu


def include_flags(flags: list[str]) -> list[str]:
    """Returns those of the build, which has the generated headers, and of the JDK."""
    javac = shutil.which("javac")
    jdk = os.environ.get("JAVA_HOME") or (javac and Path(javac).resolve().parents[1])
    if not jdk or not Path(jdk, "include/linux").exists():
        raise PlatformError("jni.h was not found; set JAVA_HOME to the folder of a JDK for Linux")
    return [f"-I{ROOT}", f"-I{ROOT}/capi/include", f"-isystem{jdk}/include", f"-isystem{jdk}/include/linux",
            *(flag for flag in flags if flag.startswith(("-I", "-isystem")))]


def copy_sleef(build: Path, folder: Path) -> None:
    for dependency in introspect(build, "dependencies"):
        if dependency["name"] == "sleef":
            library = next(flag for flag in dependency["link_args"] if flag.endswith("libsleef.so"))
            shutil.copyfile(library, folder / "libsleef.so.3")


def stand_in(compiler: list[str], library: Path) -> Path:
    """Returns a library for Apple's linker with the same functions. Native code records the name inside the library
    that it is linked with, and zig makes that the path in the build folder."""
    header = (ROOT / "capi/include/grape/grape.h").read_text("utf-8")
    names = re.findall(r"^GRAPE_API[^(;]*\b(grape_\w+)\(", header, re.M)
    source, result = library.with_name("stand_in.cc"), library.with_name("stand_in.dylib")
    source.write_text("".join(f'extern "C" void {name}() {{}}\n' for name in sorted(set(names))), "utf-8")
    subprocess.run([*compiler, "-O2", "-shared", "-s", f"-Wl,-install_name,@loader_path/{library.name}", source,
                    "-o", result], check=True)
    return result


def add_platform(build: Path, platforms: Path) -> Path:
    how = target(build, "grape_capi", "static library")["target_sources"][0]
    compiler = how["compiler"]
    system, cpu = machine_of(compiler)
    name, library, native, flags = SYSTEMS[system]
    built = Path(target(build, "grape", "shared library")["filename"][0])
    if not built.exists():
        raise PlatformError(f"{built} has not been built")
    is_musl = system == "linux" and b"\0libc.so.6\0" not in built.read_bytes()
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary)
        shutil.copyfile(built, folder / library)
        linked = stand_in(compiler, folder / library) if system == "darwin" else folder / library
        subprocess.run([*compiler, "-std=c++23", "-O2", "-DNDEBUG", "-fvisibility=hidden", "-shared", "-s", *flags,
                        *include_flags(how["parameters"]), *sorted(HERE.glob("*.cc")), linked, "-o", folder / native],
                       cwd=build, check=True)
        if system == "linux":
            copy_sleef(build, folder)
            for each in (library, native):  # Both may name folders of this machine.
                subprocess.run(["patchelf", "--set-rpath", "$ORIGIN", folder / each], check=True)
        result = platforms / f"{name}-{cpu}{'-musl' if is_musl else ''}"
        shutil.rmtree(result, ignore_errors=True)
        result.mkdir(parents=True)
        for each in (library, native, "libsleef.so.3"):
            if (folder / each).exists():
                shutil.copyfile(folder / each, result / each)
    return result


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=Path, metavar="BUILD_FOLDER")
    parser.add_argument("platforms", type=Path, metavar="PLATFORMS_FOLDER")
    arguments = parser.parse_args()
    print(add_platform(arguments.build.resolve(), arguments.platforms))


if __name__ == "__main__":
    try:
        main()
    except (PlatformError, OSError) as failure:
        sys.exit(f"add_platform.py: {failure}")
    except subprocess.CalledProcessError as failure:
        sys.exit(f"add_platform.py: {failure.cmd[0]} failed; the lines above say why")
