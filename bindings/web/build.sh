#!/usr/bin/env bash
# Builds the package in dist/, and packs it in the build folder.
#
# usage: build.sh BUILD_FOLDER    a build of Meson with packaging/cross/web.txt; emcc must be in PATH
set -euo pipefail
build=$(cd "$1" && pwd)
cd "$(dirname "${BASH_SOURCE[0]}")"

[ -d node_modules ] || npm ci --no-audit --no-fund
rm -rf dist
npx tsc
echo "export { native } from '../../web/src/addon.js';" >dist/node/src/addon.js
cp "$build"/bindings/web/grape.{js,wasm} dist/web/src
cp ../../{LICENSE,NOTICE,LICENSES.txt} dist
emscripten=$(dirname "$(readlink -f "$(command -v emcc)")")
cat "$emscripten"/{LICENSE,system/lib/libc/musl/COPYRIGHT,system/lib/libcxx/LICENSE.TXT} >dist/LICENSES-runtime.txt
npm pack --silent --pack-destination "$build"
