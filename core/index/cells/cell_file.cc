#include "core/index/cells/cell_file.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>

namespace grape::index::cells {
namespace {

using base::Result;
using base::Status;

constexpr uint32_t kCellMagic = 0x324C4347;  // "GCL2"
// "GTN1" and "GPT1" of version 0.4, "GLS1" of 0.5, and "GCL1"
constexpr uint32_t kOldMagics[] = {0x314E5447, 0x31545047, 0x31534C47, 0x314C4347};
constexpr size_t kCellFooterBytes = 64, kCellBytes = 20, kGroupBytes = 24, kListAlignment = 64;

constexpr uint64_t align_list(uint64_t offset) {
    return (offset + kListAlignment - 1) / kListAlignment * kListAlignment;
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

void append_facts(std::string& out, const ListFacts& facts) {
    base::append_le(out, facts.count);
    base::append_le(out, facts.homes);
    for (const float number : {facts.spread, facts.radius, facts.length}) append_float(out, number);
}

ListFacts read_facts(base::ByteReader& in) {
    return {in.le<uint32_t>(), in.le<uint32_t>(), read_float(in), read_float(in), read_float(in)};
}

}  // namespace

// An opening needs all centres, so they are next to the directory.
void CellWriter::add_groups(const Centres& centres) {
    if (origin_.empty()) {
        origin_ = centres.origin;
        centres_.assign(reinterpret_cast<const char*>(origin_.data()),
                        origin_.size() * sizeof(float));
        centres_.resize(static_cast<size_t>(align_list(centres_.size())));
    }
    GRAPE_DCHECK(origin_ == centres.origin);
    for (const Centres::OwnGroup& group : centres.groups) {
        centres_ += base::as_text(base::Bytes(group.list.bytes));
        append_facts(groups_, group.list.facts);
        base::append_le(groups_, uint32_t{group.is_origin});
    }
}

Status CellWriter::add_cell(const uint8_t* centre, std::span<const uint8_t* const> loose,
                            size_t homes) {
    const ListLayout layout = ListLayout::of_vectors(space_.dim());
    const OwnList list = make_list(space_, layout, centre, loose, homes);
    cells_.push_back(list.facts);
    if (!is_multi_)
        rows_ += base::as_text(base::Bytes(list.bytes).subspan(layout.items_at(), 4 * homes));
    return out_.append(list.bytes);
}

Status CellWriter::finish(uint32_t vector_id, CellFacts facts, const field::RowBitset& rows) {
    GRAPE_DCHECK(facts.multi_vectors == (is_multi_ ? rows.count() : 0));
    if (is_multi_) rows.for_each([this](uint32_t row) { base::append_le(rows_, row); });
    std::string end;
    for (const ListFacts& cell : cells_) append_facts(end, cell);
    end += groups_;
    const size_t footer_at = end.size();
    base::append_le(end, kCellMagic);
    for (const uint32_t number : identity_of(vector_id, space_.shape()))
        base::append_le(end, number);
    base::append_le(end, static_cast<uint32_t>(groups_.size() / kGroupBytes));
    base::append_le(end, static_cast<uint32_t>(cells_.size()));
    base::append_le(end, facts.field);
    base::append_le(end, facts.version);
    base::append_le(end, facts.entries);
    base::append_le(end, uint8_t{facts.has_traces});
    base::append_le(end, facts.complete_files);
    base::append_le(end, facts.multi_vectors);
    base::append_le(end, facts.clustered);
    base::append_le(end, static_cast<uint8_t>(facts.use));
    base::append_le(end, facts.vectors_until_graph);
    end.resize(footer_at + kCellFooterBytes);
    GRAPE_TRY(out_.append(base::as_bytes(rows_)));
    GRAPE_TRY(out_.align(kListAlignment));
    GRAPE_TRY(out_.append(base::as_bytes(centres_)));
    return out_.append(base::as_bytes(end));
}

CellFile::CellFile(std::shared_ptr<storage::Blob> blob, const FlatShape& shape)
    : blob_(std::move(blob)), space_(shape) {}

Result<std::shared_ptr<CellFile>> CellFile::open(std::shared_ptr<storage::Blob> blob,
                                                 uint32_t vector_id, const FlatShape& shape) {
    const uint64_t size = blob->content_bytes();
    std::shared_ptr<CellFile> out(new CellFile(std::move(blob), shape));
    if (size < kCellFooterBytes) return out->damaged("there is no footer");
    Held footer;
    GRAPE_TRY(out->hold({size - kCellFooterBytes, kCellFooterBytes}, footer));
    base::ByteReader in(base::as_text(footer.bytes));
    const auto magic = in.le<uint32_t>();
    if (std::ranges::count(kOldMagics, magic) != 0)
        return Status::make_unsupported("the index is of an earlier version");
    for (const uint32_t wanted : identity_of(vector_id, shape)) {
        if (magic != kCellMagic || in.le<uint32_t>() != wanted)
            return out->damaged("the footer does not fit the vector");
    }
    const auto groups = in.le<uint32_t>(), cells = in.le<uint32_t>();
    out->facts_ = {in.le<uint32_t>(), in.le<uint64_t>(),
                   in.le<uint8_t>(),  in.le<uint8_t>() != 0,
                   in.le<uint16_t>(), in.le<uint32_t>(),
                   in.le<uint32_t>(), static_cast<CellUse>(in.le<uint8_t>()),
                   in.le<uint32_t>()};
    if (out->facts_.use > CellUse::selections) return out->damaged("the use is unknown");
    GRAPE_TRY(out->read_directory(size - kCellFooterBytes, groups, cells));
    return out;
}

Status CellFile::read_directory(uint64_t end, uint32_t groups, uint32_t cells) {
    const uint64_t bytes = uint64_t{cells} * kCellBytes + uint64_t{groups} * kGroupBytes;
    if (cells == 0 || bytes > end) return damaged("there is no directory");
    end -= bytes;
    Held held;
    GRAPE_TRY(hold({end, bytes}, held));
    base::ByteReader in(base::as_text(held.bytes));
    cells_.reserve(cells);
    places_.reserve(cells);
    home_ends_.reserve(cells);
    uint64_t homes = 0, entries = 0;
    for (uint32_t i = 0; i < cells; ++i) {
        const ListFacts& cell = cells_.emplace_back(read_facts(in));
        places_.push_back({rows_at_});
        rows_at_ += layout_.list_bytes(cell.count);
        homes += cell.homes;
        entries += cell.count;
        home_ends_.push_back(static_cast<uint32_t>(homes));
        if (!cell.is_sound() || homes >= UINT32_MAX || rows_at_ > end)
            return damaged("a cell is malformed");
    }
    if (rows() == 0 || rows() > homes || entries != homes * facts_.entries ||
        facts_.entries > std::min(cells, kEntriesWithCopies))
        return damaged("the cells do not have the entries of its rows");
    return read_groups(in, groups, align_list(rows_at_ + 4 * uint64_t{rows()}), end);
}

Status CellFile::read_groups(base::ByteReader& directory, uint32_t groups, uint64_t at,
                             uint64_t end) {
    const ListLayout layout = ListLayout::of_centres(space_.dim());
    uint64_t offset = align_list(layout.items_at());
    if (at + offset > end) return damaged("the groups do not fill it");
    blob_->announce(at, end - at);
    GRAPE_TRY(hold({at, end - at}, centres_));
    uint32_t cell = 0;
    for (uint32_t number = 0; number < groups; ++number) {
        const ListFacts facts = read_facts(directory);
        const bool is_origin = directory.le<uint32_t>() != 0;
        const uint8_t* const data = centres_.bytes.data() + offset;
        offset += layout.list_bytes(facts.count);
        if (!facts.is_sound() || facts.count == 0 || facts.count > cells_.size() - cell ||
            offset > centres_.bytes.size())
            return damaged("a group is malformed");
        Group group{{layout, facts, data, is_origin ? data : centres_.bytes.data()}, cell};
        for (; cell < group.first_cell + facts.count; ++cell) {
            places_[cell].group = number;
            group.has_endless_cell |= std::isinf(cells_[cell].spread);
        }
        groups_.push_back(group);
    }
    return cell == cells_.size() && offset == centres_.bytes.size()
               ? Status()
               : damaged("the groups do not fill it");
}

Status CellFile::hold(SectionLocation place, Held& held) const {
    if (const uint8_t* const data = blob_->peek(place.offset, place.length)) {
        held.bytes = {data, static_cast<size_t>(place.length)};
        return {};
    }
    Result<storage::BlobView> view = blob_->read(place.offset, place.length);
    if (!view.ok()) return noted(view.status());
    held.view = std::move(view).value();
    held.bytes = held.view.bytes();
    return {};
}

Result<CodeList> CellFile::read(uint32_t cell, Held& held) const {
    GRAPE_TRY(hold(place_of(cell), held));
    return CodeList{layout_, cells_[cell], held.bytes.data(), group_of(cell).centres.origin};
}

bool CellFile::announce(uint32_t cell) const {
    const SectionLocation place = place_of(cell);
    return blob_->announce(place.offset, place.length);
}

Result<Centres> CellFile::read_centres() const {
    const size_t dim = space_.dim(), bytes = layout_.items_at();
    Centres out;
    out.origin.resize(dim);
    std::memcpy(out.origin.data(), centres_.bytes.data(), bytes);
    out.values.resize(cells_.size() * dim);
    for (size_t i = 0; i < cells_.size(); ++i) {
        Held held;
        GRAPE_TRY(hold({places_[i].at, bytes}, held));
        std::memcpy(&out.values[i * dim], held.bytes.data(), bytes);
    }
    const auto is_small = [](float value) { return std::fabs(value) < 1e18F; };
    if (!std::ranges::all_of(out.values, is_small) || !std::ranges::all_of(out.origin, is_small))
        return damaged("a centre is too large");
    for (const Group& group : groups_) {
        const CodeList& list = group.centres;
        out.groups.push_back(
            {{list.facts, {list.data, list.data + list.layout.list_bytes(list.facts.count)}},
             list.origin == list.centre()});
    }
    return out;
}

Status CellFile::verify() const {
    GRAPE_TRY(verify_file());
    std::vector<uint32_t> table;
    GRAPE_TRY(for_each_row([&table](uint32_t, uint32_t row) { table.push_back(row); }));
    std::vector<uint32_t> sorted = table;
    std::ranges::sort(sorted);
    if (std::ranges::adjacent_find(sorted) != sorted.end()) return damaged("a row has two homes");
    field::RowBitset found(rows());
    for (uint32_t cell = 0, home = 0; cell < cells_.size(); ++cell) {
        Held held;
        GRAPE_ASSIGN(const CodeList list, read(cell, held));
        for (uint32_t i = 0; i < list.facts.count; ++i) {
            const auto place = std::ranges::lower_bound(sorted, list.item(i));
            if (place == sorted.end() || *place != list.item(i) ||
                (i < list.facts.homes && !is_multi() && table[home++] != *place))
                return damaged("an entry has another row than the table");
            found.set(static_cast<uint32_t>(place - sorted.begin()));
        }
    }
    return found.count() == rows() ? Status() : damaged("a row has no entry");
}

Status CellFile::noted(Status status) const {
    if (status.code() == base::Code::corrupt) is_damaged_.store(true, std::memory_order_relaxed);
    return status;
}

Status CellFile::damaged(std::string_view reason) const {
    return noted(
        Status::make_corrupt("cells in file ", blob_->identity().file_number, ": ", reason));
}

size_t CellFile::heap_bytes() const {
    return sizeof(*this) + groups_.capacity() * sizeof(Group) +
           cells_.size() * (sizeof(ListFacts) + sizeof(CellPlace) + sizeof(uint32_t)) +
           (is_cold() ? centres_.bytes.size() : 0);
}

}  // namespace grape::index::cells
