#include "net/server/otlp.h"

#include <atomic>
#include <chrono>
#include <cmath>
#include <deque>
#include <random>

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "core/base/nomem.h"
#include "core/base/random.h"
#include "core/base/thread.h"
#include "core/http_client/client.h"
#include "net/server/grpc/wire.h"
#include "net/server/settings/tracing.h"

namespace grape::net::server {

namespace {

constexpr size_t kQueuedSpansMax = 8192, kBatchSpansMax = 512;
constexpr std::chrono::seconds kBatchDelay{1};  // also the pause after a failure
constexpr uint32_t kExportTimeoutMs = 10'000;
constexpr uint64_t kLastExportUs = 500'000;  // when the server stops

// Ids need not be secret, so they do not cost a system call each.
uint64_t new_trace_number() {
    thread_local std::mt19937_64 generator([] {
        const base::Result<uint64_t> seed = base::random_id();
        return seed.ok() ? *seed : base::Clock::system().monotonic_us();
    }());
    return std::max<uint64_t>(generator(), 1);
}

std::string big_endian(uint64_t number) {
    std::string out;
    for (int shift = 56; shift >= 0; shift -= 8) out += static_cast<char>(number >> shift);
    return out;
}

// The numbers of the fields are those of common.proto and trace.proto in OTLP.
void write_attribute(int number, const trace::Span::Attribute& attribute, grpc::WireWriter& out) {
    out.nested(number, [&] {
        out.bytes(1, attribute.first);
        out.nested(2, [&] {
            const std::string* text = std::get_if<std::string>(&attribute.second);
            text != nullptr
                ? out.bytes(1, *text)
                : out.varint(3, static_cast<uint64_t>(std::get<int64_t>(attribute.second)));
        });
    });
}

// `epoch_us` turns the monotonic clock into the time since 1970.
void write_span(const trace::Span& span, uint64_t epoch_us, grpc::WireWriter& out) {
    constexpr uint64_t kStatusError = 2;
    out.bytes(1, big_endian(span.context.trace_high) + big_endian(span.context.trace_low));
    out.bytes(2, big_endian(span.context.span_id));
    if (span.parent_id != 0) out.bytes(4, big_endian(span.parent_id));
    out.bytes(5, span.name);
    out.varint(6, static_cast<uint64_t>(span.kind));
    out.fixed64(7, (epoch_us + span.start_us) * 1000);
    out.fixed64(8, (epoch_us + span.end_us) * 1000);
    for (const trace::Span::Attribute& each : span.attributes) write_attribute(9, each, out);
    if (span.has_failed) out.nested(15, [&] { out.varint(3, kStatusError); });
}

// Returns an ExportTraceServiceRequest.
std::string encode_spans(const settings::Pairs& resource, const std::vector<trace::Span>& spans) {
    const auto now = std::chrono::duration_cast<std::chrono::microseconds>(
        std::chrono::system_clock::now().time_since_epoch());
    const uint64_t epoch_us =
        static_cast<uint64_t>(now.count()) - base::Clock::system().monotonic_us();
    grpc::WireWriter out;
    out.nested(1, [&] {      // ResourceSpans
        out.nested(1, [&] {  // Resource
            for (const auto& [name, value] : resource) write_attribute(1, {name, value}, out);
        });
        out.nested(2, [&] {  // ScopeSpans
            out.nested(1, [&] { out.bytes(1, "grape"); });
            for (const trace::Span& each : spans)
                out.nested(2, [&] { write_span(each, epoch_us, out); });
        });
    });
    const std::string frame = out.take_frame();
    std::string_view rest = frame;
    return std::string(grpc::take_frame(rest)->message);
}

class OtlpExporter final : public trace::Exporter {
  public:
    OtlpExporter(const settings::Settings& settings, const report::Log& log)
        : settings_(settings), log_(log), resource_(settings::resource_of(settings)) {}

    ~OtlpExporter() override {
        {
            const base::MutexLock lock(mutex_);
            end_us_ = base::Clock::system().monotonic_us() + (is_failing_ ? 0 : kLastExportUs);
            changed_.notify_one();
        }
        if (thread_.running()) thread_.join();
    }

    base::Status start() {
        GRAPE_ASSIGN(const settings::Pairs headers,
                     settings::read_headers(settings_.trace_headers));
        for (const auto& [name, value] : headers) headers_.push_back(base::cat(name, ": ", value));
        return thread_.start("grape-traces", [this] {
            while (wait_for_batch()) note(base::catch_nomem([this] { return send_batch(); }));
        });
    }

