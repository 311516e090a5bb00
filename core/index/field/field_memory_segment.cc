#include "core/index/field/field_memory_segment.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <limits>
#include <new>

namespace grape::index::field {
namespace {

using base::Result;
using base::Status;

constexpr uint32_t kFirstChunk = 16;
constexpr size_t kBlockBytesMin = 1024;
constexpr size_t kBlockBytesMax = 1u << 20;
constexpr uint32_t kSample = 256;
constexpr size_t kSinkRows = 1024;

uint32_t capacity_of(uint32_t chunk) {
    return chunk == 0 ? kFirstChunk : kFirstChunk << (chunk - 1);
}

}  // namespace

FieldMemorySegment::~FieldMemorySegment() {
    for (const Chunk& chunk : chunks_) ::operator delete(chunk.entries);
}

uint32_t FieldMemorySegment::chunk_of(uint32_t position) {
    return static_cast<uint32_t>(std::bit_width(position / kFirstChunk));
}

void FieldMemorySegment::allocate(uint32_t index) {
    Chunk& chunk = chunks_[index];
    const uint32_t capacity = capacity_of(index);
    chunk.first = index == 0 ? 0 : capacity;
    // The operating system provides the pages of a large chunk at the first write, so unused
    // entries take no memory.
    chunk.entries = static_cast<Entry*>(::operator new(capacity * sizeof(Entry)));
}

const FieldMemorySegment::Entry& FieldMemorySegment::entry(uint32_t position) const {
    const Chunk& chunk = chunks_[chunk_of(position)];
    return chunk.entries[position - chunk.first];
}

std::span<const FieldMemorySegment::Entry> FieldMemorySegment::entries(uint32_t first,
                                                                       uint32_t last) const {
    const uint32_t index = chunk_of(first);
    const Chunk& chunk = chunks_[index];
    const uint32_t end = std::min(last, chunk.first + capacity_of(index));
    return {chunk.entries + (first - chunk.first), end - first};
}

char* FieldMemorySegment::take(size_t size) {
    size = (size + 3) / 4 * 4;
    if (size > free_bytes_) {
        // Blocks grow with the segment. The unused rest of the previous block is wasted.
        const size_t grown = std::clamp<size_t>(used_bytes_, kBlockBytesMin, kBlockBytesMax);
        const size_t block = std::max(size, std::bit_floor(grown));
        blocks_.reserve(blocks_.size() + 1);
        blocks_.push_back(std::make_unique_for_overwrite<char[]>(block));
        free_ = blocks_.back().get();
        free_bytes_ = block;
    }
    char* out = free_;
    free_ += size;
    free_bytes_ -= size;
    used_bytes_ += size;
    return out;
}

void FieldMemorySegment::copy_keys(const KeyList& keys, Entry& entry) {
    if (keys.empty()) return;
    const bool is_fixed = key_width(type_.kind) != 0;
    size_t size = 0;
    for (size_t i = 0; i < keys.size(); ++i) size += keys[i].size();
    const bool is_text = type_.kind == FieldKind::text;
    const size_t numbers = keys.size() * (is_fixed ? 0 : is_text ? 2 : 1);
    char* out = take(numbers * sizeof(uint32_t) + size);
    auto* ends = reinterpret_cast<uint32_t*>(out);
    char* bytes = out + numbers * sizeof(uint32_t);
    uint32_t end = 0;
    for (size_t i = 0; i < keys.size(); ++i) {
        std::memcpy(bytes + end, keys[i].data(), keys[i].size());
        end += static_cast<uint32_t>(keys[i].size());
        if (!is_fixed) ends[i] = end;
        if (is_text) ends[keys.size() + i] = token_hash(keys[i]);
        if (type_.kind == FieldKind::keyword) uuid_spellings_ |= uuid_spelling_of(keys[i]);
    }
    entry.key_count = static_cast<uint32_t>(keys.size());
    entry.ends = is_fixed ? nullptr : ends;
    entry.bytes = bytes;
}

void FieldMemorySegment::put(uint32_t position, uint32_t row, uint64_t version,
                             const FieldValues& values) {
    const uint32_t index = chunk_of(position);
    if (chunks_[index].entries == nullptr) allocate(index);
    Entry made;
    made.row = row;
    made.facts = values.facts.pack();
    made.version = version;
    copy_keys(values.keys(), made);
    made.used_bytes = used_bytes_;
    made.uuid_spellings = uuid_spellings_;
    new (chunks_[index].entries + (position - chunks_[index].first)) Entry(made);
}

size_t FieldMemorySegment::heap_bytes(uint32_t length) const {
    if (length == 0) return sizeof(*this);
    const size_t positions = size_t{kFirstChunk} << chunk_of(length - 1);
    return sizeof(*this) + positions * sizeof(Entry) + entry(length - 1).used_bytes;
}

Result<FieldEstimate> FieldMemoryView::estimate(const FieldLookup& lookup) const {
    const uint32_t step = std::max(1u, length_ / kSample);
    uint64_t tested = 0, matching = 0;
    for (uint64_t i = 0; i < length_; i += step, ++tested) {
        const FieldMemorySegment::Entry& entry = memory_->entry(static_cast<uint32_t>(i));
        matching += matches(lookup, memory_->facts(entry), memory_->keys(entry)) ? 1 : 0;
    }
    if (step == 1) return FieldEstimate{matching, matching, matching};
    return FieldEstimate{matching, matching * length_ / tested, length_ - (tested - matching)};
}

Status FieldMemoryView::find(const FieldLookup& lookup, const EntrySink& sink) const {
    // The sink takes one interval per call, so collect rows of the same version.
    std::vector<uint32_t> rows;
    uint64_t version = 0;
    const auto flush = [&] {
        if (!rows.empty()) sink(rows, {version - 1, version});
        rows.clear();
    };
    for (uint32_t first = 0; first < length_;) {
        const std::span<const FieldMemorySegment::Entry> entries = memory_->entries(first, length_);
        for (const FieldMemorySegment::Entry& entry : entries) {
            if (!matches(lookup, memory_->facts(entry), memory_->keys(entry))) continue;
            if (entry.version != version || rows.size() == kSinkRows) flush();
            version = entry.version;
            rows.push_back(entry.row);
        }
        first += static_cast<uint32_t>(entries.size());
    }
    flush();
    return {};
}

Result<bool> FieldMemoryView::read(uint32_t row, uint64_t version, FieldValues& out) const {
    const auto first_from = [&](uint32_t from_row) {
        uint32_t low = 0, high = length_;
        while (low < high) {
            const uint32_t middle = low + (high - low) / 2;
            const FieldMemorySegment::Entry& entry = memory_->entry(middle);
            if (std::pair(entry.version, entry.row) < std::pair(version, from_row)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    };
    // The rows of a version mostly ascend. Otherwise, all its entries are compared.
    uint32_t low = first_from(row);
    if (low == length_ || memory_->entry(low).row != row || memory_->entry(low).version != version)
        low = first_from(0);
    for (; low < length_ && memory_->entry(low).version == version; ++low) {
        const FieldMemorySegment::Entry& entry = memory_->entry(low);
        if (entry.row != row) continue;
        out.clear();
        out.facts = memory_->facts(entry);
        const KeyList keys = memory_->keys(entry);
        for (size_t i = 0; i < keys.size(); ++i) out.add(keys[i]);
        return true;
    }
    return false;
}

namespace {

struct MemoryValue {
    std::string_view key;
    const FieldMemorySegment::Entry* entry = nullptr;
};

// Returns the (value, entry) pairs of all entries that pass `test`, sorted and unique.
std::vector<MemoryValue> sorted_values(const FieldMemoryView& view, const EntryTest& test) {
    std::vector<MemoryValue> out;
    for (uint32_t i = 0; i < view.length(); ++i) {
        const FieldMemorySegment::Entry& entry = view.segment().entry(i);
        if (test && !test(entry.row, entry.interval())) continue;
        const KeyList keys = view.segment().keys(entry);
        for (size_t k = 0; k < keys.size(); ++k) out.push_back({keys[k], &entry});
    }
    std::sort(out.begin(), out.end(), [](const MemoryValue& a, const MemoryValue& b) {
        const int order = a.key.compare(b.key);
        if (order != 0) return order < 0;
        return a.entry->row != b.entry->row ? a.entry->row < b.entry->row : a.entry < b.entry;
    });
    const auto is_same = [](const MemoryValue& a, const MemoryValue& b) {
        return a.entry == b.entry && a.key == b.key;
    };
    out.erase(std::unique(out.begin(), out.end(), is_same), out.end());
    return out;
}

class MemoryCursor final : public FieldCursor {
  public:
    MemoryCursor(std::shared_ptr<const FieldMemorySegment> memory, std::vector<MemoryValue> values)
        : memory_(std::move(memory)), values_(std::move(values)) {}

    Result<bool> next() override { return ++at_ < values_.size(); }
    std::string_view key() const override { return values_[at_].key; }
    std::span<const uint32_t> rows() const override { return {&values_[at_].entry->row, 1}; }
    VersionInterval interval() const override { return values_[at_].entry->interval(); }

  private:
    const std::shared_ptr<const FieldMemorySegment> memory_;  // owns the keys
    const std::vector<MemoryValue> values_;
    size_t at_ = std::numeric_limits<size_t>::max();  // before the first
};

}  // namespace

Status FieldMemoryView::count_values(const EntryTest& test, const KeyCount& visit) const {
    const std::vector<MemoryValue> values = sorted_values(*this, test);
    for (size_t i = 0; i < values.size();) {
        size_t end = i + 1;
        while (end < values.size() && values[end].key == values[i].key) ++end;
        GRAPE_TRY(visit(values[i].key, end - i));
        i = end;
    }
    return {};
}

Result<std::unique_ptr<FieldCursor>> FieldMemoryView::ordered(
    bool descending, std::optional<std::string> from) const {
    std::vector<MemoryValue> values = sorted_values(*this, {});
    if (from.has_value()) {
        std::erase_if(values, [&](const MemoryValue& value) {
            return descending ? value.key > *from : value.key < *from;
        });
    }
    if (descending) std::reverse(values.begin(), values.end());
    return std::unique_ptr<FieldCursor>(std::make_unique<MemoryCursor>(memory_, std::move(values)));
}

}  // namespace grape::index::field
