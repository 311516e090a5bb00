# The help of ./dev, and the commands that have no file of their own. Sourced by ./dev.

# The program that `./dev demo` runs; also the name of its ninja target.
DEMO_TARGET=${GRAPE_DEMO_TARGET:-examples/demo/grape-demo}

verb_help() {
    cat <<'END'
usage: ./dev COMMAND [OPTION...]

  demo                 build and run the demo on real data
  serve [OPTION...]    build and start the server, with the data of the demo
  cluster              start three nodes with the data of the demo, kill one, and show that
                       searches and writes go on
  upgrade-cluster      upgrade a cluster of 0.5 node by node; needs the git history
  cluster-faults [--only PATTERN]
                       kill, pause and partition nodes at each step of a move, a split and an
                       upgrade; needs the git history
  test                 build and run the first tier of tests; the last line is
                       `N passed, N failed, N skipped`
    --all                also the second tier: lint, other languages, longer tests
    --extra              only the second tier
    --filter TEXT        only build and run the tests, cases or files whose name contains TEXT
    --only SUITE         only this suite, such as `unit`
    --quick              leave out slow tests (suite `slow`)
    --without SUITE      leave out a suite, such as `unit`
    --jobs N             run N test programs in parallel (default: one more than cores)
  check-release [PART...] [--status] [--again]
                       run all that CI leaves out, or these parts; continues after an interruption,
                       and prints which part last passed on which commit
  systems [NAME...] [-- STEP...]
                       run demo, test, serve, wheel and pip in empty systems: debian-12-root,
                       debian-12-user, debian-13-root, debian-13-user
  simulate [SEEDS]     simulate clusters with faults (default: 1000 seeds), and one of 100 nodes
  clients [NAME...]    test the server with Qdrant's clients for other languages, with LangChain,
                       Haystack and vectordb-bench; tests/clients/README.md lists the names
  moves                test the moves from Chroma, LanceDB and pgvector, Hugging Face's tables and
                       the local model; needs micromamba
  deployments          test the Compose file, the Helm chart and the alerts for Prometheus; needs
                       micromamba
  openapi [--cluster] [--max-examples N] [--seed N]
                       send the server requests that schemathesis generates from /openapi.json, and
                       check its replies against that document
  cross arm64|armhf    build for 64-bit or 32-bit ARM and run the tests in an emulator; same
                       options as `test`
  platforms [NAME...]  build for other systems and test there; docs/platforms.md lists the names
  bench [NAME] [-- OPTION...]
                       build and run all benchmarks in bench/, or the one called NAME
  bench data [--sets fashion,lsi,sift200,dot,gloss,mpnet,million,resnet,colbert]
                       make the data sets of the benchmarks, in build/data
  bench ann --out FILE.json [--sets fashion,lsi,sift200,gloss] [--peers symphonyqg,hnswlib]
                       compare with other libraries: recall, speed, build time, memory
  bench batches [--sets gloss lsi]
                       compare exact searches of many queries with NumPy
  bench arm [--sets gloss lsi] [--functions 20]
                       count the instructions of a search on 64-bit ARM, in an emulator
  bench engine --out FILE.json
                       compare with other embedded databases: import, upserts, reads,
                       filtered search, updates, opening, memory, disk space
  bench archive [--points N] [--delay MS] [--keep FOLDER]
                       searches in an archive on S3, beside LanceDB, and the cost of archiving
  bench application [--points N] [--changed] [--peers NAME...] [--keep FOLDER]
                       measure the whole requests of a document search, beside other engines
  bench live [--points N...] [--peers zvec,lancedb,qdrant-edge] [--doubling] [--out FILE.json]
                       compare searches, filters and written bytes while a collection grows
  bench large [--points N] [--memory MiB] [--peers faiss,lancedb] [--keep] [--out FILE.json]
                       compare imports and searches with vectors on disk and little memory
  bench scale [--points N] [--memory MiB]
                       measure the import, index, searches and updates of 100 million small vectors
  bench multi          compare searches of multi-vectors with Qdrant Edge
  bench tables         compare the import of a Parquet file with LanceDB, and measure its memory
  bench copies [--points N]
                       measure backups, branches, snapshot files and the restore of missing points
  bench tenants [--points N] [--cold]
                       compare the search of a tenant with that of a collection of its size
  bench calls          measure the time of a search call in each language
  bench python         compare the Python package with those of other embedded databases
  bench sqlite         compare the plugin for SQLite with sqlite-vec
  bench url            compare the CPU time of searches through a URL with that of qdrant-client
  bench relevance [--folder FOLDER] [--half tuning]
                       compare how well questions are answered with Chroma and LanceDB
  bench typos [--folder FOLDER]
                       measure what the tolerance for typing errors gains and costs
  bench cluster [cost] measure requests, failover and idle shards in a cluster of three processes, or
                       its CPU time next to that of a single server
  bench cluster migration [--points N] [--graphs]
                       measure requests while a large shard splits and moves
  bench cluster placement [--data FOLDER]
                       measure the recall and the shards of searches when centroids place points
  bench deleting       measure the disk space of a queue
  bench encryption     measure imports, searches and the size of payloads with and without a key
  bench scaling        measure how the cost of batches, transactions and lists of keys grows
  bench server [--server PROGRAM]
                       measure what the server adds to a search, its memory, and uploads
  bench streaming      compare the server with pgvector in vectordb-bench; needs micromamba
  docs                 build the manual as a site with a search, in build/docs/site
  wheel                build the Python package for distribution, in build/wheel
  packages [NAME...]   build all packages for distribution, in build/packages, and test them, or
                       only some of: tarball, debian, python, node, java, rust, go, source
  workflow             check the workflow for GitHub with actionlint; needs micromamba
  lint                 check layers, includes, sizes, forbidden calls, formatting, commit subjects;
                       run clang-tidy, ruff, mypy, shellcheck and eslint
    --only CHECK         run one of these checks
  format               run clang-format over all C and C++ files
  asan | tsan | ubsan | asan+ubsan
                       run the tests with these sanitizers; same options as `test`. With
                       --build-only as the first option, only build them
  sanitize-library     run the library's short tests with ASan and UBSan, as CI does;
                       same options as `asan`
  fuzz [TARGET] [SECONDS]
                       run one fuzz target in fuzz/, or all of them (default: 30 seconds each)
  soak [--minutes N] [--out FILE.json] [--fuzz]
                       test crashes, failing calls, damaged files and kills, and with --fuzz the
                       fuzz targets; continues the run in FILE.json; --help lists more options
  clean [--all]        delete build/; with --all, also the cache in ~/.cache/grape
  help                 print this text

Each command installs missing packages (with apt, and with sudo if you are not root) and builds what
has changed, in build/. GRAPE_WERROR=1 makes warnings errors; GRAPE_JOBS limits the compilers.
END
}

