# The command platforms, which builds Grape for other systems and tests it there as far as possible. Sourced by ./dev.
#
# Each platform has a cross file in packaging/cross/, a build folder build/NAME, and a function run_on_NAME.
# docs/platforms.md says what these show.

PLATFORMS=(glibc-x64 glibc-arm64 musl-x64 musl-arm64 armhf windows macos edge web)
KITS=$BUILD/platforms # toolchains, and parts of the other systems
EDGE_BYTES_MAX=4000000

need_platform_tools() {
    need_packages "${BUILD_PACKAGES[@]}"
    [ -x "$KITS/tools/bin/pip" ] || python3 -m venv "$KITS/tools" || fail "python3 -m venv failed"
    "$KITS/tools/bin/pip" install --quiet --disable-pip-version-check --requirement tools/dev/platforms.txt ||
        fail "pip could not install tools/dev/platforms.txt"
    ln -sf "$KITS"/tools/lib/python3*/site-packages/ziglang/zig "$KITS/tools/bin/zig"
    export ZIG_GLOBAL_CACHE_DIR=$CACHE/zig ZIG_LOCAL_CACHE_DIR=$CACHE/zig
}

# from_conda FOLDER PLATFORM PACKAGE...: installs packages of conda-forge in $KITS/FOLDER.
from_conda() {
    [ -f "$KITS/$1/complete" ] && return
    command -v micromamba >/dev/null || fail "micromamba is needed to install ${*:3} from conda-forge"
    rm -rf "${KITS:?}/$1"
    CONDA_OVERRIDE_WIN=10 CONDA_OVERRIDE_GLIBC=2.28 micromamba create --quiet --yes --prefix "$KITS/$1" \
        --platform "$2" --channel conda-forge "${@:3}" >&2 || fail "micromamba could not install ${*:3}"
    touch "$KITS/$1/complete"
}

# from_debian FOLDER ARCHITECTURE PACKAGE...: unpacks Debian packages in $KITS/FOLDER, without installing them.
from_debian() {
    local folder=$KITS/$1 architecture=$2 package
    shift 2
    [ -f "$folder/complete" ] && return
    if ! { dpkg --print-architecture && dpkg --print-foreign-architectures; } | grep -qx "$architecture"; then
        as_root dpkg --add-architecture "$architecture"
        as_root apt-get update -qq
    fi
    mkdir -p "$folder"
    (cd "$folder" && apt-get download -qq -o APT::Sandbox::User="$(id -un)" "${@/%/:$architecture}") ||
        fail "apt-get could not download $*"
    for package in "$folder"/*.deb; do dpkg-deb --extract "$package" "$folder"; done
    touch "$folder/complete"
}

# need_sleef ARCHITECTURE: fills $KITS/sleef-ARCHITECTURE/flat. Debian's SLEEF needs so little of the C library
# that it also works with glibc 2.28 and musl.
need_sleef() {
    local folder=$KITS/sleef-$1
    from_debian "sleef-$1" "$1" libsleef3 libsleef-dev
    [ -f "$folder/flat/sleef.pc" ] && return
    mkdir -p "$folder/flat"
    cp "$folder"/usr/include/*/sleef.h "$folder"/usr/lib/*/libsleef.so.3 "$folder/flat"
    ln -sf libsleef.so.3 "$folder/flat/libsleef.so"
    "$KITS/tools/bin/patchelf" --remove-needed ld-linux-aarch64.so.1 "$folder/flat/libsleef.so.3"
    sed -E "s|^(libdir\|includedir)=.*|\1=$folder/flat|" "$folder"/usr/lib/*/pkgconfig/sleef.pc >"$folder/flat/sleef.pc"
}

# cross_build NAME PROPERTIES OPTION...: builds the library, the command and the runner of the conformance cases.
# PROPERTIES are lines for the cross file, with the paths of this machine.
cross_build() {
    local name=$1 properties=$2
    shift 2
    local -a files=(--cross-file "packaging/cross/$name.txt" --cross-file "$KITS/$name.txt")
    grep -q '^target = ' "packaging/cross/$name.txt" && files+=(--cross-file packaging/cross/zig.txt)
    [[ $properties == *pkg_config_libdir* ]] || properties+=$'\n'"pkg_config_libdir = '$KITS/nothing'"
    printf '[properties]\n%s\n' "$properties" >"$KITS/$name.new"
    cmp -s "$KITS/$name.new" "$KITS/$name.txt" || cp "$KITS/$name.new" "$KITS/$name.txt"
    need_wraps
    PATH=$KITS/tools/bin:$PATH configure "$name" gcc "${files[@]}" -Dbuildtype=release -Ddebug_checks=false \
        -Db_ndebug=true -Dtests=false -Dportable_tests=true "$@"
    PATH=$KITS/tools/bin:$PATH build "$name"
}

