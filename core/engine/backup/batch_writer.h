// BatchWriter: writes many keys to a store, in batches of about 1 MiB. Not thread-safe.
#pragma once

#include <string_view>

#include "storage/store.h"

namespace grape::engine::backup {

class BatchWriter {
  public:
    // With `adds_data`, the writes do not use the reserve for a full disk.
    explicit BatchWriter(storage::Store& store, bool adds_data = false)
        : store_(store), adds_data_(adds_data) {}

    base::Status put(std::string_view key, std::string_view value) {
        constexpr size_t kBatchBytes = 1u << 20;
        batch_.put(key, value);
        return batch_.size_bytes() < kBatchBytes ? base::Status() : flush();
    }
    void remove(std::string_view key) { batch_.remove(key); }
    // Writes the last batch. Must be called before the store is read or closed.
    base::Status flush() {
        if (batch_.empty()) return {};
        batch_.adds_data = adds_data_;
        GRAPE_TRY(store_.write(batch_, storage::Sync::no));
        batch_.clear();
        return {};
    }

  private:
    storage::Store& store_;
    const bool adds_data_;
    storage::WriteBatch batch_;
};

}  // namespace grape::engine::backup
