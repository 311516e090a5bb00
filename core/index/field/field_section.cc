#include "core/index/field/field_section.h"

#include <algorithm>
#include <numeric>

#include "core/base/bytes.h"
#include "core/index/field/field_layout.h"

namespace grape::index::field {

using base::Result;
using base::Status;

namespace {

constexpr std::string_view kBadOffsets = "offsets are not ascending or out of range";

// Consecutive keys, from the ordinal `first` on.
struct KeyRun {
    size_t key_bytes = 0, offset_bytes = 0;  // keys of a fixed size have no offsets
    uint32_t first = 0;
    const uint8_t* offsets = nullptr;
    PartSpan all = {};

    uint64_t offset_of(uint32_t ordinal) const {
        if (key_bytes != 0) return uint64_t{ordinal} * key_bytes;
        const uint8_t* const at = offsets + (ordinal - first) * offset_bytes;
        return offset_bytes == 4 ? base::load_le<uint32_t>(at) : base::load_le<uint64_t>(at);
    }
    // `bytes` are those of `all`. Returns nothing if the offsets of the key lie outside.
    std::optional<std::string_view> key(uint32_t ordinal, const uint8_t* bytes) const {
        const PartSpan span{offset_of(ordinal), offset_of(ordinal + 1)};
        if (span.begin < all.begin || span.begin > span.end || span.end > all.end)
            return std::nullopt;
        return base::as_text(
            base::Bytes(bytes + (span.begin - all.begin), static_cast<size_t>(span.size())));
    }
};

}  // namespace

Status FieldSection::damaged(std::string_view what) const {
    *damaged_ = true;
    return Status::make_corrupt("file ", blob_->identity().file_number,
                                ": payload index section is damaged: ", what);
}

Result<storage::BlobView> FieldSection::read(uint64_t offset, uint64_t size) const {
    Result<storage::BlobView> view = blob_->read(offset, size);
    if (!view.ok() && view.status().code() == base::Code::corrupt) *damaged_ = true;
    return view;
}

Status FieldSection::hold(uint64_t offset, uint64_t size, HeldBytes& out) const {
    out.data = blob_->peek(offset, size);
    if (out.data != nullptr) return {};
    GRAPE_ASSIGN(out.view, read(offset, size));
    out.data = out.view.bytes().data();
    return {};
}

void FieldSection::look_for_damage() const {
    if (blob_->verify().code() == base::Code::corrupt) *damaged_ = true;
}

Result<FieldSection> FieldSection::open(std::shared_ptr<storage::Blob> blob, FieldLocation location,
                                        FieldKind kind) {
    FieldSection section;
    section.blob_ = std::move(blob);
    section.location_ = location;
    const uint64_t content = section.blob_->content_bytes();
    if (location.length < kFieldHeaderBytes || location.length > content ||
        location.offset > content - location.length) {
        return section.damaged("it extends past the end of the file");
    }
    GRAPE_ASSIGN(const storage::BlobView bytes, section.read(location.offset, kFieldHeaderBytes));
    const std::optional<FieldHeader> header = decode_field_header(base::as_text(bytes.bytes()));
    if (!header.has_value())
        return section.damaged("the header is malformed or has another version");
    if (header->kind != kind) return section.damaged("wrong index type");
    section.header_ = *header;
    GRAPE_TRY(section.place_parts(location));
    return section;
}

Status FieldSection::place_parts(FieldLocation location) {
    GRAPE_ASSIGN(const storage::BlobView trailer,
                 read(location.offset + location.length - kFieldTrailerBytes, kFieldTrailerBytes));
    const FieldLayout layout(header_, base::as_text(trailer.bytes()));
    if (layout.end != location.length) return damaged("its length does not match its contents");
    key_table_ = {location.offset + layout.key_offsets, header_.key_bytes};
    posting_table_ = {location.offset + layout.posting_offsets, header_.postings};
    forward_table_ = {location.offset + layout.forward_offsets, header_.forward};
    keys_at_ = location.offset + layout.keys;
    places_ = layout.numbers;
    for (NumberPlace& each : places_) {
        each.at += location.offset;
        each.heads_at += location.offset;
    }
    if (row_count() != 0) {
        GRAPE_TRY(read_rows(0, {&first_row_, 1}));
        GRAPE_TRY(read_rows(row_count() - 1, {&last_row_, 1}));
    }
    return read_fences(location.offset + layout.fences);
}

Status FieldSection::read_fences(uint64_t at) {
    if (header_.fences > kFencesMax) return damaged("too many fences");
    if (header_.fences == 0) return {};
    GRAPE_ASSIGN(const storage::BlobView view, read(at, header_.fence_bytes));
    base::ByteReader in(base::as_text(view.bytes()));
    for (uint32_t i = 0; i < header_.fences; ++i) {
        Fence fence;
        fence.ordinal = in.le<uint32_t>();
        fence.key = in.bytes(in.le<uint32_t>());
        const bool rises = fences_.empty() || (fence.ordinal > fences_.back().ordinal &&
                                               fence.key > fences_.back().key);
        if (!in.ok() || !rises || fence.ordinal >= header_.values) {
            return damaged("the fences are malformed");
        }
        fences_.push_back(std::move(fence));
    }
    return {};
}

size_t FieldSection::heap_bytes() const {
    return sizeof(*this) + fences_.capacity() * sizeof(Fence) + header_.fence_bytes;
}

Result<uint32_t> FieldSection::lower_bound(std::string_view wanted) const {
    const auto after =
        std::lower_bound(fences_.begin(), fences_.end(), wanted,
                         [](const Fence& fence, std::string_view key) { return fence.key < key; });
    uint32_t low = after == fences_.begin() ? 0 : std::prev(after)->ordinal + 1;
    uint32_t high = after == fences_.end() ? value_count() : after->ordinal;
    // Reads single keys, until two reads can get all that are left.
    constexpr uint64_t kRunKeysMax = 512, kRunBytesMax = 8192;
    KeyRun run{key_width(header_.kind), key_table_.width()};
    HeldBytes offsets, keys;
    while (low < high) {
        if (high - low <= kRunKeysMax) {
            if (run.key_bytes == 0) {
                GRAPE_TRY(hold(key_table_.at + run.offset_bytes * uint64_t{low},
                               run.offset_bytes * (high - low + 1), offsets));
            }
            run.first = low;
            run.offsets = offsets.data;
            run.all = {run.offset_of(low), run.offset_of(high)};
            if (run.all.begin > run.all.end ||
                (run.key_bytes == 0 && run.all.end > key_table_.total))
                return damaged(kBadOffsets);
            if (run.all.size() <= kRunBytesMax) break;
        }
        const uint32_t middle = low + (high - low) / 2;
        GRAPE_ASSIGN(const HeldKey held, key(middle));
        held.key() < wanted ? low = middle + 1 : high = middle;
    }
    if (low < high && run.all.size() != 0)
        GRAPE_TRY(hold(keys_at_ + run.all.begin, run.all.size(), keys));
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        const std::optional<std::string_view> found = run.key(middle, keys.data);
        if (!found) return damaged(kBadOffsets);
        *found < wanted ? low = middle + 1 : high = middle;
    }
    return low;
}

