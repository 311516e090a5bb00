#!/usr/bin/env bash
# Installs Grape with the commands of its pages, and runs their first programs. ../source.sh starts this in a new
# system, whose folder /test has the pages, the packages, and a repository without a working tree.
#
# usage: run.sh NAME...    for each, runs NAME_from_git and NAME_from_package, if they exist
set -euo pipefail
# shellcheck source=packaging/chroot.sh
source /test/packaging/chroot.sh
URL=file:///test/repository.git
ARCHIVE=$(echo /test/packages/source/*.tar.gz)

# follow PAGE START: runs the line of the page that starts in this way.
follow() {
    local line
    line=$(grep --max-count=1 "^$2" "/test/$1")
    line=${line//sudo /}
    echo "+ $line"
    eval "${line//URL/$URL}"
}

# prints PAGE N COMMAND...: compares the command's output with the Nth one on the page.
prints() {
    "${@:3}" | diff <(block "/test/$1" text "$2") -
}

# with_package NAMES COMMAND...: has these Debian packages installed while the command runs.
with_package() {
    local -a names
    read -ra names <<<"$1"
    apt-get install --yes -qq --no-install-recommends "${names[@]}" >/dev/null
    "${@:2}"
    apt-get purge --yes -qq --autoremove -oAPT::AutoRemove::{Recommends,Suggests}Important=false \
        "${names[@]}" >/dev/null
}

python_program() {
    block /test/bindings/python/README.md python >first.py
    prints bindings/python/README.md 1 venv/bin/python first.py
    venv/bin/grape count words.grape words | diff <(echo 3) -
    # This system lacks the libraries of the server.
    [[ $(venv/bin/grape serve words.grape 2>&1) == *"apt-get install"* ]]
}

pip_from_git() {
    python3 -m venv venv
    PATH=$PWD/venv/bin:$PATH follow bindings/python/README.md 'pip install git+'
    python_program
}

pip_from_package() {
    python3 -m venv venv
    venv/bin/pip install --config-settings=setup-args=--wrap-mode=nodownload "$ARCHIVE"
    python_program
}

pip_with_server() {
    python3 -m venv venv
    git clone --quiet "$URL" grape
    (cd grape && ../venv/bin/pip install --config-settings=compile-args=-j"$GRAPE_JOBS" .)
    rm -rf grape
    python3 /test/packaging/server/small_cluster.py venv/bin/grape serve
}

pip-server_from_git() {
    with_package "$(sed -n '/^sudo apt-get install pkg-config/,/[^\\]$/p' /test/docs/server.md | tr -d '\\\n' |
        sed 's/^sudo apt-get install //; s/libboost-dev/libboost1.81-dev/')" pip_with_server
}

# The program must also run without the files of its build.
rust_program() {
    follow bindings/rust/README.md 'cargo add serde_json'
    block /test/bindings/rust/README.md rust >src/main.rs
    cargo build --quiet --target-dir /test/target
    mv /test/target/debug/first .
    rm -r /test/target/debug/build/grapedb-sys-*
    prints bindings/rust/README.md 1 ./first
}

cargo_from_git() {
    cargo init --quiet --vcs none
    follow bindings/rust/README.md 'cargo add grapedb'
    rust_program
}

cargo_from_package() {
    local crate
    for crate in /test/packages/rust/*.crate; do tar -xf "$crate" -C ..; done
    cargo init --quiet --vcs none
    printf '[patch.crates-io]\ngrapedb-sys = { path = "%s" }\n' ../grapedb-sys-* >>Cargo.toml
    cargo add grapedb --path ../grapedb-[0-9]*
    rust_program
}

npm_from_git() {
    echo '{}' >package.json
    follow bindings/node/README.md 'npm install git+'
    block /test/bindings/node/README.md js >first.mjs
    prints bindings/node/README.md 1 node first.mjs
    test -f node_modules/grapedb/bindings/node/dist/index.d.ts
}

maven_from_git() {
    (cd .. && follow bindings/java/README.md 'git clone')
    rm -rf ../grape
    cp -r /test/java/. .
    mvn --batch-mode --quiet compile
    # Java ignores HOME.
    prints bindings/java/README.md 1 java -cp "target/classes:$(echo ~root/.m2/repository/io/github/grapedb/grape/*/*.jar)" First
}

