// Pinned blobs, which are read into memory when opened, and cold blobs, which are read through
// the cache of blocks.
#include "core/base/clock.h"
#include "storage/blobs/blob_disk.h"
#include "storage/blobs/disk_waits.h"
#include "storage/memory_block.h"

namespace grape::storage::blobs {
namespace {

using base::Bytes;
using base::MutableBytes;
using base::Result;
using base::Status;

class PinnedBlob final : public Blob {
  public:
    PinnedBlob(std::shared_ptr<BlobDirectory> directory, const BlobFile& file, MemoryBlock memory)
        : directory_(std::move(directory)),
          path_(file.path()),
          kind_(file.name().kind),
          identity_(file.identity()),
          content_bytes_(file.layout().content_bytes),
          memory_(std::move(memory)) {}

    uint64_t content_bytes() const override { return content_bytes_; }
    Placement placement() const override { return Placement::pinned; }
    Result<BlobView> read(uint64_t offset, uint64_t size) const override {
        GRAPE_TRY(check_blob_range(path_, content_bytes_, offset, size));
        return BlobView(Bytes(memory_.data() + offset, static_cast<size_t>(size)));
    }
    const uint8_t* peek(uint64_t offset, uint64_t) const override {
        return memory_.data() + offset;
    }
    Status verify() const override { return verify_blob_file(*directory_, identity_, kind_); }
    size_t heap_bytes() const override { return memory_.size() + sizeof(*this); }
    size_t mapped_bytes() const override { return 0; }
    const BlobIdentity& identity() const override { return identity_; }

  private:
    const std::shared_ptr<BlobDirectory> directory_;
    const std::string path_;
    const BlobKind kind_;
    const BlobIdentity identity_;
    const uint64_t content_bytes_;
    const MemoryBlock memory_;
};

class ColdBlob final : public Blob {
  public:
    ColdBlob(std::shared_ptr<BlobDirectory> directory, BlobFile file)
        : directory_(std::move(directory)),
          file_(std::move(file)),
          path_(directory_->path_of(file_.identity().file_number, file_.name().kind)),
          number_(directory_->cache.add_blob()) {}
    ~ColdBlob() override { directory_->cache.remove_blob(number_); }
    ColdBlob(const ColdBlob&) = delete;
    ColdBlob& operator=(const ColdBlob&) = delete;

    uint64_t content_bytes() const override { return file_.layout().content_bytes; }
    Placement placement() const override { return Placement::cold; }
    Result<BlobView> read(uint64_t offset, uint64_t size) const override;
    bool announce(uint64_t offset, uint64_t size) const override;
    bool waits_for_disk() const override { return waits_.are_recent() || is_far(); }
    bool is_far() const override {
        const std::shared_ptr<FarFiles>& far = directory_->options.far;
        return far != nullptr && far->has(file_.identity().file_number);
    }
    Status verify() const override {
        return verify_blob_file(*directory_, file_.identity(), file_.name().kind);
    }
    size_t heap_bytes() const override { return file_.heap_bytes() + sizeof(*this); }
    size_t mapped_bytes() const override { return 0; }
    const BlobIdentity& identity() const override { return file_.identity(); }

  private:
    // `size` must not be 0.
    BlockCache::Key key_of(uint64_t offset, uint64_t size) const {
        const uint64_t first = offset / kBlobPageBytes;
        return {number_, first, (offset + size - 1) / kBlobPageBytes - first + 1};
    }
    Result<BlockCache::Block> read_block(const BlockCache::Key& key) const;