# test_through NAME WRAPPER [SUFFIX]: runs the portable tests. WRAPPER is the command that starts a program of the
# platform, and SUFFIX ends the names of programs.
test_through() {
    local folder=$BUILD/$1 wrapper=$2 suffix=${3:-}
    GRAPE_TEST_WRAPPER=$wrapper python3 -B tests/conformance/run.py capi/include/grape/grape.h \
        "$folder/tests/portable/conformance_c$suffix" tests/conformance/*.json | grep -v '^not called: '
    printf '#!/bin/sh\nexec %s "%s" "$@"\n' "$wrapper" "$folder/tools/grape/grape$suffix" >"$folder/grape"
    chmod +x "$folder/grape"
    configure_demo
    build test tools/grape/grape
    need_python tests/requirements.txt
    GRAPE_NATIVE=$BUILD/test/tools/grape/grape GRAPE_PROGRAM=$folder/grape "$BUILD/python/bin/pytest" \
        tests/integration/cli/{exchange,portable}_test.py
}

# make_wheel NAME TAG [LIBRARY...]: packs the Python package of build/NAME, with further libraries, into build/wheels.
make_wheel() {
    PATH=$KITS/tools/bin:$PATH "$KITS/tools/bin/python" -B tools/dev/make_wheel.py "$BUILD/$1" "$BUILD/wheels" "${@:2}"
}

# test_wheel NAME TAG PYTHON...: runs the first program of the Python package's page with the wheel. Under Wine, Python
# cannot start if its output goes to a file.
test_wheel() {
    local folder=$BUILD/$1/first tag=$2
    shift 2
    # shellcheck source=packaging/chroot.sh
    source packaging/chroot.sh
    rm -rf "$folder"
    "$KITS/tools/bin/pip" install --quiet --disable-pip-version-check --target "$folder" --platform "$tag" \
        --platform "${tag/_2_28_/_2_17_}" --python-version 3.14 --only-binary :all: "$BUILD"/wheels/*-"$tag".whl
    block bindings/python/README.md python >"$folder/first.py"
    (cd "$folder" && "$@" first.py </dev/null 2>&1 | tr -d '\r') | diff <(block bindings/python/README.md text) - ||
        fail "the wheel for $tag does not work"
    say "the wheel for $tag works"
}

# test_musl_wheel NAME TAG LOADER...: Debian and conda-forge have no Python for musl. So this runs the wheel's command,
# and checks that its extension lacks only the functions of Python.
test_musl_wheel() {
    local folder=$BUILD/$1/first tag=$2 lacking
    shift 2
    rm -rf "$folder"
    python3 -m zipfile --extract "$BUILD"/wheels/*-"$tag".whl "$folder"
    "$@" "$folder/grapedb/grape" --version
    lacking=$("$@" --list "$folder/grapedb/_native.abi3.so" 2>&1 >/dev/null) || true
    if [[ $lacking != *PyModule_* ]] || grep -Ev ': _?Py\w+: symbol not found' <<<"$lacking"; then
        fail "the extension in the wheel for $tag does not load"
    fi
}

# linux_build NAME ARCHITECTURE TAG: builds with zig, and packs a wheel. The headers of Python's stable ABI are the
# same on all 64-bit Linux systems.
linux_build() {
    local sleef=$KITS/sleef-$2/flat
    from_conda python linux-64 python=3.14
    need_sleef "$2"
    cross_build "$1" "pkg_config_libdir = '$sleef'"$'\n'"python_include = '$KITS/python/include/python3.14'" \
        -Dsleef=enabled -Dpython=true
    make_wheel "$1" "$3" "$sleef/libsleef.so.3"
}

run_on_glibc-x64() {
    local glibc=$KITS/glibc-x64/x86_64-conda-linux-gnu/sysroot/lib64 loader
    from_conda glibc-x64 linux-64 sysroot_linux-64=2.28 python=3.14
    loader="$glibc/ld-linux-x86-64.so.2 --inhibit-cache --library-path $glibc"
    linux_build glibc-x64 amd64 manylinux_2_28_x86_64
    test_through glibc-x64 "$loader:$KITS/sleef-amd64/flat"
    # shellcheck disable=SC2086 # the loader has arguments
    test_wheel glibc-x64 manylinux_2_28_x86_64 $loader:"$KITS/glibc-x64/lib" "$KITS/glibc-x64/bin/python3.14"
}

run_on_glibc-arm64() {
    local -a qemu=(qemu-aarch64-static -L "$KITS/glibc-arm64/aarch64-conda-linux-gnu/sysroot")
    need_packages qemu-user-static
    from_conda glibc-arm64 linux-64 sysroot_linux-aarch64=2.28
    from_conda arm64-python linux-aarch64 python=3.14
    linux_build glibc-arm64 arm64 manylinux_2_28_aarch64
    test_through glibc-arm64 "${qemu[*]} -E LD_LIBRARY_PATH=$KITS/sleef-arm64/flat"
    test_wheel glibc-arm64 manylinux_2_28_aarch64 "${qemu[@]}" -E LD_LIBRARY_PATH="$KITS/arm64-python/lib" \
        "$KITS/arm64-python/bin/python3.14"
}

run_on_musl-x64() {
    local loader=$KITS/musl-x64/lib/x86_64-linux-musl/libc.so
    from_debian musl-x64 amd64 musl
    linux_build musl-x64 amd64 musllinux_1_2_x86_64
    test_through musl-x64 "$loader --library-path $KITS/sleef-amd64/flat"
    test_musl_wheel musl-x64 musllinux_1_2_x86_64 "$loader"
}

# Of what can run here, this is nearest to Android and iOS: ARM, LLVM's C++ library, and no glibc.
run_on_musl-arm64() {
    local loader=$KITS/musl-arm64/lib/aarch64-linux-musl/libc.so
    need_packages qemu-user-static
    from_debian musl-arm64 arm64 musl
    linux_build musl-arm64 arm64 musllinux_1_2_aarch64
    test_through musl-arm64 "qemu-aarch64-static $loader --library-path $KITS/sleef-arm64/flat"
    test_musl_wheel musl-arm64 musllinux_1_2_aarch64 qemu-aarch64-static "$loader"
}

run_on_armhf() {
    need_cross armhf
    configure armhf-portable gcc --cross-file packaging/cross/armhf.txt "${RELEASE[@]}" -Dportable_tests=true \
        -Dprofile=edge
    build armhf-portable
    test_through armhf-portable qemu-arm-static
}

# The tests use the strict file mode, and the wheel is then linked without it.
run_on_windows() {
    local python=$KITS/windows-python
    need_packages g++-mingw-w64-x86-64-posix wine wine64
    from_conda windows-python win-64 python=3.14
    cross_build windows "python_include = '$python/include'"$'\n'"python_library = '$python/python3.dll'" -Dpython=true
    export WINEPREFIX=$KITS/wine WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml=' LC_ALL=C.UTF-8
    [ -d "$WINEPREFIX" ] || wine wineboot --init
    # Keeps Wine running between programs, which would otherwise take a second each to start.
    wineserver --persistent=60 || true
    wine cmd /c exit </dev/null >/dev/null 2>&1
    set_strict_files windows enabled
    cp "$BUILD/windows/capi/grape.dll" "$python/Library/bin/libcrypto-3-x64.dll" "$BUILD/windows/tools/grape"
    cp "$BUILD/windows/capi/grape.dll" "$python/Library/bin/libcrypto-3-x64.dll" "$BUILD/windows/tests/portable"
    GRAPE_LACKS_SLEEF=1 test_through windows "env GRAPE_STRICT_FILES=1 wine" .exe
    set_strict_files windows auto
    make_wheel windows win_amd64
    test_wheel windows win_amd64 wine "$python/python.exe"
}

set_strict_files() {
    meson configure "$BUILD/$1" -Dstrict_files="$2" >/dev/null
    PATH=$KITS/tools/bin:$PATH build "$1"
}

run_on_macos() {
    cross_build macos "" -Doptimization=1 # nothing runs it
    say "linked for macOS, but not run: $(cd "$BUILD/macos" && echo capi/*.dylib tools/grape/grape)"
}

run_on_edge() {
    local bytes
    from_conda mold linux-64 mold=2.40.4
    PATH=$KITS/mold/bin:$PATH
    configure edge gcc "${RELEASE[@]}" -Dprofile=edge -Dportable_tests=true -Dcommand=disabled
    build edge
    python3 -B tests/conformance/run.py capi/include/grape/grape.h "$BUILD/edge/tests/portable/conformance_c" \
        tests/conformance/*.json | grep -v '^not called: '
    strip -o "$BUILD/edge/libgrape.stripped" "$BUILD/edge/capi/libgrape.so"
    bytes=$(stat -c %s "$BUILD/edge/libgrape.stripped")
    say "the library of the profile edge has $bytes bytes"
    [ "$bytes" -le $EDGE_BYTES_MAX ] || fail "that is more than $EDGE_BYTES_MAX"
}

verb_platforms() {
    local name
    local -a failed=()
    [ $# -gt 0 ] || set -- "${PLATFORMS[@]}"
    for name in "$@"; do
        [[ " ${PLATFORMS[*]} " == *" $name "* ]] || fail "unknown platform '$name'; there are ${PLATFORMS[*]}"
    done
    need_platform_tools
    for name in "$@"; do
        say "platform $name"
        # In the background, because `set -e` has no effect within a condition.
        "run_on_$name" &
        wait $! || failed+=("$name")
    done
    [ ${#failed[@]} -eq 0 ] || fail "failed: ${failed[*]}"
    say "passed: $*"
}
