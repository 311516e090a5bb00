# The command test, and its steps for the other commands that run tests. Sourced by ./dev.
# shellcheck shell=bash

# run_tests NAME TIMEOUT_FACTOR OPTION...: runs the tests in build/NAME. TIMEOUT_FACTOR multiplies the
# timeouts in the meson.build files.
run_tests() {
    PATH=$BUILD/python/bin:$PATH python3 -B tools/dev/run_tests.py --build "$BUILD/$1" --timeout-factor "$2" "${@:3}"
}

need_extra_tools() {
    need_python_and_eslint
    # Qdrant's client behaves differently if it finds fastembed.
    need_python tests/examples/requirements.txt python-model
    need_texts
    need_minio
}

# prepare_tests NAME OPTION...: installs and builds only what the tests that the options choose need.
prepare_tests() {
    local name=$1 suites targets installing
    shift
    # Brings Meson's list of tests up to date.
    quietly "$name" ninja -C "$BUILD/$name" build.ninja
    suites=" $(run_tests "$name" 1 --print-suites "$@") "
    if [[ $suites == *" extra "* ]]; then
        need_packages "${EXTRA_TEST_PACKAGES[@]}"
        need_pinned_linters
        # The benchmarks are compiled and linted too, so that changes do not break them unnoticed.
        [ "$name" != test ] || extend test -Dbench=true
    fi
    # The installations would leave a core idle. They continue if the build fails, hence the lock.
    {
        if has flock; then flock 9; fi
        [[ $suites != *" pytest "* ]] || need_python tests/requirements.txt
        [[ $suites != *" extra "* ]] || need_extra_tools
    } 9>"$BUILD/test-tools.lock" &
    installing=$!
    targets=$(run_tests "$name" 1 --print-targets "$@")
    # shellcheck disable=SC2086 # a list of words
    [ -z "$targets" ] || build "$name" $targets
    wait "$installing" || fail "an installation failed; its message is among those of the build"
}

verb_test() {
    need_packages "${TEST_PACKAGES[@]}"
    configure_test
    prepare_tests test "$@"
    if [[ " $* " =~ \ --(all|extra)\  && ! $* =~ --(filter|only) ]]; then build test; fi
    # Many tests wait for timers or for the disk.
    run_tests test 4 --jobs $((CORES + 1)) "$@"
}
