"""Tests the library in programs with unusual settings. Each case starts a program of its own."""

import itertools
import os
import pathlib
import platform
import shutil
import subprocess
import sys
import textwrap

import grapedb
import pytest
from programs import ROOT

PACKAGE = pathlib.Path(grapedb.__file__).parent
(LIBRARY,) = {each.resolve() for each in PACKAGE.glob("libgrape*.so*") if each.is_file()}


def run_python(folder, text):
    program = "import contextlib, ctypes, os, resource, grapedb, numpy as np\n" + textwrap.dedent(text)
    return subprocess.check_output([sys.executable, "-c", program], cwd=folder, text=True, timeout=300,
                                   env=os.environ | {"PYTHONPATH": str(PACKAGE.parent)})


def run_c(folder, text, *options):
    headers = [f"-include{name}.h" for name in ("assert", "stdio", "stdlib", "grape/grape")]
    subprocess.run(["cc", "-xc", "-", "-xnone", f"-I{ROOT}/capi/include", *headers, LIBRARY,
                    f"-Wl,-rpath,{LIBRARY.parent}", *options], input=text, text=True, cwd=folder, check=True)
    return subprocess.check_output(["./a.out"], cwd=folder, text=True, timeout=300)


@pytest.mark.parametrize(("streams", "moment"), list(itertools.product([(2,), (0, 1, 2)], ["before", "after"])))
def test_no_file_or_socket_takes_the_place_of_a_closed_stream(folder, streams, moment):
    run_python(folder, f"""
        def close_streams(moment):
            for each in {streams} * (moment == {moment!r}):
                os.close(each)
        close_streams("before")
        owner = grapedb.open("db")
        close_streams("after")
        guest = grapedb.open("db")
        guest.create_collection("c", dim=64).upsert(range(500), np.ones((500, 64)))
        for each in {streams}:
            assert os.readlink(f"/proc/self/fd/{{each}}") == os.devnull
            with contextlib.suppress(OSError):
                os.write(each, b"a message")
        os._exit(0)""")
    with grapedb.open(f"{folder}/db") as db:
        assert db.collection("c").count() == 500 and not db.verify()["problems"]


FLOAT_HOST = r"""
#include <fenv.h>
#include <string.h>
int main(void) {
    const char* requests[] = {
        "{'create_collection':{'collection_name':'c','vectors':{'size':3,'distance':'Euclid'}}}",
        "{'upsert_points':{'collection_name':'c','points':[{'id':1,'vector':[0.1,0.7,0.3]},{'id':2,'vector':[0,0,0]}]}}",
        "{'query_points':{'collection_name':'c','query':[0.9,0.2,1.3],'with_vector':true}}",
        "{'query_points':{'collection_name':'c','query':[3e-21,0,0]}}",
        "{'query_points':{'collection_name':'c','query':[3e30,0,0]}}",
        "{'query_points':{'collection_name':'c','prefetch':{},'query':{'formula':{'ln':0}}}}"};
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    grape_db* db;
    SETTING;
    const int rounding = fegetround(), traps = fegetexcept();
    options.flags = GRAPE_OPEN_IN_MEMORY;
    assert(grape_open(NULL, &options, &db, NULL) == GRAPE_OK);
    for (int i = 0; i < 6; i++) {
        grape_buffer reply = GRAPE_BUFFER_INIT;
        char* json = strdup(requests[i]);
        for (char* at; (at = strchr(json, '\'')) != NULL;) *at = '"';
        if (ask(db, json, &reply, NULL) == GRAPE_OK) puts(timeless(&reply));
        assert(fegetround() == rounding && fegetexcept() == traps);
    }
}
"""


def test_settings_for_floats_change_no_result_and_are_kept(folder):
    def replies(setting):
        capi = ROOT / "tests/capi"
        return run_c(folder, FLOAT_HOST, "-w", "-D_GNU_SOURCE", f"-DSETTING={setting}", f"-include{capi}/support.h",
                     capi / "support.c", capi / "describe.c", "-lm")

    usual = replies("")
    assert usual.count('"score"') >= 4
    settings = ["fesetround(FE_UPWARD)", "fesetround(FE_TOWARDZERO)", "feenableexcept(FE_ALL_EXCEPT)"]
    if platform.machine() == "x86_64":
        settings.append("__builtin_ia32_ldmxcsr(0x9fc0)")  # without subnormal numbers, as in audio plugins
    for setting in settings:
        assert replies(setting) == usual, setting


