"""Tests the export of spans, with a collector that decodes them with the messages of OpenTelemetry."""

import contextlib
import http.server
import os
import socket
import subprocess
import threading
import time

import grpc
from http2_test import END_HEADERS, END_STREAM, bodies, connect, head
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
from opentelemetry.proto.trace.v1.trace_pb2 import Span, Status
from server_support import Server, program, wait_until

TRACE, PARENT = "0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"


class Collector(http.server.ThreadingHTTPServer):
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            body = self.rfile.read(int(self.headers["content-length"]))
            self.server.posts.append((self.path, self.headers, body))
            self.send_response(self.server.status)
            self.send_header("content-length", "0")
            self.end_headers()

        def log_message(self, *_):
            pass

    def __init__(self, status=200):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.posts, self.status, self.url = [], status, f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def batches(self):
        return [each for post in self.posts for each in ExportTraceServiceRequest.FromString(post[2]).resource_spans]

    def spans(self, count):
        """Waits until at least `count` spans have arrived, and returns all in the order of their starts."""
        def arrived():
            spans = [span for batch in self.batches() for scope in batch.scope_spans for span in scope.spans]
            return len(spans) >= count and sorted(spans, key=lambda each: each.start_time_unix_nano)
        return wait_until(arrived, 30)


def attributes(message):
    return {each.key: getattr(each.value, each.value.WhichOneof("value")) for each in message.attributes}


def parent(flags="01", trace=TRACE):
    return {"traceparent": f"00-{trace}-{PARENT}-{flags}"}


def call(server, method, body):
    with grpc.insecure_channel(f"127.0.0.1:{server.grpc_port}") as channel, contextlib.suppress(grpc.RpcError):
        channel.unary_unary(method)(body, metadata=[*parent().items(), *server.headers.items()])


def each_request_has_a_span_without_data_of_users(folder):
    with Collector() as collector, Server(folder, tracing__endpoint=collector.url + "/own", log_level="debug",
                                          service__api_key="canary") as server:
        before = time.time_ns()
        server.fill("canary")
        server.send("GET", "/collections/canary/points/7?canary", None, server.headers | parent())
        server.send("CANARY", "/canary", None, {"x-request-id": "canary"})
        call(server, "/qdrant.Points/Count", b"\x0a\x06canary")
        call(server, "/canary/Canary", b"")
        spans = collector.spans(6)
        after = time.time_ns()
    route = "/collections/{collection_name}"
    assert [each.name for each in spans] == [f"PUT {route}", f"PUT {route}/points", f"GET {route}/points/{{id}}",
                                             "HTTP", "qdrant.Points/Count", "_OTHER"]
    assert attributes(spans[2]) == {
        "http.request.method": "GET", "http.route": route + "/points/{id}", "http.response.status_code": 404,
        "network.protocol.version": "1.1", "url.scheme": "http"}
    assert attributes(spans[4]) == {
        "rpc.system": "grpc", "rpc.service": "qdrant.Points", "rpc.method": "Count", "rpc.grpc.status_code": 0}
    assert [each.status.code for each in spans] == [Status.STATUS_CODE_UNSET] * 5 + [Status.STATUS_CODE_ERROR]
    for i, each in enumerate(spans):
        assert each.kind == Span.SPAN_KIND_SERVER and (len(each.trace_id), len(each.span_id)) == (16, 8)
        assert before - 10**9 < each.start_time_unix_nano <= each.end_time_unix_nano < after + 10**9
        assert (each.trace_id.hex() == TRACE, each.parent_span_id.hex()) == (
            (True, PARENT) if i in (2, 4, 5) else (False, ""))
    assert len({each.span_id for each in spans}) == 6 and spans[0].trace_id.hex() in server.log()
    assert attributes(collector.batches()[0].resource) == {"service.name": "grape"}
    for path, headers, body in collector.posts:
        assert (path, headers["content-type"]) == ("/own", "application/x-protobuf") and b"canary" not in body.lower()


def an_invalid_traceparent_begins_a_new_trace(folder):
    good = parent()["traceparent"]
    wrong = [good[:-1], good + "-0", good.upper(), "ff" + good[2:], good.replace(TRACE, "0" * 32),
             good.replace(PARENT, "0" * 16), good.replace("-", "_"), "01" + good[2:] + "0"]
    with Collector() as collector, Server(folder, tracing__endpoint=collector.url) as server:
        for each in [*wrong, "01" + good[2:] + "-more"]:
            server.send("GET", "/", None, {"traceparent": each})
        assert [each.parent_span_id.hex() for each in collector.spans(9)] == [""] * 8 + [PARENT]


