#include "core/engine/read/search_matrix.h"

#include <algorithm>

#include "core/engine/read/example_reader.h"
#include "core/engine/read/query_planner.h"
#include "core/engine/read/search_points.h"

namespace grape::engine::read {

using base::Result;
using base::Status;

namespace {

constexpr size_t kElementsAtOnce = 1U << 18;

// Returns the rows of randomly chosen points that have the vector, sorted by id.
Result<std::vector<uint32_t>> sample_rows(const snapshot::Services& services, QueryPlanner& planner,
                                          const ShardReader& reader,
                                          const request::SearchMatrix& request) {
    auto filter = std::make_shared<query::Filter>();
    filter->must.emplace_back(query::HasVector{request.using_vector});
    if (request.filter != nullptr) filter->must.emplace_back(query::SubFilter{request.filter});
    request::QueryPoints sample;
    sample.query = request::RandomSample{};
    sample.limit = request.sample;
    sample.filter = std::move(filter);
    GRAPE_ASSIGN(const query::Stage stage, planner.plan(sample));
    GRAPE_ASSIGN(const query::StageResult result,
                 query::run_stage(stage_source(services, reader.shard()), stage));
    std::vector<uint32_t> rows;
    for (const query::Hit& hit : result.ranking.hits) rows.push_back(hit.row);
    std::sort(rows.begin(), rows.end(), [&reader](uint32_t a, uint32_t b) {
        return reader.shard().id(a) < reader.shard().id(b);
    });
    return rows;
}

// Offers all `rows` to the heap of each example.
Status compare(const snapshot::ShardSnapshot& shard, const query::VectorField& field,
               std::span<const query::Example> examples, std::span<const uint32_t> rows,
               std::span<index::TopK> tops) {
    if (field.shape.kind == vector::VectorKind::dense) {
        std::vector<index::FlatQuery> queries;
        for (size_t i = 0; i < examples.size(); ++i)
            queries.push_back({examples[i].elements.data(), &tops[i], nullptr, shard.stop()});
        const auto vector_of = [&](uint32_t row) { return shard.vector(field.number, row); };
        return index::flat_search(rows, vector_of, shard.collection().flat_shape(field.number),
                                  queries);
    }
    for (size_t i = 0; i < examples.size(); ++i) {
        query::Examples compared(shard, field, examples.subspan(i, 1), true);
        for (const uint32_t row : rows) {
            double similarity = 0;
            GRAPE_ASSIGN(const bool related, compared.compare(row, std::span(&similarity, 1)));
            if (related) tops[i].offer({index::key_of_similarity(similarity, field.distance), row});
        }
    }
    return {};
}

// Adds the `limit` other rows that are nearest to each of `part`, nearest first.
Status add_nearest(const snapshot::ShardSnapshot& shard, const query::VectorField& field,
                   std::span<const uint32_t> part, std::span<const uint32_t> rows, size_t limit,
                   reply::MatrixReply& out) {
    std::vector<query::Example> examples;
    for (const uint32_t row : part) {
        GRAPE_ASSIGN(std::optional<query::Example> example,
                     query::example_of_row(shard, field, row));
        if (!example) return Status::make_internal("a chosen point has no vector");
        examples.push_back(*std::move(example));
    }
    // A point usually finds itself, but need not be its own nearest.
    std::vector<index::TopK> tops(part.size(), index::TopK(limit + 1, shard));
    GRAPE_TRY(compare(shard, field, examples, rows, tops));
    for (size_t i = 0; i < part.size(); ++i) {
        std::vector<query::Hit> hits = query::take_hits(tops[i], field.distance);
        std::erase_if(hits, [&](const query::Hit& hit) { return hit.row == part[i]; });
        for (const query::Hit& hit : std::span(hits).first(std::min(limit, hits.size())))
            out.pairs.push_back({shard.id(part[i]), shard.id(hit.row), hit.score});
    }
    return {};
}

}  // namespace

Result<reply::MatrixReply> search_matrix(const snapshot::Services& services, const ReadView& view,
                                         const request::SearchMatrix& request) {
    GRAPE_ASSIGN(const std::unique_ptr<ShardReader> reader,
                 ShardReader::open(services, view, request.collection));
    GRAPE_ASSIGN(const uint32_t number,
                 reader->collection().require_vector(request.using_vector, "using"));
    const query::VectorField field = vector_field(reader->collection(), number);
    QueryPlanner planner(services, view, *reader);
    GRAPE_ASSIGN(const std::vector<uint32_t> rows,
                 sample_rows(services, planner, *reader, request));
    if (rows.size() > base::limits::matrix_sample_max) {
        return Status::make_limit("sample: ", rows.size(), " points are too many (maximum ",
                                  base::limits::matrix_sample_max, ")");
    }
    const auto limit = static_cast<size_t>(std::min<uint64_t>(request.limit, rows.size()));
    const uint64_t pairs = uint64_t{rows.size()} * limit;
    const uint64_t pairs_max = services.sizes.reply_bytes_max / sizeof(reply::MatrixReply::Pair);
    if (pairs > pairs_max) {
        return Status::make_limit("reply: too large (maximum ", pairs_max,
                                  " pairs); lower sample or limit");
    }
    GRAPE_TRY(reader->take_memory(pairs * sizeof(reply::MatrixReply::Pair)));
    reply::MatrixReply out;
    // Only dense vectors gain from sharing a pass, and the others can have any size.
    const size_t at_once = field.shape.kind == vector::VectorKind::dense
                               ? std::clamp<size_t>(kElementsAtOnce / field.shape.dim, 16, 512)
                               : 1;
    for (size_t first = 0; first < rows.size(); first += at_once) {
        const auto part = std::span(rows).subspan(first, std::min(at_once, rows.size() - first));
        GRAPE_TRY(add_nearest(reader->shard(), field, part, rows, limit, out));
    }
    return out;
}

}  // namespace grape::engine::read
