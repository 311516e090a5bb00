# The Python package, a wheel.

build_python() {
    verb_wheel >&2
    cp "$BUILD"/wheel/*.whl "$PACKAGES/python"
}

test_python() {
    local -a hooks=()
    add_python_hooks
    cp "$PACKAGES"/python/*.whl packaging/server/*.py "$STAGE/test"
    block bindings/python/README.md python > "$STAGE/test/first.py"
    block bindings/python/README.md text > "$STAGE/test/expected.txt"
    in_debian ca-certificates "${hooks[@]}" <<'END'
python3 -m venv venv
venv/bin/pip install --quiet ./*.whl
venv/bin/python first.py | diff expected.txt -
venv/bin/grape count words.grape words | diff <(echo 3) -
venv/bin/python wheel_server.py venv/bin/grape words.grape without-curl
venv/bin/python small_cluster.py venv/bin/grape serve
apt-get install --yes -qq --no-install-recommends libcurl4 >/dev/null
venv/bin/python wheel_server.py venv/bin/grape words.grape with-curl
END
}
