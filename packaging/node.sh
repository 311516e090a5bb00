# The npm package, with the native code and libgrape.so.

build_node() {
    rm -rf bindings/node/dist
    bindings/node/build.sh "$STAGE/tarball/usr/lib" >&2
    mkdir "$STAGE/node"
    cp -r bindings/node/{dist,package.json,README.md} LICENSE NOTICE LICENSES.txt "$STAGE/node"
    npm pack --silent --pack-destination "$PACKAGES/node" "$STAGE/node" >&2
}

test_node() {
    local -a hooks=()
    add_node_hooks
    cp "$PACKAGES"/node/*.tgz "$STAGE/test"
    block bindings/node/README.md js > "$STAGE/test/first.mjs"
    block bindings/node/README.md text > "$STAGE/test/expected.txt"
    in_debian libstdc++6 "${hooks[@]}" <<'END'
npm install ./*.tgz
node first.mjs | diff expected.txt -
END
}
