# Tests packages in a temporary Debian system. Sourced by ./dev.

# block PAGE LANGUAGE [N]: prints the first block in this language on a Markdown page, or the Nth one.
block() {
    awk -v begin="^\`\`\`$2([^a-z]|$)" -v wanted="${3:-1}" '
        inside && /^```/ { exit }
        inside { print }
        $0 ~ begin && ++found == wanted { inside = 1 }' "$1"
}

# in_debian PACKAGES [HOOK...]: creates a minimal Debian 12 system with these Debian packages (separated by
# commas), copies $STAGE/test to /test, and runs the shell script on stdin there, as root. HOOKs are hooks of
# mmdebstrap, such as `copy-in FILE... FOLDER`. The variable DEBIAN can name another release, and AFTERWARDS a hook that
# runs after the script, also if that fails.
#
# mmdebstrap uses separate namespaces for mounts and processes, so nothing stays mounted or running after an
# interruption. It deletes the system at the end.
in_debian() {
    local packages=$1 codename=${DEBIAN:-bookworm} mirror file
    local keyring=/usr/share/keyrings/debian-archive-keyring.gpg
    local -a hooks=('mkdir -p "$1/etc/ssl" "$1/test"' 'copy-in /etc/ssl/certs /etc/ssl'
        'echo "127.0.0.1 localhost $(uname -n)" >>"$1/etc/hosts"')
    shift
    # Package managers reach their registries as they do here: with the same settings, certificates and proxies.
    mirror=$(apt-get indextargets --format '$(ORIGIN) $(SITE)' 'Created-By: Packages' |
        awk '$1 == "Debian" && !/security/ && !mirror { mirror = $2 } END { print mirror }')
    # An installation of ca-certificates makes /etc/ssl/certs again, with the local certificates.
    [ ! -d /usr/local/share/ca-certificates ] || hooks+=('copy-in /usr/local/share/ca-certificates /usr/local/share')
    apt-config dump Acquire > "$STAGE/apt.conf"
    for file in .npmrc .cargo/config.toml .m2/settings.xml .config/go/env .config/pip/pip.conf; do
        if [ -f "$HOME/$file" ]; then
            hooks+=("mkdir -p \"\$1/test/$(dirname "$file")\"" "upload '$HOME/$file' /test/$file")
        fi
    done
    {
        cat <<'END'
set -euo pipefail
for name in $(compgen -e); do
    [[ ${name,,} =~ proxy|cert|ca_bundle|index_url|registry ]] || unset "$name"
done
export HOME=/test LANG=C.UTF-8 PATH=/usr/local/go/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
cd
END
        cat
    } > "$STAGE/test/test.sh"
    hooks+=("sync-in '$STAGE/test' /test" "$@" 'chroot "$1" /bin/bash /test/test.sh || touch "$1/failed"'
        "${AFTERWARDS:-true}" 'test ! -e "$1/failed"')
    mmdebstrap --mode=unshare --variant=apt --include="$packages" --aptopt="$STAGE/apt.conf" \
        "${hooks[@]/#/--customize-hook=}" "$codename" /dev/null \
        "deb [signed-by=$keyring] ${mirror:-http://deb.debian.org/debian} $codename main"
}
