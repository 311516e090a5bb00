#include "net/cluster/host/old_data/zero_vectors.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/request/for_each_vector.h"
#include "core/vector/convert.h"

namespace grape::net::cluster::host::old_data {

namespace {

// Returns the collections and the names of the zero vectors.
std::set<std::pair<std::string, std::string>> zero_vectors_of(const request::RequestBody& body) {
    std::set<std::pair<std::string, std::string>> found;
    const auto note = [&found](const std::string& collection, const std::string& name,
                               const request::VectorData& data) {
        const size_t row_bytes = data.dim * vector::element_bytes(data.type);
        for (size_t i = 0; i < std::max(data.vectors, 1U); ++i) {
            const uint8_t* row = static_cast<const uint8_t*>(data.data) + i * row_bytes;
            if (vector::is_zero(row, data.type, data.dim)) found.emplace(collection, name);
        }
    };
    request::for_each_vector(body, note);
    return found;
}

}  // namespace

bool needs_zero_vector_mark(const request::Request& request) {
    return !engine::is_read(request) && !zero_vectors_of(request.body).empty();
}

base::Status check_zero_vectors(engine::Database& database, std::string_view command,
                                const request::RequestBody& body) {
    if (command.starts_with(kZeroVectorMark)) return {};
    for (const auto& [collection, name] : zero_vectors_of(body)) {
        GRAPE_ASSIGN(const reply::Reply reply,
                     database.execute({request::GetCollection{collection}, {}}));
        for (const auto& each : std::get<reply::CollectionInfo>(reply.body).config.vectors) {
            if (each.name != name || each.distance != vector::Distance::cosine) continue;
            return base::Status::make_invalid(
                "vector '", name,
                "': a node of version 0.3 cannot write a zero vector with cosine distance");
        }
    }
    return {};
}

}  // namespace grape::net::cluster::host::old_data
