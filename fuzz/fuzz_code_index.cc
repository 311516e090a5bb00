// Changes bytes of valid files of cells, below their checksums. Opening and
// searching may fail, but must not crash. The first byte chooses the file, and each three further
// ones give a place and its new value.
#include <numeric>

#include "core/index/cells/cell_builder.h"
#include "core/index/cells/selection.h"
#include "core/index/cells/token_search.h"
#include "core/index/cells/walk.h"
#include "fuzz/blob_of.h"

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
            const auto blob = fuzz::blob_from([&](storage::BlobWriter& out) {
                return write_section(out, shape, entries, {}, [&](uint32_t row) {
                    return base::Result(bytes_of(&values_[row * size], size));
                });
            });
            const SectionLocation location{0, blob->content_bytes()};
            segments_.push_back({*VectorFile::open(blob, location, shape, 1), kRows, {}});
            contents.push_back(
                fuzz::content_of([&](storage::BlobWriter& out) { return write_partitions(out); }));
        }
        std::vector<uint32_t> rows(kRows);
        std::iota(rows.begin(), rows.end(), 0u);
        contents.push_back(fuzz::content_of([&](storage::BlobWriter& out) {
            cells::CellBuilder builder(kShape, false, find(0), {16u << 20});
            cells::CellWriter writer = builder.writer(out);
            fuzz_check(builder.add_tenant(writer, std::span(rows).first(300), 64).ok() &&
                       builder.add_tenant(writer, std::span(rows).subspan(300), 64).ok());
            return writer.finish(1, {.field = 0, .version = 1});
        }));
    }
    static base::Bytes bytes_of(const float* values, size_t count) {
        return {reinterpret_cast<const uint8_t*>(values), count * sizeof(float)};
    }
    cells::FindPlace find(size_t kind) const {
        return [data = segments_[kind].data.get()](const cells::Estimate& entry) {
            return entry.item < kRows ? cells::Place{data, entry.item, entry.item} : cells::Place();
        };
    }

    std::span<const SegmentView> dense() const { return {segments_.data(), 1}; }

    std::vector<std::string> contents;  // of dense vectors, multi-vectors and tenants

  private:
    // Of the last segment.
    base::Status write_partitions(storage::BlobWriter& out) const {
        const size_t kind = segments_.size() - 1;
        field::RowBitset all(kRows);
        all.set_all();
        std::vector<cells::Place> places;
        for (uint32_t row = 0; row < kRows; ++row)
            places.push_back({segments_[kind].data.get(), row, row});
        cells::CellBuilder builder(kShape, kind != 0, find(kind), {16u << 20});
        cells::CellWriter writer = builder.writer(out);
        const cells::CellPlan plan = *builder.plan(
            all, kind + 1, kind == 0 ? cells::CellUse::walks_with_copies : cells::CellUse::walks);
        const cells::CellFacts facts{
            .version = 1, .entries = plan.entries, .multi_vectors = kind == 0 ? 0 : kRows};
        GRAPE_TRY(builder.write(writer, plan, places));
        return writer.finish(1, facts, all);
    }

    std::vector<float> values_;
    std::vector<SegmentView> segments_;
};

base::Status search(const Files& files, std::shared_ptr<storage::Blob> blob, TopK& top) {
    constexpr float kQuery[2 * kDim] = {1, 200, 30, 400, 900, 5, 60, 7};
    AllRows all;
    GRAPE_ASSIGN(const auto index, cells::CellFile::open(std::move(blob), 1, kShape));
    static_cast<void>(index->verify());
    static_cast<void>(index->read_centres());
    if (index->is_multi()) {
        return search_tokens(std::array<const cells::CellFile*, 1>{index.get()},
                             {Files::bytes_of(kQuery, std::size(kQuery)), &top, 10}, files.find(1),
                             1)
            .status();
    }
    std::vector<SegmentView> segments(files.dense().begin(), files.dense().end());
    GRAPE_ASSIGN(const cells::CellSet set, cells::CellSet::of({{index}}, segments, kRows));
    field::RowBitset rows(kRows);
    rows.set_all();
    if (!set.empty()) {
        TopK other = top.like(10);
        GRAPE_TRY(cells::Selection(
                      set, std::make_shared<field::RowBitset>(set.homes_of(rows.list(kRows))))
                      .run({kQuery, &other, &all}, files.find(0), 0.99F, 10));
    }
    TopK other = top.like(10);
    GRAPE_TRY(walk(*index, {kQuery, &other, &all}, files.find(0), {.results = 10, .passing = &rows})
                  .status());
    return walk(*index, {kQuery, &top, &all}, files.find(0), {.recall = 1, .results = 10}).status();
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
    const base::Status searched = search(files, fuzz::blob_of(content), top);
    // A changed magic can be that of an earlier version.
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
