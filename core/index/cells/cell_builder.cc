#include "core/index/cells/cell_builder.h"

#include <algorithm>
#include <cmath>
#include <deque>
#include <numeric>

#include "core/index/cells/assigner.h"

namespace grape::index::cells {
namespace {

using base::Result;
using base::Status;

// In large files, the centres would otherwise take too much memory, and too long to find.
uint32_t count_small_cells(uint64_t vectors) {
    const auto count = static_cast<double>(vectors);
    return static_cast<uint32_t>(std::max(1.0, std::min(count / 80, 12 * std::sqrt(count))));
}

// One of `count` places in stretch `index` of `size`. Even spacing could follow a pattern in the
// data.
uint64_t place_in_stretch(uint64_t index, uint64_t size, uint64_t count) {
    return index * count / size + (index * 0x9E3779B9u >> 8) % (count / size);
}

// The first vector of a block. Of a multi-vector, `number` selects one pseudo-randomly.
const uint8_t* token_of(const VectorBlock& block, size_t row_bytes, uint64_t number) {
    const base::Bytes stored = block.at(block.first);
    const uint64_t token = (number * 0x9E3779B1u >> 16) % (stored.size() / row_bytes);
    return &stored[static_cast<size_t>(token) * row_bytes];
}

// Copies the kept entries of one cell after the other.
class EntryCopier {
  public:
    explicit EntryCopier(KeptEntries kept)
        : kept_(kept), found_(kept.file != nullptr ? kept.rows->size() : 0) {}

    // The entries are valid until the next call.
    Status add(uint32_t cell, std::vector<const uint8_t*>& homes,
               std::vector<const uint8_t*>& copies) {
        if (kept_.file == nullptr || cell >= kept_.file->cell_count()) return {};
        CellFile::Held held;
        GRAPE_ASSIGN(const CodeList list, kept_.file->read(cell, held));
        const size_t loose_bytes = list.layout.loose_bytes();
        bytes_.resize(list.facts.count * loose_bytes);
        for (uint32_t i = 0; i < list.facts.count; ++i) {
            const uint32_t row = list.item(i);
            if (!kept_.rows->test(row)) continue;
            const bool is_home = i < list.facts.homes;
            if (is_home && found_.test(row) && !kept_.file->is_multi())
                return kept_.file->damaged("a row has two homes");
            if (is_home) found_.set(row);
            list.copy_entry(i, &bytes_[i * loose_bytes]);
            (is_home ? homes : copies).push_back(&bytes_[i * loose_bytes]);
        }
        return {};
    }
    Status finish() const {
        if (kept_.file == nullptr || found_ == *kept_.rows) return {};
        return kept_.file->damaged("the entries do not match the rows");
    }

