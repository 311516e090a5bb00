#include "core/index/list/list_file.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace grape::index::list {
namespace {

using base::Result;
using base::Status;
using partition::CodeList;

constexpr uint32_t kListMagic = 0x31534C47;    // "GLS1"
constexpr uint32_t kTenantMagic = 0x314E5447;  // "GTN1"
constexpr size_t kListFooterBytes = 64, kCellBytes = 8, kGroupBytes = 16, kGroupAlignment = 64;

constexpr uint64_t align_group(uint64_t offset) {
    return (offset + kGroupAlignment - 1) / kGroupAlignment * kGroupAlignment;
}

std::array<uint32_t, 4> identity_of(uint32_t vector_id, const FlatShape& shape) {
    return {vector_id, static_cast<uint32_t>(shape.datatype), static_cast<uint32_t>(shape.distance),
            shape.dim};
}

}  // namespace

Status ListWriter::add_group(base::Bytes centres,
                             std::span<const std::vector<const uint8_t*>> cells) {
    std::vector<const uint8_t*> entries;
    for (const std::vector<const uint8_t*>& cell : cells) {
        entries.insert(entries.end(), cell.begin(), cell.end());
        base::append_le(cells_, static_cast<uint32_t>(cell.size()));
        base::append_le(cells_, std::bit_cast<uint32_t>(partition::describe(cell).radius));
    }
    const CodeList::Header header = partition::describe(entries);
    base::append_le(groups_, static_cast<uint32_t>(cells.size()));
    for (const float number : {header.unit, header.spread, header.radius})
        base::append_le(groups_, std::bit_cast<uint32_t>(number));
    GRAPE_TRY(out_.append(centres));
    const partition::ListLayout layout{space_.dim(), space_.bits()};
    std::vector<uint8_t> packed(layout.packed_bytes());
    for (const uint8_t* const entry : entries) {
        base::append_le(rows_, partition::pack_entry(layout, header, entry, packed.data()));
        GRAPE_TRY(out_.append(packed));
    }
    return out_.align(kGroupAlignment);
}

Status ListWriter::finish(uint32_t vector_id, ListFacts facts) {
    std::string footer;
    base::append_le(footer, kListMagic);
    for (const uint32_t number : identity_of(vector_id, space_.shape()))
        base::append_le(footer, number);
    base::append_le(footer, static_cast<uint32_t>(groups_.size() / kGroupBytes));
    base::append_le(footer, static_cast<uint32_t>(cells_.size() / kCellBytes));
    base::append_le(footer, facts.field);
    base::append_le(footer, facts.version);
    footer.resize(kListFooterBytes);
    GRAPE_TRY(out_.append(base::as_bytes(rows_)));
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
    if (magic == kTenantMagic) return Status::make_unsupported("the lists are of version 0.4");
    for (const uint32_t wanted : identity_of(vector_id, shape)) {
        if (magic != kListMagic || in.le<uint32_t>() != wanted)
            return out->damaged("the footer does not fit the vector");
    }
    const auto groups = in.le<uint32_t>(), cells = in.le<uint32_t>();
    out->facts_ = {in.le<uint32_t>(), in.le<uint64_t>()};
    GRAPE_TRY(out->read_directory(size - kListFooterBytes, groups, cells));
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
    const auto real = [](base::ByteReader& in) { return std::bit_cast<float>(in.le<uint32_t>()); };
    uint64_t entries = 0;
    for (uint32_t number = 0; number < groups && rows_at_ <= end; ++number) {
        Group group{rows_at_,
                    0,
                    static_cast<uint32_t>(cells_.size()),
                    of_groups.le<uint32_t>(),
                    static_cast<uint32_t>(entries),
                    {0, real(of_groups), real(of_groups), real(of_groups)}};
        if (group.cells > cells - group.first_cell || !group.header.is_sound())
            return damaged("a group is malformed");
        for (uint32_t i = 0; i < group.cells; ++i) {
            entries += of_cells.le<uint32_t>();
            cells_.push_back({static_cast<uint32_t>(entries), number, real(of_cells)});
            if (entries >= UINT32_MAX || !(cells_.back().radius >= 0))
                return damaged("a cell is malformed");
        }
        group.entries_at =
            group.at +
            partition::ListLayout{space_.dim(), partition::kCentreBits}.list_bytes(group.cells);
        rows_at_ =
            align_group(group.entries_at + (entries - group.first_entry) * layout().packed_bytes());
        groups_.push_back(group);
    }
    const bool fits =
        cells_.size() == cells && groups_.size() == groups && rows_at_ + 4 * entries == end - bytes;
    return fits ? Status() : damaged("the groups do not fill it");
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

Status ListFile::read_rows(uint32_t first, std::span<uint32_t> rows) const {
    return noted(read_column(*blob_, rows_at_ + 4 * uint64_t{first}, rows));
}

Status ListFile::read_rows(uint32_t first, uint32_t end, Held& held) const {
    return hold({rows_at_ + 4 * uint64_t{first}, 4 * uint64_t{end - first}}, held);
}

Result<CodeList> ListFile::read_centres(const Group& group, Held& held) const {
    GRAPE_TRY(hold({group.at, group.entries_at - group.at}, held));
    const std::optional<CodeList> list =
        CodeList::parse({space_.dim(), partition::kCentreBits},
                        {held.data, static_cast<size_t>(group.entries_at - group.at)});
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

Status ListFile::verify() const {
    GRAPE_TRY(noted(blob_->verify()));
    Held held;
    for (const Group& group : groups_) GRAPE_TRY(read_centres(group, held).status());
    uint32_t first = 0;
    for (const Cell& cell : cells_) {
        std::vector<uint32_t> rows(cell.end - first);
        if (rows.empty()) continue;
        GRAPE_TRY(read_rows(first, rows));
        GRAPE_TRY(read_entries(groups_[cell.group], first, cell.end, held));
        for (size_t i = 0; i < rows.size(); ++i) {
            const uint8_t* const end = held.data + (i + 1) * layout().packed_bytes();
            if (base::load_le<uint32_t>(end - sizeof(uint32_t)) != rows[i])
                return damaged("an entry has another row than the table");
        }
        first = cell.end;
    }
    return {};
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
    return sizeof(*this) + cells_.capacity() * sizeof(Cell) + groups_.capacity() * sizeof(Group);
}

}  // namespace grape::index::list
