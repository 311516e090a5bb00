"""Tests `grape import --from-qdrant` against a stand-in for Qdrant."""

import itertools
import json
import os
import pathlib
import shutil
import signal
import uuid
from unittest import mock

from cli_support import grape, start
from qdrant_stand_in import Collection, StandIn, order

os.environ.update(no_proxy="*", QDRANT_API_KEY="")
SCROLL = "points/scroll"


def points_of(ids, **more):
    return [{"id": each, "vector": [i, 1], "payload": {"n": i}, **more} for i, each in enumerate(ids)]


def words_of(server, *words):
    return "import", "db", *words, "--from-qdrant", server.url, "--no-optimize", "--quiet"


def request(folder, operation, **members):
    return grape(folder, "request", "db", json.dumps({operation: members})).json()


def names(place):
    return sorted(each["name"] for each in request(place, "get_collections")["collections"])


def stored(folder, name):
    found = request(folder, "scroll_points", collection_name=name, limit=100_000, with_vector=True)["points"]
    return [{key: each[key] for key in ("id", "vector", "payload")} for each in found]


def ids_of(folder, name):
    return [each["id"] for each in request(folder, "scroll_points", collection_name=name, limit=100_000)["points"]]


def keyed(**ids_by_key):
    collection = Collection(itertools.chain(*(points_of(ids, shard_key=key) for key, ids in ids_by_key.items())))
    collection.params["sharding_method"] = "custom"
    return collection


def shard_keys_lose_no_point(folder):
    with StandIn(c=keyed(a=range(1, 10), b=range(8, 20))) as server:
        grape(folder, *words_of(server, "--into", "kept"), "c")
        assert ids_of(folder, "kept") == sorted([*(f"{i:020}@a" for i in range(1, 10)),
                                                 *(f"{i:020}@b" for i in range(8, 20))])
        grape(folder, *words_of(server, "--split-shard-keys"))
        assert (ids_of(folder, "c-a"), ids_of(folder, "c-b")) == ([*range(1, 10)], [*range(8, 20)])
        merging = words_of(server, "--shard-key-field", "tenant")
        grape(folder, *merging, code=4, text='point 8 of the shard key "b": the shard key "a" has this id too')
        assert "c" not in names(folder)
        server.collections["c"].points[-1]["payload"]["tenant"] = "other"
        server.collections["c"].points[-2]["payload"]["tenant"] = "b"
        skipped = grape(folder, *merging, "--skip-refused", "--json").json()["skipped"]
        assert [each.split()[3] for each in skipped] == ["8", "9", "19"] and "another value at 'tenant'" in skipped[2]
        assert [(each["id"], each["payload"]["tenant"]) for each in stored(folder, "c")] == [
            (i, "a" if i < 10 else "b") for i in range(1, 19)]
        assert names(folder) == ["c", "c-a", "c-b", "kept"]


def hidden_points_are_waited_for(folder):
    for member in ("length", "deferred_points"):
        source = Collection(points_of(range(2)))
        source.queue[member] = 5
        with StandIn(c=source) as server:
            grape(folder, *words_of(server, "--replace", "--wait", 0), code=6, text="the server still hides")
            assert not server.pages()

            def settle(_name, route, _body, source=source, member=member):
                if route == "" and source.queue[member] != 0:
                    source.queue[member] -= 1
                    source.points = points_of(range(50 if source.queue[member] == 0 else 2))

            server.before = settle
            grape(folder, *words_of(server, "--replace"), text="waits for the server's")
            assert stored(folder, "c") == points_of(range(50))


def a_source_that_changes_is_noticed_and_replaces_nothing(folder):
    changes = {"the server has 31 points, but 30 arrived": lambda points: points.append(*points_of([0])),
               "the server has 29 points, but 30 arrived": lambda points: points.pop(0),
               "the server no longer has point 1": lambda points: points[0].update(id=0),
               "point 2 has another payload": lambda points: points[1]["payload"].update(n=[1]),
               "point 3 has another vector": lambda points: points[2].update(vector=[2, 1.01])}
    with StandIn(c=Collection(points_of([77]))) as server:
        grape(folder, *words_of(server))
        for text, change in changes.items():
            source = server.collections["c"] = Collection(points_of(range(1, 31)))
            server.before = lambda _name, _route, body, change=change, source=source: (
                change(source.points) if body.get("offset") == 5 else None) and None
            grape(folder, *words_of(server, "--replace"), code=4, text=text)
            assert names(folder) == ["c"] and ids_of(folder, "c") == [77]


