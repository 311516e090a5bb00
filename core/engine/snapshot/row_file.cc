#include "core/engine/snapshot/row_file.h"

#include <algorithm>
#include <array>
#include <bit>
#include <utility>

#include "core/base/bytes.h"
#include "core/base/limits.h"

namespace grape::engine::snapshot {
namespace {

using base::Result;
using base::Status;
using payload::IdKind;

constexpr uint32_t kMagic = 0x31575247;  // "GRW1"
constexpr uint32_t kFixedVersion = 1, kVersion = 2;
constexpr size_t kAlignment = 8;
constexpr size_t kChunkEntryBytes = 24;  // number, rows, offset u64, string bytes, zero
constexpr uint8_t kCounts = 0x80;        // added to the width of a column

// The columns. A segment and a position for each vector follow. Kind 0 marks a deleted row.
enum : uint32_t {
    kIdKind,
    kTextSize,
    kTextAt,
    kIdHigh,
    kIdLow,
    kRowVersion,
    kPayloadVersion,
    kLocations,
    kSpelling = kTextAt  // a UUID has no text
};
// The kind of a UUID with a spelling. The other kinds are those of IdKind.
constexpr uint64_t kSpeltUuid = 4;

size_t align_up(size_t size) {
    return (size + kAlignment - 1) / kAlignment * kAlignment;
}

uint32_t column_count(size_t vectors) {
    return static_cast<uint32_t>(kLocations + 2 * vectors);
}

// The numbers of one column in a chunk. Rows without a number get the field 0, so their value
// is arbitrary.
class ColumnValues {
  public:
    void clear() { size_ = 0; }
    void add(uint32_t place, uint64_t value) {
        places_[size_] = static_cast<uint16_t>(place);
        values_[size_++] = value;
    }
    // The narrower one of the two ways to store them. `may_fall`: later numbers can be lower, so
    // the base is 0 if that takes no more room.
    RowFile::Column fit(bool may_fall) const {
        if (size_ == 0) return {};
        const RowFile::Column plain = fit_with<0>(may_fall);
        const RowFile::Column counted = plain.width == 0 ? plain : fit_with<1>(false);
        return counted.width < plain.width ? counted : plain;
    }
    void write(RowFile::Column column, size_t record_bytes, char* records) const {
        for (size_t byte = 0, size = size_; byte < column.width; ++byte) {
            char* const first = records + column.end - column.width + byte;
            for (size_t i = 0; i < size; ++i) {
                const uint64_t place = places_[i];
                first[place * record_bytes] = static_cast<char>(
                    (values_[i] - column.base - place * column.counts) >> 8 * byte);
            }
        }
    }

  private:
    template <uint8_t counts>
    RowFile::Column fit_with(bool may_fall) const {
        uint64_t least = UINT64_MAX, most = 0;
        for (size_t i = 0; i < size_; ++i) {
            const uint64_t shifted = values_[i] + uint64_t{kRowChunk - places_[i]} * counts;
            least = std::min(least, shifted);
            most = std::max(most, shifted);
        }
        const auto width = static_cast<uint8_t>((std::bit_width(most - least) + 7) / 8);
        if (may_fall && std::cmp_less_equal(std::bit_width(most), 8 * width)) least = 0;
        return {least - uint64_t{kRowChunk} * counts, 0, width, counts};
    }

    std::array<uint64_t, kRowChunk> values_;
    std::array<uint16_t, kRowChunk> places_;
    uint32_t size_ = 0;
};

void add_row(const RowLeaf& leaf, uint32_t slot, uint32_t place, std::span<ColumnValues> columns,
             std::string& strings) {
    const payload::PointId& id = leaf.ids[slot];
    columns[kIdKind].add(place, id.spelling() != 0 ? kSpeltUuid : static_cast<uint64_t>(id.kind()));
    if (id.kind() == IdKind::number) {
        columns[kIdHigh].add(place, id.as_number());
    } else if (id.kind() == IdKind::uuid) {
        const payload::UuidBytes uuid = id.as_uuid();
        columns[kIdHigh].add(place, base::load_be<uint64_t>(uuid.data()));
        columns[kIdLow].add(place, base::load_be<uint64_t>(uuid.data() + 8));
        if (id.spelling() != 0) columns[kSpelling].add(place, id.spelling());
    } else {
        columns[kTextSize].add(place, id.as_string().size());
        columns[kTextAt].add(place, strings.size());
        strings.append(id.as_string());
    }
    columns[kRowVersion].add(place, leaf.versions[slot]);
    columns[kPayloadVersion].add(place, leaf.payload_versions[slot]);
    const size_t vectors = leaf.locations.size() / RowLeaf::kRows;
    for (size_t vector = 0; vector < vectors; ++vector) {
        const Location location = leaf.locations[slot * vectors + vector];
        columns[column_count(vector)].add(place, location.segment);
        if (!location.none()) columns[column_count(vector) + 1].add(place, location.position);
    }
}

// Encodes one chunk after the other.
class ChunkEncoder {
  public:
    ChunkEncoder(const RowTable& table, const RowFiles* old)
        : table_(table),
          old_(old),
          count_(column_count(table.vectors())),
          values_(std::make_unique_for_overwrite<ColumnValues[]>(count_)) {}

