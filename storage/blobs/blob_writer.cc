// Writes blob files. A writer buffers one *step* of content, and keeps the 8-byte checksum of each
// page in memory until finish() writes the page table. If append() has a whole step left to write
// while the buffer is empty, it writes directly from the caller's memory, unless it has to encrypt
// the bytes.
#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/system/memory.h"
#include "storage/blobs/blob_disk.h"

namespace grape::storage::blobs {
namespace {

using base::Bytes;
using base::Result;
using base::Status;

constexpr size_t kBufferBytes = 256u << 10;
static_assert(kBufferBytes % kBlobPageBytes == 0);
// After a MiB or a larger step, wait until the disk has the previous one, then start writing this
// one to the disk. Otherwise the kernel would write a large file all at once, and the fsync of a
// small commit could wait behind it for 10 ms or more.
constexpr size_t kOnItsWayBytes = 1u << 20;
static_assert(kOnItsWayBytes % kBlobPageBytes == 0);

class DiskBlobWriter final : public BlobWriter {
  public:
    DiskBlobWriter(std::shared_ptr<BlobDirectory> directory, const BlobName& name,
                   const std::optional<crypto::Key>& key, base::File file)
        : directory_(std::move(directory)),
          name_(name),
          path_(directory_->path_of(name.file_number, name.kind)),
          key_(key),
          file_(std::move(file)),
          sends_on_(file_.can_begin_writing()) {
        buffer_.reserve(kBufferBytes);
    }
    ~DiskBlobWriter() override;

    Status append(Bytes bytes) override;
    Result<BlobIdentity> finish() override;

  private:
    Status usable() const;
    size_t step_bytes() const;
    Status append_checked(Bytes bytes);
    // Writes whole pages after those already in the file.
    Status write_pages(Bytes pages);
    Status send_on(uint64_t end);
    Status flush();
    Result<BlobIdentity> write_frame();
    // Writes the page table and returns the checksums of its pages.
    Result<std::vector<uint64_t>> write_table(const BlobLayout& layout);

