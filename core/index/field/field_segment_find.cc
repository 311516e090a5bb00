// Lookups in a segment file: finds the matching rows, and estimates their number.
#include <algorithm>
#include <bit>

#include "core/index/field/field_layout.h"
#include "core/index/field/field_scan.h"
#include "core/index/field/field_segment.h"
#include "core/index/field/phrase.h"

namespace grape::index::field {
namespace {

using base::Result;
using base::Status;

struct OrdinalRange {
    uint32_t first = 0, last = 0;
    bool empty() const { return first >= last; }
};

Result<OrdinalRange> ordinals_of(const FieldSection& section, const KeyRange& range) {
    OrdinalRange out{0, section.value_count()};
    if (range.empty()) return OrdinalRange{};
    GRAPE_ASSIGN(out.first, section.lower_bound(range.low));
    if (range.high.has_value()) {
        GRAPE_ASSIGN(out.last, section.lower_bound(*range.high));
    }
    return out;
}

// Returns the ordinal after the keys that the scan can skip from `first` on. Skipping only a few
// keys would be slower than reading them.
Result<uint32_t> skip_failing(const FieldSection& section, const KeyScan& scan, uint32_t first) {
    constexpr uint32_t kSkippedMin = 16;
    if (!scan.failing_prefix) return first;
    GRAPE_ASSIGN(const auto held, section.key(first));
    const size_t bytes = scan.failing_prefix(held.key());
    if (bytes == 0) return first;
    GRAPE_ASSIGN(const OrdinalRange failing,
                 ordinals_of(section, prefix_range(held.key().substr(0, bytes))));
    return failing.last > first && failing.last - first >= kSkippedMin ? failing.last : first;
}

// Returns the ordinals of the keys that exist.
Result<std::vector<uint32_t>> ordinals_of(const FieldSection& section,
                                          const std::vector<std::string>& keys) {
    std::vector<uint32_t> out;
    for (const std::string& key : keys) {
        GRAPE_ASSIGN(const std::optional<uint32_t> ordinal, section.ordinal_of(key));
        if (ordinal.has_value()) out.push_back(*ordinal);
    }
    return out;
}

Result<std::vector<PartSpan>> postings_of(const FieldSection& section,
                                          const std::vector<uint32_t>& ordinals) {
    std::vector<PartSpan> out;
    for (const uint32_t ordinal : ordinals) {
        GRAPE_ASSIGN(const PartSpan span, section.postings_of(ordinal, ordinal + 1));
        out.push_back(span);
    }
    return out;
}

Result<std::vector<OrdinalRange>> ordinals_of(const FieldSection& section, const GeoArea& area) {
    std::vector<OrdinalRange> out;
    for (const KeyRange& range : area.cover()) {
        GRAPE_ASSIGN(const OrdinalRange ordinals, ordinals_of(section, range));
        if (!ordinals.empty()) out.push_back(ordinals);
    }
    return out;
}

class Finder {
  public:
    Finder(const FieldSection& section, const EntrySink& sink) : section_(section), sink_(sink) {}

    Status operator()(const KeySet& set) {
        GRAPE_ASSIGN(const std::vector<uint32_t> ordinals, ordinals_of(section_, set.keys));
        if (set.except) return find_except(ordinals);
        return give_ordinals(ordinals);
    }
    Status operator()(const KeyRange& range) {
        GRAPE_ASSIGN(const OrdinalRange ordinals, ordinals_of(section_, range));
        return ordinals.empty() ? Status() : give(ordinals);
    }
    Status operator()(const GeoArea& area) {
        GRAPE_ASSIGN(const std::vector<OrdinalRange> ranges, ordinals_of(section_, area));
        const auto is_inside = [&area](std::string_view key) {
            return area.contains(geo_of_key(key));
        };
        for (const OrdinalRange& range : ranges) GRAPE_TRY(find_keys(range, is_inside));
        return {};
    }
    Status operator()(const KeyScan& scan) {
        GRAPE_ASSIGN(const OrdinalRange ordinals, ordinals_of(section_, scan.range));
        constexpr uint32_t kKeysPerCheck = 256;
        for (uint32_t first = ordinals.first; first < ordinals.last;) {
            GRAPE_TRY(scan.check_stop());
            GRAPE_ASSIGN(uint32_t next, skip_failing(section_, scan, first));
            if (next == first) {
                next += std::min(kKeysPerCheck, ordinals.last - first);
                GRAPE_TRY(find_keys({first, next}, scan.test));
            }
            first = next;
        }
        return {};
    }
    Status operator()(const TokenMatch& match);
    Status operator()(const CountRange& range) {
        if (range.first > range.last) return {};
        return find_rows(range);
    }
    Status operator()(const RowFact& fact) {
        if (fact_count(section_.header(), fact) == 0) return {};
        if (fact.kind == RowFact::Kind::every_row) return give_all_rows();
        return find_rows(fact);
    }

