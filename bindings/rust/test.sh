#!/usr/bin/env bash
# Checks and tests the Rust crates, and runs the examples in README.md.
#
# usage: test.sh LIBRARY_FOLDER    the folder that contains libgrape.so
source "$(dirname "${BASH_SOURCE[0]}")/../checks.sh"
cd "$root/bindings/rust"
need cargo 1.100
download cargo fetch --locked --quiet
export GRAPE_LIB_DIR=$libraries LD_LIBRARY_PATH=$libraries${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}
export CARGO_TARGET_DIR=${CARGO_TARGET_DIR:-$root/build/rust}
# Without debug information and incremental builds, the crates compile faster from an empty cache.
export CARGO_PROFILE_DEV_DEBUG=false CARGO_INCREMENTAL=0
export RUSTDOCFLAGS="-D warnings"

# readme: compiles the first program of README.md with the other examples at its end, and compares the output.
readme() {
    mkdir -p "$work/readme/src"
    awk -v program="$work/readme/src/main.rs" '
        BEGIN { print "#![allow(dead_code)]" > program }
        /^```rust/ { count++; kind = "rust"; if (count > 1) print "{" > program; next }
        /^```text/ { kind = "text"; next }
        /^```/ { if (kind == "rust" && count > 1) print "}" > program; kind = ""; next }
        kind == "text"
        count == 1 && ($0 == "    Ok(())" || $0 == "}") { next } # the end of main()
        kind == "rust" { print > program }
        END { print "Ok(())\n}" > program }' README.md > "$work/expected.txt"
    cat > "$work/readme/Cargo.toml" <<END
[package]
name = "readme"
edition = "2024"
[dependencies]
futures-util = { version = "0.3", default-features = false }
grapedb = { path = "$PWD/grapedb", features = ["stream"] }
serde = { version = "1", features = ["derive"] }
serde_json = "1"
[workspace]
END
    cp Cargo.lock "$work/readme"
    (cd "$work/readme" && cargo run --quiet) | diff "$work/expected.txt" -
}

check cargo fmt --check
check python3 "$root/tools/generate/flat_tables.py" --check
check cargo clippy --all-targets --all-features --quiet -- -D warnings
check cargo check --quiet # without features
check cargo doc --all-features --no-deps --quiet
check readme
check ../memory.sh "$libraries" cargo test --all-features --quiet --test memory --
conformance without_skips '; [1-9][0-9]* ignored' cargo test --all-features --quiet # with all other tests
conformance_through_url cargo test --all-features --quiet --test conformance