Result<FieldSection::HeldKey> FieldSection::key(uint32_t ordinal) const {
    const size_t width = key_width(header_.kind);
    PartSpan span{ordinal * uint64_t{width}, (ordinal + uint64_t{1}) * width};
    if (width == 0) {
        GRAPE_ASSIGN(span, read_span(key_table_, ordinal, uint64_t{ordinal} + 1));
    }
    HeldKey held;
    held.size = static_cast<size_t>(span.size());
    if (held.size != 0) GRAPE_TRY(hold(keys_at_ + span.begin, held.size, held.bytes));
    return held;
}

Result<storage::BlobView> FieldSection::read_keys(PartSpan span) const {
    if (span.size() == 0) return storage::BlobView();
    return read(keys_at_ + span.begin, span.size());
}

Result<std::optional<uint32_t>> FieldSection::ordinal_of(std::string_view wanted) const {
    GRAPE_ASSIGN(const uint32_t ordinal, lower_bound(wanted));
    if (ordinal == value_count()) return std::optional<uint32_t>();
    GRAPE_ASSIGN(const HeldKey held, key(ordinal));
    return held.key() == wanted ? std::optional(ordinal) : std::nullopt;
}

Result<PartSpan> FieldSection::postings_of(std::string_view wanted) const {
    GRAPE_ASSIGN(const std::optional<uint32_t> ordinal, ordinal_of(wanted));
    return ordinal ? postings_of(*ordinal, *ordinal + 1) : PartSpan();
}