    // Omits deleted rows at the end of a chunk, so that a chunk without points takes only its
    // directory entry.
    void gather(uint32_t chunk);
    uint32_t rows() const { return rows_; }
    const std::string& strings() const { return strings_; }
    // The descriptions of the columns, and the records.
    size_t number_bytes() const {
        return rows_ == 0 ? 0 : count_ * (sizeof(uint64_t) + 1) + size_t{rows_} * record_bytes();
    }
    std::string numbers() const;

  private:
    size_t record_bytes() const { return columns_.back().end; }
    bool copy(uint32_t chunk);
    bool change_copy(uint32_t leaf, const RowLeaf& now);

    const RowTable& table_;
    const RowFiles* const old_;
    const size_t count_;
    const std::unique_ptr<ColumnValues[]> values_;
    std::vector<RowFile::Column> columns_;
    std::string strings_;
    std::optional<std::string> copied_;  // the records, instead of `values_`
    uint32_t rows_ = 0;
};

// Scattered updates change a few rows in each chunk of a large table. Returns false if a point has
// come or gone, or a new number does not fit into its column. After many changes, a new encoding
// takes no longer, and may be narrower.
bool ChunkEncoder::copy(uint32_t chunk) {
    const RowFile::Chunk* const old = old_ != nullptr ? old_->copyable_chunk(chunk) : nullptr;
    if (old == nullptr) return false;
    GRAPE_DCHECK(old->columns.size() == count_);
    rows_ = old->rows;
    columns_ = old->columns;
    strings_.assign(old->strings, old->string_bytes);
    copied_.emplace(reinterpret_cast<const char*>(old->records), size_t{rows_} * record_bytes());
    constexpr uint32_t kLeaves = kRowChunk / RowLeaf::kRows;
    for (uint32_t leaf = chunk * kLeaves, changed = 0; leaf < (chunk + 1) * kLeaves; ++leaf) {
        const RowLeaf* const now = table_.overlay().find(leaf);
        if (now != nullptr && (++changed > kLeaves / 2 || !change_copy(leaf, *now))) return false;
    }
    return true;
}

bool ChunkEncoder::change_copy(uint32_t leaf, const RowLeaf& now) {
    RowLeaf before(0);
    old_->fill(leaf, before);
    bool fits = before.alive == now.alive;
    for (uint64_t left = now.alive; left != 0 && fits; left &= left - 1) {
        const auto slot = static_cast<uint32_t>(std::countr_zero(left));
        const uint32_t place = leaf * RowLeaf::kRows % kRowChunk + slot;
        GRAPE_DCHECK(place < rows_);
        const auto put = [&](uint32_t number, uint64_t value) {
            const RowFile::Column column = columns_[number];
            uint64_t field = value - column.base - uint64_t{place} * column.counts;
            for (size_t at = column.end - column.width; at < column.end; ++at, field >>= 8)
                (*copied_)[place * record_bytes() + at] = static_cast<char>(field);
            fits = fits && field == 0;
        };
        fits = before.ids[slot] == now.ids[slot] &&
               before.ids[slot].spelling() == now.ids[slot].spelling();
        put(kRowVersion, now.versions[slot]);
        put(kPayloadVersion, now.payload_versions[slot]);
        for (size_t vector = 0; vector < table_.vectors(); ++vector) {
            const Location location = now.locations[slot * size_t{table_.vectors()} + vector];
            put(column_count(vector), location.segment);
            if (!location.none()) put(column_count(vector) + 1, location.position);
        }
    }
    return fits;
}

void ChunkEncoder::gather(uint32_t chunk) {
    if (copy(chunk)) return;
    copied_.reset();
    const std::span values(values_.get(), count_);
    for (ColumnValues& each : values) each.clear();
    strings_.clear();
    rows_ = 0;
    const uint32_t first = chunk * kRowChunk;
    const uint32_t count = std::min(table_.high() - std::min(table_.high(), first), kRowChunk);
    for (uint32_t start = 0; start < count; start += RowLeaf::kRows) {
        const RowLeaf leaf = table_.leaf((first + start) / RowLeaf::kRows);
        for (uint64_t left = leaf.alive; left != 0; left &= left - 1) {
            const auto slot = static_cast<uint32_t>(std::countr_zero(left));
            for (; rows_ < start + slot; ++rows_) values[kIdKind].add(rows_, 0);
            add_row(leaf, slot, rows_++, values, strings_);
        }
    }
    columns_.clear();
    uint16_t end = 0;
    for (const ColumnValues& each : values) {
        const bool is_position =
            columns_.size() > kLocations && columns_.size() % 2 != kLocations % 2;
        RowFile::Column& column = columns_.emplace_back(each.fit(is_position));
        column.end = end = static_cast<uint16_t>(end + column.width);
    }
}

std::string ChunkEncoder::numbers() const {
    std::string out;
    if (rows_ == 0) return out;
    for (const RowFile::Column& column : columns_) {
        base::append_le(out, column.base);
        out.push_back(static_cast<char>(column.width + kCounts * column.counts));
    }
    if (copied_) return out + *copied_;
    const size_t records_at = out.size();
    out.resize(number_bytes());
    for (size_t i = 0; i < count_; ++i)
        values_[i].write(columns_[i], record_bytes(), out.data() + records_at);
    return out;
}

// In version 1, all fields have their full width, and two bytes follow the size of the text.
void read_columns(base::ByteReader& in, uint32_t version, RowFile::Chunk& chunk) {
    constexpr std::array<uint8_t, kLocations + 1> kFixedWidths = {1, 1, 4, 8, 8, 8, 8, 4};
    for (size_t i = 0; i < chunk.columns.size(); ++i) {
        RowFile::Column& column = chunk.columns[i];
        if (version == kFixedVersion) {
            column.width = kFixedWidths[std::min<size_t>(i, kLocations)];
            if (i == kTextAt) chunk.record_bytes += 2;
        } else {
            column.base = in.le<uint64_t>();
            const auto form = in.le<uint8_t>();
            column.width = form % kCounts;
            column.counts = form / kCounts;
            if (column.width > sizeof(uint64_t)) in.fail();
        }
        chunk.record_bytes += column.width;
        column.end = static_cast<uint16_t>(chunk.record_bytes);
    }
}

bool has_sound_ids(const RowFile::Chunk& chunk) {
    constexpr auto kString = static_cast<uint64_t>(IdKind::string);
    const RowFile::Column& kinds = chunk.columns[kIdKind];
    if (kinds.width == 0 && kinds.counts == 0 && kinds.base < kString) return true;
    for (uint32_t place = 0; place < chunk.rows; ++place) {
        const uint8_t* const record = chunk.records + size_t{place} * chunk.record_bytes;
        const uint64_t kind = kinds.at(record, place);
        if (kind < kString || kind == kSpeltUuid) continue;
        const uint64_t at = chunk.columns[kTextAt].at(record, place);
        const uint64_t size = chunk.columns[kTextSize].at(record, place);
        if (kind != kString || at > chunk.string_bytes || size > chunk.string_bytes - at ||
            !payload::PointId::is_stored_text({chunk.strings + at, static_cast<size_t>(size)})) {
            return false;
        }
    }
    return true;
}

}  // namespace

// The directory comes first and contains the size of each chunk. Each chunk is therefore gathered
// twice, rather than keeping all encoded chunks in memory.
Status write_row_file(storage::BlobWriter& out, const RowTable& table,
                      const std::vector<uint32_t>& vector_ids, const std::vector<uint32_t>& chunks,
                      const RowFiles* old) {
    GRAPE_DCHECK(old == nullptr || old == table.base().get());
    std::string head;
    base::append_le(head, kMagic);
    base::append_le(head, kVersion);
    base::append_le(head, table.vectors());
    base::append_le(head, table.high());
    base::append_le(head, table.live());
    base::append_le(head, static_cast<uint32_t>(chunks.size()));
    for (const uint32_t id : vector_ids) base::append_le(head, id);
    head.resize(align_up(head.size()), '\0');
    uint64_t offset = head.size() + kChunkEntryBytes * chunks.size();
    ChunkEncoder encoder(table, old);
    for (const uint32_t chunk : chunks) {
        encoder.gather(chunk);
        base::append_le(head, chunk);
        base::append_le(head, encoder.rows());
        base::append_le(head, offset);
        base::append_le(head, static_cast<uint32_t>(encoder.strings().size()));
        base::append_le(head, uint32_t{0});
        offset += align_up(encoder.number_bytes() + encoder.strings().size());
    }
    GRAPE_TRY(out.append(base::as_bytes(head)));
    for (const uint32_t chunk : chunks) {
        encoder.gather(chunk);
        GRAPE_TRY(out.append(base::as_bytes(encoder.numbers())));
        GRAPE_TRY(out.append(base::as_bytes(encoder.strings())));
        GRAPE_TRY(out.align(kAlignment));
    }
    return {};
}

Result<std::shared_ptr<const RowFile>> RowFile::open(std::shared_ptr<storage::Blob> blob) {
    auto file = std::make_shared<RowFile>();
    file->blob_ = std::move(blob);
    GRAPE_ASSIGN(file->content_, file->blob_->read(0, file->blob_->content_bytes()));
    const Status parsed = file->parse(file->content_.bytes());
    if (!parsed.ok()) return parsed;
    return std::shared_ptr<const RowFile>(std::move(file));
}

Status RowFile::parse(base::Bytes content) {
    const Status malformed = Status::make_corrupt("row file ", file_number(), " is malformed");
    base::ByteReader in(base::as_text(content));
    const auto magic = in.le<uint32_t>();
    version_ = in.le<uint32_t>();
    const auto vectors = in.le<uint32_t>();
    high_ = in.le<uint32_t>();
    live_ = in.le<uint32_t>();
    const auto count = in.le<uint32_t>();
    if (magic != kMagic || (version_ != kVersion && version_ != kFixedVersion) ||
        vectors > base::limits::vectors_per_collection_max) {
        return malformed;
    }
    for (uint32_t i = 0; i < vectors; ++i) vector_ids_.push_back(in.le<uint32_t>());
    in.bytes(align_up(in.position()) - in.position());
    if (!in.ok() || live_ > high_ || count > in.remaining() / kChunkEntryBytes) return malformed;
    for (uint32_t i = 0; i < count; ++i) {
        if (!parse_chunk(in, content)) return malformed;
    }
    return {};
}

bool RowFile::parse_chunk(base::ByteReader& in, base::Bytes content) {
    Chunk& chunk = chunks_.emplace_back();
    chunk.number = in.le<uint32_t>();
    chunk.rows = in.le<uint32_t>();
    const auto offset = in.le<uint64_t>();
    chunk.string_bytes = in.le<uint32_t>();
    in.le<uint32_t>();
    if (chunk.rows > kRowChunk || chunk.number > UINT32_MAX / kRowChunk ||
        uint64_t{chunk.number} * kRowChunk + chunk.rows > high_ || offset < in.position() ||
        offset > content.size()) {
        return false;
    }
    if (chunk.rows == 0) return true;
    base::ByteReader body(base::as_text(content.subspan(static_cast<size_t>(offset))));
    chunk.columns.resize(column_count(vector_ids_.size()));
    read_columns(body, version_, chunk);
    const uint64_t bytes = uint64_t{chunk.rows} * chunk.record_bytes;
    if (!body.ok() || bytes + chunk.string_bytes > body.remaining()) return false;
    chunk.records = content.data() + offset + body.position();
    chunk.strings = reinterpret_cast<const char*>(chunk.records + bytes);
    return has_sound_ids(chunk);
}

std::shared_ptr<const RowFiles> RowFiles::make(std::vector<std::shared_ptr<const RowFile>> files,
                                               const std::vector<uint32_t>& vector_ids) {
    auto out = std::make_shared<RowFiles>();
    out->files_ = std::move(files);
    out->segment_columns_.reserve(out->files_.size());
    for (const auto& file : out->files_) {
        out->high_ = std::max(out->high_, file->high());
        const std::vector<uint32_t>& there = file->vector_ids();
        std::vector<uint32_t>& segments = out->segment_columns_.emplace_back();
        for (const uint32_t id : vector_ids) {
            const auto before = static_cast<size_t>(std::ranges::find(there, id) - there.begin());
            segments.push_back(before == there.size() ? 0 : column_count(before));
        }
        const bool is_copyable = file->format_version() == kVersion && there == vector_ids;
        for (const RowFile::Chunk& chunk : file->chunks()) {
            if (chunk.number >= out->parts_.size()) out->parts_.resize(chunk.number + 1);
            out->copyable_.resize(out->parts_.size());
            out->copyable_[chunk.number] = is_copyable && chunk.rows != 0 ? &chunk : nullptr;
            out->parts_[chunk.number] = {chunk.rows,           chunk.record_bytes, chunk.records,
                                         chunk.columns.data(), segments.data(),    chunk.strings};
        }
    }
    return out;
}

bool RowFiles::has_ids_beyond(const RowTable& table) const {
    GRAPE_DCHECK(table.base().get() == this);
    for (const auto& file : files_) {
        const std::shared_ptr<const RowFiles> alone = make({file}, {});
        for (const RowFile::Chunk& chunk : file->chunks()) {
            const bool is_valid = parts_[chunk.number].records == chunk.records;
            const uint32_t first = chunk.number * kRowChunk, end = first + chunk.rows;
            for (uint32_t start = first; start < end; start += RowLeaf::kRows) {
                if (is_valid && table.overlay().find(start / RowLeaf::kRows) == nullptr) continue;
                for (uint32_t row = start; row < std::min(start + RowLeaf::kRows, end); ++row) {
                    if (alone->alive(row) && !(table.alive(row) && table.id(row) == alone->id(row)))
                        return true;
                }
            }
        }
    }
    return false;
}

struct RowFiles::Record {
    const Part* part = nullptr;  // null if the row is deleted or in no file
    const uint8_t* bytes = nullptr;
    uint32_t place = 0;

