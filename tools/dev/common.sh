# Messages and paths used by all parts of ./dev. Sourced by ./dev.

# Contains the archives of the wraps and the results of clang-tidy, which all checkouts share.
CACHE=${GRAPE_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/grape}
BUILD=${GRAPE_BUILD:-$ROOT/build}
CORES=$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)

# A compiler takes up to 1.5 GB.
default_jobs() {
    local kib jobs=$CORES
    if [ -r /proc/meminfo ] && read -r _ kib _ </proc/meminfo; then jobs=$((kib / 1500000)); fi
    echo $((jobs < 1 ? 1 : jobs < CORES ? jobs : CORES))
}
JOBS=${GRAPE_JOBS:-$(default_jobs)}

has() { command -v "$1" >/dev/null; }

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
