#!/usr/bin/env bash
# Runs the README's commands as a new user would. `./dev systems` starts this in a system that has only git, GCC and
# Python, and sudo unless the user is root. Each step gets a new clone, and the packages that it installs are removed
# afterwards.
#
# usage: newcomer.sh [demo|test|serve|wheel|pip]...
set -euo pipefail
URL=file:///test/repository.git

apt_get() {
    $(command -v sudo) env DEBIAN_FRONTEND=noninteractive apt-get --yes -qq --no-install-recommends "$@" >/dev/null
}

installed_packages() { dpkg-query -W -f '${Package}\n' | sort; }

# run_readme PACKAGE: installs the Python package, and runs the README's first program.
run_readme() {
    # shellcheck source=packaging/chroot.sh
    source packaging/chroot.sh
    python3 -m venv venv
    venv/bin/pip install "$1"
    block README.md python | venv/bin/python | diff <(block README.md text) -
}

try_demo() { ./dev demo; }

try_test() { ./dev test; }

try_serve() {
    local server address=""
    : >serve.txt
    ./dev serve --port=0 --grpc-port=0 --set=logger.format=json &>serve.txt &
    server=$!
    while [ -z "$address" ]; do
        kill -0 $server || { cat serve.txt && return 1; }
        sleep 1
        address=$(sed -nE '/"listening"/s/.*"rest": ?"[^"]*:([0-9]+)".*/127.0.0.1:\1/p' serve.txt)
    done
    apt_get install curl
    curl --silent --noproxy '*' "$address/collections/words/points/query" \
        --data '{"query": 6038, "limit": 2, "with_payload": ["words"]}' | grep '"words"'
    kill $server
    wait $server
}

try_wheel() {
    ./dev wheel
    run_readme build/wheel/*.whl
    python3 packaging/server/small_cluster.py venv/bin/grape serve
}

try_pip() {
    apt_get update
    apt_get install binutils libc6-dev
    run_readme "git+$URL"
}

[ $# -gt 0 ] || set -- demo test serve wheel pip
installed_packages >at-first.txt
failed=()
for step in "$@"; do
    echo "== $step"
    mapfile -t added < <(installed_packages | comm -13 at-first.txt - | grep -vxE 'ca-certificates|openssl|libssl3.*')
    [ ${#added[@]} -eq 0 ] || apt_get purge "${added[@]}"
    git clone --quiet "$URL" "$step"
    # In the background, because `set -e` has no effect within a condition. Job control keeps SIGINT for the tests.
    set -m
    (cd "$step" && time "try_$step") </dev/null &
    wait $! || failed+=("$step")
done
[ ${#failed[@]} -eq 0 ] || { echo "FAILED: ${failed[*]}" && exit 1; }
