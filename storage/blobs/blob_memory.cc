// The blob store in memory, for tests and for databases without a directory. Every blob is pinned.
// Pages have no checksums, but open() checks identity and kind as on disk.
//
// Thread-safe: a mutex protects the map of files, and finished files are immutable.
#include <algorithm>
#include <cstring>
#include <map>
#include <memory>

#include "core/base/checksum.h"
#include "core/base/mutex.h"
#include "storage/blobs/blob_disk.h"
#include "storage/blobs/blob_store.h"
#include "storage/memory_block.h"

namespace grape::storage::blobs {
namespace {

using base::Bytes;
using base::Result;
using base::Status;

struct MemoryFile {
    BlobKind kind = BlobKind::vectors;
    BlobIdentity identity;
    MemoryBlock memory;
    uint64_t content_bytes = 0;
    std::string name;
};

struct MemoryFiles {
    base::Mutex mutex;
    // The value is null while the file is being written. Blobs share the files, so they stay valid
    // after remove().
    std::map<uint64_t, std::shared_ptr<const MemoryFile>> files GRAPE_GUARDED_BY(mutex);
};

class MemoryBlob final : public Blob {
  public:
    explicit MemoryBlob(std::shared_ptr<const MemoryFile> file) : file_(std::move(file)) {}

    uint64_t content_bytes() const override { return file_->content_bytes; }
    Placement placement() const override { return Placement::pinned; }
    Result<BlobView> read(uint64_t offset, uint64_t size) const override {
        GRAPE_TRY(check_blob_range(file_->name, file_->content_bytes, offset, size));
        return BlobView(Bytes(file_->memory.data() + offset, static_cast<size_t>(size)));
    }
    const uint8_t* peek(uint64_t offset, uint64_t) const override {
        return file_->memory.data() + offset;
    }
    Status verify() const override;
    // Counts only the content. append() allocates more than it needs, but the system provides no
    // memory for pages that were never written.
    size_t heap_bytes() const override {
        return static_cast<size_t>(file_->content_bytes) + sizeof(MemoryFile);
    }
    size_t mapped_bytes() const override { return 0; }
    const BlobIdentity& identity() const override { return file_->identity; }

  private:
    const std::shared_ptr<const MemoryFile> file_;
};

uint64_t checksum_of(const MemoryFile& file) {
    return base::checksum(Bytes(file.memory.data(), static_cast<size_t>(file.content_bytes)),
                          file.identity.file_number);
}

Status MemoryBlob::verify() const {
    if (checksum_of(*file_) == file_->identity.root_checksum) return {};
    return Status::make_corrupt(file_->name, ": wrong checksum: the memory was modified");
}

class MemoryBlobWriter final : public BlobWriter {
  public:
    MemoryBlobWriter(std::shared_ptr<MemoryFiles> files, uint64_t file_number, BlobKind kind)
        : files_(std::move(files)), file_(std::make_shared<MemoryFile>()) {
        file_->kind = kind;
        file_->identity.file_number = file_number;
        file_->name = base::cat("blob ", file_number, " in memory");
    }
    ~MemoryBlobWriter() override {
        if (!listed_ || file_ == nullptr) return;
        const base::MutexLock lock(files_->mutex);
        files_->files.erase(file_->identity.file_number);
    }

    // Adds the file number to the map of files. Returns Code::io if it is already in use.
    Status list();
    Status append(Bytes bytes) override;
    Result<BlobIdentity> finish() override;