Result<PartSpan> FieldSection::postings_of(uint32_t first, uint32_t last) const {
    return read_span(posting_table_, first, last);
}

Result<PartSpan> FieldSection::forward_of(uint32_t row_index) const {
    if (header_.has_one_key_each()) return PartSpan{row_index, uint64_t{row_index} + 1};
    return read_span(forward_table_, row_index, uint64_t{row_index} + 1);
}

Result<uint32_t> FieldSection::find_row(uint32_t row) const {
    if (row_count() == 0 || row < first_row_ || row > last_row_) return row_count();
    if (last_row_ - first_row_ == row_count() - 1) return row - first_row_;
    // Rows are ascending and unique, which limits the distance of a row from both ends.
    uint32_t low = row_count() - 1 - std::min(row_count() - 1, last_row_ - row);
    uint32_t high = std::min(row_count() - 1, row - first_row_) + 1;
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        uint32_t found = 0;
        GRAPE_TRY(read_rows(middle, {&found, 1}));
        if (found == row) return middle;
        if (found < row) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return row_count();
}

Status FieldSection::read_postings(uint64_t first, std::span<uint32_t> out) const {
    return read_numbers(NumberPart::postings, first, out);
}
Status FieldSection::read_weights(uint64_t first, std::span<uint32_t> out) const {
    return read_numbers(NumberPart::weights, first, out);
}
Status FieldSection::read_rows(uint64_t first, std::span<uint32_t> out) const {
    return read_numbers(NumberPart::rows, first, out);
}
Status FieldSection::read_facts(uint64_t first, std::span<uint32_t> out) const {
    return read_numbers(NumberPart::facts, first, out);
}

Status FieldSection::read_forward(uint64_t first, std::span<uint32_t> out) const {
    GRAPE_TRY(read_numbers(NumberPart::forward, first, out));
    for (const uint32_t ordinal : out) {
        if (ordinal >= header_.values)
            return damaged("a row refers to a value that does not exist");
    }
    return {};
}

Status FieldSection::read_heads(NumberPart part, uint64_t first, uint64_t count,
                                HeldBytes& out) const {
    GRAPE_DCHECK(header_.is_packed && count != 0 &&
                 first + count <= blocks_for(place_of(part).count));
    return hold(place_of(part).heads_at + first * packed::kBlockHeadBytes,
                count * packed::kBlockHeadBytes, out);
}

Status FieldSection::hold_blocks(NumberPart part, PartSpan numbers, HeldBlocks& out) const {
    const NumberPlace& place = place_of(part);
    const uint64_t last = (numbers.end - 1) / packed::kBlockNumbers;
    out.first = numbers.begin / packed::kBlockNumbers;
    GRAPE_TRY(read_heads(part, out.first, last + 1 - out.first, out.heads));
    const packed::BlockHead head = out.head(last);
    out.place = {
        uint64_t{out.head(out.first).offset_units} * packed::kBlockUnitBytes,
        uint64_t{head.offset_units} * packed::kBlockUnitBytes +
            head.size_bytes(static_cast<size_t>(numbers.end - last * packed::kBlockNumbers))};
    if (out.place.begin > out.place.end || place.at + out.place.end > place.heads_at)
        return damaged("a block is outside its part");
    out.bytes =
        blob_->peek(place.at + out.place.begin, out.place.size() + packed::kBlockSlackBytes);
    return {};
}

