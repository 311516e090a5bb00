// Sends spans to a collector of OpenTelemetry, by OTLP over HTTP with Protocol Buffers. A thread of
// its own sends them in batches from a bounded queue. The exporter is thread-safe.
#pragma once

#include <memory>

#include "net/server/report/log.h"
#include "net/trace/span.h"

namespace grape::net::server {

// Returns null if the settings have no endpoint. The arguments must outlive the result. Its
// destructor tries for a moment to send the remaining spans.
base::Result<std::unique_ptr<trace::Exporter>> make_exporter(const settings::Settings& settings,
                                                             const report::Log& log);

}  // namespace grape::net::server
