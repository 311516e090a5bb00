// Quotas: limits for the memory of the server and the disk of its database. Beyond them, it refuses
// writes that add data. Thread-safe.
#pragma once

#include <array>
#include <atomic>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/json.h"
#include "core/base/mutex.h"
#include "core/request/request.h"
#include "net/server/settings/settings.h"
#include "net/server/snapshots/folder.h"

namespace grape::net::server::call {

class Quotas {
  public:
    explicit Quotas(const settings::Settings& settings);

    // Reads what change() has stored. Call it before all other functions.
    base::Status load() GRAPE_EXCLUDES(mutex_);
    // Replaces all limits by the body of PUT /quotas, and stores them.
    base::Status change(std::string_view body) GRAPE_EXCLUDES(mutex_);
    // Returns Code::full if the request adds data and a limit is reached.
    base::Status admit(const request::RequestBody& body) GRAPE_EXCLUDES(mutex_);

    // Returns `config`, and `usage` or `exceeded`.
    base::JsonValue describe(bool with_usage) GRAPE_EXCLUDES(mutex_);

  private:
    static constexpr size_t kResources = 2;  // memory and disk
    struct Limits {
        bool is_enabled = false;
        std::array<std::optional<uint64_t>, kResources> percent;
        std::optional<uint64_t> margin_percent;
    };
    static base::Result<Limits> read_limits(std::string_view json);

    void set(const Limits& limits) GRAPE_REQUIRES(mutex_);
    std::optional<uint64_t> used_percent(size_t resource) const;
    // Updates `is_exceeded_`. Returns nothing if the resource has no limit or cannot be measured.
    std::optional<uint64_t> measure(size_t resource) GRAPE_REQUIRES(mutex_);

    const std::string database_;
    const snapshots::Folder folder_;
    std::atomic<bool> is_enabled_ = false;
    base::Mutex mutex_;
    Limits limits_ GRAPE_GUARDED_BY(mutex_);
    std::array<bool, kResources> is_exceeded_ GRAPE_GUARDED_BY(mutex_) = {};
};

}  // namespace grape::net::server::call
