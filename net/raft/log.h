// Log: the entries of one replica that follow its snapshot, in memory. Indexes start at 1.
// Not thread-safe: belongs to its group.
#pragma once

#include <deque>
#include <span>

#include "net/raft/types.h"

namespace grape::net::raft {

class Log {
  public:
    explicit Log(Snapshot snapshot) : snapshot_(std::move(snapshot)) {}

    const Snapshot& snapshot() const { return snapshot_; }
    uint64_t last_index() const { return snapshot_.index + items_.size(); }
    // The entry must be in the log.
    const Entry& at(uint64_t index) const { return item(index).entry; }
    // Returns 0 if the index is before that of the snapshot, or after the last one.
    uint64_t term_at(uint64_t index) const;
    // Returns the size of the entries after an index.
    uint64_t bytes_after(uint64_t index) const;

    // These two describe the last configuration, which is in force even if it is not committed.
    const Configuration& configuration() const;
    uint64_t configuration_index() const;
    // Returns the snapshot that ends with this index, for which term_at() must not be 0.
    Snapshot snapshot_at(uint64_t index) const;

    // Replaces the entries from `first_index` on.
    void write(uint64_t first_index, std::span<const Entry> entries);
    // Removes the entries up to this index.
    void compact(uint64_t index);

  private:
    struct Item {
        Entry entry;
        uint64_t offset = 0;  // size of all earlier entries
    };
    const Item& item(uint64_t index) const { return items_[index - snapshot_.index - 1]; }

    Snapshot snapshot_;
    std::deque<Item> items_;
    std::vector<uint64_t> changes_;  // indexes of the configurations in `items_`
};

}  // namespace grape::net::raft