    static uint64_t fact_count(const FieldHeader& header, const RowFact& fact) {
        switch (fact.kind) {
            case RowFact::Kind::empty:
                return header.empties;
            case RowFact::Kind::null:
                return header.nulls;
            case RowFact::Kind::other:
                return header.others;
            case RowFact::Kind::several:
                return header.severals;
            default:
                return header.rows;
        }
    }

    Status give_ordinals(const std::vector<uint32_t>& ordinals) {
        for (const uint32_t ordinal : ordinals) GRAPE_TRY(give(OrdinalRange{ordinal, ordinal + 1}));
        return {};
    }

  private:
    Status give(PartSpan span) {
        return for_each_posting(section_, span, [&](std::span<const uint32_t> rows) {
            sink_(rows, section_.header().interval);
            return Status();
        });
    }
    Status give(OrdinalRange range) {
        GRAPE_ASSIGN(const PartSpan span, section_.postings_of(range.first, range.last));
        return give(span);
    }
    Status give_all_rows();
    template <typename Lookup>
    Status find_rows(const Lookup& lookup);
    Status find_except(const std::vector<uint32_t>& ordinals);
    template <typename Test>
    Status find_keys(OrdinalRange range, const Test& test);
    // Returns the rows that are in all spans. Starts with the shortest, to keep few candidates.
    Result<std::vector<uint32_t>> intersect(std::vector<PartSpan> spans);
    Status find_phrase(const std::vector<uint32_t>& phrase, const std::vector<uint32_t>& rows);

    const FieldSection& section_;
    const EntrySink& sink_;
};

// Collects rows and passes them to the sink in batches. The destructor passes the last one.
class SinkBuffer {
  public:
    SinkBuffer(const EntrySink& sink, VersionInterval interval)
        : sink_(sink), interval_(interval) {}
    ~SinkBuffer() { flush(); }
    SinkBuffer(const SinkBuffer&) = delete;
    SinkBuffer& operator=(const SinkBuffer&) = delete;
    void add(uint32_t row) {
        rows_[count_++] = row;
        if (count_ == std::size(rows_)) flush();
    }

