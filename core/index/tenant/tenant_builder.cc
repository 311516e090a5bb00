#include "core/index/tenant/tenant_builder.h"

#include <algorithm>
#include <numeric>

namespace grape::index::tenant {
namespace {

using base::Result;
using base::Status;

constexpr size_t kSlotAlignment = 64;

// The vectors of some rows as one segment in a file. All have version 1.
class RowsSegment final : public VectorSegment {
  public:
    RowsSegment(std::span<const uint32_t> rows, const partition::FindPlace& find, size_t row_bytes)
        : rows_(rows), find_(find), row_bytes_(static_cast<uint32_t>(row_bytes)) {}

    uint32_t id() const override { return 0; }
    uint32_t row_bytes() const override { return row_bytes_; }
    // If the caller wants more than one vector, the disk is asked for the next ones.
    Result<VectorBlock> block(uint32_t first, uint32_t count_max) const override {
        constexpr uint32_t kAhead = 16;
        for (uint32_t i = 1; first % kAhead == 0 && i < std::min(count_max, kAhead); ++i) {
            GRAPE_ASSIGN(const partition::Place next, place_of(first + i));
            next.data->announce(next.position);
        }
        GRAPE_ASSIGN(const partition::Place place, place_of(first));
        GRAPE_ASSIGN(VectorBlock out, place.data->block(place.position, 1));
        out.first = first;
        return out;
    }
    Status rows(uint32_t first, std::span<uint32_t> rows) const override {
        std::ranges::copy(rows_.subspan(first, rows.size()), rows.begin());
        return {};
    }
    Status entries(uint32_t first, std::span<VectorEntry> entries) const override {
        for (VectorEntry& entry : entries) entry = {rows_[first++], 1};
        return {};
    }
    bool in_file() const override { return true; }
    uint64_t stored_bytes(uint32_t length) const override { return uint64_t{length} * row_bytes_; }
    size_t heap_bytes(uint32_t) const override { return 0; }

  private:
    Result<partition::Place> place_of(uint32_t position) const {
        GRAPE_ASSIGN(const partition::Place place, find_({.item = rows_[position]}));
        if (GRAPE_NEVER(place.data == nullptr)) return Status::make_internal("a row has no vector");
        return place;
    }

