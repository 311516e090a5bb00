// Reads append-only files. FrameReader returns their frames in order. scan_frames() checks a file
// before LevelDB opens it: it finds where the valid data ends, or reports damage.
//
// All frames before the first bad one are valid. What follows is treated as a torn tail, which is
// data that was never synced when the process or the machine stopped. It is damage instead if a
// later, intact frame was written after the bad one had been synced. An intact frame alone proves
// nothing, because unsynced data can reach the disk in any order.
//
// Not thread-safe: a FrameReader belongs to one thread.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "core/base/file.h"
#include "storage/env/frame_codec.h"

namespace grape::storage::env {

// Reads a file through a buffer, so that nearby reads need only one system call.
class FileWindow {
  public:
    explicit FileWindow(const base::File& file) : file_(file) {}
    base::Status open();
    uint64_t file_bytes() const { return file_bytes_; }
    // Returns `size` bytes at `offset`, or fewer at the end of the file. `size` must not exceed
    // kStoreFrameBytesMax. The result is valid until the next call.
    base::Result<base::Bytes> at(uint64_t offset, size_t size);

  private:
    const base::File& file_;
    std::vector<uint8_t> window_;
    uint64_t window_start_ = 0;
    uint64_t file_bytes_ = 0;
};

struct Frame {
    FrameHeader header;
    base::Bytes payload;  // valid until the next call
};

class FrameReader {
  public:
    FrameReader(base::File file, const FileIdentity& identity)
        : file_(std::move(file)), identity_(identity), window_(file_) {}
    FrameReader(const FrameReader&) = delete;  // window_ refers to file_
    FrameReader& operator=(const FrameReader&) = delete;

    // Reads the file header. An empty file is valid and has no frames.
    base::Status open();
    // Returns the next frame, or nullopt at the end of the file. Returns Code::corrupt if the frame
    // is bad.
    base::Result<std::optional<Frame>> next();

    // The end of the last frame that next() returned, or of the file header.
    uint64_t offset() const { return offset_; }
    uint32_t frame_number() const { return frame_number_; }
    FileWindow& window() { return window_; }
    const FileIdentity& identity() const { return identity_; }
    const std::string& path() const { return file_.path(); }

  private:
    base::Status bad(std::string_view what) const;

    base::File file_;
    FileIdentity identity_;
    FileWindow window_;
    std::vector<uint8_t> decrypted_;  // the payload of the last frame
    uint64_t offset_ = 0;
    uint64_t previous_ = 0;
    uint32_t frame_number_ = 0;  // number of the next frame
};

struct FrameScan {
    uint64_t file_bytes = 0;
    uint64_t good_bytes = 0;  // end of the valid frames
    uint64_t torn_bytes = 0;  // size of the torn tail, without zeros at the end
    uint32_t frames = 0;
    bool has_header = false;
    bool sealed = false;    // the last valid frame is a seal
    uint64_t next_log = 0;  // the log that the seal names, or 0
};

// Returns Code::corrupt if the file is damaged. The message names the damaged frame and the intact
// one after it that rules out an interrupted write.
base::Result<FrameScan> scan_frames(const base::Path& path, const FileIdentity& identity,
                                    base::FileFaults* faults);

}  // namespace grape::storage::env
