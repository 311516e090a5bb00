# The Rust crates grapedb and grapedb-sys.

# grapedb-sys gets the sources of the library, and the archives of the wraps that it needs.
build_rust() {
    local crates=$STAGE/rust/bindings/rust
    need_packages "${BUILD_PACKAGES[@]}"
    need_wraps
    mkdir -p "$STAGE/rust"
    git ls-files -z bindings/rust | tar -c --dereference --hard-dereference --null --files-from=- | tar -x -C "$STAGE/rust"
    python3 install.py --until copy --work "$STAGE/rust"
    rm "$STAGE"/rust/grape-source/subprojects/packagecache/{cli11,json-c,zlib}_*
    mv "$STAGE/rust/grape-source" "$crates/grapedb-sys/source"
    # Cargo would leave out the files that a repository around this folder ignores.
    git init --quiet "$crates"
    (cd "$crates" && cargo package --workspace --no-verify --allow-dirty --target-dir "$STAGE/rust") >&2
    mv "$STAGE"/rust/package/*.crate "$PACKAGES/rust"
}

# With the Debian packages, which pkg-config finds.
test_rust() {
    local -a hooks=()
    add_rust_hooks
    cp "$PACKAGES"/rust/*.crate "$PACKAGES"/debian/libgrape*.deb "$STAGE/test"
    mkdir -p "$STAGE/test/first/src"
    block bindings/rust/README.md rust > "$STAGE/test/first/src/main.rs"
    block bindings/rust/README.md text > "$STAGE/test/expected.txt"
    cat > "$STAGE/test/first/Cargo.toml" <<END
[package]
name = "first"
edition = "2024"
[dependencies]
grapedb = { path = "../grapedb-$VERSION" }
serde_json = "1"
[patch.crates-io]
grapedb-sys = { path = "../grapedb-sys-$VERSION" }
END
    in_debian gcc,libc6-dev,pkg-config "${hooks[@]}" <<'END'
apt-get install --yes ./*.deb
for crate in *.crate; do tar -xf "$crate"; done
cd first
cargo run --quiet | diff ../expected.txt -
END
}
