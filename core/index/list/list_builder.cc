#include "core/index/list/list_builder.h"

#include <algorithm>
#include <deque>

namespace grape::index::list {

using base::Result;
using base::Status;

ListBuilder::ListBuilder(storage::BlobWriter& out, const FlatShape& shape,
                         partition::FindPlace find, partition::PartitionOptions options,
                         uint32_t tenant_rows_min)
    : space_(shape),
      find_(std::move(find)),
      options_(std::move(options)),
      tenant_rows_min_(tenant_rows_min),
      writer_(out, space_),
      workers_(options_.threads()) {}

Status ListBuilder::add(std::span<const uint32_t> rows) {
    if (rows.size() < tenant_rows_min_) {
        waiting_.insert(waiting_.end(), rows.begin(), rows.end());
        return waiting_.size() < tenant_rows_min_ ? Status() : write(std::exchange(waiting_, {}));
    }
    // The entries of one write() are in memory at once.
    const size_t entry_bytes = partition::ListLayout{space_.dim(), space_.bits()}.entry_bytes();
    const uint64_t rows_max = std::max<uint64_t>(options_.memory_bytes / 3 / (entry_bytes + 16),
                                                 uint64_t{2} * tenant_rows_min_);
    for (uint64_t parts = (rows.size() - 1) / rows_max + 1; parts != 0; --parts) {
        const auto size = static_cast<size_t>(rows.size() / parts);
        GRAPE_TRY(write(rows.first(size)));
        rows = rows.subspan(size);
    }
    return {};
}

Status ListBuilder::finish(ListFacts facts) {
    if (!waiting_.empty()) GRAPE_TRY(write(std::exchange(waiting_, {})));
    GRAPE_DCHECK(done_ != 0);
    return writer_.finish(options_.vector_id, facts);
}

// Also asks the disk for the vector that is needed `ahead` rows later.
Result<VectorBlock> ListBuilder::read(std::span<const uint32_t> rows, size_t index,
                                      size_t ahead) const {
    if (ahead != 0 && index + ahead < rows.size()) {
        GRAPE_ASSIGN(const partition::Place later, find_({.item = rows[index + ahead]}));
        if (later.data != nullptr) later.data->announce(later.position);
    }
    GRAPE_ASSIGN(const partition::Place place, find_({.item = rows[index]}));
    if (GRAPE_NEVER(place.data == nullptr)) return Status::make_internal("a row has no vector");
    return place.data->block(place.position, 1);
}

// A search needs tables for each group that has a matching row, so groups are large.
Result<partition::Centres> ListBuilder::cluster(std::span<const uint32_t> rows) {
    constexpr size_t kGroupRowsMin = 4096;
    // A filter leaves few rows in a cell, so cells are larger than partitions.
    GRAPE_ASSIGN(const uint32_t cells,
                 partition::centres_for(space_, (rows.size() + 1) / 2, options_.memory_bytes / 2));
    const size_t size = std::min<size_t>(rows.size(), size_t{cells} * partition::kSamplePerCentre);
    // Even spacing could follow a pattern in the data.
    const auto point = [&](uint32_t index, partition::Point& out) -> Status {
        const uint64_t place = uint64_t{index} * rows.size() / size +
                               (uint64_t{index} * 0x9E3779B9u >> 8) % (rows.size() / size);
        GRAPE_ASSIGN(const VectorBlock block, read(rows, static_cast<size_t>(place), 0));
        space_.point_of_stored(block.vectors, out);
        return {};
    };
    const auto groups_max = static_cast<uint32_t>(std::max<size_t>(rows.size() / kGroupRowsMin, 1));
    return partition::find_centres(space_, cells, static_cast<uint32_t>(size), point, workers_,
                                   options_.stop, groups_max);
}

Result<std::vector<uint32_t>> ListBuilder::encode(std::span<const uint32_t> rows,
                                                  const partition::Centres& centres,
                                                  uint8_t* entries) {
    constexpr size_t kReadBytes = 512u << 10, kAhead = 16;
    const size_t row_bytes = space_.row_bytes(), at_once = kReadBytes / row_bytes + 1;
    const size_t entry_bytes = partition::ListLayout{space_.dim(), space_.bits()}.entry_bytes();
    std::deque<partition::Assigner> assigners;
    while (assigners.size() < workers_.count())
        assigners.emplace_back(space_, centres, partition::Assigner::Origin::group);
    std::vector<uint32_t> cells(rows.size());
    std::vector<uint8_t> vectors;
    for (size_t first = 0; first < rows.size(); first += at_once) {
        if (options_.stop()) return Status::make_cancelled("lists: stopped");
        const size_t size = std::min(at_once, rows.size() - first);
        vectors.clear();
        for (size_t i = first; i < first + size; ++i) {
            GRAPE_ASSIGN(const VectorBlock block, read(rows, i, kAhead));
            vectors.insert(vectors.end(), block.vectors, block.vectors + row_bytes);
        }
        GRAPE_TRY(workers_.run(size, options_.stop, [&](size_t i, size_t worker) {
            cells[first + i] = assigners[worker].encode(&vectors[i * row_bytes], rows[first + i],
                                                        entries + (first + i) * entry_bytes);
        }));
        options_.progress(done_ += size, 0);
    }
    return cells;
}

Status ListBuilder::write(std::span<const uint32_t> rows) {
    const size_t entry_bytes = partition::ListLayout{space_.dim(), space_.bits()}.entry_bytes();
    GRAPE_ASSIGN(const partition::Centres centres, cluster(rows));
    std::vector<uint8_t> entries(rows.size() * entry_bytes);
    GRAPE_ASSIGN(const std::vector<uint32_t> numbers, encode(rows, centres, entries.data()));
    std::vector<std::vector<const uint8_t*>> cells(centres.values.size() / space_.dim());
    for (size_t i = 0; i < rows.size(); ++i) cells[numbers[i]].push_back(&entries[i * entry_bytes]);
    std::span<const std::vector<const uint8_t*>> rest(cells);
    for (const std::vector<uint8_t>& group : centres.groups) {
        if (options_.stop()) return Status::make_cancelled("lists: stopped");
        const size_t size =
            partition::CodeList::parse({space_.dim(), partition::kCentreBits}, group)->count();
        GRAPE_TRY(writer_.add_group(group, rest.first(size)));
        rest = rest.subspan(size);
    }
    return {};
}

}  // namespace grape::index::list
