// Changes bytes of valid partitions and lists, below their checksums. Opening and
// searching may fail, but must not crash. The first byte chooses the file, and each three further
// ones give a place and its new value.
#include <numeric>

#include "core/index/list/list_builder.h"
#include "core/index/list/list_search.h"
#include "core/index/list/partition_search.h"
#include "core/index/list/token_search.h"
#include "fuzz/target.h"
#include "storage/blobs/blob_store.h"

namespace grape::index {
namespace {

constexpr uint32_t kRows = 1500, kDim = 4;
constexpr FlatShape kShape{vector::Datatype::f32, vector::Distance::euclid, kDim};

class AllRows final : public RowTest {
    bool may_match(uint32_t row) const override { return row < kRows; }
    base::Result<bool> matches(uint32_t) override { return true; }
    uint64_t count_max() const override { return kRows; }
};

class Files {
  public:
    Files() {
        std::vector<VectorEntry> entries;
        for (uint32_t row = 0; row < kRows; ++row) entries.push_back({row, 1});
        for (uint32_t i = 0; i < 2 * kRows * kDim; ++i)
            values_.push_back(static_cast<float>(i * i % 1009));
        for (const auto kind : {vector::VectorKind::dense, vector::VectorKind::multi}) {
            const VectorShape shape{1, kind, kShape.datatype, kDim};
            const size_t size = kind == vector::VectorKind::dense ? kDim : 2 * kDim;
            SectionLocation location;
            const auto blob = write([&](storage::BlobWriter& out) {
                location = *write_section(out, shape, entries, {}, [&](uint32_t row) {
                    return base::Result(bytes_of(&values_[row * size], size));
                });
            });
            segments_.push_back({*VectorFile::open(blob, location, shape, 1), kRows, {}});
            keep(write([&](storage::BlobWriter& out) { write_partitions(out); }));
        }
        std::vector<uint32_t> rows(kRows);
        std::iota(rows.begin(), rows.end(), 0u);
        keep(write([&](storage::BlobWriter& out) {
            list::ListBuilder builder(kShape, list::Layout::packed, find(0), {16u << 20});
            list::ListWriter writer = builder.writer(out);
            fuzz_check(builder.add_tenant(writer, std::span(rows).first(300), 64).ok() &&
                       builder.add_tenant(writer, std::span(rows).subspan(300), 64).ok() &&
                       writer.finish(1, {.version = 1}).ok());
        }));
    }
    static base::Bytes bytes_of(const float* values, size_t count) {
        return {reinterpret_cast<const uint8_t*>(values), count * sizeof(float)};
    }
    static std::shared_ptr<storage::Blob> write(
        const std::function<void(storage::BlobWriter&)>& fill) {
        const auto blobs = storage::blobs::make_memory_blob_store();
        const auto out = blobs->create(1, storage::BlobKind::graph).value();
        fill(*out);
        return *blobs->open(*out->finish(), storage::BlobKind::graph, storage::Placement::pinned);
    }
    list::FindPlace find(size_t kind) const {
        return [data = segments_[kind].data.get()](const list::Estimate& entry) {
            return entry.item < kRows ? list::Place{data, entry.item, entry.item} : list::Place();
        };
    }

    std::span<const SegmentView> dense() const { return {segments_.data(), 1}; }

    std::vector<std::string> contents;  // of dense vectors, multi-vectors and lists

  private:
    // Of the last segment.
    void write_partitions(storage::BlobWriter& out) const {
        const size_t kind = segments_.size() - 1;
        field::RowBitset all(kRows);
        all.set_all();
        std::vector<list::Place> places;
        for (uint32_t row = 0; row < kRows; ++row)
            places.push_back({segments_[kind].data.get(), row, row});
        list::ListBuilder builder(kShape, list::Layout::blocks, find(kind), {16u << 20});
        list::ListWriter writer = builder.writer(out);
        const list::ListFacts facts{
            .version = 1, .layout = list::Layout::blocks, .multi_vectors = kind == 0 ? 0 : kRows};
        fuzz_check(builder.write(writer, *builder.cluster(all, kind + 1), places).ok() &&
                   writer.finish(1, facts, all).ok());
    }
    void keep(const std::shared_ptr<storage::Blob>& blob) {
        contents.emplace_back(base::as_text(blob->read(0, blob->content_bytes())->bytes()));
    }

    std::vector<float> values_;
    std::vector<SegmentView> segments_;
};

base::Status search(const Files& files, std::shared_ptr<storage::Blob> blob, TopK& top) {
    constexpr float kQuery[2 * kDim] = {1, 200, 30, 400, 900, 5, 60, 7};
    AllRows all;
    GRAPE_ASSIGN(const auto index, list::ListFile::open(std::move(blob), 1, kShape));
    static_cast<void>(index->verify());
    if (index->is_packed()) {
        GRAPE_ASSIGN(const list::ListSet lists, list::ListSet::of({{index}}, files.dense(), kRows));
        if (lists.empty()) return {};
        field::RowBitset rows(kRows);
        rows.set_all();
        TopK other = top.like(10);
        GRAPE_TRY(list::ListSearch(lists, rows, kRows)
                      .run({kQuery, &other, &all}, files.find(0), 0.99F, 10));
        return list::ListSearch(lists, rows.list(kRows))
            .run({kQuery, &top, &all}, files.find(0), 0.99F, 10);
    }
    static_cast<void>(index->read_all_centres());
    if (!index->is_multi())
        return search_partitions(*index, {kQuery, &top, &all}, files.find(0), 1, 10);
    return search_tokens(std::array<const list::ListFile*, 1>{index.get()},
                         {Files::bytes_of(kQuery, std::size(kQuery)), &top, 10}, files.find(1), 1)
        .status();
}

void try_input(const uint8_t* data, size_t size) {
    static const Files files;
    const size_t kind = data[0] % files.contents.size();
    std::string content = files.contents[kind];
    for (size_t at = 1; at + 3 <= size; at += 3) {
        const size_t from_end = base::load_le<uint16_t>(data + at) % content.size();
        content[content.size() - 1 - from_end] = static_cast<char>(data[at + 2]);
    }
    const RowsAscending order;
    TopK top(10, order);
    const auto fill = [&](storage::BlobWriter& out) {
        fuzz_check(out.append(base::as_bytes(content)).ok());
    };
    const base::Status searched = search(files, Files::write(fill), top);
    // A changed version can be that of an older layout.
    fuzz_check(searched.ok() || searched.code() == base::Code::corrupt ||
               searched.code() == base::Code::unsupported);
    if (size < 4) fuzz_check(searched.ok() && top.size() == 10);
}

}  // namespace
}  // namespace grape::index

GRAPE_FUZZ_TARGET(code_index)(const uint8_t* data, size_t size) {
    if (size != 0) grape::index::try_input(data, size);
    return 0;
}
