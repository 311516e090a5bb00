#!/usr/bin/env bash
# Measures the time of one search call in each language. The collection has only 12 points, so the
# difference from C is the cost of the binding. Each program prints the microseconds per call in the
# fastest of 40 rounds. The C program creates the database.
#
# usage: run.sh BUILD_FOLDER WHEEL DATA_FOLDER    needs the tools of all languages
set -euo pipefail
build=$(realpath "$1")
libraries=$build/capi
wheel=$(realpath "$2")
data=$(realpath "$3")
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$root"/bench/calls/* "$work"
cd "$work"
export LD_LIBRARY_PATH=$libraries GRAPE_LIB_DIR=$libraries PKG_CONFIG_PATH=$work

python3 -m venv python
python/bin/pip install --quiet --disable-pip-version-check "$wheel"

printf 'Name: grape\nDescription:\nVersion: 0\nLibs: -L%s -lgrape\n' "$libraries" > grape.pc
go build -C "$root/bindings/go" -o "$work/in-go" "$work/search.go"

cat > Cargo.toml <<END
package = { name = "search", edition = "2024" }
bin = [{ name = "in-rust", path = "search.rs" }]
dependencies.grapedb.path = "$root/bindings/rust/grapedb"
END
cargo build --quiet --release --target-dir "$root/build/rust"

mvn --batch-mode --quiet -f "$root/bindings/java" -Dgrape.libfolder="$libraries" process-classes >&2

"$root/bindings/node/build.sh" "$libraries" >&2
mkdir node_modules
ln -s "$root/bindings/node" node_modules/grapedb

# row LANGUAGE COMMAND...
row() {
    local microseconds
    microseconds=$("${@:2}")
    LC_ALL=C printf '| %s | %.1f |\n' "$1" "$microseconds"
}
printf '| language | microseconds |\n|---|---:|\n'
row C "$build/bench/calls/search"
row Rust "$root/build/rust/release/in-rust"
row Go ./in-go
row Java java -cp "$root/bindings/java/target/classes" Search.java
row Python python/bin/python search.py
row Node.js node search.mjs
row "Node.js, searchSync()" node search.mjs sync
if [ -f "$data/gloss384-base-i8.npy" ]; then
    python/bin/python gloss.py "$build/bench/ann/libann_grape.so" "$data"
fi
