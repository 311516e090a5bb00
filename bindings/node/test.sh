#!/usr/bin/env bash
# Builds the package and runs its tests.
#
# usage: test.sh LIBRARY_FOLDER    the folder that contains libgrape.so
source "$(dirname "${BASH_SOURCE[0]}")/../checks.sh"
cd "$root/bindings/node"
need node 26.0
need npm 11.0
[ -d node_modules ] || download npm ci --no-audit --no-fund

# Only ./dev packages compiles with meson.build, and uses the package.json in the root.
for source in native/*.cc; do check grep --quiet "'${source#native/}'" native/meson.build; done
check diff <(grep -e '"version"' -e '"typescript"' package.json) <(grep -e '"version"' -e '"typescript"' ../../package.json)
check ./build.sh "$libraries"
check without_skips ' (skipped|todo) [1-9][0-9]*$' node --expose-gc test/package.test.mjs
check without_skips ' (skipped|todo) [1-9][0-9]*$' node test/search.test.mjs
check without_skips ' (skipped|todo) [1-9][0-9]*$' node test/closing.test.mjs
# With a small heap, and without the optimising compiler, whose first use needs 4 MiB.
check ../memory.sh "$libraries" node --max-semi-space-size=1 --no-opt test/memory.mjs
conformance node "$root/tests/conformance/runner.mjs" . "$root"/tests/conformance/*.json
conformance_through_url node "$root/tests/conformance/runner.mjs" . "$root"/tests/conformance/*.json
