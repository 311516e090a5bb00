#include "net/cluster/link/spans.h"

#include "core/base/clock.h"

namespace grape::net::cluster::link {

namespace {

// An attempt may never get an answer, for example if it is cancelled while it waits.
constexpr size_t kOpenSpansMax = 4096;

trace::Span span_of(GroupId group, Level level, trace::Span::Kind kind,
                    const trace::Context& parent, trace::Exporter& exporter) {
    return {exporter.begin_child(parent),
            parent.span_id,
            base::cat(is_write(level) ? "write " : "read ",
                      group == kMetadataGroup ? "catalogue" : "shard"),
            kind,
            base::Clock::system().monotonic_us(),
            0,
            false,
            {{"grape.group", static_cast<int64_t>(group)}}};
}

}  // namespace

std::optional<trace::Span> Spans::begin(Call& call, const trace::Context& parent) const {
    if (exporter_ == nullptr || !parent.is_sampled) return std::nullopt;
    trace::Span span =
        span_of(call.group, call.level, trace::Span::Kind::client, parent, *exporter_);
    call.span = span.context;
    return span;
}

void Spans::end(trace::Span span, const Outcome& outcome) const {
    span.end_us = base::Clock::system().monotonic_us();
    span.has_failed = !outcome.status.ok();
    exporter_->add(std::move(span));
}

void Spans::note_received(const Message& message) {
    const auto* attempt = std::get_if<Attempt>(&message);
    if (exporter_ == nullptr || attempt == nullptr || !attempt->span.is_valid() ||
        attempt->detour.target != 0)
        return;
    const base::MutexLock lock(mutex_);
    if (open_.size() >= kOpenSpansMax) open_.clear();
    open_.try_emplace(attempt->call, span_of(attempt->group, attempt->level,
                                             trace::Span::Kind::server, attempt->span, *exporter_));
    has_open_ = true;
}

void Spans::note_sent(const Message& message, NodeId self) {
    const auto* answer = std::get_if<Answer>(&message);
    if (answer == nullptr || !has_open_) return;
    const base::MutexLock lock(mutex_);
    auto found = open_.extract(answer->call);
    has_open_ = !open_.empty();
    if (found.empty()) return;
    trace::Span& span = found.mapped();
    span.end_us = base::Clock::system().monotonic_us();
    span.attributes.emplace_back("grape.node", static_cast<int64_t>(self));
    span.attributes.emplace_back("grape.answered", int64_t{answer->kind == Answer::Kind::done});
    exporter_->add(std::move(span));
}

}  // namespace grape::net::cluster::link