    const std::span<const uint32_t> rows_;
    const partition::FindPlace& find_;
    const uint32_t row_bytes_;
};

}  // namespace

uint32_t slot_rows_for(uint64_t rows) {
    return static_cast<uint32_t>(std::max<uint64_t>(rows / (kNoSlot / 4) + 1, kListEntries / 2));
}

TenantBuilder::TenantBuilder(storage::BlobWriter& out, const FlatShape& shape,
                             partition::FindPlace find, TenantOptions options)
    : out_(out),
      space_(shape),
      find_(std::move(find)),
      options_(std::move(options)),
      slots_of_rows_(size_t{2} * options_.build.rows_high, 0xFF) {}

Status TenantBuilder::keep(const TenantIndex& old, const base::ChunkedBitset& outdated) {
    constexpr uint64_t kCopiedBytes = 1u << 20;
    GRAPE_DCHECK(out_.written() == 0);
    slots_.assign(old.slots().begin(), old.slots().end());
    curves_ = old.curves();
    const uint64_t end =
        slots_.empty() ? 0 : slots_.back().bytes.offset + slots_.back().bytes.length;
    for (uint64_t at = 0; at < end; at += kCopiedBytes) {
        if (options_.build.stop()) return Status::make_cancelled("tenants: stopped");
        const auto view = old.blob().read(at, std::min(kCopiedBytes, end - at));
        GRAPE_TRY(view.ok() ? out_.append(view->bytes()) : old.noted(view.status()));
    }
    for (uint32_t row = 0; row < options_.build.rows_high; ++row) {
        if (outdated.test(row)) continue;
        base::store_le(&slots_of_rows_[size_t{2} * row], static_cast<uint16_t>(old.slot_of(row)));
    }
    return {};
}

Status TenantBuilder::add(std::span<const uint32_t> rows) {
    if (rows.size() < options_.slot_rows_min) {
        waiting_.insert(waiting_.end(), rows.begin(), rows.end());
        if (waiting_.size() < options_.slot_rows_min) return {};
        return add_slot(std::exchange(waiting_, {}));
    }
    // The entries of partitions are in memory at once.
    const size_t entry_bytes = partition::ListLayout{space_.dim(), space_.bits()}.entry_bytes();
    const uint64_t rows_max = std::max<uint64_t>(
        options_.build.memory_bytes / 3 / (entry_bytes + 8), uint64_t{2} * options_.slot_rows_min);
    for (uint64_t parts = (rows.size() - 1) / rows_max + 1; parts != 0; --parts) {
        const auto size = static_cast<size_t>(rows.size() / parts);
        GRAPE_TRY(add_slot(rows.first(size)));
        rows = rows.subspan(size);
    }
    return {};
}

Status TenantBuilder::add_slot(std::span<const uint32_t> rows) {
    if (GRAPE_NEVER(slots_.size() == kNoSlot)) return Status::make_internal("too many slots");
    GRAPE_TRY(out_.align(kSlotAlignment));
    Slot slot{{out_.written(), 0},
              static_cast<uint32_t>(rows.size()),
              rows.size() >= options_.partition_rows_min};
    if (slot.has_partitions) GRAPE_TRY(write_partitions(rows));
    for (size_t first = 0; !slot.has_partitions && first < rows.size(); first += kListEntries) {
        GRAPE_TRY(
            write_list(rows.subspan(first, std::min<size_t>(kListEntries, rows.size() - first))));
    }
    slot.bytes.length = out_.written() - slot.bytes.offset;
    for (const uint32_t row : rows) {
        base::store_le(&slots_of_rows_[size_t{2} * row], static_cast<uint16_t>(slots_.size()));
    }
    slots_.push_back(slot);
    options_.build.progress(done_ += rows.size(), 0);
    return {};
}

// The centre is the mean of some of the vectors.
Status TenantBuilder::write_list(std::span<const uint32_t> rows) {
    if (options_.build.stop()) return Status::make_cancelled("tenants: stopped");
    constexpr uint32_t kCentreSample = 64;
    const RowsSegment vectors(rows, find_, space_.row_bytes());
    const auto count = static_cast<uint32_t>(rows.size());
    std::vector<uint32_t> positions(count);
    std::iota(positions.begin(), positions.end(), 0u);
    GRAPE_ASSIGN(const std::vector<float> centre,
                 partition::mean_of(space_, vectors, positions, kCentreSample));
    partition::Point point;
    const partition::ListLayout layout{space_.dim(), space_.bits()};
    partition::EntryEncoder encoder(space_, layout.bits);
    std::vector<uint8_t> bytes(count * layout.entry_bytes());
    std::vector<const uint8_t*> entries;
    for (uint32_t i = 0; i < count; ++i) {
        GRAPE_ASSIGN(const VectorBlock block, vectors.block(i, count - i));
        space_.point_of_stored(block.vectors, point);
        encoder.encode(point, centre.data(), rows[i], &bytes[i * layout.entry_bytes()]);
        entries.push_back(&bytes[i * layout.entry_bytes()]);
    }
    return out_.append(partition::make_list(layout, centre.data(), entries));
}

Status TenantBuilder::write_partitions(std::span<const uint32_t> rows) {
    const SegmentView segment{std::make_shared<RowsSegment>(rows, find_, space_.row_bytes()),
                              static_cast<uint32_t>(rows.size()),
                              {}};
    partition::PartitionOptions options = options_.build;
    options.progress = [this](uint64_t done, uint64_t) {
        options_.build.progress(done_ + done, 0);
    };
    partition::PartitionBuilder builder(std::span(&segment, 1), space_.shape(), nullptr, options);
    GRAPE_TRY(builder.prepare().status());
    GRAPE_TRY(builder.write_slice(out_));
    GRAPE_DCHECK(builder.is_done());
    std::vector<uint32_t> sample(std::min<size_t>(rows.size(), partition::kQueriesPerKind));
    for (size_t i = 0; i < sample.size(); ++i) {
        sample[i] = rows[static_cast<size_t>(uint64_t{i} * rows.size() / sample.size())];
    }
    samples_.emplace_back(static_cast<uint32_t>(slots_.size()), std::move(sample));
    return {};
}

Status TenantBuilder::finish(TenantFacts facts) {
    if (!waiting_.empty()) GRAPE_TRY(add_slot(std::exchange(waiting_, {})));
    return finish_tenants(out_, options_.build.vector_id, space_.shape(), facts, slots_,
                          slots_of_rows_);
}

Status TenantBuilder::measure(TenantIndex& index) {
    for (const auto& [slot, rows] : samples_) {
        GRAPE_ASSIGN(const partition::ReachCurve curve,
                     partition::measure_reach(*index.partitions(slot), find_, rows, {},
                                              options_.build.stop));
        curves_ += curve.encode();
    }
    return index.set_curves(curves_);
}

}  // namespace grape::index::tenant
