# The command cross, which builds Grape for ARM and runs the tests in an emulator. Sourced by ./dev.
#
# QEMU starts each program, because Linux itself may not run programs for other CPUs.

# The libraries that Grape and its tests link. They are installed next to those of this machine.
CROSS_LIBRARIES=(libsnappy-dev liblz4-dev libxxhash-dev libutf8proc-dev libstemmer-dev libflatbuffers-dev
    libsleef-dev zlib1g-dev libgtest-dev libjson-c-dev)

# need_cross arm64|armhf [PACKAGE...]: installs the compiler, the emulator and the libraries.
need_cross() {
    local compiler=g++-arm-linux-gnueabihf
    [ "$1" = arm64 ] && compiler=g++-aarch64-linux-gnu
    dpkg --print-foreign-architectures | grep -qx "$1" || as_root dpkg --add-architecture "$1"
    need_packages "${BUILD_PACKAGES[@]}" "$compiler" qemu-user-static "${CROSS_LIBRARIES[@]/%/:$1}" "${@:2}"
}

verb_cross() {
    local architecture=${1:-} emulator profile
    case "$architecture" in
        arm64) emulator=qemu-aarch64-static profile=full ;;
        # Small devices often have this CPU, so the tests use the library for small devices.
        armhf) emulator=qemu-arm-static profile=edge ;;
        *) fail "usage: ./dev cross arm64|armhf [OPTION...]" ;;
    esac
    shift
    need_cross "$architecture" python3-venv
    configure "$architecture" gcc --cross-file "packaging/cross/$architecture.txt" \
        -Dprofile="$profile" -Doptimization=2 -Ddebug=false -Ddebug_checks=true -Dtests=true \
        -Dsleef=enabled -Dcpp_args=-D_GLIBCXX_ASSERTIONS
    prepare_tests "$architecture" --emulator "$emulator" "$@"
    # A test exchanges databases with this program.
    configure_demo
    build test tools/grape/grape
    GRAPE_NATIVE="$BUILD/test/tools/grape/grape" run_tests "$architecture" 40 --emulator "$emulator" "$@"
}