  private:
    void flush() {
        if (count_ > 0) sink_({rows_, count_}, interval_);
        count_ = 0;
    }
    const EntrySink& sink_;
    const VersionInterval interval_;
    size_t count_ = 0;
    uint32_t rows_[1024];
};

Status Finder::give_all_rows() {
    uint32_t rows[4096];
    for (uint32_t first = 0; first < section_.row_count();) {
        const uint32_t count = std::min<uint32_t>(std::size(rows), section_.row_count() - first);
        GRAPE_TRY(section_.read_rows(first, {rows, count}));
        sink_({rows, count}, section_.header().interval);
        first += count;
    }
    return {};
}

template <typename Lookup>
Status Finder::find_rows(const Lookup& lookup) {
    RowScan scan(section_, RowScan::With::facts);
    SinkBuffer out(sink_, section_.header().interval);
    for (;;) {
        GRAPE_ASSIGN(const RowScan::Block block, scan.next_block());
        if (block.rows.empty()) return {};
        for (size_t i = 0; i < block.rows.size(); ++i) {
            if (lookup.holds(FieldFacts::unpack(block.facts[i]))) out.add(block.rows[i]);
        }
    }
}

// Finds rows with at least one value outside `ordinals`, which must be ascending.
Status Finder::find_except(const std::vector<uint32_t>& ordinals) {
    uint32_t first = 0;
    for (const uint32_t ordinal : ordinals) {
        if (ordinal < first) return section_.damaged("keys are not ascending");
        GRAPE_TRY(give(OrdinalRange{first, ordinal}));
        first = ordinal + 1;
    }
    return give(OrdinalRange{first, section_.value_count()});
}

template <typename Test>
Status Finder::find_keys(OrdinalRange range, const Test& test) {
    ValueScan scan(section_, range.first, range.last);
    // Adjacent values have adjacent postings, so read them together.
    PartSpan inside;
    for (;;) {
        GRAPE_ASSIGN(const bool more, scan.next());
        const bool is_inside = more && test(scan.key());
        if (more && !is_inside) continue;
        if (is_inside && inside.end == scan.postings().begin) {
            inside.end = scan.postings().end;
            continue;
        }
        GRAPE_TRY(give(inside));
        if (!more) return {};
        inside = scan.postings();
    }
}

Status Finder::operator()(const TokenMatch& match) {
    GRAPE_ASSIGN(const std::vector<uint32_t> ordinals, ordinals_of(section_, match.tokens));
    if (match.kind == TokenMatch::Kind::any) return give_ordinals(ordinals);
    if (ordinals.size() < match.tokens.size() || ordinals.empty()) return {};
    GRAPE_ASSIGN(std::vector<PartSpan> spans, postings_of(section_, ordinals));
    if (spans.size() == 1) return give(spans[0]);
    GRAPE_ASSIGN(const std::vector<uint32_t> rows, intersect(std::move(spans)));
    if (match.kind == TokenMatch::Kind::phrase) return find_phrase(ordinals, rows);
    if (!rows.empty()) sink_(rows, section_.header().interval);
    return {};
}

Result<std::vector<uint32_t>> Finder::intersect(std::vector<PartSpan> spans) {
    std::sort(spans.begin(), spans.end(),
              [](PartSpan a, PartSpan b) { return a.size() < b.size(); });
    std::vector<uint32_t> rows(static_cast<size_t>(spans[0].size()));
    GRAPE_TRY(section_.read_postings(spans[0].begin, rows));
    for (size_t i = 1; i < spans.size() && !rows.empty(); ++i) {
        size_t at = 0, kept = 0;
        GRAPE_TRY(for_each_posting(section_, spans[i], [&](std::span<const uint32_t> others) {
            for (const uint32_t other : others) {
                while (at < rows.size() && rows[at] < other) ++at;
                if (at < rows.size() && rows[at] == other) rows[kept++] = rows[at++];
            }
            return Status();
        }));
        rows.resize(kept);
    }
    return rows;
}

Status Finder::find_phrase(const std::vector<uint32_t>& phrase, const std::vector<uint32_t>& rows) {
    SinkBuffer out(sink_, section_.header().interval);
    const bool reads_ahead = rows.size() > section_.row_count() / 4;
    NumberWindow window(section_, &FieldSection::read_forward);
    for (const uint32_t row : rows) {
        GRAPE_ASSIGN(const uint32_t index, section_.find_row(row));
        if (index == section_.row_count()) return section_.damaged("a row has no forward entry");
        GRAPE_ASSIGN(const PartSpan span, section_.forward_of(index));
        GRAPE_ASSIGN(const std::span<const uint32_t> words,
                     window.get(span, reads_ahead ? section_.header().forward : span.end));
        if (contains_phrase(words, phrase)) out.add(row);
    }
    return {};
}

// Estimates how many distinct rows occur in the postings of several values. `postings` is the total
// number of postings, and `largest` the number for the most frequent value, or 0 if unknown.
FieldEstimate estimate_union(const FieldHeader& header, uint64_t postings, uint64_t largest) {
    const uint64_t rows = header.rows_with_values;
    FieldEstimate out;
    out.max = std::min(postings, rows);
    const uint64_t spread = std::max<uint64_t>(1, header.keys_per_row_max);
    out.min = std::min(out.max, std::max(largest, (postings + spread - 1) / spread));
    const double share =
        static_cast<double>(rows) / static_cast<double>(std::max<uint64_t>(1, header.postings));
    const auto expected = static_cast<uint64_t>(static_cast<double>(postings) * share);
    out.expected = spread == 1 ? out.max : std::clamp(expected, out.min, out.max);
    return out;
}

class Estimator {
  public:
    explicit Estimator(const FieldSection& section)
        : section_(section), header_(section.header()) {}

