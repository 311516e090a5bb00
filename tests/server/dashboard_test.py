"""Tests the dashboard in Chromium, through WebDriver."""

import hashlib
import json
import os
import pathlib
import random
import sys

import pytest
from dashboard_support import open_page, wait_for
from server_support import ROOT, Server, program, wait_until

sys.path.append(os.path.join(ROOT, "tests", "cluster"))
from cluster_support import Cluster
from provider_test import MODEL, Provider, start, upsert

MARKUP = "<img src=x onerror=alert(1)>"
LARGEST = 2**64 - 1


def create(server, name, points, **settings):
    body = {"vectors": {"size": 2, "distance": "Dot"}, **settings}
    assert server.send("PUT", f"/collections/{name}", body).result
    assert server.send("PUT", f"/collections/{name}/points", {"points": points}).result


def message_of(reply):
    return json.loads(reply.body)["status"]["error"]


def texts(*values):
    return [str(each) for each in values]


def the_page_shows_and_searches_points(folder):
    with Server(folder, service__api_key="k") as server:
        server.fill("a", 30)
        server.fill("b")
        server.send("PUT", "/collections/a/points", {"points": [
            {"id": key, "vector": [-1, 9], "payload": {"text": MARKUP}} for key in (0, LARGEST)]})
        with open_page(server) as page:
            page.enter("#key", "wrong")
            assert page.text("#error") and page.texts("#login")
            page.enter("#key", "k")
            assert page.ids() == texts(*range(20)) and not page.texts("#login")
            assert page.texts("#collections a") == ["a", "b"] and "32" in page.texts("#facts dd")
            assert page.column("#points", "text")[0] == MARKUP and not page.texts("img")
            assert len(page.texts("circle")) == 32
            page.follow("#next")
            assert page.ids() == texts(*range(20, 31), LARGEST) and not page.texts("#next")
            for kind, query, ids in [("Words", "ONERROR", [0, LARGEST]), ("Similar to id", str(LARGEST), [0, 1]),
                                     ("Id", str(LARGEST), [LARGEST]), ("Vector", "[1, 0]", [30, 29])]:
                page.search(kind, query)
                assert page.ids()[:2] == texts(*ids), kind
            page.follow("#next")
            assert page.ids()[:2] == texts(10, 9)
            page.send("/back")
            wait_for(lambda: page.ids()[:2], texts(30, 29))
            page.search("Similar to id", "77")
            assert "77" in page.text("#error") and not page.rows("#points")
            page.search("Vector", "1, x")
            assert page.text("#error") == 'vector: "x" is not a number'
            page.follow("#collections li:last-child a")
            assert page.ids() == texts(1, 2, 3)
            page.wait_for("#metrics dd", lambda values: "35" in values)
            page.click("#logout")
            page.wait_for("#login", bool)


def payloads_are_columns_and_a_point_is_shown_whole(folder):
    passage = "word " * 300 + "end"
    payload = {"content": passage, "meta": {"source": "a.txt", MARKUP: LARGEST - 1}, "tags": ["x", "y"]}
    with Server(folder) as server:
        create(server, "c", [{"id": 2**53 + 1, "vector": [1, 2], "payload": payload},
                             {"id": "17", "vector": [3, 4], "payload": {"tags": None}}])
        create(server, "wide", [{"id": "01234567-89ab-4def-8123-456789abcdef", "vector": [1, 2],
                                 "payload": {f"f{i}": i for i in range(30)}}])
        with open_page(server) as page:
            assert page.ids() == texts(2**53 + 1, '"17"') and page.column("#points", "tags") == ["x, y", "null"]
            row = page.rows("#points")[0]
            assert row["content"] == passage[:160] + "…" and row["meta.source"] == "a.txt"
            assert row[f'meta."{MARKUP}"'] == str(LARGEST - 1)
            page.click("#points td.id button")
            page.wait_for("#point-title", [f"Point {2**53 + 1}"])
            assert passage in page.texts("#point dd") and not page.texts("img")
            page.click("#point details:last-child summary")
            shown = json.loads(page.text("#point pre"))
            assert (shown["id"], shown["payload"], shown["vector"]) == (2**53 + 1, payload, [1, 2])
            page.follow("#point-similar")
            assert page.ids() == ['"17"']
            page.follow("#points td.actions button")
            assert page.ids() == texts(2**53 + 1)
            page.follow("#collections li:last-child a")
            assert page.column("#points", "…") == ["6 more"] and page.ids() == ["0123…abcdef"]
            page.click("#points td:last-child button")
            page.wait_for("#point dt", lambda names: len(names) == 30)


