// Encodes and decodes vector log files: a header page, then frames that start on pages of 4096
// bytes. No other file knows this format, except storage/header_page.h. docs/formats/vector_log.md
// has the byte tables.
//
//   frame = header (192) | row numbers u32[] | sizes u32[], if vectors have different sizes |
//           zeros to 64 | vectors | zeros to the page's end
//
// The chain value of a frame is the checksum of its header. The header contains the checksum of the
// frame's body and the chain value of the previous frame. The chain starts with the checksum of the
// header page. That page depends only on the database id and the file number, so the start of the
// chain is known even if the page is damaged.
//
// Invariants: the same frames at the same place in the same file always give the same bytes, unless
// they are encrypted; checksums cover every byte of a frame, including padding; a frame header is
// valid only in its own database, file and position.
//
// Thread-safe: pure functions and plain values.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/result.h"
#include "storage/crypto/keyring.h"
#include "storage/vector_log.h"

namespace grape::storage::vlog {

inline constexpr size_t kLogPageBytes = 4096;
inline constexpr size_t kFrameHeaderBytes = 192;
inline constexpr uint64_t kFrameBytesMax = uint64_t{1} << 40;

using LogHeaderPage = std::array<uint8_t, kLogPageBytes>;

// Identifies a log file. Every frame checksum includes it.
struct LogName {
    uint64_t database_id = 0;
    uint64_t file_number = 0;
    const crypto::Keyring* keys = nullptr;  // if set, each frame is encrypted for its collection
};

// The decoded header of a frame.
struct FrameHeader {
    uint64_t offset = 0;  // position of the frame in its file; not stored
    uint64_t frame_number = 0;
    uint64_t previous_chain = 0;
    uint64_t commit = 0;
    uint32_t collection = 0;
    uint32_t shard = 0;
    uint32_t vector = 0;
    uint32_t row_bytes = 0;
    uint64_t row_count = 0;
    uint64_t vector_bytes = 0;  // size of all vectors; stored as a part of the size of the body
    uint64_t body_checksum = 0;
    uint64_t chain = 0;                // checksum of this header
    std::optional<crypto::Seal> seal;  // if the body is encrypted

    uint64_t vectors_offset() const;  // relative to the frame's start
    uint64_t content_bytes() const { return vectors_offset() + vector_bytes; }
    uint64_t frame_bytes() const;  // including padding to whole pages
    uint64_t first_page() const { return offset / kLogPageBytes; }
    uint64_t end() const { return offset + frame_bytes(); }
    // Returns a LogFrame with the commit, collection, shard, vector and row size from this header,
    // but without row numbers and vectors.
    LogFrame frame() const;
};

LogHeaderPage encode_log_header(const LogName& name);
// The chain value before a file's first frame.
uint64_t first_chain(const LogName& name);

// An encoded frame as a list of pieces to write. The pieces point into `head` and the caller's
// vectors.
struct EncodedFrame {
    FrameHeader header;
    std::vector<uint8_t> head;        // header, row numbers, zeros; all of an encrypted frame
    std::vector<base::Bytes> pieces;  // the whole frame, in order
};
// The end of a log file, where the next frame goes.
struct LogTail {
    LogName name;
    uint64_t length_bytes = 0;
    uint64_t chain = 0;
    uint64_t frame_number = 0;

    static LogTail of_new_file(const LogName& name) {
        return {name, kLogPageBytes, first_chain(name), 0};
    }
    LogPosition position() const { return {name.file_number, length_bytes, chain}; }
};
// Returns an error if there are no frames, if a frame is larger than kFrameBytesMax, or if its rows
// and sizes do not match its vectors.
base::Status check_frames(std::span<const LogFrame> frames);
// Encodes frames that passed check_frames() for writing at `tail`, and advances `tail` past them.
base::Result<std::vector<EncodedFrame>> encode_frames(LogTail& tail,
                                                      std::span<const LogFrame> frames);

// Decodes the frame header at `offset` from its kFrameHeaderBytes bytes. Returns Code::corrupt if
// they are not a valid header for this position of this file.
base::Result<FrameHeader> decode_frame_header(const LogName& name, uint64_t offset,
                                              base::Bytes bytes);
// Verifies a whole frame, and decrypts it in place. Returns false if its collection has no key.
base::Result<bool> check_frame(const LogName& name, const FrameHeader& header,
                               base::MutableBytes bytes);
// Decodes a checked frame. Stores the row numbers and sizes in `numbers`. The result refers to
// `numbers` and `bytes`.
base::Result<LogFrame> decode_frame(const FrameHeader& header, base::Bytes bytes,
                                    std::vector<uint32_t>& numbers);

}  // namespace grape::storage::vlog
