// Cached blobs: the whole file is memory-mapped, and each page is verified when first used.
//
// An atomic bitmap records the verified pages. If two threads need the same page at once, both
// verify it and neither waits.
//
// Before read() verifies pages, it loads them with madvise(), at most 1 MiB per call. That is
// cheaper than a page fault for each page, and it turns a read error or a truncated file into a
// Status instead of SIGBUS.
//
// Stretches that get many small reads are moved to huge pages, if the kernel can do so for the
// file system. Graph searches otherwise miss the TLB in nearly every step.
//
// Thread-safe.

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <memory>
#include <vector>

#include "core/base/clock.h"
#include "core/base/system/machine.h"
#include "core/base/system/memory.h"
#include "core/base/system/prefetch.h"
#include "core/base/system/strict_files.h"
#include "storage/blobs/blob_disk.h"

namespace grape::storage::blobs {
namespace {

using base::Bytes;
using base::Result;
using base::Status;
using base::system::kHugePageBytes;

constexpr uint64_t kExtentPages = 256;  // 1 MiB: 5.9 ms per 100 MB; with 64 KiB: 7.3 ms
// A move takes 1 to 8 ms and loads the whole huge page, so small reads must first have touched
// half as many pages as it holds. Scans have larger reads, and gain nothing.
constexpr uint64_t kSmallReadBytes = 64u << 10, kHotPages = 255;

class AtomicBits {
  public:
    explicit AtomicBits(uint64_t count)
        : words_(new std::atomic<uint64_t>[static_cast<size_t>(count / 64 + 1)]()), unset_(count) {}

    bool all() const { return unset_.load(std::memory_order_acquire) == 0; }
    bool get(uint64_t bit) const {
        return (word_of(bit).load(std::memory_order_acquire) >> (bit % 64) & 1) != 0;
    }
    bool all_of(uint64_t first, uint64_t end) const {
        for (uint64_t bit = first; bit < end;) {
            const uint64_t mask = mask_of(bit, end);
            if ((word_of(bit).load(std::memory_order_acquire) & mask) != mask) return false;
            bit = (bit / 64 + 1) * 64;
        }
        return true;
    }
    void set(uint64_t bit) {
        const uint64_t mask = uint64_t{1} << (bit % 64);
        const uint64_t before = word_of(bit).fetch_or(mask, std::memory_order_acq_rel);
        if ((before & mask) == 0) unset_.fetch_sub(1, std::memory_order_acq_rel);
    }
    static size_t bytes(uint64_t count) { return static_cast<size_t>(count / 64 + 1) * 8; }

  private:
    std::atomic<uint64_t>& word_of(uint64_t bit) const {
        return words_[static_cast<size_t>(bit / 64)];
    }
    // A mask of the bits in [bit, end) that are in the same word as `bit`.
    static uint64_t mask_of(uint64_t bit, uint64_t end) {
        const uint64_t upto = std::min(end, (bit / 64 + 1) * 64) - bit;
        return (upto == 64 ? ~uint64_t{0} : (uint64_t{1} << upto) - 1) << (bit % 64);
    }

    const std::unique_ptr<std::atomic<uint64_t>[]> words_;
    std::atomic<uint64_t> unset_;
};

// The memory mapping of a whole file. Counts towards the store's limits on mappings.
class FileMap {
  public:
    // `start` is that of base::File.
    FileMap(std::shared_ptr<BlobDirectory> directory, uint64_t start, uint64_t size)
        : directory_(std::move(directory)),
          counted_bytes_(size),
          lead_(static_cast<size_t>(
              start % (size < kHugePageBytes ? base::system::kMapAlignment : kHugePageBytes))),
          heat_(static_cast<size_t>((lead_ + size) / kHugePageBytes)) {
        const uint64_t bytes_max = directory_->options.mapped_bytes_max;
        const bool few = directory_->maps.fetch_add(1) < directory_->options.maps_max;
        const uint64_t others = directory_->mapped_bytes.fetch_add(size);
        allowed_ = few && size <= bytes_max && others <= bytes_max - size;
    }
    ~FileMap() {
        if (data_ != nullptr) {
            base::system::strict::note_unmapped(mapping());
            base::system::unmap_file(mapping(), lead_ + size_);
        }
        directory_->maps.fetch_sub(1);
        directory_->mapped_bytes.fetch_sub(counted_bytes_);
    }
    FileMap(const FileMap&) = delete;
    FileMap& operator=(const FileMap&) = delete;

    // Returns false, not an error, if a limit is reached or the address space is full. The blob
    // store then opens the blob as cold.
    Result<bool> map(const base::File& file);
    BlobDirectory& directory() const { return *directory_; }
    const uint8_t* data() const { return data_; }
    size_t size() const { return size_; }
    // Loads the file's bytes [offset, offset + size) into memory, or returns the read error.
    Status populate(uint64_t offset, uint64_t size, const std::string& path) const;
    void note_small_read(uint64_t offset, uint64_t size) const;
    void prefer_huge_pages() const { base::system::prefer_huge_pages(mapping(), lead_ + size_); }
    void end_moves() const {
        for (auto& each : heat_) each.store(kHotPages, std::memory_order_relaxed);
    }
    size_t heap_bytes() const { return heat_.size(); }

