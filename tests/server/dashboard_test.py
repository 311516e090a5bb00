#!/usr/bin/env python3
"""Tests the dashboard in Chromium, through WebDriver: dashboard_test.py GRAPE_SERVER [CASE]."""

import contextlib
import http.client
import json
import os
import re
import subprocess
import sys

from server_support import Server, run_cases, wait_until

FLAGS = ["--headless", "--no-sandbox", "--disable-gpu", "--disable-background-networking", "--no-proxy-server",
         "--disable-component-update", "--disable-dev-shm-usage", "--window-size=1300,900"]
ATTACK = "<img src=x onerror=alert(1)>"


class Browser:
    def __init__(self, port, folder):
        self.port, self.path = port, "/session"
        options = {"goog:chromeOptions": {"args": [*FLAGS, f"--user-data-dir={folder}/profile"]}}
        self.path += "/" + self.send("", {"capabilities": {"alwaysMatch": options}})["sessionId"]

    def send(self, path, body=None, method="POST"):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=120)) as connection:
            connection.request(method, self.path + path, json.dumps(body or {}) if method == "POST" else None)
            response = connection.getresponse()
            value = json.load(response)["value"]
        assert response.status == 200, value
        return value

    def act(self, selector, action, body=None):
        [element] = self.send("/element", {"using": "css selector", "value": selector}).values()
        self.send(f"/element/{element}/{action}", body)

    def enter(self, selector, text):
        self.act(selector, "clear")
        self.act(selector, "value", {"text": text + "\n"})

    def texts(self, selector):
        """Returns the texts of the visible elements."""
        return self.send("/execute/sync", {"args": [selector], "script": """
            return [...document.querySelectorAll(arguments[0])]
                .filter((each) => each.checkVisibility()).map((each) => each.textContent)"""})

    def wait_for_ids(self, *first):
        wait_until(lambda: self.texts("td:first-child")[:len(first)] == [*map(str, first)], 30)


@contextlib.contextmanager
def open_browser(profiles):
    with subprocess.Popen(["chromedriver", "--port=0"], stdout=subprocess.PIPE, text=True) as driver:
        try:
            found = next(filter(None, (re.search(r"successfully on port (\d+)", line) for line in driver.stdout)))
            browser = Browser(int(found[1]), profiles)
            try:
                yield browser
            finally:
                browser.send("", method="DELETE")
        finally:
            driver.terminate()


def the_page_shows_and_searches_points(folder):
    largest = 2**64 - 1
    with Server(folder, service__api_key="k") as server, open_browser(folder) as browser:
        server.fill("a", 30)
        server.fill("b")
        server.send("PUT", "/collections/a/points", {"points": [
            {"id": key, "vector": [-1, 9], "payload": {"text": ATTACK}} for key in (0, largest)]})
        browser.send("/url", {"url": f"http://127.0.0.1:{server.port}/dashboard"})
        wait_until(lambda: browser.texts("#login"))
        browser.enter("#key", "k")
        browser.wait_for_ids(0, 1, 2)
        assert browser.texts("#collections a") == ["a", "b"] and "32" in browser.texts("#facts dd")
        assert ATTACK in browser.texts("td")[2] and not browser.texts("td img")
        wait_until(lambda: len(browser.texts("circle")) == 32 and "35" in browser.texts("#metrics dd"))
        browser.act("#next", "click")
        browser.wait_for_ids(20, 21)
        for kind, text, ids in [("words", "onerror", [0, largest]), ("vector", "[1, 0]", [30, 29]),
                                ("example", str(largest), [0, 1])]:
            browser.act(f"#kind [value={kind}]", "click")
            browser.enter("#query", text)
            browser.wait_for_ids(*ids)
        browser.enter("#query", "77")
        assert "77" in wait_until(lambda: browser.texts("#error"))[0]
        browser.act("#collections li:last-child a", "click")
        browser.wait_for_ids(1, 2, 3)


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


if __name__ == "__main__":
    run_cases(sys.modules[__name__])
