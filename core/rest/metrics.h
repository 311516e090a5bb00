// Writes metrics in the text format of Prometheus. Thread-safe: no shared state.
#pragma once

#include <string>
#include <string_view>

#include "core/rest/rest.h"

namespace grape::rest {

// Returns the lines that introduce a metric. `type` is "gauge", "counter" or "histogram".
std::string metric_head(std::string_view name, std::string_view type, std::string_view help);
// Returns name="value", with the value escaped.
std::string metric_label(std::string_view name, std::string_view value);
// Returns the metrics of a database and its collections. A node of a cluster has a database for
// each replica, so it leaves out those of a single one.
HttpReply database_metrics(const Execute& execute, bool is_node);

}  // namespace grape::rest
