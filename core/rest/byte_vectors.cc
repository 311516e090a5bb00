#include "core/rest/byte_vectors.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <span>

#include "core/request/for_each_vector.h"
#include "core/vector/convert.h"

namespace grape::rest {

namespace {

// Returns no names if the collection cannot be read.
std::set<std::string> byte_vectors_of(const std::string& collection, const Execute& execute) {
    std::set<std::string> names;
    const base::Result<reply::Reply> reply = execute({request::GetCollection{collection}, {}});
    if (!reply.ok()) return names;
    for (const auto& each : std::get<reply::CollectionInfo>(reply->body).config.vectors) {
        if (each.datatype == vector::Datatype::u8 && each.distance != vector::Distance::hamming)
            names.insert(each.name);
    }
    return names;
}

}  // namespace

bool clamp_bytes(request::RequestBody& body, const Execute& execute) {
    std::map<std::string, std::set<std::string>> names;  // by collection
    bool has_changed = false;
    const auto clamp = [&](const std::string& collection, const std::string& name,
                           request::VectorData& data) {
        if (data.type != vector::Datatype::f32) return;
        const std::span values(static_cast<const float*>(data.data),
                               size_t{data.dim} * std::max(data.vectors, 1U));
        if (!std::ranges::all_of(values, [](float each) { return std::isfinite(each); }) ||
            std::ranges::equal(values, values, {}, vector::to_u8))
            return;
        if (!names.contains(collection)) names[collection] = byte_vectors_of(collection, execute);
        if (!names[collection].contains(name)) return;
        for (size_t at = 0; at < values.size(); at += data.dim) {
            if (vector::loses_content(values.subspan(at, data.dim), vector::Datatype::u8,
                                      vector::Distance::dot))
                return;
        }
        auto clamped = std::make_shared<std::vector<float>>(values.begin(), values.end());
        for (float& each : *clamped) each = vector::to_u8(each);
        data.data = clamped->data();
        data.owned = std::move(clamped);
        has_changed = true;
    };
    request::for_each_vector(body, clamp);
    return has_changed;
}

base::Result<reply::Reply> execute_with_clamping(request::Request&& request,
                                                 const Execute& execute) {
    const auto run = [&] { return execute(std::move(request)); };  // does not move; see Execute
    base::Result<reply::Reply> reply = run();
    if (reply.status().code() != base::Code::invalid || !clamp_bytes(request.body, execute))
        return reply;
    return run();
}

}  // namespace grape::rest
