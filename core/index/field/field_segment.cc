#include "core/index/field/field_segment.h"

#include <algorithm>

#include "core/index/field/field_scan.h"

namespace grape::index::field {

using base::Result;
using base::Status;

Result<std::shared_ptr<FieldSegment>> FieldSegment::open(std::shared_ptr<storage::Blob> blob,
                                                         FieldLocation location,
                                                         const FieldType& type, uint64_t id) {
    GRAPE_ASSIGN(FieldSection section, FieldSection::open(std::move(blob), location, type.kind));
    return std::shared_ptr<FieldSegment>(new FieldSegment(std::move(section), id));
}

Status FieldSegment::find(const FieldLookup& lookup, RowBitset& out) const {
    return find(lookup, [&](std::span<const uint32_t> rows, VersionInterval) { out.set(rows); });
}

Result<bool> FieldSegment::read(uint32_t row, uint64_t version, FieldValues& out) const {
    if (!interval().contains(version)) return false;
    GRAPE_ASSIGN(const uint32_t index, section_.find_row(row));
    if (index == section_.row_count()) return false;
    out.clear();
    uint32_t facts = 0;
    GRAPE_TRY(section_.read_facts(index, {&facts, 1}));
    out.facts = FieldFacts::unpack(facts);
    GRAPE_ASSIGN(PartSpan span, section_.forward_of(index));
    uint32_t ordinals[64];
    while (span.size() > 0) {
        const size_t count = static_cast<size_t>(std::min<uint64_t>(span.size(), 64));
        GRAPE_TRY(section_.read_forward(span.begin, {ordinals, count}));
        for (size_t i = 0; i < count; ++i) {
            GRAPE_ASSIGN(const FieldSection::HeldKey held, section_.key(ordinals[i]));
            out.add(held.key());
        }
        span.begin += count;
    }
    return true;
}

namespace {

template <typename Test>
Status count_postings(const FieldSection& section, bool takes_all, const Test& test,
                      const KeyCount& visit) {
    constexpr uint64_t kRowsAtOnce = 4096;
    ValueScan scan(section, 0, section.value_count());
    NumberWindow window(section, &FieldSection::read_postings);
    for (;;) {
        GRAPE_ASSIGN(const bool more, scan.next());
        if (!more) return {};
        const PartSpan all = scan.postings();
        uint64_t count = takes_all ? all.size() : 0;
        for (uint64_t first = all.begin; !takes_all && first < all.end; first += kRowsAtOnce) {
            GRAPE_ASSIGN(const auto rows,
                         window.get({first, std::min(first + kRowsAtOnce, all.end)},
                                    section.header().postings));
            for (const uint32_t row : rows) count += test(row);
        }
        if (count > 0) GRAPE_TRY(visit(scan.key(), count));
    }
}

// Iterates over the ordinals [first, last) in either direction, with the rows of each in batches.
// The section must outlive it.
class SegmentCursor final : public FieldCursor {
  public:
    SegmentCursor(const FieldSection& section, uint32_t first, uint32_t last, bool descending)
        : section_(section), first_(first), last_(last), descending_(descending) {}

    Result<bool> next() override {
        while (postings_.size() == 0) {
            if (first_ == last_) return false;
            const uint32_t ordinal = descending_ ? --last_ : first_++;
            GRAPE_ASSIGN(key_, section_.key(ordinal));
            GRAPE_ASSIGN(postings_, section_.postings_of(ordinal, ordinal + 1));
        }
        rows_.resize(static_cast<size_t>(std::min(postings_.size(), kSliceRows)));
        GRAPE_TRY(section_.read_postings(postings_.begin, rows_));
        postings_.begin += rows_.size();
        return true;
    }
    std::string_view key() const override { return key_.key(); }
    std::span<const uint32_t> rows() const override { return rows_; }
    VersionInterval interval() const override { return section_.header().interval; }

  private:
    static constexpr uint64_t kSliceRows = 1024;
    const FieldSection& section_;
    uint32_t first_, last_;
    const bool descending_;
    FieldSection::HeldKey key_;
    PartSpan postings_;
    std::vector<uint32_t> rows_;
};

}  // namespace

Status FieldSegment::count_values(const EntryTest& test, const KeyCount& visit) const {
    return count_postings(
        section_, !test, [&](uint32_t row) { return test(row, interval()); }, visit);
}

Status FieldSegment::count_values_of(const RowBitset& rows, const KeyCount& visit) const {
    const auto test = [words = rows.words()](uint32_t row) {
        return row / 64 < words.size() ? words[row / 64] >> row % 64 & 1 : 0;
    };
    return count_postings(section_, rows.count() == entry_count(), test, visit);
}

Result<std::unique_ptr<FieldCursor>> FieldSegment::ordered(bool descending,
                                                           std::optional<std::string> from) const {
    uint32_t first = 0, last = section_.value_count();
    if (from.has_value()) {
        // `from` plus a zero byte is the smallest key greater than `from`.
        const std::string bound = descending ? *from + '\0' : *from;
        GRAPE_ASSIGN(const uint32_t at, section_.lower_bound(bound));
        (descending ? last : first) = at;
    }
    return std::unique_ptr<FieldCursor>(
        std::make_unique<SegmentCursor>(section_, first, last, descending));
}

}  // namespace grape::index::field
