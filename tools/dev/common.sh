# Messages and paths used by all parts of ./dev. Sourced by ./dev.

# Contains the archives of the wraps and the results of clang-tidy, which all checkouts share.
CACHE=${GRAPE_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/grape}
BUILD=${GRAPE_BUILD:-$ROOT/build}
JOBS=${GRAPE_JOBS:-$(nproc)}

say() { printf 'dev: %s\n' "$*" >&2; }

fail() {
    printf 'dev: %s\n' "$*" >&2
    exit 1
}

# not_installed MESSAGE: reports that something which tests need is missing. In CI, that is an error.
not_installed() {
    [ -z "${CI:-}" ] || fail "$*; CI must not skip the tests that need it"
    say "$*; tests that need it will be skipped"
}

# Succeeds if the output goes to a terminal and this is not a CI run.
on_terminal() { [ -t 1 ] && [ -z "${CI:-}" ]; }