    Result<FieldEstimate> operator()(const KeySet& set) {
        GRAPE_ASSIGN(const std::vector<uint32_t> ordinals, ordinals_of(section_, set.keys));
        GRAPE_ASSIGN(const FieldEstimate listed, estimate_any(ordinals));
        if (!set.except) return listed;
        // A row can have both a listed value and another one, so up to all rows match. If no row
        // has more than one value, the rows with a listed value do not match.
        const uint64_t rows = header_.rows_with_values;
        FieldEstimate out{rows - listed.max, rows - listed.min, rows};
        if (header_.keys_per_row_max <= 1) out.max = rows - listed.min;
        out.expected = std::clamp(rows - listed.expected, out.min, out.max);
        return out;
    }
    Result<FieldEstimate> operator()(const KeyRange& range) {
        GRAPE_ASSIGN(const OrdinalRange ordinals, ordinals_of(section_, range));
        if (ordinals.empty()) return FieldEstimate{};
        GRAPE_ASSIGN(const PartSpan span, section_.postings_of(ordinals.first, ordinals.last));
        return estimate_union(header_, span.size(), 0);
    }
    Result<FieldEstimate> operator()(const KeyScan& scan) {
        GRAPE_ASSIGN(FieldEstimate out, (*this)(scan.range));
        out.min = 0;
        return out;
    }
    Result<FieldEstimate> operator()(const GeoArea& area) {
        GRAPE_ASSIGN(const std::vector<OrdinalRange> ranges, ordinals_of(section_, area));
        uint64_t postings = 0;
        for (const OrdinalRange& range : ranges) {
            GRAPE_ASSIGN(const PartSpan span, section_.postings_of(range.first, range.last));
            postings += span.size();
        }
        FieldEstimate out = estimate_union(header_, postings, 0);
        // The ranges of Z-order codes cover about twice the searched area, so about half of the
        // points in them match.
        out.min = 0;
        out.expected = out.max / 2;
        return out;
    }
    Result<FieldEstimate> operator()(const TokenMatch& match);
    Result<FieldEstimate> operator()(const CountRange& range);
    Result<FieldEstimate> operator()(const RowFact& fact) {
        const uint64_t count = Finder::fact_count(header_, fact);
        return FieldEstimate{count, count, count};
    }
    Result<FieldEstimate> estimate_any(std::vector<uint32_t> ordinals) {
        std::sort(ordinals.begin(), ordinals.end());
        ordinals.erase(std::unique(ordinals.begin(), ordinals.end()), ordinals.end());
        GRAPE_ASSIGN(const std::vector<PartSpan> spans, postings_of(section_, ordinals));
        uint64_t sum = 0, largest = 0;
        for (const PartSpan& span : spans) {
            sum += span.size();
            largest = std::max(largest, span.size());
        }
        FieldEstimate out = estimate_union(header_, sum, largest);
        if (spans.size() == 1) out = {out.max, out.max, out.max};
        return out;
    }

  private:
    const FieldSection& section_;
    const FieldHeader& header_;
};

Result<FieldEstimate> Estimator::operator()(const TokenMatch& match) {
    GRAPE_ASSIGN(const std::vector<uint32_t> ordinals, ordinals_of(section_, match.tokens));
    if (match.kind == TokenMatch::Kind::any) return estimate_any(ordinals);
    if (ordinals.size() < match.tokens.size() || ordinals.empty()) return FieldEstimate{};
    GRAPE_ASSIGN(const std::vector<PartSpan> spans, postings_of(section_, ordinals));
    const auto rows = static_cast<double>(std::max(1u, header_.rows_with_values));
    double share = 1;
    uint64_t smallest = header_.rows_with_values;
    for (const PartSpan& span : spans) {
        share *= static_cast<double>(span.size()) / rows;
        smallest = std::min(smallest, span.size());
    }
    if (spans.size() == 1) return FieldEstimate{smallest, smallest, smallest};
    const auto expected = static_cast<uint64_t>(share * rows);
    return FieldEstimate{0, std::min(smallest, expected), smallest};
}

Result<FieldEstimate> Estimator::operator()(const CountRange& range) {
    FieldEstimate out;
    if (range.first > range.last) return out;
    for (size_t i = 0; i < header_.counts.size(); ++i) {
        const uint64_t first = i == 0 ? 0 : uint64_t{1} << (i - 1);
        const uint64_t last = i == 0 ? 0 : (uint64_t{1} << i) - 1;
        if (last < range.first || first > range.last) continue;
        const bool is_whole = range.first <= first && last <= range.last;
        out.max += header_.counts[i];
        out.min += is_whole ? header_.counts[i] : 0;
        out.expected += is_whole ? header_.counts[i] : header_.counts[i] / 2;
    }
    return out;
}

}  // namespace

Status FieldSegment::find(const FieldLookup& lookup, const EntrySink& sink) const {
    return std::visit(Finder(section_, sink), lookup);
}

Result<bool> FieldSegment::find_if_few(const FieldLookup& lookup, uint64_t limit,
                                       const EntrySink& sink) const {
    const auto* const set = std::get_if<KeySet>(&lookup);
    const bool is_list = set != nullptr && !set->except;
    // Searching for many keys takes long, so their usual number of rows decides first.
    constexpr size_t kManyKeys = 16;
    if (is_list && set->keys.size() >= kManyKeys &&
        header().postings / std::max<uint64_t>(header().values, 1) > limit / set->keys.size())
        return false;
    std::vector<uint32_t> ordinals;
    if (is_list) {
        GRAPE_ASSIGN(ordinals, ordinals_of(section_, set->keys));
    }
    GRAPE_ASSIGN(const FieldEstimate rows,
                 is_list ? Estimator(section_).estimate_any(ordinals) : estimate(lookup));
    if (rows.expected >= limit) return false;
    GRAPE_TRY(is_list ? Finder(section_, sink).give_ordinals(ordinals) : find(lookup, sink));
    return true;
}

Result<FieldEstimate> FieldSegment::estimate(const FieldLookup& lookup) const {
    return std::visit(Estimator(section_), lookup);
}

}  // namespace grape::index::field
