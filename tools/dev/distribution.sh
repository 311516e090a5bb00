# Builds the packages for distribution, and tests each one in a new Debian system. Sourced by ./dev.
# packaging/README.md describes them. packaging/NAME.sh defines build_NAME, which writes a package to
# $PACKAGES/NAME, and test_NAME.

ALL_PACKAGES=(tarball debian python node java rust go source)
# The tests of the package `source`. They can also be chosen by their own names.
INSTALLATIONS=(pip pip-server cargo npm maven go-get cmake meson)
# The packages that must be built for a name. Some copy the library of the tarball, or are tested with the Debian packages.
declare -A PACKAGE_PARTS=([tarball]=tarball [debian]=debian [python]=python [node]="tarball node" [java]="tarball java"
    [rust]="debian rust" [go]="debian go" [pip]=source [cargo]="source rust" [npm]=source [maven]=source
    [pip-server]=source [go-get]="source go" [cmake]=source [meson]=source)
# Programs that ./dev does not install, because Debian 12 has older versions, or its users have their own.
declare -A PACKAGE_TOOLS=([node]=npm [npm]=npm [java]=mvn [maven]=mvn [rust]=cargo [cargo]=cargo [go]=go [go-get]=go)

verb_packages() {
    local name parts=" "
    local -a names=() installations=()
    [ $# -gt 0 ] || set -- "${ALL_PACKAGES[@]}"
    for name in "$@"; do
        if [ "$name" = source ]; then names+=("${INSTALLATIONS[@]}"); else names+=("$name"); fi
    done
    for name in "${names[@]}"; do
        [ -n "${PACKAGE_PARTS[$name]:-}" ] || fail "no package '$name'; choose from: ${ALL_PACKAGES[*]} ${INSTALLATIONS[*]}"
        [ -z "${PACKAGE_TOOLS[$name]:-}" ] || command -v "${PACKAGE_TOOLS[$name]}" >/dev/null ||
            fail "the package '$name' needs the program ${PACKAGE_TOOLS[$name]}"
        parts+="${PACKAGE_PARTS[$name]} "
    done
    need_packages git mmdebstrap uidmap xz-utils zip
    PACKAGES="$BUILD/packages"
    STAGE="$BUILD/package-stage" # temporary files
    VERSION=$(awk -F"'" '/^  version:/ { print $2; exit }' meson.build)
    source packaging/chroot.sh
    source packaging/toolchains.sh
    for name in "${ALL_PACKAGES[@]}"; do source "packaging/$name.sh"; done

    rm -rf "$STAGE"
    if [[ $parts =~ tarball|debian ]]; then
        need_packages "${SERVER_PACKAGES[@]}" debhelper dpkg-dev lintian patchelf
        configure package-objects gcc "${PACKAGED[@]}" --prefix=/usr
    fi
    for name in "${ALL_PACKAGES[@]}"; do
        [[ $parts == *" $name "* ]] || continue
        say "building the package $name"
        rm -rf "${PACKAGES:?}/$name"
        mkdir -p "$PACKAGES/$name"
        "build_$name"
    done
    for name in "${names[@]}"; do
        if [[ " ${INSTALLATIONS[*]} " == *" $name "* ]]; then installations+=("$name"); else run_package_test "$name"; fi
    done
    [ ${#installations[@]} -eq 0 ] || run_package_test installations "${installations[@]}"
    rm -rf "$STAGE"
    say "all tests passed; the packages are in ${PACKAGES#"$ROOT"/}:"
    find "$PACKAGES" -type f -size +0 -printf '%10s  %P\n' | sort -k 2
}

run_package_test() {
    say "testing $* in a new Debian system"
    rm -rf "$STAGE/test"
    mkdir -p "$STAGE/test"
    "test_$1" "${@:2}"
}

# install_release FOLDER LIBDIR OPTION...: installs the release build in FOLDER/usr.
install_release() {
    local folder=$1 libdir=$2
    shift 2
    meson configure "$BUILD/package-objects" --libdir="$libdir" "$@"
    build package-objects
    meson install -C "$BUILD/package-objects" --no-rebuild --quiet --destdir "$folder"
}