def a_collection_with_a_model_takes_questions(folder):
    notes = ["order 4471", "x", "a long note on something else"]
    with Provider("openai") as provider, start(folder, provider) as server:
        assert upsert(server, notes).result
        for i, note in enumerate(notes):
            assert server.send("POST", "/collections/c/points/payload", {"points": [i], "payload": {"t": note}}).result
        with open_page(server, "#c") as page:
            for query in ({"text": "4471", "model": MODEL}, {"ask": {"text": "4471", "model": MODEL, "field": "t"}}):
                page.enter("#query", "4471")
                found = server.send("POST", "/collections/c/points/query", {"query": query}).result["points"]
                assert page.ids() == texts(*(each["id"] for each in found)) and "Best answers" in page.text("#caption")
                assert [float(each) for each in page.column("#points", "Score")] == pytest.approx(
                    [each["score"] for each in found], rel=0.01)
                assert server.send("PUT", "/collections/c/index", {"field_name": "t", "field_schema": "text"}).result
            create(server, "d", [{"id": 7, "vector": [1, 1], "payload": {"t": "oak"}}],
                   vectors={"size": 2, "distance": "Dot", "model": "elsewhere"})
            assert server.send("PUT", "/collections/d/index", {"field_name": "t", "field_schema": "text"}).result
        with open_page(server, "#d") as page:
            page.enter("#query", "oak")
            assert page.ids() == ["7"] and "no embedder is registered" in page.text("#caption")


def words_are_ranked_by_any_text_index_and_filtered(folder):
    uses = ["Wood for ships and for houses", "bows", "ships", "wood for barrels"]
    names = ["oak", "yew", "pine", "ships"]
    with Server(folder) as server:
        create(server, "c", [{"id": i, "vector": [i, 1], "payload": {"use": use, "name": names[i], "n": LARGEST - i}}
                             for i, use in enumerate(uses)])
        with open_page(server, "#c?query=wood") as page:
            assert page.ids() == texts(0, 3) and "not ranked" in page.text("#hint")
            for field in ("use", "name"):
                assert server.send("PUT", "/collections/c/index", {"field_name": field, "field_schema": "text"}).result
            page.search("Words", "ships of wood")
            assert page.ids() == texts(3) and not page.texts("#hint")
            page.choose("#field", "in use")
            page.settle()
            body = {"query": {"text": "ships of wood"}, "using": "use"}
            ranked = [each["id"] for each in server.send("POST", "/collections/c/points/query", body).result["points"]]
            assert page.ids() == texts(*ranked) and sorted(ranked) == [0, 2, 3]
            page.search("Words", "ships of wood", "name != oak")
            assert page.ids() == texts(*(each for each in ranked if each != 0))
            for wrong in ("name = 'a = b' and nmae not in (oak)", '{"must": [{"is_null": {"key": "nmae.a"}}]}'):
                page.search("Words", "ships", wrong)
                wait_until(lambda: page.texts("#hint") == ['The first points have no field "nmae", only: n, name, use'])
            page.search("Words", "", "name in (oak, yew)")
            assert page.ids() == texts(0, 1) and "2 points" in page.text("#caption")
            page.search("Vector", "1 0", json.dumps({"must": {"key": "n", "match": {"value": LARGEST - 2}}}))
            assert page.ids() == texts(2)
            page.follow("#request")
            page.click("#send")
            page.wait_for("#response", lambda shown: '"name": "pine"' in shown[0])
            page.follow("#collections a")
            page.search("Words", "", "name =")
            refusal = server.send("POST", "/collections/c/points/scroll", {"filter": "name ="})
            assert page.text("#error") == message_of(refusal)


def the_map_has_colours_and_marks_the_results(folder):
    points = [{"id": i, "vector": {"v": [i, i % 7]}, "payload": {"n": i, "kind": "tree" if i % 3 else MARKUP}}
              for i in range(500)]
    vectors = {"v": {"size": 2, "distance": "Dot"}}
    with Server(folder) as server:
        create(server, "c", points, vectors=vectors)
        create(server, "strict", points[:3], vectors=vectors,
               strict_mode_config={"enabled": True, "max_query_limit": 50})
        with open_page(server) as page:
            assert len(page.texts("circle")) == 400 and not page.texts("circle.result")
            assert page.texts("#legend li") == ["tree", MARKUP] and not page.texts("img")
            assert {int(title.split(":")[0]) % 3 for title in page.texts("circle.category1")} == {0}
            page.search("Vector", "1 0")
            assert sorted(title.split(":")[0] for title in page.texts("circle.result")) == texts(*range(480, 500))
            page.choose("#colour", "n")
            page.wait_for("circle.result.range4", lambda titles: len(titles) == 20)
            assert page.texts("#legend li")[4].endswith(" to 499")
            # Circles overlap, so a click at a position could hit another one.
            title = page.run("const last = document.querySelector('circle:last-child');"
                             "last.dispatchEvent(new MouseEvent('click')); return last.textContent")
            page.settle()
            assert page.text("#caption").startswith(f"Similar to {title.split(':')[0]},")
            page.click("#with-map")
            assert not page.texts("#figure")
            page.click("#with-map")
            page.follow("#collections li:last-child a")
            assert page.ids() == texts(0, 1, 2) and "50" in page.text("#map-caption") and not page.texts("circle")


