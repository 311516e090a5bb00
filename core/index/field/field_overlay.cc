#include "core/index/field/field_overlay.h"

#include "core/base/check.h"

namespace grape::index::field {
namespace {

uint64_t overlay_bit(uint32_t row) {
    return uint64_t{1} << (row % 64);
}

uint64_t overlay_bytes(const FieldValues& entry) {
    constexpr uint64_t kNodeBytes = 192;
    uint64_t bytes = kNodeBytes;
    for (size_t i = 0; i < entry.size(); ++i) bytes += kNodeBytes + 2 * entry[i].size();
    return bytes;
}

template <typename Map, typename Key>
void erase_overlay_row(Map& map, const Key& key, uint32_t row) {
    const auto found = map.find(key);
    if (found == map.end()) return;  // a text can repeat a token
    uint64_t& word = found->second[row / 64];
    word &= ~overlay_bit(row);
    if (word == 0) found->second.erase(row / 64);
    if (found->second.empty()) map.erase(found);
}

}  // namespace

class FieldOverlay::Search {
  public:
    Search(const FieldOverlay& overlay, const FieldLookup& lookup, RowBitset& out)
        : overlay_(overlay), lookup_(lookup), out_(out) {}

    void operator()(const KeySet& set) {
        if (!set.except) {
            for (const std::string& key : set.keys) add(rows_of(key));
            return;
        }
        for (const auto& [key, rows] : overlay_.by_key_) {
            if (!set.contains(key)) add(rows);
        }
    }
    void operator()(const KeyRange& range) { visit(range, &Search::add); }
    void operator()(const KeyScan& scan) {
        for (auto each = overlay_.by_key_.lower_bound(scan.range.low);
             each != overlay_.by_key_.end() && scan.range.contains(each->first); ++each) {
            if (scan.passes(each->first)) add(each->second);
        }
    }
    void operator()(const GeoArea& area) {
        for (const KeyRange& range : area.cover()) visit(range, &Search::add_matching);
    }
    void operator()(const TokenMatch& match) {
        if (match.kind == TokenMatch::Kind::any || match.tokens.size() <= 1) {
            for (const std::string& token : match.tokens) add(rows_of(token));
            return;
        }
        const auto frequency = [this](const std::string& token) { return rows_of(token).size(); };
        add_matching(rows_of(*std::ranges::min_element(match.tokens, {}, frequency)));
    }
    void operator()(const CountRange&) { add_by_facts(); }
    void operator()(const RowFact&) { add_by_facts(); }

  private:
    const Rows& rows_of(const std::string& key) const {
        const auto found = overlay_.by_key_.find(key);
        return found == overlay_.by_key_.end() ? none_ : found->second;
    }
    void visit(const KeyRange& range, void (Search::*take)(const Rows&)) {
        for (auto each = overlay_.by_key_.lower_bound(range.low);
             each != overlay_.by_key_.end() && range.contains(each->first); ++each) {
            (this->*take)(each->second);
        }
    }
    void add(const Rows& rows) {
        for (const auto& [index, word] : rows) {
            GRAPE_DCHECK(index < out_.words().size());
            out_.set_word(index, out_.words()[index] | word);
        }
    }
    void add_matching(const Rows& rows) {
        for (const auto& [index, word] : rows) {
            for (uint64_t left = word; left != 0; left &= left - 1) {
                const uint32_t row = index * 64 + static_cast<uint32_t>(std::countr_zero(left));
                const FieldValues& entry = overlay_.entries_.find(row)->second;
                if (matches(lookup_, entry.facts, entry.keys())) out_.set(row);
            }
        }
    }
    void add_by_facts() {
        for (const auto& [facts, rows] : overlay_.by_facts_) {
            if (matches(lookup_, FieldFacts::unpack(facts), {})) add(rows);
        }
    }

    const FieldOverlay& overlay_;
    const FieldLookup& lookup_;
    RowBitset& out_;
    const Rows none_;
};

void FieldOverlay::put(uint32_t row, const FieldFacts& facts, const KeyList& keys) {
    erase(row);
    FieldValues& entry = entries_[row];
    entry.facts = facts;
    by_facts_[facts.pack()][row / 64] |= overlay_bit(row);
    for (size_t i = 0; i < keys.size(); ++i) {
        entry.add(keys[i]);
        by_key_[std::string(keys[i])][row / 64] |= overlay_bit(row);
    }
    heap_bytes_ += overlay_bytes(entry);
}

void FieldOverlay::erase(uint32_t row) {
    const auto found = entries_.find(row);
    if (found == entries_.end()) return;
    const FieldValues& entry = found->second;
    erase_overlay_row(by_facts_, entry.facts.pack(), row);
    for (size_t i = 0; i < entry.size(); ++i) erase_overlay_row(by_key_, entry[i], row);
    heap_bytes_ -= overlay_bytes(entry);
    entries_.erase(found);
}

void FieldOverlay::find(const FieldLookup& lookup, RowBitset& out) const {
    std::visit(Search(*this, lookup, out), lookup);
}

}  // namespace grape::index::field
