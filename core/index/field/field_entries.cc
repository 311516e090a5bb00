// Writes an in-memory segment to a file: sorts its values in memory, then writes the section.
#include <algorithm>
#include <vector>

#include "core/base/bytes.h"
#include "core/index/field/field_segment.h"
#include "core/index/field/token_weight.h"

namespace grape::index::field {
namespace {

using base::Result;
using base::Status;

// The content of the new section: the selected entries and their values.
class EntriesContent final : public FieldContent {
  public:
    EntriesContent(const FieldMemorySegment& memory, uint32_t length, const EntryTest& test)
        : memory_(memory) {
        choose(length, test);
        sort_values();
    }

    Status values(const ValueVisit& visit) override {
        for (size_t i = 0; i < values_.size();) {
            const size_t end = end_of_key(i);
            GRAPE_TRY(visit(values_[i].key(), count_rows(i, end)));
            i = end;
        }
        return {};
    }
    Status postings(const NumbersVisit& visit) override {
        for (size_t i = 0; i < values_.size(); ++i) {
            if (is_repeated(i)) continue;
            GRAPE_TRY(visit({&entries_[values_[i].entry]->row, 1}));
        }
        return {};
    }
    Status weights(const NumbersVisit& visit) override {
        for (size_t i = 0; i < values_.size();) {
            size_t end = i + 1;
            while (end < values_.size() && is_repeated(end)) ++end;
            const uint32_t weight =
                TokenWeight::pack(end - i, entries_[values_[i].entry]->key_count);
            GRAPE_TRY(visit({&weight, 1}));
            i = end;
        }
        return {};
    }
    Status rows(const RowVisit& visit) override {
        for (const FieldMemorySegment::Entry* entry : entries_) {
            GRAPE_TRY(visit(entry->row, memory_.facts(*entry), entry->key_count));
        }
        return {};
    }
    Status forward(const NumbersVisit& visit) override { return visit(ordinals_); }

  private:
    struct Value {
        uint64_t prefix;  // first 8 bytes of the key, for fast comparison
        const char* bytes;
        uint32_t size;
        uint32_t entry;  // index in entries_
        size_t slot;     // position in the forward column

        std::string_view key() const { return {bytes, size}; }
    };
    static uint64_t prefix_of(std::string_view key) {
        char padded[8] = {};
        std::copy_n(key.data(), std::min<size_t>(key.size(), 8), padded);
        return base::load_be<uint64_t>(padded);
    }
    static bool before(const Value& a, const Value& b) {
        if (a.prefix != b.prefix) return a.prefix < b.prefix;
        const int order = a.key().compare(b.key());
        return order != 0 ? order < 0 : a.slot < b.slot;
    }
    bool same_key(size_t a, size_t b) const { return values_[a].key() == values_[b].key(); }
    // Returns true if the same token occurs earlier in the same row. A row has only one posting for
    // each value.
    bool is_repeated(size_t i) const {
        return i > 0 && values_[i].entry == values_[i - 1].entry && same_key(i, i - 1);
    }
    size_t end_of_key(size_t i) const {
        size_t end = i + 1;
        while (end < values_.size() && same_key(end, i)) ++end;
        return end;
    }
    uint64_t count_rows(size_t first, size_t last) const {
        uint64_t count = 0;
        for (size_t i = first; i < last; ++i) count += is_repeated(i) ? 0 : 1;
        return count;
    }

    void choose(uint32_t length, const EntryTest& test);
    void sort_values();

    const FieldMemorySegment& memory_;
    std::vector<const FieldMemorySegment::Entry*> entries_;  // sorted by row
    std::vector<Value> values_;                              // sorted by key, then slot
    std::vector<uint32_t> ordinals_;                         // forward column
};

void EntriesContent::choose(uint32_t length, const EntryTest& test) {
    for (uint32_t i = 0; i < length; ++i) {
        const FieldMemorySegment::Entry& entry = memory_.entry(i);
        if (!test || test(entry.row, entry.interval())) entries_.push_back(&entry);
    }
    std::stable_sort(entries_.begin(), entries_.end(),
                     [](const auto* a, const auto* b) { return a->row < b->row; });
    // Keep only the last entry of each row.
    const auto same_row = [](const auto* a, const auto* b) { return a->row == b->row; };
    const auto kept = std::unique(entries_.rbegin(), entries_.rend(), same_row);
    entries_.erase(entries_.begin(), kept.base());
}

void EntriesContent::sort_values() {
    size_t total = 0;
    for (const FieldMemorySegment::Entry* entry : entries_) total += entry->key_count;
    values_.reserve(total);
    for (uint32_t i = 0; i < entries_.size(); ++i) {
        const KeyList keys = memory_.keys(*entries_[i]);
        for (size_t k = 0; k < keys.size(); ++k) {
            const std::string_view key = keys[k];
            values_.push_back(
                {prefix_of(key), key.data(), static_cast<uint32_t>(key.size()), i, values_.size()});
        }
    }
    std::sort(values_.begin(), values_.end(), before);
    ordinals_.resize(total);
    uint32_t ordinal = 0;
    for (size_t i = 0; i < values_.size(); ++i) {
        if (i > 0 && !same_key(i, i - 1)) ++ordinal;
        ordinals_[values_[i].slot] = ordinal;
    }
}

}  // namespace

Result<FieldLocation> write_field_segment(storage::BlobWriter& out, VersionInterval interval,
                                          const FieldMemorySegment& memory, uint32_t length,
                                          const EntryTest& test) {
    EntriesContent content(memory, length, test);
    return write_field_section(out, memory.type(), interval, content);
}

}  // namespace grape::index::field
