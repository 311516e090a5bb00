# The commands check-release, workflow, simulate and systems. Sourced by ./dev.
# shellcheck shell=bash

SYSTEMS=(debian-12-root debian-12-user debian-13-root debian-13-user)
declare -A DEBIAN_CODENAMES=([12]=bookworm [13]=trixie)

# Prints the name and the command of each part.
release_parts() {
    local name
    cat <<'END'
tests             ./dev test --all --only release
asan              ./dev asan+ubsan --all
tsan              ./dev tsan --all
soak              ./dev soak --minutes 60
fuzz              ./dev fuzz 300
simulator         ./dev simulate
upgrades/rolling  ./dev upgrade-cluster
upgrades/faults   ./dev cluster-faults
clients           ./dev clients
moves             ./dev moves
deployments       ./dev deployments
workflow          ./dev workflow
openapi/server    ./dev openapi
openapi/cluster   ./dev openapi --cluster
cross/arm64       ./dev cross arm64 --all
cross/armhf       ./dev cross armhf --all
END
    for name in "${PLATFORMS[@]}"; do echo "platforms/$name ./dev platforms $name"; done
    for name in "${ALL_PACKAGES[@]}"; do echo "packages/$name ./dev packages $name"; done
    for name in "${SYSTEMS[@]}"; do echo "systems/$name ./dev systems $name"; done
}

verb_check-release() {
    need_packages git python3
    python3 -B tools/dev/check_release.py --records "$CACHE/check-release" "$@" <<<"$(release_parts)"
}

verb_workflow() {
    need_packages shellcheck
    from_conda actionlint linux-64 actionlint=1.7.12
    "$KITS/actionlint/bin/actionlint" .github/workflows/*.yml
    say "actionlint finds no problem"
}

# verb_simulate [SEEDS]: the first seed is random, and the simulator prints it.
verb_simulate() {
    need_packages "${TEST_PACKAGES[@]}"
    configure_test
    build test tests/simulation/simulate tests/simulation/simulate_at_scale
    "$BUILD/test/tests/simulation/simulate" 0 "${1:-1000}" 5
    "$BUILD/test/tests/simulation/simulate_at_scale" 100 1000
}

# try_system NAME [STEP...]: runs packaging/newcomer.sh in a new system. Only ccache's files are kept for the next one.
try_system() {
    local version account run="bash newcomer.sh ${*:2}" installed=git
    IFS=- read -r _ version account <<<"$1"
    local kept=$CACHE/systems/debian-$version
    local -a hooks=()
    add_gcc_hooks
    add_python_hooks
    mkdir -p "$kept"
    if [ "$account" = user ]; then
        installed+=,sudo,passwd
        run="useradd --home-dir /test user
            echo 'user ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/user
            chown -R user: /test
            setpriv --reuid user --regid user --init-groups $run"
    fi
    # shellcheck disable=SC2016 # mmdebstrap sets $1
    DEBIAN=${DEBIAN_CODENAMES[$version]} AFTERWARDS="sync-out /test/.cache/ccache '$kept'" \
        in_debian "$installed" 'mkdir -p "$1/test/.cache/ccache"' "sync-in '$kept' /test/.cache/ccache" \
        "${hooks[@]}" <<<"chown -R root: /test; $run"
}

# verb_systems [NAME...] [-- STEP...]
verb_systems() {
    local name STAGE=$BUILD/system-stage
    local -a names=()
    while [ $# -gt 0 ] && [ "$1" != -- ]; do
        [[ " ${SYSTEMS[*]} " == *" $1 "* ]] || fail "unknown system '$1'; there are ${SYSTEMS[*]}"
        names+=("$1")
        shift
    done
    [ ${#names[@]} -gt 0 ] || names=("${SYSTEMS[@]}")
    need_packages git mmdebstrap uidmap "debian-archive-keyring (>= 2023.3+deb12u2)"
    # shellcheck source=packaging/chroot.sh
    source packaging/chroot.sh
    # shellcheck source=packaging/toolchains.sh
    source packaging/toolchains.sh
    rm -rf "$STAGE"
    git clone --quiet --bare --no-local --single-branch . "$STAGE/test/repository.git"
    cp packaging/newcomer.sh "$STAGE/test"
    for name in "${names[@]}"; do
        say "trying the last commit in $name"
        try_system "$name" "${@:2}"
    done
    rm -rf "$STAGE"
    say "passed: ${names[*]}"
}
