# The Debian packages libgrape0, libgrape-dev, grape and grape-server.

# Packages an installed release build instead of compiling again. Without a meson.build in its folder,
# debhelper only packages. With packaging/debian as `debian` in a clone, dpkg-buildpackage compiles, too.
build_debian() {
    local tree="$STAGE/debian/grape-$VERSION"
    need_wraps raft
    install_release "$tree" "lib/$(dpkg-architecture -qDEB_HOST_MULTIARCH)" -Dpkgconfig.relocatable=false \
        -Dserver=true "${WITH_CLUSTER[@]}"
    cp -r packaging/debian "$tree/debian"
    cp LICENSES.txt NOTICE "$tree"
    (cd "$tree" && DEB_BUILD_OPTIONS=noautodbgsym \
        dpkg-buildpackage --build=binary --no-pre-clean --no-check-builddeps --unsigned-changes) >&2
    mv "$STAGE"/debian/*.deb "$PACKAGES/debian"
    lintian --fail-on error "$PACKAGES"/debian/*.deb
}

test_debian() {
    local -a hooks=()
    add_gcc_hooks
    add_cmake_hooks
    cp "$PACKAGES"/debian/*.deb packaging/server/small_cluster.py "$STAGE/test"
    copy_c_programs
    block docs/sqlite.md sql > "$STAGE/test/first.sql"
    block docs/sqlite.md text > "$STAGE/test/sql.txt"
    in_debian curl,binutils,libc6-dev,make,man-db,pkg-config,python3,sqlite3,systemd "${hooks[@]}" <<'END'
apt-get install --yes ./*.deb
bash c_programs.sh
sqlite3 -bail notes.db <first.sql | diff - sql.txt
man grape | grep --quiet DATABASE

# systemd does not run here, so this starts the command of the service itself.
systemd-analyze verify grape-server.service
test "$(stat --format '%a %G' /etc/grape/server.yaml)" = '640 grape'
install -d -o grape /var/lib/grape
read -ra command < <(sed -n 's/^ExecStart=//p' /lib/systemd/system/grape-server.service)
setpriv --reuid grape --regid grape --clear-groups "${command[@]}" --port 16333 --grpc-port 0 &
curl --fail --silent --noproxy '*' --retry 20 --retry-connrefused -X PUT 127.0.0.1:16333/collections/a -d '{}'
kill $! && wait $!
grape verify /var/lib/grape/database
setpriv --reuid grape --regid grape --clear-groups python3 - "${command[@]}" <small_cluster.py
END
}
