#include "core/engine/recovery/shard_inputs.h"

#include <algorithm>

namespace grape::engine::recovery {

using base::Status;

void ShardInputs::add_segment(const storage::SegmentKey& key,
                              const storage::SegmentRecord& record) {
    segments.emplace_back(key, record);
    if (key.index != storage::kRowTableIndex) return;
    has_row_files = true;
    checkpoint = std::max(checkpoint, record.checkpoint);
}

uint64_t ShardInputs::first_after_checkpoint() const {
    for (const auto& [commit, change] : changes) {
        if (change.version.number > checkpoint) return commit;
    }
    return UINT64_MAX;
}

std::optional<uint64_t> ShardInputs::version_after_checkpoint(uint64_t commit) const {
    const auto found =
        std::lower_bound(changes.begin(), changes.end(), commit,
                         [](const auto& each, uint64_t wanted) { return each.first < wanted; });
    if (found == changes.end() || found->first != commit) return std::nullopt;
    const uint64_t created = found->second.version.number;
    return created > checkpoint ? std::optional(created) : std::nullopt;
}

bool ShardInputs::has_all_after_checkpoint() const {
    const auto kept = std::count_if(changes.begin(), changes.end(), [this](const auto& each) {
        return each.second.version.number > checkpoint;
    });
    return checkpoint + static_cast<uint64_t>(kept) == version.number;
}

Status check_log_complete(const snapshot::Collection& collection, const ShardInputs& inputs) {
    for (const auto& [commit, change] : inputs.changes) {
        if (change.version.number <= inputs.checkpoint || change.log_vectors == 0) continue;
        const auto found = inputs.log_vectors_found.find(commit);
        const uint32_t have = found == inputs.log_vectors_found.end() ? 0 : found->second;
        if (have != change.log_vectors) {
            return Status::make_corrupt("collection '", collection.name(), "': expected ",
                                        change.log_vectors, " vectors of commit ", commit,
                                        " in the vector log, found ", have);
        }
    }
    return {};
}

uint64_t floor_of_inputs(const ShardInputs& inputs) {
    const bool small = !inputs.has_row_files && inputs.log_files.empty() && inputs.damage.ok();
    return small ? UINT64_MAX : inputs.first_after_checkpoint();
}

}  // namespace grape::engine::recovery
