# Installs Python packages for the tests into a virtual environment, build/python. Sourced by ./dev.
#
# Without network the installation fails, and only the tests that need these packages are skipped. In CI,
# ./dev fails instead.

# need_python FILE [NAME]: installs the packages in a pip requirements file into build/NAME (default: python).
# Does nothing if the file has not changed since the last installation.
need_python() {
    local file=$1 name=${2:-python}
    local folder="$BUILD/$name"
    local stamp="$folder/installed-${1//\//-}"
    cmp -s "$file" "$stamp" && return
    say "installing the Python packages in $file into build/$name"
    mkdir -p "$BUILD"
    [ -x "$folder/bin/pip" ] || /usr/bin/env python3 -m venv "$folder" >&2 ||
        { not_installed "python3 -m venv could not create build/$name"; return 0; }
    "$folder/bin/pip" install --quiet --disable-pip-version-check --requirement "$file" >&2 ||
        { not_installed "pip could not install $file"; return 0; }
    cp "$file" "$stamp"
}
