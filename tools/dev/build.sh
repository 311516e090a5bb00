# Configures build folders with Meson and builds them with ninja. Sourced by ./dev.

# Lets all checkouts share ccache's files. meson.build keeps the path of the checkout out of the code.
export CCACHE_BASEDIR=$ROOT CCACHE_NOHASHDIR=1

# Warnings are errors only on request, because another compiler may have new ones. ccache keeps separate files for both
# settings, so it cannot hide a warning.
WERROR=-Dwerror=false
[ -z "${GRAPE_WERROR:-}" ] || WERROR=-Dwerror=true

export PATH=$BUILD/build-tools/bin:$PATH

# Installs Meson and ninja. Debian's Meson does not know C++23.
need_meson() {
    local folder=$BUILD/build-tools tool
    cmp -s packaging/build_tools.txt "$folder/installed" && return
    say "installing Meson and ninja into build/build-tools"
    rm -rf "$folder"
    python3 -m venv "$folder/python" >&2 || fail "python3 -m venv failed"
    "$folder/python/bin/pip" install --quiet --disable-pip-version-check --requirement packaging/build_tools.txt >&2 ||
        fail "pip could not install packaging/build_tools.txt"
    mkdir "$folder/bin"
    for tool in meson ninja; do ln -s "../python/bin/$tool" "$folder/bin/$tool"; done
    cp packaging/build_tools.txt "$folder/installed"
    hash -r
}

# need_wraps [NAME...]: downloads and unpacks the wraps subprojects/grape-NAME.wrap, or all of them.
need_wraps() {
    need_meson
    python3 -B tools/dev/wraps.py "$CACHE/wraps" "$@" || fail "the sources of a library are missing, see above"
}

# with_compiler gcc|clang COMMAND...: runs the command with CC and CXX. A system without gcc uses its own compiler.
with_compiler() {
    local c=gcc cpp=g++ cache=""
    if [ "$1" = clang ]; then c=clang-22 cpp=clang++-22; elif ! has g++; then c=cc cpp=c++; fi
    # ccache is named here because Meson looks for it only when CC and CXX are unset.
    if has ccache; then cache="ccache "; fi
    CC=$cache$c CXX=$cache$cpp "${@:2}"
}

# quietly NAME COMMAND...: runs a command that configures build/NAME, and shows its output only if it fails.
quietly() {
    "${@:2}" >"$BUILD/$1.configure.txt" 2>&1 || {
        tail -n 30 "$BUILD/$1.configure.txt" >&2
        fail "meson failed; its full output is in build/$1.configure.txt"
    }
}

# configure NAME COMPILER OPTION...: creates build/NAME, or creates it again if COMPILER (gcc or clang)
# or the options have changed.
configure() {
    local name=$1 compiler=$2
    shift 2
    local folder="$BUILD/$name" wanted="$compiler $WERROR $*"
    need_wraps leveldb snowball utf8proc yyjson raft
    if [ -f "$folder/build.ninja" ] && [ "$(head -n 1 "$folder/.dev-options" 2>/dev/null)" = "$wanted" ]; then
        return
    fi
    mkdir -p "$BUILD"
    if [ -e "$folder" ]; then
        say "configuring build/$name again because its options changed"
        rm -rf "$folder"
    else
        say "configuring build/$name"
    fi
    with_compiler "$compiler" quietly "$name" meson setup "$folder" "$WERROR" "$@"
    echo "$wanted" >"$folder/.dev-options"
}

# extend NAME OPTION...: turns on further parts of build/NAME, and keeps what it has compiled.
extend() {
    local record=$BUILD/$1/.dev-options
    grep -qxF -- "${*:2}" "$record" && return
    say "configuring further parts of build/$1"
    quietly "$1" meson configure "$BUILD/$1" "${@:2}"
    quietly "$1" ninja -C "$BUILD/$1" build.ninja
    echo "${*:2}" >>"$record"
}

# build NAME TARGET...: builds the given targets in build/NAME, or all of them if none is given.
build() {
    local name=$1
    shift
    say "building build/$name"
    ninja -C "$BUILD/$name" -j "$JOBS" "$@" >&2 || fail "building build/$name failed, see above"
}

# The code as it is shipped.
RELEASE=(-Dbuildtype=release -Ddebug_checks=false -Dtests=false -Dsleef=enabled)
has_apt || RELEASE+=(-Dsleef=auto)
# Packages must also run where the system's libstdc++ is older than the compiler.
PACKAGED=("${RELEASE[@]}" "-Dcpp_link_args=-static-libstdc++ -Wl,--exclude-libs,libstdc++.a")
# The server contains libraft, because many systems have only an older version.
WITH_CLUSTER=(-Dcluster=enabled -Dforce_fallback_for=raft)

configure_release() {
    configure release gcc "${RELEASE[@]}" -Dbench=true
}

# The library of the demo and the tests. It has debug checks, and only its inner loops are fully optimised.
configure_demo() {
    configure test gcc -Doptimization=g -Ddebug=false -Ddebug_checks=true -Dstrict_files=enabled -Dtests=false \
        "${WITH_CLUSTER[@]}" -Dcpp_args=-D_GLIBCXX_ASSERTIONS
}

configure_test() {
    configure_demo
    extend test -Dtests=true -Dpython=true -Dserver=true
}
