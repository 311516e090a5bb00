#include "core/engine/read/ids_of_keys.h"

#include <algorithm>

#include "core/base/check.h"

namespace grape::engine::read {

using base::Result;
using base::Status;

namespace {

bool has_keys(const snapshot::ShardSnapshot& shard) {
    return shard.collection().shard_keys() != nullptr && shard.published();
}

// No such id begins with another one.
bool has_empty_tag(const payload::PointId& id) {
    const std::string_view text = id.as_string();
    return !text.empty() && text.find('@') == text.size() - 1;
}

// Skips the gaps in both lists, so a shard with few points needs few seeks. The store has all ids
// of the snapshot, and perhaps others, which match no row.
Result<query::HasId> find_stored_ids(const snapshot::Services& services,
                                     const snapshot::ShardSnapshot& shard,
                                     std::span<const payload::PointId> wanted) {
    GRAPE_DCHECK(!wanted.empty() && std::ranges::is_sorted(wanted));
    const storage::ShardKey key = shard.collection().shard();
    const auto stored = services.store->iterate(storage::shard_prefix(storage::Tree::ids, key));
    query::HasId out;
    auto next = wanted.begin();
    for (stored->seek(storage::id_key(key, *next)); stored->valid();) {
        GRAPE_TRY(shard.stop().check());
        GRAPE_ASSIGN(payload::PointId id,
                     payload::PointId::from_key(storage::id_of_key(stored->key())));
        const auto matches = [&id](const payload::PointId& each) {
            return id.as_string().starts_with(each.as_string());
        };
        next = std::partition_point(next, wanted.end(), [&](const payload::PointId& each) {
            return each < id && !matches(each);
        });
        if (next == wanted.end()) break;
        if (matches(*next)) {
            out.ids.push_back(std::move(id));
            stored->next();
        } else {
            stored->seek(storage::id_key(key, *next));
        }
    }
    GRAPE_TRY(stored->status());
    return out;
}

Status replace_in_formula(const snapshot::Services& services, const snapshot::ShardSnapshot& shard,
                          query::formula::Expression& expression) {
    if (auto* test = std::get_if<query::formula::Test>(&expression.value)) {
        GRAPE_ASSIGN(test->filter, with_ids_of_keys(services, shard, test->filter));
    }
    if (auto* call = std::get_if<query::formula::Call>(&expression.value)) {
        for (query::formula::Expression& each : call->operands)
            GRAPE_TRY(replace_in_formula(services, shard, each));
    }
    return {};
}

}  // namespace

Result<request::FilterPtr> with_ids_of_keys(const snapshot::Services& services,
                                            const snapshot::ShardSnapshot& shard,
                                            const request::FilterPtr& filter) {
    if (filter == nullptr || !has_keys(shard)) return filter;
    Status failure;
    const auto replace = [&](const query::Condition& each) -> std::optional<query::Condition> {
        const auto* given = std::get_if<query::HasId>(&each);
        if (!failure.ok() || given == nullptr || given->ids.empty() ||
            !std::ranges::all_of(given->ids, has_empty_tag))
            return std::nullopt;
        Result<query::HasId> found = find_stored_ids(services, shard, given->ids);
        if (found.ok()) return std::move(found).value();
        failure = found.status();
        return std::nullopt;
    };
    const request::FilterPtr other = query::replace_conditions(*filter, replace);
    GRAPE_TRY(failure);
    return other != nullptr ? other : filter;
}

Result<request::FormulaQuery> with_ids_of_keys(const snapshot::Services& services,
                                               const snapshot::ShardSnapshot& shard,
                                               const request::FormulaQuery& formula) {
    if (!has_keys(shard)) return formula;
    const auto copy = std::make_shared<query::formula::Expression>(*formula.expression);
    GRAPE_TRY(replace_in_formula(services, shard, *copy));
    return request::FormulaQuery{copy};
}

}  // namespace grape::engine::read
