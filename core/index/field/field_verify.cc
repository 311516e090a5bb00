// The full check of a segment file. It tests what normal reads assume without checking. Errors
// found only here can cause wrong results, but never invalid memory accesses.
#include <algorithm>
#include <vector>

#include "core/index/field/field_layout.h"
#include "core/index/field/field_scan.h"
#include "core/index/field/field_segment.h"
#include "core/index/field/token_weight.h"

namespace grape::index::field {
namespace {

using base::Status;

class Verifier {
  public:
    explicit Verifier(const FieldSection& section) : section_(section) {}

    Status run() {
        for (const NumberPart part : kNumberParts) GRAPE_TRY(section_.verify_blocks(part));
        GRAPE_TRY(check_rows());
        GRAPE_TRY(check_values());
        return sums_[0] == sums_[1] ? Status()
                                    : section_.damaged("postings and rows are inconsistent");
    }

  private:
    // Hashes a posting. Postings and forward column contain the same postings in different orders,
    // so their sums of hashes must be equal. `weight` is 0 if the index does not store text.
    static uint64_t mixed(uint32_t row, uint32_t ordinal, uint32_t weight) {
        uint64_t bits = (uint64_t{row} << 32 | ordinal) + weight * 0xD6E8FEB86659FD93;
        bits = (bits ^ bits >> 31) * 0x9E3779B97F4A7C15;
        bits = (bits ^ bits >> 29) * 0xBF58476D1CE4E5B9;
        return bits ^ bits >> 32;
    }
    Status check_rows();
    Status check_ordinals(uint32_t row, std::span<const uint32_t> ordinals);
    Status check_values();
    Status check_postings(const ValueScan& value);
    Status check_header(const FieldHeader& counted) const;

    const FieldSection& section_;
    uint64_t sums_[2] = {0, 0};
    const bool is_text_ = section_.header().kind == FieldKind::text;
    std::vector<uint32_t> sorted_;
};

Status Verifier::check_rows() {
    RowScan scan(section_, RowScan::With::ordinals);
    FieldHeader counted;
    counted.kind = section_.header().kind;
    std::optional<uint32_t> before;
    for (;;) {
        GRAPE_ASSIGN(const bool more, scan.next());
        if (!more) return check_header(counted);
        if (before.has_value() && scan.row() <= *before)
            return section_.damaged("rows are not ascending");
        before = scan.row();
        count_row(counted, scan.facts(), scan.ordinal_count());
        GRAPE_ASSIGN(const std::span<const uint32_t> ordinals, scan.ordinals());
        GRAPE_TRY(check_ordinals(scan.row(), ordinals));
    }
}

Status Verifier::check_ordinals(uint32_t row, std::span<const uint32_t> ordinals) {
    if (ordinals.size() > section_.header().keys_per_row_max) {
        return section_.damaged("a row has too many values");
    }
    sorted_.assign(ordinals.begin(), ordinals.end());
    if (is_text_) std::sort(sorted_.begin(), sorted_.end());
    for (size_t i = 0; i < sorted_.size();) {
        size_t end = i + 1;
        while (is_text_ && end < sorted_.size() && sorted_[end] == sorted_[i]) ++end;
        if (end < sorted_.size() && sorted_[end] <= sorted_[i]) {
            return section_.damaged("the values of a row are not ascending");
        }
        sums_[0] +=
            mixed(row, sorted_[i], is_text_ ? TokenWeight::pack(end - i, sorted_.size()) : 0);
        i = end;
    }
    return {};
}

Status Verifier::check_header(const FieldHeader& counted) const {
    const FieldHeader& header = section_.header();
    const bool same = counted.nulls == header.nulls && counted.empties == header.empties &&
                      counted.others == header.others && counted.severals == header.severals &&
                      counted.rows_with_values == header.rows_with_values &&
                      counted.text_length == header.text_length && counted.counts == header.counts;
    return same ? Status() : section_.damaged("the row counts in the header are wrong");
}

Status Verifier::check_values() {
    ValueScan scan(section_, 0, section_.value_count());
    std::string before;
    uint64_t end = 0;
    for (;;) {
        GRAPE_ASSIGN(const bool more, scan.next());
        if (!more) break;
        if (scan.ordinal() > 0 && scan.key() <= before)
            return section_.damaged("keys are not ascending");
        before = scan.key();
        if (section_.header().kind == FieldKind::keyword &&
            (uuid_spelling_of(scan.key()) & ~section_.header().uuid_spellings) != 0) {
            return section_.damaged("the header lacks the spelling of a UUID");
        }
        if (section_.header().kind == FieldKind::geo &&
            bits_of_key(scan.key()) != z_order_code(geo_of_key(scan.key()))) {
            return section_.damaged("the key of a geo point does not match its coordinates");
        }
        if (scan.postings().begin != end || scan.postings().size() == 0) {
            return section_.damaged("a value has no rows");
        }
        end = scan.postings().end;
        GRAPE_ASSIGN(const uint32_t found, section_.lower_bound(scan.key()));
        if (found != scan.ordinal()) return section_.damaged("the fences do not match the keys");
        GRAPE_TRY(check_postings(scan));
    }
    return end == section_.header().postings ? Status()
                                             : section_.damaged("postings without a value");
}

Status Verifier::check_postings(const ValueScan& value) {
    int64_t last = -1;
    uint64_t at = value.postings().begin;
    std::vector<uint32_t> weights;
    return for_each_posting(section_, value.postings(), [&](std::span<const uint32_t> rows) {
        weights.assign(rows.size(), 0);
        if (is_text_) GRAPE_TRY(section_.read_weights(at, weights));
        at += rows.size();
        for (size_t i = 0; i < rows.size(); ++i) {
            if (rows[i] <= last) return section_.damaged("the rows of a value are not ascending");
            last = rows[i];
            sums_[1] += mixed(rows[i], value.ordinal(), weights[i]);
        }
        return Status();
    });
}

}  // namespace

Status FieldSegment::verify() const {
    return Verifier(section_).run();
}

}  // namespace grape::index::field