verb_demo() {
    need_packages "${BUILD_PACKAGES[@]}"
    configure_demo
    build test "$DEMO_TARGET"
    "$BUILD/test/$DEMO_TARGET" "$@"
}

configure_server() {
    need_packages "${SERVER_PACKAGES[@]}"
    configure server gcc "${RELEASE[@]}" "${WITH_CLUSTER[@]}" -Dserver=true -Dsleef=auto
}

verb_serve() {
    configure_server
    build server net/server/grape-server tools/grape/grape
    local grape=$BUILD/server/tools/grape/grape database=$BUILD/words.grape data=examples/demo/data
    if [ ! -e "$database" ]; then
        rm -rf "$database.new"
        "$grape" import "$database.new" words "$data/definitions.npy" --payloads "$data/definitions.jsonl" \
            --id-field id --create
        "$grape" request "$database.new" '{"create_field_index": {"collection_name": "words",
            "field_name": "definition", "field_schema": {"type": "text", "scoring": true}}}' >/dev/null
        mv "$database.new" "$database"
    fi
    exec "$BUILD/server/net/server/grape-server" "$database" "$@"
}

verb_cluster() {
    need_packages curl
    configure_server
    build server net/server/grape-server tools/grape/grape
    /usr/bin/env python3 examples/cluster/three_nodes.py "$BUILD/server/net/server/grape-server" \
        "$BUILD/server/tools/grape/grape"
}

# The last commit of the previous release.
PREVIOUS_RELEASE=4a14bb50

# Builds the server of a commit, and prints its path.
build_old_server() {
    local old=$BUILD/server-$1
    if [ ! -f "$old/build/build.ninja" ]; then
        rm -rf "$old"
        mkdir -p "$old"
        git archive "$1" | tar -x -C "$old" || fail "the commit $1 is missing; fetch the whole history"
        CC="ccache gcc" CXX="ccache g++" meson setup "$old/build" "$old" -Dserver=true -Dtests=false \
            -Doptimization=0 -Ddebug=false -Ddebug_checks=false "${WITH_CLUSTER[@]}" >&2 ||
            fail "meson failed for $1, see above"
    fi
    build "server-$1/build" net/server/grape-server
    realpath "$old/build/net/server/grape-server"
}

