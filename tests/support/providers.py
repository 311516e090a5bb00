"""Stand-ins for the providers of models, with the addresses, keys and limits in their documentation."""

import contextlib
import email.utils
import http.server
import json
import threading
import time

KEY, MODEL = "s3cret", "e5-small"
# The route, the header for the key, and the most texts in a request.
PROVIDERS = {"openai": ("/embeddings", "Authorization", 2048),
             "azure": (f"/openai/deployments/{MODEL}/embeddings?api-version=2024-10-21", "api-key", 2048),
             "gemini": (f"/models/{MODEL}:batchEmbedContents", "x-goog-api-key", 100),
             "nvidia": ("/embeddings", "Authorization", 259), "huggingface": ("/v1/embeddings", "Authorization", 32),
             "ollama": ("/v1/embeddings", None, 10**9)}
TOO_LARGE = 429, {}, {"error": {"message": "Request too large for e5-small on tokens per min (TPM): Limit 40000"}}
USED_UP = 429, {}, {"error": {"message": "You exceeded your current quota", "code": "insufficient_quota"}}


def google_error(quota, delay):
    return {"error": {"message": "You exceeded your current quota",
                      "details": [{"violations": [{"quotaId": quota}]}, {"retryDelay": delay}]}}


def final_answers():
    """Returns answers after which a call must fail at once, with a pattern for its error. A wait is too long for
    any call, so the error shows how it was read."""
    def saying(text):
        return {"error": {"message": text}}

    date = email.utils.formatdate(time.time() + 20_999, usegmt=True)  # newer libcurl tells at most six hours
    return [((429, {"Retry-After": "400"}, {}), "wait 400 s"),
            ((503, {"retry-after": "400.5"}, {}), "wait 401 s"),
            ((429, {"Retry-After": date}, {}), r"wait 20\d\d\d s"),
            ((429, {"Retry-After": "9" * 400}, {}), "wait 1000000000 s"),
            ((429, {"Retry-After-Ms": "402000", "Retry-After": "999"}, {}), "wait 402 s"),
            ((429, {"x-ms-retry-after-ms": "403000"}, {}), "wait 403 s"),
            ((429, {"Retry-After": "nan"}, google_error("RequestsPerMinute", "403.25s")), "wait 404 s"),
            ((429, {}, saying("Limit on requests per day. Please try again in 1h7m12.5s. Visit")), "wait 4033 s"),
            ((429, {}, saying("Please try again in 405000ms.")), "wait 405 s"),
            ((429, {}, saying("Please retry after 406 seconds.")), "wait 406 s"),
            ((429, {}, google_error("RequestsPerDayPerProject-FreeTier", "1s")), "exceeded your.*quota is used up"),
            ((429, {}, saying("Daily limit reached")), "quota is used up"),
            (USED_UP, "quota is used up"),
            (TOO_LARGE, "Request too large"),
            ((400, {}, saying("API key not valid. Please pass a valid one.")), "^(?!.*refuses a text).*key not valid"),
            ((404, {}, saying(f"the model is unknown to {KEY}, pull it first")), "404.*is unknown to.*pull it first")]


class Provider(http.server.ThreadingHTTPServer):
    """A vector has the length of its text, and 1 if the request has marked it as a query. A token has four bytes."""

    request_queue_size = 256

    def __init__(self, name, host="127.0.0.1", model=MODEL):
        super().__init__((host, 0), Handler)
        self.name, self.url, self.statuses = name, f"http://{host}:{self.server_port}", []
        # Each of the first answers is a status, or one with headers and a body, or None for the usual answer.
        self.first_statuses, self.texts_max, self.model = [], PROVIDERS[name][2], model
        self.batches, self.times, self.peers, self.hangs_up = [], [], [], False  # the lists have each request
        self.may_answer = threading.Event()
        self.may_answer.set()

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=[0.01]).start()
        return self

    def __exit__(self, *_):
        self.may_answer.set()
        self.shutdown()
        self.server_close()

    def answer(self, path, headers, body):
        route, header, _ = PROVIDERS[self.name]
        if path != route.replace(MODEL, self.model):
            return 404, {}
        if header and headers[header] != ("Bearer " if header == "Authorization" else "") + KEY:
            return 401, {"error": f"Incorrect API key provided: {headers[header]}"}
        if self.name == "gemini":
            assert all(each["model"] == f"models/{self.model}" for each in body["requests"])
            texts = [each["content"]["parts"][0]["text"] for each in body["requests"]]
            is_query = {"RETRIEVAL_QUERY": 1, "RETRIEVAL_DOCUMENT": 0}[body["requests"][0]["taskType"]]
        else:
            texts, is_query = body["input"], self.name == "nvidia" and {"query": 1, "passage": 0}[body["input_type"]]
        if len(texts) > self.texts_max:
            return 413 if self.name == "huggingface" else 400, {"error": "too many texts"}
        if not all(0 < len(each) <= 4 * 8192 for each in texts) or sum(map(len, texts)) > 4 * 300_000:
            return 400, {"error": "too many tokens"}
        vectors = [[len(each), int(is_query)] for each in texts]
        if self.name == "gemini":
            return 200, {"embeddings": [{"values": each} for each in vectors]}
        return 200, {"data": [{"embedding": each} | ({"index": i} if i else {}) for i,
                              each in enumerate(vectors)][::-1]}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def handle(self):
        with contextlib.suppress(ConnectionError):
            super().handle()

    def do_POST(self):
        server, body = self.server, json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        server.times.append(time.monotonic())
        server.peers.append(self.client_address)
        server.batches.append(body.get("input") or [each["content"]["parts"][0]["text"] for each in body["requests"]])
        server.may_answer.wait()
        first, headers = server.first_statuses.pop(0) if server.first_statuses else None, {"Retry-After": "0"}
        if isinstance(first, tuple):
            status, headers, answer = first
        else:
            status, answer = (first, {}) if first else server.answer(self.path, self.headers, body)
        server.statuses.append(status)
        text, self.close_connection = json.dumps(answer).encode(), server.hangs_up
        self.send_response(status)
        for name, value in {"Content-Length": str(len(text)), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_):
        pass
