# Lists the Debian packages that each command needs, and installs missing ones. Sourced by ./dev.
#
# If all packages are installed, this only runs dpkg-query and does not use the network. Where releases differ, an entry
# has alternatives and versions, in the form of `apt-get satisfy`.

BUILD_PACKAGES=(g++ ccache pkg-config python3 python3-venv ca-certificates
    libsnappy-dev liblz4-dev libxxhash-dev
    libutf8proc-dev libstemmer-dev libsleef-dev
    libflatbuffers-dev flatbuffers-compiler libcli11-dev zlib1g-dev libsqlite3-dev)
SERVER_PACKAGES=("${BUILD_PACKAGES[@]}" libuv1-dev libnghttp2-dev "libboost-dev (>= 1.81) | libboost1.81-dev" libssl-dev
    libprotobuf-dev protobuf-compiler libyaml-cpp-dev libzstd-dev)
TEST_PACKAGES=("${SERVER_PACKAGES[@]}" libgtest-dev libjson-c-dev python3-dev curl openssl
    libcurl4-openssl-dev)
# clang-tidy reads the headers of all libraries.
LINT_PACKAGES=("${TEST_PACKAGES[@]}" git shellcheck libbenchmark-dev libleveldb-dev g++-mingw-w64-x86-64-posix)
# Other versions give other results. A release that lacks them skips their checks.
PINNED_LINTERS=(clang-format-14 clang-tidy-22)
# The engines that Grape is compared with are compiled in a Python virtual environment.
BENCH_PACKAGES=("${BUILD_PACKAGES[@]}" libbenchmark-dev python3-dev)
SANITIZER_PACKAGES=("${TEST_PACKAGES[@]}" clang-22 libclang-rt-22-dev llvm-22)

# How a system without apt shows that it has a package: by a program, a module of pkg-config or a header. The other
# packages are optional, or Meson compiles them from their wraps.
declare -A PROGRAM_OF=([g++]=c++ [pkg-config]=pkg-config [python3]=python3
    [protobuf-compiler]=protoc [curl]=curl [openssl]=openssl [git]=git [clang-22]=clang++-22 [mandoc]=mandoc
    [sqlite3]=sqlite3 [abigail-tools]=abidiff [softhsm2]=softhsm2-util [chromium-driver]=chromedriver [mmdebstrap]=mmdebstrap)
declare -A MODULE_OF=([libuv1-dev]=libuv [libnghttp2-dev]=libnghttp2 [libssl-dev]=openssl [libprotobuf-dev]=protobuf
    [libyaml-cpp-dev]=yaml-cpp [libcurl4-openssl-dev]=libcurl [libzstd-dev]=libzstd
    [libgtest-dev]=gtest [libbenchmark-dev]=benchmark)
declare -A HEADER_OF=([libboost-dev]=boost/pfr/core.hpp)
declare -A PYTHON_CHECK_OF=([python3-venv]='import ensurepip, venv'
    [python3-dev]='import sysconfig; open(sysconfig.get_path("include") + "/Python.h")')

has_apt() { has apt-get && has dpkg-query; }

# Fails with a list of all that a system without apt lacks.
check_equivalents() {
    local name missing=""
    # The server cannot use the wrap of zlib.
    [[ $* != *libuv1-dev* ]] || MODULE_OF["zlib1g-dev"]=zlib
    for name in "${@%% *}"; do
        if [ -n "${PROGRAM_OF[$name]:-}" ]; then
            has "${PROGRAM_OF[$name]}" || missing+=$'\n'"  the program ${PROGRAM_OF[$name]} (Debian: $name)"
        elif [ -n "${MODULE_OF[$name]:-}" ] && has pkg-config; then
            pkg-config --exists "${MODULE_OF[$name]}" || missing+=$'\n'"  the library ${MODULE_OF[$name]} (Debian: $name)"
        elif [ -n "${HEADER_OF[$name]:-}" ] && has c++; then
            c++ -std=c++23 -E -x c++ - <<<"#include <${HEADER_OF[$name]}>" &>/dev/null ||
                missing+=$'\n'"  the header ${HEADER_OF[$name]} (Debian: $name)"
        elif [ -n "${PYTHON_CHECK_OF[$name]:-}" ] && has python3; then
            python3 -c "${PYTHON_CHECK_OF[$name]}" 2>/dev/null || missing+=$'\n'"  a part of Python (Debian: $name)"
        fi
    done
    [ -z "$missing" ] || fail "this system has no apt; install these with its package manager:$missing"
}

# missing_packages ENTRY...: prints the entries that no installed package satisfies, one per line. NAME:ARCHITECTURE is
# a package of another architecture.
missing_packages() {
    local name state version native entry choice
    local -a choices
    local -A installed=()
    native=$(dpkg --print-architecture)
    while read -r state name version; do
        name=${name%:all}
        [ "$state" != installed ] || installed[${name%:"$native"}]=$version
    done < <(dpkg-query -W -f '${db:Status-Status} ${Package}:${Architecture} ${Version}\n')
    for entry in "$@"; do
        IFS='|' read -r -a choices <<<"$entry"
        for choice in "${choices[@]}"; do
            read -r name _ version <<<"${choice/)/}"
            [ -n "${installed[$name]:-}" ] || continue
            if [ -z "$version" ] || dpkg --compare-versions "${installed[$name]}" ge "$version"; then continue 2; fi
        done
        printf '%s\n' "$entry"
    done | sort -u
}

# as_root COMMAND...: runs the command as root, with sudo if necessary.
as_root() {
    if [ "$(id -u)" = 0 ]; then
        "$@"
    elif command -v sudo >/dev/null; then
        say "this needs root, running: sudo $*"
        if [ -n "${CI:-}" ] || [ ! -t 0 ]; then sudo -n "$@"; else sudo "$@"; fi
    else
        fail "sudo is not installed; run this as root: $*"
    fi
}

# Waits if another program uses apt.
apt_install() {
    as_root env DEBIAN_FRONTEND=noninteractive apt-get satisfy -y --no-install-recommends -o Dpkg::Use-Pty=0 \
        -o DPkg::Lock::Timeout=600 "$@" >&2
}

# need_packages ENTRY...: installs those of the packages that are missing.
need_packages() {
    if ! has_apt; then
        check_equivalents "$@"
        return
    fi
    local -a missing
    mapfile -t missing < <(missing_packages "$@")
    [ ${#missing[@]} -eq 0 ] && return
    say "installing ${#missing[@]} Debian packages: ${missing[*]}"
    # apt's package lists may be missing or out of date.
    as_root apt-get update -qq || say "apt-get update failed; continuing with the existing package lists"
    apt_install "${missing[@]}" || fail "apt-get could not install: ${missing[*]}"
}

need_pinned_linters() {
    local name
    for name in "${PINNED_LINTERS[@]}"; do
        has "$name" || (need_packages "$name" && has "$name") || not_installed "$name is not available"
    done
}
