// Finds the texts in the points and the searches of a request. Thread-safe: pure functions.
#pragma once

#include "core/embed/embedder.h"
#include "core/request/for_each_example.h"
#include "core/request/operations.h"

namespace grape::embed {

// Calls `visit(place, role, collection, vector)` for each place of a request that can contain a
// text.
template <typename Visit>
struct PlaceVisitor {
    const Visit& visit;

    template <typename Body>
    void operator()(Body& body) const {
        if constexpr (requires { body.points.front().vectors; }) {
            for (auto& point : body.points) {
                for (auto& vector : point.vectors)
                    visit(vector.data, Role::document, body.collection, vector.name);
            }
        } else if constexpr (requires { body.operations; }) {
            for (auto& operation : body.operations) std::visit(*this, operation);
        } else if constexpr (requires { body.searches; }) {
            for (auto& search : body.searches) (*this)(search);
        } else if constexpr (requires { body.search; }) {
            (*this)(body.search);
        } else if constexpr (requires { body.prefetch; }) {
            in_search(body, body.collection);
        }
    }

    void in_search(auto& search, const std::string& collection) const {
        const auto each = [&](auto& place) {
            visit(place, Role::query, collection, search.using_vector);
        };
        std::visit(request::ExampleVisitor<decltype(each)>{each}, search.query);
        for (request::Prefetch& prefetch : search.prefetch) in_search(prefetch, collection);
    }
};

// Calls `visit(text, collection, vector)` for each text, until it returns an error.
template <typename Visit>
base::Status for_each_text(request::RequestBody& body, const Visit& visit) {
    base::Status status;
    const auto each = [&](auto& place, Role, const std::string& collection,
                          const std::string& vector) {
        auto* const text = std::get_if<request::Document>(&place);
        if (text != nullptr && status.ok()) status = visit(*text, collection, vector);
    };
    std::visit(PlaceVisitor<decltype(each)>{each}, body);
    return status;
}

inline bool has_texts(request::RequestBody& body) {
    bool has_any = false;
    const auto each = [&](const auto& place, Role, const std::string&, const std::string&) {
        has_any = has_any || std::holds_alternative<request::Document>(place);
    };
    std::visit(PlaceVisitor<decltype(each)>{each}, body);
    return has_any;
}

}  // namespace grape::embed
