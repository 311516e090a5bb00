// ExampleSearch: answers a query with several examples by searches for nearest vectors, which an
// index can answer. Their results get exact scores.
//
// A sum of similarities orders the rows like the similarity to one mixed vector, or with
// multi-vectors to all their tokens. For other scores,
// the lists of the nearest rows of the leading examples grow until no other row can be better.
//
// Not thread-safe: belongs to one request.
#pragma once

#include "core/query/nearest_search.h"
#include "core/query/stage.h"

namespace grape::query {

class ExampleSearch {
  public:
    // All arguments must outlive this object. The vectors must not be sparse. `limit` replaces that
    // of the stage.
    ExampleSearch(const SearchSpace& space, const Stage& stage, const ByExamples& order,
                  uint64_t limit);

    bool uses_index() const;
    // Returns the best hits among some sorted rows.
    using Rank = std::function<base::Result<std::vector<Hit>>(const std::vector<uint32_t>& rows)>;
    // Returns nothing if it is faster to score all rows.
    base::Result<std::optional<std::vector<Hit>>> run(const Rank& rank);

  private:
    bool is_multi() const { return order_.field.shape.kind == vector::VectorKind::multi; }
    // Returns no list if a search has given up.
    base::Result<std::vector<std::vector<Hit>>> find_lists() const;

    const SearchSpace& space_;
    const Stage& stage_;
    const ByExamples& order_;
    std::vector<Nearest> searches_;
};

}  // namespace grape::query
