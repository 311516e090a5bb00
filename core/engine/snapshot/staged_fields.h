// StagedFields: payload indexes of the rows that a staged commit has written. Without one, each
// filter reads all these payloads, and a batch of filters takes quadratic time. A field gets its
// overlay only after several filters have used it, and loses it if it needs too much memory.
//
// Invariant: after update(), an overlay has the current entry of each live row that the commit has
// written and, if it `replaces_memory`, of each row that is current in an in-memory segment.
// Not thread-safe: belongs to the staged commit.
#pragma once

#include <map>
#include <span>

#include "core/engine/snapshot/shard_snapshot.h"
#include "core/index/field/field_overlay.h"

namespace grape::engine::snapshot {

class StagedFields {
  public:
    // Counts a use of the field with this number, and adds its overlay to `index` if it has one.
    void use(uint32_t number, query::FieldIndex& index);
    // `changed` are the rows that were written or deleted since the last call.
    base::Status update(const Services& services, const ShardSnapshot& shard,
                        std::span<const uint32_t> changed);

  private:
    struct Field {
        uint64_t uses = 0;
        std::unique_ptr<index::field::FieldOverlay> overlay;
        bool replaces_memory = false;
        bool was_built = false;
        base::MemoryHold memory;

        // Deletes the overlay and returns false if there is no memory for it.
        bool reserve();
        void copy_memory_segments(const ShardSnapshot& shard, const FieldSegments& segments);
        base::Status add_rows(const ShardSnapshot& shard, const Collection::Field& schema,
                              std::span<const uint32_t> rows);
    };

    std::map<uint32_t, Field> fields_;
};

}  // namespace grape::engine::snapshot
