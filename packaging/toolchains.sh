# Gives a test system the tools that Debian has only in older versions. Sourced by ./dev.
# Each function appends to the array `hooks`, for in_debian.
# shellcheck shell=bash disable=SC2016 # mmdebstrap sets $1

# add_conda_hooks NAME PACKAGE...: the files contain their path, so they have the same one in the test system.
add_conda_hooks() {
    from_conda "$1" linux-64 "${@:2}"
    hooks+=("mkdir -p \"\$1\"'$KITS'" "copy-in '$KITS/$1' '$KITS'")
}

# add_link_hooks PROGRAM...
add_link_hooks() {
    local program
    for program in "$@"; do hooks+=("ln -s '$program' \"\$1/usr/local/bin\""); done
}

# The compiler uses the headers and libraries of the test system, which needs libc6-dev.
add_gcc_hooks() {
    local folder=$KITS/system-gcc name
    add_conda_hooks system-gcc gxx_impl_linux-64=16
    mkdir -p "$folder/commands"
    for name in gcc g++ cc c++; do
        printf '#!/bin/sh\nexec "%s" --sysroot=/ "$@"\n' "$folder/bin/x86_64-conda-linux-gnu-$name" >"$folder/commands/$name"
        chmod +x "$folder/commands/$name"
    done
    add_link_hooks "$folder"/commands/*
    hooks+=("cp -P '$folder'/lib/libstdc++.so.6* '$folder'/lib/libgcc_s.so.1 \"\$1/usr/local/lib\"" 'chroot "$1" ldconfig')
}

add_python_hooks() {
    add_conda_hooks system-python "python=$(<.python-version)"
    add_link_hooks "$KITS/system-python/bin/python3"
}

add_cmake_hooks() {
    add_conda_hooks system-cmake cmake=4.4
    add_link_hooks "$KITS/system-cmake/bin/cmake"
}

# The JDK and Maven of this system.
add_java_hooks() {
    local program home
    for program in javac mvn; do
        home=$(dirname "$(dirname "$(readlink -f "$(command -v $program)")")")
        hooks+=("mkdir -p \"\$1\"'$home'" "cp -RL '$home/.' \"\$1\"'$home'")
        add_link_hooks "$home/bin/$program"
        [ $program = mvn ] || add_link_hooks "$home/bin/java"
    done
}

# The Node.js of this system.
add_node_hooks() {
    local npm
    npm=$(dirname "$(dirname "$(readlink -f "$(command -v npm)")")")
    hooks+=("upload $(readlink -f "$(command -v node)") /usr/local/bin/node" 'chmod +x "$1/usr/local/bin/node"'
        "copy-in $npm /usr/local/lib" 'ln -s ../lib/npm/bin/npm-cli.js "$1/usr/local/bin/npm"')
}

# The Go of this system.
add_go_hooks() {
    hooks+=('mkdir "$1/usr/local/go"' "sync-in $(go env GOROOT) /usr/local/go")
}

# The Rust of this system.
add_rust_hooks() {
    local toolchain
    toolchain=$(rustc --print sysroot)
    hooks+=("copy-in $toolchain/bin $toolchain/lib /usr/local")
}
