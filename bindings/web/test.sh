#!/usr/bin/env bash
# Tests the package in Node.js and Chromium, after build.sh.
#
# usage: test.sh BUILD_FOLDER GRAPE    GRAPE is the command grape for this computer
set -euo pipefail
runner=$(cd "$1" && pwd)/tests/portable/conformance_c.mjs
GRAPE_NATIVE=$(readlink -f "$2")
export GRAPE_NATIVE
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

for place in node chromium; do
    GRAPE_TEST_WRAPPER="node bindings/web/test/start_conformance.mjs $place" python3 -B tests/conformance/run.py \
        capi/include/grape/grape.h "$runner" tests/conformance/*.json | grep -v '^not called: '
done
node bindings/web/test/methods.mjs tests/conformance/*.json | grep -v '^not called: '
for test in bindings/web/test/*.test.mjs; do node --test-reporter=spec "$test"; done
