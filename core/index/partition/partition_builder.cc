#include "core/index/partition/partition_builder.h"

#include <algorithm>
#include <cmath>
#include <deque>

#include "core/base/radix.h"
#include "core/index/partition/token_measure.h"

namespace grape::index::partition {
namespace {

using base::Result;
using base::Status;

constexpr VersionRange kAllVersions{0, UINT64_MAX};
constexpr uint64_t kEncodedBytes = 512u << 10;  // of the vectors that are read at once

// Searches scan all new vectors while centres are made. So partitions next to a graph, which grow
// quickly, get centres for more vectors than they have, and keep them longer.
uint64_t head_start(VersionRange range) {
    return range.after != 0 ? 4 : 1;
}

uint64_t growth_max(VersionRange range, uint32_t clustered) {
    constexpr uint32_t kQuicklyClustered = 32'768;
    return range.after == 0 ? 2 : clustered < kQuicklyClustered ? 4 : 16;
}

}  // namespace

// The rows whose old entries stay.
struct PartitionBuilder::KeptRows {
    std::vector<bool> is_kept, is_found;
    uint64_t count = 0, found = 0;
};

uint64_t vectors_per_row(std::span<const SegmentView> segments, size_t vector_bytes) {
    uint64_t bytes = 0, rows = 0;
    for (const SegmentView& segment : segments) {
        if (segment.data->row_bytes() != kAnySize) return 1;
        bytes += segment.stored_bytes();
        rows += segment.length;
    }
    return rows == 0 ? 1 : std::max<uint64_t>((bytes / vector_bytes + rows / 2) / rows, 1);
}

PartitionBuilder::PartitionBuilder(std::span<const SegmentView> segments, const FlatShape& shape,
                                   std::shared_ptr<const PartitionIndex> old,
                                   PartitionOptions options)
    : segments_(segments),
      space_(shape),
      layout_{shape.dim, space_.bits()},
      options_(std::move(options)),
      is_multi_(!segments.empty() && segments.front().data->row_bytes() == kAnySize),
      width_(vectors_per_row(segments, space_.row_bytes())),
      base_(std::move(old)) {}

Workers& PartitionBuilder::workers() {
    if (const uint32_t wanted = options_.threads(); wanted != threads_ || !workers_) {
        workers_.emplace(threads_ = wanted);
    }
    return *workers_;
}

Status PartitionBuilder::visit(VersionRange range, const Visit& visit, bool in_files) const {
    for (const SegmentView& segment : segments_) {
        if (segment.data->in_file() != in_files) continue;
        // No vector of the graph is newer than `range_.after`.
        if (range.after != 0 && range.after >= range_.after && segment.unindexed() == 0) continue;
        if (options_.stop()) return Status::make_cancelled("partitions: stopped");
        GRAPE_TRY(for_each_current(segment, [&](uint32_t position, const VectorEntry& entry) {
            return range.has(entry.version) ? visit(segment, position, entry) : Status();
        }));
    }
    return {};
}

Result<uint64_t> PartitionBuilder::count(VersionRange range) const {
    uint64_t out = 0;
    GRAPE_TRY(visit(range, [&out](const SegmentView&, uint32_t, VectorEntry) {
        ++out;
        return Status();
    }));
    return out;
}

// An estimate for multi-vectors.
Result<uint64_t> PartitionBuilder::entries_in(VersionRange range) const {
    uint64_t out = 0;
    GRAPE_TRY(visit(range, [&](const SegmentView& segment, uint32_t, VectorEntry) {
        out += vectors_per_row({&segment, 1}, space_.row_bytes());
        return Status();
    }));
    return out;
}

// Takes one vector from each of `size` stretches. Even spacing could follow a pattern in the data.
Result<std::vector<Place>> PartitionBuilder::sample(VersionRange range, uint64_t size) const {
    GRAPE_ASSIGN(const uint64_t all, count(range));
    size = std::min(size, all);
    std::vector<Place> out;
    out.reserve(static_cast<size_t>(size));
    uint64_t seen = 0, next = 0;
    GRAPE_TRY(visit(range, [&](const SegmentView& segment, uint32_t position, VectorEntry entry) {
        if (seen++ != next || out.size() == size) return Status();
        out.push_back({segment.data.get(), position, entry.row});
        const uint64_t taken = out.size();
        next = taken * all / size + (taken * 0x9E3779B9u >> 8) % (all / size);
        return Status();
    }));
    return out;
}

// Normally, the graph has the oldest vectors and the newest are in memory. After a recovery without
// row files, a version can be in both places, and is left out.
Status PartitionBuilder::choose_range() {
    // Not by visit(), which takes several times as long for all vectors of a graph.
    for (const SegmentView& segment : segments_) {
        if (!segment.data->in_file()) continue;
        if (options_.stop()) return Status::make_cancelled("partitions: stopped");
        const bool has_others = segment.unindexed() != 0;
        GRAPE_TRY(for_each_current(segment, [&](uint32_t at, const VectorEntry& entry) {
            if (entry.version > range_.after && (!has_others || segment.indexed.test(at)))
                range_.after = entry.version;
            range_.last = std::max(range_.last, entry.version);
            return Status();
        }));
    }
    const auto end_before = [this](const SegmentView&, uint32_t, VectorEntry entry) {
        range_.last = std::min(range_.last, entry.version - 1);
        return Status();
    };
    return visit(kAllVersions, end_before, false);
}

// The range may begin earlier than the old one if the last vectors of the graph were deleted, or
// the graph is gone.
Result<bool> PartitionBuilder::can_extend(uint64_t all) const {
    if (base_ == nullptr || base_->is_damaged()) return false;
    const PartitionFacts& old = base_->facts();
    if (range_.after >= old.versions.last ||
        all > growth_max(range_, old.clustered) * old.clustered || all < old.clustered / 4 ||
        base_->crowding() > 2 * old.crowding ||
        centres_bytes(space_, base_->partitions()) > options_.memory_bytes / 3 * 2) {
        return false;
    }
    GRAPE_ASSIGN(const uint64_t earlier, count({range_.after, old.versions.after}));
    return earlier == 0;
}

// `kept` vectors of the old index are left. The centres of an unfinished build have no traces if
// all their vectors still exist.
Result<bool> PartitionBuilder::has_traces(uint64_t kept) const {
    const PartitionFacts& old = base_->facts();
    if (kept != base_->count()) return true;
    if (old.shaped_until <= old.versions.last) return old.has_traces;
    GRAPE_ASSIGN(const uint64_t left, count({old.versions.after, old.shaped_until}));
    return left != old.clustered;
}

Result<bool> PartitionBuilder::prepare() {
    GRAPE_TRY(choose_range());
    GRAPE_ASSIGN(const uint64_t all, count(range_));
    if (all == 0) return false;
    GRAPE_ASSIGN(const bool extends, can_extend(all));
    if (extends) {
        facts_ = base_->facts();
        GRAPE_ASSIGN(const uint64_t kept,
                     count({range_.after, std::min(facts_.versions.last, range_.last)}));
        GRAPE_ASSIGN(facts_.has_traces, has_traces(kept));
        if (facts_.has_traces) facts_.shaped_until = 0;
        if (!options_.erases || !facts_.has_traces) {
            facts_.versions = {range_.after, std::min(facts_.versions.last, range_.last)};
            total_ = all - kept;
            // Marks are missing if a graph had some of the vectors and is gone.
            uint64_t marked = 0;
            for (const SegmentView& segment : segments_) marked += segment.current_partitioned();
            if (total_ == 0 && kept == base_->count() && marked == kept) return false;
            GRAPE_ASSIGN(centres_, base_->read_centres());
            return true;
        }
    }
    base_.reset();
    facts_ = {{range_.after, range_.after}, static_cast<uint32_t>(all)};
    facts_.shaped_until = range_.last;
    total_ = all;
    GRAPE_TRY(cluster(all));
    return true;
}

Status PartitionBuilder::cluster(uint64_t count) {
    GRAPE_ASSIGN(const uint32_t wanted, centres_for(space_, count * width_ * head_start(range_),
                                                    options_.memory_bytes / 2));
    options_.progress(0, total_);
    GRAPE_ASSIGN(const std::vector<Place> sources,
                 sample(range_, uint64_t{wanted} * kSamplePerCentre));
    // A multi-vector gives several of its vectors.
    const uint64_t size = std::min(uint64_t{wanted} * kSamplePerCentre, sources.size() * width_);
    const auto read = [&](uint32_t index, Point& out) -> Status {
        const Place& source = sources[static_cast<size_t>(uint64_t{index} * sources.size() / size)];
        GRAPE_ASSIGN(const VectorBlock block, source.data->block(source.position, 1));
        const base::Bytes stored = block.at(block.first);
        const uint64_t token = uint64_t{index} * 0x9E3779B1u % (stored.size() / space_.row_bytes());
        space_.point_of_stored(&stored[static_cast<size_t>(token) * space_.row_bytes()], out);
        return {};
    };
    GRAPE_ASSIGN(centres_, find_centres(space_, wanted, static_cast<uint32_t>(size), read,
                                        workers(), options_.stop));
    return {};
}

// A slice has at least one version, whatever its size. `count_max` are entries.
Result<VersionRange> PartitionBuilder::next_slice(uint64_t count_max) const {
    constexpr uint64_t kBuckets = 1024;
    VersionRange slice{facts_.versions.last, range_.last};
    GRAPE_ASSIGN(const uint64_t all, is_multi_ ? entries_in(slice) : total_ - done_);
    if (all <= count_max) return slice;
    for (uint64_t begin = slice.after, taken = 0;;) {
        const uint64_t width = (slice.last - begin - 1) / kBuckets + 1;
        std::vector<uint64_t> counts(kBuckets);
        GRAPE_TRY(visit({begin, slice.last},
                        [&](const SegmentView& segment, uint32_t, VectorEntry entry) {
                            counts[static_cast<size_t>((entry.version - begin - 1) / width)] +=
                                vectors_per_row({&segment, 1}, space_.row_bytes());
                            return Status();
                        }));
        for (const uint64_t count : counts) {
            if (taken + count > count_max) break;
            taken += count;
            begin += width;
        }
        if (width == 1) return VersionRange{slice.after, taken == 0 ? begin + 1 : begin};
        slice.last = std::min(slice.last, begin + width);
    }
}

// Encodes the `count` rows of the slice. `order` gets partition << 32 | number of the entry.
Status PartitionBuilder::encode(uint64_t count, std::vector<uint8_t>& entries,
                                std::vector<uint64_t>& order) {
    const size_t row_bytes = space_.row_bytes(), entry_bytes = layout_.entry_bytes();
    GRAPE_ASSIGN(const uint64_t usual, is_multi_ ? entries_in(slice_) : count);
    const auto expected = static_cast<size_t>(is_multi_ ? usual + usual / 8 + count / 2 : count);
    entries.reserve(expected * entry_bytes);
    order.reserve(expected);
    std::deque<Assigner> assigners;
    std::vector<uint8_t> vectors;
    std::vector<uint32_t> rows;
    uint64_t rows_read = 0;
    const auto encode_read = [&]() -> Status {
        const size_t first = order.size();
        order.resize(first + rows.size());
        entries.resize(order.size() * entry_bytes);
        Workers& all = workers();
        while (assigners.size() < all.count()) assigners.emplace_back(space_, centres_);
        GRAPE_TRY(all.run(rows.size(), options_.stop, [&](size_t i, size_t worker) {
            const uint64_t partition = assigners[worker].encode(
                &vectors[i * row_bytes], rows[i], &entries[(first + i) * entry_bytes]);
            order[first + i] = partition << 32 | (first + i);
        }));
        options_.progress(done_ + rows_read, total_);
        vectors.clear();
        rows.clear();
        return {};
    };
    const SegmentView* held = nullptr;
    VectorBlock block;
    GRAPE_TRY(
        visit(slice_, [&](const SegmentView& segment, uint32_t at, VectorEntry entry) -> Status {
            if (held != &segment || at >= block.first + block.count) {
                const uint32_t wanted = block_positions(static_cast<uint32_t>(row_bytes));
                GRAPE_ASSIGN(block, segment.data->block(at, std::min(wanted, segment.length - at)));
                held = &segment;
            }
            vectors.insert(vectors.end(), block.at(at).begin(), block.at(at).end());
            rows.resize(vectors.size() / row_bytes, entry.row);
            ++rows_read;
            return vectors.size() < kEncodedBytes ? Status() : encode_read();
        }));
    GRAPE_TRY(encode_read());
    std::ranges::sort(order);
    return {};
}

// Copies the entries of the old list that are kept to `bytes`.
Status PartitionBuilder::merge(uint32_t partition, KeptRows& kept, std::vector<uint8_t>& bytes,
                               std::vector<const uint8_t*>& entries) {
    GRAPE_ASSIGN(const PartitionIndex::HeldList held, base_->read(partition));
    bytes.resize(held.list.count() * layout_.entry_bytes());
    for (uint32_t i = 0; i < held.list.count(); ++i) {
        const uint32_t row = held.list.item(i);
        if (row >= kept.is_kept.size() || !kept.is_kept[row]) continue;
        if (kept.is_found[row] && !is_multi_) return base_->damaged("a row has two entries");
        kept.found += kept.is_found[row] ? 0 : 1;
        kept.is_found[row] = true;
        uint8_t* const entry = &bytes[i * layout_.entry_bytes()];
        held.list.copy_entry(i, entry);
        entries.push_back(entry);
    }
    return {};
}

Status PartitionBuilder::write_slice(storage::BlobWriter& out) {
    GRAPE_ASSIGN(slice_, next_slice(options_.memory_bytes / 3 / (layout_.entry_bytes() + 8) + 1));
    GRAPE_ASSIGN(const uint64_t new_rows, count(slice_));
    std::vector<uint8_t> added, copied;
    std::vector<uint64_t> order;
    GRAPE_TRY(encode(new_rows, added, order));
    KeptRows kept{std::vector<bool>(options_.rows_high), std::vector<bool>(options_.rows_high)};
    GRAPE_TRY(visit(facts_.versions, [&](const SegmentView&, uint32_t, VectorEntry entry) {
        kept.is_kept[entry.row] = true;
        ++kept.count;
        return Status();
    }));
    PartitionWriter writer(out, space_);
    GRAPE_TRY(writer.add_groups(centres_));
    std::vector<const uint8_t*> entries;
    auto next = order.begin();
    for (uint32_t i = 0; i < centres_.values.size() / layout_.dim; ++i) {
        if (options_.stop()) return Status::make_cancelled("partitions: stopped");
        entries.clear();
        if (base_ != nullptr) GRAPE_TRY(merge(i, kept, copied, entries));
        for (; next != order.end() && *next >> 32 == i; ++next) {
            entries.push_back(&added[static_cast<uint32_t>(*next) * layout_.entry_bytes()]);
        }
        GRAPE_TRY(writer.add_list(
            make_list(layout_, &centres_.values[size_t{i} * layout_.dim], entries)));
    }
    if (kept.found != kept.count) return base_->damaged("the entries do not match the vectors");
    done_ += new_rows;
    facts_.versions.last = slice_.last;
    facts_.multi_vectors = is_multi_ ? static_cast<uint32_t>(kept.count + new_rows) : 0;
    PartitionFacts facts = facts_;
    facts.has_traces = facts.has_traces || facts.shaped_until > slice_.last;
    return writer.finish(options_.vector_id, facts);
}

Result<ReachCurve> PartitionBuilder::measure(const PartitionIndex& index,
                                             const FindPlace& find) const {
    std::vector<uint32_t> rows[2];
    for (size_t kind = 0; kind < 2; ++kind) {
        if (kind == 1 && slice_.after == facts_.versions.after) break;
        GRAPE_ASSIGN(const std::vector<Place> sources,
                     sample(kind == 0 ? facts_.versions : slice_, kQueriesPerKind));
        for (const Place& each : sources) rows[kind].push_back(each.row);
    }
    if (!is_multi_) return measure_reach(index, find, rows[0], rows[1], options_.stop);
    const auto for_each_row = [this](const VisitRow& each) {
        return visit(facts_.versions,
                     [&](const SegmentView& segment, uint32_t at, VectorEntry entry) {
                         return each({segment.data.get(), at, entry.row});
                     });
    };
    return measure_efforts(index, find, rows[0], for_each_row, options_.stop);
}

Status mark_partitioned(const PartitionIndex& index, std::span<SegmentView> segments,
                        const std::function<uint64_t(const SegmentView&)>& newest) {
    const VersionRange versions = index.facts().versions;
    const uint64_t writer = base::next_writer();
    for (SegmentView& segment : segments) {
        segment.partitioned = {};
        segment.deleted_partitioned = 0;
        if (!segment.data->in_file() || segment.unindexed() == 0) continue;
        if (newest && versions.after == 0 && newest(segment) <= versions.last &&
            segment.indexed.empty()) {
            for (uint32_t at = 0; at < segment.length; ++at) segment.partitioned.set(at, writer);
            segment.deleted_partitioned = segment.deleted.count();
            continue;
        }
        GRAPE_TRY(for_each_current(segment, [&](uint32_t position, const VectorEntry& entry) {
            if (versions.has(entry.version) && !segment.indexed.test(position)) {
                segment.partitioned.set(position, writer);
            }
            return Status();
        }));
    }
    return {};
}

}  // namespace grape::index::partition