def the_variables_of_opentelemetry_switch_traces_on(folder):
    with Collector() as collector:
        os.environ.update(OTEL_EXPORTER_OTLP_ENDPOINT=collector.url + "/", OTEL_SERVICE_NAME="shop",
                          OTEL_EXPORTER_OTLP_HEADERS="authorization=Basic%20a=, x-b = c",
                          OTEL_RESOURCE_ATTRIBUTES="service.name=other,zone=a%2Cb")
        with Server(folder) as server:
            server.send("GET", "/")
            collector.spans(1)
        os.environ["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"] = collector.url + "/own"
        with Server(folder) as server:
            server.send("GET", "/")
            collector.spans(2)
        assert [(path, headers["authorization"], headers["x-b"]) for path, headers, _ in collector.posts] == [
            ("/v1/traces", "Basic a=", "c"), ("/own", "Basic a=", "c")]
        assert attributes(collector.batches()[0].resource) == {"service.name": "shop", "zone": "a,b"}


def mistakes_in_variables_warn_and_those_in_settings_fail(folder):
    def config(*options, **variables):
        return subprocess.run([program(), "--print-config", *options], capture_output=True, text=True, check=False,
                              env={"OTEL_EXPORTER_OTLP_ENDPOINT": "http://127.0.0.1:1", **os.environ, **variables},
                              cwd=folder, timeout=60)

    shown = config(OTEL_EXPORTER_OTLP_HEADERS="a=canary").stdout
    assert "127.0.0.1:1/v1/traces" in shown and "canary" not in shown
    for name, value, warns in [
            ("SDK_DISABLED", "TRUE", False), ("TRACES_EXPORTER", "none", False), ("TRACES_SAMPLER", "xray", True),
            ("EXPORTER_OTLP_PROTOCOL", "grpc", True), ("EXPORTER_OTLP_HEADERS", "a=canary%0d%0ab: c", True),
            ("TRACES_SAMPLER_ARG", "nan", True), ("EXPORTER_OTLP_TRACES_ENDPOINT", "127.0.0.1:1", True)]:
        done = config(**{"OTEL_" + name: value})
        assert done.returncode == 0 and "127.0.0.1:1" not in done.stdout and "canary" not in done.stderr, name
        assert ("OTEL_ variables are ignored" in done.stderr) == warns, name
    for each in ["endpoint=127.0.0.1:1", "headers=a", "sample_ratio=2", "resource_attributes==a"]:
        done = config("--set", "tracing." + each)
        assert done.returncode == 2 and "tracing." + each.partition("=")[0] in done.stderr, each


def the_parent_or_the_ratio_decides_about_sampling(folder):
    low, high = "1" * 18 + "7" + "f" * 13, "1" * 18 + "8" + "0" * 13
    cases = [parent("01", low), parent("00", low), parent("00", high), parent("01", high)]
    for sampler, expected in [("parentbased_traceidratio", [low, high]), ("traceidratio", [high, high])]:
        os.environ.update(OTEL_TRACES_SAMPLER=sampler, OTEL_TRACES_SAMPLER_ARG="0.5")
        with Collector() as collector, Server(folder, tracing__endpoint=collector.url) as server:
            for each in cases:
                server.send("GET", "/", None, each)
            assert [each.trace_id.hex() for each in collector.spans(2)] == expected
    with Collector() as collector, Server(folder, tracing__endpoint=collector.url, tracing__sample_ratio=0,
                                          tracing__follow_parent=True) as server:
        for each in [{}] * 20 + [parent()]:
            server.send("GET", "/", None, each)
        assert [each.trace_id.hex() for each in collector.spans(1)] == [TRACE]


def spans_that_a_collector_refuses_are_counted(folder):
    with Collector(503) as collector, Server(folder, tracing__endpoint=collector.url) as server:
        wait_until(lambda: server.metric("grape_dropped_spans_total") and len(collector.posts) >= 2)
        assert len(server.events("spans not exported")) == 1


def a_silent_collector_stops_neither_requests_nor_the_stop(folder):
    with (socket.create_server(("127.0.0.1", 0)) as silent,
          Server(folder, tracing__endpoint=f"http://127.0.0.1:{silent.getsockname()[1]}") as server):
        for _ in range(90):  # more spans than the queue holds
            with connect(server) as connection:
                connection.sendall(b"".join(head(i, "GET", "/healthz", END_HEADERS | END_STREAM)
                                            for i in range(1, 200, 2)))
                assert len(bodies(connection, 100)) == 100
        assert server.metric("grape_dropped_spans_total") > 0
