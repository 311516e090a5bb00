// Writes a field section. A first pass over the content counts everything for the header; then each
// part is written in turn.
#include <algorithm>

#include "core/base/bytes.h"
#include "core/index/field/field_layout.h"
#include "core/index/field/field_section.h"

namespace grape::index::field {
namespace {

using base::Result;
using base::Status;

constexpr size_t kBufferBytes = 64u << 10;

class SectionWriter {
  public:
    SectionWriter(storage::BlobWriter& out, FieldContent& content, const FieldHeader& header)
        : out_(out), content_(content), header_(header) {}

    Result<FieldLocation> write();

  private:
    Status count();
    Status choose_fences();
    Status write_key_offsets();
    Status write_keys();
    Status write_posting_offsets();
    Status visit_numbers(NumberPart part, const FieldContent::NumbersVisit& visit);
    Status write_numbers(NumberPart part, uint64_t count);
    Status write_forward_offsets();

    Status put_offset(uint64_t offset, uint64_t total);
    Status put(std::string_view bytes);
    Status drain();
    // Pads the current part to a multiple of kPartAlignment.
    Status align();

    storage::BlobWriter& out_;
    FieldContent& content_;
    FieldHeader header_;
    std::string fences_, trailer_;
    std::string buffer_;
};

// The error if the content differs from what count() found. This happens if compaction merges a
// damaged file.
Status changed() {
    return Status::make_corrupt("the contents of a payload index segment are inconsistent");
}

Status SectionWriter::count() {
    GRAPE_TRY(content_.values([&](std::string_view key, uint64_t postings) {
        ++header_.values;
        header_.key_bytes += key.size();
        header_.postings += postings;
        if (header_.kind == FieldKind::keyword) header_.uuid_spellings |= uuid_spelling_of(key);
        return Status();
    }));
    GRAPE_TRY(content_.rows([&](uint32_t, FieldFacts facts, uint64_t forward) {
        count_row(header_, facts, forward);
        return Status();
    }));
    if (header_.values > UINT32_MAX || header_.rows > UINT32_MAX) {
        return Status::make_limit(
            "payload index segment: too many values or rows (maximum 2^32 - 1)");
    }
    return {};
}

Status SectionWriter::choose_fences() {
    const uint64_t step = std::max<uint64_t>(32, header_.values / kFencesMax + 1);
    uint64_t ordinal = 0;
    return content_.values([&](std::string_view key, uint64_t) {
        const uint64_t at = ordinal++;
        if (at % step != step - 1 || key.size() > kFenceKeyBytesMax) return Status();
        base::append_le(fences_, static_cast<uint32_t>(at));
        base::append_le(fences_, static_cast<uint32_t>(key.size()));
        fences_.append(key);
        ++header_.fences;
        return Status();
    });
}

Result<FieldLocation> SectionWriter::write() {
    GRAPE_TRY(count());
    GRAPE_TRY(choose_fences());
    header_.fence_bytes = static_cast<uint32_t>(fences_.size());
    GRAPE_TRY(out_.align(kFieldAlignment));
    FieldLocation location;
    location.offset = out_.written();
    GRAPE_TRY(put(encode_field_header(header_)));
    GRAPE_TRY(put(fences_));
    GRAPE_TRY(align());
    if (key_width(header_.kind) == 0) GRAPE_TRY(write_key_offsets());
    GRAPE_TRY(write_keys());
    GRAPE_TRY(write_posting_offsets());
    if (!header_.has_one_key_each()) GRAPE_TRY(write_forward_offsets());
    const NumberPlaces places = FieldLayout(header_).numbers;
    for (size_t i = 0; i < places.size(); ++i)
        GRAPE_TRY(write_numbers(kNumberParts[i], places[i].count));
    GRAPE_TRY(put(trailer_));
    GRAPE_TRY(drain());
    location.length = out_.written() - location.offset;
    if (location.length != FieldLayout(header_, trailer_).end) return changed();
    return location;
}

Status SectionWriter::write_key_offsets() {
    uint64_t end = 0;
    GRAPE_TRY(put_offset(0, header_.key_bytes));
    GRAPE_TRY(content_.values([&](std::string_view key, uint64_t) {
        end += key.size();
        return put_offset(end, header_.key_bytes);
    }));
    return align();
}

Status SectionWriter::write_keys() {
    GRAPE_TRY(content_.values([&](std::string_view key, uint64_t) { return put(key); }));
    return align();
}

Status SectionWriter::write_posting_offsets() {
    uint64_t end = 0;
    GRAPE_TRY(put_offset(0, header_.postings));
    GRAPE_TRY(content_.values([&](std::string_view, uint64_t postings) {
        end += postings;
        return put_offset(end, header_.postings);
    }));
    return align();
}

Status SectionWriter::visit_numbers(NumberPart part, const FieldContent::NumbersVisit& visit) {
    if (part == NumberPart::postings) return content_.postings(visit);
    if (part == NumberPart::weights) return content_.weights(visit);
    if (part == NumberPart::forward) return content_.forward(visit);
    return content_.rows([&](uint32_t row, FieldFacts facts, uint64_t) {
        const uint32_t number = part == NumberPart::rows ? row : facts.pack();
        return visit({&number, 1});
    });
}

Status SectionWriter::write_numbers(NumberPart part, uint64_t count) {
    uint32_t block[packed::kBlockNumbers];
    uint64_t written = 0, bytes = 0;
    std::string heads;
    const auto add = [&](std::span<const uint32_t> numbers) -> Status {
        for (const uint32_t number : numbers) {
            const auto size = static_cast<size_t>(written++ % packed::kBlockNumbers) + 1;
            block[size - 1] = number;
            if (size != packed::kBlockNumbers && written != count) continue;
            if (bytes / packed::kBlockUnitBytes > UINT32_MAX)
                return Status::make_limit("payload index segment: a part exceeds 64 GiB");
            packed::BlockHead head = packed::pack_block({block, size}, packing_of(part), buffer_);
            head.offset_units = static_cast<uint32_t>(bytes / packed::kBlockUnitBytes);
            head.append_to(heads);
            bytes += head.size_bytes(size);
            if (buffer_.size() >= kBufferBytes) GRAPE_TRY(drain());
        }
        return written <= count ? Status() : changed();
    };
    if (count != 0) GRAPE_TRY(visit_numbers(part, add));
    if (written != count) return changed();
    base::append_le(trailer_, bytes);
    GRAPE_TRY(put(heads));
    return align();
}

Status SectionWriter::write_forward_offsets() {
    uint64_t end = 0;
    GRAPE_TRY(put_offset(0, header_.forward));
    GRAPE_TRY(content_.rows([&](uint32_t, FieldFacts, uint64_t forward) {
        end += forward;
        return put_offset(end, header_.forward);
    }));
    return align();
}

Status SectionWriter::put_offset(uint64_t offset, uint64_t total) {
    if (offset > total) return changed();
    if (offset_width(total) == 4) {
        base::append_le(buffer_, static_cast<uint32_t>(offset));
    } else {
        base::append_le(buffer_, offset);
    }
    return buffer_.size() >= kBufferBytes ? drain() : Status();
}

Status SectionWriter::put(std::string_view bytes) {
    if (bytes.size() >= kBufferBytes) {
        GRAPE_TRY(drain());
        return out_.append(base::as_bytes(bytes));
    }
    buffer_.append(bytes);
    return buffer_.size() >= kBufferBytes ? drain() : Status();
}

Status SectionWriter::drain() {
    if (buffer_.empty()) return {};
    GRAPE_TRY(out_.append(base::as_bytes(buffer_)));
    buffer_.clear();
    return {};
}

Status SectionWriter::align() {
    GRAPE_TRY(drain());
    return out_.align(kPartAlignment);
}

}  // namespace

Result<FieldLocation> write_field_section(storage::BlobWriter& out, const FieldType& type,
                                          VersionInterval interval, FieldContent& content) {
    FieldHeader header;
    header.kind = type.kind;
    header.interval = interval;
    return SectionWriter(out, content, header).write();
}

}  // namespace grape::index::field
