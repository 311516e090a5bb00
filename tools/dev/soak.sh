# The command `./dev soak`. Sourced by ./dev.

# verb_soak [--fuzz] OPTION...: runs the soak test with the options. It includes fuzzing if the fuzz
# targets were built before, or with --fuzz.
verb_soak() {
    local -a options=() targets=()
    local argument source
    for argument in "$@"; do
        [ "$argument" = --fuzz ] || options+=("$argument")
    done
    need_packages "${TEST_PACKAGES[@]}"
    configure_test
    build test tests/soak/soak
    if [ ${#options[@]} -ne $# ] || [ -d "$BUILD/fuzz/fuzz" ]; then
        for source in fuzz/fuzz_*.cc; do targets+=("${source%.cc}"); done
        need_packages "${SANITIZER_PACKAGES[@]}"
        configure_fuzz
        build fuzz "${targets[@]}"
        export "${SANITIZER_ENVIRONMENT[@]}"
        options+=(--fuzzers "$BUILD/fuzz")
    fi
    "$BUILD/test/tests/soak/soak" "${options[@]}"
}
