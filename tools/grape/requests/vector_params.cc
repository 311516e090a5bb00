#include "tools/grape/requests/vector_params.h"

#include "tools/grape/support/json.h"
#include "tools/grape/support/text.h"

namespace grape::cli::requests {

std::string VectorParams::json() const {
    const std::string name = support::capitalised(distance == "l2" ? "euclid" : distance);
    return support::cat("{\"size\":", dim, ",\"distance\":\"", name, "\",\"datatype\":\"", type,
                        "\",\"memory\":\"", memory, "\"",
                        model.empty() ? "" : ",\"model\":" + support::quote(model), "}");
}

std::string vectors_json(const NamedVectors& vectors) {
    if (vectors.size() == 1 && vectors[0].first.empty()) return vectors[0].second.json();
    std::string json;
    for (const auto& [name, params] : vectors) {
        json += support::cat(json.empty() ? "{" : ",", support::quote(name), ":", params.json());
    }
    return json + "}";
}

}  // namespace grape::cli::requests
