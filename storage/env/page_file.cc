#include "storage/env/page_file.h"

#include <algorithm>
#include <cstring>
#include <vector>

#include "core/base/check.h"
#include "core/base/system/machine.h"
#include "storage/env/env_status.h"
#include "storage/env/new_file.h"
#include "storage/env/table_blocks.h"

namespace grape::storage::env {
namespace {

using base::Bytes;
using base::Result;
using base::Status;

constexpr size_t kPagesPerWrite = 16;
constexpr size_t kPagesPerRead = 4;  // 16 KiB, a buffer on the stack

// Writes sixteen pages at a time. Only Sync() knows which page is the last, so full pages stay in
// memory until more data or Sync() arrives.
class PageWriter final : public leveldb::WritableFile {
  public:
    PageWriter(EnvContext& context, base::File file, const FileIdentity& identity)
        : context_(context), file_(std::move(file)), identity_(identity) {}

    leveldb::Status Append(const leveldb::Slice& data) override {
        return guard([&] { return append(data.data(), data.size()); }, &context_.latch);
    }
    // Writes nothing: an incomplete file is useless, so pages can wait until enough are full.
    leveldb::Status Flush() override {
        return guard([&] { return context_.latch.status(); });
    }
    leveldb::Status Sync() override {
        return guard([&] { return finish(); }, &context_.latch);
    }
    leveldb::Status Close() override {
        const leveldb::Status status = Sync();
        file_.close();
        return status;
    }

  private:
    Status append(const char* data, size_t size);
    Status write_pages(bool last);
    Status finish();

    EnvContext& context_;
    base::File file_;
    const FileIdentity identity_;
    std::vector<uint8_t> pages_;      // whole pages, without headers
    size_t last_page_payload_ = 0;    // payload size of the last page in pages_
    uint32_t first_page_number_ = 0;  // number of the first page in pages_
    bool finished_ = false;
};

Status PageWriter::append(const char* data, size_t size) {
    GRAPE_TRY(context_.latch.status());
    if (finished_) return Status::make_internal(file_.path(), ": cannot append to a finished file");
    while (size > 0) {
        if (pages_.empty() || last_page_payload_ == kStorePagePayloadBytes) {
            if (pages_.size() == kPagesPerWrite * kStorePageBytes) GRAPE_TRY(write_pages(false));
            pages_.resize(pages_.size() + kStorePageBytes);
            last_page_payload_ = 0;
        }
        const size_t part = std::min(size, kStorePagePayloadBytes - last_page_payload_);
        std::memcpy(pages_.data() + pages_.size() - kStorePagePayloadBytes + last_page_payload_,
                    data, part);
        last_page_payload_ += part;
        data += part;
        size -= part;
    }
    return {};
}

Status PageWriter::write_pages(bool last) {
    const size_t count = pages_.size() / kStorePageBytes;
    for (size_t i = 0; i < count; ++i) {
        const bool end = i + 1 == count;
        const size_t payload = end ? last_page_payload_ : kStorePagePayloadBytes;
        seal_page(pages_.data() + i * kStorePageBytes, identity_,
                  {first_page_number_ + static_cast<uint32_t>(i), static_cast<uint32_t>(payload),
                   last && end});
        GRAPE_TRY(
            context_.latch.keep(encrypt_page(pages_.data() + i * kStorePageBytes, identity_)));
    }
    const uint64_t offset = uint64_t{first_page_number_} * kStorePageBytes;
    GRAPE_TRY(context_.latch.keep(file_.write_at(offset, Bytes(pages_))));
    first_page_number_ += static_cast<uint32_t>(count);
    pages_.clear();
    return {};
}

Status PageWriter::finish() {
    GRAPE_TRY(context_.latch.status());
    if (finished_) return {};
    finished_ = true;
    if (pages_.empty()) {  // an empty file still has a last page
        pages_.resize(kStorePageBytes);
        last_page_payload_ = 0;
    }
    GRAPE_TRY(write_pages(true));
    return context_.latch.keep(file_.sync());
}

class PageRandomFile final : public leveldb::RandomAccessFile {
  public:
    PageRandomFile(EnvContext& context, std::unique_ptr<PageReader> reader)
        : context_(context), reader_(std::move(reader)) {
        context_.open_table_bytes += reader_->size_bytes();
    }
    ~PageRandomFile() override { context_.open_table_bytes -= reader_->size_bytes(); }

