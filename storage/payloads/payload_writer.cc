#include "storage/payloads/payload_writer.h"

#include <lz4.h>

#include <algorithm>
#include <utility>

#include "core/base/limits.h"

namespace grape::storage::payloads {

using base::append_le;
using base::Status;

namespace {

// The dictionary is chosen from payloads of this total size, counting their memory.
constexpr size_t kHeldBytesMax = 512u << 10;
constexpr size_t kExcerptBytesMax = 2048;  // of one payload in the dictionary
constexpr size_t kBufferedBytesMax = 64u << 10;
constexpr size_t kCompressedBytesMin = 24;  // LZ4 gains nothing from shorter payloads

}  // namespace

class PayloadWriter::Compressor {
  public:
    explicit Compressor(std::string dictionary) : dictionary_(std::move(dictionary)) {
        LZ4_initStream(&loaded_, sizeof(loaded_));
        LZ4_loadDict(&loaded_, dictionary_.data(), static_cast<int>(dictionary_.size()));
    }
    const std::string& dictionary() const { return dictionary_; }

    // Returns an empty string unless the result is smaller. Valid until the next call.
    std::string_view compress(std::string_view payload) {
        if (payload.size() < kCompressedBytesMin ||
            payload.size() > base::limits::payload_bytes_max) {
            return {};
        }
        // Each payload starts from the same state, so that it refers to no other payload.
        working_ = loaded_;
        const auto size = static_cast<int>(payload.size());
        out_.resize(std::max(out_.size(), static_cast<size_t>(LZ4_COMPRESSBOUND(size))));
        const int made = LZ4_compress_fast_continue(&working_, payload.data(), out_.data(),
                                                    static_cast<int>(payload.size()),
                                                    static_cast<int>(out_.size()), 1);
        return {out_.data(), made > 0 && made < size ? static_cast<size_t>(made) : 0};
    }

  private:
    const std::string dictionary_;
    LZ4_stream_t loaded_{}, working_{};
    std::string out_;
};

PayloadWriter::PayloadWriter(BlobWriter& out) : out_(out) {
    GRAPE_DCHECK(out.written() == 0);
}

PayloadWriter::~PayloadWriter() = default;

Status PayloadWriter::add(uint32_t row, uint64_t version, std::string_view payload) {
    GRAPE_DCHECK(bounds_.first_row == UINT32_MAX || row > bounds_.last_row);
    bounds_ = {std::min(bounds_.first_row, row), row, std::min(bounds_.first_version, version),
               std::max(bounds_.last_version, version)};
    if (compressor_ != nullptr) return write_record(row, version, payload);
    held_.push_back({row, version, std::string(payload)});
    held_bytes_ += sizeof(Held) + payload.size();
    return held_bytes_ < kHeldBytesMax ? Status() : write_held();
}

// The dictionary has the beginnings of evenly spaced payloads, and at most an eighth of their size.
Status PayloadWriter::write_held() {
    size_t excerpt_bytes = 0;
    for (const Held& each : held_) excerpt_bytes += std::min(each.payload.size(), kExcerptBytesMax);
    const size_t step = std::max<size_t>(8, excerpt_bytes / kDictionaryBytesMax);
    std::string dictionary;
    for (size_t i = step - 1; i < held_.size(); i += step)
        dictionary += std::string_view(held_[i].payload).substr(0, kExcerptBytesMax);
    dictionary.resize(std::min<size_t>(dictionary.size(), kDictionaryBytesMax));
    buffer_ = dictionary;
    compressor_ = std::make_unique<Compressor>(std::move(dictionary));
    for (const Held& each : std::exchange(held_, {}))
        GRAPE_TRY(write_record(each.row, each.version, each.payload));
    return {};
}

Status PayloadWriter::write_record(uint32_t row, uint64_t version, std::string_view payload) {
    if (entries_.size() % (size_t{kBlockEntries} * kEntryBytes) == 0) {
        append_le(fences_, row);
        append_le(fences_, static_cast<uint32_t>(position()));
    }
    const std::string_view compressed = compressor_->compress(payload);
    base::append_varint(buffer_, compressed.empty() ? 0 : payload.size());
    buffer_ += compressed.empty() ? payload : compressed;
    if (GRAPE_NEVER(position() > INT32_MAX))
        return Status::make_internal("a payload file is too large");
    append_le(entries_, row);
    append_le(entries_, static_cast<uint32_t>(position()));
    append_le(entries_, version);
    return buffer_.size() < kBufferedBytesMax ? Status() : flush();
}

Status PayloadWriter::flush() {
    GRAPE_TRY(out_.append(base::as_bytes(buffer_)));
    buffer_.clear();
    return {};
}

Status PayloadWriter::finish() {
    GRAPE_DCHECK(bounds_.first_row != UINT32_MAX);
    if (compressor_ == nullptr) GRAPE_TRY(write_held());
    GRAPE_TRY(flush());
    const auto count = static_cast<uint32_t>(entries_.size() / kEntryBytes);
    if (count > kBlockEntries) GRAPE_TRY(out_.align(size_t{kBlockEntries} * kEntryBytes));
    const auto entries_at = static_cast<uint32_t>(out_.written());
    GRAPE_TRY(out_.append(base::as_bytes(entries_)));
    buffer_ = std::move(fences_);
    append_le(buffer_, bounds_.first_version);
    append_le(buffer_, bounds_.last_version);
    for (const uint32_t each :
         {bounds_.last_row, count, entries_at,
          static_cast<uint32_t>(compressor_->dictionary().size()), kPayloadFileMagic}) {
        append_le(buffer_, each);
    }
    return flush();
}

}  // namespace grape::storage::payloads
