// Blob files: large immutable files, such as vector files, row files and graphs. A blob is opened
// with one of three placements:
//
//   pinned  read into memory and verified when opened
//   cached  memory-mapped; each page is verified when first used. If the disk fails under a page
//           that is already mapped, SIGBUS kills the process, as with any memory-mapped file.
//   cold    read with pread() and verified, unless the cache of blocks has them; never mapped
//
// A file has a header page, the content in pages of 4096 bytes, and a table with a checksum for
// each page. The table comes after the content, so that the content is contiguous when mapped.
// Layout: docs/formats/blob.md.
//
// Threads: BlobStore and Blob are thread-safe. A BlobWriter belongs to one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/result.h"
#include "storage/scratch.h"

namespace grape::storage {

enum class Placement : uint8_t { cached = 0, pinned = 1, cold = 2 };  // stored; values are fixed

// Stored; values are fixed.
enum class BlobKind : uint16_t { vectors = 1, rows = 2, fields = 3, graph = 4, payloads = 5 };

// Identifies the exact contents of a blob file. It is recorded in the key-value store (store.h),
// and BlobStore::open() returns Code::corrupt if the file does not match it.
struct BlobIdentity {
    uint64_t file_number = 0;
    uint64_t size_bytes = 0;     // size of the whole file
    uint64_t root_checksum = 0;  // covers header, index and footer, and so the whole file
    uint64_t linked_number = 0;  // not 0 for a link to the file that was written with this number

    // The number in the header and the checksums of the file.
    uint64_t written_number() const { return linked_number != 0 ? linked_number : file_number; }
};

// Some bytes of a blob. It either borrows them from the Blob (pinned, cached), which must then
// outlive it, or keeps them alive (cold).
class BlobView {
  public:
    BlobView() = default;
    explicit BlobView(base::Bytes bytes, std::shared_ptr<const void> owner = nullptr)
        : owner_(std::move(owner)), bytes_(bytes) {}
    BlobView(BlobView&&) = default;
    BlobView& operator=(BlobView&&) = default;
    base::Bytes bytes() const { return bytes_; }

  private:
    std::shared_ptr<const void> owner_;
    base::Bytes bytes_;
};

class Blob {
  public:
    virtual ~Blob() = default;
    virtual uint64_t content_bytes() const = 0;
    virtual Placement placement() const = 0;
    // Returns the verified bytes [offset, offset + size). If a page is damaged, returns
    // Code::corrupt with the file and the page in the message. `size` often comes from a file, so
    // it can be larger than the address space, which is an error, too.
    virtual base::Result<BlobView> read(uint64_t offset, uint64_t size) const = 0;
    // A faster read() for bytes that are in memory and verified already. Returns null for others.
    // The range must be valid.
    virtual const uint8_t* peek(uint64_t /*offset*/, uint64_t /*size*/) const { return nullptr; }
    // A hint that read() will follow. The reads of several hints run at the same time. The range
    // must be valid. Returns whether that read needs a request to an archive.
    virtual bool announce(uint64_t /*offset*/, uint64_t /*size*/) const { return false; }
    // Whether recent reads have waited for the disk, so that even uncertain ones are worth a hint.
    virtual bool waits_for_disk() const { return false; }
    // Whether the file is in an archive, so that each round of reads may take many milliseconds.
    virtual bool is_far() const { return false; }
    // A hint that small reads will soon cover the blob, but that it is replaced before moves to
    // huge pages pay off. A mapped file is loaded and verified now.
    virtual base::Status load_for_short_use() const { return {}; }
    // Reads the whole file again and verifies every page.
    virtual base::Status verify() const = 0;
    // Memory that this blob uses: allocated bytes, and bytes of its memory-mapped file.
    virtual size_t heap_bytes() const = 0;
    virtual size_t mapped_bytes() const = 0;
    virtual const BlobIdentity& identity() const = 0;
};

class BlobWriter {
  public:
    virtual ~BlobWriter() = default;
    virtual base::Status append(base::Bytes bytes) = 0;
    // Appends the content of `blob` from the offset written() up to `end`.
    base::Status append_until(const Blob& blob, uint64_t end);
    uint64_t written() const { return written_; }
    // Appends zeros up to a multiple of `alignment`, which must be a power of two.
    base::Status align(size_t alignment);
    // Completes the file and makes it durable. Returns the identity, which the caller must record
    // in the key-value store. A writer that is destroyed without a successful finish() removes its
    // file.
    virtual base::Result<BlobIdentity> finish() = 0;

  protected:
    uint64_t written_ = 0;
};

// Of the cache for cold blobs. Each miss is a read of a file.
struct CacheCounts {
    uint64_t bytes = 0, hits = 0, misses = 0;
};

// The blob files of one database directory.
class BlobStore {
  public:
    virtual ~BlobStore() = default;
    // In an encrypted database, the file is encrypted with the key of `collection`.
    virtual base::Result<std::unique_ptr<BlobWriter>> create(uint64_t file_number, BlobKind kind,
                                                             uint32_t collection = 0) = 0;
    // Whether blobs can be `cached`. Encrypted ones cannot; open() treats that placement as `cold`.
    virtual bool can_map() const { return true; }
    virtual CacheCounts cache_counts() const { return {}; }
    virtual void clear_cache() {}
    // Returns the bytes that have left the cache.
    virtual size_t resize_cache(size_t /*bytes_max*/) noexcept { return 0; }
    virtual base::Result<std::shared_ptr<Blob>> open(const BlobIdentity& identity, BlobKind kind,
                                                     Placement placement) = 0;
    virtual base::Status remove(uint64_t file_number) = 0;
    // These two are for far files (blobs/far_files.h). The first deletes only the file in the
    // directory. The second is a hint that open() and a read of this content will follow.
    virtual base::Status remove_near(uint64_t /*file_number*/) { return {}; }
    // A range beyond the content stands for its end. Reads all over a file need fewer requests if
    // it brings `all_checksums`.
    virtual void announce(const BlobIdentity&, uint64_t /*offset*/, uint64_t /*size*/,
                          bool /*all_checksums*/) const {}
    // Makes earlier removals durable.
    virtual base::Status sync_removals() = 0;
    // The numbers of all existing files, in ascending order.
    virtual base::Result<std::vector<uint64_t>> list() const = 0;
    // Moves the files with this number, of any kind, into the folder `unnamed` without overwriting
    // anything there. Recovery does this with files that the key-value store does not mention,
    // instead of deleting them: they may be all that is left of lost data. Does nothing for blobs
    // in memory.
    virtual base::Status set_aside(uint64_t file_number) = 0;
    // The names of the files in the folder `unnamed`.
    virtual base::Result<std::vector<std::string>> unnamed() const = 0;
    // Creates temporary memory backed by a file, or in an encrypted database by no file. Returns
    // Code::nomem for blobs in memory.
    virtual base::Result<std::unique_ptr<ScratchMemory>> scratch(size_t size_bytes) = 0;
};

}  // namespace grape::storage
