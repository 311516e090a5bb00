#!/usr/bin/env bash
# Compiles the native code, and copies it, libgrape.so and SLEEF to where Native.java finds them in the jar.
# Also copies the licences, which the jar must contain.
#
# usage: build.sh LIBRARY_FOLDER CLASSES_FOLDER
#
# LIBRARY_FOLDER contains libgrape.so; then g++, flatc and the headers of FlatBuffers are needed. If it is `none`,
# install.py compiles the library into the native code.
set -euo pipefail

root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../..")
java_home=${JAVA_HOME:-$(dirname "$(dirname "$(realpath "$(command -v javac)")")")}
machine=$(uname -m)
out=$2/io/github/grapedb/linux-${machine/x86_64/amd64}
mkdir -p "$out" "$2/META-INF"
out=$(realpath "$out")

cp "$root"/{LICENSE,NOTICE,LICENSES.txt} "$2/META-INF/"
if [ "$1" = none ]; then
    rm -f "$out"/*
    command -v python3 >/dev/null || { echo "compiling Grape needs python3, version 3.9 or later" >&2; exit 1; }
    exec python3 "$root/install.py" --binding java --prefix "$out" --work "$2/../native" -Djdk="$java_home"
fi
[ -e "$out/libgrape.so.0" ] || rm -f "$out/libgrapejni.so" # It has another library inside.
libraries=$(realpath "$1")
arguments=$("$root/bindings/copy_libraries.sh" "$libraries/libgrape.so" "$out")
mapfile -t link <<<"$arguments"
cd "$root"
newest=$(ls -t bindings/java/native/* schema/*.fbs capi/include/grape/grape.h | head -1)
if [ "$out/libgrapejni.so" -nt "$newest" ]; then exit 0; fi

generated=$(mktemp -d)
trap 'rm -rf "$generated"' EXIT
flatc --cpp --scoped-enums -o "$generated/schema" schema/common.fbs schema/reply.fbs schema/request.fbs
g++ -std=c++20 -O2 -Wall -Wextra -Werror -fPIC -fvisibility=hidden -shared \
    -I. -Icapi/include -isystem "$generated" -isystem "$java_home/include" \
    -isystem "$java_home/include/linux" bindings/java/native/*.cc "${link[@]}" \
    -Wl,-z,nodelete -o "$out/libgrapejni.so"
strip "$out/libgrapejni.so"
