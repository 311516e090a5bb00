# Configures build folders with Meson and builds them with ninja. Sourced by ./dev.

# Lets build/server, where warnings are not errors, share compiled files with the other release builds. The flag
# does not change the code.
export CCACHE_IGNOREOPTIONS=-Werror

# need_wraps [NAME...]: downloads and unpacks the wraps subprojects/grape-NAME.wrap, or all of them.
need_wraps() {
    python3 -B tools/dev/wraps.py "$CACHE/wraps" "$@" || fail "the sources of a library are missing, see above"
}

# configure NAME COMPILER OPTION...: creates build/NAME, or creates it again if COMPILER (gcc or clang)
# or the options have changed.
configure() {
    local name=$1 compiler=$2
    shift 2
    local folder="$BUILD/$name"
    # ccache is named here because Meson looks for it only when CC and CXX are unset.
    local -a environment=("CC=ccache gcc" "CXX=ccache g++")
    [ "$compiler" = clang ] && environment=("CC=ccache clang-14" "CXX=ccache clang++-14")
    local wanted="$compiler $*"
    need_wraps leveldb
    if [ -f "$folder/build.ninja" ] && [ "$(cat "$folder/.dev-options" 2>/dev/null)" = "$wanted" ]; then
        return
    fi
    mkdir -p "$BUILD"
    if [ -e "$folder" ]; then
        say "configuring build/$name again because its options changed"
        rm -rf "$folder"
    else
        say "configuring build/$name"
    fi
    env "${environment[@]}" meson setup "$folder" -Dwerror=true "$@" >"$BUILD/$name.configure.txt" 2>&1 || {
        tail -n 30 "$BUILD/$name.configure.txt" >&2
        fail "meson failed; its full output is in build/$name.configure.txt"
    }
    printf '%s' "$wanted" >"$folder/.dev-options"
}

# build NAME TARGET...: builds the given targets in build/NAME, or all of them if none is given.
build() {
    local name=$1
    shift
    say "building build/$name"
    # Lets checkouts share the files that are not compiled in groups. A group contains absolute paths.
    CCACHE_NOHASHDIR=1 ninja -C "$BUILD/$name" -j "$JOBS" "$@" >&2 ||
        fail "building build/$name failed, see above"
}

# The code as it is shipped.
RELEASE=(-Dbuildtype=release -Ddebug_checks=false -Dtests=false -Dsleef=enabled)
# A server that is shipped contains libraft, because Debian 12 has only an older version.
WITH_CLUSTER=(-Dcluster=enabled -Dforce_fallback_for=raft)

configure_release() {
    configure release gcc "${RELEASE[@]}" -Dbench=true
}
configure_demo() {
    configure demo gcc "${RELEASE[@]}"
}

# An optimised build with debug checks, for the tests. It also compiles the benchmarks, so that changes do
# not break them unnoticed.
configure_test() {
    configure test gcc -Doptimization=1 -Dunity_size=16 -Ddebug=false -Ddebug_checks=true -Dtests=true \
        -Dbench=true -Dpython=true -Dserver=true -Dsleef=enabled -Dcpp_args=-D_GLIBCXX_ASSERTIONS
}
