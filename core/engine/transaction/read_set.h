// ReadSet: what a transaction has read or written: names of collections, ids of points (even if the
// point does not exist), and ranges of ids with their filters. If another commit changes any of
// this, the transaction has a conflict (transaction_check.h).
//
// Nearest-neighbour searches are not recorded, except the id of a point whose vector is the query.
//
// Invariant: no conflict with a recorded read or write is missed. To limit memory, too many ids or
// ranges are replaced by the whole collection, which can only cause additional conflicts.
//
// Not thread-safe: belongs to one transaction.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

#include "core/engine/snapshot/collection.h"

namespace grape::engine::transaction {

// The points of a collection that match a filter and have ids from `first` to `last`, inclusive.
struct RangeRead {
    request::FilterPtr filter;  // null: all points
    std::optional<payload::PointId> first, last;

    bool holds(const payload::PointId& id) const {
        return !(first && id < *first) && !(last && *last < id);
    }
};

class ReadSet {
  public:
    struct CollectionReads {
        std::shared_ptr<const snapshot::Collection> collection;
        std::unordered_set<payload::PointId> ids;
        std::vector<RangeRead> ranges;
        size_t filter_values = 0;  // in all filters
        bool whole = false;        // `ranges` has one entry, for all points
    };

    // Records which collection the name refers to; null if there is none.
    base::Status add_name(const std::string& name,
                          std::shared_ptr<const snapshot::Collection> collection);
    void add_id(const std::shared_ptr<const snapshot::Collection>& collection,
                const payload::PointId& id);
    void add_range(const std::shared_ptr<const snapshot::Collection>& collection, RangeRead range);

    const std::map<std::string, std::shared_ptr<const snapshot::Collection>>& names() const {
        return names_;
    }
    const std::map<uint32_t, CollectionReads>& collections() const { return collections_; }

  private:
    CollectionReads& of(const std::shared_ptr<const snapshot::Collection>& collection);
    static void read_whole(CollectionReads& reads);

    std::map<std::string, std::shared_ptr<const snapshot::Collection>> names_;
    std::map<uint32_t, CollectionReads> collections_;  // by collection number
};

// The number of conditions and values in a filter, as a measure of its size.
size_t filter_values(const query::Filter& filter);

}  // namespace grape::engine::transaction
