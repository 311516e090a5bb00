"""Stand-ins for the providers of models, with the addresses, keys and limits in their documentation."""

import http.server
import json
import threading

KEY, MODEL = "s3cret", "e5-small"
# The route, the header for the key, and the most texts in a request.
PROVIDERS = {"openai": ("/embeddings", "Authorization", 2048),
             "azure": (f"/openai/deployments/{MODEL}/embeddings?api-version=2024-10-21", "api-key", 2048),
             "gemini": (f"/models/{MODEL}:batchEmbedContents", "x-goog-api-key", 100),
             "nvidia": ("/embeddings", "Authorization", 259), "huggingface": ("/v1/embeddings", "Authorization", 32),
             "ollama": ("/v1/embeddings", None, 10**9)}


class Provider(http.server.ThreadingHTTPServer):
    """A vector has the length of its text, and 1 if the request has marked it as a query. A token has four bytes."""

    def __init__(self, name, host="127.0.0.1"):
        super().__init__((host, 0), Handler)
        self.name, self.url, self.statuses = name, f"http://{host}:{self.server_port}", []
        self.first_statuses, self.texts_max = [], PROVIDERS[name][2]

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=[0.01]).start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def answer(self, path, headers, body):
        route, header, _ = PROVIDERS[self.name]
        if self.first_statuses or path != route:
            return self.first_statuses.pop(0) if self.first_statuses else 404, {}
        if header and headers[header] != ("Bearer " if header == "Authorization" else "") + KEY:
            return 401, {"error": f"Incorrect API key provided: {headers[header]}"}
        if self.name == "gemini":
            assert all(each["model"] == f"models/{MODEL}" for each in body["requests"])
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
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status, answer = self.server.answer(self.path, self.headers, body)
        self.server.statuses.append(status)
        self.send_response(status)
        self.send_header("Retry-After", "0")
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    def log_message(self, *_):
        pass
