#!/usr/bin/env bash
# Compiles the native code, and copies it, libgrape.so and SLEEF to where Native.java finds them in the jar.
# Also copies the licences, which the jar must contain.
# Needs g++, flatc and the headers of FlatBuffers.
#
# usage: build.sh LIBRARY_FOLDER CLASSES_FOLDER    LIBRARY_FOLDER contains libgrape.so
set -euo pipefail

libraries=$(realpath "$1")
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../..")
java_home=${JAVA_HOME:-$(dirname "$(dirname "$(realpath "$(command -v javac)")")")}
machine=$(uname -m)
out=$2/io/github/grapedb/linux-${machine/x86_64/amd64}
mkdir -p "$out" "$2/META-INF"
out=$(realpath "$out")

cp "$root"/{LICENSE,NOTICE,LICENSES.txt} "$2/META-INF/"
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
