# The command docs. Sourced by ./dev.
# shellcheck shell=bash

# Sphinx reads tools/docs/conf.py. A warning, such as that of a broken link, fails the build.
verb_docs() {
    need_packages python3 python3-venv
    need_python tools/docs/requirements.txt python-docs
    local python=$BUILD/python-docs/bin/python
    "$python" -B tools/docs/sources.py "$BUILD/docs/sources"
    rm -rf "$BUILD/docs/site"
    PYTHONPATH=$BUILD/docs/sources/python "$python" -B -m sphinx --quiet --fail-on-warning --fresh-env \
        --conf-dir tools/docs --doctree-dir "$BUILD/docs/trees" "$BUILD/docs/sources" "$BUILD/docs/site"
    say "open $BUILD/docs/site/index.html in a browser"
}