    // As in OpenTelemetry, the last 56 bits of the trace id decide, so that all servers with the
    // same ratio sample the same traces.
    trace::Context begin_request(const trace::Context& caller) override {
        trace::Context out = begin_child(
            caller.is_valid() ? caller : trace::Context{new_trace_number(), new_trace_number()});
        if (caller.is_valid() && settings_.trace_follows_parent) return out;
        const auto threshold = static_cast<uint64_t>(std::ldexp(1 - settings_.trace_ratio, 56));
        out.is_sampled = (out.trace_low << 8 >> 8) >= threshold;
        return out;
    }

    trace::Context begin_child(const trace::Context& parent) override {
        return {parent.trace_high, parent.trace_low, new_trace_number(), parent.is_sampled};
    }

    void add(trace::Span span) override {
        const base::MutexLock lock(mutex_);
        if (queue_.size() >= kQueuedSpansMax) return static_cast<void>(++dropped_);
        queue_.push_back(std::move(span));
        if (queue_.size() == 1 || (queue_.size() == kBatchSpansMax && !is_failing_))
            changed_.notify_one();
    }

    uint64_t dropped() const override { return dropped_; }

  private:
    bool is_stopping() const { return end_us_ != UINT64_MAX; }
    bool is_over() const { return base::Clock::system().monotonic_us() >= end_us_; }

    // Returns false if the thread must end.
    bool wait_for_batch() GRAPE_EXCLUDES(mutex_) {
        const base::MutexLock lock(mutex_);
        while (queue_.empty() && !is_stopping()) changed_.wait(mutex_);
        if ((queue_.size() < kBatchSpansMax || is_failing_) && !is_stopping())
            changed_.wait_for(mutex_, kBatchDelay);
        return !queue_.empty() && !is_over();
    }

    base::Status send_batch() GRAPE_EXCLUDES(mutex_) {
        std::vector<trace::Span> spans;
        spans.reserve(kBatchSpansMax);
        {
            const base::MutexLock lock(mutex_);
            for (; !queue_.empty() && spans.size() < kBatchSpansMax; queue_.pop_front())
                spans.push_back(std::move(queue_.front()));
        }
        base::Status sent = base::catch_nomem([&] { return post(encode_spans(resource_, spans)); });
        if (!sent.ok()) dropped_ += spans.size();
        return sent;
    }

    base::Status post(std::string_view body) {
        const http_client::Response response = client_.send(
            {.method = "POST",
             .url = settings_.trace_endpoint,
             .headers = headers_,
             .body = body,
             .waiting =
                 [this](bool) {
                     return is_over() ? base::Status::make_cancelled("the server is stopping")
                                      : base::Status();
                 },
             .timeout_ms = kExportTimeoutMs});
        GRAPE_TRY(response.failure);
        if (response.status / 100 == 2) return {};
        return base::Status::make_io("the collector has answered with status ", response.status);
    }

    // Logs only the first of a series of failures.
    void note(const base::Status& sent) {
        if (is_failing_.exchange(!sent.ok()) || sent.ok()) return;
        static_cast<void>(base::catch_nomem([&] {
            log_.write(base::LogLevel::warning, "spans not exported", {{"error", sent.message()}});
            return base::Status();
        }));
    }

    const settings::Settings& settings_;
    const report::Log& log_;
    const settings::Pairs resource_;
    std::vector<std::string> headers_ = {"content-type: application/x-protobuf"};
    http_client::Client client_;
    std::atomic<uint64_t> dropped_ = 0;
    std::atomic<uint64_t> end_us_ = UINT64_MAX;  // when the thread gives up
    std::atomic<bool> is_failing_ = false;
    base::Mutex mutex_;
    base::Condition changed_;
    std::deque<trace::Span> queue_ GRAPE_GUARDED_BY(mutex_);
    base::Thread thread_;
};

}  // namespace

base::Result<std::unique_ptr<trace::Exporter>> make_exporter(const settings::Settings& settings,
                                                             const report::Log& log) {
    if (settings.trace_endpoint.empty()) return std::unique_ptr<trace::Exporter>();
    auto exporter = std::make_unique<OtlpExporter>(settings, log);
    GRAPE_TRY(exporter->start());
    return std::unique_ptr<trace::Exporter>(std::move(exporter));
}

}  // namespace grape::net::server