    [[gnu::always_inline]] uint64_t operator[](uint32_t column) const {
        return part == nullptr ? 0 : part->columns[column].at(bytes, place);
    }
    [[gnu::always_inline]] payload::PointId id() const;
    [[gnu::always_inline]] Location location(uint32_t vector) const {
        const uint32_t column = part == nullptr ? 0 : part->segment_columns[vector];
        const auto segment = column == 0 ? 0 : static_cast<uint32_t>((*this)[column]);
        return segment == 0 ? Location()
                            : Location{segment, static_cast<uint32_t>((*this)[column + 1])};
    }
};

[[gnu::always_inline]] inline RowFiles::Record RowFiles::record(uint32_t row) const {
    const uint32_t number = row / kRowChunk, place = row % kRowChunk;
    if (number >= parts_.size() || place >= parts_[number].rows) return {};
    const Part& part = parts_[number];
    const Record found{&part, part.records + size_t{place} * part.record_bytes, place};
    return found[kIdKind] == 0 ? Record() : found;
}

bool RowFiles::alive(uint32_t row) const {
    return record(row).part != nullptr;
}

inline payload::PointId RowFiles::Record::id() const {
    const Record& found = *this;
    if (found.part == nullptr) return {};
    const auto kind = static_cast<IdKind>(found[kIdKind]);
    if (kind == IdKind::number) return payload::PointId::number(found[kIdHigh]);
    if (kind != IdKind::string) {
        return payload::PointId::uuid_of_halves(found[kIdHigh], found[kIdLow],
                                                kind == IdKind::uuid ? 0 : found[kSpelling]);
    }
    std::string key(1, static_cast<char>(kind));
    key.append(found.part->strings + found[kTextAt], static_cast<size_t>(found[kTextSize]));
    // This cannot fail: open() verified the record.
    auto id = payload::PointId::from_key(key);
    return id.ok() ? std::move(id).value() : payload::PointId();
}

payload::PointId RowFiles::id(uint32_t row) const {
    return record(row).id();
}

uint64_t RowFiles::version(uint32_t row) const {
    return record(row)[kRowVersion];
}

uint64_t RowFiles::payload_version(uint32_t row) const {
    return record(row)[kPayloadVersion];
}

Location RowFiles::location(uint32_t row, uint32_t vector) const {
    return record(row).location(vector);
}

uint32_t RowFiles::run_length(uint32_t row, uint32_t vector) const {
    const Part& part = parts_[row / kRowChunk];
    const auto is_plain = [&part](uint32_t column, uint8_t counts) {
        return part.columns[column].width == 0 && part.columns[column].counts == counts;
    };
    const uint32_t segment = part.segment_columns[vector];
    const bool is_run = is_plain(kIdKind, 0) && is_plain(segment, 0) && is_plain(segment + 1, 1);
    return is_run ? part.rows - row % kRowChunk : 1;
}

void RowFiles::fill(uint32_t leaf, RowLeaf& out) const {
    const auto vectors = static_cast<uint32_t>(out.locations.size() / RowLeaf::kRows);
    for (uint32_t slot = 0; slot < RowLeaf::kRows; ++slot) {
        const Record found = record(leaf * RowLeaf::kRows + slot);
        if (found.part == nullptr) continue;
        out.alive |= uint64_t{1} << slot;
        out.ids[slot] = found.id();
        out.versions[slot] = found[kRowVersion];
        out.payload_versions[slot] = found[kPayloadVersion];
        for (uint32_t vector = 0; vector < vectors; ++vector)
            out.locations[size_t{slot} * vectors + vector] = found.location(vector);
    }
}

}  // namespace grape::engine::snapshot
