# Builds the packages for distribution, and tests each one in a new Debian system. Sourced by ./dev.
# packaging/README.md describes them. packaging/NAME.sh defines build_NAME, which writes a package to
# $PACKAGES/NAME, and test_NAME.

ALL_PACKAGES=(tarball debian python node java rust go)
# Programs that ./dev does not install, because Debian 12 has older versions, or its users have their own.
declare -A PACKAGE_TOOLS=([node]=npm [java]=mvn [rust]=cargo [go]=go)

verb_packages() {
    local name
    [ $# -gt 0 ] || set -- "${ALL_PACKAGES[@]}"
    for name in "$@"; do
        [[ " ${ALL_PACKAGES[*]} " == *" $name "* ]] || fail "no package '$name'; choose from: ${ALL_PACKAGES[*]}"
        [ -z "${PACKAGE_TOOLS[$name]:-}" ] || command -v "${PACKAGE_TOOLS[$name]}" >/dev/null ||
            fail "the package '$name' needs the program ${PACKAGE_TOOLS[$name]}"
    done
    need_packages "${SERVER_PACKAGES[@]}" debhelper dpkg-dev lintian mmdebstrap patchelf uidmap xz-utils zip
    PACKAGES="$BUILD/packages"
    STAGE="$BUILD/package-stage" # temporary files
    VERSION=$(awk -F"'" '/^  version:/ { print $2; exit }' meson.build)
    source packaging/chroot.sh
    for name in "${ALL_PACKAGES[@]}"; do source "packaging/$name.sh"; done

    rm -rf "$STAGE"
    configure package-objects gcc "${RELEASE[@]}" --prefix=/usr
    # Other packages copy the library of the tarball, or are tested with the Debian packages.
    for name in tarball debian $(printf '%s\n' "$@" | grep -vx -e tarball -e debian); do
        say "building the package $name"
        rm -rf "${PACKAGES:?}/$name"
        mkdir -p "$PACKAGES/$name"
        "build_$name"
    done
    for name in "$@"; do
        say "testing the package $name in a new Debian system"
        rm -rf "$STAGE/test"
        mkdir -p "$STAGE/test"
        "test_$name"
    done
    rm -rf "$STAGE"
    say "all tests passed; the packages are in ${PACKAGES#"$ROOT"/}:"
    find "$PACKAGES" -type f -size +0 -printf '%10s  %P\n' | sort -k 2
}

# install_release FOLDER LIBDIR OPTION...: installs the release build in FOLDER/usr.
install_release() {
    local folder=$1 libdir=$2
    shift 2
    meson configure "$BUILD/package-objects" --libdir="$libdir" "$@"
    build package-objects
    meson install -C "$BUILD/package-objects" --no-rebuild --quiet --destdir "$folder"
}
