# Downloads what some tests need besides packages, into build/. Without it, they are skipped. Sourced by ./dev.
# shellcheck shell=bash

# Debian's installation guide has real paragraphs in 19 languages.
need_texts() {
    [ -d "$BUILD/texts" ] && return
    local work
    work=$(mktemp -d)
    if (cd "$work" && apt-get download -qq installation-guide-amd64 && dpkg -x ./*.deb .) >&2; then
        mkdir -p "$BUILD/texts"
        cp "$work"/usr/share/doc/installation-guide-amd64/*/install.*.txt.gz "$BUILD/texts"
    else
        not_installed "apt-get could not download installation-guide-amd64"
    fi
    rm -rf "$work"
}

# MinIO and SeaweedFS, two stores with the API of S3. Debian has none, so this needs micromamba.
need_minio() {
    [ -x "$BUILD/minio/bin/weed" ] || ! command -v micromamba >/dev/null ||
        micromamba create --quiet --yes --prefix "$BUILD/minio" --channel conda-forge minio-server seaweedfs >&2 ||
        not_installed "micromamba could not install minio-server and seaweedfs"
}