    leveldb::Status Read(uint64_t offset, size_t n, leveldb::Slice* result,
                         char* scratch) const override {
        *result = leveldb::Slice(scratch, 0);
        return guard([&] {
            Result<size_t> size = reader_->read(offset, n, scratch);
            if (size.status().code() == base::Code::corrupt && give_up_block(offset, n)) {
                base::log(context_.logger, base::LogLevel::error, size.status().message());
                make_empty_block({reinterpret_cast<uint8_t*>(scratch), n});
                size = n;
            }
            if (size.ok()) *result = leveldb::Slice(scratch, size.value());
            // LevelDB would take Code::not_found for a missing key.
            if (size.status().code() == base::Code::not_found)
                return Status::make_corrupt(size.status().message());
            return context_.note_shortage(size.status());
        });
    }

  private:
    // Records the keys of a damaged data block as lost (see lost_ranges.h), if that is possible.
    // The index does not say where the keys of the first block start.
    bool give_up_block(uint64_t offset, size_t size) const {
        if (!context_.may_lose) return false;
        const Result<std::vector<TableBlock>> index = read_table_index(*reader_);
        for (size_t i = 1; index.ok() && i < index->size(); ++i) {
            const TableBlock &before = (*index)[i - 1], &block = (*index)[i];
            if (block.offset != offset || block.size_bytes + kBlockTrailerBytes != size) continue;
            return size >= 2 * kBlockTrailerBytes &&
                   context_.may_lose(before.last_key, block.last_key) &&
                   context_.lost.add(reader_->file_number(), before.last_key, block.last_key);
        }
        return false;
    }

    EnvContext& context_;
    const std::unique_ptr<PageReader> reader_;
};

class TextSequentialFile final : public leveldb::SequentialFile {
  public:
    explicit TextSequentialFile(std::string_view text) : rest_(text) {}

    leveldb::Status Read(size_t n, leveldb::Slice* result, char* scratch) override {
        *result = leveldb::Slice(scratch, rest_.copy(scratch, n));
        return Skip(n);
    }
    leveldb::Status Skip(uint64_t n) override {
        rest_.erase(0, static_cast<size_t>(std::min<uint64_t>(n, rest_.size())));
        return leveldb::Status::OK();
    }

