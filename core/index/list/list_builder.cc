#include "core/index/list/list_builder.h"

#include <algorithm>
#include <deque>

namespace grape::index::list {
namespace {

using base::Result;
using base::Status;

// One of `count` places in stretch `index` of `size`. Even spacing could follow a pattern in the
// data.
uint64_t place_in_stretch(uint64_t index, uint64_t size, uint64_t count) {
    return index * count / size + (index * 0x9E3779B9u >> 8) % (count / size);
}

// Copies the kept entries of one partition after the other.
class EntryCopier {
  public:
    explicit EntryCopier(KeptEntries kept)
        : kept_(kept), found_(kept.file != nullptr ? kept.rows->size() : 0) {}

    // The entries are valid until the next call.
    Status add(uint32_t partition, std::vector<const uint8_t*>& entries) {
        if (kept_.file == nullptr) return {};
        ListFile::Held held;
        GRAPE_ASSIGN(const CodeList list, kept_.file->read(partition, held));
        const size_t entry_bytes = list.layout().entry_bytes();
        bytes_.resize(list.count() * entry_bytes);
        for (uint32_t i = 0; i < list.count(); ++i) {
            const uint32_t row = list.item(i);
            if (!kept_.rows->test(row)) continue;
            if (found_.test(row) && !kept_.file->is_multi())
                return kept_.file->damaged("a row has two entries");
            found_.set(row);
            list.copy_entry(i, &bytes_[i * entry_bytes]);
            entries.push_back(&bytes_[i * entry_bytes]);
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

struct ListBuilder::Encoded {
    std::vector<uint8_t> entries;
    std::vector<uint64_t> order;  // cell << 32 | number of the entry, ascending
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

Workers& ListBuilder::workers() {
    if (const uint32_t wanted = options_.threads(); wanted != threads_ || !workers_)
        workers_.emplace(threads_ = wanted);
    return *workers_;
}

uint64_t ListBuilder::entries_max() const {
    const size_t bytes = ListLayout{space_.dim(), space_.bits()}.entry_bytes();
    return options_.memory_bytes / 2 / (bytes + sizeof(uint64_t) + sizeof(Place)) + 1;
}

Result<Centres> ListBuilder::cluster(const field::RowBitset& rows, uint64_t width) {
    GRAPE_ASSIGN(const uint32_t cells,
                 centres_for(space_, rows.count() * width, options_.memory_bytes / 2));
    return train(sample_of(rows, uint64_t{cells} * kSamplePerCentre), cells, width, UINT32_MAX);
}

// A multi-vector gives several of its vectors.
Result<Centres> ListBuilder::train(std::span<const uint32_t> sample, uint32_t cells, uint64_t width,
                                   uint32_t groups_max) {
    constexpr uint64_t kFewestPerCentre = 16, kAnnounced = 64;
    const size_t row_bytes = space_.row_bytes();
    bool is_far = false;
    for (size_t i = 0; i < sample.size() && !is_far; i += sample.size() / 64 + 1) {
        GRAPE_ASSIGN(const Place place, find_({.item = sample[i]}));
        is_far = place.data != nullptr && place.data->is_far();
    }
    uint64_t size = std::min(uint64_t{cells} * kSamplePerCentre, sample.size() * width);
    // Training reads each point several times, and in no order. So far ones must fit into memory.
    if (const uint64_t fitting = options_.memory_bytes / 2 / row_bytes + 1;
        is_far && size > fitting) {
        size = fitting;
        cells = static_cast<uint32_t>(std::min<uint64_t>(cells, size / kFewestPerCentre + 1));
    }
    const auto place_of = [&](uint64_t index) {
        return find_({.item = sample[static_cast<size_t>(index * sample.size() / size)]});
    };
    const auto with_vector = [&](uint64_t index, const auto& use) -> Status {
        GRAPE_ASSIGN(const Place place, place_of(index));
        GRAPE_ASSIGN(const VectorBlock block, read({&place, 1}));
        const base::Bytes stored = block.at(block.first);
        const uint64_t token = (index * 0x9E3779B1u >> 16) % (stored.size() / row_bytes);
        use(&stored[static_cast<size_t>(token) * row_bytes]);
        return {};
    };
    std::vector<uint8_t> kept;
    kept.reserve(is_far ? static_cast<size_t>(size) * row_bytes : 0);
    for (uint64_t index = 0; is_far && index < size; ++index) {
        if (options_.stop()) return Status::make_cancelled("lists: stopped");
        for (uint64_t i = index; index % kAnnounced == 0 && i < std::min(size, index + kAnnounced);
             ++i) {
            GRAPE_ASSIGN(const Place place, place_of(i));
            if (place.data != nullptr) place.data->announce(place.position);
        }
        GRAPE_TRY(with_vector(index, [&](const uint8_t* stored) {
            kept.insert(kept.end(), stored, stored + row_bytes);
        }));
    }
    const auto point = [&](uint32_t index, Point& out) -> Status {
        const auto use = [&](const uint8_t* stored) { space_.point_of_stored(stored, out); };
        if (!is_far) return with_vector(index, use);
        use(&kept[index * row_bytes]);
        return {};
    };
    return find_centres(space_, cells, static_cast<uint32_t>(size), point, workers(), options_.stop,
                        groups_max);
}

// Reads the first vector, and the next ones if they follow it closely in its file. If they do not,
// it asks the disk for one that is needed later.
Result<VectorBlock> ListBuilder::read(std::span<const Place> places) const {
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

Status ListBuilder::encode(std::span<const Place> places, const Centres& centres, Encoded& out) {
    constexpr size_t kReadBytes = 512u << 10;
    const size_t row_bytes = space_.row_bytes();
    const size_t entry_bytes = ListLayout{space_.dim(), space_.bits()}.entry_bytes();
    std::deque<Assigner> assigners;
    std::vector<uint8_t> vectors;
    std::vector<uint32_t> rows;
    VectorBlock block;
    for (size_t next = 0; next < places.size();) {
        if (options_.stop()) return Status::make_cancelled("lists: stopped");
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
        const size_t first = out.order.size();
        out.order.resize(first + rows.size());
        out.entries.resize(out.order.size() * entry_bytes);
        Workers& all = workers();
        while (assigners.size() < all.count()) assigners.emplace_back(space_, centres, layout_);
        GRAPE_TRY(all.run(rows.size(), options_.stop, [&](size_t i, size_t worker) {
            const uint64_t cell = assigners[worker].encode(&vectors[i * row_bytes], rows[i],
                                                           &out.entries[(first + i) * entry_bytes]);
            out.order[first + i] = cell << 32 | (first + i);
        }));
        options_.progress(done_);
    }
    std::ranges::sort(out.order);
    return {};
}

Status ListBuilder::write(ListWriter& out, const Centres& centres, std::span<const Place> places,
                          KeptEntries kept, uint64_t entries_expected) {
    const size_t entry_bytes = ListLayout{space_.dim(), space_.bits()}.entry_bytes();
    Encoded added;
    auto room = static_cast<size_t>(std::max<uint64_t>(places.size(), entries_expected));
    if (room != places.size()) room += room / 8 + places.size() / 2;
    added.entries.reserve(room * entry_bytes);
    added.order.reserve(room);
    GRAPE_TRY(encode(places, centres, added));
    EntryCopier copier(kept);
    std::vector<const uint8_t*> entries;
    auto next = added.order.begin();
    uint32_t cell = 0;
    for (const std::vector<uint8_t>& group : centres.groups) {
        GRAPE_TRY(out.begin_group(group));
        const uint32_t end = cell + CodeList::parse({space_.dim(), kCentreBits}, group)->count();
        for (; cell < end; ++cell) {
            if (options_.stop()) return Status::make_cancelled("lists: stopped");
            entries.clear();
            GRAPE_TRY(copier.add(cell, entries));
            for (; next != added.order.end() && *next >> 32 == cell; ++next)
                entries.push_back(&added.entries[static_cast<uint32_t>(*next) * entry_bytes]);
            GRAPE_TRY(out.add_cell(&centres.values[size_t{cell} * space_.dim()], entries));
        }
        GRAPE_TRY(out.end_group());
    }
    return copier.finish();
}

// A filter leaves few rows in a cell, and a search needs tables for each group that has one. So
// both are larger than in partitions.
Status ListBuilder::write_packed(ListWriter& out, std::span<const uint32_t> rows) {
    constexpr size_t kGroupRowsMin = 4096;
    GRAPE_ASSIGN(const uint32_t cells,
                 centres_for(space_, (rows.size() + 1) / 2, options_.memory_bytes / 2));
    std::vector<uint32_t> sample(std::min<size_t>(rows.size(), size_t{cells} * kSamplePerCentre));
    for (size_t i = 0; i < sample.size(); ++i)
        sample[i] = rows[static_cast<size_t>(place_in_stretch(i, sample.size(), rows.size()))];
    const auto groups_max = static_cast<uint32_t>(std::max<size_t>(rows.size() / kGroupRowsMin, 1));
    GRAPE_ASSIGN(const Centres centres, train(sample, cells, 1, groups_max));
    std::vector<Place> places(rows.size());
    for (size_t i = 0; i < rows.size(); ++i) {
        GRAPE_ASSIGN(places[i], find_({.item = rows[i]}));
    }
    return write(out, centres, places);
}

Status ListBuilder::add_tenant(ListWriter& out, std::span<const uint32_t> rows, uint32_t rows_min) {
    GRAPE_DCHECK(layout_ == Layout::packed);
    if (rows.size() < rows_min) {
        waiting_.insert(waiting_.end(), rows.begin(), rows.end());
        return waiting_.size() < rows_min ? Status() : end_tenants(out);
    }
    const uint64_t rows_max = std::max(entries_max(), uint64_t{2} * rows_min);
    for (uint64_t parts = (rows.size() - 1) / rows_max + 1; parts != 0; --parts) {
        const auto size = static_cast<size_t>(rows.size() / parts);
        GRAPE_TRY(write_packed(out, rows.first(size)));
        rows = rows.subspan(size);
    }
    return {};
}

Status ListBuilder::end_tenants(ListWriter& out) {
    return waiting_.empty() ? Status() : write_packed(out, std::exchange(waiting_, {}));
}

}  // namespace grape::index::list