def send_in_console(page, request=None):
    if request:
        page.fill("#editor", request)
    page.click("#send")
    page.wait_for("#send:enabled", bool)
    return page.text("#outcome")


def the_console_sends_requests_as_they_are_typed(folder):
    with Server(folder) as server, open_page(server) as page:
        assert "No collections" in page.text("#overview")
        page.follow("#pages [href='#/console']")
        for title in page.run("return [...document.querySelector('#examples')].slice(1).map((each) => each.text)"):
            page.choose("#examples", title)
            assert send_in_console(page).startswith("Status 200"), title
        send_in_console(page, 'put collections/c\n{"vectors": {}, "change_feed_commits": 9}')
        page.wait_for("#collections a", ["c"])
        payload = {"a": [1.0, {}], "b": MARKUP + '\\", {['}
        send_in_console(page, "PUT /collections/c/points\n" + json.dumps({"points": [
            {"id": LARGEST, "vector": {}, "payload": payload}]}))
        server.send("PUT", "/collections/c/points",
                    {"points": [{"id": 1, "vector": {}, "payload": {"a": "b" * 600_000}}]})
        send_in_console(page, f"GET /collections/c/points/{LARGEST}")
        shown = json.loads(page.text("#response"))["result"]
        assert (shown["id"], shown["payload"]) == (LARGEST, payload) and not page.texts("img")
        assert "cut after" in send_in_console(page, "GET /collections/c/points/1")
        assert page.text("#response").endswith("b…")
        assert send_in_console(page, "GET /collections/d").startswith("Status 404") and "`d`" in page.text("#response")
        for request in ("DELETE /collections/c#d", "DELETE /collections/d/%2e./c", "collections"):
            assert not send_in_console(page, request) and page.text("#error").startswith(("path:", "request:"))
        assert server.count() == 2
        page.fill("#editor", "GET /collections/c/changes/stream?from_version=1")
        page.click("#send")
        page.wait_for("#response", lambda shown: str(LARGEST) in shown[0])
        page.click("#stop")
        page.wait_for("#outcome", ["Status 200 stopped"])


def download(page, folder):
    """Downloads the first snapshot of the list, and checks its checksum."""
    page.send("/goog/cdp/execute", {"cmd": "Browser.setDownloadBehavior",
                                    "params": {"behavior": "allow", "downloadPath": folder}})
    [row] = wait_for(lambda: page.rows("#snapshots"), bool)
    page.click("#snapshots button:first-child")
    path = pathlib.Path(folder, row["Name"])
    wait_for(lambda: hashlib.sha256(path.read_bytes()).hexdigest(), row["SHA-256"])
    return path


def upload(page, path, name):
    page.act("#upload", "value", {"text": str(path)})
    page.fill("#target", name)
    page.click("#restore button")


def snapshots_are_created_downloaded_restored_and_deleted(folder):
    with Server(folder, service__api_key="k", service__read_only_api_key="r") as server:
        server.fill()
        with open_page(server, "#c/snapshots") as page:
            page.enter("#key", "r")
            page.click("#create-snapshot")
            refusal = server.send("POST", "/collections/c/snapshots", headers={"api-key": "r"})
            page.wait_for("#error", [message_of(refusal)])
            page.enter("#key", "k")
            page.click("#create-snapshot")
            path = download(page, folder)
            assert server.send("POST", "/collections/c/points/delete", {"points": [1]}).result
            upload(page, path, "c")
            assert '"c"' in page.answer("dismiss") and server.count() == 2
            page.click("#restore button")
            page.answer("accept")
            wait_for(page.ids, texts(1, 2, 3))
            page.follow("#tabs li:last-child a")
            for answer, left in (("dismiss", 1), ("accept", 0)):
                page.click("#snapshots button:last-child")
                assert path.name in page.answer(answer)
                wait_for(lambda: len(page.rows("#snapshots")), left)
                assert len(server.send("GET", "/collections/c/snapshots").result) == left