def test_numbers_beyond_float32_are_refused_in_a_program_that_traps_overflows(folder):
    program = """
        points = grapedb.open(":memory:").create_collection("c", dim=40)
        vectors = [form([number] + [1.0] * 39) for form in (list, np.array)
                   for number in (1e300, -1e300, 2.0**128 - 2.0**103, np.inf, np.nan)]
        ctypes.CDLL("libm.so.6").feenableexcept(TRAPS)
        for vector in vectors:
            for call in (points.search, lambda v: points.search_many([v]), lambda v: points.upsert([1], [v]),
                         lambda v: points.search([1] * 40, score_threshold=v[0])):
                try:
                    call(vector)
                except grapedb.InvalidError as error:
                    print(error)
        """
    usual = run_python(folder, program.replace("TRAPS", "0"))
    assert usual.count("a number is too large for float32") == 18
    assert run_python(folder, program.replace("TRAPS", "13")) == usual


def test_numbers_beyond_float32_are_refused_from_services_and_parquet(folder):
    output = run_python(folder, """
        from grapedb import _parquet, _service
        service, column = _service.Service("http://localhost/v1", "m"), _parquet._Column("v", "vector", "", "dense")
        ctypes.CDLL("libm.so.6").feenableexcept(13)
        for call in (lambda: service._read_vectors(b'{"data": [{"embedding": [1e300]}]}', 1),
                     lambda: column.put([1e300], {})):
            try:
                call()
            except grapedb.Error as error:
                print(error)
        """)
    assert "contains no vectors" in output and "column 'v': a number is too large" in output


@pytest.mark.parametrize("kib", [1000, 16_000])
def test_threads_have_room_beside_thread_local_data(folder, kib):
    run_c(folder, """
        __thread char own[KIB * 1024];
        int main(void) {
            grape_db* db;
            return grape_open("db", NULL, &db, NULL) || grape_create_collection(db, "c", 2, GRAPE_DOT, 0, NULL) ||
                   grape_flush(db, NULL) || grape_close(db, NULL);
        }""", f"-DKIB={kib}")
    with grapedb.open(f"{folder}/db") as db:
        assert db.collections() == ["c"]


def test_calls_fail_cleanly_after_the_program_has_shut_openssl_down(folder):
    output = run_c(folder, """
        #include <openssl/crypto.h>
        int main(void) {
            grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
            grape_error error = GRAPE_ERROR_INIT;
            grape_db* db;
            options.key = "passphrase:oak and elm";
            assert(grape_open("db", &options, &db, NULL) == GRAPE_OK);
            assert(grape_create_collection(db, "early", 2, GRAPE_DOT, 0, NULL) == GRAPE_OK);
            OPENSSL_cleanup();
            grape_create_collection(db, "late", 2, GRAPE_DOT, 0, &error);
            puts(error.message);
            grape_close(db, NULL);
        }""", "-lcrypto")
    assert "shut OpenSSL down" in output
    with grapedb.open(f"{folder}/db", key="passphrase:oak and elm") as db:
        assert db.collections() == ["early"] and not db.verify()["problems"]


def test_two_copies_of_the_library_keep_apart(folder):
    for name in "ab":
        shutil.copy(LIBRARY, f"{folder}/{name}.so")
    assert run_python(folder, """
        copies = {name: (ctypes.CDLL(f"./{name}.so", ctypes.RTLD_GLOBAL), ctypes.c_void_p()) for name in "ab"}
        for name, (library, db) in copies.items():
            assert library.grape_open(name.encode(), None, ctypes.byref(db), None) == 0
        print(*(library.grape_flush(db, None) for library, _ in copies.values() for _, db in copies.values()))
        """) == "0 -1 -1 0\n"
    assert " grape_" not in subprocess.check_output(["readelf", "--relocs", "--wide", LIBRARY], text=True)


def test_the_cache_of_open_files_follows_the_limit(folder):
    assert int(run_python(folder, """
        resource.setrlimit(resource.RLIMIT_NOFILE, (64, 64))
        with grapedb.open("db", durability="none") as db:
            for name in map(str, range(64)):
                vectors = {"size": 256, "distance": "Dot", "memory": "cold"}
                db.request({"create_collection": {"collection_name": name, "vectors": vectors}})
                db.collection(name).upsert(range(100), np.ones((100, 256)))
                db.flush()
                assert len(db.collection(name).search(np.ones(256))) == 10
            print(len(os.listdir("/proc/self/fd")))""")) < 48
