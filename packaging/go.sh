# The Go module, in a folder that the variable GOPROXY can name.

build_go() {
    local module name versions
    module=$(awk '$1 == "module" { print $2 }' bindings/go/go.mod)
    name="$module@v$VERSION"
    versions="$PACKAGES/go/$module/@v"
    mkdir -p "$versions" "$STAGE/go/$name"
    git ls-files -z bindings/go | tar -c --null --files-from=- --transform 's,^bindings/go/,,' |
        tar -x -C "$STAGE/go/$name"
    cp LICENSE NOTICE "$STAGE/go/$name"
    (cd "$STAGE/go" && zip --quiet --recurse-paths --no-dir-entries "$versions/v$VERSION.zip" "$name")
    cp bindings/go/go.mod "$versions/v$VERSION.mod"
    echo "{\"Version\": \"v$VERSION\"}" > "$versions/v$VERSION.info"
    echo "v$VERSION" > "$versions/list"
}

test_go() {
    local -a hooks=()
    add_go_hooks
    cp -r "$PACKAGES/go" "$STAGE/test/proxy"
    cp "$PACKAGES"/debian/libgrape*.deb "$STAGE/test"
    mkdir "$STAGE/test/first"
    block bindings/go/README.md go > "$STAGE/test/first/main.go"
    block bindings/go/README.md text > "$STAGE/test/expected.txt"
    in_debian gcc,libc6-dev,pkg-config "${hooks[@]}" <<'END'
apt-get install --yes ./*.deb
cd first
export GOPROXY=file:///test/proxy,${GOPROXY:-https://proxy.golang.org} GOSUMDB=off
go mod init first
go get github.com/grapedb/grape/bindings/go
go run . | diff ../expected.txt -
END
}
