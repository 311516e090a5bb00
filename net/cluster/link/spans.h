// Spans: traces the calls of a client's request. Each call gets a span on the node of the request,
// and a child of that on each other node that answers it. Thread-safe.
#pragma once

#include "core/base/mutex.h"
#include "net/cluster/events.h"

namespace grape::net::cluster::link {

class Spans {
  public:
    // `exporter` must outlive this object. If it is null, nothing is traced.
    explicit Spans(trace::Exporter* exporter) : exporter_(exporter) {}

    // Gives the call a context below `parent`. Returns nothing unless that is sampled.
    std::optional<trace::Span> begin(Call& call, const trace::Context& parent) const;
    void end(trace::Span span, const Outcome& outcome) const;
    // For the messages from and to other nodes.
    void note_received(const Message& message);
    void note_sent(const Message& message, NodeId self);

  private:
    trace::Exporter* const exporter_;
    base::Mutex mutex_;
    std::map<CallId, trace::Span> open_ GRAPE_GUARDED_BY(mutex_);
    std::atomic<bool> has_open_ = false;
};

}  // namespace grape::net::cluster::link
