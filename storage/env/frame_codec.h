// The frame format of append-only files, which are logs and manifests. A file has a header of 64
// bytes, followed by frames. A frame has a header of 80 bytes, a payload of at most 64 KiB and
// zeros up to a multiple of 16. The alignment speeds up the search for intact frames after damage.
// Each Flush or Sync by LevelDB writes at least one frame if there is new data. Layout:
// docs/formats/store_files.md.
//
// Offsets of the file header:                Offsets of a frame header:
//    0 magic "GRAPELOG"                         0 u32 magic         24 u64 file number
//    8 u16 format version, 10 u8 file kind      4 u8  file kind     32 u64 previous checksum
//   16 u64 database id                          5 u8  flags         40 nonce, 12 bytes
//   24 u64 file number                          8 u32 payload bytes 52 u32 zero
//   32 zeros                                   12 u32 key id        56 tag, 16 bytes
//   56 u64 checksum                            16 u32 frame number  72 u64 checksum
//                                              20 u32 durable frames
//
// `durable frames` is the number of frames in the file that were synced before this frame was
// written. It distinguishes damage from data that was never synced. A frame with the flag `seal`
// ends a log. Its payload is the number of the next log, or 0.
//
// Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/result.h"
#include "storage/env/file_kind.h"

namespace grape::storage::env {

inline constexpr size_t kAppendHeaderBytes = 64;
inline constexpr size_t kStoreFrameHeaderBytes = 80;
inline constexpr size_t kStoreFramePayloadBytesMax = 64u << 10;
inline constexpr size_t kStoreFrameAlignment = 16;
inline constexpr size_t kStoreFrameBytesMax = kStoreFrameHeaderBytes + kStoreFramePayloadBytesMax;

inline constexpr uint8_t kStoreFrameFlagSeal = 1;

struct FrameHeader {
    uint8_t flags = 0;
    uint32_t payload_bytes = 0;
    uint32_t frame_number = 0;
    uint32_t durable_frames = 0;
    uint64_t previous_checksum = 0;  // of the previous frame or the file header
    uint64_t checksum = 0;
    bool seal() const { return (flags & kStoreFrameFlagSeal) != 0; }
};

// The size of a frame, including header and padding.
inline constexpr size_t frame_bytes(size_t payload_bytes) {
    return (kStoreFrameHeaderBytes + payload_bytes + kStoreFrameAlignment - 1) /
           kStoreFrameAlignment * kStoreFrameAlignment;
}

// Writes the file header (64 bytes) to `out` and returns its checksum.
uint64_t encode_append_header(uint8_t* out, const FileIdentity& file);
// Verifies a file header and returns its checksum. Returns Code::corrupt if it is damaged or
// belongs to another file, Code::unsupported if it has a newer format.
base::Result<uint64_t> decode_append_header(base::Bytes bytes, const FileIdentity& file);

// Writes the header of a frame and returns its checksum. `frame` must have frame_bytes() bytes,
// with payload and padding already in place.
uint64_t encode_frame(uint8_t* frame, const FileIdentity& file, const FrameHeader& header);
// Encrypts the payload after encode_frame(), and returns the new checksum. The file must have a
// key.
base::Result<uint64_t> encrypt_frame(uint8_t* frame, const FileIdentity& file);
// Decrypts the payload of a sound frame into `out`. The file must have a key.
base::Status decrypt_frame(base::Bytes frame, const FileIdentity& file, std::vector<uint8_t>& out);
// Decodes the frame header at the start of `bytes`, or returns nullopt if it cannot belong to this
// file. Checks only the fixed fields, not the checksum. The frame may extend beyond `bytes`.
std::optional<FrameHeader> peek_frame(base::Bytes bytes, const FileIdentity& file);
// Whether the checksum is correct. Returns false if `bytes` does not contain the whole frame.
bool frame_is_sound(base::Bytes bytes, const FileIdentity& file, const FrameHeader& header);

}  // namespace grape::storage::env