    const std::shared_ptr<BlobDirectory> directory_;
    const BlobFile file_;
    const base::Path path_;
    const uint64_t number_;  // in the cache
    mutable DiskWaits waits_;
};

Result<BlockCache::Block> ColdBlob::read_block(const BlockCache::Key& key) const {
    BlockCache& cache = directory_->cache;
    if (BlockCache::Block kept = cache.find(key)) return kept;
    std::shared_ptr<const FarFile> far = directory_->find_far(file_.identity().file_number);
    auto descriptor =
        far ? std::shared_ptr<const base::File>() : directory_->descriptors.open(path_);
    if (!descriptor.ok()) {
        if (descriptor.status().code() != base::Code::not_found) return descriptor.status();
        far = directory_->find_far(file_.identity().file_number);  // it may have just left
        if (far == nullptr) return Status::make_corrupt(file_.path(), ": the file is missing");
    }
    const AnyFile from = far ? AnyFile(*far) : AnyFile(**descriptor);
    const auto size = static_cast<size_t>(key.pages) * kBlobPageBytes;
    const std::shared_ptr<uint8_t[]> pages = BlockCache::allocate(size);
    const base::Clock& clock = base::Clock::system();
    const bool is_timed = waits_.wants_time_of(key.first);
    const uint64_t start_us = is_timed ? clock.monotonic_us() : 0;
    GRAPE_TRY(file_.read_pages(from, key.first, {pages.get(), size}, &cache, number_));
    if (is_timed) waits_.note_read(size, clock.monotonic_us() - start_us);
    cache.offer(key, pages, size);
    return BlockCache::Block(pages);
}

Result<BlobView> ColdBlob::read(uint64_t offset, uint64_t size) const {
    GRAPE_TRY(check_blob_range(file_.path(), content_bytes(), offset, size));
    if (size == 0) return BlobView();
    const BlockCache::Key key = key_of(offset, size);
    if (key.pages > PTRDIFF_MAX / kBlobPageBytes) {
        return Status::make_limit(file_.path(), ": cannot read ", size, " bytes at once");
    }
    GRAPE_ASSIGN(BlockCache::Block block, read_block(key));
    const Bytes bytes(block.get() + offset % kBlobPageBytes, static_cast<size_t>(size));
    return BlobView(bytes, std::move(block));
}

bool ColdBlob::announce(uint64_t offset, uint64_t size) const {
    const bool may_wait = waits_.take_hint();
    if (size == 0 || directory_->cache.announce(key_of(offset, size))) return false;
    if (const std::shared_ptr<const FarFile> far =
            directory_->find_far(file_.identity().file_number)) {
        announce_content(*far, file_.layout(), offset, size);
        return !far->is_cached(BlobLayout::page_offset(0) + offset, size);
    }
    if (!may_wait) return false;
    const auto descriptor = directory_->descriptors.open(path_);
    if (!descriptor.ok()) return false;  // read() reports it
    const uint64_t table_page = offset / kBlobPageBytes / kHeadersPerTablePage;
    if (!directory_->cache.announce({number_, table_page, 0})) {
        const auto [first, count] = file_.tables_to_read(table_page, &directory_->cache);
        (*descriptor)
            ->begin_reading(file_.layout().table_page_offset(first), count * kBlobPageBytes);
    }
    (*descriptor)->begin_reading(BlobLayout::page_offset(0) + offset, size);
    return false;
}

}  // namespace

Result<std::shared_ptr<Blob>> open_pinned_blob(std::shared_ptr<BlobDirectory> directory,
                                               OpenedBlobFile opened) {
    const BlobFile& file = opened.file;
    const uint64_t size = file.layout().page_count * kBlobPageBytes;
    if (size > SIZE_MAX)
        return Status::make_limit(file.path(), ": too large for the memory of a 32-bit system");
    MemoryBlock memory;
    if (Status got = memory.allocate(static_cast<size_t>(size)); !got.ok()) {
        return got.with_context(file.path());
    }
    GRAPE_TRY(file.read_pages(opened.descriptor, 0,
                              MutableBytes(memory.data(), static_cast<size_t>(size))));
    memory.make_read_only();
    return std::shared_ptr<Blob>(
        std::make_shared<PinnedBlob>(std::move(directory), file, std::move(memory)));
}

std::shared_ptr<Blob> open_cold_blob(std::shared_ptr<BlobDirectory> directory, BlobFile file) {
    return std::make_shared<ColdBlob>(std::move(directory), std::move(file));
}

Result<std::shared_ptr<Blob>> open_damaged_blob(std::shared_ptr<BlobDirectory> directory,
                                                const BlobIdentity& identity, BlobKind kind,
                                                uint32_t collection) {
    const DiskBlobOptions& options = directory->options;
    GRAPE_ASSIGN(
        BlobFile file,
        BlobFile::assume(directory->path_of(identity.file_number, kind).text(),
                         {options.database_id, identity.written_number(), kind, collection},
                         identity, options.keys.get()));
    return open_cold_blob(std::move(directory), std::move(file));
}

}  // namespace grape::storage::blobs
