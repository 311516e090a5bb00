#include "core/engine/commit/change_feed.h"

#include <algorithm>
#include <utility>

#include "core/base/nomem.h"
#include "storage/directory/directory.h"

namespace grape::engine::commit {

using base::Status;
using storage::FeedPart;

namespace {

constexpr size_t kTrimmedKeysMax = 4096;  // by one commit

// Returns each changed point once, in the order of the ids.
std::vector<FeedPart::Change> net_changes(const StagedShard& shard) {
    std::vector<uint32_t> rows;
    for (const auto* list : {&shard.change.inserted, &shard.change.put, &shard.change.vectors})
        rows.insert(rows.end(), list->begin(), list->end());
    std::sort(rows.begin(), rows.end());
    rows.erase(std::unique(rows.begin(), rows.end()), rows.end());
    std::vector<FeedPart::Change> changes;
    changes.reserve(rows.size() + shard.removed.size());
    for (const uint32_t row : rows) {
        if (shard.state->rows.alive(row)) changes.push_back({shard.state->rows.id(row), false});
    }
    for (const payload::PointId& id : shard.removed) changes.push_back({id, true});
    // A point that was deleted and inserted again counts as upserted.
    std::sort(changes.begin(), changes.end(), [](const auto& a, const auto& b) {
        return a.id != b.id ? a.id < b.id : a.is_deleted < b.is_deleted;
    });
    const auto same_id = [](const auto& a, const auto& b) { return a.id == b.id; };
    changes.erase(std::unique(changes.begin(), changes.end(), same_id), changes.end());
    return changes;
}

}  // namespace

Status allow_feeds(StagedCommit& staged) {
    const base::Path& directory = staged.services().directory;
    if (directory.empty()) return {};
    GRAPE_ASSIGN(storage::directory::Identity identity,
                 storage::directory::read_identity(directory));
    identity.has_feeds =
        true;  // written even if it is set, because an earlier sync may have failed
    return storage::directory::write_identity(directory, identity);
}

Status append_to_feed(StagedCommit& staged, const StagedShard& shard) {
    if (shard.collection->record().change_feed_commits == 0) return {};
    const std::vector<FeedPart::Change> changes = net_changes(shard);
    FeedPart part{staged.commit(), false, shard.deleted_vector.has_value(), {}};
    std::span<const FeedPart::Change> rest = changes;
    for (uint32_t number = 0; !part.is_last; ++number) {
        const auto taken = rest.first(std::min(rest.size(), FeedPart::kChangesMax));
        rest = rest.subspan(taken.size());
        part.changes.assign(taken.begin(), taken.end());
        part.is_last = rest.empty();
        staged.batch().put(storage::feed_key(shard.change.shard, shard.next_version, number),
                           storage::encode(part));
        // The deletion of a vector must stay in one batch, because it cannot be undone.
        if (!part.vector_deleted) GRAPE_TRY(staged.maybe_spill());
    }
    return {};
}

// Keys of the same commit group are not in the store yet. A later commit deletes them.
Status trim_feed(StagedCommit& staged, StagedShard& shard) {
    const uint64_t kept = shard.collection->record().change_feed_commits;
    const uint64_t version = shard.state->version.number;
    if (kept == 0 || version <= kept || version != shard.next_version) return {};
    uint64_t& trimmed = shard.state->feed_trimmed_version;
    if (trimmed > version - kept) return {};
    // A new iterator skips all deleted keys at the start of its prefix, so that must be narrow.
    const std::string first = storage::feed_key(shard.change.shard, trimmed, 0);
    const std::string last = storage::feed_key(shard.change.shard, version - kept, UINT32_MAX);
    const std::string prefix(first.begin(),
                             std::mismatch(first.begin(), first.end(), last.begin()).first);
    const auto keys = staged.services().store->iterate(prefix);
    for (size_t count = 1; keys->valid() && keys->key() <= last; keys->next(), ++count) {
        const uint64_t found =
            storage::parse_feed_key(keys->key()).value_or(storage::FeedKey{}).version;
        if (count > kTrimmedKeysMax) {
            trimmed = found;
            break;
        }
        staged.batch().remove(keys->key());
        trimmed = found + 1;
    }
    return keys->status();
}

void trim_whole_feed(snapshot::Services& services, std::string_view collection) {
    const Status trimmed = base::catch_nomem([&]() -> Status {
        const std::shared_ptr<const snapshot::Snapshot> snapshot = services.snapshots.current();
        const auto found = snapshot->find(collection);
        if (!found.ok()) return {};  // it was deleted meanwhile
        GRAPE_ASSIGN(const auto shard, (*found)->shard->get());
        const snapshot::Collection& settings = *(*found)->collection;
        const uint64_t version = shard->version.number;
        const uint64_t kept = std::min<uint64_t>(settings.record().change_feed_commits, version);
        const std::string end = storage::feed_key(settings.shard(), version - kept + 1, 0);
        return storage::remove_keys(
            *services.store, storage::shard_prefix(storage::Tree::feed, settings.shard()),
            [&end](std::string_view key) { return key < end; }, &services.removed_bytes);
    });
    if (trimmed.ok()) return;
    base::log(services.logger, base::LogLevel::warning,
              base::cat("cannot delete old commits of a change feed: ", trimmed.to_string()));
}

}  // namespace grape::engine::commit
