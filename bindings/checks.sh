# Counts the tests of a language binding, for test.sh in its folder. The first failed command ends the
# script. The last line is `N passed, N failed, N skipped`, as tools/dev/test_results.py expects it.
set -euo pipefail

# The folders in which Go and Rust are installed by default. Only login shells have them in their path.
PATH=$PATH:/usr/local/go/bin:${CARGO_HOME:-$HOME/.cargo}/bin

libraries=$(cd "$1" && pwd) # the folder that contains libgrape.so
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
work=$(mktemp -d)
passed=0
failed=0
skipped=0

finish() {
    local status=$?
    rm -rf "$work"
    if [ "$status" != 0 ] && [ "$failed" = 0 ]; then failed=1; fi
    echo "$passed passed, $failed failed, $skipped skipped"
    exit $((failed > 0))
}
trap finish EXIT

# skip CASE REASON: ends the script, because none of its tests can run.
skip() {
    echo "skipped: $1: $2"
    skipped=1
    exit 0
}

# need PROGRAM VERSION [ARGUMENT]: skips all tests if the program is missing or older. With ARGUMENT (default:
# --version) it prints its version.
need() {
    local found
    found=$("$1" "${3:---version}" 2>&1 | grep -oE '[0-9]+(\.[0-9]+)+' | head -n 1) || true
    [ -n "$found" ] || skip tools "$1 is not installed"
    printf '%s\n' "$2" "$found" | sort --version-sort --check=quiet || skip tools "$1 is version $found, not $2 or later"
}

# download COMMAND...: gets the packages that the tests need, or skips all tests.
download() {
    "$@" || skip packages "could not be downloaded: $*"
}

# check COMMAND...: runs a command, which counts as one test.
check() {
    "$@"
    passed=$((passed + 1))
}

# without_skips PATTERN COMMAND...: runs a test runner, and fails if it prints PATTERN, its report of a skipped test.
without_skips() {
    "${@:2}" 2>&1 | tee "$work/runner.txt" || return
    if grep -E -e "$1" "$work/runner.txt"; then
        echo "FAILED a test was skipped"
        return 1
    fi
}

# conformance COMMAND...: runs the cases in tests/conformance. The command prints their number.
conformance() {
    local status=0 more worse
    "$@" 2>&1 | tee "$work/cases.txt" || status=$?
    read -r more _ worse _ < <(grep -E '^[0-9]+ passed, [0-9]+ failed, 0 skipped$' "$work/cases.txt")
    passed=$((passed + more))
    failed=$((failed + worse))
    return "$status"
}

# conformance_through_url COMMAND...: the same with a handle that has a URL, if the build has the server.
conformance_through_url() {
    local server=$libraries/../net/server/grape-server
    if [ -x "$server" ]; then conformance python3 -B "$root/tests/conformance/through_url.py" "$server" server "$@"; fi
}
