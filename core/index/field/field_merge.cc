// Compaction of payload indexes: merges several segments into one. Values are merged in the order
// of their keys and rows in the order of their numbers. Only selected rows are copied.
#include <algorithm>
#include <vector>

#include "core/index/field/field_scan.h"
#include "core/index/field/field_segment.h"
#include "core/index/field/memory_section.h"

namespace grape::index::field {
namespace {

using base::Result;
using base::Status;

constexpr uint32_t kNone = UINT32_MAX;

struct Input {
    const FieldSegment* segment = nullptr;
    RowBitset wanted;
    std::vector<uint32_t> ordinals;  // new ordinals by old ones; kNone if the value is dropped

    const FieldSection& section() const { return segment->section(); }
};

// Which numbers of the postings are copied.
enum class Part : uint8_t { rows, weights };

// Iterates over the selected rows of one value in ascending order.
class PostingReader {
  public:
    PostingReader(const Input& input, PartSpan span, Part part)
        : input_(&input), span_(span), part_(part) {}

    // Returns kNone at the end.
    uint32_t row() const { return row_; }
    // The row or its weight.
    uint32_t number() const { return part_ == Part::rows ? row_ : weights_[at_ - 1]; }
    Status next() {
        for (;;) {
            if (at_ == rows_.size()) {
                if (span_.size() == 0) break;
                rows_.resize(static_cast<size_t>(std::min<uint64_t>(span_.size(), 1024)));
                GRAPE_TRY(input_->section().read_postings(span_.begin, rows_));
                if (part_ == Part::weights) {
                    weights_.resize(rows_.size());
                    GRAPE_TRY(input_->section().read_weights(span_.begin, weights_));
                }
                span_.begin += rows_.size();
                at_ = 0;
            }
            row_ = rows_[at_++];
            if (input_->wanted.test(row_)) return {};
        }
        row_ = kNone;
        return {};
    }

  private:
    const Input* input_;
    PartSpan span_;
    Part part_;
    std::vector<uint32_t> rows_, weights_;
    size_t at_ = 0;
    uint32_t row_ = kNone;
};

// Iterates over the distinct keys of all inputs in ascending order. has() tells which inputs
// contain the current key.
class ValueMerge {
  public:
    // Calls visit(merge) at each key.
    template <typename Visit>
    static Status for_each(const std::vector<Input>& inputs, const Visit& visit) {
        ValueMerge merge;
        for (const Input& input : inputs) {
            merge.lanes_.push_back({{input.section(), 0, input.section().value_count()}});
        }
        for (;;) {
            GRAPE_ASSIGN(const bool more, merge.next());
            if (!more) return {};
            GRAPE_TRY(visit(merge));
        }
    }
    std::string_view key() const { return key_; }
    bool has(size_t input) const { return lanes_[input].here; }
    uint32_t ordinal(size_t input) const { return lanes_[input].scan.ordinal(); }
    PartSpan postings(size_t input) const { return lanes_[input].scan.postings(); }

  private:
    struct Lane {
        ValueScan scan;
        bool more = false;
        bool here = true;  // the scan moves on at the next step
    };
    Result<bool> next() {
        const Lane* first = nullptr;
        for (Lane& lane : lanes_) {
            if (lane.here) {
                GRAPE_ASSIGN(lane.more, lane.scan.next());
            }
            if (lane.more && (first == nullptr || lane.scan.key() < first->scan.key())) {
                first = &lane;
            }
        }
        if (first == nullptr) return false;
        key_ = first->scan.key();
        for (Lane& lane : lanes_) lane.here = lane.more && lane.scan.key() == key_;
        return true;
    }
    std::vector<Lane> lanes_;
    std::string_view key_;
};

class MergeContent final : public FieldContent {
  public:
    explicit MergeContent(std::vector<Input> inputs) : inputs_(std::move(inputs)) {}

    // Counts the selected rows of each value and numbers the values that have any; the others are
    // dropped. Call this before the functions below.
    Status prepare();