def all_settings_are_checked_before_any_point(folder):
    first, second = Collection(points_of([1])), Collection(points_of([2]))
    first.indexes = {"t": {"data_type": "text", "params": {"type": "text", "tokenizer": "newer"}},
                     "n": {"data_type": "integer"}}
    first.config["hnsw_config"]["ef_construct"] = 1
    first.config["strict_mode_config"] = {"enabled": True, "max_timeout": 7, "newer_flag": False, "newer_limit": 5}
    first.aliases = ["docs:prod", "a/b"]
    with StandIn(**{"first": first, "old:name": second}) as server:
        error = grape(folder, *words_of(server), code=4).err
        for part in ("the index of 't'", "newer_limit", "the alias 'a/b'", "the name 'old:name'"):
            assert part in error, error
        assert not server.pages() and not os.listdir(folder)
        grape(folder, *words_of(server, "--skip-refused"), code=4, text="with --into")
        grape(folder, *words_of(server, "old:name", "--into", "second"))
        summary = grape(folder, *words_of(server, "first", "--skip-refused", "--json")).json()
        assert (summary["points"], len(summary["skipped"]), len(summary["warnings"])) == (1, 3, 2), summary
        info = request(folder, "get_collection", collection_name="docs:prod")
        assert list(info["payload_schema"]) == ["n"] and info["config"]["hnsw_config"]["m"] == 16
        assert info["config"]["strict_mode_config"] == {"enabled": True, "max_timeout": 7}
        assert ids_of(folder, "second") == [2]
        second.config["strict_mode_config"] = {"enabled": True, "require_tenant_filter": True}
        grape(folder, *words_of(server, "old:name", "--into", "third"), code=4, text="turn off require_tenant_filter")


def names_that_are_taken_are_found_first(folder):
    source = Collection(points_of([1]))
    source.aliases = ["alias"]
    with StandIn(c=source) as server:
        grape(folder, *words_of(server))
        server.requests.clear()
        grape(folder, *words_of(server), code=5, text="use --replace")
        grape(folder, *words_of(server, "c", "--into", "alias", "--replace"), code=5, text="exists as an alias")
        source.aliases = ["c"]
        grape(folder, *words_of(server, "c", "--into", "d", "--replace"), code=5, text="exists as a collection")
        assert not server.pages() and names(folder) == ["c"]


def refused_points_are_named_and_stop_no_other_collection(folder):
    points = points_of([*range(40), 2**64 - 1, str(uuid.UUID(int=5))])
    points[3]["vector"] = [0, 0]
    points[4]["payload"] = {"text": '\\"' + "[" * 100}
    points[7]["payload"] = json.loads('{"a":' * 70 + '"]}"' + "}" * 70)
    points[25]["payload"] = {"large": "x" * (5 << 20)}
    with StandIn(a=Collection(points, "Cosine"), b=Collection(points_of([1]))) as server:
        grape(folder, *words_of(server), code=4, text="collection 'a' is incomplete: point 7: payload")
        assert "a" not in names(folder) and ids_of(folder, "b") == [1]
        done = grape(folder, *words_of(server, "--skip-refused"), text="'b' is kept from an earlier run")
        assert [line.split(":")[1] for line in done.out.splitlines() if "skipped" in line] == [" point 7", " point 25"]
        assert names(folder) == ["a", "b"]
        assert [(each["id"], each["payload"]) for each in stored(folder, "a")] == [
            (each["id"], each["payload"]) for each in points if each["id"] not in (7, 25)]


