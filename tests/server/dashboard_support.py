"""Drives the dashboard in Chromium, through WebDriver. All cases share one browser."""

import atexit
import contextlib
import functools
import http.client
import json
import re
import subprocess
import tempfile
import time

FLAGS = ["--headless", "--no-sandbox", "--disable-gpu", "--disable-background-networking", "--no-proxy-server",
         "--disable-component-update", "--disable-dev-shm-usage", "--disable-extensions", "--kiosk",
         "--disable-features=BackForwardCache", "--window-size=1300,900"]
WAIT_SECONDS = 60
VISIBLE = "[...document.querySelectorAll(arguments[0])].filter((each) => each.checkVisibility())"


class WebDriverError(Exception):
    pass


def wait_for(read, wanted):
    """Waits until `read()` equals `wanted`, or satisfies it if that is a function. Returns the value.

    `read` may fail meanwhile, as it does while a page reloads or before a download is complete."""
    end = time.monotonic() + WAIT_SECONDS
    while True:
        try:
            value = read()
            if wanted(value) if callable(wanted) else value == wanted:
                return value
        except (WebDriverError, FileNotFoundError) as error:
            value = error
        assert time.monotonic() < end, f"expected {wanted!r}, got {value!r:.2000}"
        time.sleep(0.02)


class Browser:
    def __init__(self, port, folder):
        self.port, self.path = port, "/session"
        options = {"goog:chromeOptions": {"args": [*FLAGS, f"--user-data-dir={folder}/profile"]},
                   "goog:loggingPrefs": {"browser": "SEVERE"}}
        self.path += "/" + self.send("", {"capabilities": {"alwaysMatch": options}})["sessionId"]

    def send(self, path, body=None, method="POST"):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=120)) as connection:
            connection.request(method, self.path + path, json.dumps(body or {}) if method == "POST" else None)
            response = connection.getresponse()
            value = json.load(response)["value"]
        if response.status != 200:
            raise WebDriverError(value["message"])
        return value

    def run(self, script, *arguments):
        return self.send("/execute/sync", {"script": script, "args": arguments})

    def act(self, selector, action, body=None):
        [element] = wait_for(lambda: self.run(f"return {VISIBLE}[0]", selector), bool).values()
        self.send(f"/element/{element}/{action}", body)

    def click(self, selector):
        self.act(selector, "click")

    def choose(self, selector, label):
        self.run(f"""const [select] = {VISIBLE};
            [...select].find((each) => each.text === arguments[1]).selected = true;
            select.dispatchEvent(new Event("change"));""", selector, label)

    def fill(self, selector, text):
        self.run(f"{VISIBLE}[0].value = arguments[1]", selector, text)

    def enter(self, selector, text):
        """Submits a form with the Enter key, and waits for the view."""
        self.fill(selector, text)
        self.act(selector, "value", {"text": "\n"})
        self.settle()

    def follow(self, selector):
        """Clicks a link to another address, and waits for the view."""
        self.wait_for(selector, bool)
        self.send("/execute/async", {"args": [selector], "script": f"""
            addEventListener("hashchange", () => arguments[1](), {{ once: true }});
            {VISIBLE}[0].click();"""})
        self.settle()

    def settle(self):
        self.wait_for("main[aria-busy=false]", bool)

    def answer(self, button):
        """Waits for a confirmation, answers it with "accept" or "dismiss", and returns its question."""
        text = wait_for(lambda: self.send("/alert/text", method="GET"), bool)
        self.send(f"/alert/{button}")
        return text

    def texts(self, selector):
        """Returns the texts of the visible elements."""
        return self.run(f"return {VISIBLE}.map((each) => each.textContent)", selector)

    def text(self, selector):
        return "".join(self.texts(selector))

    def wait_for(self, selector, wanted):
        return wait_for(lambda: self.texts(selector), wanted)

    def rows(self, selector):
        """Returns the rows of a table as dictionaries from the titles of the columns to texts."""
        cells = self.run(f"return {VISIBLE}.map((row) => [...row.cells].map((each) => each.textContent))",
                         selector + " tr")
        return [dict(zip(cells[0], row, strict=False)) for row in cells[1:]]

    def column(self, selector, title):
        return [row.get(title) for row in self.rows(selector)]

    def ids(self):
        assert not self.texts("#error"), self.texts("#error")
        return self.column("#points", "Id")

    def search(self, kind, query, where=""):
        self.choose("#kind", kind)
        self.fill("#filter", where)
        self.enter("#query", query)


@functools.cache
def shared_browser():
    stack = contextlib.ExitStack()
    atexit.register(stack.close)
    folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="grape-browser-", ignore_cleanup_errors=True))
    driver = stack.enter_context(subprocess.Popen(["chromedriver", "--port=0"], stdout=subprocess.PIPE, text=True))
    stack.callback(driver.terminate)
    found = next(filter(None, (re.search(r"successfully on port (\d+)", line) for line in driver.stdout)))
    browser = Browser(int(found[1]), folder)
    stack.callback(browser.send, "", method="DELETE")
    return browser


@contextlib.contextmanager
def open_page(server, address=""):
    """Yields the browser, without a key. Uncaught errors and violations of the security policy fail the case."""
    browser = shared_browser()
    origin = f"http://127.0.0.1:{server.port}"
    browser.send("/se/log", {"type": "browser"})
    browser.send("/url", {"url": f"{origin}/dashboard{address}"})
    try:
        browser.settle()
        yield browser
        errors = [each for each in browser.send("/se/log", {"type": "browser"}) if each["source"] != "network"]
        assert not errors, errors
    finally:
        # Leaving the page ends its requests. A later server may get the same port, and must not get the key.
        browser.send("/url", {"url": f"{origin}/healthz"})
        browser.run("sessionStorage.clear()")