prepare_cluster_tests() {
    need_packages iproute2 nftables python3-venv
    need_python tests/requirements.txt
    configure_server
    build server net/server/grape-server
}

verb_upgrade-cluster() {
    local old
    prepare_cluster_tests
    old=$(build_old_server "$PREVIOUS_RELEASE")
    GRAPE_OLD_SERVER=$old GRAPE_SERVER=$BUILD/server/net/server/grape-server "$BUILD/python/bin/pytest" \
        tests/cluster/upgrade_test.py
}

verb_cluster-faults() {
    local old
    prepare_cluster_tests
    old=$(build_old_server "$PREVIOUS_RELEASE")
    "$BUILD/python/bin/python3" -B tests/cluster/step_faults.py "$BUILD/server/net/server/grape-server" --old "$old" "$@"
}

verb_openapi() {
    need_packages "${TEST_PACKAGES[@]}"
    need_python tests/server/openapi_fuzz/requirements.txt python-openapi
    configure_test
    build test net/server/grape-server
    "$BUILD/python-openapi/bin/python3" -B tests/server/openapi_fuzz/run.py "$BUILD/test/net/server/grape-server" "$@"
}

verb_moves() {
    need_packages "${TEST_PACKAGES[@]}"
    need_python tests/moves/requirements.txt python-moves
    from_conda postgres linux-64 postgresql=18 pgvector=0.8.1
    configure_test
    build test python_package
    PYTHONPATH=$BUILD/test/bindings/python GRAPE_POSTGRES=$KITS/postgres/bin "$BUILD/python-moves/bin/pytest" \
        tests/moves/run.py
}

verb_deployments() {
    need_packages "${TEST_PACKAGES[@]}"
    need_python tests/deploy/requirements.txt python-deploy
    from_conda deploy linux-64 docker-compose=5.5 kubernetes-helm=4.2 prometheus=2.34
    configure_test
    build test net/server/grape-server tools/grape/grape
    GRAPE_DEPLOY_TOOLS=$KITS/deploy/bin "$BUILD/python-deploy/bin/pytest" tests/deploy/run.py "$@"
}

verb_clients() {
    need_packages "${TEST_PACKAGES[@]}"
    configure_test
    build test net/server/grape-server python_package
    [ -z "${CI:-}" ] || [ -f build/data/gloss384-base-i8.npy ] || bench_data --sets gloss
    /usr/bin/env python3 tests/clients/run.py "$BUILD/test/net/server/grape-server" "$@"
}

verb_bench() {
    need_packages "${BENCH_PACKAGES[@]}"
    local name=""
    if [ $# -gt 0 ] && [ "$1" != -- ]; then
        name=$1
        shift
    fi
    [ "${1:-}" = -- ] && shift
    if [[ $name =~ ^(application|archive|batches|cluster|data|deleting|encryption|large|live|multi|python|relevance|scale|scaling|server|sqlite|streaming|tables|tenants|typos|url)$ ]]; then
        "bench_$name" "$@"
        return
    fi
    configure_release
    build release
    if [[ $name =~ ^(ann|arm|calls|engine|text)$ ]]; then
        "bench_$name" "$@"
        return
    fi
    local program ran=0
    for program in "$BUILD"/release/bench/*; do
        [ -f "$program" ] && [ -x "$program" ] || continue
        [ -z "$name" ] || [ "$(basename "$program")" = "$name" ] || continue
        say "running $(basename "$program")"
        "$program" "$@"
        ran=$((ran + 1))
    done
    [ "$ran" -gt 0 ] || fail "no benchmark ${name:+named $name }in bench/"
}

verb_format() {
    need_packages git clang-format-14
    git ls-files -z --cached --others --exclude-standard -- \
        '*.h' '*.hpp' '*.c' '*.cc' | xargs -0 -r ls -d 2>/dev/null | xargs -d '\n' -r clang-format-14 -i
    say "formatted all C and C++ files"
}

verb_clean() {
    rm -rf "$BUILD"
    if [ "${1:-}" = --all ]; then rm -rf "$CACHE"; fi
    say "deleted ${BUILD#"$ROOT"/}"
}
