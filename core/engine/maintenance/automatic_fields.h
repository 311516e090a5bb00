// AutomaticFields: creates payload indexes for fields whose filters repeatedly had to read many
// payloads. The kind of index follows from the filter conditions and the stored values.
//
// Invariants: an automatic index never changes a reply. Therefore it is never a text index, and
// facets and orders ignore it. Each field gets at most one while the database is open, so an index
// that the user deletes is not created again.
//
// Threads: note() is thread-safe; create_next() is called by the background thread only.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "core/engine/maintenance/background.h"

namespace grape::engine::maintenance {

class AutomaticFields {
  public:
    using Create = std::function<base::Status(const request::CreateFieldIndex& request)>;
    AutomaticFields(snapshot::Services& services, Background& background, Create create)
        : services_(services), background_(background), create_(std::move(create)) {}

    // Reports that a request with this filter read `payload_reads` payloads.
    void note(const snapshot::Snapshot& snapshot, const std::string& collection,
              const query::Filter& filter, uint64_t payload_reads) GRAPE_EXCLUDES(mutex_);
    // Creates the next index that filters need. Returns false if there is none to create.
    bool create_next() GRAPE_EXCLUDES(mutex_);

  private:
    using Field = std::pair<uint32_t, std::string>;  // collection number, path
    struct Wish {
        Field field;
        std::string collection;
        payload::JsonPath path;
        std::vector<index::field::FieldKind> kinds;  // candidates, tried in order
    };

    struct Cost {
        uint64_t large_reads = 0, payloads = 0;
    };

    void count(const snapshot::Collection& collection, const query::FieldCondition& condition,
               uint64_t payload_reads, uint64_t points) GRAPE_REQUIRES(mutex_);
    base::Status create(const Wish& wish) const;

    snapshot::Services& services_;
    Background& background_;
    const Create create_;
    base::Mutex mutex_;
    std::map<Field, Cost> counts_ GRAPE_GUARDED_BY(mutex_);
    std::set<Field> asked_ GRAPE_GUARDED_BY(mutex_);  // already considered
    std::deque<Wish> wishes_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::engine::maintenance
