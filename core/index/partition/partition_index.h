// PartitionIndex: the codes of many vectors in a blob, divided into partitions by their nearest
// centres. Only the groups (centres.h) and a directory stay in memory.
// docs/formats/partition_section.md describes the format, and docs/design/0022 its use.
//
// Invariant: it has one entry for each vector that was current when it was written, and whose
// version is in its range. A multi-vector has one for each of its vectors.
// Thread-safe. The index itself is immutable.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <memory>

#include "core/index/partition/centres.h"
#include "core/index/vector_file.h"

namespace grape::index::partition {

struct VersionRange {
    uint64_t after = 0, last = 0;
    bool has(uint64_t version) const { return version > after && version <= last; }
};

struct PartitionFacts {
    VersionRange versions;
    uint32_t clustered = 0;   // the number of vectors for which the centres were made
    float crowding = 0;       // PartitionIndex::crowding() at that time
    bool has_traces = false;  // whether vectors without an entry may have shaped the centres
    // If it is above the range, only the vectors up to this version did, which a build will add.
    uint64_t shaped_until = 0;
    uint32_t multi_vectors = 0;  // with entries; 0 for dense vectors
};

// How far searches must reach (partition_search.h) to find a share of the ten nearest vectors, and
// how many of the nearest partitions hold that share. For multi-vectors, see token_search.h.
struct ReachCurve {
    static constexpr std::array<float, 5> recalls = {0.9F, 0.95F, 0.98F, 0.99F, 0.995F};
    std::array<float, recalls.size()> reaches{}, ranks{};

    // Returns the place of the first measured recall that is high enough, or the end.
    static size_t step_of(float recall) {
        return static_cast<size_t>(std::ranges::lower_bound(recalls, recall) - recalls.begin());
    }
    std::string encode() const;
    static std::optional<ReachCurve> decode(std::string_view bytes);
};

// Writes the groups, then the lists of all partitions in their order, then the rest.
class PartitionWriter {
  public:
    PartitionWriter(storage::BlobWriter& out, const Space& space) : out_(out), space_(space) {}
    base::Status add_groups(const Centres& centres);
    base::Status add_list(base::Bytes list);
    // Without a crowding in `facts`, it is that of these lists.
    base::Status finish(uint32_t vector_id, PartitionFacts facts);

  private:
    base::Status add(base::Bytes list, uint32_t bits);

    storage::BlobWriter& out_;
    const Space& space_;
    std::string directory_;
    uint32_t groups_ = 0;
    std::vector<uint32_t> counts_;
};

class PartitionIndex {
  public:
    // Returns Code::corrupt if the section, by default the whole blob, is no index of this vector.
    static base::Result<std::shared_ptr<PartitionIndex>> open(
        std::shared_ptr<storage::Blob> blob, uint32_t vector_id, const FlatShape& shape,
        std::optional<SectionLocation> section = {});
    // Call this before the index is shared.
    void set_curve(const ReachCurve& curve) { curve_ = curve; }
    const ReachCurve& curve() const { return curve_; }

    const Space& space() const { return space_; }
    const PartitionFacts& facts() const { return facts_; }
    const storage::Blob& blob() const { return *blob_; }
    bool is_multi() const { return facts_.multi_vectors != 0; }
    // Of the rows that have entries.
    uint32_t count() const {
        return is_multi() ? facts_.multi_vectors : static_cast<uint32_t>(entries_);
    }
    uint64_t entries() const { return entries_; }
    uint32_t partitions() const { return static_cast<uint32_t>(counts_.size()); }
    uint32_t count_of(uint32_t partition) const { return counts_[partition]; }
    // With the dot product, the greatest radius of the list; otherwise the usual one.
    float radius(uint32_t partition) const { return radii_[partition]; }
    // The size of the partition of an average vector, divided by that of an average partition.
    float crowding() const;
    std::span<const CodeList> groups() const { return groups_; }

    struct HeldList {
        storage::BlobView view;
        CodeList list;
    };
    // Marks the index as damaged if it returns Code::corrupt.
    base::Result<HeldList> read(uint32_t partition) const;
    // Tells the disk that read() will follow.
    void announce(uint32_t partition) const;
    base::Result<Centres> read_centres() const;
    // Reads the whole file again, and marks the index if it is damaged.
    base::Status verify_file() const { return noted(blob_->verify()); }
    bool is_damaged() const { return is_damaged_.load(std::memory_order_relaxed); }
    // Marks the index, and returns an error with this reason.
    base::Status damaged(std::string_view reason) const;
    size_t heap_bytes() const;

  private:
    PartitionIndex(std::shared_ptr<storage::Blob> blob, const FlatShape& shape);
    base::Status read_directory(SectionLocation section, uint32_t groups, uint32_t partitions);
    base::Status read_groups(uint64_t offset, std::span<const uint32_t> counts);
    base::Status noted(base::Status status) const;

    const std::shared_ptr<storage::Blob> blob_;
    const Space space_;
    PartitionFacts facts_;
    ReachCurve curve_;
    uint64_t entries_ = 0;
    std::vector<uint32_t> counts_;
    std::vector<float> radii_;
    std::vector<uint64_t> offsets_;  // of each list, and of the directory
    storage::BlobView group_bytes_;
    std::vector<CodeList> groups_;
    mutable std::atomic<bool> is_damaged_{false};
};

}  // namespace grape::index::partition