template <typename Visit>
Status FieldSection::read_blocks(NumberPart part, uint64_t first, uint64_t end,
                                 const Visit& visit) const {
    const NumberPlace& place = place_of(part);
    HeldBytes heads, bytes;
    GRAPE_TRY(read_heads(part, first, end - first, heads));
    const auto head_of = [&](uint64_t block) {
        return packed::BlockHead::load(heads.data + (block - first) * packed::kBlockHeadBytes);
    };
    const auto count_of = [&](uint64_t block) {
        return static_cast<size_t>(
            std::min<uint64_t>(packed::kBlockNumbers, place.count - block * packed::kBlockNumbers));
    };
    const uint64_t offset = uint64_t{head_of(first).offset_units} * packed::kBlockUnitBytes;
    uint64_t size = 0;
    for (uint64_t block = first; block < end; ++block) {
        if (!head_of(block).is_sound()) return damaged("a block is malformed");
        size += head_of(block).size_bytes(count_of(block));
    }
    if (place.at + offset + size > place.heads_at) return damaged("a block is outside its part");
    GRAPE_TRY(
        hold(place.at + offset, size + packed::kBlockSlackBytes, bytes));  // the trailer is longer
    for (uint64_t block = first; block < end; ++block) {
        const packed::BlockHead head = head_of(block);
        visit(head, bytes.data, count_of(block));
        bytes.data += head.size_bytes(count_of(block));
    }
    return {};
}

bool FieldSection::peek_number(const NumberPlace& place, uint64_t position, uint32_t& out) const {
    const uint8_t* const at =
        blob_->peek(place.heads_at + position / packed::kBlockNumbers * packed::kBlockHeadBytes,
                    packed::kBlockHeadBytes);
    if (at == nullptr) return false;
    const packed::BlockHead head = packed::BlockHead::load(at);
    const auto inside = static_cast<size_t>(position % packed::kBlockNumbers);
    const uint64_t offset = place.at + uint64_t{head.offset_units} * packed::kBlockUnitBytes;
    const size_t size = head.size_bytes(inside + 1);
    if (!head.is_sound() || head.form == packed::BlockHead::kGaps || offset + size > place.heads_at)
        return false;
    const uint8_t* const bytes = blob_->peek(offset, size + packed::kBlockSlackBytes);
    if (bytes != nullptr) out = packed::unpack_number(head, bytes, inside);
    return bytes != nullptr;
}

Status FieldSection::read_numbers(NumberPart part, uint64_t first, std::span<uint32_t> out) const {
    constexpr size_t kSingleNumbersMax = 8;
    if (out.empty()) return {};
    GRAPE_DCHECK(first + out.size() <= place_of(part).count);
    if (!header_.is_packed) {
        HeldBytes bytes;
        GRAPE_TRY(hold(place_of(part).at + 4 * first, out.size_bytes(), bytes));
        for (size_t i = 0; i < out.size(); ++i)
            out[i] = base::load_le<uint32_t>(bytes.data + 4 * i);
        return {};
    }
    auto from = static_cast<size_t>(first % packed::kBlockNumbers);
    if (out.size() == 1 && peek_number(place_of(part), first, out[0])) return {};
    const auto unpack = [&](const packed::BlockHead& head, const uint8_t* bytes, size_t) {
        const size_t count = std::min(out.size(), packed::kBlockNumbers - from);
        if (count == packed::kBlockNumbers) {
            packed::unpack_block(head, bytes, count, out.data());
        } else if (count <= kSingleNumbersMax && head.form != packed::BlockHead::kGaps) {
            for (size_t i = 0; i < count; ++i)
                out[i] = packed::unpack_number(head, bytes, from + i);
        } else {
            uint32_t numbers[packed::kBlockNumbers];
            packed::unpack_block(head, bytes, from + count, numbers);
            std::copy_n(numbers + from, count, out.begin());
        }
        from = 0;
        out = out.subspan(count);
    };
    return read_blocks(part, first / packed::kBlockNumbers, blocks_for(first + out.size()), unpack);
}

