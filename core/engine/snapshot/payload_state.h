// PayloadState: the payload files of a shard in a snapshot, and what is left to move to them.
//
// A commit writes a payload to the key of its row and version in `points`. Background work later
// *moves* it: it copies it to a payload file, and then cuts it from the value of the key, which
// keeps only the id. An entry of a file is *dead* once its row has another payload or is deleted.
// docs/design/0028-payload-files.md has the steps.
//
// Invariant: a payload that is current in this state is in one of its files, in the store, or in
// one of the files in `later`.
//
// Immutable once it is part of a snapshot. LaterPayloads is thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "core/base/mutex.h"
#include "storage/payloads/payload_file.h"
#include "storage/record_codec.h"

namespace grape::engine::snapshot {

using PayloadFilePtr = std::shared_ptr<const storage::payloads::PayloadFile>;

// The files to which payloads were moved after a state was made, as a list that grows at its end.
// An old snapshot thus keeps the files that have taken its payloads from the store.
class LaterPayloads {
  public:
    LaterPayloads() = default;
    ~LaterPayloads();
    LaterPayloads(const LaterPayloads&) = delete;
    LaterPayloads& operator=(const LaterPayloads&) = delete;

    // Called once, before the payloads of `file` are cut from the store.
    void set(PayloadFilePtr file, std::shared_ptr<LaterPayloads> next) noexcept;
    base::Result<std::optional<std::string>> read(uint32_t row, uint64_t version) const;

  private:
    mutable base::Mutex mutex_;
    PayloadFilePtr file_ GRAPE_GUARDED_BY(mutex_);
    std::shared_ptr<LaterPayloads> next_ GRAPE_GUARDED_BY(mutex_);
};

class PayloadState {
  public:
    struct Part {
        storage::payloads::PayloadBounds bounds;  // a copy, so that a search needs no file
        PayloadFilePtr file;
    };
    // What is known about the dead entries of a file. It only schedules rewrites.
    struct Use {
        uint32_t dead = 0;
        bool is_counted = false;  // otherwise `dead` lacks those from before the file was added
        bool is_damaged = false;  // a count or a rewrite has failed
    };
    // Payloads that are only in the store: about so many bytes, in no row before `first_row`.
    struct Waiting {
        uint64_t bytes = 0;
        uint32_t first_row = UINT32_MAX;
        uint64_t unknown_bytes_max = 0;  // may also wait since before the shard was loaded
    };
    // A pass moves the payloads up to a version, in the order of rows.
    struct Pass {
        uint64_t until = 0;
        Waiting rest;
    };

    // Sorted by their first versions and rows.
    std::span<const Part> parts() const { return parts_ ? *parts_ : std::span<const Part>(); }
    // Replaces `count` files from `first` on by `added`, whose elements may be null.
    void replace(size_t first, size_t count, std::span<const PayloadFilePtr> added);
    // Returns nothing if none of the files has this payload.
    base::Result<std::optional<std::string>> read(uint32_t row, uint64_t version) const;

    void note_written(uint32_t row, uint64_t bytes);
    void note_dead(uint32_t row, uint64_t version);
    // The size of the files, less the share of their dead entries.
    uint64_t live_file_bytes() const;
    size_t heap_bytes() const;
    storage::SegmentRecord record_of(const storage::payloads::PayloadFile& file) const;

    std::vector<Use> uses;     // of each part
    uint64_t moved_until = 0;  // the last version of the last complete pass
    Waiting waiting;           // written since the last pass began
    std::optional<Pass> pass;
    std::shared_ptr<LaterPayloads> later = std::make_shared<LaterPayloads>();

  private:
    std::shared_ptr<const std::vector<Part>> parts_;
};

std::string payload_file_key(storage::ShardKey shard, const storage::BlobIdentity& file);

}  // namespace grape::engine::snapshot
