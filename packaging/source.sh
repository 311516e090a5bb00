# The source archive, which is also Python's sdist, and the tests of all installations that compile Grape.

# copy_wraps FOLDER: copies the archives of all wraps.
copy_wraps() {
    mkdir -p "$1"
    sed -n 's,^source_filename = ,subprojects/packagecache/,p' subprojects/*.wrap | xargs cp -t "$1"
}

commit_all() {
    git -C "$1" add --all --force
    git -C "$1" -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit --quiet --message sources
}

# Meson packs only what is committed, so the working tree becomes a new repository. The tests use it too, as it was
# before the archives were added.
build_source() {
    local tree=$STAGE/source
    need_wheel_tools
    need_wraps
    git init --quiet --initial-branch main "$tree"
    git ls-files -z -- . ':!examples/demo/data' | tar -c --null --files-from=- | tar -x -C "$tree"
    commit_all "$tree"
    git clone --quiet --bare "$tree" "$STAGE/repository.git"
    copy_wraps "$tree/subprojects/packagecache"
    commit_all "$tree"
    (cd "$tree" && PATH=$WHEEL_TOOLS/bin:$PATH \
        python -c 'import mesonpy, sys; mesonpy.build_sdist(sys.argv[1])' "$PACKAGES/source") >&2
}

# test_installations NAME...: runs installations/run.sh. Its system has the toolchains for these names, and neither Meson
# nor a library that Grape needs.
test_installations() {
    local name installed=binutils,ca-certificates,git,libc6-dev
    local -a hooks=()
    add_gcc_hooks
    add_python_hooks
    cp --parents packaging/chroot.sh packaging/installations/* packaging/server/small_cluster.py docs/{c,server}.md \
        packaging/build_tools.txt bindings/*/README.md "$STAGE/test"
    cp -r "$STAGE/repository.git" "$STAGE/test"
    copy_wraps "$STAGE/test/wraps"
    mkdir "$STAGE/test/packages"
    cp -r "$PACKAGES/source" "$STAGE/test/packages"
    for name in "$@"; do
        case $name in
            cargo) cp -r "$PACKAGES/rust" "$STAGE/test/packages" && add_rust_hooks ;;
            npm) add_node_hooks ;;
            maven) add_java_hooks && write_java_project "$STAGE/test/java" ;;
            cmake) installed+=,make && add_cmake_hooks ;;
            go-get) cp -r "$PACKAGES/go" "$STAGE/test/packages" && add_go_hooks ;;
        esac
    done
    in_debian "$installed" "${hooks[@]}" <<END
chown -R root: repository.git
for name in cc c++; do ln -sf /test/packaging/installations/compiler.py /usr/local/bin/\$name; done
GRAPE_JOBS=$JOBS packaging/installations/run.sh $*
END
}
