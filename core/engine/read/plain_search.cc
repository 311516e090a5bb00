#include "core/engine/read/plain_search.h"

#include "core/engine/read/reply_points.h"
#include "core/engine/read/reply_size.h"
#include "core/engine/read/search_points.h"
#include "core/engine/snapshot/vector_input.h"

namespace grape::engine::read {

using base::Result;

namespace {

// Returns null if the search needs planning.
const request::VectorData* plain_query(const request::QueryPoints& request) {
    const auto* nearest = std::get_if<request::Nearest>(&request.query);
    if (nearest == nullptr || nearest->mmr || request.offset != 0 || !request.prefetch.empty() ||
        request.filter != nullptr || request.params.idf != nullptr || request.lookup_from ||
        !request.with_vectors.names.empty()) {
        return nullptr;
    }
    const auto* data = std::get_if<request::VectorData>(&nearest->example);
    return data != nullptr && data->vectors == 0 && data->model == nullptr ? data : nullptr;
}

// Returns nothing if the query is invalid, or not for dense vectors.
std::optional<query::Nearest> encode_plain(const snapshot::Collection& collection, uint32_t number,
                                           const request::QueryPoints& request) {
    const storage::VectorRecord& record = collection.vector(number);
    snapshot::VectorReader reader;
    const std::span<const float> values = reader.floats(*plain_query(request));
    if (record.kind != vector::VectorKind::dense ||
        !snapshot::check_vector(collection, number, values, "", vector::Rounding::of_query).ok()) {
        return std::nullopt;
    }
    query::Nearest out{
        {}, request.limit, request.score_threshold, nullptr, effort_of(request.params)};
    out.vector.resize(values.size() * vector::query_element_bytes(record.datatype));
    vector::encode_query(values, record.datatype, record.distance, out.vector.data());
    return out;
}

bool wants_only_ids(const request::QueryPoints& request) {
    return request.with_payload.kind == request::WithPayload::Kind::none &&
           request.with_vectors.kind == request::WithVectors::Kind::none;
}

// Columns take a third of the memory of points, which matters in a large batch.
reply::QueryReply ids_of(const ShardReader& reader, std::span<const query::Hit> hits,
                         bool in_columns) {
    const snapshot::RowTable& rows = reader.shard().state().rows;
    reply::QueryReply out;
    if (in_columns && !hits.empty()) {
        reply::PointColumns& columns = out.columns.emplace();
        columns.ids.reserve(hits.size());
        columns.versions.resize(hits.size());
        columns.scores.resize(hits.size());
        for (size_t i = 0; i < hits.size(); ++i) {
            columns.ids.push_back(rows.id(hits[i].row));
            columns.versions[i] = rows.version(hits[i].row);
            columns.scores[i] = hits[i].score;
        }
        return out;
    }
    out.points.reserve(hits.size());
    for (const query::Hit& hit : hits) {
        reply::ScoredPoint& each = out.points.emplace_back();
        each.point.id = rows.id(hit.row);
        each.point.version = rows.version(hit.row);
        each.score = hit.score;
    }
    return out;
}

Result<reply::QueryReply> reply_with(const snapshot::Services& services, const ShardReader& reader,
                                     const request::QueryPoints& request,
                                     std::span<const query::Hit> hits) {
    if (wants_only_ids(request)) {
        GRAPE_TRY(ReplySize(services.sizes.reply_bytes_max, 1)
                      .add(hits.size() * ReplySize::bytes_of({})));
        return ids_of(reader, hits, false);
    }
    reply::QueryReply out;
    PointList list{reader, request.with_payload, request.with_vectors, {}};
    for (const query::Hit& hit : hits) list.rows.push_back(hit.row);
    out.points.reserve(std::min<size_t>(hits.size(), 128));
    GRAPE_TRY(read_lists(services, std::span(&list, 1), [&](size_t) -> reply::ReplyPoint& {
        return out.points.emplace_back(reply::ScoredPoint{{}, hits[out.points.size()].score}).point;
    }));
    return out;
}

}  // namespace

std::optional<Result<reply::QueryReply>> try_plain_search(const snapshot::Services& services,
                                                          const ReadView& view,
                                                          const request::QueryPoints& request) {
    if (plain_query(request) == nullptr || services.memory_is_limited()) return std::nullopt;
    GRAPE_ASSIGN(const auto reader, ShardReader::open(services, view, request.collection));
    const std::optional<uint32_t> number = reader->collection().find_vector(request.using_vector);
    if (!number || reader->hides_rows()) return std::nullopt;
    const std::optional<query::Nearest> query =
        encode_plain(reader->collection(), *number, request);
    if (!query) return std::nullopt;
    GRAPE_TRY(view.stop.check());
    const query::SearchSpace space = stage_source(services, reader->shard()).space(*number);
    GRAPE_ASSIGN(const std::vector<query::Hit> hits, query::run_nearest(space, *query));
    return reply_with(services, *reader, request, hits);
}

// Runs the searches in parts, and reads the ids of each part while its rows are still in the CPU's
// cache. The searches of a part that need a scan share one.
std::optional<Result<reply::QueryBatchReply>> try_plain_batch(
    const snapshot::Services& services, const ReadView& view,
    std::span<const request::QueryPoints> requests) {
    constexpr size_t kSearchesAtOnce = 8;
    const auto is_plain = [requests](const request::QueryPoints& each) {
        return plain_query(each) != nullptr && wants_only_ids(each) && !each.params.exact &&
               each.limit == requests[0].limit && each.collection == requests[0].collection &&
               each.using_vector == requests[0].using_vector;
    };
    if (requests.empty() || services.memory_is_limited() ||
        !std::ranges::all_of(requests, is_plain))
        return std::nullopt;
    const auto reader = ShardReader::open(services, view, requests[0].collection);
    if (!reader.ok() || (*reader)->hides_rows()) return std::nullopt;
    const snapshot::Collection& collection = (*reader)->collection();
    const std::optional<uint32_t> number = collection.find_vector(requests[0].using_vector);
    if (!number) return std::nullopt;
    const query::SearchSpace space = stage_source(services, (*reader)->shard()).space(*number);
    const uint64_t limit = std::min<uint64_t>(requests[0].limit, space.current());
    if (limit * ReplySize::bytes_of({}) > services.sizes.reply_bytes_max / requests.size())
        return std::nullopt;
    reply::QueryBatchReply out;
    out.results.reserve(requests.size());
    std::vector<query::Nearest> part;
    for (const request::QueryPoints& request : requests) {
        std::optional<query::Nearest> query = encode_plain(collection, *number, request);
        if (!query || (&request == requests.data() && query::way_of(space, *query).is_exact))
            return std::nullopt;
        part.push_back(*std::move(query));
        if (part.size() < kSearchesAtOnce && &request != &requests.back()) continue;
        GRAPE_TRY(view.stop.check());
        GRAPE_ASSIGN(const auto found, query::run_nearest(space, part));
        for (const std::vector<query::Hit>& hits : found)
            out.results.push_back(ids_of(**reader, hits, view.wants_flat));
        part.clear();
    }
    return out;
}

}  // namespace grape::engine::read