  private:
    uint8_t* mapping() const { return data_ - lead_; }

    const std::shared_ptr<BlobDirectory> directory_;  // shared with the store
    const uint64_t counted_bytes_;
    const size_t lead_;  // the mapping of a bundle's member begins so much earlier
    // For each huge page, the pages that small reads have touched, up to kHotPages. Counts that
    // threads lose by racing do not matter.
    mutable std::vector<std::atomic<uint8_t>> heat_;
    uint8_t* data_ = nullptr;
    size_t size_ = 0;
    bool allowed_ = false;
};

class CachedBlob final : public Blob {
  public:
    CachedBlob(BlobFile file, std::unique_ptr<FileMap> map)
        : file_(std::move(file)),
          map_(std::move(map)),
          pages_(file_.layout().page_count),
          table_pages_(file_.layout().table_page_count) {}

    uint64_t content_bytes() const override { return file_.layout().content_bytes; }
    Placement placement() const override { return Placement::cached; }
    Result<BlobView> read(uint64_t offset, uint64_t size) const override;
    const uint8_t* peek(uint64_t offset, uint64_t size) const override;
    bool announce(uint64_t offset, uint64_t size) const override;
    Status load_for_short_use() const override;
    Status verify() const override;
    size_t heap_bytes() const override;
    size_t mapped_bytes() const override { return map_->size(); }
    const BlobIdentity& identity() const override { return file_.identity(); }

  private:
    Bytes mapped_page(uint64_t offset) const {
        return Bytes(map_->data() + offset, kBlobPageBytes);
    }
    Status verify_pages(uint64_t first, uint64_t end) const;
    Status verify_extent(uint64_t first, uint64_t end) const;
    // Returns the verified table page that covers `page`.
    Result<Bytes> table_page_of(uint64_t page) const;

