# The Rust crates grapedb and grapedb-sys.

build_rust() {
    (cd bindings/rust && cargo package --workspace --no-verify --allow-dirty --target-dir "$STAGE/rust") >&2
    mv "$STAGE"/rust/package/*.crate "$PACKAGES/rust"
}

# Debian 12 has no Rust 1.85, so the test uses the toolchain of this system.
test_rust() {
    local toolchain
    toolchain=$(rustc --print sysroot)
    cp "$PACKAGES"/rust/*.crate "$PACKAGES"/debian/libgrape*.deb "$STAGE/test"
    mkdir -p "$STAGE/test/first/src"
    block bindings/rust/README.md rust > "$STAGE/test/first/src/main.rs"
    block bindings/rust/README.md text > "$STAGE/test/expected.txt"
    cat > "$STAGE/test/first/Cargo.toml" <<END
[package]
name = "first"
edition = "2024"
$(block bindings/rust/README.md toml | sed "s,CLONE/bindings/rust/grapedb,../grapedb-$VERSION,")
[patch.crates-io]
grapedb-sys = { path = "../grapedb-sys-$VERSION" }
END
    in_debian gcc,libc6-dev,pkg-config "copy-in $toolchain/bin $toolchain/lib /usr/local" <<'END'
apt-get install --yes ./*.deb
for crate in *.crate; do tar -xf "$crate"; done
cd first
cargo run --quiet | diff ../expected.txt -
END
}
