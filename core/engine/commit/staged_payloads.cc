#include "core/engine/commit/staged_payloads.h"

#include <algorithm>

#include "core/base/check.h"

namespace grape::engine::commit {

std::optional<payload::PayloadDraft> StagedPayloads::take(uint32_t row) {
    auto node = drafts.extract(row);
    if (node.empty()) return std::nullopt;
    bytes -= node.mapped().bytes_max();
    return std::move(node.mapped());
}

void StagedPayloads::keep(uint32_t row, payload::PayloadDraft draft) {
    GRAPE_DCHECK(draft.surely_fits() && !drafts.contains(row));
    bytes += draft.bytes_max();
    drafts.emplace(row, std::move(draft));
}

bool StagedPayloads::may_affect(const query::Filter& filter) const {
    const auto reads_changes = [&](const auto& condition) {
        if constexpr (requires { condition.key; }) {
            return changed_keys.contains(condition.key.steps().front().key);
        } else if constexpr (requires { condition.filter; }) {
            return may_affect(*condition.filter);
        } else {
            return false;
        }
    };
    const auto any = [&](const std::vector<query::Condition>& conditions) {
        return std::ranges::any_of(conditions, [&](const query::Condition& each) {
            return std::visit(reads_changes, each);
        });
    };
    return any(filter.must) || any(filter.should) || any(filter.must_not) ||
           (filter.min_should && any(filter.min_should->conditions));
}

}  // namespace grape::engine::commit
