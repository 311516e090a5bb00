// Shared parts of the blob store on disk: the directory and its limits, the cache of file
// descriptors, and the verification of files.
//
// Invariants: callers receive only bytes whose page checksum was correct.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/base/file.h"
#include "core/base/mutex.h"
#include "core/base/result.h"
#include "core/base/system/machine.h"
#include "storage/blob.h"
#include "storage/blobs/blob_format.h"
#include "storage/blobs/blob_store.h"
#include "storage/blobs/block_cache.h"
#include "storage/blobs/far_files.h"
#include "storage/crypto/keyring.h"

namespace grape::storage::blobs {

// A 32-bit address space is too small for all files of a large database.
inline constexpr uint64_t kMappedBytesMax = sizeof(void*) == 8 ? UINT64_MAX : uint64_t{1} << 30;

// The kernels for distances rely on it.
inline constexpr uint64_t kMappedAlignment = 64;

struct DiskBlobOptions {
    base::Path directory;  // the database's folder `files`
    uint64_t database_id = 0;
    std::shared_ptr<const crypto::Keyring> keys;  // null: not encrypted
    // When one of these limits is reached, further cached blobs are treated as cold.
    size_t maps_max = 4096;
    uint64_t mapped_bytes_max = kMappedBytesMax;
    // The number of cold blobs whose files stay open.
    size_t descriptors_max = base::system::cached_files_max();
    size_t cache_bytes = 0;  // for blocks of cold blobs
    base::FileFaults* faults = nullptr;
    // With these, all blobs are cold, because a mapped file could not leave the disk.
    std::shared_ptr<FarFiles> far = nullptr;
    std::map<uint64_t, std::string> names = {};  // of files that do not have the usual ones
    bool is_archive = false;                     // `directory` has no other files
};

std::unique_ptr<BlobStore> make_disk_blob_store(const DiskBlobOptions& options);

// Keeps the most recently used files of cold blobs open.
class DescriptorCache {
  public:
    DescriptorCache(size_t descriptors_max, base::FileFaults* faults)
        : descriptors_max_(descriptors_max), faults_(faults) {}

    base::Result<std::shared_ptr<const base::File>> open(const base::Path& path);
    void forget(const std::string& path);

  private:
    // Shared, so that a file stays open for its readers after the cache has dropped it.
    using Entry = std::shared_ptr<const base::File>;
    using Entries = std::list<Entry>;
    Entry find(const std::string& path);
    void drop(Entries::iterator entry) GRAPE_REQUIRES(mutex_);

    const size_t descriptors_max_;
    base::FileFaults* const faults_;
    base::Mutex mutex_;
    Entries entries_ GRAPE_GUARDED_BY(mutex_);  // most recently used first
    // Indexes entries_ by path. The keys point into the entries.
    std::unordered_map<std::string_view, Entries::iterator> places_ GRAPE_GUARDED_BY(mutex_);
};

// For example "000017.vec".
std::string blob_file_name(uint64_t file_number, BlobKind kind);

// Shared by a blob store and its blobs, which may outlive the store.
struct BlobDirectory {
    explicit BlobDirectory(const DiskBlobOptions& with)
        : options(with), descriptors(with.descriptors_max, with.faults), cache(with.cache_bytes) {}

    base::Path path_of(uint64_t file_number, BlobKind kind) const;
    std::shared_ptr<const FarFile> find_far(uint64_t file_number) const {
        return options.far == nullptr ? nullptr : options.far->find(file_number);
    }

    const DiskBlobOptions options;
    const bool has_existed = base::exists(options.directory);
    DescriptorCache descriptors;
    BlockCache cache;
    std::atomic<size_t> maps{0};
    std::atomic<uint64_t> mapped_bytes{0};
};

// The checked metadata of a blob file: its header, index and footer match the BlobIdentity. Does
// not keep the file open.
class BlobFile {
  public:
    // Reads and checks the header, index and footer of `file`.
    static base::Result<BlobFile> check(AnyFile file, BlobName name, const BlobIdentity& identity,
                                        const crypto::Keyring* keys);
    // Reads none of them, and later ignores damage in the page table. Each content page must still
    // match its own checksum.
    static base::Result<BlobFile> assume(std::string path, const BlobName& name,
                                         const BlobIdentity& identity, const crypto::Keyring* keys);

