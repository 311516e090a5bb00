// The part of ShardData that applies the steps of a split (net/cluster/splitter.h).
#include "core/base/checksum.h"
#include "net/cluster/host/shard_data.h"

namespace grape::net::cluster::host {

using base::JsonValue;
using base::Result;
using base::Status;

namespace {

// These decide what an entry deletes, so they are part of the format.
constexpr size_t kTrimmedPointsMax = 50'000;
constexpr uint64_t kTrimPagePoints = 10'000;

JsonValue settings_with(const Ownership& state) {
    JsonValue list = JsonValue::make_array(), out = JsonValue::make_object();
    for (const uint64_t each : {static_cast<uint64_t>(state.phase), state.splits, state.child,
                                state.fork_index, uint64_t{state.is_taken_back}})
        list.items().push_back(JsonValue::of_unsigned(each));
    out.members().emplace_back(kOwnershipSetting, std::move(list));
    return out;
}

}  // namespace

uint32_t slot_of(const payload::PointId& id) {
    std::string key;
    id.append_key(key);
    return static_cast<uint32_t>(base::checksum(key) % kSlots);
}

Result<Ownership> ownership_in(const request::CollectionConfig& config) {
    const JsonValue* list =
        config.qdrant_settings ? config.qdrant_settings->find(kOwnershipSetting) : nullptr;
    if (list == nullptr) return Ownership();
    const std::vector<JsonValue>& items = list->items();
    if (items.size() != 5 ||
        items[0].as_unsigned() > static_cast<uint64_t>(Ownership::Phase::trimming))
        return Status::make_corrupt("the ownership of the replica is damaged");
    return Ownership{static_cast<Ownership::Phase>(items[0].as_unsigned()), items[1].as_unsigned(),
                     items[2].as_unsigned(), items[3].as_unsigned(), items[4].as_unsigned() != 0};
}

Result<raft::Data> ShardData::run(const SplitStep& step) {
    const std::shared_ptr<const Open> open = current();
    const uint64_t index = applied_ + 1;
    GRAPE_ASSIGN(const bool has_trimmed, open->ownership.trims(step) ? trim(step) : false);
    if (open->collection.empty()) {
        GRAPE_TRY(open->database->commit_nothing());
    } else if (!has_trimmed) {
        trimmed_.reset();
        request::UpdateCollection update;
        update.collection = open->collection;
        update.qdrant_settings = settings_with(open->ownership.after(step, index));
        GRAPE_TRY(run_internal(*open->database, std::move(update)).status());
        GRAPE_TRY(publish(open->database));
        if (current()->ownership.fork_index == index) node_.fork(step.child);
    }
    return std::make_shared<const std::string>(encode_ownership(current()->ownership));
}

// Deletes the first points of the other shard. Returns false, without a commit, if none is left.
Result<bool> ShardData::trim(const SplitStep& step) {
    const std::shared_ptr<const Open> open = current();
    request::DeletePoints others = {open->collection, {}};
    std::vector<payload::PointId>& ids = others.selection.ids;
    request::ScrollPoints scroll;
    scroll.collection = open->collection;
    scroll.limit = kTrimPagePoints;
    scroll.with_payload = {};
    scroll.offset = trimmed_;
    do {
        GRAPE_ASSIGN(const auto page, run_internal(*open->database, scroll));
        for (const reply::ReplyPoint& each : page.points) {
            const uint32_t slot = slot_of(each.id);
            if ((slot < step.first_slot || slot >= step.end_slot) && ids.size() < kTrimmedPointsMax)
                ids.push_back(each.id);
        }
        scroll.offset = page.next_page_offset;
    } while (scroll.offset && ids.size() < kTrimmedPointsMax);
    if (ids.empty()) return false;
    const payload::PointId last = ids.back();
    GRAPE_TRY(run_internal(*open->database, std::move(others)).status());
    trimmed_ = last;
    return true;
}

}  // namespace grape::net::cluster::host