    const std::shared_ptr<BlobDirectory> directory_;
    const BlobName name_;
    const base::Path path_;
    const std::optional<crypto::Key> key_;
    base::File file_;
    const bool sends_on_;
    std::vector<uint8_t> buffer_;
    std::vector<uint64_t> checksums_;  // of the pages already written
    std::vector<crypto::Seal> seals_;  // of the same pages, if they are encrypted
    // File offsets: everything before `arrived_` was written to the disk, and the kernel is now
    // writing the bytes from there to `sent_`.
    uint64_t arrived_ = 0, sent_ = 0;
    Status failed_;      // the first failure, or that the blob is finished
    bool busy_ = false;  // stays true if std::bad_alloc interrupts a call
    bool finished_ = false;
};

DiskBlobWriter::~DiskBlobWriter() {
    if (finished_) return;
    file_.close();
    // If this fails, the next open of the database removes the file.
    static_cast<void>(base::remove_file(path_, directory_->options.faults));
}

Status DiskBlobWriter::usable() const {
    if (busy_) return Status::make_nomem(file_.path(), ": an earlier write ran out of memory");
    return failed_;
}

Status DiskBlobWriter::write_pages(Bytes pages) {
    uint64_t offset = BlobLayout::page_offset(checksums_.size());
    for (Bytes rest = pages; !rest.empty(); rest = rest.subspan(kBlobPageBytes)) {
        const uint64_t page = checksums_.size();
        checksums_.push_back(content_page_checksum(name_, page, rest.first(kBlobPageBytes)));
    }
    if (pages.empty()) return {};
    GRAPE_TRY(file_.write_at(offset, pages));
    return send_on(offset + pages.size());
}

// Makes the kernel start writing to the disk if at least 1 MiB was added since the last time. `end`
// is the file offset after the last write_at().
Status DiskBlobWriter::send_on(uint64_t end) {
    if (!sends_on_ || end - sent_ < kOnItsWayBytes) return {};
    GRAPE_TRY(file_.wait_for_writing(arrived_, sent_ - arrived_));
    GRAPE_TRY(file_.begin_writing(sent_, end - sent_));
    arrived_ = std::exchange(sent_, end);
    return {};
}

Status DiskBlobWriter::flush() {
    buffer_.resize((buffer_.size() + kBlobPageBytes - 1) / kBlobPageBytes * kBlobPageBytes);
    for (size_t at = 0; key_ && at < buffer_.size(); at += kBlobPageBytes) {
        const base::MutableBytes page(&buffer_[at], kBlobPageBytes);
        GRAPE_ASSIGN(const crypto::Seal seal, encrypt_content_page(*key_, seals_.size(), page));
        seals_.push_back(seal);
    }
    GRAPE_TRY(write_pages(buffer_));
    buffer_.clear();
    return {};
}

// Some file systems keep what one call has written to a whole huge page in such a page. Searches of
// the mapped file are then about a tenth faster.
size_t DiskBlobWriter::step_bytes() const {
    constexpr size_t kHuge = base::system::kHugePageBytes;
    if (key_ || !sends_on_ || (name_.kind != BlobKind::vectors && name_.kind != BlobKind::graph))
        return kBufferBytes;
    const uint64_t offset = BlobLayout::page_offset(checksums_.size());
    const size_t step = offset < kHuge ? kBufferBytes : kHuge;
    return step - static_cast<size_t>(offset % step);
}

Status DiskBlobWriter::append_checked(Bytes bytes) {
    while (!bytes.empty()) {
        const size_t step = step_bytes();
        const Bytes part = bytes.first(std::min(bytes.size(), step - buffer_.size()));
        bytes = bytes.subspan(part.size());
        if (!key_ && part.size() == step) {
            GRAPE_TRY(write_pages(part));
            continue;
        }
        buffer_.reserve(step);
        buffer_.insert(buffer_.end(), part.begin(), part.end());
        if (buffer_.size() == step) GRAPE_TRY(flush());
    }
    return {};
}

Status DiskBlobWriter::append(Bytes bytes) {
    GRAPE_TRY(usable());
    if (bytes.size() > kBlobContentBytesMax - written_) {
        return Status::make_limit("content_bytes: too large (maximum ", kBlobContentBytesMax, ")");
    }
    busy_ = true;
    failed_ = append_checked(bytes);
    busy_ = false;
    if (failed_.ok()) written_ += bytes.size();
    return failed_;
}

Result<std::vector<uint64_t>> DiskBlobWriter::write_table(const BlobLayout& layout) {
    std::vector<uint64_t> index;
    index.reserve(static_cast<size_t>(layout.table_page_count));
    buffer_.clear();
    uint64_t offset = layout.table_offset;
    for (std::span<const uint64_t> rest = checksums_; !rest.empty();) {
        const auto part = rest.first(std::min(rest.size(), kHeadersPerTablePage));
        rest = rest.subspan(part.size());
        const BlobPage page = encode_table_page(
            name_, part, std::span(seals_).subspan(key_ ? index.size() * kHeadersPerTablePage : 0));
        index.push_back(table_page_checksum(name_, index.size(), page));
        buffer_.insert(buffer_.end(), page.begin(), page.end());
        if (buffer_.size() < kBufferBytes && !rest.empty()) continue;
        GRAPE_TRY(file_.write_at(offset, buffer_));
        offset += buffer_.size();
        buffer_.clear();
    }
    return index;
}

Result<BlobIdentity> DiskBlobWriter::write_frame() {
    GRAPE_TRY(flush());
    const BlobLayout layout(written_);
    if (GRAPE_NEVER(checksums_.size() != layout.page_count)) {
        return Status::make_internal(file_.path(), ": wrote ", checksums_.size(),
                                     " pages, expected ", layout.page_count);
    }
    GRAPE_ASSIGN(const std::vector<uint64_t> table, write_table(layout));
    const BlobPage header = encode_blob_header(name_);
    const std::string index = encode_blob_index(table);
    const BlobFooter footer = encode_blob_footer(name_, layout, base::as_bytes(index));
    const Bytes tail[] = {base::as_bytes(index), footer};
    GRAPE_TRY(file_.write_at(layout.index_offset, tail));
    GRAPE_TRY(file_.write_at(0, header));
    GRAPE_TRY(file_.sync());
    GRAPE_TRY(base::sync_directory(directory_->options.directory, directory_->options.faults));
    return BlobIdentity{name_.file_number, layout.file_bytes,
                        blob_root_checksum(name_, header, base::as_bytes(index), footer)};
}

Result<BlobIdentity> DiskBlobWriter::finish() {
    GRAPE_TRY(usable());
    busy_ = true;
    Result<BlobIdentity> identity = write_frame();
    busy_ = false;
    failed_ = identity.ok() ? Status::make_invalid(file_.path(), ": the blob is already finished")
                            : identity.status();
    finished_ = identity.ok();
    if (finished_) file_.close();
    return identity;
}

}  // namespace

Result<std::unique_ptr<BlobWriter>> create_blob_writer(std::shared_ptr<BlobDirectory> directory,
                                                       uint64_t file_number, BlobKind kind,
                                                       uint32_t collection) {
    if (file_number == 0) return Status::make_invalid("file number: must be at least 1");
    const DiskBlobOptions& options = directory->options;
    // A new folder would hide that the other files are lost.
    if (directory->has_existed) GRAPE_TRY(base::check_not_deleted(options.directory));
    std::optional<crypto::Key> key;
    if (options.keys != nullptr) {
        GRAPE_ASSIGN(key, options.keys->file_key(collection, file_number));
    }
    GRAPE_ASSIGN(
        base::File file,
        base::create_in(options.directory, blob_file_name(file_number, kind), options.faults));
    const BlobName name{options.database_id, file_number, kind, key ? collection : 0};
    return std::unique_ptr<BlobWriter>(
        std::make_unique<DiskBlobWriter>(std::move(directory), name, key, std::move(file)));
}

}  // namespace grape::storage::blobs
