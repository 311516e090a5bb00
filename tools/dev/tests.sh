# The command test, and its steps for the other commands that run tests. Sourced by ./dev.
# shellcheck shell=bash

# run_tests NAME TIMEOUT_FACTOR OPTION...: runs the tests in build/NAME. TIMEOUT_FACTOR multiplies the
# timeouts in the meson.build files.
run_tests() {
    PATH=$BUILD/python/bin:$PATH python3 -B tools/dev/run_tests.py --build "$BUILD/$1" --timeout-factor "$2" "${@:3}"
}

# need_test_packages SUITE: installs what the tests of a suite need from Debian.
need_test_packages() {
    case $1 in
        scripts) need_packages git softhsm2 iproute2 nftables mandoc zsh fish sqlite3 ;;
        browser) need_packages chromium-driver ;;
        linters)
            need_packages "${LINT_PACKAGES[@]}" abigail-tools clang-22
            need_pinned_linters
            ;;
    esac
}

# need_test_tools SUITE: installs what they need from other sources.
need_test_tools() {
    case $1 in
        pytest) need_python tests/requirements.txt ;;
        scripts)
            need_python tests/requirements.txt
            need_python tests/differential/requirements.txt
            need_python tests/python/requirements.txt
            need_texts
            need_minio
            ;;
        linters) need_linter_inputs ;;
        # Qdrant's client behaves differently if it finds fastembed.
        model) need_python tests/examples/requirements.txt python-model ;;
    esac
}

# prepare_tests NAME OPTION...: installs and builds only what the tests that the options choose need.
prepare_tests() {
    local name=$1 suites suite targets installing
    shift
    if [[ " $* " =~ \ (-h|--help)\  ]]; then
        run_tests "$name" 1 --help
        exit
    fi
    # Brings Meson's list of tests up to date.
    quietly "$name" ninja -C "$BUILD/$name" build.ninja
    suites=$(run_tests "$name" 1 --print-suites "$@")
    for suite in $suites; do need_test_packages "$suite"; done
    # The benchmarks are compiled and linted too, so that changes do not break them unnoticed.
    [[ $name != test || $suites != *linters* ]] || extend test -Dbench=true
    # The installations would leave a core idle. They continue if the build fails, hence the lock.
    {
        if has flock; then flock 9; fi
        for suite in $suites; do need_test_tools "$suite"; done
    } 9>"$BUILD/test-tools.lock" &
    installing=$!
    targets=$(run_tests "$name" 1 --print-targets "$@")
    # shellcheck disable=SC2086 # a list of words
    [ -z "$targets" ] || build "$name" $targets
    wait "$installing" || fail "an installation failed; its message is among those of the build"
    [[ $suites != *pytest* ]] || PATH=$BUILD/python/bin:$PATH has pytest ||
        fail "the tests need pytest, which could not be installed; it needs Python's module venv, and the network"
}

verb_test() {
    need_packages "${TEST_PACKAGES[@]}"
    configure_test
    prepare_tests test "$@"
    if [[ " $* " =~ \ --(all|extra)\  && ! $* =~ --(filter|only) ]]; then build test; fi
    # Many tests wait for timers or for the disk.
    run_tests test 4 --jobs $((CORES + 1)) "$@"
}
