# Benchmarks that compare Grape with other vector search engines, installed with pip. Sourced by ./dev.

# peer_folder NAME INSTALLER: creates a Python virtual environment in build/NAME, installs the other
# engines by calling `INSTALLER FOLDER`, and prints the path of its Python interpreter. Installs again
# only if INSTALLER or its requirements.txt has changed. Exits if the installation fails.
peer_folder() {
    local folder="$BUILD/$1" wanted
    wanted=$(declare -f "$2" | grep -o 'bench/[a-z]*/requirements.txt' | xargs cat; declare -f "$2")
    if [ "$(cat "$folder/.complete" 2>/dev/null)" != "$wanted" ]; then
        say "installing the other engines into build/$1"
        rm -rf "$folder"
        /usr/bin/env python3 -m venv "$folder" || fail "python3 -m venv failed"
        "$2" "$folder" >&2 || fail "cannot install the other engines, see above"
        printf '%s\n' "$wanted" >"$folder/.complete"
    fi
    printf '%s' "$folder/bin/python"
}

install_ann_peers() {
    "$1/bin/pip" install --quiet -c bench/ann/requirements.txt numpy pybind11 setuptools wheel &&
        CFLAGS="-O3 -march=native" CXXFLAGS="-O3 -march=native" "$1/bin/pip" install --quiet \
            --no-binary hnswlib --no-build-isolation -r bench/ann/requirements.txt &&
        "$1/bin/pip" install --quiet -c bench/ann/requirements.txt -r bench/large/requirements.txt
}

install_engine_peers() {
    "$1/bin/pip" install --quiet -r bench/engine/requirements.txt
}

install_data_tools() {
    "$1/bin/pip" install --quiet -r bench/data/requirements.txt
}

# `./dev bench data --sets fashion,gloss`
bench_data() {
    need_packages wordnet-base dataset-fashion-mnist
    local python
    python=$(peer_folder data-tools install_data_tools)
    "$python" -B bench/data/make.py "$@"
}

# `./dev bench ann --sets fashion,lsi --peers symphonyqg,hnswlib --rows 50000 --out FILE.json`
bench_ann() {
    run_with_peers bench/ann/run.py --library "$BUILD/release/bench/ann/libann_grape.so" "$@"
}

# `./dev bench arm --sets gloss --functions 20`
bench_arm() {
    need_cross arm64 libbenchmark-dev:arm64
    need_python tests/python/requirements.txt
    configure arm64-release gcc --cross-file packaging/cross/arm64.txt "${RELEASE[@]}" -Dbench=true
    build arm64-release bench/ann/counted_searches
    "$BUILD/python/bin/python" -B bench/ann/instructions.py --native "$BUILD/release" \
        --arm "$BUILD/arm64-release" --work "$BUILD/databases/arm" "$@"
}

# `./dev bench engine --out FILE.json`
bench_engine() {
    local python
    python=$(peer_folder engine-peers install_engine_peers)
    "$python" bench/engine/run.py --library "$BUILD/release/bench/engine/libengine_grape.so" "$@"
}

