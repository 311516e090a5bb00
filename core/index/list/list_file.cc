#include "core/index/list/list_file.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>

namespace grape::index::list {
namespace {

using base::Result;
using base::Status;

constexpr uint32_t kListMagic = 0x31534C47;                  // "GLS1"
constexpr uint32_t kOldMagics[] = {0x314E5447, 0x31545047};  // "GTN1" and "GPT1"
constexpr Layout kOldBlocks{1};
constexpr size_t kListFooterBytes = 64, kCellBytes = 8, kGroupBytes = 16, kGroupAlignment = 64;

constexpr uint64_t align_group(uint64_t offset) {
    return (offset + kGroupAlignment - 1) / kGroupAlignment * kGroupAlignment;
}

std::array<uint32_t, 4> identity_of(uint32_t vector_id, const FlatShape& shape) {
    return {vector_id, static_cast<uint32_t>(shape.datatype), static_cast<uint32_t>(shape.distance),
            shape.dim};
}

void append_float(std::string& out, float value) {
    base::append_le(out, std::bit_cast<uint32_t>(value));
}

float read_float(base::ByteReader& in) {
    return std::bit_cast<float>(in.le<uint32_t>());
}

float crowding_of(std::span<const uint32_t> counts) {
    double sum = 0, squares = 0;
    for (const double count : counts) {
        sum += count;
        squares += count * count;
    }
    return sum == 0 ? 1
                    : static_cast<float>(squares * static_cast<double>(counts.size()) / sum / sum);
}

}  // namespace

std::string ReachCurve::encode() const {
    std::string out;
    for (const float reach : reaches) append_float(out, reach);
    for (const float rank : ranks) append_float(out, rank);
    append_float(out, unit);
    return out;
}

std::optional<ReachCurve> ReachCurve::decode(std::string_view bytes) {
    base::ByteReader in(bytes);
    ReachCurve out;
    for (auto* const numbers : {&out.reaches, &out.ranks}) {
        for (float& number : *numbers) {
            number = read_float(in);
            if (!(number >= 0)) in.fail();
        }
    }
    // A curve without a unit has plain ranks, and so does one with a huge unit.
    out.unit = in.done() ? 1e6F : read_float(in);
    return in.done() && std::isfinite(out.unit) && out.unit > 0 ? std::optional(out) : std::nullopt;
}

// An opening needs all centres of partitions, so they are next to the directory.
Status ListWriter::begin_group(base::Bytes centres) {
    if (layout_ == Layout::packed) return out_.append(centres);
    centres_ += base::as_text(centres);
    return {};
}

Status ListWriter::add_cell(const float* centre, std::span<const uint8_t* const> entries) {
    const CodeList::Header header = describe(entries);
    counts_.push_back(header.count);
    base::append_le(cells_, header.count);
    if (layout_ == Layout::packed) {
        append_float(cells_, header.radius);
        waiting_.insert(waiting_.end(), entries.begin(), entries.end());
        return {};
    }
    const float radius = space_.is_dot() ? header.radius : header.usual_radius;
    append_float(cells_, std::isinf(header.spread) ? header.spread : radius);
    return out_.append(make_list({space_.dim(), space_.bits()}, centre, entries));
}

Status ListWriter::end_group() {
    const CodeList::Header header = describe(waiting_);
    base::append_le(groups_, static_cast<uint32_t>(counts_.size() - ended_cells_));
    ended_cells_ = counts_.size();
    for (const float number : {header.unit, header.spread, header.radius})
        append_float(groups_, number);
    const ListLayout layout{space_.dim(), space_.bits()};
    std::vector<uint8_t> packed(layout.packed_bytes());
    for (const uint8_t* const entry : std::exchange(waiting_, {})) {
        base::append_le(rows_, pack_entry(layout, header, entry, packed.data()));
        GRAPE_TRY(out_.append(packed));
    }
    return out_.align(kGroupAlignment);
}

Status ListWriter::finish(uint32_t vector_id, ListFacts facts, const field::RowBitset& rows) {
    constexpr size_t kBufferBytes = 64u << 10;
    GRAPE_DCHECK(facts.layout == layout_ && rows.any() == (layout_ == Layout::blocks));
    for (uint32_t row = rows.next(0); row < rows.size(); row = rows.next(row + 1)) {
        base::append_le(rows_, row);
        if (rows_.size() >= kBufferBytes)
            GRAPE_TRY(out_.append(base::as_bytes(std::exchange(rows_, {}))));
    }
    std::string footer;
    base::append_le(footer, kListMagic);
    for (const uint32_t number : identity_of(vector_id, space_.shape()))
        base::append_le(footer, number);
    base::append_le(footer, static_cast<uint32_t>(groups_.size() / kGroupBytes));
    base::append_le(footer, static_cast<uint32_t>(cells_.size() / kCellBytes));
    base::append_le(footer, facts.field);
    base::append_le(footer, facts.version);
    base::append_le(footer, static_cast<uint8_t>(facts.layout));
    base::append_le(footer, uint8_t{facts.has_traces});
    base::append_le(footer, facts.complete_files);
    base::append_le(footer, facts.multi_vectors);
    base::append_le(footer, facts.clustered);
    append_float(footer, facts.crowding != 0 ? facts.crowding : crowding_of(counts_));
    footer.resize(kListFooterBytes);
    GRAPE_TRY(out_.append(base::as_bytes(rows_)));
    if (layout_ != Layout::packed) GRAPE_TRY(out_.align(kGroupAlignment));
    GRAPE_TRY(out_.append(base::as_bytes(centres_)));
    return out_.append(base::as_bytes(cells_ + groups_ + footer));
}

ListFile::ListFile(std::shared_ptr<storage::Blob> blob, const FlatShape& shape)
    : blob_(std::move(blob)), space_(shape) {}

Result<std::shared_ptr<ListFile>> ListFile::open(std::shared_ptr<storage::Blob> blob,
                                                 uint32_t vector_id, const FlatShape& shape) {
    const uint64_t size = blob->content_bytes();
    std::shared_ptr<ListFile> out(new ListFile(std::move(blob), shape));
    if (size < kListFooterBytes) return out->damaged("there is no footer");
    Held footer;
    GRAPE_TRY(out->hold({size - kListFooterBytes, kListFooterBytes}, footer));
    base::ByteReader in(base::as_text(base::Bytes(footer.data, kListFooterBytes)));
    const auto magic = in.le<uint32_t>();
    if (std::ranges::count(kOldMagics, magic) != 0)
        return Status::make_unsupported("the lists are of version 0.4");
    for (const uint32_t wanted : identity_of(vector_id, shape)) {
        if (magic != kListMagic || in.le<uint32_t>() != wanted)
            return out->damaged("the footer does not fit the vector");
    }
    const auto groups = in.le<uint32_t>(), cells = in.le<uint32_t>();
    out->facts_ = {in.le<uint32_t>(),     in.le<uint64_t>(), static_cast<Layout>(in.le<uint8_t>()),
                   in.le<uint8_t>() != 0, in.le<uint16_t>(), in.le<uint32_t>(),
                   in.le<uint32_t>(),     read_float(in)};
    if (out->facts_.layout == kOldBlocks)
        return Status::make_unsupported("the partitions have an older layout");
    if (out->facts_.layout > Layout::blocks || (out->is_packed() && out->is_multi()))
        return out->damaged("the layout is unknown");
    GRAPE_TRY(out->read_directory(size - kListFooterBytes, groups, cells));
    if (!out->is_packed()) GRAPE_TRY(out->keep_centres());
    return out;
}

Status ListFile::read_directory(uint64_t end, uint32_t groups, uint32_t cells) {
    const uint64_t cell_bytes = uint64_t{cells} * kCellBytes,
                   bytes = cell_bytes + uint64_t{groups} * kGroupBytes;
    if (cells == 0 || bytes > end) return damaged("there is no directory");
    Held held;
    GRAPE_TRY(hold({end - bytes, bytes}, held));
    const std::string_view text = base::as_text(base::Bytes(held.data, static_cast<size_t>(bytes)));
    base::ByteReader of_cells(text.substr(0, static_cast<size_t>(cell_bytes))),
        of_groups(text.substr(static_cast<size_t>(cell_bytes)));
    uint64_t entries = 0, centre_bytes = 0;
    uint64_t& centres_at = is_packed() ? rows_at_ : centre_bytes;
    for (uint32_t number = 0; number < groups && rows_at_ <= end; ++number) {
        Group group{centres_at,
                    0,
                    static_cast<uint32_t>(cells_.size()),
                    of_groups.le<uint32_t>(),
                    static_cast<uint32_t>(entries),
                    {0, read_float(of_groups), read_float(of_groups), read_float(of_groups)}};
        if (group.cells > cells - group.first_cell || !group.header.is_sound())
            return damaged("a group is malformed");
        centres_at = group.entries_at =
            group.at + ListLayout{space_.dim(), kCentreBits}.list_bytes(group.cells);
        for (uint32_t i = 0; i < group.cells; ++i) {
            const uint64_t size = of_cells.le<uint32_t>();
            entries += size;
            cells_.push_back({static_cast<uint32_t>(entries), number, read_float(of_cells)});
            has_endless_radius_ |= std::isinf(cells_.back().radius);
            if (entries >= UINT32_MAX || !(cells_.back().radius >= 0))
                return damaged("a cell is malformed");
            if (!is_packed()) offsets_.push_back(rows_at_);
            rows_at_ += is_packed() ? size * layout().packed_bytes() : layout().list_bytes(size);
        }
        rows_at_ = align_group(rows_at_);
        groups_.push_back(group);
    }
    if (cells_.size() != cells || groups_.size() != groups || rows() == 0 || rows() > entries)
        return damaged("the groups do not fill it");
    uint64_t rows_end = rows_at_ + 4 * uint64_t{rows()};
    if (!is_packed()) {
        rows_end = align_group(rows_end);
        for (Group& group : groups_) {
            group.at += rows_end;
            group.entries_at += rows_end;
        }
    }
    return rows_end + centre_bytes == end - bytes ? Status() : damaged("the groups do not fill it");
}

// The groups must name all partitions in their order.
Status ListFile::keep_centres() {
    for (const Group& group : groups_) announce_centres(group);
    centre_bytes_.reserve(groups_.size());
    for (const Group& group : groups_) {
        GRAPE_ASSIGN(const CodeList list, read_centres(group, centre_bytes_.emplace_back()));
        for (uint32_t i = 0; i < list.count(); ++i) {
            if (list.item(i) != group.first_cell + i)
                return damaged("a group has a wrong partition");
        }
        centres_.push_back(list);
    }
    return {};
}

Status ListFile::hold(SectionLocation place, Held& held) const {
    held.data = blob_->peek(place.offset, place.length);
    if (held.data != nullptr) return {};
    Result<storage::BlobView> view = blob_->read(place.offset, place.length);
    if (!view.ok()) return noted(view.status());
    held.view = std::move(view).value();
    held.data = held.view.bytes().data();
    return {};
}

Status ListFile::read_rows(uint32_t first, uint32_t end, Held& held) const {
    return hold({rows_at_ + 4 * uint64_t{first}, 4 * uint64_t{end - first}}, held);
}

Result<CodeList> ListFile::read_centres(const Group& group, Held& held) const {
    GRAPE_TRY(hold({group.at, group.entries_at - group.at}, held));
    const std::optional<CodeList> list = CodeList::parse(
        {space_.dim(), kCentreBits}, {held.data, static_cast<size_t>(group.entries_at - group.at)});
    if (!list || list->count() != group.cells)
        return damaged("the centres of a group are malformed");
    return *list;
}

SectionLocation ListFile::place_of(const Group& group, uint32_t first, uint32_t end) const {
    GRAPE_DCHECK(group.first_entry <= first && first < end &&
                 end <= cells_[group.first_cell + group.cells - 1].end);
    const uint64_t bytes = layout().packed_bytes();
    return {group.entries_at + (first - group.first_entry) * bytes, (end - first) * bytes};
}

Status ListFile::read_entries(const Group& group, uint32_t first, uint32_t end, Held& held) const {
    return hold(place_of(group, first, end), held);
}

void ListFile::announce_centres(const Group& group) const {
    blob_->announce(group.at, group.entries_at - group.at);
}

void ListFile::announce_entries(const Group& group, uint32_t first, uint32_t end) const {
    const SectionLocation place = place_of(group, first, end);
    blob_->announce(place.offset, place.length);
}

Result<CodeList> ListFile::read(uint32_t partition, Held& held) const {
    GRAPE_TRY(hold(partition, held));
    return parse(partition, held);
}

Status ListFile::hold(uint32_t partition, Held& held) const {
    return hold({offsets_[partition], bytes_of(partition)}, held);
}

Result<CodeList> ListFile::parse(uint32_t partition, const Held& held) const {
    const std::optional<CodeList> list =
        CodeList::parse(layout(), {held.data, bytes_of(partition)});
    if (!list || list->count() != size_of(partition)) return damaged("a partition is malformed");
    return *list;
}

bool ListFile::announce(uint32_t partition) const {
    return blob_->announce(offsets_[partition], bytes_of(partition));
}

size_t ListFile::bytes_of(uint32_t partition) const {
    return static_cast<size_t>(layout().list_bytes(size_of(partition)));
}

Result<Centres> ListFile::read_all_centres() const {
    const size_t dim = space_.dim();
    Centres out;
    out.values.resize(partitions() * dim);
    for (uint32_t i = 0; i < partitions(); ++i) {
        Held held;
        GRAPE_TRY(hold({offsets_[i] + ListLayout::header_bytes, dim * sizeof(float)}, held));
        std::memcpy(&out.values[i * dim], held.data, dim * sizeof(float));
    }
    if (!std::ranges::all_of(out.values, [](float value) { return std::fabs(value) < 1e18F; }))
        return damaged("a centre is too large");
    for (size_t i = 0; i < groups_.size(); ++i) {
        const uint8_t* const first = centre_bytes_[i].data;
        out.groups.emplace_back(first, first + (groups_[i].entries_at - groups_[i].at));
    }
    return out;
}

float ListFile::crowding() const {
    std::vector<uint32_t> counts(cells_.size());
    for (uint32_t i = 0; i < counts.size(); ++i) counts[i] = size_of(i);
    return crowding_of(counts);
}

Status ListFile::verify() const {
    GRAPE_TRY(verify_file());
    return is_packed() ? verify_packed() : verify_partitions();
}

Status ListFile::verify_packed() const {
    Held held, rows;
    for (const Group& group : groups_) GRAPE_TRY(read_centres(group, held).status());
    for (uint32_t number = 0; number < cells_.size(); ++number) {
        const uint32_t end = cells_[number].end, size = size_of(number);
        if (size == 0) continue;
        GRAPE_TRY(read_rows(end - size, end, rows));
        GRAPE_TRY(read_entries(groups_[cells_[number].group], end - size, end, held));
        for (size_t i = 0; i < size; ++i) {
            if (std::memcmp(held.data + (i + 1) * layout().packed_bytes() - 4, rows.data + 4 * i,
                            4) != 0)
                return damaged("an entry has another row than the table");
        }
    }
    return {};
}

// Dense vectors have as many entries as rows, so none has two if each has one.
Status ListFile::verify_partitions() const {
    std::vector<uint32_t> table;
    GRAPE_TRY(for_each_row([&table](uint32_t, uint32_t row) { table.push_back(row); }));
    if (!std::ranges::is_sorted(table)) return damaged("the rows are not in order");
    field::RowBitset found(rows());
    for (uint32_t partition = 0; partition < partitions(); ++partition) {
        Held held;
        GRAPE_ASSIGN(const CodeList list, read(partition, held));
        for (uint32_t i = 0; i < list.count(); ++i) {
            const auto place = std::ranges::lower_bound(table, list.item(i));
            if (place == table.end() || *place != list.item(i))
                return damaged("an entry has another row than the table");
            found.set(static_cast<uint32_t>(place - table.begin()));
        }
    }
    return found.count() == rows() ? Status() : damaged("a row has no entry");
}

Status ListFile::noted(Status status) const {
    if (status.code() == base::Code::corrupt) is_damaged_.store(true, std::memory_order_relaxed);
    return status;
}

Status ListFile::damaged(std::string_view reason) const {
    return noted(
        Status::make_corrupt("lists in file ", blob_->identity().file_number, ": ", reason));
}

size_t ListFile::heap_bytes() const {
    size_t sum = sizeof(*this) + cells_.capacity() * sizeof(Cell) +
                 groups_.capacity() * sizeof(Group) + offsets_.capacity() * sizeof(uint64_t);
    for (const Held& each : centre_bytes_) sum += is_cold() ? each.view.bytes().size() : 0;
    return sum;
}

}  // namespace grape::index::list