    const BlobFile file_;
    const std::unique_ptr<const FileMap> map_;
    mutable AtomicBits pages_;
    mutable AtomicBits table_pages_;
};

size_t CachedBlob::heap_bytes() const {
    const BlobLayout& layout = file_.layout();
    return sizeof(*this) + file_.heap_bytes() + map_->heap_bytes() +
           AtomicBits::bytes(layout.page_count) + AtomicBits::bytes(layout.table_page_count);
}

Result<BlobView> CachedBlob::read(uint64_t offset, uint64_t size) const {
    GRAPE_TRY(check_blob_range(file_.path(), content_bytes(), offset, size));
    if (size != 0 && !pages_.all()) {
        GRAPE_TRY(verify_pages(offset / kBlobPageBytes, (offset + size - 1) / kBlobPageBytes + 1));
    }
    if (size <= kSmallReadBytes) map_->note_small_read(BlobLayout::page_offset(0) + offset, size);
    return BlobView(
        Bytes(map_->data() + BlobLayout::page_offset(0) + offset, static_cast<size_t>(size)));
}

const uint8_t* CachedBlob::peek(uint64_t offset, uint64_t size) const {
    GRAPE_DCHECK(size != 0 && offset + size <= content_bytes());
    const uint64_t end = (offset + size - 1) / kBlobPageBytes + 1;
    if (!pages_.all() && !pages_.all_of(offset / kBlobPageBytes, end)) return nullptr;
    if (size <= kSmallReadBytes) map_->note_small_read(BlobLayout::page_offset(0) + offset, size);
    return map_->data() + BlobLayout::page_offset(0) + offset;
}

// The CPU itself prefetches the rest.
bool CachedBlob::announce(uint64_t offset, uint64_t size) const {
    constexpr uint64_t kBytesMax = 1024, kLine = 64;
    const uint8_t* const from = map_->data() + BlobLayout::page_offset(0) + offset;
    for (uint64_t i = 0; i < std::min(size, kBytesMax); i += kLine)
        base::system::prefetch_far(from + i);
    return false;
}

Status CachedBlob::load_for_short_use() const {
    map_->end_moves();
    return verify_pages(0, file_.layout().page_count);
}

Status CachedBlob::verify_pages(uint64_t first, uint64_t end) const {
    while (first < end) {
        const uint64_t extent_end = std::min(end, (first / kExtentPages + 1) * kExtentPages);
        if (!pages_.all_of(first, extent_end)) GRAPE_TRY(verify_extent(first, extent_end));
        first = extent_end;
    }
    return {};
}

Status CachedBlob::verify_extent(uint64_t first, uint64_t end) const {
    GRAPE_TRY(map_->populate(BlobLayout::page_offset(first), (end - first) * kBlobPageBytes,
                             file_.path()));
    Bytes table;
    for (uint64_t page = first; page < end; ++page) {
        if (table.empty() || page % kHeadersPerTablePage == 0) {
            GRAPE_ASSIGN(table, table_page_of(page));
        }
        if (pages_.get(page)) continue;
        const Bytes bytes = mapped_page(BlobLayout::page_offset(page));
        const auto slot = static_cast<size_t>(page % kHeadersPerTablePage);
        GRAPE_TRY(file_.check_content_page(page, bytes, checksum_in_table_page(table, slot)));
        pages_.set(page);
    }
    return {};
}

Result<Bytes> CachedBlob::table_page_of(uint64_t page) const {
    const uint64_t table_page = page / kHeadersPerTablePage;
    const uint64_t offset = file_.layout().table_page_offset(table_page);
    const Bytes bytes = mapped_page(offset);
    if (table_pages_.get(table_page)) return bytes;
    GRAPE_TRY(map_->populate(offset, kBlobPageBytes, file_.path()));
    GRAPE_TRY(file_.check_table_page(table_page, bytes));
    table_pages_.set(table_page);
    return bytes;
}

Status CachedBlob::verify() const {
    return verify_blob_file(map_->directory(), file_.identity(), file_.name().kind);
}

Result<bool> FileMap::map(const base::File& file) {
    if (!allowed_) return false;
    const auto size = static_cast<size_t>(counted_bytes_);
    base::FileFaults* faults = directory_->options.faults;
    size_t bytes = size;
    if (faults != nullptr) {
        const int error = faults->before(base::FileOperation::map, file.path(), &bytes);
        if (error != 0) return base::errno_status(error, "map", file.path());
    }
    uint8_t* mapped = nullptr;
    const int error = base::system::map_file(file.descriptor(), file.start() - lead_, lead_ + size,
                                             false, mapped);
    if (error == ENOMEM) return false;
    if (error != 0) return base::errno_status(error, "map", file.path());
    base::system::strict::note_mapped(file.descriptor(), mapped);
    data_ = mapped + lead_;
    size_ = size;
    return true;
}

void FileMap::note_small_read(uint64_t offset, uint64_t size) const {
    const auto index = static_cast<size_t>((lead_ + offset) / kHugePageBytes);
    if (index >= heat_.size()) return;
    const uint8_t before = heat_[index].load(std::memory_order_relaxed);
    if (before == kHotPages) return;
    const uint64_t after = std::min(kHotPages, before + 1 + size / kBlobPageBytes);
    // Many stretches become hot at once. A pause as long as the last move spreads them over the
    // requests.
    static std::atomic<uint64_t> next_move_us = 0;
    const uint64_t now_us = after < kHotPages ? 0 : base::Clock::system().monotonic_us();
    if (after == kHotPages && now_us < next_move_us.load(std::memory_order_relaxed)) return;
    heat_[index].store(static_cast<uint8_t>(after), std::memory_order_relaxed);
    if (after < kHotPages) return;
    const bool has_moved = base::system::move_to_huge_page(mapping() + index * kHugePageBytes);
    next_move_us.store(2 * base::Clock::system().monotonic_us() - now_us,
                       std::memory_order_relaxed);
    if (has_moved) return;
    // A failure does no harm, but may be as slow as a move.
    end_moves();
}

Status FileMap::populate(uint64_t offset, uint64_t size, const std::string& path) const {
    base::FileFaults* faults = directory_->options.faults;
    size_t bytes = static_cast<size_t>(size);
    int error = faults == nullptr ? 0 : faults->before(base::FileOperation::map, path, &bytes);
    if (error == 0) error = base::system::load_pages(data_ + offset, static_cast<size_t>(size));
    // The kernel does not support the call or was interrupted: page faults will load the pages
    // instead.
    if (error == 0 || error == EINVAL || error == EINTR || error == EAGAIN) return {};
    if (error == ENOMEM) return base::errno_status(error, "read", path);
    return Status::make_io("read: ", path, ": cannot read ", size, " bytes at offset ", offset);
}

}  // namespace

Result<std::shared_ptr<Blob>> open_cached_blob(std::shared_ptr<BlobDirectory> directory,
                                               OpenedBlobFile& opened) {
    GRAPE_DCHECK(opened.descriptor.start() % kMappedAlignment == 0);
    auto map = std::make_unique<FileMap>(std::move(directory), opened.descriptor.start(),
                                         opened.file.identity().size_bytes);
    GRAPE_ASSIGN(const bool mapped, map->map(opened.descriptor));
    if (!mapped) return std::shared_ptr<Blob>();
    // A request reads too few payloads to gain from huge pages.
    if (opened.file.name().kind == BlobKind::payloads) map->end_moves();
    // A search reads hundreds of places in an index, and many systems cannot move pages of files. A
    // file that may not stay in memory would be read again in far too large steps.
    if (opened.file.name().kind == BlobKind::graph && map->size() >= kHugePageBytes &&
        map->size() <= base::system::usable_machine().memory_bytes / 8)
        map->prefer_huge_pages();
    return std::shared_ptr<Blob>(
        std::make_shared<CachedBlob>(std::move(opened.file), std::move(map)));
}

}  // namespace grape::storage::blobs
