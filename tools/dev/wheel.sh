# Builds the Python package for distribution. Sourced by ./dev.

WHEEL_TOOLS=$BUILD/wheel-tools

need_wheel_tools() {
    need_packages "${BUILD_PACKAGES[@]}" python3-venv python3-dev
    [ -x "$WHEEL_TOOLS/bin/pip" ] || python3 -m venv "$WHEEL_TOOLS" || fail "python3 -m venv failed"
    "$WHEEL_TOOLS/bin/pip" install --quiet --disable-pip-version-check --requirement tools/dev/wheel.txt ||
        fail "pip could not install tools/dev/wheel.txt"
}

# The wheel serves the version of CPython that builds it, and all later ones.
verb_wheel() {
    need_wheel_tools
    need_packages "${SERVER_PACKAGES[@]}"
    need_wraps leveldb snowball utf8proc yyjson raft
    local tools=$WHEEL_TOOLS out="$BUILD/wheel" built
    rm -rf "$out"
    say "compiling the wheel, which takes some minutes"
    local -a options=("$WERROR" "${PACKAGED[@]}" "${WITH_CLUSTER[@]}" -Dpython_server=static -Dsqlite=enabled)
    PATH="$tools/bin:$PATH" with_compiler gcc \
        "$tools/bin/pip" wheel --quiet --disable-pip-version-check --no-deps --no-build-isolation \
        --wheel-dir "$out/unstripped" --config-settings=build-dir="$BUILD/wheel-objects" \
        "${options[@]/#/--config-settings=setup-args=}" \
        --config-settings=compile-args="-j$JOBS" . >&2 || fail "building the wheel failed, see above"
    built=$(echo "$out"/unstripped/*.whl)
    # Copies SLEEF into the wheel, strips the binaries, and replaces the platform in the name by the oldest glibc that
    # they support.
    PATH="$tools/bin:$PATH" "$tools/bin/auditwheel" repair --strip --wheel-dir "$out" "$built" ||
        fail "auditwheel failed"
    rm -r "$out/unstripped"
    if "$tools/bin/python" -m zipfile --list "$out"/*.whl | grep '^grapedb.libs/lib' | grep -v libsleef >&2; then
        fail "NOTICE does not cover these libraries in the wheel; link them in packaging/server/meson.build"
    fi
    ls -l "$out"
}
