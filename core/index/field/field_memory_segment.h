// FieldMemorySegment: the newest entries of a payload index, which are not in a file yet.
//
// Invariants: the segment is append-only, and published entries never move or change. Memory grows
// in chunks of doubling size, so readers need no lock.
//
// Threads: one writer at a time appends. Readers on any thread use only the entries that their
// snapshot covers; publishing a snapshot makes its entries visible to them. If a request fails, the
// writer may overwrite its unpublished entries. The memory of their keys is freed only with the
// segment.
#pragma once

#include <array>
#include <memory>
#include <vector>

#include "core/index/field/field_source.h"

namespace grape::index::field {

// A hash that is used only in memory and never stored.
inline uint32_t token_hash(std::string_view token) {
    return static_cast<uint32_t>(std::hash<std::string_view>()(token));
}

class FieldMemorySegment {
  public:
    explicit FieldMemorySegment(const FieldType& type) : type_(type) {}
    ~FieldMemorySegment();
    FieldMemorySegment(const FieldMemorySegment&) = delete;
    FieldMemorySegment& operator=(const FieldMemorySegment&) = delete;

    struct Entry {
        uint32_t row = 0;
        uint32_t facts = 0;  // see FieldFacts::pack()
        uint64_t version = 0;
        uint32_t key_count = 0;
        UuidSpellings uuid_spellings = 0;  // of this entry and all earlier ones
        const uint32_t* ends = nullptr;    // of the keys; null if all have the same size
        // For text: token_hash() of each key, after the ends. Comparing hashes finds a token
        // faster.
        std::span<const uint32_t> hashes() const { return {ends + key_count, key_count}; }
        const char* bytes = nullptr;
        size_t used_bytes = 0;  // key memory used up to and including this entry

        VersionInterval interval() const { return {version - 1, version}; }
    };

    // Positions must be consecutive, and versions must not decrease.
    void put(uint32_t position, uint32_t row, uint64_t version, const FieldValues& values);

    const FieldType& type() const { return type_; }
    const Entry& entry(uint32_t position) const;
    // Returns entries that are contiguous in memory, starting with `first` and ending before
    // `last`. There is at least one; call again for the rest.
    std::span<const Entry> entries(uint32_t first, uint32_t last) const;
    FieldFacts facts(const Entry& entry) const { return FieldFacts::unpack(entry.facts); }
    KeyList keys(const Entry& entry) const {
        return {key_width(type_.kind), entry.key_count, entry.ends, entry.bytes};
    }
    // The memory used by the first `length` entries. Safe while the writer appends more.
    size_t heap_bytes(uint32_t length) const;

  private:
    struct Chunk {
        Entry* entries = nullptr;
        uint32_t first = 0;
    };
    static uint32_t chunk_of(uint32_t position);
    void allocate(uint32_t chunk);
    // Allocates memory for keys, aligned to 4 bytes.
    char* take(size_t size);
    void copy_keys(const KeyList& keys, Entry& entry);

    const FieldType type_;
    std::array<Chunk, 29> chunks_{};
    // Used only by the writer.
    std::vector<std::unique_ptr<char[]>> blocks_;
    char* free_ = nullptr;
    size_t free_bytes_ = 0;
    size_t used_bytes_ = 0;
    UuidSpellings uuid_spellings_ = 0;
};

// The part of an in-memory segment that one snapshot covers: its first `length` entries. Immutable.
class FieldMemoryView final : public FieldSource {
  public:
    FieldMemoryView(std::shared_ptr<const FieldMemorySegment> memory, uint32_t length)
        : memory_(std::move(memory)), length_(length) {}

    const FieldMemorySegment& segment() const { return *memory_; }
    uint32_t length() const { return length_; }

    const FieldMemoryView* as_memory() const override { return this; }
    FieldKind kind() const override { return memory_->type().kind; }
    uint64_t entry_count() const override { return length_; }
    size_t heap_bytes() const override { return memory_->heap_bytes(length_); }
    UuidSpellings uuid_spellings() const override {
        return length_ == 0 ? UuidSpellings{0} : memory_->entry(length_ - 1).uuid_spellings;
    }
    // Tests a sample of a few hundred entries.
    base::Result<FieldEstimate> estimate(const FieldLookup& lookup) const override;
    base::Status find(const FieldLookup& lookup, const EntrySink& sink) const override;
    base::Result<bool> read(uint32_t row, uint64_t version, FieldValues& out) const override;
    base::Status count_values(const EntryTest& test, const KeyCount& visit) const override;
    base::Result<std::unique_ptr<FieldCursor>> ordered(
        bool descending, std::optional<std::string> from) const override;

  private:
    const std::shared_ptr<const FieldMemorySegment> memory_;
    const uint32_t length_;
};

}  // namespace grape::index::field