    const std::string& path() const { return path_; }
    // Has the written_number() of identity().
    const BlobName& name() const { return name_; }
    const BlobIdentity& identity() const { return identity_; }
    const BlobLayout& layout() const { return layout_; }
    size_t heap_bytes() const { return index_.capacity() * sizeof(uint64_t) + path_.capacity(); }

    base::Status check_table_page(uint64_t table_page, base::Bytes bytes) const;
    // `expected` comes from a verified table page.
    base::Status check_content_page(uint64_t page, base::Bytes bytes, uint64_t expected) const;
    // Fills `out` with verified and decrypted content pages, starting with content page `first`.
    // The size of `out` must be a multiple of the page size. `cache` may be null, and otherwise
    // keeps the table pages of this `blob`.
    base::Status read_pages(AnyFile file, uint64_t first, base::MutableBytes out,
                            BlockCache* cache = nullptr, uint64_t blob = 0) const;
    // The first one and the number of the table pages to read for this one. A cache that has room
    // also gets the neighbours.
    std::pair<uint64_t, uint64_t> tables_to_read(uint64_t table_page,
                                                 const BlockCache* cache) const;
    // Reads and verifies every content page, at most 85 pages at a time.
    base::Status read_all(AnyFile file) const;
    base::Status damaged(const base::Status& why) const { return why.with_context(path_); }

  private:
    base::Status find_key(const crypto::Keyring* keys);
    BlockCache::Block keep_table(base::Bytes page, BlockCache* cache,
                                 const BlockCache::Key& key) const;
    // Returns the verified table page, or only its checksums if the file is not encrypted.
    base::Result<BlockCache::Block> read_table(AnyFile file, BlockCache* cache,
                                               const BlockCache::Key& key) const;

    std::string path_;
    BlobName name_;
    BlobIdentity identity_;
    BlobLayout layout_;
    std::vector<uint64_t> index_;  // one checksum per table page; empty after assume()
    std::optional<crypto::Key> key_;
};

// Returns Code::invalid if [offset, offset + size) is not within the content. `path` is used in the
// error message.
base::Status check_blob_range(const std::string& path, uint64_t content_bytes, uint64_t offset,
                              uint64_t size);

// Opens and checks the file for `identity`. Returns Code::corrupt if it is missing.
struct OpenedBlobFile {
    base::File descriptor;
    BlobFile file;
    std::shared_ptr<const FarFile> far = nullptr;  // instead of the descriptor
};
// Hints at all that BlobFile::check() reads of a far file, and at these content bytes with their
// checksums.
void announce_frame(AnyFile file, uint64_t size_bytes);
void announce_content(AnyFile file, const BlobLayout& layout, uint64_t offset, uint64_t size);
base::Result<OpenedBlobFile> open_blob_file(const BlobDirectory& directory,
                                            const BlobIdentity& identity, BlobKind kind);
// Verifies the file as it is on disk now, using a new file descriptor.
base::Status verify_blob_file(const BlobDirectory& directory, const BlobIdentity& identity,
                              BlobKind kind);

// Open a blob with one of the three placements, and create a writer.
base::Result<std::shared_ptr<Blob>> open_pinned_blob(std::shared_ptr<BlobDirectory> directory,
                                                     OpenedBlobFile opened);
std::shared_ptr<Blob> open_cold_blob(std::shared_ptr<BlobDirectory> directory, BlobFile file);
// Returns null and leaves `opened` unchanged if FileMap::map() refuses to map the file, for example
// because too many files are mapped. The caller then opens the blob as cold.
base::Result<std::shared_ptr<Blob>> open_cached_blob(std::shared_ptr<BlobDirectory> directory,
                                                     OpenedBlobFile& opened);
base::Result<std::unique_ptr<BlobWriter>> create_blob_writer(
    std::shared_ptr<BlobDirectory> directory, uint64_t file_number, BlobKind kind,
    uint32_t collection);
// Opens a cold blob of the collection with BlobFile::assume().
base::Result<std::shared_ptr<Blob>> open_damaged_blob(std::shared_ptr<BlobDirectory> directory,
                                                      const BlobIdentity& identity, BlobKind kind,
                                                      uint32_t collection);

}  // namespace grape::storage::blobs