def pages_follow_their_bytes(folder):
    large = [{"id": i, "vector": [i, 1], "payload": {"text": "x" * (2 << 20)}} for i in range(21)]
    with StandIn(large=Collection(large), small=Collection(points_of(range(3000)))) as server:
        grape(folder, *words_of(server, "large"))
        assert [each["limit"] for each in server.pages()] == [4, 7, 7, 7]
        assert request(folder, "count_points", collection_name="large")["count"] == 21
        server.requests.clear()
        grape(folder, *words_of(server, "small"))
        assert [each["limit"] for each in server.pages()] == [4, 16, 64, 256, 1000, 1000, 1000]


def strict_mode_of_the_source_is_obeyed_and_copied_last(folder):
    source = Collection(points_of(range(10)))
    limits = {"enabled": True, "max_query_limit": 3, "search_allow_exact": False, "max_points_count": 1}
    source.config["strict_mode_config"] = limits
    with StandIn(c=source) as server:
        assert grape(folder, *words_of(server, "--json")).json()["points"] == 10
        assert request(folder, "get_collection", collection_name="c")["config"]["strict_mode_config"] == limits


def errors_that_pass_are_repeated(folder):
    faults = iter([None, *itertools.chain(*((each, None) for each in (503, 408, "close", 429, "cut", 500, 502, 504)))])
    with StandIn(c=Collection(points_of(range(200)))) as server:
        server.before = lambda *_: next(faults, None)
        grape(folder, *words_of(server), text="trying again")
        assert next(faults, "used") == "used" and stored(folder, "c") == points_of(range(200))
        # A rate limit never lets through what costs more than its whole budget.
        server.before = lambda _name, _route, body: 429 if body.get("limit", 0) > 100 else None
        grape(folder, *words_of(server, "--replace"))
        server.before = lambda _name, route, _body: 503 if route == SCROLL else None
        grape(folder, *words_of(server, "--replace", "--wait", 1), code=8, text="the server is not available")
        server.requests.clear()
        server.before = lambda _name, route, _body: 400 if route == SCROLL else None
        grape(folder, *words_of(server, "--replace"), code=8, text="status 400")
        assert len(server.pages()) == 1 and stored(folder, "c") == points_of(range(200))


def stopped_at(folder, server, words, is_due, stop=signal.SIGKILL):
    """Runs an import that gets a signal while it waits for a response. Returns its exit code."""
    started = []

    def before(*request):
        if is_due(*request):
            while not started:
                os.sched_yield()
            started[0].send_signal(stop)
            # A thread of the import takes the signal. An earlier response could overtake that thread.
            started[0].wait()

    server.before = before
    started.append(start(folder, *words))
    started[0].communicate()
    server.before = lambda *_: None
    return started[0].returncode


def an_import_that_is_killed_at_any_request_gives_the_same_copy(folder):
    points = points_of([*range(6), *(str(uuid.UUID(int=i)) for i in range(3))])
    points[1]["vector"] = [1, 2, 3]
    with StandIn(a=Collection(points), b=keyed(x=[1], y=[2])) as server:
        server.collections["a"].aliases = ["alias"]
        words = words_of(server, "--skip-refused", "--shard-key-field", "key", "--json")
        expected = grape(folder, *words).json()
        copies = stored(folder, "alias"), stored(folder, "b")
        assert copies[0] == sorted(points[:1] + points[2:], key=lambda each: order(each["id"]))
        first = next(i for i, (_, route, _) in enumerate(server.requests) if route == SCROLL)
        for number in range(first, len(server.requests)):
            place, counter = f"{folder}/{number}", itertools.count()
            os.mkdir(place)
            assert stopped_at(place, server, words, lambda *_, n=number, c=counter: next(c) == n) == -signal.SIGKILL
            assert {**grape(place, *words).json(), "warnings": []} == expected, number
            assert names(place) == ["a", "b"] and (stored(place, "alias"), stored(place, "b")) == copies, number


