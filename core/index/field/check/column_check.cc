#include "core/index/field/check/column_check.h"

#include "core/index/field/field_scan.h"

namespace grape::index::field::check {

using base::Result;

namespace {

// Returns nothing unless the keys that match follow each other.
std::optional<KeyRange> as_range(const FieldLookup& lookup) {
    if (const auto* range = std::get_if<KeyRange>(&lookup)) return *range;
    const auto* set = std::get_if<KeySet>(&lookup);
    if (set == nullptr || set->except || set->keys.size() != 1) return std::nullopt;
    return KeyRange{set->keys[0], set->keys[0] + '\0'};
}

Result<PartSpan> ordinals_in(const FieldSection& section, const KeyRange& range) {
    GRAPE_ASSIGN(const uint32_t first, section.lower_bound(range.low));
    GRAPE_ASSIGN(const uint32_t end, range.high ? section.lower_bound(*range.high)
                                                : Result<uint32_t>(section.value_count()));
    return PartSpan{first, std::max(first, end)};
}

Result<PartSpan> postings_in(const FieldSection& section, PartSpan ordinals) {
    if (ordinals.size() == 0) return PartSpan();
    return section.postings_of(static_cast<uint32_t>(ordinals.begin),
                               static_cast<uint32_t>(ordinals.end));
}

}  // namespace

CachedAnswer::CachedAnswer(const FieldSegment& segment, const FieldLookup& lookup,
                           BitsetCache* answers)
    : segment_(segment),
      lookup_(lookup),
      answers_(answers),
      file_(segment.section().blob().identity().file_number),
      key_(base::cat(segment.id(), ":", lookup_bytes(lookup))) {}

std::shared_ptr<const RowBitset> CachedAnswer::find() const {
    return answers_ == nullptr ? nullptr : answers_->find(file_, key_);
}

Result<std::shared_ptr<const RowBitset>> CachedAnswer::list(uint32_t high) const {
    auto found = std::make_shared<RowBitset>(high);
    if (const uint64_t size = slice_size(high); size != 0) {
        GRAPE_ASSIGN(const PartSpan ordinals,
                     ordinals_in(segment_.section(), std::get<KeyRange>(lookup_)));
        GRAPE_ASSIGN(const PartSpan postings, postings_in(segment_.section(), ordinals));
        GRAPE_TRY(add_slices(postings, size, *found));
    } else {
        GRAPE_TRY(segment_.find(lookup_, *found));
    }
    if (answers_ != nullptr) answers_->insert(file_, key_, found);
    return std::shared_ptr<const RowBitset>(std::move(found));
}

// A slice has at least a row for each word of its bitset.
uint64_t CachedAnswer::slice_size(uint32_t high) const {
    constexpr uint64_t kSlicesMax = 32, kSlicesMin = 4, kCacheParts = 4;
    if (answers_ == nullptr || !std::holds_alternative<KeyRange>(lookup_)) return 0;
    const uint64_t words = high / 64 + 1, postings = segment_.header().postings;
    const uint64_t slices = std::bit_floor(std::min(
        {kSlicesMax, postings / words, answers_->bytes_max() / kCacheParts / (8 * words)}));
    return slices < kSlicesMin ? 0 : (postings - 1) / slices + 1;
}

uint64_t CachedAnswer::work_of(PartSpan postings, uint32_t high) const {
    constexpr uint64_t kRowsPerListed = 256;  // in a bitset that is added
    const uint64_t size = slice_size(high);
    if (size == 0) return postings.size();
    return std::min(postings.size(), size + (postings.size() / size + 4) * high / kRowsPerListed);
}

base::Status CachedAnswer::add_postings(PartSpan postings, RowBitset& out) const {
    return for_each_posting(segment_.section(), postings, [&out](std::span<const uint32_t> rows) {
        out.set(rows);
        return base::Status();
    });
}

base::Status CachedAnswer::add_slices(PartSpan postings, uint64_t size, RowBitset& out) const {
    for (uint64_t first = postings.begin / size * size; first < postings.end; first += size) {
        const PartSpan slice{first, std::min<uint64_t>(first + size, segment_.header().postings)};
        if (slice.begin < postings.begin || slice.end > postings.end) {
            GRAPE_TRY(add_postings(
                {std::max(slice.begin, postings.begin), std::min(slice.end, postings.end)}, out));
            continue;
        }
        const std::string key =
            base::cat("slice ", segment_.id(), ":", slice.begin, "-", slice.end);
        std::shared_ptr<const RowBitset> rows = answers_->find(file_, key);
        if (rows == nullptr) {
            const auto made = std::make_shared<RowBitset>(out.size());
            GRAPE_TRY(add_postings(slice, *made));
            answers_->insert(file_, key, rows = made);
        }
        out.or_with(*rows);
    }
    return {};
}

bool CachedAnswer::note_use() const {
    return answers_ != nullptr && answers_->note_use(file_, key_);
}

Result<std::optional<ColumnCheck>> ColumnCheck::make(const SegmentUse& use,
                                                     const FieldLookup& lookup) {
    const FieldSegment& segment = *use.segment;
    const std::optional<ColumnCheck> none;
    const FieldSection& section = segment.section();
    const std::optional<KeyRange> range = as_range(lookup);
    // Payloads decide about rows with other values, and a read of a cold file can go to the disk.
    if (!range || range->empty() || segment.kind() == FieldKind::text ||
        segment.header().others != 0 || segment.header().severals != 0 ||
        section.blob().placement() == storage::Placement::cold) {
        return none;
    }
    GRAPE_ASSIGN(const PartSpan ordinals, ordinals_in(section, *range));
    if (ordinals.size() == 0) return none;
    GRAPE_ASSIGN(const PartSpan postings, postings_in(section, ordinals));
    const CachedAnswer answer(segment, lookup, use.answers);
    if (answer.note_use()) return none;
    ColumnCheck out(use, lookup);
    out.ordinals_ = ordinals;
    out.matches_ = postings.size();
    out.listing_work_ = answer.work_of(postings, use.current->size());
    return std::optional(std::move(out));
}

Result<bool> ColumnCheck::has_match(uint32_t row) const {
    const FieldSection& section = use_.segment->section();
    GRAPE_ASSIGN(const uint32_t index, section.find_row(row));
    if (index == section.row_count()) return false;
    GRAPE_ASSIGN(const PartSpan keys, section.forward_of(index));
    for (uint64_t at = keys.begin; at < keys.end; ++at) {
        uint32_t ordinal = 0;
        GRAPE_TRY(section.read_forward(at, {&ordinal, 1}));
        if (ordinal - ordinals_.begin < ordinals_.size()) return true;
    }
    return false;
}

Result<bool> ColumnCheck::rejects(uint32_t row) const {
    if (!use_.current->test(row)) return false;
    GRAPE_ASSIGN(const bool is_match, has_match(row));
    return !is_match;
}

Result<RowBitset> ColumnCheck::list_rejected() const {
    GRAPE_ASSIGN(const auto matches,
                 CachedAnswer(*use_.segment, lookup_, use_.answers).list(use_.current->size()));
    RowBitset out = *use_.current;
    out.and_not(*matches);
    return out;
}

// The postings count the matches, but also those of outdated entries.
Result<std::optional<uint64_t>> ColumnCheck::count_rejected() const {
    const std::optional<uint64_t> unknown;
    const PartSpan rows = use_.segment->section().row_range();
    const uint64_t current = use_.current_count;
    if (use_.segment->header().keys_per_row_max > 1 || current > use_.segment->entry_count())
        return unknown;
    uint64_t matches = matches_;
    if (current != use_.segment->entry_count()) {
        if (rows.end > use_.current->size() || !pays_for(2 * (rows.size() - current)))
            return unknown;
        RowBitset others(use_.current->size());
        others.set_all();
        others.and_not(*use_.current);
        for (uint32_t row = others.next(static_cast<uint32_t>(rows.begin)); row < rows.end;
             row = others.next(row + 1)) {
            GRAPE_ASSIGN(const bool is_match, has_match(row));
            matches -= is_match ? 1 : 0;
        }
    }
    return matches <= current ? std::optional(current - matches) : unknown;
}

}  // namespace grape::index::field::check