  private:
    const std::shared_ptr<MemoryFiles> files_;
    bool listed_ = false;
    std::shared_ptr<MemoryFile> file_;  // null after finish(); the blobs then share it
};

Status MemoryBlobWriter::list() {
    const base::MutexLock lock(files_->mutex);
    listed_ = files_->files.try_emplace(file_->identity.file_number).second;
    return listed_ ? Status() : Status::make_io("create: ", file_->name, ": File exists");
}

Status MemoryBlobWriter::append(Bytes bytes) {
    if (file_ == nullptr) return Status::make_invalid("the blob is already finished");
    MemoryBlock& memory = file_->memory;
    if (bytes.size() > SIZE_MAX / 2 - written_)
        return Status::make_nomem(file_->name, ": too large");
    const size_t size = static_cast<size_t>(written_) + bytes.size();
    // Double the size to avoid frequent copies. Untouched pages take no memory.
    if (size > memory.size()) GRAPE_TRY(memory.grow(std::max(size, 2 * memory.size())));
    if (!bytes.empty()) std::memcpy(memory.data() + written_, bytes.data(), bytes.size());
    written_ = size;
    return {};
}

Result<BlobIdentity> MemoryBlobWriter::finish() {
    if (file_ == nullptr) return Status::make_invalid("the blob is already finished");
    file_->content_bytes = written_;
    file_->identity.size_bytes = written_;
    file_->identity.root_checksum = checksum_of(*file_);
    file_->memory.make_read_only();
    const BlobIdentity identity = file_->identity;
    const base::MutexLock lock(files_->mutex);
    files_->files[identity.file_number] = std::move(file_);
    return identity;
}

class MemoryBlobStore final : public BlobStore {
  public:
    Result<std::unique_ptr<BlobWriter>> create(uint64_t file_number, BlobKind kind,
                                               uint32_t) override;
    Result<std::shared_ptr<Blob>> open(const BlobIdentity& identity, BlobKind kind,
                                       Placement placement) override;
    Status remove(uint64_t file_number) override {
        const base::MutexLock lock(files_->mutex);
        files_->files.erase(file_number);
        return {};
    }
    Status sync_removals() override { return {}; }
    Result<std::vector<uint64_t>> list() const override;
    Status set_aside(uint64_t) override { return {}; }
    Result<std::vector<std::string>> unnamed() const override { return std::vector<std::string>(); }
    Result<std::unique_ptr<ScratchMemory>> scratch(size_t) override {
        return Status::make_nomem(
            "not enough memory within memory_bytes_max, and an in-memory "
            "database cannot use a scratch file instead");
    }

  private:
    const std::shared_ptr<MemoryFiles> files_ = std::make_shared<MemoryFiles>();
};

Result<std::unique_ptr<BlobWriter>> MemoryBlobStore::create(uint64_t file_number, BlobKind kind,
                                                            uint32_t) {
    if (file_number == 0) return Status::make_invalid("file number: must be at least 1");
    auto writer = std::make_unique<MemoryBlobWriter>(files_, file_number, kind);
    GRAPE_TRY(writer->list());
    return std::unique_ptr<BlobWriter>(std::move(writer));
}

Result<std::shared_ptr<Blob>> MemoryBlobStore::open(const BlobIdentity& identity, BlobKind kind,
                                                    Placement) {
    std::shared_ptr<const MemoryFile> file;
    {
        const base::MutexLock lock(files_->mutex);
        const auto found = files_->files.find(identity.file_number);
        if (found != files_->files.end()) file = found->second;
    }
    const std::string name = base::cat("blob ", identity.file_number, " in memory");
    if (file == nullptr) return Status::make_corrupt(name, ": the file is missing");
    if (file->kind != kind || file->identity.size_bytes != identity.size_bytes ||
        file->identity.root_checksum != identity.root_checksum) {
        return Status::make_corrupt(name, ": not the file that the store refers to");
    }
    return std::shared_ptr<Blob>(std::make_shared<MemoryBlob>(std::move(file)));
}

Result<std::vector<uint64_t>> MemoryBlobStore::list() const {
    std::vector<uint64_t> numbers;
    const base::MutexLock lock(files_->mutex);
    for (const auto& [number, file] : files_->files) numbers.push_back(number);
    return numbers;
}

}  // namespace

std::unique_ptr<BlobStore> make_memory_blob_store() {
    return std::make_unique<MemoryBlobStore>();
}

}  // namespace grape::storage::blobs
