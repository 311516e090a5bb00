#include "core/engine/snapshot/row_file.h"

#include <algorithm>
#include <bit>

#include "core/base/bytes.h"
#include "core/base/limits.h"

namespace grape::engine::snapshot {
namespace {

using base::Result;
using base::Status;

constexpr uint32_t kMagic = 0x31575247;  // "GRW1"
constexpr uint32_t kVersion = 1;
constexpr size_t kAlignment = 8;
constexpr size_t kChunkEntryBytes = 24;  // number, rows, offset u64, string bytes, zero
constexpr size_t kFixedRecordBytes = 40;

size_t align_up(size_t size) {
    return (size + kAlignment - 1) / kAlignment * kAlignment;
}

// A record: kind u8, string length u8, 2 zero bytes, string offset u32, id high u64, id low u64,
// version u64, payload version u64, then for each vector: segment u32, position u32. Kind 0 marks a
// deleted row.
size_t record_bytes(uint32_t vectors) {
    return kFixedRecordBytes + size_t{8} * vectors;
}

void append_record(std::string& records, std::string& strings, const RowLeaf& leaf, uint32_t slot,
                   uint32_t vectors) {
    const size_t start = records.size();
    if ((leaf.alive >> slot & 1) == 0) {
        records.resize(start + record_bytes(vectors), '\0');
        return;
    }
    const payload::PointId& id = leaf.ids[slot];
    uint64_t high = 0;
    uint64_t low = 0;
    const std::string_view text = id.as_string();
    if (id.kind() == payload::IdKind::number) high = id.as_number();
    if (id.kind() == payload::IdKind::uuid) {
        const payload::UuidBytes uuid = id.as_uuid();
        high = base::load_be<uint64_t>(uuid.data());
        low = base::load_be<uint64_t>(uuid.data() + 8);
    }
    records.push_back(static_cast<char>(id.kind()));
    records.push_back(static_cast<char>(text.size()));
    records.append(2, '\0');
    base::append_le(records, static_cast<uint32_t>(strings.size()));
    strings.append(text);
    base::append_le(records, high);
    base::append_le(records, low);
    base::append_le(records, leaf.versions[slot]);
    base::append_le(records, leaf.payload_versions[slot]);
    for (uint32_t vector = 0; vector < vectors; ++vector) {
        const Location location = leaf.locations[size_t{slot} * vectors + vector];
        base::append_le(records, location.segment);
        base::append_le(records, location.position);
    }
}

bool is_sound_id(const uint8_t* record, const RowFile::Chunk& chunk) {
    const auto kind = static_cast<payload::IdKind>(record[0]);
    const uint64_t text_at = base::load_le<uint32_t>(record + 4);
    if (kind > payload::IdKind::string || text_at + record[1] > chunk.string_bytes) return false;
    return kind != payload::IdKind::string ||
           payload::PointId::is_stored_text({chunk.strings + text_at, record[1]});
}

struct EncodedChunk {
    std::string records, strings;
    uint32_t rows = 0;
};

// Omits deleted rows at the end of a chunk, so that a chunk without points takes only its directory
// entry.
EncodedChunk encode_chunk(const RowTable& table, uint32_t chunk) {
    EncodedChunk out;
    const uint32_t first = chunk * kRowChunk;
    const uint32_t end = std::min(table.high(), first + kRowChunk);
    for (uint32_t row = first; row < end; row += RowLeaf::kRows) {
        const RowLeaf leaf = table.leaf(row / RowLeaf::kRows);
        if (leaf.alive == 0) continue;
        const auto slots = static_cast<uint32_t>(std::bit_width(leaf.alive));
        out.records.resize((row - first) * record_bytes(table.vectors()), '\0');
        for (uint32_t slot = 0; slot < slots; ++slot) {
            append_record(out.records, out.strings, leaf, slot, table.vectors());
        }
        out.rows = row - first + slots;
    }
    return out;
}

}  // namespace

// The directory comes first and contains the size of each chunk. Each chunk is therefore encoded
// twice, rather than keeping all encoded chunks in memory.
Status write_row_file(storage::BlobWriter& out, const RowTable& table,
                      const std::vector<uint32_t>& vector_ids,
                      const std::vector<uint32_t>& chunks) {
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
    for (const uint32_t chunk : chunks) {
        const EncodedChunk encoded = encode_chunk(table, chunk);
        base::append_le(head, chunk);
        base::append_le(head, encoded.rows);
        base::append_le(head, offset);
        base::append_le(head, static_cast<uint32_t>(encoded.strings.size()));
        base::append_le(head, uint32_t{0});
        offset += align_up(encoded.records.size() + encoded.strings.size());
    }
    GRAPE_TRY(out.append(base::as_bytes(head)));
    for (const uint32_t chunk : chunks) {
        const EncodedChunk encoded = encode_chunk(table, chunk);
        GRAPE_TRY(out.append(base::as_bytes(encoded.records)));
        GRAPE_TRY(out.append(base::as_bytes(encoded.strings)));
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

size_t RowFile::record_bytes() const {
    return snapshot::record_bytes(static_cast<uint32_t>(vector_ids_.size()));
}

Status RowFile::parse(base::Bytes content) {
    const Status malformed = Status::make_corrupt("row file ", file_number(), " is malformed");
    base::ByteReader in(base::as_text(content));
    const bool same = in.le<uint32_t>() == kMagic && in.le<uint32_t>() == kVersion;
    const auto vectors = in.le<uint32_t>();
    high_ = in.le<uint32_t>();
    live_ = in.le<uint32_t>();
    const auto count = in.le<uint32_t>();
    if (!same || vectors > base::limits::vectors_per_collection_max) return malformed;
    for (uint32_t i = 0; i < vectors; ++i) vector_ids_.push_back(in.le<uint32_t>());
    in.bytes(align_up(in.position()) - in.position());
    if (!in.ok() || live_ > high_ || count > in.remaining() / kChunkEntryBytes) return malformed;
    for (uint32_t i = 0; i < count; ++i) {
        if (!parse_chunk(in, content)) return malformed;
    }
    return {};
}

bool RowFile::parse_chunk(base::ByteReader& in, base::Bytes content) {
    Chunk chunk;
    chunk.number = in.le<uint32_t>();
    chunk.rows = in.le<uint32_t>();
    const auto offset = in.le<uint64_t>();
    chunk.string_bytes = in.le<uint32_t>();
    in.le<uint32_t>();
    const uint64_t bytes = uint64_t{chunk.rows} * record_bytes();
    if (chunk.rows > kRowChunk || chunk.number > UINT32_MAX / kRowChunk ||
        uint64_t{chunk.number} * kRowChunk + chunk.rows > high_ || offset > content.size() ||
        bytes + chunk.string_bytes > content.size() - offset) {
        return false;
    }
    chunk.records = content.data() + offset;
    chunk.strings = reinterpret_cast<const char*>(chunk.records + bytes);
    for (uint32_t row = 0; row < chunk.rows; ++row) {
        if (!is_sound_id(chunk.records + row * record_bytes(), chunk)) return false;
    }
    chunks_.push_back(chunk);
    return true;
}

std::shared_ptr<const RowFiles> RowFiles::make(std::vector<std::shared_ptr<const RowFile>> files,
                                               const std::vector<uint32_t>& vector_ids) {
    auto out = std::make_shared<RowFiles>();
    out->files_ = std::move(files);
    for (const auto& file : out->files_) {
        out->high_ = std::max(out->high_, file->high());
        const std::vector<uint32_t>& there = file->vector_ids();
        std::vector<size_t> locations_at;
        for (const uint32_t id : vector_ids) {
            const auto found = std::find(there.begin(), there.end(), id);
            const auto column = static_cast<uint32_t>(found - there.begin());
            locations_at.push_back(found == there.end() ? 0 : record_bytes(column));
        }
        const auto shared = std::make_shared<const std::vector<size_t>>(std::move(locations_at));
        for (const RowFile::Chunk& chunk : file->chunks()) {
            if (chunk.number >= out->parts_.size()) out->parts_.resize(chunk.number + 1);
            out->parts_[chunk.number] = {&chunk, file->record_bytes(), shared};
        }
    }
    return out;
}

const uint8_t* RowFiles::record_address(uint32_t row) const {
    const uint32_t number = row / kRowChunk;
    if (number >= parts_.size() || parts_[number].chunk == nullptr) return nullptr;
    const Part& part = parts_[number];
    if (row % kRowChunk >= part.chunk->rows) return nullptr;
    return part.chunk->records + (row % kRowChunk) * part.record_bytes;
}

const uint8_t* RowFiles::record(uint32_t row) const {
    const uint8_t* const found = record_address(row);
    return found == nullptr || found[0] == 0 ? nullptr : found;
}

bool RowFiles::alive(uint32_t row) const {
    return record(row) != nullptr;
}

payload::PointId RowFiles::id(uint32_t row) const {
    const uint8_t* found = record(row);
    if (found == nullptr) return {};
    const auto kind = static_cast<payload::IdKind>(found[0]);
    if (kind == payload::IdKind::number)
        return payload::PointId::number(base::load_le<uint64_t>(found + 8));
    std::string key(1, static_cast<char>(kind));
    if (kind == payload::IdKind::uuid) {
        base::append_be(key, base::load_le<uint64_t>(found + 8));
        base::append_be(key, base::load_le<uint64_t>(found + 16));
    } else {
        key.append(parts_[row / kRowChunk].chunk->strings + base::load_le<uint32_t>(found + 4),
                   found[1]);
    }
    // This cannot fail: open() verified the record.
    auto id = payload::PointId::from_key(key);
    return id.ok() ? std::move(id).value() : payload::PointId();
}

uint64_t RowFiles::version(uint32_t row) const {
    const uint8_t* found = record(row);
    return found == nullptr ? 0 : base::load_le<uint64_t>(found + 24);
}

uint64_t RowFiles::payload_version(uint32_t row) const {
    const uint8_t* found = record(row);
    return found == nullptr ? 0 : base::load_le<uint64_t>(found + 32);
}

Location RowFiles::location(uint32_t row, uint32_t vector) const {
    const uint8_t* found = record(row);
    if (found == nullptr) return {};
    const size_t at = (*parts_[row / kRowChunk].locations_at)[vector];
    if (at == 0) return {};  // the vector was created after the file
    return {base::load_le<uint32_t>(found + at), base::load_le<uint32_t>(found + at + 4)};
}

void RowFiles::fill(uint32_t leaf, RowLeaf& out) const {
    for (uint32_t slot = 0; slot < RowLeaf::kRows; ++slot) {
        const uint32_t row = leaf * RowLeaf::kRows + slot;
        if (record(row) == nullptr) continue;
        out.alive |= uint64_t{1} << slot;
        out.ids[slot] = id(row);
        out.versions[slot] = version(row);
        out.payload_versions[slot] = payload_version(row);
        const auto vectors = static_cast<uint32_t>(out.locations.size() / RowLeaf::kRows);
        for (uint32_t vector = 0; vector < vectors; ++vector) {
            out.locations[size_t{slot} * vectors + vector] = location(row, vector);
        }
    }
}

}  // namespace grape::engine::snapshot