    Status values(const ValueVisit& visit) override;
    Status postings(const NumbersVisit& visit) override { return copy(Part::rows, visit); }
    Status weights(const NumbersVisit& visit) override { return copy(Part::weights, visit); }
    Status rows(const RowVisit& visit) override;
    Status forward(const NumbersVisit& visit) override;

  private:
    // Returns the new ordinal of the current key, or kNone if the value is dropped.
    uint32_t ordinal_of(const ValueMerge& merge) const;
    Result<uint32_t> count_wanted(const Input& input, PartSpan span) const;
    Status copy(Part part, const NumbersVisit& visit);
    Status merge_postings(const ValueMerge& merge, Part part, const NumbersVisit& visit);
    template <typename Visit>
    Status merge_rows(Visit visit);

    std::vector<Input> inputs_;
    std::vector<uint32_t> counts_;  // number of rows by new ordinal
};

Result<uint32_t> MergeContent::count_wanted(const Input& input, PartSpan span) const {
    uint32_t count = 0;
    GRAPE_TRY(for_each_posting(input.section(), span, [&](std::span<const uint32_t> rows) {
        for (const uint32_t row : rows) count += input.wanted.test(row) ? 1 : 0;
        return Status();
    }));
    return count;
}

Status MergeContent::prepare() {
    for (Input& input : inputs_) input.ordinals.assign(input.section().value_count(), kNone);
    return ValueMerge::for_each(inputs_, [&](const ValueMerge& merge) -> Status {
        uint32_t count = 0;
        for (size_t i = 0; i < inputs_.size(); ++i) {
            if (!merge.has(i)) continue;
            GRAPE_ASSIGN(const uint32_t wanted, count_wanted(inputs_[i], merge.postings(i)));
            count += wanted;
        }
        if (count == 0) return {};
        if (counts_.size() == kNone)
            return Status::make_limit(
                "payload index segment: too many distinct values (maximum 2^32 - 1)");
        for (size_t i = 0; i < inputs_.size(); ++i) {
            if (!merge.has(i)) continue;
            inputs_[i].ordinals[merge.ordinal(i)] = static_cast<uint32_t>(counts_.size());
        }
        counts_.push_back(count);
        return {};
    });
}

uint32_t MergeContent::ordinal_of(const ValueMerge& merge) const {
    for (size_t i = 0; i < inputs_.size(); ++i) {
        if (merge.has(i)) return inputs_[i].ordinals[merge.ordinal(i)];
    }
    return kNone;
}

Status MergeContent::values(const ValueVisit& visit) {
    return ValueMerge::for_each(inputs_, [&](const ValueMerge& merge) -> Status {
        const uint32_t ordinal = ordinal_of(merge);
        return ordinal == kNone ? Status() : visit(merge.key(), counts_[ordinal]);
    });
}

Status MergeContent::copy(Part part, const NumbersVisit& visit) {
    return ValueMerge::for_each(inputs_, [&](const ValueMerge& merge) -> Status {
        return ordinal_of(merge) == kNone ? Status() : merge_postings(merge, part, visit);
    });
}

Status MergeContent::merge_postings(const ValueMerge& merge, Part part, const NumbersVisit& visit) {
    std::vector<PostingReader> readers;
    for (size_t i = 0; i < inputs_.size(); ++i) {
        if (!merge.has(i)) continue;
        readers.emplace_back(inputs_[i], merge.postings(i), part);
        GRAPE_TRY(readers.back().next());
    }
    for (;;) {
        // choose_rows() selects each row from one input only, so the readers have no row in common.
        const auto first = std::min_element(
            readers.begin(), readers.end(),
            [](const PostingReader& a, const PostingReader& b) { return a.row() < b.row(); });
        if (first->row() == kNone) return {};
        const uint32_t number = first->number();
        GRAPE_TRY(visit({&number, 1}));
        GRAPE_TRY(first->next());
    }
}

// Calls visit(input, scan) for each selected row, in ascending order.
template <typename Visit>
Status MergeContent::merge_rows(Visit visit) {
    struct Lane {
        const Input* input;
        RowScan scan;
        bool more = false;
    };
    const auto advance = [](Lane& lane) -> Status {
        do {
            GRAPE_ASSIGN(lane.more, lane.scan.next());
        } while (lane.more && !lane.input->wanted.test(lane.scan.row()));
        return {};
    };
    std::vector<Lane> lanes;
    for (const Input& input : inputs_) {
        lanes.push_back({&input, {input.section(), RowScan::With::ordinals}});
        GRAPE_TRY(advance(lanes.back()));
    }
    for (;;) {
        Lane* first = nullptr;
        for (Lane& lane : lanes) {
            if (!lane.more) continue;
            if (first == nullptr || lane.scan.row() < first->scan.row()) first = &lane;
        }
        if (first == nullptr) return {};
        GRAPE_TRY(visit(*first->input, first->scan));
        GRAPE_TRY(advance(*first));
    }
}

Status MergeContent::rows(const RowVisit& visit) {
    return merge_rows([&](const Input&, RowScan& scan) {
        return visit(scan.row(), scan.facts(), scan.ordinal_count());
    });
}

Status MergeContent::forward(const NumbersVisit& visit) {
    std::vector<uint32_t> mapped;
    return merge_rows([&](const Input& input, RowScan& scan) -> Status {
        GRAPE_ASSIGN(const std::span<const uint32_t> ordinals, scan.ordinals());
        mapped.clear();
        for (const uint32_t ordinal : ordinals) {
            const uint32_t now = input.ordinals[ordinal];
            if (now == kNone) {
                return input.section().damaged("a row has a value that does not list the row");
            }
            mapped.push_back(now);
        }
        return visit(mapped);
    });
}

// Selects the rows of a segment that pass `test` and are not in `taken`, and adds them to `taken`.
// The caller starts with the last input, so newer entries win.
Result<RowBitset> choose_rows(const FieldSegment& segment, const EntryTest& test,
                              RowBitset& taken) {
    RowBitset wanted;
    RowScan scan(segment.section(), RowScan::With::facts);
    for (;;) {
        GRAPE_ASSIGN(const bool more, scan.next());
        if (!more) return wanted;
        const uint32_t row = scan.row();
        if (row == kNone || taken.test(row)) continue;
        if (test && !test(row, segment.interval())) continue;
        if (row >= taken.size()) taken.resize(std::max(row + 1, taken.size() / 2 * 3));
        if (row >= wanted.size()) wanted.resize(taken.size());
        taken.set(row);
        wanted.set(row);
    }
}

}  // namespace

Result<FieldLocation> merge_field_segments(
    storage::BlobWriter& out, VersionInterval interval, const FieldType& type,
    std::span<const std::shared_ptr<const FieldSegment>> segments, const FieldMemoryView* memory,
    const EntryTest& test) {
    if (segments.empty() && memory != nullptr)
        return write_field_segment(out, interval, memory->segment(), memory->length(), test);
    std::shared_ptr<const FieldSegment> memory_segment;
    if (memory != nullptr) {
        MemorySectionWriter writer;
        GRAPE_ASSIGN(
            const FieldLocation location,
            write_field_segment(writer, interval, memory->segment(), memory->length(), test));
        GRAPE_ASSIGN(memory_segment, FieldSegment::open(writer.take(), location, type, 0));
    }
    std::vector<Input> inputs(segments.size() + (memory_segment == nullptr ? 0 : 1));
    for (size_t i = 0; i < segments.size(); ++i) inputs[i].segment = segments[i].get();
    if (memory_segment != nullptr) inputs.back().segment = memory_segment.get();
    RowBitset taken;
    for (size_t i = inputs.size(); i-- > 0;) {
        const bool in_memory = i == segments.size();
        GRAPE_ASSIGN(inputs[i].wanted,
                     choose_rows(*inputs[i].segment, in_memory ? EntryTest() : test, taken));
    }
    MergeContent content(std::move(inputs));
    GRAPE_TRY(content.prepare());
    return write_field_section(out, type, interval, content);
}

}  // namespace grape::index::field