Status FieldSection::verify_blocks(NumberPart part) const {
    constexpr uint64_t kBlocksAtOnce = 256;
    uint32_t numbers[packed::kBlockNumbers], units = 0;
    bool is_same = true;
    const auto compare = [&](const packed::BlockHead& stored, const uint8_t* bytes, size_t count) {
        packed::unpack_block(stored, bytes, count, numbers);
        std::string packed;
        packed::BlockHead head = packed::pack_block({numbers, count}, packing_of(part), packed);
        head.offset_units = units;
        units += static_cast<uint32_t>(packed.size() / packed::kBlockUnitBytes);
        is_same =
            is_same && head == stored && packed == base::as_text(base::Bytes(bytes, packed.size()));
    };
    const uint64_t end = header_.is_packed ? blocks_for(place_of(part).count) : 0;
    for (uint64_t i = 0; i < end; i += kBlocksAtOnce)
        GRAPE_TRY(read_blocks(part, i, std::min(end, i + kBlocksAtOnce), compare));
    return is_same ? Status() : damaged("a block does not match its numbers");
}

Status FieldSection::key_offsets(uint64_t first, size_t count, std::vector<uint64_t>& out) const {
    const size_t width = key_width(header_.kind);
    if (width == 0) return read_offsets(key_table_, first, count, out);
    out.resize(count + 1);
    for (size_t i = 0; i <= count; ++i) out[i] = (first + i) * width;
    return {};
}
Status FieldSection::posting_offsets(uint64_t first, size_t count,
                                     std::vector<uint64_t>& out) const {
    return read_offsets(posting_table_, first, count, out);
}
Status FieldSection::forward_offsets(uint64_t first, size_t count,
                                     std::vector<uint64_t>& out) const {
    if (!header_.has_one_key_each()) return read_offsets(forward_table_, first, count, out);
    out.resize(count + 1);
    std::iota(out.begin(), out.end(), first);
    return {};
}

Status FieldSection::read_offsets(const OffsetTable& table, uint64_t first, size_t count,
                                  std::vector<uint64_t>& out) const {
    const size_t width = table.width();
    out.resize(count + 1);
    GRAPE_ASSIGN(const storage::BlobView view, read(table.at + width * first, width * (count + 1)));
    const uint8_t* from = view.bytes().data();
    for (size_t i = 0; i <= count; ++i) {
        out[i] = width == 4 ? base::load_le<uint32_t>(from + 4 * i)
                            : base::load_le<uint64_t>(from + 8 * i);
        if (out[i] > table.total || (i > 0 && out[i] < out[i - 1])) {
            return damaged(kBadOffsets);
        }
    }
    return {};
}

Result<PartSpan> FieldSection::read_span(const OffsetTable& table, uint64_t first,
                                         uint64_t last) const {
    const size_t width = table.width();
    const auto load = [width](const uint8_t* from) -> uint64_t {
        return width == 4 ? base::load_le<uint32_t>(from) : base::load_le<uint64_t>(from);
    };
    const bool is_one = last == first + 1;
    HeldBytes held;
    GRAPE_TRY(hold(table.at + width * first, is_one ? 2 * width : width, held));
    PartSpan span{load(held.data)};
    if (!is_one) GRAPE_TRY(hold(table.at + width * last, width, held));
    span.end = load(held.data + (is_one ? width : 0));
    if (span.begin > span.end || span.end > table.total) {
        return damaged(kBadOffsets);
    }
    return span;
}

}  // namespace grape::index::field
