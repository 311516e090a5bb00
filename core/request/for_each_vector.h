// Visits all dense vectors and multi-vectors of a request: those of its points and its examples.
// Thread-safe: pure functions.
#pragma once

#include <string>
#include <variant>

#include "core/request/for_each_example.h"

namespace grape::request {

// `search` is a QueryPoints or a Prefetch.
template <typename Search, typename Visit>
void for_each_vector_of_search(const std::string& collection, Search& search, const Visit& visit) {
    const auto visit_example = [&](auto& example) {
        if (auto* data = std::get_if<VectorData>(&example))
            visit(collection, search.using_vector, *data);
    };
    std::visit(ExampleVisitor<decltype(visit_example)>{visit_example}, search.query);
    for (auto& each : search.prefetch) for_each_vector_of_search(collection, each, visit);
}

// Calls visit(collection, name of the vector, VectorData). `part` is a RequestBody or a part of it,
// and may be const.
template <typename Part, typename Visit>
void for_each_vector(Part& part, const Visit& visit) {
    if constexpr (requires { part.valueless_by_exception(); }) {
        std::visit([&visit](auto& each) { for_each_vector(each, visit); }, part);
    } else if constexpr (requires { part.operations; }) {
        for (auto& each : part.operations) for_each_vector(each, visit);
    } else if constexpr (requires { part.searches; }) {
        for (auto& each : part.searches) for_each_vector(each, visit);
    } else if constexpr (requires { part.search; }) {
        for_each_vector(part.search, visit);
    } else if constexpr (requires { part.query; }) {
        for_each_vector_of_search(part.collection, part, visit);
    } else if constexpr (requires { part.points; }) {
        for (auto& point : part.points) {
            for (auto& each : point.vectors) {
                if (auto* data = std::get_if<VectorData>(&each.data))
                    visit(part.collection, each.name, *data);
            }
        }
    }
}

}  // namespace grape::request
