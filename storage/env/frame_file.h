// Append-only files for LevelDB: writes logs and manifests as frames, and reads files that recovery
// has checked.
//
// Not thread-safe: LevelDB uses each reader and writer from one thread at a time.
#pragma once

#include <leveldb/env.h>

#include <memory>
#include <vector>

#include "storage/env/env_context.h"
#include "storage/env/frame_codec.h"
#include "storage/env/frame_reader.h"

namespace grape::storage::env {

// Writes a frame for each Flush or Sync that has new data. Closing a file syncs it. A log also gets
// a seal, a last frame that marks the log as complete and names the next one.
//
// A manifest is seldom written, so it has no descriptor after a sync.
//
// Small synced frames of a log overwrite zeros that were written in advance. The sync then changes
// neither the file's size nor its blocks, so it writes no metadata and does not wait for the file
// system's journal.
class FrameWriter final : public leveldb::WritableFile {
  public:
    static base::Result<std::unique_ptr<leveldb::WritableFile>> create(EnvContext& context,
                                                                       const std::string& path);
    ~FrameWriter() override;

    leveldb::Status Append(const leveldb::Slice& data) override;
    leveldb::Status Flush() override;
    leveldb::Status Sync() override;
    leveldb::Status Close() override;

  private:
    FrameWriter(EnvContext& context, base::File file, const FileIdentity& identity,
                uint64_t checksum);
    base::Status append(base::Bytes data);
    base::Status flush();
    base::Status sync();
    base::Status seal();
    void make_room();
    base::Status write_frame(uint8_t flags);
    base::Status try_write_frame(uint8_t flags);
    base::Status write_or_undo();
    base::Status close();
    void note_checksum(uint64_t header_end);

    EnvContext& context_;
    const FileIdentity identity_;
    const std::shared_ptr<base::File> file_;  // shared with `of_log` of the context
    std::vector<uint8_t> frame_;              // space for the header, then the payload so far
    uint64_t offset_ = kAppendHeaderBytes;
    uint64_t synced_ = 0;  // value of offset_ at the last sync
    uint64_t room_ = 0;    // end of the zeros written in advance
    bool room_refused_ = false;
    uint64_t previous_;  // checksum of the last frame or the file header
    uint32_t frames_ = 0;
    uint32_t durable_frames_ = 0;
};

base::Result<std::unique_ptr<leveldb::SequentialFile>> open_frame_sequence(EnvContext& context,
                                                                           const std::string& path);

}  // namespace grape::storage::env
