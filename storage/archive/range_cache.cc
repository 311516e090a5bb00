#include "storage/archive/range_cache.h"

#include <algorithm>
#include <array>

#include "core/base/checksum.h"

namespace grape::storage::archive {

using base::File;
using base::MutexLock;
using base::Result;
using base::Status;

namespace {

constexpr uint64_t kParts = 16, kExtentBytesMax = 64u << 10;
constexpr std::string_view kPartSuffix = ".cache";
// In a file, these come before each extent: object, offset, size and checksum.
constexpr size_t kExtentHeaderBytes = 4 * sizeof(uint64_t);

uint64_t checksum_of(std::pair<uint64_t, uint64_t> key, base::Bytes bytes) {
    return base::checksum(bytes, key.first + key.second);
}

}  // namespace

// Written bytes never change, so they can be read without the lock.
struct RangeCache::Part {
    uint64_t number = 0, size = 0;
    bool is_growing = false;
    File file;
    std::unique_ptr<uint8_t[]> memory;
    std::vector<Key> keys;

    bool read(uint64_t position, base::MutableBytes out) const {
        if (memory == nullptr) return file.read_at(position, out).ok();
        std::copy_n(memory.get() + position, out.size(), out.begin());
        return true;
    }
};

RangeCache::RangeCache(uint64_t bytes_max)
    : bytes_max_(bytes_max),
      part_bytes_(std::max(bytes_max / kParts, kExtentBytesMax + kExtentHeaderBytes)) {}

RangeCache::~RangeCache() = default;

Result<std::unique_ptr<RangeCache>> RangeCache::open(const base::Path& folder, uint64_t bytes_max) {
    constexpr int kHandlesMax = 64;
    auto cache = std::make_unique<RangeCache>(bytes_max);
    for (int number = 1;; ++number) {
        cache->folder_ = folder / base::cat("ranges-", number);
        const Status locked = cache->lock_.take(cache->folder_);
        if (locked.ok()) break;
        if (locked.code() != base::Code::busy || number == kHandlesMax) return locked;
    }
    base::restrict_permissions(cache->folder_);
    GRAPE_TRY(cache->load());
    return cache;
}

Status RangeCache::load() {
    GRAPE_ASSIGN(const std::vector<uint64_t> numbers,
                 base::list_numbered(folder_, kPartSuffix, nullptr));
    const MutexLock lock(mutex_);
    for (const uint64_t number : numbers) {
        const auto part = std::make_shared<Part>();
        part->number = last_part_ = number;
        GRAPE_ASSIGN(part->file, File::open(folder_ / base::numbered_name(number, kPartSuffix),
                                            File::Mode::change, nullptr));
        GRAPE_ASSIGN(part->size, part->file.size());
        parts_.push_back(part);
        uint64_t at = 0;
        for (std::array<uint8_t, kExtentHeaderBytes> header; part->read(at, header);) {
            base::ByteReader in(base::as_text(header));
            const Key key{in.le<uint64_t>(), in.le<uint64_t>()};
            const Extent extent{part, at + header.size(), in.le<uint64_t>(), in.le<uint64_t>()};
            if (extent.size == 0 || extent.size > kExtentBytesMax) break;
            extents_[key] = extent;
            part->keys.push_back(key);
            at = extent.position + extent.size;
        }
        part->is_growing = at == part->size;
    }
    drop_old_parts(0);
    return {};
}

RangeCache::Extents::const_iterator RangeCache::find(const Key& key) const {
    auto found = extents_.upper_bound(key);
    if (found == extents_.begin()) return extents_.end();
    --found;
    const bool covers =
        found->first.first == key.first && key.second - found->first.second < found->second.size;
    return covers ? found : extents_.end();
}

bool RangeCache::has(uint64_t object, uint64_t offset, uint64_t size) const {
    const MutexLock lock(mutex_);
    for (uint64_t at = offset; at < offset + size;) {
        const auto found = find({object, at});
        if (found == extents_.end()) return false;
        at = found->first.second + found->second.size;
    }
    return true;
}

bool RangeCache::check_and_renew(const Key& key, const Extent& extent) {
    std::vector<uint8_t> bytes(static_cast<size_t>(extent.size));
    const bool is_intact = extent.part->read(extent.position, bytes) &&
                           (!extent.checksum || *extent.checksum == checksum_of(key, bytes));
    const MutexLock lock(mutex_);
    const auto found = extents_.find(key);
    if (found == extents_.end() || found->second.part != extent.part) return is_intact;
    if (!is_intact) {
        extents_.erase(found);
    } else if (extent.checksum) {
        found->second.checksum.reset();
    } else {
        append(key, bytes);
    }
    return is_intact;
}

bool RangeCache::read(uint64_t object, uint64_t offset, base::MutableBytes out) {
    while (!out.empty()) {
        Key key;
        Extent extent;
        bool is_old = false;
        {
            const MutexLock lock(mutex_);
            const auto found = find({object, offset});
            if (found == extents_.end()) return false;
            key = found->first;
            extent = found->second;
            is_old = last_part_ - extent.part->number >= kParts * 3 / 4;
        }
        if ((is_old || extent.checksum) && !check_and_renew(key, extent)) return false;
        const uint64_t skipped = offset - key.second;
        const auto size =
            static_cast<size_t>(std::min<uint64_t>(out.size(), extent.size - skipped));
        if (!extent.part->read(extent.position + skipped, out.first(size))) return false;
        out = out.subspan(size);
        offset += size;
    }
    return true;
}

void RangeCache::add(uint64_t object, uint64_t offset, base::Bytes bytes) {
    while (!bytes.empty()) {
        const MutexLock lock(mutex_);
        const Key key{object, offset};
        uint64_t size = std::min<uint64_t>(bytes.size(), kExtentBytesMax);
        if (const auto found = find(key); found != extents_.end()) {
            size = std::min(size, found->first.second + found->second.size - offset);
        } else {
            const auto next = extents_.upper_bound(key);
            if (next != extents_.end() && next->first.first == object)
                size = std::min(size, next->first.second - offset);
            append(key, bytes.first(static_cast<size_t>(size)));
        }
        bytes = bytes.subspan(static_cast<size_t>(size));
        offset += size;
    }
}

void RangeCache::clear() {
    const MutexLock lock(mutex_);
    drop_old_parts(bytes_max_ + 1);
}

void RangeCache::drop_old_parts(uint64_t more_bytes) {
    uint64_t total = more_bytes;
    for (const auto& part : parts_) total += std::max(part->size, part_bytes_);
    for (; total > bytes_max_ && !parts_.empty(); parts_.pop_front()) {
        const std::shared_ptr<Part>& part = parts_.front();
        for (const Key& key : part->keys) {
            const auto found = extents_.find(key);
            if (found != extents_.end() && found->second.part == part) extents_.erase(found);
        }
        total -= std::max(part->size, part_bytes_);
        if (folder_.empty()) continue;
        if (part.use_count() == 1) part->file.close();  // Windows deletes no open file
        static_cast<void>(
            base::remove_file(folder_ / base::numbered_name(part->number, kPartSuffix), nullptr));
    }
}

void RangeCache::append(const Key& key, base::Bytes bytes) {
    const uint64_t size = kExtentHeaderBytes + bytes.size();
    if (parts_.empty() || !parts_.back()->is_growing || parts_.back()->size + size > part_bytes_) {
        drop_old_parts(part_bytes_);
        const auto part = std::make_shared<Part>();
        part->number = ++last_part_;
        part->is_growing = true;
        if (folder_.empty()) {
            part->memory.reset(new uint8_t[static_cast<size_t>(part_bytes_)]);
        } else {
            const base::Path path = folder_ / base::numbered_name(part->number, kPartSuffix);
            if (!File::open(path, File::Mode::create, nullptr).ok()) return;
            Result<File> file = File::open(path, File::Mode::change, nullptr);
            if (!file.ok()) return;
            part->file = std::move(file).value();
        }
        parts_.push_back(part);
    }
    const std::shared_ptr<Part>& part = parts_.back();
    const uint64_t position = part->size + kExtentHeaderBytes;
    if (part->memory != nullptr) {
        std::ranges::copy(bytes, part->memory.get() + position);
    } else {
        std::string header;
        for (const uint64_t number :
             {key.first, key.second, uint64_t{bytes.size()}, checksum_of(key, bytes)})
            base::append_le(header, number);
        const base::Bytes pieces[] = {base::as_bytes(header), bytes};
        if (!part->file.write_at(part->size, pieces).ok()) return;
    }
    part->size += size;
    part->keys.push_back(key);
    extents_[key] = {part, position, bytes.size()};
}

}  // namespace grape::storage::archive
