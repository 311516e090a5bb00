# The command lint, and the linters that do not come from Debian. Sourced by ./dev.

# Installs the Python packages of the linters and of the tests, whose types mypy reads, and ESLint.
# clang-tidy reads the headers of FlatBuffers' compiler.
need_linter_inputs() {
    need_wraps flatbuffers
    need_python tests/requirements.txt
    need_python tests/differential/requirements.txt
    need_python tests/python/requirements.txt
    need_python tools/lint/requirements.txt
    local folder=tools/lint/eslint
    cmp -s "$folder/package-lock.json" "$folder/node_modules/installed" && return
    say "installing ESLint into $folder"
    if npm ci --prefix "$folder" --engine-strict --no-audit --no-fund >&2; then
        cp "$folder/package-lock.json" "$folder/node_modules/installed"
    else
        not_installed "npm could not install ESLint"
    fi
}

verb_lint() {
    need_packages "${LINT_PACKAGES[@]}"
    need_pinned_linters
    need_linter_inputs
    if [[ $* != *--only* || $* == *clang-tidy* ]]; then
        # clang-tidy needs the compiler's flags and the generated headers, but nothing that is compiled.
        configure_test
        extend test -Dbench=true
        local -a headers
        mapfile -t headers < <(ninja -C "$BUILD/test" -t targets all | sed -n 's/\.h: CUSTOM_COMMAND.*/.h/p')
        build test build.ninja "${headers[@]}"
    fi
    /usr/bin/env python3 tools/lint/lint.py "$@"
}
