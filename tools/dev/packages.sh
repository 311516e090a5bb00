# Lists the Debian 12 packages that each command needs, and installs missing ones. Sourced by ./dev.
#
# If all packages are installed, this only runs dpkg-query and does not use the network.

BUILD_PACKAGES=(g++ ccache meson ninja-build pkg-config python3-minimal python3
    libsnappy-dev libxxhash-dev rapidjson-dev
    libutf8proc-dev libstemmer-dev libsleef-dev
    libflatbuffers-dev flatbuffers-compiler libcli11-dev libbenchmark-dev zlib1g-dev)
# Packages for distribution take libraft from its wrap.
WHEEL_PACKAGES=("${BUILD_PACKAGES[@]}" libuv1-dev libnghttp2-dev libboost1.81-dev libssl-dev libprotobuf-dev
    protobuf-compiler libyaml-cpp-dev libarchive-dev libcurl4-openssl-dev libzstd-dev)
SERVER_PACKAGES=("${WHEEL_PACKAGES[@]}" libraft-dev)
FORMAT_PACKAGES=(git clang-format-14)
# clang-tidy reads the headers of all libraries.
LINT_PACKAGES=("${SERVER_PACKAGES[@]}" "${FORMAT_PACKAGES[@]}" clang-tidy-22 shellcheck libgtest-dev libjson-c-dev
    libleveldb-dev python3-venv python3-dev g++-mingw-w64-x86-64-posix)
TEST_PACKAGES=("${LINT_PACKAGES[@]}" binutils mandoc abigail-tools curl openssl softhsm2 iproute2 nftables
    chromium-driver)
# Without these, some tests are skipped.
[ -z "${CI:-}" ] || TEST_PACKAGES+=(clang-14 zsh fish)
# The engines that Grape is compared with are compiled in a Python virtual environment.
BENCH_PACKAGES=("${BUILD_PACKAGES[@]}" python3-venv python3-dev)
CLANG_PACKAGES=(clang-14 libclang-rt-14-dev llvm-14)
FUZZ_PACKAGES=("${SERVER_PACKAGES[@]}" "${CLANG_PACKAGES[@]}" libgtest-dev)
SANITIZER_PACKAGES=("${TEST_PACKAGES[@]}" "${CLANG_PACKAGES[@]}")

# Debian 12 itself has libraft 0.15, which can lose committed entries.
has_safe_libraft() {
    dpkg --compare-versions "$(dpkg-query -W -f '${Version}' libraft-dev 2>/dev/null)" ge 0.22.1~
}

# Installs libraft from bookworm-backports, and adds that source to apt if necessary. apt takes nothing else
# from there unless it is asked to.
install_libraft() {
    if ! apt-cache policy | grep -q 'n=bookworm-backports'; then
        local mirror
        mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Release: bookworm' 'Origin: Debian' | head -n 1)
        [ -n "$mirror" ] || return 1
        say "adding bookworm-backports to /etc/apt/sources.list.d/grape-backports.list"
        echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror bookworm-backports main" |
            as_root tee /etc/apt/sources.list.d/grape-backports.list >/dev/null
        as_root apt-get update -qq
    fi
    apt_install -t bookworm-backports libraft-dev
}

# missing_packages NAME...: prints the packages that are not installed, one per line. NAME:ARCHITECTURE is
# a package of another architecture.
missing_packages() {
    local name state native installed=" "
    native=$(dpkg --print-architecture)
    while read -r state name; do
        name=${name%:all}
        [ "$state" = installed ] && installed+="${name%:"$native"} "
    done < <(dpkg-query -W -f '${db:Status-Status} ${Package}:${Architecture}\n' "$@" 2>/dev/null)
    has_safe_libraft || installed=${installed/ libraft-dev / }
    for name in "$@"; do
        [[ $installed == *" $name "* ]] || printf '%s\n' "$name"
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

apt_install() {
    as_root env DEBIAN_FRONTEND=noninteractive \
        apt-get install -y --no-install-recommends -o Dpkg::Use-Pty=0 "$@"
}

# need_packages NAME...: installs those of the packages that are missing.
need_packages() {
    if ! command -v dpkg-query >/dev/null; then
        say "this is not a Debian system; install the equivalents of these packages yourself: $*"
        return
    fi
    # apt fails if another ./dev is using it.
    mkdir -p "$BUILD"
    { flock 9 && install_missing "$@" 9>&-; } 9>"$BUILD/packages.lock"
}

install_missing() {
    local -a missing
    mapfile -t missing < <(missing_packages "$@")
    [ ${#missing[@]} -eq 0 ] && return
    say "installing ${#missing[@]} Debian packages: ${missing[*]}"
    # apt's package lists may be missing or out of date.
    as_root apt-get update -qq || say "apt-get update failed; continuing with the existing package lists"
    apt_install "${missing[@]}" || fail "apt-get could not install: ${missing[*]}"
    if [[ " ${missing[*]} " == *" libraft-dev "* ]] && ! has_safe_libraft; then
        install_libraft || not_installed "the server will have no cluster mode, because libraft 0.22.1 is not available"
    fi
}
