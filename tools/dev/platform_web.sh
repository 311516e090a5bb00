# The platform web of the command platforms: WebAssembly, in Node.js and Chromium. Sourced by ./dev.

# Emscripten's folder comes last in PATH, because it also has a linker and a Python. The first build compiles
# Emscripten's system libraries, which takes some minutes.
build_web() {
    from_conda web linux-64 emscripten=4.0.9
    need_wraps
    local -x PATH=$KITS/tools/bin:$PATH:$KITS/web/bin EMCC_CORES=$JOBS
    configure web gcc --cross-file packaging/cross/web.txt -Dbuildtype=release -Ddebug_checks=false -Dprofile=edge \
        -Db_ndebug=true -Dportable_tests=true
    build web
    bindings/web/build.sh "$BUILD/web"
    local wasm=$BUILD/web/bindings/web/grape.wasm
    say "grape.wasm has $(stat -c %s "$wasm") bytes, or $(gzip <"$wasm" | wc -c) with gzip"
}

run_on_web() {
    need_packages chromium-driver
    build_web
    configure_demo
    build test tools/grape/grape
    PATH=$PATH:$KITS/web/bin bindings/web/test.sh "$BUILD/web" "$BUILD/test/tools/grape/grape"
}
