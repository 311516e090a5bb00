#include "core/engine/transaction/transaction_check.h"

#include <unordered_map>

#include "core/engine/snapshot/shard_snapshot.h"
#include "core/query/row_filter.h"

namespace grape::engine::transaction {

using base::Result;
using base::Status;
using payload::PointId;

namespace {

// Tests whether a point matches the filter of a range, in the state of the collection given by
// `rows`. Compiles each filter at its first use.
class Matcher {
  public:
    Matcher(const query::ShardSource& rows, const std::vector<RangeRead>& ranges)
        : rows_(rows), ranges_(ranges), checks_(ranges.size()) {}

    Result<bool> matches(size_t range, const PointId& id) {
        GRAPE_ASSIGN(const std::optional<uint32_t> row, rows_.find_row(id));
        if (!row) return false;
        if (checks_[range] == nullptr) {
            GRAPE_ASSIGN(checks_[range], query::PayloadCheck::make(*ranges_[range].filter,
                                                                   query::text_fields(rows_)));
        }
        query::RowFacts facts(rows_, *row, id);
        return checks_[range]->matches(facts);
    }

  private:
    const query::ShardSource& rows_;
    const std::vector<RangeRead>& ranges_;
    std::vector<std::shared_ptr<const query::PayloadCheck>> checks_;
};

using ChangedIds = std::unordered_map<PointId, uint64_t>;  // id -> commit

Status conflict_at(const snapshot::Collection& collection, const PointId& id, uint64_t commit,
                   std::string_view what) {
    return Status::make_conflict("transaction: point ", id.to_string(), " of collection '",
                                 collection.name(), "' was changed by commit ", commit, what);
}

// Returns the ids that the commits changed in the collection, or Code::conflict if the transaction
// accessed one of them by id.
Result<ChangedIds> changed_ids(uint32_t number, const ReadSet::CollectionReads& reads,
                               const CommitList& commits) {
    ChangedIds out;
    for (const auto& commit : commits) {
        for (const CommitChanges::Part& part : commit->parts) {
            if (part.collection != number) continue;
            if (part.too_many) {
                return Status::make_retry("transaction: commit ", commit->commit,
                                          " changed too many points of collection '",
                                          reads.collection->name(),
                                          "' to check for conflicts; run the transaction again");
            }
            for (const PointId& id : part.ids) {
                if (reads.ids.contains(id)) {
                    return conflict_at(*reads.collection, id, commit->commit,
                                       "; the transaction read or wrote it");
                }
                if (!reads.ranges.empty()) out.insert_or_assign(id, commit->commit);
            }
        }
    }
    return out;
}

// The collection must exist in that state.
Result<std::unique_ptr<snapshot::ShardSnapshot>> open_points(const DatabaseView& view,
                                                             const std::string& name) {
    GRAPE_ASSIGN(const snapshot::CollectionState* found, view.state.find(name));
    GRAPE_ASSIGN(const std::shared_ptr<const snapshot::ShardState> state, found->shard->get());
    if (view.keys == nullptr)
        return std::make_unique<snapshot::ShardSnapshot>(view.services, *found->collection, *state);
    return std::make_unique<snapshot::ShardSnapshot>(view.services, *found->collection, *state,
                                                     *view.keys);
}

Status check_ranges(const ReadSet::CollectionReads& reads, const ChangedIds& changed,
                    const DatabaseView& snapshot, const DatabaseView& now, index::StopToken stop) {
    if (changed.empty() || reads.ranges.empty()) return {};
    GRAPE_ASSIGN(const auto before, open_points(snapshot, reads.collection->name()));
    GRAPE_ASSIGN(const auto after, open_points(now, reads.collection->name()));
    Matcher match_before(*before, reads.ranges);
    Matcher match_after(*after, reads.ranges);
    for (const auto& [id, commit] : changed) {
        for (size_t i = 0; i < reads.ranges.size(); ++i) {
            GRAPE_TRY(stop.check());
            const RangeRead& range = reads.ranges[i];
            if (!range.holds(id)) continue;
            if (range.filter == nullptr) {
                return conflict_at(*reads.collection, id, commit,
                                   "; the transaction read a range that contains it");
            }
            GRAPE_ASSIGN(bool matches, match_before.matches(i, id));
            if (!matches) {
                GRAPE_ASSIGN(matches, match_after.matches(i, id));
            }
            if (matches) {
                return conflict_at(*reads.collection, id, commit,
                                   "; it matches a filter that the transaction used");
            }
        }
    }
    return {};
}

}  // namespace

Status check_names(const ReadSet& reads, const snapshot::DatabaseState& now) {
    for (const auto& [name, collection] : reads.names()) {
        const auto state = now.find(name);
        const auto found = state.ok() ? (*state)->collection : nullptr;
        if (found == collection) continue;
        const bool is_other = found == nullptr || collection == nullptr ||
                              found->number() != collection->number() ||
                              found->name() != collection->name();
        if (is_other) {
            return Status::make_conflict(
                "transaction: the name '", name,
                "' was created, deleted or reassigned after the transaction began");
        }
        if (found->vector_ids() != collection->vector_ids()) {
            return Status::make_conflict("transaction: a vector of collection '",
                                         collection->name(),
                                         "' was created or deleted after the transaction began");
        }
        const auto used = reads.collections().find(collection->number());
        if (used != reads.collections().end() && !used->second.ranges.empty()) {
            return Status::make_conflict("transaction: the settings or indexes of collection '",
                                         collection->name(),
                                         "' changed after the transaction began");
        }
    }
    return {};
}

Status check_commits(const ReadSet& reads, const CommitList& commits, const DatabaseView& snapshot,
                     const DatabaseView& now, index::StopToken stop) {
    if (commits.empty()) return {};
    for (const auto& [number, of_collection] : reads.collections()) {
        GRAPE_ASSIGN(const ChangedIds changed, changed_ids(number, of_collection, commits));
        GRAPE_TRY(check_ranges(of_collection, changed, snapshot, now, stop));
    }
    return {};
}

}  // namespace grape::engine::transaction
