#include "core/index/sparse/sparse_index.h"

#include <algorithm>
#include <bit>

#include "core/base/bytes.h"
#include "core/base/math/functions.h"

namespace grape::index::sparse {

using base::Result;
using base::Status;

namespace {

// Accepts only the bytes that a blob already contains, starting at `at`.
class Comparison final : public storage::BlobWriter {
  public:
    Comparison(const storage::Blob& blob, uint64_t at) : blob_(blob), at_(at) {}
    Status append(base::Bytes bytes) override {
        if (bytes.empty()) return {};
        const uint64_t at = at_ + written_;
        written_ += bytes.size();
        if (at > blob_.content_bytes() || bytes.size() > blob_.content_bytes() - at) {
            equal_ = false;
            return {};
        }
        GRAPE_ASSIGN(const storage::BlobView stored, blob_.read(at, bytes.size()));
        equal_ = equal_ && std::equal(bytes.begin(), bytes.end(), stored.bytes().begin());
        return {};
    }
    Result<storage::BlobIdentity> finish() override { return blob_.identity(); }
    bool equal() const { return equal_; }

  private:
    const storage::Blob& blob_;
    const uint64_t at_;
    bool equal_ = true;
};

}  // namespace

Status SparseIndex::damaged(std::string_view what) const {
    return Status::make_corrupt("file ", blob_->identity().file_number,
                                ": sparse index section is damaged: ", what);
}

Result<std::shared_ptr<const SparseIndex>> SparseIndex::open(
    std::shared_ptr<const storage::Blob> blob, SparseLocation location, uint32_t vector,
    uint32_t first) {
    std::shared_ptr<SparseIndex> index(new SparseIndex);
    index->blob_ = std::move(blob);
    const uint64_t content = index->blob_->content_bytes();
    if (location.length < kFooterBytes || location.length > content ||
        location.offset > content - location.length) {
        return index->damaged("it extends past the end of the file");
    }
    GRAPE_ASSIGN(
        const storage::BlobView footer,
        index->blob_->read(location.offset + location.length - kFooterBytes, kFooterBytes));
    base::ByteReader in(base::as_text(footer.bytes()));
    const bool known = in.le<uint32_t>() == kMagic && in.le<uint32_t>() == kVersion;
    if (!known) return index->damaged("unknown format");
    if (in.le<uint32_t>() != vector) return index->damaged("it belongs to another vector");
    const auto positions = in.le<uint32_t>();
    if (positions > UINT32_MAX - first) return index->damaged("too many positions");
    index->first_ = first;
    index->end_ = first + positions;
    GRAPE_TRY(index->read_directory(location, in.le<uint32_t>()));
    return std::shared_ptr<const SparseIndex>(std::move(index));
}

Status SparseIndex::read_directory(SparseLocation location, uint32_t count) {
    const uint64_t size = kDirectoryEntryBytes * uint64_t{count};
    if (size > location.length - kFooterBytes) return damaged("the directory is malformed");
    const uint64_t directory_at = location.offset + location.length - kFooterBytes - size;
    uint64_t at = location.offset, position = first_;
    storage::BlobView view;
    if (count > 0) {
        GRAPE_ASSIGN(view, blob_->read(directory_at, size));
    }
    base::ByteReader in(base::as_text(view.bytes()));
    partitions_.reserve(count);
    for (uint32_t i = 0; i < count; ++i) {
        Partition partition;
        partition.shape.positions = in.le<uint32_t>();
        partition.shape.indices = in.le<uint32_t>();
        partition.shape.postings = in.le<uint32_t>();
        partition.first = static_cast<uint32_t>(position);
        partition.at = at;
        position += partition.shape.positions;
        if (partition.shape.positions == 0 || partition.shape.positions > kPartitionPositions ||
            position > end_ || partition.shape.bytes() > directory_at - at) {
            return damaged("the directory is malformed");
        }
        at += partition.shape.bytes();
        partitions_.push_back(partition);
    }
    if (at != directory_at || position != end_) return damaged("the directory is malformed");
    return {};
}

size_t SparseIndex::heap_bytes() const {
    const bool is_file = blob_->identity().file_number != 0;  // the shard counts the files
    return sizeof(*this) + partitions_.capacity() * sizeof(Partition) +
           (is_file ? 0 : blob_->heap_bytes());
}

uint32_t SparseIndex::Table::index(uint32_t list) const {
    return base::load_le<uint32_t>(view.bytes().data() + 4 * size_t{list});
}

uint32_t SparseIndex::Table::start(uint32_t list) const {
    return base::load_le<uint32_t>(view.bytes().data() + 4 * (size_t{size} + list));
}

bool SparseIndex::Table::find(uint32_t wanted, uint32_t& from) const {
    uint32_t left = size - from;
    while (left > 0) {
        const uint32_t half = left / 2;
        const bool before = index(from + half) < wanted;
        from += before ? half + 1 : 0;
        left = before ? left - half - 1 : half;
    }
    return from < size && index(from) == wanted;
}

Status SparseIndex::read_table(const Partition& partition, Table& table) const {
    table.size = partition.shape.indices;
    GRAPE_ASSIGN(table.view, blob_->read(partition.at, partition.shape.table_bytes()));
    return {};
}

Result<uint32_t> SparseIndex::list_size(const Partition& partition, const Table& table,
                                        uint32_t list) const {
    const uint32_t start = table.start(list), end = table.start(list + 1);
    if (start > end || end > partition.shape.postings) return damaged("a list is malformed");
    return end - start;
}

Result<PostingList> SparseIndex::read_list(const Partition& partition, const Table& table,
                                           uint32_t number) const {
    PostingList list;
    GRAPE_ASSIGN(list.count, list_size(partition, table, number));
    const uint64_t at = partition.at + partition.shape.list_at(number, table.start(number));
    GRAPE_ASSIGN(list.owned,
                 blob_->read(at, kListHeaderBytes + kPostingBytes * uint64_t{list.count}));
    const uint8_t* const from = list.owned.bytes().data();
    list.lowest = std::bit_cast<float>(base::load_le<uint32_t>(from));
    list.step = std::bit_cast<float>(base::load_le<uint32_t>(from + 4));
    list.positions = from + kListHeaderBytes;
    list.codes = list.positions + 2 * size_t{list.count};
    return list;
}

Status SparseIndex::count_vectors(const SparseScope& scope, std::span<const uint32_t> indices,
                                  std::span<uint64_t> counts) const {
    const bool all = scope.deleted.empty() && end_ <= scope.length;
    for (const Partition& partition : partitions_) {
        Table table;
        GRAPE_TRY(read_table(partition, table));
        uint32_t from = 0;
        for (size_t i = 0; i < indices.size(); ++i) {
            if (!table.find(indices[i], from)) continue;
            if (all) {
                GRAPE_ASSIGN(const uint32_t size, list_size(partition, table, from));
                counts[i] += size;
                continue;
            }
            GRAPE_ASSIGN(const PostingList list, read_list(partition, table, from));
            for (uint32_t j = 0; j < list.count; ++j) {
                const auto position = base::load_le<uint16_t>(list.positions + 2 * size_t{j});
                counts[i] += scope.contains(partition.first + position) ? 1 : 0;
            }
        }
    }
    return {};
}

Status SparseIndex::verify(const SparseSource& source) const {
    for (const Partition& partition : partitions_) {
        Comparison comparison(*blob_, partition.at);
        GRAPE_ASSIGN(const PartitionShape shape,
                     write_partition(comparison, source, partition.first,
                                     partition.first + partition.shape.positions));
        if (!comparison.equal() || shape != partition.shape) {
            return damaged("it does not match the vectors");
        }
    }
    return {};
}

float idf(uint64_t total, uint64_t count) {
    const auto n = static_cast<double>(total), df = static_cast<double>(count);
    return static_cast<float>(base::math::log((n - df + 0.5) / (df + 0.5) + 1));
}

}  // namespace grape::index::sparse