# cmake_program SOURCE: replaces the source in FetchContent_Declare(). A second program has the static library.
cmake_program() {
    block /test/docs/c.md cpp >first.cc
    block /test/docs/c.md cmake 2 | sed "s,GIT_REPOSITORY URL GIT_TAG main,$1," >CMakeLists.txt
    printf '%s\n' 'add_executable(static first.cc)' 'target_link_libraries(static grape::static)' >>CMakeLists.txt
    cmake -S . -B build
    cmake --build build
    prints docs/c.md 2 build/first
    rm -rf build/_deps
    prints docs/c.md 2 build/static
}

cmake_from_git() { cmake_program "GIT_REPOSITORY $URL GIT_TAG main"; }
cmake_from_package() { cmake_program "URL $ARCHIVE"; }

# go_program OPTION...
go_program() {
    block /test/bindings/go/README.md go >main.go
    prints bindings/go/README.md 1 go run "$@" .
}

# The library is installed in the home folder. Both ways to get the module are tested.
go_with_pkgconfig() {
    follow bindings/go/README.md 'export PKG_CONFIG_PATH'
    follow bindings/go/README.md 'go mod edit'
    block /test/bindings/go/README.md go >main.go
    go mod tidy
    go_program
    LD_LIBRARY_PATH='' go_program -tags grape_static
    rm -rf ../grape go.mod go.sum
    go mod init first
    follow bindings/go/README.md GOPRIVATE=
    LD_LIBRARY_PATH='' go_program -tags grape_archive
}

go-get_from_git() {
    (cd .. && follow bindings/go/README.md 'git clone')
    go mod init first
    with_package pkgconf go_with_pkgconfig
    CGO_LDFLAGS=-L$HOME/.local/lib go_program -tags nopkgconfig
    rm -r ~/.local/{lib,include}
    go clean -modcache
}

go-get_from_package() {
    tar -xf "$ARCHIVE" -C ..
    python3 ../grapedb-*/install.py
    rm -r ../grapedb-*
    go mod init first
    export GOPROXY=file:///test/packages/go,${GOPROXY:-https://proxy.golang.org} GONOSUMDB=github.com/grapedb
    go get github.com/grapedb/grape/bindings/go
    with_package pkgconf go_program
    rm -r /usr/local/lib/{libgrape.*,pkgconfig,cmake} /usr/local/include/grape
    ldconfig
    go clean -modcache
}

meson_program() {
    python3 -m venv ../tools
    ../tools/bin/pip install --quiet --requirement /test/packaging/build_tools.txt
    local PATH=$PWD/../tools/bin:$PATH
    block /test/docs/c.md cpp >first.cc
    block /test/docs/c.md meson >meson.build
    meson setup build
    meson compile -C build --jobs "$GRAPE_JOBS"
    prints docs/c.md 2 build/first
}

meson_from_git() {
    mkdir subprojects
    block /test/docs/c.md ini | sed "s,URL,$URL," >subprojects/grape.wrap
    cp -r /test/wraps subprojects/packagecache
    meson_program
}

meson_from_package() {
    mkdir -p subprojects/grape
    tar -xf "$ARCHIVE" -C subprojects/grape --strip-components=1
    cp -r subprojects/grape/subprojects/packagecache subprojects
    meson_program
}

check_empty() {
    local found
    found=$(type -P meson ninja flatc pkg-config ||:; find /usr/include /usr/local/{include,lib} -maxdepth 1 |
        grep -E 'grape|leveldb|snappy|xxhash|yyjson|flatbuffers|utf8proc|stemmer' ||:)
    [ -z "$found" ] || { echo "the system must not have these: $found" >&2 && exit 1; }
}

for name in "$@"; do
    for origin in git package; do
        declare -F "${name}_from_$origin" >/dev/null || continue
        echo "== $name from $origin"
        check_empty
        folder=$(mktemp -d)
        mkdir "$folder/first"
        (
            cd "$folder/first"
            # A package must contain the archives of the wraps. A repository gets them from a folder, not from upstream.
            export GRAPE_OPTIONS=--wrap-mode=nodownload
            [ $origin = package ] || export MESON_PACKAGE_CACHE_DIR=/test/wraps
            "${name}_from_$origin"
        )
        rm -rf "$folder"
        echo "== $name from $origin: passed"
    done
done
