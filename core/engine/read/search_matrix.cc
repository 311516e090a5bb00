#include "core/engine/read/search_matrix.h"

#include <algorithm>

#include "core/engine/read/example_reader.h"
#include "core/engine/read/query_planner.h"
#include "core/engine/read/search_points.h"

namespace grape::engine::read {

using base::Result;
using base::Status;

namespace {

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

// Adds the points that are nearest to `row`, nearest first.
Status add_nearest(const ShardReader& reader, const query::VectorField& field, uint32_t row,
                   std::span<const uint32_t> rows, uint64_t limit, reply::MatrixReply& out) {
    GRAPE_ASSIGN(const std::optional<query::Example> example,
                 query::example_of_row(reader.shard(), field, row));
    if (!example) return Status::make_internal("a chosen point has no vector");
    query::Examples compared(reader.shard(), field, std::span(&*example, 1), true);
    std::vector<query::Hit> hits;
    for (const uint32_t other : rows) {
        if (other == row) continue;
        double similarity = 0;
        GRAPE_ASSIGN(const bool related, compared.compare(other, std::span(&similarity, 1)));
        if (related) hits.push_back({other, -index::key_of_similarity(similarity, field.distance)});
    }
    query::sort_hits(hits, reader.shard());
    if (hits.size() > limit) hits.resize(static_cast<size_t>(limit));
    for (const query::Hit& hit : hits) {
        out.pairs.push_back({reader.shard().id(row), reader.shard().id(hit.row),
                             index::score_of_key(-hit.score, field.distance)});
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
    const uint64_t pairs = rows.size() * std::min<uint64_t>(request.limit, rows.size());
    const uint64_t pairs_max = services.sizes.reply_bytes_max / sizeof(reply::MatrixReply::Pair);
    if (pairs > pairs_max) {
        return Status::make_limit("reply: too large (maximum ", pairs_max,
                                  " pairs); lower sample or limit");
    }
    GRAPE_TRY(reader->take_memory(pairs * sizeof(reply::MatrixReply::Pair)));
    reply::MatrixReply out;
    for (const uint32_t row : rows) {
        GRAPE_TRY(add_nearest(*reader, field, row, rows, request.limit, out));
    }
    return out;
}

}  // namespace grape::engine::read
