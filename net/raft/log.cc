#include "net/raft/log.h"

#include <algorithm>

namespace grape::net::raft {

uint64_t Log::term_at(uint64_t index) const {
    if (index < snapshot_.index || index > last_index()) return 0;
    return index == snapshot_.index ? snapshot_.term : at(index).term;
}

uint64_t Log::bytes_after(uint64_t index) const {
    const uint64_t first = std::max(index, snapshot_.index) + 1;
    if (first > last_index()) return 0;
    return items_.back().offset + items_.back().entry.bytes() - item(first).offset;
}

const Configuration& Log::configuration() const {
    return changes_.empty() ? snapshot_.configuration : *at(changes_.back()).configuration;
}

uint64_t Log::configuration_index() const {
    return changes_.empty() ? snapshot_.configuration_index : changes_.back();
}

Snapshot Log::snapshot_at(uint64_t index) const {
    const auto after = std::ranges::upper_bound(changes_, index);
    if (after == changes_.begin()) {
        return {index, term_at(index), snapshot_.configuration_index, snapshot_.configuration};
    }
    return {index, term_at(index), after[-1], *at(after[-1]).configuration};
}

void Log::write(uint64_t first_index, std::span<const Entry> entries) {
    items_.resize(first_index - snapshot_.index - 1);
    std::erase_if(changes_, [first_index](uint64_t each) { return each >= first_index; });
    for (const Entry& each : entries) {
        const uint64_t offset =
            items_.empty() ? 0 : items_.back().offset + items_.back().entry.bytes();
        items_.push_back({each, offset});
        if (each.configuration) changes_.push_back(last_index());
    }
}

void Log::compact(uint64_t index) {
    Snapshot next = snapshot_at(index);
    items_.erase(items_.begin(), items_.begin() + static_cast<ptrdiff_t>(index - snapshot_.index));
    std::erase_if(changes_, [index](uint64_t each) { return each <= index; });
    snapshot_ = std::move(next);
}

}  // namespace grape::net::raft
