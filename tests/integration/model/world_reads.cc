// Reads and searches of the model, which scan, score and sort all points.
#include <algorithm>

#include "core/base/bytes.h"
#include "core/index/flat_search.h"
#include "core/index/sparse/sparse_index.h"
#include "core/payload/path_tree.h"
#include "core/vector/convert.h"
#include "core/vector/distance.h"
#include "tests/integration/model/world.h"

namespace grape::model {

using base::Result;
using base::Status;
using payload::PointId;

namespace {

Status check(const ModelCollection& collection, const request::WithVectors& with_vectors) {
    for (const std::string& name : with_vectors.names) {
        if (collection.vector(name) == nullptr && !collection.has_sparse(name)) {
            return Status::make_invalid("no such vector");
        }
    }
    return {};
}

std::string chosen(const base::JsonValue& payload, const request::WithPayload& with) {
    std::string encoded = payload::encode_payload_value(payload);
    if (with.kind == request::WithPayload::Kind::all) return encoded;
    const bool include = with.kind == request::WithPayload::Kind::include;
    const payload::PathTree paths(with.paths), none;
    return payload::encode_payload_value(payload::select_payload(
        payload::PayloadView(encoded), include ? paths : none, include ? none : paths));
}

// `params` is null for a sparse vector.
reply::ReplyVector reply_vector(const std::string& name, const request::VectorParams* params,
                                const std::string& stored) {
    reply::ReplyVector out;
    out.name = name;
    if (params == nullptr) {
        out.kind = vector::VectorKind::sparse;
        out.indices.resize(stored.size() / 8);
        out.values.resize(stored.size() / 8);
        vector::decode(stored.data() + stored.size() / 2, vector::Datatype::f32, out.values);
        for (size_t i = 0; i < out.indices.size(); ++i) {
            out.indices[i] = base::load_le<uint32_t>(stored.data() + 4 * i);
        }
        return out;
    }
    out.kind = params->multi ? vector::VectorKind::multi : vector::VectorKind::dense;
    out.dim = params->multi ? params->size : 0;
    out.datatype = params->datatype;
    out.values.resize(stored.size() / vector::element_bytes(params->datatype));
    vector::decode(stored.data(), params->datatype, out.values);
    return out;
}

reply::ReplyPoint reply_point(const ModelCollection& collection, const PointId& id,
                              const request::WithPayload& with_payload,
                              const request::WithVectors& with_vectors) {
    const ModelPoint& point = *collection.points.at(id);
    reply::ReplyPoint out;
    out.id = id;
    out.version = point.version;
    if (with_payload.kind != request::WithPayload::Kind::none) {
        out.payload = chosen(point.payload, with_payload);
    }
    if (with_vectors.kind == request::WithVectors::Kind::none) return out;
    out.vectors.emplace();
    for (const std::string& name : collection.vector_names()) {
        const bool wanted =
            with_vectors.kind == request::WithVectors::Kind::all ||
            std::count(with_vectors.names.begin(), with_vectors.names.end(), name) != 0;
        const auto stored = point.vectors.find(name);
        if (!wanted || stored == point.vectors.end()) continue;
        out.vectors->push_back(reply_vector(name, collection.vector(name), stored->second));
    }
    return out;
}

}  // namespace

Result<reply::ReplyBody> read(const ModelCollection& collection,
                              const request::GetPoints& request) {
    GRAPE_TRY(check(collection, request.with_vectors));
    reply::PointsReply out;
    for (const PointId& id : request.ids) {
        if (!collection.points.contains(id)) continue;
        out.points.push_back(
            reply_point(collection, id, request.with_payload, request.with_vectors));
    }
    return reply::ReplyBody(std::move(out));
}

Result<reply::ReplyBody> read(const ModelCollection& collection,
                              const request::ScrollPoints& request) {
    GRAPE_TRY(check(collection, request.with_vectors));
    reply::ScrollReply out;
    if (request.order_by) {
        GRAPE_ASSIGN(const Ordered entries, ordered(collection, request));
        for (const auto& [value, id] : entries) {
            out.points.push_back(
                reply_point(collection, id, request.with_payload, request.with_vectors));
            out.points.back().order_value = value;
        }
        return reply::ReplyBody(std::move(out));
    }
    for (const auto& [id, point] : collection.points) {
        if (request.offset && id < *request.offset) continue;
        if (!matches(id, *point, request.filter)) continue;
        if (out.points.size() == request.limit) {
            out.next_page_offset = id;
            break;
        }
        out.points.push_back(
            reply_point(collection, id, request.with_payload, request.with_vectors));
    }
    return reply::ReplyBody(std::move(out));
}

std::vector<Scored> ranking(const ModelCollection& collection, const request::VectorParams& vector,
                            const std::vector<float>& query) {
    std::vector<uint8_t> encoded(vector.size * vector::query_element_bytes(vector.datatype));
    vector::encode_query(query, vector.datatype, vector.distance, encoded.data());
    const vector::ScoreBlock score =
        vector::score_block_for(vector::Target::scalar, vector.datatype, vector.distance);
    std::vector<std::pair<float, PointId>> keys;
    for (const auto& [id, point] : collection.points) {
        const auto stored = point->vectors.find(vector.name);
        if (stored == point->vectors.end()) continue;
        float value = 0;
        score(encoded.data(), stored->second.data(), stored->second.size(), 1, vector.size, &value);
        keys.emplace_back(index::key_of_score(value, vector.distance), id);
    }
    std::sort(keys.begin(), keys.end());
    std::vector<Scored> out;
    for (const auto& [key, id] : keys) {
        out.push_back({id, index::score_of_key(key, vector.distance)});
    }
    return out;
}

namespace {

// Returns the requested page of a ranking.
reply::QueryReply page(const ModelCollection& collection, const request::QueryPoints& request,
                       const std::vector<Scored>& ranking, bool higher) {
    const auto* id = std::get_if<PointId>(&std::get<request::Nearest>(request.query).example);
    reply::QueryReply out;
    uint64_t skipped = 0;
    for (const Scored& each : ranking) {
        if (id != nullptr && each.id == *id) continue;
        if (!matches(each.id, *collection.points.at(each.id), request.filter)) continue;
        if (request.score_threshold && !(higher ? each.score > *request.score_threshold
                                                : each.score < *request.score_threshold)) {
            continue;
        }
        if (skipped < request.offset) {
            ++skipped;
            continue;
        }
        if (out.points.size() == request.limit) break;
        out.points.push_back(
            {reply_point(collection, each.id, request.with_payload, request.with_vectors),
             each.score});
    }
    return out;
}

vector::SparseView sparse_of(const std::string& stored) {
    const size_t count = stored.size() / 8;
    const auto* indices = reinterpret_cast<const uint32_t*>(stored.data());
    return {{indices, count}, {reinterpret_cast<const float*>(indices + count), count}};
}

void weigh_by_idf(const ModelCollection& collection, const std::string& name,
                  request::SparseData& query) {
    std::vector<uint64_t> counts(query.indices.size());
    uint64_t total = 0;
    for (const auto& [id, point] : collection.points) {
        const auto stored = point->vectors.find(name);
        if (stored == point->vectors.end()) continue;
        ++total;
        const auto indices = sparse_of(stored->second).indices;
        for (size_t i = 0; i < counts.size(); ++i) {
            counts[i] +=
                static_cast<uint64_t>(std::count(indices.begin(), indices.end(), query.indices[i]));
        }
    }
    for (size_t i = 0; i < counts.size(); ++i) {
        query.values[i] *= index::sparse::idf(total, counts[i]);
    }
}

std::vector<Scored> sparse_ranking(const ModelCollection& collection, const std::string& name,
                                   request::SparseData query) {
    for (const request::SparseVectorParams& each : collection.config.sparse_vectors) {
        if (each.name == name && each.idf) weigh_by_idf(collection, name, query);
    }
    std::vector<std::pair<float, PointId>> keys;
    for (const auto& [id, point] : collection.points) {
        const auto stored = point->vectors.find(name);
        if (stored == point->vectors.end()) continue;
        const std::optional<float> score =
            vector::sparse_dot({query.indices, query.values}, sparse_of(stored->second));
        if (score) keys.emplace_back(-*score, id);
    }
    std::sort(keys.begin(), keys.end());
    std::vector<Scored> out;
    for (const auto& [key, id] : keys) out.push_back({id, -key + 0.0F});
    return out;
}

Result<reply::QueryReply> sparse_query(const ModelCollection& collection,
                                       const request::QueryPoints& request) {
    const request::Example& example = std::get<request::Nearest>(request.query).example;
    request::SparseData query;
    if (const auto* id = std::get_if<PointId>(&example)) {
        const auto point = collection.points.find(*id);
        if (point == collection.points.end() ||
            !point->second->vectors.contains(request.using_vector)) {
            return Status::make_not_found("no such point, or it lacks the vector");
        }
        const auto view = sparse_of(point->second->vectors.at(request.using_vector));
        query.indices.assign(view.indices.begin(), view.indices.end());
        query.values.assign(view.values.begin(), view.values.end());
    } else {
        query = std::get<request::SparseData>(example);
    }
    const auto ranking = sparse_ranking(collection, request.using_vector, std::move(query));
    return page(collection, request, ranking, true);
}

}  // namespace

Result<reply::QueryReply> query(const ModelCollection& collection,
                                const request::QueryPoints& request) {
    const request::VectorParams* vector = collection.vector(request.using_vector);
    const bool sparse = collection.has_sparse(request.using_vector);
    if (vector == nullptr && !sparse) return Status::make_invalid("no such vector");
    GRAPE_TRY(check(collection, request.with_vectors));
    if (sparse) return sparse_query(collection, request);
    std::vector<float> values;
    const request::Example& example = std::get<request::Nearest>(request.query).example;
    const auto* id = std::get_if<PointId>(&example);
    if (id != nullptr) {
        const auto point = collection.points.find(*id);
        if (point == collection.points.end() || !point->second->vectors.contains(vector->name)) {
            return Status::make_not_found("no such point, or it lacks the vector");
        }
        values.resize(vector->size);
        vector::decode(point->second->vectors.at(vector->name).data(), vector->datatype, values);
    } else {
        const auto& data = std::get<request::VectorData>(example);
        size_t position = 0;
        if (data.dim != vector->size ||
            vector::check(floats_of(data), vector->datatype, vector->distance, &position) !=
                vector::Check::ok) {
            return Status::make_invalid("not a vector for this collection");
        }
        values = floats_of(data);
    }
    return page(collection, request, ranking(collection, *vector, values),
                vector::higher_is_better(vector->distance));
}

}  // namespace grape::model