# run_with_wheel NAME [ARGUMENT...]: runs bench/NAME/run.py with the Python package of this checkout.
run_with_wheel() {
    local name=$1 python
    shift
    verb_wheel >&2
    python=$(peer_folder "$name-peers" "install_${name}_peers")
    "$(dirname "$python")/pip" install --quiet --force-reinstall --no-deps "$BUILD"/wheel/*.whl
    "$python" "bench/$name/run.py" "$@"
}

install_python_peers() {
    "$1/bin/pip" install --quiet -r bench/python/requirements.txt
}

# `./dev bench python`
bench_python() {
    run_with_wheel python "$@"
}

install_relevance_peers() {
    "$1/bin/pip" install --quiet -r bench/relevance/requirements.txt
}

# `./dev bench relevance --folder FOLDER`
bench_relevance() {
    local work
    if [ ! -d "$BUILD/data/faq" ]; then
        work=$(mktemp -d)
        (cd "$work" && apt-get download -qq debian-faq-{de,ru,zh-cn} && for each in ./*.deb; do dpkg -x "$each" .; done) ||
            fail "apt-get could not download the translations of debian-faq"
        mkdir -p "$BUILD/data"
        mv "$work/usr/share/doc/debian/FAQ" "$BUILD/data/faq"
        rm -rf "$work"
    fi
    run_with_wheel relevance "$@"
}

bench_typos() {
    run_with_package bench/relevance/typos.py "$@"
}

install_text_peers() {
    "$1/bin/pip" install --quiet -r bench/text/requirements.txt
}

# `./dev bench text --cranfield FOLDER`
bench_text() {
    local python
    python=$(peer_folder text-peers install_text_peers)
    "$python" bench/text/run.py --program "$BUILD/release/bench/text/rank_text" "$@"
}

# `./dev bench calls`
bench_calls() {
    verb_wheel >&2
    bench/calls/run.sh "$BUILD/release" "$BUILD"/wheel/*.whl "$BUILD/data"
}

# `./dev bench server [--server PROGRAM]`. Without PROGRAM, builds the server and the library.
bench_server() {
    need_packages nghttp2-client wrk
    if [ ! -d "$BUILD/nginx" ]; then  # Installing the package would start a server on port 80.
        (cd "$BUILD" && apt-get download -qq nginx && dpkg -x nginx_*.deb nginx && rm nginx_*.deb)
    fi
    need_python tests/differential/requirements.txt
    if [[ " $*" != *" --server"[\ =]* ]]; then
        configure_server
        build server
        set -- --server "$BUILD/server/net/server/grape-server" --library "$BUILD/server/capi/libgrape.so" "$@"
    fi
    "$BUILD/python/bin/python" -B bench/server.py --nginx "$BUILD/nginx/usr/sbin/nginx" "$@"
}

build_package() {
    need_packages python3-dev
    need_python tests/python/requirements.txt
    configure python-release gcc "${RELEASE[@]}" -Dpython=true
    build python-release
}

# run_with_peers SCRIPT [ARGUMENT...]: runs SCRIPT with the Python package and the engines in build/peers.
run_with_peers() {
    local python
    build_package
    python=$(peer_folder peers install_ann_peers)
    PYTHONPATH=$BUILD/python-release/bindings/python "$python" -B "$@"
}

# `./dev bench live --points 100000 1000000 --peers zvec,lancedb --doubling --out FILE.json`
bench_live() {
    run_with_peers bench/large/live.py "$@"
}

# `./dev bench large --points 10000000 --memory 1024 --peers faiss --keep --out FILE.json`
bench_large() {
    run_with_peers bench/large/large.py "$@"
}

# `./dev bench multi --join 1 4 --engines grape qdrant-edge`
bench_multi() {
    run_with_peers bench/large/multi.py "$@"
}

# `./dev bench tables --megabytes 200 2000`
bench_tables() {
    run_with_peers bench/tables/run.py "$@"
}

install_application_peers() {
    "$1/bin/pip" install --quiet -r bench/application/requirements.txt
}

# `./dev bench application --points 1000000 --changed --peers zvec`
bench_application() {
    local python
    build_package
    python=$(peer_folder application-peers install_application_peers)
    PYTHONPATH=$BUILD/python-release/bindings/python "$python" -B bench/application/run.py "$@"
}

install_archive_peers() {
    "$1/bin/pip" install --quiet -r bench/archive/requirements.txt
}

# `./dev bench archive --points 1000000 --delay 30`
bench_archive() {
    local python
    need_minio
    build_package
    python=$(peer_folder archive-peers install_archive_peers)
    PYTHONPATH=$BUILD/python-release/bindings/python "$python" -B bench/archive/run.py "$@"
}

run_with_package() {
    build_package
    PYTHONPATH=$BUILD/python-release/bindings/python "$BUILD/python/bin/python" -B "$@"
}

# `./dev bench tenants --points 1000000 --cold`
bench_tenants() {
    run_with_package bench/large/tenants.py "$@"
}

bench_copies() {
    run_with_package bench/large/copies.py "$@"
}

bench_scale() {
    run_with_package bench/large/scale.py "$@"
}

bench_batches() {
    run_with_package bench/batches.py "$@"
}

bench_encryption() {
    run_with_package bench/encryption.py "$@"
}

bench_deleting() {
    run_with_package bench/deleting.py "$@"
}

bench_scaling() {
    run_with_package bench/scaling.py "$@"
}

bench_sqlite() {
    need_python tests/python/requirements.txt
    run_with_package bench/sqlite.py "$@"
}

bench_url() {
    configure_server
    build server net/server/grape-server
    need_python tests/differential/requirements.txt
    GRAPE_SERVER=$BUILD/server/net/server/grape-server run_with_package bench/url.py "$@"
}

bench_cluster() {
    configure_server
    build server net/server/grape-server
    local -A scripts=([cost]=bench/cluster_cost.py [migration]=bench/cluster_migration.py
        [placement]=bench/cluster_placement.py)
    local script=${scripts[${1:-none}]:-}
    if [ -n "$script" ]; then
        need_python tests/python/requirements.txt
        "$BUILD/python/bin/python3" -B "$script" "$BUILD/server/net/server/grape-server" "${@:2}"
        return
    fi
    /usr/bin/env python3 -B bench/cluster.py "$BUILD/server/net/server/grape-server" "$@"
}

install_streaming_peers() {
    "$1/bin/pip" install --quiet -r bench/streaming/requirements.txt &&
        micromamba create --quiet --yes --prefix "$1/postgres" --channel conda-forge postgresql=18 pgvector=0.8.1
}

# `./dev bench streaming [--data FOLDER]`
bench_streaming() {
    local python
    python=$(peer_folder streaming-peers install_streaming_peers)
    configure_server
    build server net/server/grape-server
    "$python" -B bench/streaming/run.py "$BUILD/server/net/server/grape-server" "$BUILD/streaming-peers/postgres/bin" "$@"
}
