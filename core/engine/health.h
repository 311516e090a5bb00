// Health: whether a database needs attention, and why (docs/reliability.md). Checking it reads no
// data and does not wait for other requests. A plain value.
#pragma once

#include <array>
#include <optional>
#include <string>

#include "core/engine/archive/progress.h"
#include "core/engine/running_calls.h"

namespace grape::engine {

// The C ABI uses the same values for these two.
enum class State : int32_t { opening = 1, warming_up, ready, closing, closed };
enum class HealthLevel : int32_t { healthy = 1, warning, critical };

struct Health {
    struct Check {
        HealthLevel level = HealthLevel::healthy;
        std::string message;
    };
    State state = State::ready;
    Check store, background, memory, disk, search;
    LatenciesByKind latencies;
    std::optional<archive::Progress> archive = std::nullopt;
    std::optional<Check> cluster = std::nullopt;  // only of a node

    Check check_archive() const;
    // The worst level of the checks.
    HealthLevel level() const;
    std::string to_json() const;
};

}  // namespace grape::engine