def a_snapshot_of_all_collections_needs_no_key(folder):
    with Server(folder) as server:
        server.fill()
        with open_page(server, "#/snapshots") as page:
            page.click("#create-snapshot")
            path = download(page, folder)
            pathlib.Path(folder, "wrong").write_bytes(b"not a snapshot")
            upload(page, pathlib.Path(folder, "wrong"), "copy")
            page.wait_for("#error", lambda shown: shown and "snapshot" in shown[0])
            upload(page, path, "copy")
            page.wait_for("#collections a", ["c", "copy"])
            wait_for(page.ids, texts(1, 2, 3))


def indexes_are_shown_with_their_recall(folder):
    numbers = random.Random(1)
    with Server(folder) as server:
        create(server, "c", [{"id": i, "vector": [numbers.random() for _ in range(8)], "payload": {"n": i}}
                             for i in range(200)],
               vectors={"size": 8, "distance": "Euclid"}, optimizers_config={"indexing_threshold": 1})
        assert server.send("PUT", "/collections/c/index", {"field_name": "n", "field_schema": "integer"}).result
        server.fill("small")
        info = wait_for(lambda: server.send("GET", "/collections/c").result,
                        lambda info: info["status"] == "green" and info["indexed_vectors_count"] == 200)
        graph = info["grape"]["graphs"][""]
        with open_page(server, "#c/indexes") as page:
            [row] = page.rows("#vector-indexes")
            assert (row["Index"], row["Layout"]) == (graph["method"], graph["layout"])
            assert abs(float(row["Recall"].removesuffix(" %")) - 100 * graph["recall"]) <= 0.1
            assert page.rows("#payload-indexes") == [{"Field": "n", "Type": "integer", "Points": "200", "Options": ""}]
            page.follow("#pages [href='#/overview']")
            assert page.column("#overview", "Recall") == [row["Recall"], "exact"]
            assert "store" in page.column("#health", "Check")
            page.follow("#pages [href='#/cluster']")
            assert page.texts("#single") and not page.texts("#cluster")


def collections_can_have_any_name(folder):
    with Server(folder) as server:
        server.fill("..")
        server.fill("a%20%23%25&b", 1)
        with open_page(server) as page:
            assert page.text("#name") == ".." and "needs an alias" in page.text("#error")
            page.follow("#error a")
            assert send_in_console(page).startswith("Status 200")
            page.follow("#collections li:first-child a")
            assert page.ids() == texts(1, 2, 3)
            page.follow("#collections li:last-child a")
            assert page.text("#name") == "a #%&b" and page.ids() == texts(1)


def a_cluster_is_shown_even_without_a_majority(folder):
    if b"built without cluster mode" in pathlib.Path(program()).read_bytes():
        pytest.skip("the server has no cluster mode")
    with Cluster(folder, size=2) as cluster:
        cluster.create()
        cluster.wait_for_replicas([1, 2])
        cluster.leader()
        with open_page(cluster[1], "#/cluster") as page:
            wait_for(lambda: page.column("#nodes", "State"), ["up", "up"])
            wait_for(lambda: sorted(page.column("#replicas", "Role")), ["follower", "leader"])
            cluster.kill(2)
            wait_for(lambda: page.column("#nodes", "State"), ["up", "silent"])
            page.send("/refresh")
            wait_for(lambda: page.column("#replicas", "State"), ["Active", "Dead"])
            assert "critical" in page.column("#node-health", "Level") and not page.texts("#error")


def the_page_may_load_nothing_from_other_sites(folder):
    with Server(folder) as server:
        assert server.send("GET", "/dashboard").headers["content-security-policy"].startswith("default-src 'self';")


def a_directory_can_replace_the_page(folder):
    os.makedirs(folder + "/static/a b")
    for name in ("index.html", "a b/c.js"):
        with open(f"{folder}/static/{name}", "w", encoding="ascii") as file:
            file.write(name)
    os.symlink("../log", folder + "/static/link")
    with Server(folder, service__static_content_dir="static") as server:
        assert server.send("GET", "/dashboard/").body == b"index.html"
        assert server.send("GET", "/dashboard/a%20b/c.js").headers["content-type"] == "text/javascript"
        assert all(server.send("GET", "/dashboard/" + name).status == 404 for name in ("link", "../log", "page.js"))
    with Server(folder, service__enable_static_content=False) as server:
        assert server.send("GET", "/dashboard").status == 404
