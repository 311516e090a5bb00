#!/usr/bin/env bash
# Runs all tests of the Go module.
#
# usage: test.sh LIBRARY_FOLDER    the folder that contains libgrape.so
source "$(dirname "${BASH_SOURCE[0]}")/../checks.sh"
cd "$root/bindings/go"
need go 1.27 version
download go mod download
# Go refuses a folder of libraries if other files in it have similar names, as Meson's do.
mkdir "$work/lib"
for library in "$libraries"/libgrape.{so,a} "$libraries"/../net/server/libgrape_server.so; do
    if [ -e "$library" ]; then ln -s "$library" "$work/lib"; fi
done
printf 'Name: grape\nDescription: the library to test\nVersion: 0\nLibs: -L%s -lgrape\n' "$work/lib" > "$work/grape.pc"
echo 'Libs.private: -lsleef -lstdc++ -lm -ldl -lpthread' >> "$work/grape.pc"
export PKG_CONFIG_PATH=$work LD_LIBRARY_PATH=$libraries${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}
# Go's build cache notices a change of this variable, but not a change of grape.pc.
export CGO_LDFLAGS=-L$work/lib

# Public functions that no case of tests/conformance calls.
declare -A uncalled=(
    [RegisterEmbedder]="takes a function; embedders_test.go tests it"
    [IsStopped]="is for embedders; embedders_test.go tests it"
    [Transaction]="repeats a function; concurrency_test.go tests it"
    [ServeHTTP]="answers HTTP requests; database_test.go tests it"
    [Health]="is not a request; key_test.go tests it"
    [ReleaseMemory]="changes no reply; concurrency_test.go calls it"
    [NewKey]="needs no database; key_test.go tests it"
    [Format]="hides a key; key_test.go tests it"
    [MarshalText]="hides a key; key_test.go tests it"
    [Dim]="describes vectors; README.md shows it"
    [Where]="is another form of filters; filters_test.go tests it"
    [As]="needs no database; typed_test.go tests it"
    [Decode]="needs no database; typed_test.go tests it"
    [Error]="describes an error; database_test.go tests it"
    [Retryable]="describes a status; database_test.go tests it"
)

formatting() {
    local files
    files=$(gofmt -l .)
    [ -z "$files" ] || { echo "FAILED not formatted; run gofmt -w on: $files"; return 1; }
}

# Fails if there is a public function that no case calls.
all_called() {
    local name share missing=0
    go tool covdata func -i="$work/coverage" |
        sed -nE 's/^.*\/go\/[a-z]+\.go:[0-9]+:\s+(.*\.)?([A-Z][A-Za-z]*)\s+([0-9.]+%)$/\2 \3/p' > "$work/functions.txt"
    grep -q 100 "$work/functions.txt" || { echo "FAILED the coverage is not known"; return 1; }
    while read -r name share; do
        if [ "$share" != "0.0%" ]; then continue; fi
        if [ -n "${uncalled[$name]:-}" ]; then
            echo "not called: $name: ${uncalled[$name]}"
        else
            echo "FAILED no case calls $name"
            missing=1
        fi
    done < "$work/functions.txt"
    return "$missing"
}

# linked_with TAG PATTERN: builds the first program of README.md with libgrape.a, runs it, and checks what it loads.
# Debian has no static SLEEF, and the program does not call it, so empty functions take its place.
linked_with() {
    local folder=$work/$1
    mkdir "$folder"
    nm --undefined-only "$libraries/libgrape.a" | awk '/ Sleef_/ { print "void " $2 "(void) {}" }' > "$folder/sleef.c"
    (cd "$folder" && cc -c sleef.c && ar rc libsleef.a sleef.o)
    awk '/^```/ && found { exit } found; /^```go/ { found = 1 }' README.md > "$folder/first.go"
    LIBRARY_PATH=$folder go build -tags "$1" -ldflags=-s -o "$folder/first" "$folder/first.go"
    (cd "$folder" && ./first) | diff - <(printf '1 0.98 oak\n2 0.20 elm\n')
    readelf --dynamic "$folder/first" > "$folder/loaded.txt"
    if grep libgrape "$folder/loaded.txt"; then return 1; fi
    grep --quiet "$2" "$folder/loaded.txt"
}

# The example needs the library of the server, which not every build has.
cluster_example() {
    local folder=$libraries/../net/server
    printf 'Name: grape_server\nDescription: the library to test\nVersion: 0\nCflags: -I%s\nLibs: -L%s -lgrape_server\n' \
        "$root/capi/include" "$work/lib" > "$work/grape_server.pc"
    (cd "$root/examples/go-cluster" && [ -z "$(gofmt -l .)" ] && go vet . && go build -o "$work/cluster" .)
    LD_LIBRARY_PATH=$folder:$LD_LIBRARY_PATH "$work/cluster" | grep 'the other nodes have 100 points'
}

check formatting
check python3 "$root/tools/generate/flat_tables.py" --check
check go vet ./...
check without_skips '--- SKIP' go test -v -race .
go build -o "$work/memory" ./internal/memory
check ../memory.sh "$libraries" "$work/memory"
mkdir "$work/coverage"
go build -cover -coverpkg=.,./internal/conformance -o "$work/conformance" ./internal/conformance
conformance env GOCOVERDIR="$work/coverage" "$work/conformance" "$root"/tests/conformance/*.json
conformance_through_url env GOCOVERDIR="$work/coverage" "$work/conformance" "$root"/tests/conformance/*.json
check all_called
# Builds with sanitizers have no archive.
if [ -e "$libraries/libgrape.a" ]; then
    check linked_with grape_archive 'NEEDED.*libc\.so'
    check linked_with grape_static 'no dynamic section'
fi
if [ -e "$libraries/../net/server/libgrape_server.so" ]; then check cluster_example; fi