  private:
    const KeptEntries kept_;
    field::RowBitset found_;
    std::vector<uint8_t> bytes_;
};

}  // namespace

struct CellBuilder::Encoded {
    std::vector<uint8_t> entries;  // loose ones; those of a vector are adjacent, its home first
    std::vector<uint32_t> cells;   // by entry
};

std::vector<uint32_t> sample_of(const field::RowBitset& rows, uint64_t size) {
    const uint64_t count = rows.count();
    size = std::min(size, count);
    std::vector<uint32_t> out;
    uint64_t seen = 0, next = 0;
    rows.for_each([&](uint32_t row) {
        if (seen++ != next || out.size() == size) return;
        out.push_back(row);
        next = place_in_stretch(out.size(), size, count);
    });
    return out;
}

uint64_t vectors_per_row(std::span<const SegmentView> segments, size_t vector_bytes) {
    uint64_t bytes = 0, rows = 0;
    for (const SegmentView& segment : segments) {
        if (segment.data->row_bytes() != kAnySize) return 1;
        bytes += segment.stored_bytes();
        rows += segment.length;
    }
    return rows == 0 ? 1 : std::max<uint64_t>((bytes / vector_bytes + rows / 2) / rows, 1);
}

Workers& CellBuilder::workers() {
    if (const uint32_t wanted = options_.threads(); wanted != threads_ || !workers_)
        workers_.emplace(threads_ = wanted);
    return *workers_;
}

uint64_t CellBuilder::vectors_max(uint32_t entries) const {
    return options_.memory_bytes / 2 / (entries * (loose_bytes_ + 8) + sizeof(Place)) + 1;
}

// Without copies, smaller cells would lose too many neighbours at their borders.
Result<uint32_t> CellBuilder::count_cells(uint64_t vectors, CellUse use) const {
    if (use == CellUse::walks_with_copies) return count_small_cells(vectors);
    constexpr uint32_t kFewest = 16;
    const double count = static_cast<double>(vectors) / (use == CellUse::selections ? 2 : 1);
    const uint64_t bytes_max = options_.memory_bytes / 2;
    auto cells = static_cast<uint32_t>(std::max(1.0, std::min(count / 192, 4 * std::sqrt(count))));
    while (cells > kFewest && centres_bytes(space_, cells) > bytes_max) cells -= cells / 4;
    if (centres_bytes(space_, cells) <= bytes_max) return cells;
    return Status::make_nomem("memory_bytes_max: too small to build partitions of ", vectors,
                              " vectors");
}

// Small cells with copies make walks faster, but need more space and more memory to build. So they
// are only for vectors that are far larger than their entries. A walk of few cells passes them all.
bool CellBuilder::suits_copies(uint64_t vectors) const {
    constexpr uint64_t kSlicesMax = 3, kCellsMin = 32;
    const size_t bytes =
        kEntriesWithCopies * (ListLayout::of_vectors(space_.dim()).entry_bytes() + 4);
    const uint32_t cells = count_small_cells(vectors);
    return !is_multi_ && 5 * bytes <= 2 * space_.row_bytes() && cells >= kCellsMin &&
           vectors <= kSlicesMax * vectors_max(kEntriesWithCopies) &&
           centres_bytes(space_, cells) <= options_.memory_bytes / 2;
}

Result<CellPlan> CellBuilder::plan(const field::RowBitset& rows, uint64_t width, CellUse use) {
    const bool has_copies = use == CellUse::walks_with_copies;
    const uint64_t vectors = rows.count() * width;
    GRAPE_ASSIGN(const uint32_t cells, count_cells(vectors, use));
    GRAPE_ASSIGN(Centres centres, train(sample_of(rows, uint64_t{cells} * kSamplePerCentre), width,
                                        {.cells = cells}));
    // Equal vectors can leave few centres.
    const size_t entries =
        std::min<size_t>(centres.values.size() / space_.dim(), kEntriesWithCopies);
    return CellPlan{std::move(centres), static_cast<uint8_t>(has_copies ? entries : 1)};
}

// The old entries stay where they are, so no old vector is read again.
Result<bool> CellBuilder::split(CellPlan& plan, const CellFile& file, const field::RowBitset& rows,
                                uint64_t width) {
    constexpr double kCrowdedTimes = 3;
    constexpr uint64_t kSamplePerCell = 24;
    const uint64_t added = rows.count() * width, all = file.homes() + added;
    GRAPE_ASSIGN(const uint32_t wanted, count_cells(all, file.facts().use));
    const double size = static_cast<double>(all) / wanted;
    const std::vector<uint32_t> sample =
        sample_of(rows, kSamplePerCell * (added * wanted / all + 1));
    std::vector<uint32_t> nearest, counts(file.cell_count());
    Assigner assigner(space_, plan.centres, 1);
    Point point;
    for (const uint32_t row : sample) {
        if (options_.stop()) return Status::make_cancelled("cells: stopped");
        GRAPE_ASSIGN(const Place place, find_({.item = row}));
        GRAPE_ASSIGN(const VectorBlock block, read({&place, 1}));
        space_.point_of_stored(token_of(block, space_.row_bytes(), row), point);
        ++counts[nearest.emplace_back(assigner.nearest(point.values))];
    }
    const double per_row =
        static_cast<double>(added) / static_cast<double>(std::max<size_t>(sample.size(), 1));
    std::vector<uint32_t> crowding;
    for (size_t i = 0; i < sample.size(); ++i) {
        const double more = counts[nearest[i]] * per_row;
        if (more > size && more + file.cells()[nearest[i]].homes > kCrowdedTimes * size)
            crowding.push_back(sample[i]);
    }
    if (crowding.empty()) return false;
    const auto cells =
        static_cast<uint32_t>(std::ceil(static_cast<double>(crowding.size()) * per_row / size));
    GRAPE_ASSIGN(Centres more,
                 train(crowding, width, {.cells = cells, .origin = plan.centres.origin}));
    plan.centres.values.insert(plan.centres.values.end(), more.values.begin(), more.values.end());
    std::ranges::move(more.groups, std::back_inserter(plan.centres.groups));
    return true;
}

// A multi-vector gives several of its vectors.
Result<Centres> CellBuilder::train(std::span<const uint32_t> sample, uint64_t width,
                                   Training training) {
    uint32_t& cells = training.cells;
    constexpr uint64_t kFewestPerCentre = 16, kAnnounced = 64;
    const size_t row_bytes = space_.row_bytes();
    bool is_far = false;
    for (size_t i = 0; i < sample.size() && !is_far; i += sample.size() / 64 + 1) {
        GRAPE_ASSIGN(const Place place, find_({.item = sample[i]}));
        is_far = place.data != nullptr && place.data->is_far();
    }
    uint64_t size = std::min(uint64_t{cells} * kSamplePerCentre, sample.size() * width);
    // Training reads each point several times, and in no order. So far ones must fit into memory,
    // and cold ones stay there if they do.
    const uint64_t fitting = options_.memory_bytes / 2 / row_bytes + 1;
    const bool keeps = is_far || (options_.has_cold_vectors && size <= fitting);
    if (is_far && size > fitting) {
        size = fitting;
        cells = static_cast<uint32_t>(std::min<uint64_t>(cells, size / kFewestPerCentre + 1));
    }
    const auto place_of = [&](uint64_t index) {
        return find_({.item = sample[static_cast<size_t>(index * sample.size() / size)]});
    };
    const auto with_vector = [&](uint64_t index, const auto& use) -> Status {
        GRAPE_ASSIGN(const Place place, place_of(index));
        GRAPE_ASSIGN(const VectorBlock block, read({&place, 1}));
        use(token_of(block, row_bytes, index));
        return {};
    };
    std::vector<uint8_t> kept;
    kept.reserve(keeps ? static_cast<size_t>(size) * row_bytes : 0);
    for (uint64_t index = 0; keeps && index < size; ++index) {
        if (options_.stop()) return Status::make_cancelled("cells: stopped");
        for (uint64_t i = index; index % kAnnounced == 0 && i < std::min(size, index + kAnnounced);
             ++i) {
            GRAPE_ASSIGN(const Place place, place_of(i));
            if (place.data != nullptr) place.data->announce(place.position);
        }
        GRAPE_TRY(with_vector(index, [&](const uint8_t* stored) {
            kept.insert(kept.end(), stored, stored + row_bytes);
        }));
    }
    training.sample_size = static_cast<uint32_t>(size);
    training.read = [&](uint32_t index, Point& out) -> Status {
        const auto use = [&](const uint8_t* stored) { space_.point_of_stored(stored, out); };
        if (!keeps) return with_vector(index, use);
        use(&kept[index * row_bytes]);
        return {};
    };
    return find_centres(space_, training, workers(), options_.stop);
}

// Reads the first vector, and the next ones if they follow it closely in its file. If they do not,
// it asks the disk for one that is needed later.
Result<VectorBlock> CellBuilder::read(std::span<const Place> places) const {
    constexpr uint32_t kGapMax = 4, kAhead = 16;
    const Place& first = places.front();
    if (GRAPE_NEVER(first.data == nullptr)) return Status::make_internal("a row has no vector");
    const uint32_t most = block_positions(static_cast<uint32_t>(space_.row_bytes()));
    uint32_t last = first.position;
    for (const Place& next : places.subspan(1)) {
        if (next.data != first.data || next.position <= last || next.position - last > kGapMax ||
            next.position - first.position >= most)
            break;
        last = next.position;
    }
    const VectorSegment* const later = places.size() > kAhead ? places[kAhead].data : nullptr;
    if (last == first.position && later != nullptr && later->row_bytes() != kAnySize)
        later->announce(places[kAhead].position);
    return first.data->block(first.position, last - first.position + 1);
}

Status CellBuilder::encode(std::span<const Place> places, const CellPlan& plan, Encoded& out) {
    constexpr size_t kReadBytes = 512u << 10;
    const size_t row_bytes = space_.row_bytes();
    std::deque<Assigner> assigners;
    std::vector<uint8_t> vectors;
    std::vector<uint32_t> rows;
    VectorBlock block;
    for (size_t next = 0; next < places.size();) {
        if (options_.stop()) return Status::make_cancelled("cells: stopped");
        vectors.clear();
        rows.clear();
        for (; next < places.size() && vectors.size() < kReadBytes; ++next, ++done_) {
            const Place& place = places[next];
            if (next == 0 || place.data != places[next - 1].data || place.position < block.first ||
                place.position - block.first >= block.count) {
                GRAPE_ASSIGN(block, read(places.subspan(next)));
            }
            const base::Bytes stored = block.at(place.position);
            vectors.insert(vectors.end(), stored.begin(), stored.end());
            rows.resize(vectors.size() / row_bytes, place.row);
        }
        const size_t first = out.cells.size();
        out.cells.resize(first + rows.size() * plan.entries);
        out.entries.resize(out.cells.size() * loose_bytes_);
        Workers& all = workers();
        while (assigners.size() < all.count())
            assigners.emplace_back(space_, plan.centres, plan.entries);
        GRAPE_TRY(all.run(rows.size(), options_.stop, [&](size_t i, size_t worker) {
            const size_t entry = first + i * plan.entries;
            assigners[worker].encode(&vectors[i * row_bytes], rows[i],
                                     &out.entries[entry * loose_bytes_], &out.cells[entry]);
        }));
        options_.progress(done_);
    }
    return {};
}

Status CellBuilder::write(CellWriter& out, const CellPlan& plan, std::span<const Place> places,
                          KeptEntries kept, uint64_t vectors_expected) {
    Encoded added;
    auto room = static_cast<size_t>(std::max<uint64_t>(places.size(), vectors_expected));
    if (room != places.size()) room += room / 8 + places.size() / 2;
    added.entries.reserve(room * plan.entries * loose_bytes_);
    added.cells.reserve(room * plan.entries);
    GRAPE_TRY(encode(places, plan, added));
    // Sorts the entries by their cells, by counting.
    std::vector<uint32_t> ends(plan.centres.values.size() / space_.dim()),
        order(added.cells.size());
    for (const uint32_t cell : added.cells) ++ends[cell];
    std::exclusive_scan(ends.begin(), ends.end(), ends.begin(), 0U);
    for (uint32_t entry = 0; entry < order.size(); ++entry)
        order[ends[added.cells[entry]]++] = entry;
    out.add_groups(plan.centres);
    EntryCopier copier(kept);
    std::vector<const uint8_t*> entries, copies;
    for (uint32_t cell = 0, next = 0; cell < ends.size(); ++cell) {
        if (options_.stop()) return Status::make_cancelled("cells: stopped");
        entries.clear();
        copies.clear();
        GRAPE_TRY(copier.add(cell, entries, copies));
        for (; next < ends[cell]; ++next) {
            (order[next] % plan.entries == 0 ? entries : copies)
                .push_back(&added.entries[order[next] * loose_bytes_]);
        }
        const size_t homes = entries.size();
        entries.insert(entries.end(), copies.begin(), copies.end());
        GRAPE_TRY(out.add_cell(plan.centres.centre(cell), entries, homes));
    }
    return copier.finish();
}

Status CellBuilder::write_tenant(CellWriter& out, std::span<const uint32_t> rows) {
    constexpr size_t kGroupRowsMin = 4096;
    GRAPE_ASSIGN(const uint32_t cells, count_cells(rows.size(), CellUse::selections));
    std::vector<uint32_t> sample(std::min<size_t>(rows.size(), size_t{cells} * kSamplePerCentre));
    for (size_t i = 0; i < sample.size(); ++i)
        sample[i] = rows[static_cast<size_t>(place_in_stretch(i, sample.size(), rows.size()))];
    const auto groups_max = static_cast<uint32_t>(std::max<size_t>(rows.size() / kGroupRowsMin, 1));
    CellPlan plan;
    GRAPE_ASSIGN(
        plan.centres,
        train(sample, 1, {.cells = cells, .groups_max = groups_max, .origin = out.origin()}));
    std::vector<Place> places(rows.size());
    for (size_t i = 0; i < rows.size(); ++i) {
        GRAPE_ASSIGN(places[i], find_({.item = rows[i]}));
    }
    return write(out, plan, places);
}

Status CellBuilder::add_tenant(CellWriter& out, std::span<const uint32_t> rows, uint32_t rows_min) {
    if (rows.size() < rows_min) {
        waiting_.insert(waiting_.end(), rows.begin(), rows.end());
        return waiting_.size() < rows_min ? Status() : end_tenants(out);
    }
    const uint64_t rows_max = std::max(vectors_max(1), uint64_t{2} * rows_min);
    for (uint64_t parts = (rows.size() - 1) / rows_max + 1; parts != 0; --parts) {
        const auto size = static_cast<size_t>(rows.size() / parts);
        GRAPE_TRY(write_tenant(out, rows.first(size)));
        rows = rows.subspan(size);
    }
    return {};
}

Status CellBuilder::end_tenants(CellWriter& out) {
    return waiting_.empty() ? Status() : write_tenant(out, std::exchange(waiting_, {}));
}

}  // namespace grape::index::cells
