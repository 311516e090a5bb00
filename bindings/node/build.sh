#!/usr/bin/env bash
# Builds the addon and the JavaScript files in dist/.
#
# usage: build.sh LIBRARY_FOLDER    the folder that contains libgrape.so
set -euo pipefail
library=$(cd "$1" && pwd)
cd "$(dirname "${BASH_SOURCE[0]}")"
root=../..

mkdir -p build dist
for name in common reply request; do
    if [ ! build/${name}_generated.h -nt $root/schema/$name.fbs ]; then
        flatc --cpp --scoped-enums --require-explicit-ids -I $root/schema -o build $root/schema/$name.fbs
    fi
done
node_headers=${NODE_HEADERS:-$(dirname "$(dirname "$(readlink -f "$(command -v node)")")")/include/node}

# Compiles only what has changed.
objects=()
for source in native/*.cc; do
    object=build/$(basename "$source" .cc).o
    objects+=("$object")
    if [ ! "$object" -nt "$source" ] || [ -n "$(find native/*.h build/*.h -newer "$object")" ]; then
        ${CXX:-g++} -std=c++23 -O2 -fPIC -fvisibility=hidden -Wall -Wextra -Werror -DNAPI_VERSION=8 \
            -I $root/capi/include -I "$node_headers" -I build -c "$source" -o "$object"
    fi
done
arguments=$(../copy_libraries.sh "$library/libgrape.so.0" dist)
mapfile -t link <<<"$arguments"
${CXX:-g++} -shared -o dist/grapedb.node "${objects[@]}" "${link[@]}"

[ -d node_modules ] || npm ci --no-audit --no-fund
npx tsc
