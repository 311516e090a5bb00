// Span: one timed step of a request, in the terms of OpenTelemetry, and Exporter, which takes
// finished spans. Contexts and spans are plain values. An Exporter is thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace grape::net::trace {

// Identifies a span, as the header `traceparent` does. The default means that there is none.
struct Context {
    uint64_t trace_high = 0, trace_low = 0;  // the first and the last 8 bytes of the trace id
    uint64_t span_id = 0;
    bool is_sampled = false;  // spans are made only if this is set

    bool is_valid() const { return (trace_high | trace_low) != 0 && span_id != 0; }
};

struct Span {
    enum class Kind : uint8_t { internal = 1, server = 2, client = 3 };  // as in OTLP
    // The name must be a constant. Neither may contain data of users.
    using Attribute = std::pair<std::string_view, std::variant<std::string, int64_t>>;

    Context context;
    uint64_t parent_id = 0;  // 0: the span is the first of its trace
    std::string name;
    Kind kind = Kind::internal;
    uint64_t start_us = 0, end_us = 0;  // of base::Clock::system().monotonic_us()
    bool has_failed = false;
    std::vector<Attribute> attributes = {};
};

class Exporter {
  public:
    virtual ~Exporter() = default;

    // Returns the context for the span of a client's request, and decides whether it is sampled.
    // Unless `caller` is valid, the span begins a new trace.
    virtual Context begin_request(const Context& caller) = 0;
    // Returns the context for a further span in the trace of `parent`.
    virtual Context begin_child(const Context& parent) = 0;
    // Queues a finished span, or drops it if the queue is full. Never waits for the collector.
    virtual void add(Span span) = 0;
    // Returns how many spans were dropped or not accepted by the collector.
    virtual uint64_t dropped() const = 0;
};

}  // namespace grape::net::trace
