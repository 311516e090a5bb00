#include "storage/env/table_blocks.h"

#include <snappy.h>

#include <algorithm>
#include <array>
#include <bit>

namespace grape::storage::env {
namespace {

using base::ByteReader;
using base::Result;
using base::Status;

constexpr size_t kTableFooterBytes = 48;
constexpr char kUncompressed = 0, kSnappy = 1;
constexpr size_t kSnappyRatioMax = 32;  // the format allows 64 bytes for 3

constexpr std::array<uint32_t, 256> kCrcTable = [] {
    std::array<uint32_t, 256> table = {};
    for (uint32_t byte = 0; byte < table.size(); ++byte) {
        uint32_t crc = byte;
        for (int bit = 0; bit < 8; ++bit) crc = crc >> 1 ^ ((crc & 1) != 0 ? 0x82f63b78u : 0);
        table[byte] = crc;
    }
    return table;
}();

// The CRC-32C of a block and its compression byte, in the form in which LevelDB stores it.
class BlockChecksum {
  public:
    void add(uint8_t byte) { crc_ = kCrcTable[(crc_ ^ byte) & 0xff] ^ crc_ >> 8; }
    uint32_t value() const { return std::rotr(~crc_, 15) + 0xa282ead8u; }

  private:
    uint32_t crc_ = UINT32_MAX;
};

Status malformed_block(const PageReader& table) {
    return Status::make_corrupt(table.path(), ": a block is malformed");
}

Result<std::string> read_exactly(const PageReader& table, uint64_t offset, uint64_t size) {
    if (size > table.size_bytes() || offset > table.size_bytes() - size || size > INT32_MAX) {
        return malformed_block(table);
    }
    std::string bytes(static_cast<size_t>(size), '\0');
    GRAPE_TRY(table.read(offset, bytes.size(), bytes.data()).status());
    return bytes;
}

std::optional<std::string> uncompress(std::string_view stored, char compression) {
    if (compression == kUncompressed) return std::string(stored);
    size_t size = 0;
    std::string plain;
    const bool is_valid = compression == kSnappy &&
                          snappy::GetUncompressedLength(stored.data(), stored.size(), &size) &&
                          size / kSnappyRatioMax <= stored.size() &&
                          snappy::Uncompress(stored.data(), stored.size(), &plain);
    return is_valid ? std::optional(std::move(plain)) : std::nullopt;
}

// A block consists of entries, the offsets of some of them, and the number of these offsets. Each
// key ends with its sequence number and type.
std::optional<std::vector<TableEntry>> parse_block(std::string_view stored, char compression) {
    constexpr size_t kOffsetBytes = sizeof(uint32_t), kSuffixBytes = sizeof(uint64_t);
    const std::optional<std::string> block = uncompress(stored, compression);
    if (!block || block->size() < kOffsetBytes) return std::nullopt;
    const size_t end = block->size() - kOffsetBytes;
    const auto offsets = base::load_le<uint32_t>(block->data() + end);
    if (offsets > end / kOffsetBytes) return std::nullopt;
    ByteReader in(std::string_view(*block).substr(0, end - offsets * kOffsetBytes));
    std::vector<TableEntry> entries;
    std::string key;
    while (!in.at_end()) {
        const uint64_t shared = in.varint(), added = in.varint(), value_bytes = in.varint();
        if (shared > key.size()) return std::nullopt;
        key.resize(static_cast<size_t>(shared));
        key += in.bytes(added);
        const std::string_view value = in.bytes(value_bytes);
        if (!in.ok() || key.size() < kSuffixBytes) return std::nullopt;
        const size_t key_bytes = key.size() - kSuffixBytes;
        const auto suffix = base::load_le<uint64_t>(key.data() + key_bytes);
        entries.push_back(
            {key.substr(0, key_bytes), std::string(value), suffix >> 8, (suffix & 0xff) == 0});
    }
    return entries;
}

TableBlock read_handle(ByteReader& in) {
    TableBlock block;
    block.offset = in.varint();
    block.size_bytes = in.varint();
    return block;
}

Result<std::string> readable_start(const PageReader& table) {
    std::string bytes;
    char page[kStorePagePayloadBytes];
    while (true) {
        const Result<size_t> size = table.read(bytes.size(), sizeof(page), page);
        if (size.status().code() == base::Code::nomem) return size.status();
        if (!size.ok() || *size == 0) return bytes;
        bytes.append(page, *size);
    }
}

}  // namespace

Result<std::vector<TableEntry>> read_table_block(const PageReader& table, const TableBlock& block) {
    if (block.size_bytes > table.size_bytes()) return malformed_block(table);
    GRAPE_ASSIGN(const std::string bytes, read_exactly(table, block.offset, block.size_bytes + 1));
    auto entries = parse_block(std::string_view(bytes).substr(0, bytes.size() - 1), bytes.back());
    if (!entries) return malformed_block(table);
    return *std::move(entries);
}

Result<std::vector<TableBlock>> read_table_index(const PageReader& table) {
    GRAPE_ASSIGN(const std::string footer,
                 read_exactly(table, table.size_bytes() - kTableFooterBytes, kTableFooterBytes));
    ByteReader handles(footer);
    read_handle(handles);  // of the index of filters
    GRAPE_ASSIGN(std::vector<TableEntry> entries, read_table_block(table, read_handle(handles)));
    std::vector<TableBlock> blocks;
    for (TableEntry& entry : entries) {
        ByteReader in(entry.value);
        blocks.push_back(read_handle(in));
        blocks.back().last_key = std::move(entry.key);
        if (!in.ok()) return malformed_block(table);
    }
    return blocks;
}

// The data blocks are followed by a block of filters, which does not parse as one of them.
Result<FoundBlocks> find_table_blocks(const PageReader& table) {
    GRAPE_ASSIGN(const std::string bytes, readable_start(table));
    FoundBlocks found;
    BlockChecksum checksum;
    for (size_t start = 0, at = 0; at + kBlockTrailerBytes <= bytes.size(); ++at) {
        checksum.add(static_cast<uint8_t>(bytes[at]));
        if (bytes[at] != kUncompressed && bytes[at] != kSnappy) continue;
        if (checksum.value() != base::load_le<uint32_t>(&bytes[at + 1])) continue;
        auto entries = parse_block(std::string_view(bytes).substr(start, at - start), bytes[at]);
        found.are_all = !entries || entries->empty();
        if (found.are_all) break;
        found.blocks.push_back({start, at - start, std::move(entries->back().key)});
        start = at + kBlockTrailerBytes;
        at = start - 1;
        checksum = {};
    }
    return found;
}

// Zeros are a block without offsets, which LevelDB treats as empty.
void make_empty_block(base::MutableBytes out) {
    std::ranges::fill(out, uint8_t{0});
    const size_t checked = out.size() - sizeof(uint32_t);
    BlockChecksum checksum;
    for (size_t i = 0; i < checked; ++i) checksum.add(0);
    base::store_le(out.data() + checked, checksum.value());
}

}  // namespace grape::storage::env
