#include <algorithm>
#include <iterator>
#include <tuple>

#include "storage/blobs/blob_disk.h"

namespace grape::storage::blobs {

using base::Bytes;
using base::MutableBytes;
using base::Result;
using base::Status;

namespace {

constexpr uint64_t kFrameBytes = kBlobPageBytes + kBlobFooterBytes;  // size of an empty blob's file

}  // namespace

std::string blob_file_name(uint64_t file_number, BlobKind kind) {
    for (const BlobSuffix& each : kBlobSuffixes) {
        if (each.kind == kind) return base::numbered_name(file_number, each.suffix);
    }
    return {};
}

base::Path BlobDirectory::path_of(uint64_t file_number, BlobKind kind) const {
    const auto named = options.names.find(file_number);
    return options.directory /
           (named != options.names.end() ? named->second : blob_file_name(file_number, kind));
}

void announce_frame(AnyFile file, uint64_t size_bytes) {
    if (size_bytes < kFrameBytes || size_bytes > kBlobContentBytesMax) return;
    const uint64_t index_offset =
        std::min(BlobLayout::of_file(size_bytes).index_offset, size_bytes);
    file.begin_reading(0, kBlobPageBytes);
    file.begin_reading(index_offset, size_bytes - index_offset);
}

void announce_content(AnyFile file, const BlobLayout& layout, uint64_t offset, uint64_t size) {
    if (size == 0 || offset >= layout.content_bytes) return;
    const uint64_t first = offset / kBlobPageBytes,
                   last = (offset + std::min(size, layout.content_bytes - offset) - 1) /
                          kBlobPageBytes;
    const uint64_t first_table = first / kHeadersPerTablePage;
    file.begin_reading(layout.table_page_offset(first_table),
                       (last / kHeadersPerTablePage - first_table + 1) * kBlobPageBytes);
    file.begin_reading(BlobLayout::page_offset(first), (last - first + 1) * kBlobPageBytes);
}

DescriptorCache::Entry DescriptorCache::find(const std::string& path) {
    const base::MutexLock lock(mutex_);
    const auto found = places_.find(path);
    if (found == places_.end()) return nullptr;
    entries_.splice(entries_.begin(), entries_, found->second);
    return entries_.front();
}

void DescriptorCache::drop(Entries::iterator entry) {
    places_.erase((*entry)->path());
    entries_.erase(entry);
}

Result<std::shared_ptr<const base::File>> DescriptorCache::open(const base::Path& path) {
    if (Entry kept = find(path.text())) return kept;
    GRAPE_ASSIGN(base::File file, base::File::open(path, base::File::Mode::read, faults_));
    auto opened = std::make_shared<const base::File>(std::move(file));
    if (!base::system::has_spare_descriptors(opened->descriptor())) return opened;
    const base::MutexLock lock(mutex_);
    // If another thread has opened the same file in the meantime, keep that entry.
    entries_.push_front(opened);
    if (!places_.try_emplace(opened->path(), entries_.begin()).second) entries_.pop_front();
    while (entries_.size() > descriptors_max_) drop(std::prev(entries_.end()));
    return opened;
}

void DescriptorCache::forget(const std::string& path) {
    const base::MutexLock lock(mutex_);
    const auto found = places_.find(path);
    if (found != places_.end()) drop(found->second);
}

Status BlobFile::find_key(const crypto::Keyring* keys) {
    if (keys == nullptr) return {};
    const Result<crypto::Key> key = keys->file_key(name_.key_id, name_.file_number);
    if (!key.ok()) return damaged(key.status());
    key_ = *key;
    return {};
}

Result<BlobFile> BlobFile::assume(std::string path, const BlobName& name,
                                  const BlobIdentity& identity, const crypto::Keyring* keys) {
    BlobFile blob;
    blob.path_ = std::move(path);
    blob.name_ = name;
    blob.identity_ = identity;
    blob.layout_ = BlobLayout::of_file(std::min(identity.size_bytes, kBlobContentBytesMax));
    GRAPE_TRY(blob.find_key(keys));
    return blob;
}

Result<BlobFile> BlobFile::check(AnyFile file, BlobName name, const BlobIdentity& identity,
                                 const crypto::Keyring* keys) {
    BlobFile blob;
    blob.path_ = file.path();
    blob.identity_ = identity;
    GRAPE_ASSIGN(const uint64_t size, file.size());
    if (size != identity.size_bytes || size < kFrameBytes) {
        return Status::make_corrupt(file.path(), ": file size is ", size, " bytes, expected ",
                                    identity.size_bytes);
    }
    if (file.is_far()) announce_frame(file, size);
    BlobPage header;
    GRAPE_TRY(file.read_at(0, header));
    if (keys != nullptr) name.key_id = blob_key_id(header);
    blob.name_ = name;
    if (Status checked = check_blob_header(name, header); !checked.ok())
        return blob.damaged(checked);
    BlobFooter footer;
    GRAPE_TRY(file.read_at(size - kBlobFooterBytes, footer));
    Result<BlobLayout> layout = decode_blob_footer(name, footer);
    if (!layout.ok()) return blob.damaged(layout.status());
    blob.layout_ = *layout;
    if (layout->file_bytes != size) {
        return Status::make_corrupt(file.path(), ": file size is ", size,
                                    " bytes, but its footer says ", layout->file_bytes);
    }
    std::vector<uint8_t> index(static_cast<size_t>(layout->footer_offset - layout->index_offset));
    GRAPE_TRY(file.read_at(layout->index_offset, index));
    Result<std::vector<uint64_t>> checksums = decode_blob_index(name, index, footer);
    if (!checksums.ok()) return blob.damaged(checksums.status());
    blob.index_ = std::move(checksums).value();
    if (blob_root_checksum(name, header, index, footer) != identity.root_checksum) {
        return Status::make_corrupt(file.path(),
                                    ": not the file that the store refers to (different checksum)");
    }
    GRAPE_TRY(blob.find_key(keys));
    return blob;
}

Status check_blob_range(const std::string& path, uint64_t content_bytes, uint64_t offset,
                        uint64_t size) {
    if (offset <= content_bytes && size <= content_bytes - offset) return {};
    return Status::make_invalid(path, ": cannot read ", size, " bytes at offset ", offset,
                                ": the content has only ", content_bytes, " bytes");
}

Status BlobFile::check_table_page(uint64_t table_page, Bytes bytes) const {
    if (index_.empty()) return {};
    if (table_page_checksum(name_, table_page, bytes) == index_[static_cast<size_t>(table_page)])
        return {};
    return Status::make_corrupt(path_, ": page ", table_page, " of the page table is damaged");
}

Status BlobFile::check_content_page(uint64_t page, Bytes bytes, uint64_t expected) const {
    if (content_page_checksum(name_, page, bytes) == expected) return {};
    return Status::make_corrupt(path_, ": page ", page, " is damaged");
}

BlockCache::Block BlobFile::keep_table(Bytes page, BlockCache* cache,
                                       const BlockCache::Key& key) const {
    const size_t size = key_ ? page.size() : kHeadersPerTablePage * sizeof(uint64_t);
    const std::shared_ptr<uint8_t[]> out = BlockCache::allocate(size);
    if (key_) std::ranges::copy(page, out.get());
    for (size_t slot = 0; !key_ && slot < kHeadersPerTablePage; ++slot) {
        base::store_le(out.get() + slot * sizeof(uint64_t), checksum_in_table_page(page, slot));
    }
    if (cache != nullptr) cache->offer(key, out, size);
    return out;
}

std::pair<uint64_t, uint64_t> BlobFile::tables_to_read(uint64_t table_page,
                                                       const BlockCache* cache) const {
    constexpr uint64_t kAtOnce = 8;
    if (cache == nullptr || !cache->has_room_for_tables()) return {table_page, 1};
    const uint64_t first = table_page / kAtOnce * kAtOnce;
    return {first, std::min(kAtOnce, layout_.table_page_count - first)};
}

Result<BlockCache::Block> BlobFile::read_table(AnyFile file, BlockCache* cache,
                                               const BlockCache::Key& key) const {
    if (cache != nullptr) {
        if (BlockCache::Block kept = cache->find(key)) return kept;
    }
    auto [first, count] = tables_to_read(key.first, file.is_far() ? nullptr : cache);
    std::vector<uint8_t> pages(static_cast<size_t>(count) * kBlobPageBytes);
    Status read = file.read_at(layout_.table_page_offset(first), pages);
    if (!read.ok() && count > 1) {  // a bad sector may affect only a neighbour
        std::tie(first, count) = std::pair(key.first, 1);
        read = file.read_at(layout_.table_page_offset(first),
                            MutableBytes(pages).first(kBlobPageBytes));
    }
    GRAPE_TRY(read);
    BlockCache::Block out;
    for (size_t i = 0; i < count; ++i) {
        const Bytes page = Bytes(pages).subspan(i * kBlobPageBytes, kBlobPageBytes);
        const Status checked = check_table_page(first + i, page);
        if (first + i == key.first) GRAPE_TRY(checked);
        if (!checked.ok()) continue;
        BlockCache::Block kept = keep_table(page, cache, {key.blob, first + i, 0});
        if (first + i == key.first) out = std::move(kept);
    }
    return out;
}

Status BlobFile::read_pages(AnyFile file, uint64_t first, MutableBytes out, BlockCache* cache,
                            uint64_t blob) const {
    if (file.is_far() && !out.empty()) {
        // One round of requests must bring the pages and their checksums.
        const uint64_t table = first / kHeadersPerTablePage,
                       last = (first + out.size() / kBlobPageBytes - 1) / kHeadersPerTablePage;
        const bool is_kept = cache != nullptr && table == last && cache->find({blob, table, 0});
        if (!is_kept)
            file.begin_reading(layout_.table_page_offset(table),
                               (last - table + 1) * kBlobPageBytes);
        GRAPE_TRY(file.read_at(BlobLayout::page_offset(first), out));
    }
    uint64_t page = first;
    while (!out.empty()) {
        const uint64_t table_page = page / kHeadersPerTablePage;
        GRAPE_ASSIGN(const BlockCache::Block kept, read_table(file, cache, {blob, table_page, 0}));
        const Bytes table(kept.get(), key_ ? kBlobPageBytes : 0);
        const auto pages = static_cast<size_t>((table_page + 1) * kHeadersPerTablePage - page);
        MutableBytes part = out.first(std::min(out.size(), pages * kBlobPageBytes));
        if (!file.is_far()) GRAPE_TRY(file.read_at(BlobLayout::page_offset(page), part));
        out = out.subspan(part.size());
        for (; !part.empty(); part = part.subspan(kBlobPageBytes), ++page) {
            const auto slot = static_cast<size_t>(page % kHeadersPerTablePage);
            const uint64_t expected =
                key_ ? checksum_in_table_page(table, slot)
                     : base::load_le<uint64_t>(kept.get() + slot * sizeof(uint64_t));
            GRAPE_TRY(check_content_page(page, part.first(kBlobPageBytes), expected));
            if (!key_) continue;
            const Status status =
                decrypt_content_page(*key_, page, part.first(kBlobPageBytes), table);
            if (!status.ok()) return status.with_context(base::cat(path_, ": page ", page));
        }
    }
    return {};
}

Status BlobFile::read_all(AnyFile file) const {
    const auto pages_max =
        static_cast<size_t>(std::min<uint64_t>(layout_.page_count, kHeadersPerTablePage));
    std::vector<uint8_t> buffer(pages_max * kBlobPageBytes);
    for (uint64_t page = 0; page < layout_.page_count; page += kHeadersPerTablePage) {
        const auto pages =
            static_cast<size_t>(std::min<uint64_t>(pages_max, layout_.page_count - page));
        GRAPE_TRY(read_pages(file, page, MutableBytes(buffer).first(pages * kBlobPageBytes)));
    }
    return {};
}

Result<OpenedBlobFile> open_blob_file(const BlobDirectory& directory, const BlobIdentity& identity,
                                      BlobKind kind) {
    const BlobName name{directory.options.database_id, identity.written_number(), kind};
    const base::Path path = directory.path_of(identity.file_number, kind);
    std::shared_ptr<const FarFile> far = directory.find_far(identity.file_number);
    Result<base::File> file =
        far ? base::File()
            : base::File::open(path, base::File::Mode::read, directory.options.faults);
    if (!file.ok()) {
        if (file.status().code() != base::Code::not_found) return file.status();
        far = directory.find_far(identity.file_number);  // it may have just left
        if (far == nullptr) return Status::make_corrupt(path, ": the file is missing");
    }
    if (far != nullptr) {
        GRAPE_ASSIGN(BlobFile checked,
                     BlobFile::check(*far, name, identity, directory.options.keys.get()));
        return OpenedBlobFile{{}, std::move(checked), std::move(far)};
    }
    GRAPE_ASSIGN(BlobFile checked,
                 BlobFile::check(*file, name, identity, directory.options.keys.get()));
    return OpenedBlobFile{std::move(file).value(), std::move(checked)};
}

Status verify_blob_file(const BlobDirectory& directory, const BlobIdentity& identity,
                        BlobKind kind) {
    GRAPE_ASSIGN(const OpenedBlobFile opened, open_blob_file(directory, identity, kind));
    return opened.file.read_all(opened.far ? AnyFile(*opened.far) : AnyFile(opened.descriptor));
}

}  // namespace grape::storage::blobs
