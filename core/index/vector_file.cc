#include "core/index/vector_file.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/vector/convert.h"

namespace grape::index {
namespace {

using base::Result;
using base::Status;

constexpr uint32_t kMagic = 0x31564447;  // "GDV1"
constexpr uint32_t kVersion = 1;
constexpr size_t kFooterBytes = 64;
constexpr size_t kAlignment = 64;

constexpr uint64_t align_up(uint64_t value, uint64_t alignment) {
    return (value + alignment - 1) / alignment * alignment;
}

// The numbers that determine the layout of a section.
struct Counts {
    uint32_t entries = 0, tombstones = 0;
    uint64_t vector_bytes = 0;
    SectionLocation index;  // relative to the section
    bool is_rounded = false;
};

VectorShape shape_in_file(VectorShape shape, const Counts& counts) {
    if (counts.is_rounded) shape.datatype = vector::kRoundedType;
    return shape;
}

// Rounding keeps the length of a vector, so it needs no distance.
base::Bytes round_all(base::Bytes floats, uint32_t dim, std::vector<uint8_t>& out) {
    const std::vector<float> values = vector::decode_rows(floats, vector::Datatype::f32, dim);
    const size_t bytes = vector::row_bytes(vector::kRoundedType, dim), count = values.size() / dim;
    out.resize(count * bytes);
    for (size_t i = 0; i < count; ++i) {
        vector::encode({&values[i * dim], dim}, vector::kRoundedType, vector::Distance::euclid,
                       &out[i * bytes]);
    }
    return out;
}

// Offsets of the parts of a section, in bytes from its start.
struct Layout {
    uint64_t versions, tombstone_rows, tombstone_versions, vectors, ends, end;
    Layout(const VectorShape& shape, const Counts& counts) {
        const uint64_t entries = counts.entries, tombstones = counts.tombstones;
        versions = align_up(4 * entries, kAlignment);
        tombstone_rows = versions + 8 * entries;
        tombstone_versions = align_up(tombstone_rows + 4 * tombstones, 8);
        vectors = align_up(tombstone_versions + 8 * tombstones, kAlignment);
        ends = align_up(vectors + counts.vector_bytes, 8);
        end = ends + (shape.row_bytes() == kAnySize ? 8 * entries : 0);
    }
};

std::string encode_footer(const VectorShape& shape, const Counts& counts) {
    std::string out;
    base::append_le(out, kMagic);
    base::append_le(out, kVersion);
    base::append_le(out, shape.id);
    base::append_le(out, static_cast<uint32_t>(shape.kind));
    base::append_le(out, static_cast<uint32_t>(shape.datatype));
    base::append_le(out, shape.dim);
    base::append_le(out, counts.entries);
    base::append_le(out, counts.tombstones);
    base::append_le(out, counts.vector_bytes);
    base::append_le(out, counts.index.offset);
    base::append_le(out, counts.index.length);
    base::append_le(out, uint32_t{counts.is_rounded});
    out.resize(kFooterBytes, '\0');
    return out;
}

// Whether the parts fill the section up to its footer at `footer`.
bool fills(const Layout& layout, const SectionLocation& index, uint64_t footer) {
    if (index.length == 0) return layout.end == footer;
    return index.offset >= layout.end && index.offset <= footer &&
           index.length == footer - index.offset;
}

// Returns nothing if the footer does not belong to a section of this shape and length.
std::optional<Counts> decode_footer(const VectorShape& shape, uint64_t length, base::Bytes footer) {
    base::ByteReader in(base::as_text(footer));
    const bool same = in.le<uint32_t>() == kMagic && in.le<uint32_t>() == kVersion &&
                      in.le<uint32_t>() == shape.id &&
                      in.le<uint32_t>() == static_cast<uint32_t>(shape.kind) &&
                      in.le<uint32_t>() == static_cast<uint32_t>(shape.datatype) &&
                      in.le<uint32_t>() == shape.dim;
    Counts counts;
    counts.entries = in.le<uint32_t>();
    counts.tombstones = in.le<uint32_t>();
    counts.vector_bytes = in.le<uint64_t>();
    counts.index = {in.le<uint64_t>(), in.le<uint64_t>()};
    const auto rounding = in.le<uint32_t>();
    if (rounding > uint32_t{shape.can_round()}) return std::nullopt;
    counts.is_rounded = rounding != 0;
    // The comparison with the length also prevents an overflow in Layout.
    if (!same || counts.vector_bytes > length ||
        !fills(Layout(shape, counts), counts.index, length - kFooterBytes)) {
        return std::nullopt;
    }
    const uint32_t row_bytes = shape_in_file(shape, counts).row_bytes();
    if (row_bytes != kAnySize && counts.vector_bytes != uint64_t{counts.entries} * row_bytes) {
        return std::nullopt;
    }
    return counts;
}

Status append_entries(storage::BlobWriter& out, std::span<const VectorEntry> entries,
                      size_t alignment) {
    GRAPE_TRY(append_column(out, entries, &VectorEntry::row));
    GRAPE_TRY(out.align(alignment));
    return append_column(out, entries, &VectorEntry::version);
}

template <typename Number, typename Put>
Status read_numbers(const storage::Blob& blob, uint64_t offset, size_t count, const Put& put) {
    if (count == 0) return {};
    GRAPE_ASSIGN(const storage::BlobView view, blob.read(offset, count * sizeof(Number)));
    for (size_t i = 0; i < count; ++i) {
        put(i, base::load_le<Number>(view.bytes().data() + i * sizeof(Number)));
    }
    return {};
}

}  // namespace

Status read_column(const storage::Blob& blob, uint64_t at, std::span<uint32_t> out) {
    return read_numbers<uint32_t>(blob, at, out.size(),
                                  [&](size_t i, uint32_t number) { out[i] = number; });
}

Status read_entries(const storage::Blob& blob, uint64_t rows_at, uint64_t versions_at,
                    std::span<VectorEntry> out) {
    GRAPE_TRY(read_numbers<uint32_t>(blob, rows_at, out.size(),
                                     [&](size_t i, uint32_t row) { out[i].row = row; }));
    return read_numbers<uint64_t>(blob, versions_at, out.size(),
                                  [&](size_t i, uint64_t version) { out[i].version = version; });
}

Result<SectionLocation> write_section(storage::BlobWriter& out, const VectorShape& shape,
                                      std::span<const VectorEntry> entries,
                                      std::span<const VectorEntry> tombstones,
                                      const NextVector& next, const SectionOptions& options) {
    GRAPE_DCHECK(!options.rounds || shape.can_round());
    GRAPE_TRY(out.align(kAlignment));
    SectionLocation location;
    location.offset = out.written();
    GRAPE_TRY(append_entries(out, entries, kAlignment));
    GRAPE_TRY(append_entries(out, tombstones, 8));
    GRAPE_TRY(out.align(kAlignment));
    Counts counts{.entries = static_cast<uint32_t>(entries.size()),
                  .tombstones = static_cast<uint32_t>(tombstones.size()),
                  .index = {},
                  .is_rounded = options.rounds};
    std::vector<uint8_t> rounded;
    std::string ends;
    for (uint32_t position = 0; position < entries.size(); ++position) {
        GRAPE_ASSIGN(base::Bytes vector, next(position));
        if (GRAPE_NEVER(!shape.fits(vector.size()))) {
            return Status::make_internal("a vector has the wrong size for its section");
        }
        if (options.rounds) vector = round_all(vector, shape.dim, rounded);
        GRAPE_TRY(out.append(vector));
        counts.vector_bytes += vector.size();
        if (shape.row_bytes() == kAnySize) base::append_le(ends, counts.vector_bytes);
    }
    GRAPE_TRY(out.align(8));
    GRAPE_TRY(out.append(base::as_bytes(ends)));
    if (options.write_index && !entries.empty()) {
        GRAPE_ASSIGN(const SectionLocation index, options.write_index(out));
        counts.index = {index.offset - location.offset, index.length};
    }
    GRAPE_TRY(out.append(base::as_bytes(encode_footer(shape, counts))));
    location.length = out.written() - location.offset;
    return location;
}

std::optional<VectorShape> read_shape(const storage::Blob& blob, SectionLocation location) {
    const auto footer = blob.read(location.offset + location.length - kFooterBytes, kFooterBytes);
    if (!footer.ok()) return std::nullopt;
    base::ByteReader in(base::as_text(footer->bytes()));
    if (in.le<uint32_t>() != kMagic || in.le<uint32_t>() != kVersion) return std::nullopt;
    const auto id = in.le<uint32_t>(), kind = in.le<uint32_t>(), datatype = in.le<uint32_t>();
    if (kind > 2 || datatype < 1 || datatype > 7) return std::nullopt;
    return VectorShape{id, static_cast<vector::VectorKind>(kind),
                       static_cast<vector::Datatype>(datatype), in.le<uint32_t>()};
}

Result<std::shared_ptr<VectorFile>> VectorFile::open(std::shared_ptr<storage::Blob> blob,
                                                     SectionLocation location,
                                                     const VectorShape& shape, uint32_t id) {
    const Status malformed =
        Status::make_corrupt("vector file ", blob->identity().file_number,
                             ": the section of vector ", shape.id, " is malformed");
    const uint64_t content = blob->content_bytes();
    if (location.length < kFooterBytes || location.length > content ||
        location.offset > content - location.length || location.offset % kAlignment != 0) {
        return malformed;
    }
    GRAPE_ASSIGN(const storage::BlobView footer,
                 blob->read(location.offset + location.length - kFooterBytes, kFooterBytes));
    const std::optional<Counts> counts = decode_footer(shape, location.length, footer.bytes());
    if (!counts) return malformed;
    const Layout layout(shape, *counts);
    std::shared_ptr<VectorFile> file(new VectorFile);
    file->blob_ = std::move(blob);
    file->location_ = location;
    file->shape_ = shape;
    file->packed_ = shape_in_file(shape, *counts);
    file->id_ = id;
    file->count_ = counts->entries;
    file->tombstone_count_ = counts->tombstones;
    file->vector_bytes_ = counts->vector_bytes;
    file->index_ = {location.offset + counts->index.offset, counts->index.length};
    file->rows_at_ = location.offset;
    file->versions_at_ = location.offset + layout.versions;
    file->tombstone_rows_at_ = location.offset + layout.tombstone_rows;
    file->tombstone_versions_at_ = location.offset + layout.tombstone_versions;
    file->vectors_at_ = location.offset + layout.vectors;
    file->ends_at_ = location.offset + layout.ends;
    return file;
}

// Reads where the vectors from `block.first` on are. Stops before the block gets larger than
// kBlockBytes, unless it has only one vector.
Status VectorFile::read_ends(VectorBlock& block, uint32_t count_max, uint64_t& start) const {
    const uint32_t before = block.first == 0 ? 0 : 1;
    const size_t count = std::min(count_max, count_ - block.first);
    GRAPE_ASSIGN(const storage::BlobView view,
                 blob_->read(ends_at_ + 8 * uint64_t{block.first - before}, 8 * (count + before)));
    const auto end_of = [&](size_t i) {
        return base::load_le<uint64_t>(view.bytes().data() + 8 * i);
    };
    start = before == 0 ? 0 : end_of(0);
    const uint64_t unit = shape_.kind == vector::VectorKind::sparse ? 4 : packed_.dense_bytes();
    if (start % unit != 0) {
        return Status::make_corrupt("vector file ", blob_->identity().file_number,
                                    ": the location of a vector is not aligned");
    }
    uint64_t last = start;
    block.ends.reserve(count);
    for (size_t i = before; i < count + before; ++i) {
        const uint64_t end = end_of(i);
        if (end < last || end > vector_bytes_ || !packed_.fits(end - last)) {
            return Status::make_corrupt("vector file ", blob_->identity().file_number,
                                        ": the location of a vector is malformed");
        }
        if (!block.ends.empty() && end - start > kBlockBytes) break;
        block.ends.push_back(end - start);
        last = end;
    }
    block.count = static_cast<uint32_t>(block.ends.size());
    return {};
}

Result<VectorBlock> VectorFile::block(uint32_t first, uint32_t count_max) const {
    VectorBlock out;
    out.first = first;
    out.row_bytes = packed_.row_bytes();
    uint64_t start = uint64_t{first} * out.row_bytes;
    if (out.row_bytes == kAnySize) {
        GRAPE_TRY(read_ends(out, count_max, start));
    } else {
        out.count = std::min(count_max, count_ - first);
        if (is_rounded()) out.count = std::min(out.count, block_positions(row_bytes()));
    }
    const uint64_t size = out.ends.empty() ? uint64_t{out.count} * out.row_bytes : out.ends.back();
    GRAPE_ASSIGN(out.owned, blob_->read(vectors_at_ + start, size));
    if (is_rounded()) unpack(out);
    out.vectors = out.owned.bytes().data();
    return out;
}

void VectorFile::unpack(VectorBlock& block) const {
    const base::Bytes packed = block.owned.bytes();
    const size_t dim = shape_.dim, bytes = packed_.dense_bytes(), count = packed.size() / bytes;
    const auto floats = std::make_shared_for_overwrite<float[]>(count * dim);
    for (size_t i = 0; i < count; ++i)
        vector::decode(&packed[i * bytes], packed_.datatype, {floats.get() + i * dim, dim});
    for (uint64_t& end : block.ends) end = end / bytes * shape_.dense_bytes();
    block.row_bytes = row_bytes();
    block.owned = storage::BlobView(
        {reinterpret_cast<const uint8_t*>(floats.get()), count * shape_.dense_bytes()}, floats);
}

const uint8_t* VectorFile::peek(uint32_t position) const {
    const uint64_t bytes = shape_.dense_bytes();
    GRAPE_DCHECK(bytes == row_bytes() && position < count_);
    return is_rounded() ? nullptr : blob_->peek(vectors_at_ + position * bytes, bytes);
}

bool VectorFile::announce(uint32_t position) const {
    if (const uint64_t bytes = packed_.row_bytes(); bytes != kAnySize)
        return blob_->announce(vectors_at_ + position * bytes, bytes);
    VectorBlock block;
    block.first = position;
    uint64_t start = 0;
    // block() reports an error.
    return blob_->waits_for_disk() && read_ends(block, 1, start).ok() &&
           blob_->announce(vectors_at_ + start, block.ends.front());
}

Status VectorFile::rows(uint32_t first, std::span<uint32_t> rows) const {
    return read_column(*blob_, rows_at_ + 4 * uint64_t{first}, rows);
}

Status VectorFile::entries(uint32_t first, std::span<VectorEntry> entries) const {
    return read_entries(*blob_, rows_at_ + 4 * uint64_t{first}, versions_at_ + 8 * uint64_t{first},
                        entries);
}

uint64_t VectorFile::stored_bytes(uint32_t) const {
    return is_rounded() ? vector_bytes_ / packed_.dense_bytes() * shape_.dense_bytes()
                        : vector_bytes_;
}

size_t VectorFile::heap_bytes(uint32_t) const {
    return sizeof(*this);
}

Result<std::vector<VectorEntry>> VectorFile::tombstones() const {
    std::vector<VectorEntry> out(tombstone_count_);
    GRAPE_TRY(read_entries(*blob_, tombstone_rows_at_, tombstone_versions_at_, out));
    return out;
}

}  // namespace grape::index
