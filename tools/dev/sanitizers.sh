# The commands asan, tsan, ubsan, asan+ubsan, sanitize-library and fuzz, which build with clang. Sourced by ./dev.

# A program stops at the first error with a nonzero exit code, so that the test runner reports a failure.
SANITIZER_ENVIRONMENT=(
    "ASAN_OPTIONS=detect_stack_use_after_return=1:strict_string_checks=1:check_initialization_order=1"
    "UBSAN_OPTIONS=print_stacktrace=1:halt_on_error=1"
    # Some tests open a database in a forked child, which starts threads there.
    "TSAN_OPTIONS=halt_on_error=1:second_deadlock_stack=1:die_after_fork=0")

configure_sanitizer() {
    local -a common=(-Doptimization=1 -Ddebug=false -Db_lundef=false -Ddebug_checks=true
        -Dtests=true -Dserver=true "${WITH_CLUSTER[@]}")
    # Reports only need line numbers. Full debug information would take a quarter of the build time.
    local lines=-gline-tables-only hardened=-D_GLIBCXX_ASSERTIONS
    case "$1" in
        asan) configure asan clang "${common[@]}" -Db_sanitize=address "-Dcpp_args=$lines $hardened" ;;
        # One build for both, because building takes as long as testing.
        asan+ubsan) configure asan+ubsan clang "${common[@]}" -Db_sanitize=address,undefined \
            "-Dcpp_args=$lines $hardened" ;;
        ubsan) configure ubsan clang "${common[@]}" -Db_sanitize=undefined \
            "-Dcpp_args=$lines $hardened" ;;
        tsan) configure tsan clang "${common[@]}" -Db_sanitize=thread "-Dcpp_args=$lines" ;;
    esac
}

# test_with_sanitizer NAME [--build-only] OPTION...: builds and runs the tests in build/NAME.
test_with_sanitizer() {
    local name=$1 build_only=false
    shift
    if [ "${1:-}" = --build-only ]; then
        build_only=true
        shift
    fi
    prepare_tests "$name" --sanitizer "$@"
    if $build_only; then return; fi
    export "${SANITIZER_ENVIRONMENT[@]}"
    run_tests "$name" 20 --sanitizer "$@"
}

verb_sanitizer() {
    need_packages "${SANITIZER_PACKAGES[@]}"
    configure_sanitizer "$1"
    test_with_sanitizer "$@"
}

# The library's short tests, for CI. Without optimisation, sanitizers compile in 40 % of the time.
verb_sanitize-library() {
    need_packages "${SANITIZER_PACKAGES[@]}"
    configure sanitize-library clang -Doptimization=0 -Ddebug=false -Db_lundef=false -Ddebug_checks=true -Dtests=true \
        -Dcommand=disabled -Db_sanitize=address,undefined "-Dcpp_args=-gline-tables-only -D_GLIBCXX_ASSERTIONS"
    test_with_sanitizer sanitize-library "$@" --quick
}

configure_fuzz() {
    configure fuzz clang -Doptimization=1 -Ddebug=false -Db_lundef=false \
        -Db_sanitize=address,undefined -Ddebug_checks=true -Dtests=false -Dfuzz=true -Dserver=true \
        "${WITH_CLUSTER[@]}" "-Dcpp_args=-gline-tables-only -fsanitize=fuzzer-no-link"
}

# verb_fuzz [TARGET] [SECONDS]: runs one fuzz target, or all of them, for SECONDS each.
verb_fuzz() {
    local wanted="" seconds=30 argument target ran=0
    for argument in "$@"; do
        if [[ $argument =~ ^[0-9]+$ ]]; then seconds=$argument; else wanted=$argument; fi
    done
    need_packages "${SANITIZER_PACKAGES[@]}"
    configure_fuzz
    export "${SANITIZER_ENVIRONMENT[@]}"
    for target in fuzz/fuzz_*.cc; do
        target=$(basename "$target" .cc)
        [ -z "$wanted" ] || [ "$wanted" = "$target" ] || [ "$wanted" = "${target#fuzz_}" ] || continue
        build fuzz "fuzz/$target"
        fuzz_one "$target" "$seconds"
        ran=$((ran + 1))
    done
    [ "$ran" -gt 0 ] || fail "no fuzz target ${wanted:+named $wanted }in fuzz/"
}

# fuzz_one TARGET SECONDS: runs one fuzz target. New inputs are kept in build/fuzz/found and used by the
# next run; copy valuable ones to fuzz/corpus by hand. Inputs that fail are written to
# build/fuzz/failing.
fuzz_one() {
    local target=$1 seconds=$2
    local found="$BUILD/fuzz/found/$target" failing="$BUILD/fuzz/failing/$target"
    local corpus="fuzz/corpus/${target#fuzz_}"
    mkdir -p "$found" "$failing"
    [ -d "$corpus" ] || corpus=""
    say "running $target for $seconds s"
    "$BUILD/fuzz/fuzz/$target" -max_total_time="$seconds" -verbosity=0 -print_final_stats=1 \
        -artifact_prefix="$failing/" "$found" ${corpus:+"$corpus"} ||
        fail "$target found an input that fails; it is in ${failing#"$ROOT"/}/"
}
