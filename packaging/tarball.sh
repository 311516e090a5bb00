# The library, the headers, the command, the plugin for SQLite and the documentation, for any folder.

build_tarball() {
    install_release "$STAGE/tarball" lib -Dpkgconfig.relocatable=true -Dserver=false -Dsqlite=enabled
    find "$STAGE/tarball" -name 'libgrape.*' -type f -exec strip --strip-unneeded {} +
    say "the library has $(stat -c %s "$STAGE/tarball/usr/lib/libgrape.so.$VERSION") bytes"
    strip "$STAGE/tarball/usr/bin/grape" "$STAGE/tarball/usr/lib/grape.so"
    # SLEEF has its own folder, so that it does not replace the system's for other programs.
    install -D -m 644 "$(pkg-config --variable=libdir sleef)/libsleef.so.3" "$STAGE/tarball/usr/lib/grape/libsleef.so.3"
    patchelf --set-rpath '$ORIGIN/grape' "$STAGE/tarball/usr/lib/libgrape.so.$VERSION"
    tar -cJf "$PACKAGES/tarball/grape-$VERSION-linux-$(uname -m).tar.xz" --owner=0 --group=0 --sort=name \
        --transform "s,^usr,grape-$VERSION," -C "$STAGE/tarball" usr
}

test_tarball() {
    local -a hooks=()
    add_gcc_hooks
    add_cmake_hooks
    cp "$PACKAGES"/tarball/*.tar.xz "$STAGE/test"
    copy_c_programs
    block docs/sqlite.md sql 1 | grep -v '^.load' > "$STAGE/test/first.sql"
    block docs/sqlite.md text 1 > "$STAGE/test/sql.txt"
    in_debian binutils,libc6-dev,make,pkg-config,sqlite3,xz-utils "${hooks[@]}" <<'END'
tar -xf grape-*.tar.xz -C /usr/local --strip-components=1
ldconfig
bash c_programs.sh
sqlite3 -bail -cmd '.load /usr/local/lib/grape' notes.db <first.sql | diff - sql.txt
END
}

# copy_c_programs: copies the first programs of docs/c.md, their output and their CMakeLists.txt to the test.
copy_c_programs() {
    block docs/c.md c > "$STAGE/test/first.c"
    block docs/c.md text 1 > "$STAGE/test/c.txt"
    block docs/c.md cpp > "$STAGE/test/first.cc"
    block docs/c.md text 2 > "$STAGE/test/cc.txt"
    block docs/c.md cmake > "$STAGE/test/CMakeLists.txt"
    cp packaging/c_programs.sh "$STAGE/test"
}
