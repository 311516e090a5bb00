#!/usr/bin/env bash
# Compiles the native code, and copies it, libgrape.so and SLEEF to where NativeFiles.java finds them in the jar.
# Also copies the licences, which the jar must contain.
#
# usage: build.sh LIBRARY_FOLDER CLASSES_FOLDER [PLATFORMS_FOLDER]
#
# LIBRARY_FOLDER contains libgrape.so; then g++, flatc and the headers of FlatBuffers are needed. If it is `none`,
# install.py compiles the library into the native code.
#
# PLATFORMS_FOLDER, unless it is `none`, has a folder for each further platform, as add_platform.py writes them. If it
# has one for this machine, nothing is compiled.
set -euo pipefail

root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../..")
java_home=${JAVA_HOME:-$(dirname "$(dirname "$(realpath "$(command -v javac)")")")}
case $(uname -m) in
    x86_64) platform=linux-amd64 ;;
    armv*) platform=linux-arm ;;
    i?86) platform=linux-x86 ;;
    *) platform=linux-$(uname -m) ;;
esac
if grep -q /ld-musl- "$java_home/bin/java"; then platform+=-musl; fi
package=$2/io/github/grapedb
mkdir -p "$package" "$2/META-INF"
cp "$root"/{LICENSE,NOTICE,LICENSES.txt} "$2/META-INF/"

# The platforms of an earlier build must not stay in the jar.
find "$package" -mindepth 1 -maxdepth 1 -type d -name '*-*' ! -name "$platform" -exec rm -r {} +
if [ "${3:-none}" != none ]; then
    for folder in "$3"/*/; do
        if ! compgen -G "$folder*grapejni.*" >/dev/null; then
            echo "grape.platforms: expected a folder with native code for each platform, but $folder has none" >&2
            exit 1
        fi
        rm -rf "${package:?}/$(basename "$folder")"
        cp -R "${folder%/}" "$package"
    done
    if [ -d "$3/$platform" ]; then exit 0; fi
fi

mkdir -p "$package/$platform"
out=$(realpath "$package/$platform")
if [ "$1" = none ]; then
    rm -f "$out"/*
    command -v python3 >/dev/null || { echo "compiling Grape needs python3, version 3.14 or later" >&2; exit 1; }
    exec python3 "$root/install.py" --binding java --prefix "$out" --work "$2/../native" -Djdk="$java_home"
fi
[ -e "$out/libgrape.so.0" ] || rm -f "$out/libgrapejni.so" # It has another library inside.
libraries=$(realpath "$1")
arguments=$("$root/bindings/copy_libraries.sh" "$libraries/libgrape.so" "$out")
mapfile -t link <<<"$arguments"
cd "$root"
if [ -e "$out/libgrapejni.so" ] &&
    [ -z "$(find bindings/java/native/* schema/*.fbs capi/include/grape/*.h -newer "$out/libgrapejni.so")" ]; then
    exit 0
fi

generated=$(mktemp -d)
trap 'rm -rf "$generated"' EXIT
flatc --cpp --scoped-enums -o "$generated/schema" schema/common.fbs schema/reply.fbs schema/request.fbs
g++ -std=c++23 -O2 -Wall -Wextra -Werror -fPIC -fvisibility=hidden -shared \
    -I. -Icapi/include -isystem "$generated" -isystem "$java_home/include" \
    -isystem "$java_home/include/linux" bindings/java/native/*.cc "${link[@]}" \
    -Wl,-z,nodelete -o "$out/libgrapejni.so"
strip "$out/libgrapejni.so"
