#include "storage/vlog/log_format.h"

#include <algorithm>
#include <cstring>
#include <numeric>

#include "core/base/checksum.h"
#include "storage/header_page.h"
#include "storage/vlog/checksum_stream.h"

namespace grape::storage::vlog {
namespace {

using base::Bytes;
using base::load_le;
using base::Result;
using base::Status;
using base::store_le;

constexpr char kFileMagic[] = "GRAPEVLG";
constexpr char kFrameMagic[] = "GRAPEFRM";
constexpr size_t kMagicBytes = 8;
constexpr uint32_t kFormatVersion = 1;
constexpr size_t kVectorAlignment = 64;

// Offsets in a frame header.
constexpr size_t kFrameVersion = 8;
constexpr size_t kFrameHeaderSize = 12;
constexpr size_t kFrameFile = 16;
constexpr size_t kFrameNumber = 24;
constexpr size_t kFramePrevious = 32;
constexpr size_t kFrameCommit = 40;
constexpr size_t kFrameCollection = 48;
constexpr size_t kFrameShard = 52;
constexpr size_t kFrameVector = 56;
constexpr size_t kFrameRowBytes = 60;
constexpr size_t kFrameRowCount = 64;
constexpr size_t kFrameBodyBytes = 72;
constexpr size_t kFrameBodyChecksum = 80;
constexpr size_t kFrameKey = 88;
constexpr size_t kFrameSeal = 92;
constexpr size_t kFrameReserved = kFrameSeal + crypto::Seal::kBytes;
constexpr size_t kFrameChecksum = kFrameHeaderBytes - 8;

constexpr uint8_t kZeros[kLogPageBytes] = {};

enum class Part : uint64_t { frame_header = 1, frame_body = 2 };

constexpr uint64_t round_up(uint64_t size, uint64_t to) {
    return (size + to - 1) / to * to;
}

// Whether the numbers and vectors of a frame take at most kFrameBytesMax bytes. If so, the size of
// the frame can be computed without overflow.
bool sizes_are_sane(const FrameHeader& header) {
    constexpr uint64_t kBytesPerRow = 2 * sizeof(uint32_t);
    return header.row_count <= kFrameBytesMax / kBytesPerRow &&
           header.vector_bytes <= kFrameBytesMax - header.row_count * kBytesPerRow;
}

// Whether the vectors have the size that follows from the row size, or from the size of each
// vector.
bool sizes_match(const FrameHeader& header, std::span<const uint32_t> sizes) {
    if (header.row_bytes != 0) {
        return sizes.empty() && header.vector_bytes / header.row_bytes == header.row_count &&
               header.vector_bytes % header.row_bytes == 0;
    }
    return sizes.size() == header.row_count &&
           std::accumulate(sizes.begin(), sizes.end(), uint64_t{0}) == header.vector_bytes;
}

// Stores the fields that describe the body. Encryption authenticates them.
void store_description(const LogName& name, const FrameHeader& header, uint8_t* to) {
    std::memcpy(to, kFrameMagic, kMagicBytes);
    store_le(to + kFrameVersion, kFormatVersion);
    store_le(to + kFrameHeaderSize, static_cast<uint32_t>(kFrameHeaderBytes));
    store_le(to + kFrameFile, name.file_number);
    store_le(to + kFrameNumber, header.frame_number);
    store_le(to + kFramePrevious, header.previous_chain);
    store_le(to + kFrameCommit, header.commit);
    store_le(to + kFrameCollection, header.collection);
    store_le(to + kFrameShard, header.shard);
    store_le(to + kFrameVector, header.vector);
    store_le(to + kFrameRowBytes, header.row_bytes);
    store_le(to + kFrameRowCount, header.row_count);
    store_le(to + kFrameBodyBytes, header.content_bytes() - kFrameHeaderBytes);
}

// Stores the other fields, and sets `header.chain`.
void store_checksums(const LogName& name, FrameHeader& header, uint8_t* to) {
    store_le(to + kFrameBodyChecksum, header.body_checksum);
    if (header.seal) {
        store_le(to + kFrameKey, header.collection);
        header.seal->store(to + kFrameSeal);
    }
    header.chain = base::checksum(Bytes(to, kFrameChecksum),
                                  seed_of(name, Part::frame_header, header.first_page()));
    store_le(to + kFrameChecksum, header.chain);
}

FrameHeader header_of(const LogFrame& frame) {
    FrameHeader header;
    header.commit = frame.commit;
    header.collection = frame.collection;
    header.shard = frame.shard;
    header.vector = frame.vector;
    header.row_bytes = frame.row_bytes;
    header.row_count = frame.rows.size();
    for (const Bytes piece : frame.pieces) header.vector_bytes += piece.size();
    return header;
}

// Copies all pieces into `encoded.head`, because the caller's vectors must not change.
Result<crypto::Seal> encrypt_body(const LogName& name, EncodedFrame& encoded) {
    const FrameHeader& header = encoded.header;
    GRAPE_ASSIGN(const crypto::Key key, name.keys->file_key(header.collection, name.file_number));
    std::vector<uint8_t>& all = encoded.head;
    all.reserve(static_cast<size_t>(header.frame_bytes()));
    for (const Bytes piece : std::span(encoded.pieces).subspan(1)) {
        all.insert(all.end(), piece.begin(), piece.end());
    }
    encoded.pieces.assign(1, all);
    return key.encrypt(Bytes(all).first(kFrameBodyChecksum),
                       base::MutableBytes(all).subspan(kFrameHeaderBytes));
}

Result<EncodedFrame> encode_frame(const LogTail& tail, const LogFrame& frame) {
    const LogName& name = tail.name;
    EncodedFrame encoded{header_of(frame), {}, {}};
    FrameHeader& header = encoded.header;
    header.offset = tail.length_bytes;
    header.frame_number = tail.frame_number;
    header.previous_chain = tail.chain;
    encoded.head.resize(static_cast<size_t>(header.vectors_offset()));
    uint8_t* to = encoded.head.data() + kFrameHeaderBytes;
    for (const std::span<const uint32_t> numbers : {frame.rows, frame.sizes}) {
        for (const uint32_t number : numbers) {
            store_le(to, number);
            to += sizeof(number);
        }
    }
    encoded.pieces.reserve(frame.pieces.size() + 2);
    encoded.pieces.push_back(encoded.head);
    encoded.pieces.insert(encoded.pieces.end(), frame.pieces.begin(), frame.pieces.end());
    const size_t padding = static_cast<size_t>(header.frame_bytes() - header.content_bytes());
    encoded.pieces.push_back(Bytes(kZeros, padding));
    store_description(name, header, encoded.head.data());
    if (name.keys != nullptr) {
        GRAPE_ASSIGN(header.seal, encrypt_body(name, encoded));
    }

    ChecksumStream body(seed_of(name, Part::frame_body, header.first_page()));
    body.add(Bytes(encoded.head).subspan(kFrameHeaderBytes));
    for (size_t i = 1; i < encoded.pieces.size(); ++i) body.add(encoded.pieces[i]);
    header.body_checksum = body.value();
    store_checksums(name, header, encoded.head.data());
    return encoded;
}

}  // namespace

uint64_t FrameHeader::vectors_offset() const {
    const uint64_t numbers = row_count * (row_bytes == 0 ? 2 : 1);
    return round_up(kFrameHeaderBytes + sizeof(uint32_t) * numbers, kVectorAlignment);
}

uint64_t FrameHeader::frame_bytes() const {
    return round_up(content_bytes(), kLogPageBytes);
}

LogFrame FrameHeader::frame() const {
    LogFrame frame;
    frame.commit = commit;
    frame.collection = collection;
    frame.shard = shard;
    frame.vector = vector;
    frame.row_bytes = row_bytes;
    return frame;
}

LogHeaderPage encode_log_header(const LogName& name) {
    return encode_header_page(name, kFileMagic, kFormatVersion, kFrameHeaderBytes);
}

uint64_t first_chain(const LogName& name) {
    return load_le<uint64_t>(encode_log_header(name).data() + kHeaderChecksum);
}

Status check_frames(std::span<const LogFrame> frames) {
    if (frames.empty()) return Status::make_invalid("no frames to append");
    for (const LogFrame& frame : frames) {
        const FrameHeader header = header_of(frame);
        if (!sizes_are_sane(header)) {
            return Status::make_limit(
                "a frame with ", header.row_count, " rows and ", header.vector_bytes,
                " bytes of vectors is too large (maximum ", kFrameBytesMax, " bytes)");
        }
        if (!sizes_match(header, frame.sizes)) {
            return Status::make_invalid("a frame with ", header.row_count, " rows and ",
                                        frame.sizes.size(), " sizes cannot have ",
                                        header.vector_bytes, " bytes of vectors");
        }
    }
    return {};
}

Result<std::vector<EncodedFrame>> encode_frames(LogTail& tail, std::span<const LogFrame> frames) {
    std::vector<EncodedFrame> encoded;
    encoded.reserve(frames.size());
    for (const LogFrame& frame : frames) {
        GRAPE_ASSIGN(encoded.emplace_back(), encode_frame(tail, frame));
        ++tail.frame_number;
        tail.chain = encoded.back().header.chain;
        tail.length_bytes = encoded.back().header.end();
    }
    return encoded;
}

Result<FrameHeader> decode_frame_header(const LogName& name, uint64_t offset, Bytes bytes) {
    const uint8_t* from = bytes.data();
    if (std::memcmp(from, kFrameMagic, kMagicBytes) != 0) {
        return Status::make_corrupt("no frame header at offset ", offset);
    }
    FrameHeader header;
    header.offset = offset;
    header.chain = load_le<uint64_t>(from + kFrameChecksum);
    if (header.chain != base::checksum(bytes.first(kFrameChecksum),
                                       seed_of(name, Part::frame_header, header.first_page()))) {
        return Status::make_corrupt("the frame header at offset ", offset, " is damaged");
    }
    if (const auto version = load_le<uint32_t>(from + kFrameVersion); version != kFormatVersion) {
        return Status::make_unsupported("unsupported vector log format version ", version,
                                        " (this library reads version ", kFormatVersion, ")");
    }
    header.frame_number = load_le<uint64_t>(from + kFrameNumber);
    header.previous_chain = load_le<uint64_t>(from + kFramePrevious);
    header.commit = load_le<uint64_t>(from + kFrameCommit);
    header.collection = load_le<uint32_t>(from + kFrameCollection);
    header.shard = load_le<uint32_t>(from + kFrameShard);
    header.vector = load_le<uint32_t>(from + kFrameVector);
    header.row_bytes = load_le<uint32_t>(from + kFrameRowBytes);
    header.row_count = load_le<uint64_t>(from + kFrameRowCount);
    header.body_checksum = load_le<uint64_t>(from + kFrameBodyChecksum);
    const auto body_bytes = load_le<uint64_t>(from + kFrameBodyBytes);
    const uint64_t numbers_bytes = header.vectors_offset() - kFrameHeaderBytes;
    header.vector_bytes = body_bytes - numbers_bytes;
    if (header.row_count > kFrameBytesMax || body_bytes < numbers_bytes ||
        !sizes_are_sane(header) ||
        load_le<uint32_t>(from + kFrameHeaderSize) != kFrameHeaderBytes ||
        load_le<uint64_t>(from + kFrameFile) != name.file_number) {
        return Status::make_corrupt("the frame header at offset ", offset, " is inconsistent");
    }
    if (!std::equal(from + kFrameReserved, from + kFrameChecksum, kZeros)) {
        return Status::make_unsupported("the frame at offset ", offset,
                                        " has fields that this version does not know");
    }
    if (load_le<uint32_t>(from + kFrameKey) != 0)
        header.seal = crypto::Seal::load(from + kFrameSeal);
    return header;
}

Result<bool> check_frame(const LogName& name, const FrameHeader& header, base::MutableBytes bytes) {
    const base::MutableBytes body = bytes.subspan(kFrameHeaderBytes);
    if (base::checksum(body, seed_of(name, Part::frame_body, header.first_page())) !=
            header.body_checksum ||
        (name.keys != nullptr) != header.seal.has_value()) {
        return Status::make_corrupt("the body of the frame at offset ", header.offset,
                                    " is damaged");
    }
    if (!header.seal) return true;
    const Result<crypto::Key> key = name.keys->file_key(header.collection, name.file_number);
    if (key.status().code() == base::Code::corrupt) return false;
    GRAPE_TRY(key.status());
    const Status decrypted = key->decrypt(bytes.first(kFrameBodyChecksum), body, *header.seal);
    if (decrypted.ok()) return true;
    return decrypted.with_context(base::cat("the frame at offset ", header.offset));
}

Result<LogFrame> decode_frame(const FrameHeader& header, Bytes bytes,
                              std::vector<uint32_t>& numbers) {
    const Bytes body = bytes.subspan(kFrameHeaderBytes);
    const auto count = static_cast<size_t>(header.row_count);
    numbers.resize(header.row_bytes == 0 ? 2 * count : count);
    for (size_t i = 0; i < numbers.size(); ++i) {
        numbers[i] = load_le<uint32_t>(body.data() + sizeof(uint32_t) * i);
    }
    LogFrame frame = header.frame();
    frame.rows = std::span(numbers).first(count);
    frame.sizes = std::span(numbers).subspan(count);
    if (!sizes_match(header, frame.sizes)) {
        return Status::make_corrupt("the sizes of the vectors in the frame at offset ",
                                    header.offset, " are inconsistent");
    }
    frame.pieces.push_back(bytes.subspan(static_cast<size_t>(header.vectors_offset()),
                                         static_cast<size_t>(header.vector_bytes)));
    return frame;
}

}  // namespace grape::storage::vlog
