// State: the keys and values of a database at one point of a period, as a Store. It fetches blocks
// of tables when they are needed. Writes stay in memory; only recovery makes any. Thread-safe.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "storage/archive/table.h"

namespace grape::storage::archive {

// The objects of each segment and log, by its key in the store.
using ObjectsByKey = std::map<std::string, std::vector<Object>, std::less<>>;

// A moment by its commit, or the last one up to a time. With neither, the end of the archive.
struct Wish {
    std::optional<uint64_t> commit = std::nullopt, wall_ms = std::nullopt;
    bool accepts_less = false;  // if the archive may lack commits up to that time

    bool is_newest() const { return !commit && !wall_ms; }
    bool allows(const Moment& moment) const {
        return moment.commit <= commit.value_or(UINT64_MAX) &&
               moment.wall_ms <= wall_ms.value_or(UINT64_MAX);
    }
};

class State final : public Store {
  public:
    // Takes one round of requests. `store_key` is null unless the database is encrypted.
    static base::Result<std::unique_ptr<State>> open(const std::shared_ptr<Fetcher>& fetcher,
                                                     const Period& period, const Wish& wish,
                                                     const crypto::Key* store_key);
    const Moment& moment() const { return moment_; }
    base::Result<ObjectsByKey> objects() const;
    // Passes the newest entry of each key to `visit`, removals too.
    base::Status merge(const std::function<base::Status(const Entry&)>& visit) const;

    base::Result<std::optional<std::string>> get(std::string_view key) const override;
    std::unique_ptr<Iterator> iterate(std::string_view prefix) const override;
    base::Result<std::optional<std::string>> last_key(std::string_view prefix) const override;
    base::Result<uint64_t> estimate_bytes(std::string_view prefix) const override;
    base::Status write(const WriteBatch& batch, Sync sync) override;
    base::Status sync() override { return {}; }
    base::Status settle() override { return {}; }
    base::Status health() const override { return {}; }
    size_t memory_bytes() const override { return memory_bytes_; }

  private:
    using Runs = std::vector<std::shared_ptr<const Run>>;  // the newest first
    Runs runs() const GRAPE_EXCLUDES(mutex_);

    Moment moment_;
    size_t memory_bytes_ = 0;
    mutable base::Mutex mutex_;
    Runs runs_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::storage::archive