def without_libcurl_the_program_curl_copies_and_a_signal_ends_its_wait(folder):
    tools = pathlib.Path(folder, "tools")
    tools.mkdir()
    for name in "libcurl.so.4", "libcurl-gnutls.so.4":
        (tools / name).touch()  # the search for a library ends at an empty file
    (tools / "curl").write_text(
        f'#!/bin/sh\nunset LD_LIBRARY_PATH\necho $$ >"{tools}/pid"\nexec "{shutil.which("curl")}" "$@"\n')
    (tools / "curl").chmod(0o755)
    hidden = mock.patch.dict(os.environ, LD_LIBRARY_PATH=str(tools), PATH=f"{tools}:{os.environ['PATH']}")
    with hidden, StandIn(c=Collection(points_of(range(50)))) as server:
        words = words_of(server, "--replace")
        for stop in signal.SIGINT, signal.SIGTERM:
            assert stopped_at(folder, server, words, lambda _name, route, _body: route == SCROLL, stop) == 130
            assert not os.path.exists("/proc/" + (tools / "pid").read_text().strip())
        grape(folder, *words)
    assert stored(folder, "c") == points_of(range(50))


def a_repeated_import_continues_unless_the_source_has_changed(folder):
    source = Collection(points_of(range(100)))
    with StandIn(c=source) as server:
        words = words_of(server, "--replace")
        for change, more, first, text in [(lambda: None, [], 20, "continues after 20 points"),
                                          (lambda: None, ["--restart"], None, None),
                                          (lambda: source.points[3].update(payload={}), [], None, "begins again"),
                                          (lambda: source.indexes.update(n={"data_type": "integer"}), [], None, None),
                                          (lambda: source.indexes.update(k={"data_type": "keyword"}), [], None, None),
                                          (lambda: source.indexes.update(n=source.indexes.pop("n")), [], 20, None)]:
            assert stopped_at(folder, server, words, lambda *sent: sent[2].get("offset") == 20, signal.SIGINT) == 130
            change()
            server.requests.clear()
            grape(folder, *words, *more, text=text)
            assert server.pages()[0]["offset"] == first
            assert names(folder) == ["c"] and stored(folder, "c") == source.points


def a_finished_collection_is_kept_only_if_it_equals_its_source(folder):
    source, refused = Collection(points_of(range(5))), Collection([{"id": 1, "vector": [1]}])
    with StandIn(a=source, b=refused) as server, StandIn(a=source, b=Collection([])) as other:
        grape(folder, *words_of(server), code=4, text="'b' is incomplete")
        grape(folder, *words_of(other), code=5, text="'a' already exists")
        for source.points, text in [(points_of(range(50)), "the server now has 50 points"),
                                    (points_of(range(4, -1, -1)), "has another payload")]:
            grape(folder, *words_of(server, "--skip-refused"), code=5, text=text)
        source.points = points_of(range(5))
        assert "'a' is kept" in grape(folder, *words_of(server, "--skip-refused", "--json")).json()["warnings"][0]


def odd_keys_datatypes_and_slow_counts_do_not_stop_an_import(folder):
    source = keyed(**{"eu/west": [1], "org:1": [1, 2]})
    source.params["vectors"]["datatype"] = "turbo4"
    with StandIn(c=source) as server:
        server.before = lambda _name, route, _body: 408 if route == "points/count" else None
        warnings = grape(folder, *words_of(server, "--split-shard-keys", "--json")).json()["warnings"]
        assert len(warnings) == 2 and "becomes 'c-eu_west'" in warnings[0], warnings
        assert (ids_of(folder, "c-eu_west"), ids_of(folder, "c-org_1")) == ([1], [1, 2])


def wrong_options_name_their_cause(folder):
    os.mkdir(folder + "/local")
    with open(folder + "/local/meta.json", "w", encoding="ascii") as file:
        file.write("{}")
    for words, text in [(["--from-qdrant", "local"], "needs the command grape of the Python package"),
                        (["--from-qdrant", "local", "--into", "a"], "the argument COLLECTION"),
                        (["--from-qdrant", "local", "--shard-key-field", "a.b"], "must consist of letters"),
                        (["c", "a.npy", "--skip-refused"], "requires --from-qdrant")]:
        grape(folder, "import", "db", *words, code=2, text=text)