  private:
    std::string rest_;
};

}  // namespace

Result<std::unique_ptr<PageReader>> PageReader::open(const base::Path& path,
                                                     const FileIdentity& identity,
                                                     base::FileFaults* faults) {
    GRAPE_ASSIGN(base::File file, base::File::open(path, base::File::Mode::read, faults));
    GRAPE_ASSIGN(const uint64_t file_bytes, file.size());
    if (file_bytes == 0 || file_bytes % kStorePageBytes != 0) {
        return Status::make_corrupt(path, ": file size is ", file_bytes,
                                    " bytes, expected a positive multiple of ", kStorePageBytes);
    }
    const uint64_t last = file_bytes / kStorePageBytes - 1;
    uint8_t page[kStorePageBytes];
    GRAPE_TRY(file.read_at(last * kStorePageBytes, page));
    GRAPE_ASSIGN(const PageHeader header, check_page(page, identity, last, path.text()));
    if (!header.last) return Status::make_corrupt(path, ": the last pages are missing");
    GRAPE_TRY(decrypt_page(page, identity, path.text()));
    const uint64_t size = last * kStorePagePayloadBytes + header.payload_bytes;
    return std::unique_ptr<PageReader>(new PageReader(std::move(file), identity, size));
}

Result<std::unique_ptr<PageReader>> PageReader::open_damaged(const std::string& path,
                                                             const FileIdentity& identity) {
    GRAPE_ASSIGN(base::File file, base::File::open(path, base::File::Mode::read, nullptr));
    GRAPE_ASSIGN(const uint64_t file_bytes, file.size());
    const uint64_t size = file_bytes / kStorePageBytes * kStorePagePayloadBytes;
    return std::unique_ptr<PageReader>(new PageReader(std::move(file), identity, size));
}

Status PageReader::verify() const {
    char payloads[kPagesPerRead * kStorePagePayloadBytes];
    for (uint64_t offset = 0; offset < size_bytes_; offset += sizeof(payloads)) {
        GRAPE_TRY(read(offset, sizeof(payloads), payloads).status());
    }
    return {};
}

void PageReader::spare_descriptor(const base::Path& path) {
    if (base::system::has_spare_descriptors(file_.descriptor())) return;
    closed_path_ = path;
    file_.close();
}

Result<size_t> PageReader::read(uint64_t offset, size_t size, char* out) const {
    if (file_.is_open()) return read_from(file_, offset, size, out);
    GRAPE_ASSIGN(const base::File file,
                 base::File::open(closed_path_, base::File::Mode::read, nullptr));
    return read_from(file, offset, size, out);
}

Result<size_t> PageReader::read_from(const base::File& file, uint64_t offset, size_t size,
                                     char* out) const {
    if (offset >= size_bytes_) return size_t{0};
    size = static_cast<size_t>(std::min<uint64_t>(size, size_bytes_ - offset));
    uint8_t buffer[kPagesPerRead * kStorePageBytes];
    size_t done = 0;
    while (done < size) {
        const uint64_t first = (offset + done) / kStorePagePayloadBytes;
        const uint64_t end = (offset + size - 1) / kStorePagePayloadBytes + 1;
        const auto count = static_cast<size_t>(std::min<uint64_t>(kPagesPerRead, end - first));
        GRAPE_TRY(file.read_at(first * kStorePageBytes, {buffer, count * kStorePageBytes}));
        for (size_t i = 0; i < count; ++i) {
            uint8_t* const page = buffer + i * kStorePageBytes;
            GRAPE_ASSIGN(const PageHeader header,
                         check_page(page, identity_, first + i, file_.path()));
            GRAPE_TRY(decrypt_page(page, identity_, file_.path()));
            const auto from = static_cast<size_t>((offset + done) % kStorePagePayloadBytes);
            const size_t part = std::min(size - done, kStorePagePayloadBytes - from);
            if (from + part > header.payload_bytes) {
                return Status::make_corrupt(file_.path(), ": page ", first + i, " is too short");
            }
            std::memcpy(out + done, page + kStorePageHeaderBytes + from, part);
            done += part;
        }
    }
    return size;
}

Result<std::unique_ptr<PageReader>> open_page_reader(const EnvContext& context,
                                                     const std::string& path) {
    GRAPE_ASSIGN(const FileIdentity identity, context.identity(parse_file_name(path)));
    return PageReader::open(context.path_of(path), identity, context.faults);
}

Result<std::unique_ptr<leveldb::WritableFile>> make_page_writer(EnvContext& context,
                                                                const std::string& path) {
    GRAPE_ASSIGN(const FileIdentity identity, context.identity(parse_file_name(path)));
    GRAPE_ASSIGN(base::File file, create_file(context, context.path_of(path)));
    return std::unique_ptr<leveldb::WritableFile>(
        new PageWriter(context, std::move(file), identity));
}

Result<std::unique_ptr<leveldb::RandomAccessFile>> open_page_file(EnvContext& context,
                                                                  const std::string& path) {
    GRAPE_ASSIGN(std::unique_ptr<PageReader> reader, open_page_reader(context, path));
    GRAPE_TRY(check_table_footer(*reader, path));
    reader->spare_descriptor(context.path_of(path));
    return std::unique_ptr<leveldb::RandomAccessFile>(
        new PageRandomFile(context, std::move(reader)));
}

Result<std::unique_ptr<leveldb::SequentialFile>> open_current_sequence(EnvContext& context,
                                                                       const std::string& path) {
    GRAPE_ASSIGN(std::unique_ptr<PageReader> reader, open_page_reader(context, path));
    char bytes[kStorePagePayloadBytes];
    GRAPE_ASSIGN(const size_t size, reader->read(0, sizeof(bytes), bytes));
    const std::string_view text(bytes, size);
    return make_text_sequence(text.substr(0, text.find('\n') + 1));
}

std::unique_ptr<leveldb::SequentialFile> make_text_sequence(std::string_view text) {
    return std::make_unique<TextSequentialFile>(text);
}

Status check_table_footer(const PageReader& reader, const std::string& path) {
    constexpr size_t kFooterBytes = 48;  // two block handles, padding, magic
    char footer[kFooterBytes];
    if (reader.size_bytes() < kFooterBytes)
        return Status::make_corrupt(path, ": the file is too short for a table");
    const uint64_t end = reader.size_bytes() - kFooterBytes;
    GRAPE_TRY(reader.read(end, kFooterBytes, footer).status());
    base::ByteReader handles{std::string_view{footer, kFooterBytes}};
    for (int handle = 0; handle < 2; ++handle) {
        const uint64_t offset = handles.varint();
        const uint64_t size = handles.varint();
        const bool fits = handles.ok() && offset <= end && size <= end - offset &&
                          kBlockTrailerBytes <= end - offset - size;
        if (!fits) return Status::make_corrupt(path, ": the footer points outside the table");
    }
    return {};
}

}  // namespace grape::storage::env
