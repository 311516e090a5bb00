#include "storage/payloads/payload_file.h"

#include <lz4.h>

#include <algorithm>

#include "core/base/limits.h"

namespace grape::storage::payloads {

using base::load_le;
using base::Result;
using base::Status;

Status PayloadFile::damaged(std::string_view what) const {
    return Status::make_corrupt("file ", blob_->identity().file_number,
                                ": the payload file is damaged: ", what);
}

Result<std::shared_ptr<const PayloadFile>> PayloadFile::open(std::shared_ptr<Blob> blob,
                                                             uint64_t size_bytes) {
    auto file = std::make_shared<PayloadFile>();
    file->blob_ = std::move(blob);
    GRAPE_TRY(file->parse(size_bytes));
    return std::shared_ptr<const PayloadFile>(std::move(file));
}

Status PayloadFile::parse(uint64_t size) {
    if (size < kPayloadTrailerBytes || size > blob_->content_bytes())
        return damaged("it is too short");
    GRAPE_ASSIGN(const BlobView trailer,
                 blob_->read(size - kPayloadTrailerBytes, kPayloadTrailerBytes));
    base::ByteReader in(base::as_text(trailer.bytes()));
    bounds_.first_version = in.le<uint64_t>();
    bounds_.last_version = in.le<uint64_t>();
    bounds_.last_row = in.le<uint32_t>();
    count_ = in.le<uint32_t>();
    entries_at_ = in.le<uint32_t>();
    const auto dictionary_bytes = in.le<uint32_t>();
    if (in.le<uint32_t>() != kPayloadFileMagic) return damaged("the trailer is malformed");
    GRAPE_DCHECK(in.done());

    const uint64_t block_count = (uint64_t{count_} + kBlockEntries - 1) / kBlockEntries;
    const uint64_t fences_at = entries_at_ + uint64_t{count_} * kEntryBytes;
    if (count_ == 0 || dictionary_bytes > std::min(kDictionaryBytesMax, entries_at_) ||
        fences_at + block_count * kFenceBytes + kPayloadTrailerBytes != size) {
        return damaged("its length does not match its contents");
    }
    GRAPE_ASSIGN(const BlobView fences, blob_->read(fences_at, block_count * kFenceBytes));
    fences_.reserve(static_cast<size_t>(block_count));
    for (base::ByteReader each(base::as_text(fences.bytes())); !each.at_end();) {
        const Fence fence{each.le<uint32_t>(), each.le<uint32_t>()};
        if (!fences_.empty() && fence.row <= fences_.back().row)
            return damaged("the fences are not ascending");
        fences_.push_back(fence);
    }
    bounds_.first_row = fences_.front().row;
    GRAPE_ASSIGN(dictionary_, blob_->read(0, dictionary_bytes));
    return {};
}

size_t PayloadFile::heap_bytes() const {
    const bool is_cold = blob_->placement() == Placement::cold;
    return sizeof(*this) + fences_.capacity() * sizeof(Fence) +
           (is_cold ? dictionary_.bytes().size() : 0);
}

Result<BlobView> PayloadFile::read_block(uint32_t block) const {
    GRAPE_DCHECK(block < blocks());
    const uint32_t first = block * kBlockEntries;
    return blob_->read(entries_at_ + uint64_t{first} * kEntryBytes,
                       uint64_t{std::min(kBlockEntries, count_ - first)} * kEntryBytes);
}

Result<PayloadEntry> PayloadFile::entry_at(uint32_t block, base::Bytes bytes, size_t index) const {
    GRAPE_DCHECK((index + 1) * kEntryBytes <= bytes.size());
    const uint8_t* const at = bytes.data() + index * kEntryBytes;
    const PayloadEntry entry{
        .row = load_le<uint32_t>(at),
        .version = load_le<uint64_t>(at + 8),
        .begin = index == 0 ? fences_[block].begin : load_le<uint32_t>(at - kEntryBytes + 4),
        .end = load_le<uint32_t>(at + 4),
    };
    if (entry.begin >= entry.end || entry.end > entries_at_ ||
        !bounds_.contains(entry.row, entry.version)) {
        return damaged("an entry is malformed");
    }
    return entry;
}

Result<std::optional<PayloadEntry>> PayloadFile::find(uint32_t row) const {
    if (row < bounds_.first_row || row > bounds_.last_row) return std::optional<PayloadEntry>();
    const auto after = std::ranges::upper_bound(fences_, row, {}, &Fence::row);
    const auto block = static_cast<uint32_t>(after - fences_.begin() - 1);
    GRAPE_ASSIGN(const BlobView view, read_block(block));
    const base::Bytes bytes = view.bytes();
    const auto row_at = [bytes](size_t i) { return load_le<uint32_t>(&bytes[i * kEntryBytes]); };
    // Rows ascend, so this is the last place that the row can have. Without gaps, it is there.
    size_t high = std::min<size_t>(bytes.size() / kEntryBytes - 1, row - fences_[block].row);
    for (size_t low = 0; low < high && row_at(high) > row;) {
        const size_t middle = low + (high - low) / 2;
        if (row_at(middle) < row) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    if (row_at(high) != row) return std::optional<PayloadEntry>();
    GRAPE_ASSIGN(const PayloadEntry entry, entry_at(block, bytes, high));
    return std::optional(entry);
}

void PayloadFile::announce_block(uint32_t row, uint64_t bytes_max) const {
    GRAPE_DCHECK(row >= bounds_.first_row);
    const auto after = std::ranges::upper_bound(fences_, row, {}, &Fence::row);
    const uint32_t first = static_cast<uint32_t>(after - fences_.begin() - 1) * kBlockEntries;
    const uint64_t at = entries_at_ + uint64_t{first} * kEntryBytes,
                   bytes = uint64_t{std::min(kBlockEntries, count_ - first)} * kEntryBytes;
    if (!blob_->announce(at, bytes)) return;  // announce_record() needs no round of its own
    const uint32_t begin = after[-1].begin,
                   end = after == fences_.end() ? entries_at_ : after->begin;
    if (begin < end && end <= entries_at_ && end - begin <= bytes_max)
        blob_->announce(begin, end - begin);
}

void PayloadFile::announce_record(uint32_t row) const {
    const Result<std::optional<PayloadEntry>> entry = find(row);
    if (entry.ok() && *entry) blob_->announce((*entry)->begin, (*entry)->end - (*entry)->begin);
}

Result<std::vector<PayloadEntry>> PayloadFile::entries(uint32_t block) const {
    GRAPE_ASSIGN(const BlobView view, read_block(block));
    const uint64_t end_row = block + 1 < blocks() ? fences_[block + 1].row : UINT64_MAX;
    std::vector<PayloadEntry> out(view.bytes().size() / kEntryBytes);
    for (size_t i = 0; i < out.size(); ++i) {
        GRAPE_ASSIGN(out[i], entry_at(block, view.bytes(), i));
        const bool follows =
            i == 0 ? out[i].row == fences_[block].row : out[i].row > out[i - 1].row;
        if (!follows || out[i].row >= end_row) return damaged("the rows are not ascending");
    }
    return out;
}

Result<std::string> PayloadFile::read(const PayloadEntry& entry) const {
    GRAPE_DCHECK(entry.begin < entry.end && entry.end <= entries_at_);
    GRAPE_ASSIGN(const BlobView view, blob_->read(entry.begin, entry.end - entry.begin));
    base::ByteReader in(base::as_text(view.bytes()));
    const uint64_t size = in.varint();
    const std::string_view stored = in.rest();
    if (in.ok() && size == 0) return std::string(stored);
    if (!in.ok() || size > base::limits::payload_bytes_max || stored.size() >= size)
        return damaged("a record is malformed");
    std::string out(static_cast<size_t>(size), '\0');
    const std::string_view dictionary = base::as_text(dictionary_.bytes());
    const int made = LZ4_decompress_safe_usingDict(
        stored.data(), out.data(), static_cast<int>(stored.size()), static_cast<int>(size),
        dictionary.data(), static_cast<int>(dictionary.size()));
    if (made != static_cast<int>(size)) return damaged("a record cannot be decompressed");
    return out;
}

Status PayloadFile::verify() const {
    GRAPE_TRY(blob_->verify());
    for (uint32_t block = 0; block < blocks(); ++block) GRAPE_TRY(entries(block).status());
    return {};
}

}  // namespace grape::storage::payloads
