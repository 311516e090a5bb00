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
    if (const auto found = excerpts.find(row); found != excerpts.end()) found->second = 0;
}

void StagedPayloads::forget(uint32_t row) {
    take(row);
    excerpts.erase(row);
}

std::vector<uint32_t> StagedPayloads::rows_to_write(const payload::PathTree& paths) {
    std::vector<uint32_t> rows;
    const auto is_changed = [this](const auto& each) { return changed_keys.contains(each.first); };
    if (std::ranges::any_of(paths.keys, is_changed)) {
        for (const auto& [row, draft] : drafts) rows.push_back(row);
        changed_keys.clear();
    } else if (!paths.empty()) {
        for (const auto& [row, spent] : excerpts) rows.push_back(row);
    }
    return rows;
}

std::optional<std::string> StagedPayloads::excerpt(uint32_t row, const payload::PathTree& paths) {
    constexpr uint64_t kWriteBytes = 128;  // the fixed cost of writing a payload
    const payload::PayloadDraft& draft = drafts.at(row);
    std::string out = draft.excerpt(paths, true);
    uint64_t& spent = excerpts[row];
    spent += kWriteBytes + out.size();
    return 2 * spent < draft.bytes_max() ? std::optional(std::move(out)) : std::nullopt;
}

void add_paths(const query::Filter& filter, payload::PathTree& paths) {
    const auto add = [&paths](const auto& condition) {
        if constexpr (requires { condition.key; }) {
            paths.add(condition.key);
        } else if constexpr (requires { condition.filter; }) {
            add_paths(*condition.filter, paths);
        }
    };
    const auto add_all = [&add](const std::vector<query::Condition>& conditions) {
        for (const query::Condition& each : conditions) std::visit(add, each);
    };
    for (const auto* each : {&filter.must, &filter.should, &filter.must_not}) add_all(*each);
    if (filter.min_should) add_all(filter.min_should->conditions);
}

}  // namespace grape::engine::commit
