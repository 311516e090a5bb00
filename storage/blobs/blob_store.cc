// The blob store on disk: opens, creates, lists and removes the blob files of a database.
#include "storage/blobs/blob_store.h"

#include <algorithm>

#include "storage/blobs/blob_disk.h"

namespace grape::storage::blobs {
namespace {

using base::Result;
using base::Status;

class DiskBlobStore final : public BlobStore {
  public:
    explicit DiskBlobStore(const DiskBlobOptions& options)
        : directory_(std::make_shared<BlobDirectory>(options)) {}

    Result<std::unique_ptr<BlobWriter>> create(uint64_t file_number, BlobKind kind,
                                               uint32_t collection) override {
        return create_blob_writer(directory_, file_number, kind, collection);
    }
    bool can_map() const override { return (!is_encrypted() && is_aligned()) || far() != nullptr; }
    CacheCounts cache_counts() const override { return directory_->cache.counts(); }
    void clear_cache() override { directory_->cache.clear(); }
    size_t resize_cache(size_t bytes_max) noexcept override {
        return directory_->cache.resize(bytes_max);
    }
    Result<std::shared_ptr<Blob>> open(const BlobIdentity& identity, BlobKind kind,
                                       Placement placement) override;
    Status remove(uint64_t file_number) override {
        GRAPE_TRY(remove_near(file_number));
        return far() == nullptr ? Status() : far()->remove(file_number);
    }
    Status remove_near(uint64_t file_number) override;
    void announce(const BlobIdentity& identity, uint64_t offset, uint64_t size,
                  bool all_checksums) const override {
        constexpr uint64_t kTableBytesMax = 2u << 20;
        const std::shared_ptr<const FarFile> file = directory_->find_far(identity.file_number);
        if (file == nullptr || identity.size_bytes > kBlobContentBytesMax) return;
        announce_frame(*file, identity.size_bytes);
        const BlobLayout layout = BlobLayout::of_file(identity.size_bytes);
        const uint64_t latest = layout.content_bytes - std::min(size, layout.content_bytes);
        announce_content(*file, layout, std::min(offset, latest), size);
        const uint64_t table_bytes = layout.table_page_count * kBlobPageBytes;
        if (all_checksums && table_bytes <= kTableBytesMax)
            file->begin_reading(layout.table_page_offset(0), table_bytes);
    }
    Status sync_removals() override {
        return base::sync_directory(directory_->options.directory, directory_->options.faults);
    }
    Result<std::vector<uint64_t>> list() const override;
    Status set_aside(uint64_t file_number) override;
    Result<std::vector<std::string>> unnamed() const override {
        if (directory_->options.is_archive) return std::vector<std::string>();
        return base::list_directory(unnamed_folder(), directory_->options.faults);
    }
    Result<std::unique_ptr<ScratchMemory>> scratch(size_t size_bytes) override {
        if (is_encrypted()) return ScratchMemory::create_without_file(size_bytes);
        return ScratchMemory::create(directory_->options.directory, size_bytes);
    }

  private:
    bool is_encrypted() const { return directory_->options.keys != nullptr; }
    // All members of a snapshot file have the same alignment.
    bool is_aligned() const {
        const auto& bundle = directory_->options.directory.bundle();
        return bundle == nullptr || bundle->members.begin()->second.offset % kMappedAlignment == 0;
    }
    FarFiles* far() const { return directory_->options.far.get(); }
    base::Path unnamed_folder() const { return directory_->options.directory / "unnamed"; }

    const std::shared_ptr<BlobDirectory> directory_;  // shared with the blobs
};

Result<std::shared_ptr<Blob>> DiskBlobStore::open(const BlobIdentity& identity, BlobKind kind,
                                                  Placement placement) {
    GRAPE_ASSIGN(OpenedBlobFile opened, open_blob_file(*directory_, identity, kind));
    if (far() != nullptr) return open_cold_blob(directory_, std::move(opened.file));
    if (placement == Placement::pinned) return open_pinned_blob(directory_, std::move(opened));
    if (placement == Placement::cached && can_map()) {
        auto cached = open_cached_blob(directory_, opened);
        if (!cached.ok() || *cached != nullptr) return cached;
    }
    return open_cold_blob(directory_, std::move(opened.file));
}

Status DiskBlobStore::remove_near(uint64_t file_number) {
    for (const BlobSuffix& each : kBlobSuffixes) {
        const base::Path path = directory_->path_of(file_number, each.kind);
        directory_->descriptors.forget(path.text());
        GRAPE_TRY(base::remove_file(path, directory_->options.faults));
    }
    return {};
}

Result<std::vector<uint64_t>> DiskBlobStore::list() const {
    const DiskBlobOptions& options = directory_->options;
    std::vector<uint64_t> numbers = far() == nullptr ? std::vector<uint64_t>() : far()->list();
    if (options.is_archive) return numbers;
    for (const BlobSuffix& each : kBlobSuffixes) {
        GRAPE_ASSIGN(const auto found,
                     base::list_numbered(options.directory, each.suffix, options.faults));
        numbers.insert(numbers.end(), found.begin(), found.end());
    }
    std::sort(numbers.begin(), numbers.end());
    numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
    return numbers;
}

Status DiskBlobStore::set_aside(uint64_t file_number) {
    const DiskBlobOptions& options = directory_->options;
    const base::Path folder = unnamed_folder();
    GRAPE_TRY(base::make_directory(folder, options.faults));
    GRAPE_ASSIGN(const std::vector<std::string> names,
                 base::list_directory(options.directory, options.faults));
    for (const std::string& name : names) {
        if (!name.starts_with(base::numbered_name(file_number, "."))) continue;
        const base::Path from = options.directory / name;
        Status moved = base::rename_to_new(from, folder / name);
        for (int copy = 2; moved.code() == base::Code::exists; ++copy) {
            moved = base::rename_to_new(from, folder / base::cat(name, ".", copy));
        }
        GRAPE_TRY(moved);
    }
    GRAPE_TRY(base::sync_directory(folder, options.faults));
    return base::sync_directory(options.directory, options.faults);
}

}  // namespace

std::unique_ptr<BlobStore> make_disk_blob_store(const DiskBlobOptions& options) {
    return std::make_unique<DiskBlobStore>(options);
}

Status link_blob_file(const BlobPlace& from, const BlobPlace& to, BlobKind kind,
                      base::FileFaults* faults) {
    return base::link_file(from.folder / blob_file_name(from.file_number, kind),
                           to.folder / blob_file_name(to.file_number, kind), faults);
}

std::unique_ptr<BlobStore> make_disk_blob_store(const base::Path& directory, uint64_t database_id,
                                                std::shared_ptr<const crypto::Keyring> keys,
                                                size_t cache_bytes) {
    DiskBlobOptions options;
    options.cache_bytes = cache_bytes;
    options.keys = std::move(keys);
    options.directory = directory;
    options.database_id = database_id;
    return make_disk_blob_store(options);
}

}  // namespace grape::storage::blobs
