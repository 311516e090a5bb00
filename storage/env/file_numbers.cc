#include "storage/env/file_numbers.h"

#include <algorithm>
#include <bit>

#include "core/base/random.h"
#include "storage/env/leveldb_records.h"

namespace grape::storage::env {
namespace {

// Names have the same length for thousands of openings, so that listings show them in order.
constexpr uint64_t kFileNumberMin = 1'000'000'000'000, kNumberGapMax = uint64_t{1} << 30;

// CRC-32C as LevelDB stores it. Its own function is not public.
uint32_t fragment_checksum(std::string_view bytes) {
    uint32_t sum = UINT32_MAX;
    for (const char byte : bytes) {
        sum ^= static_cast<uint8_t>(byte);
        for (int bit = 0; bit < 8; ++bit) sum = (sum >> 1) ^ (sum & 1) * 0x82f63b78u;
    }
    return std::rotr(~sum, 15) + 0xa282ead8u;
}

// The record starts a block, so it needs only one fragment. LevelDB skips the zeros before it.
void append_next_number(std::string& manifest, uint64_t number, bool forgets_keys) {
    constexpr char kWholeRecord = 1, kNextFileField = 3, kCompactedField = 5;
    constexpr char kLevels = 7, kEmptyKeyBytes = 8;
    std::string fragment = {kWholeRecord, kNextFileField};
    base::append_varint(fragment, number);
    for (char level = 0; forgets_keys && level < kLevels; ++level) {
        fragment += {kCompactedField, level, kEmptyKeyBytes};
        fragment.append(size_t{kEmptyKeyBytes}, '\0');
    }
    manifest.resize((manifest.size() / kRecordBlockBytes + 1) * kRecordBlockBytes);
    base::append_le(manifest, fragment_checksum(fragment));
    base::append_le(manifest, static_cast<uint16_t>(fragment.size() - 1));
    manifest += fragment;
}

}  // namespace

base::Result<std::string> read_manifest_with_gap(EnvContext& context, const std::string& name) {
    Records file = read_records(context, name);
    GRAPE_TRY(file.damage);
    GRAPE_ASSIGN(const Manifest manifest, decode_manifest(file.records));
    GRAPE_ASSIGN(const auto names, base::list_directory(context.directory, context.faults));
    uint64_t used = std::max(manifest.next_file, kFileNumberMin);
    for (const std::string& each : names) used = std::max(used, parse_file_name(each).number);
    if (used > INT64_MAX)
        return base::Status::make_corrupt(context.directory, ": impossible file number ", used);
    GRAPE_ASSIGN(const uint64_t random, base::random_id());
    context.first_number = used + 1 + random % kNumberGapMax;
    append_next_number(file.bytes, context.first_number, context.forgets_keys);
    return std::move(file.bytes);
}

}  // namespace grape::storage::env
