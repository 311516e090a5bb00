// The members of searches that only Qdrant's API has: `on_error` and `with_prefetch_scores`. Both
// are answered by further searches, so they also work in a cluster.
// Not thread-safe: belongs to one request.
#pragma once

#include <vector>

#include "core/rest/call.h"
#include "core/rest/rest.h"

namespace grape::rest {

// What the result of one search has besides its points, as JSON.
struct SearchExtra {
    base::JsonValue error = {};
    std::vector<base::JsonValue> prefetch = {};  // one for each point, or none
};

class SearchExtras {
  public:
    // Takes the members out of the body of a search or a batch of searches.
    static base::Result<SearchExtras> take_from(Call& call);

    bool empty() const { return !isolates_errors_ && wants_scores_.empty(); }
    // Runs a request that is not empty(). `extras` receives one element for each search.
    base::Result<reply::Reply> run(request::Request request, const Execute& execute,
                                   std::vector<SearchExtra>& extras) const;

  private:
    base::Status take_scores(base::JsonValue& search, size_t number);

    bool isolates_errors_ = false;
    std::vector<size_t> wants_scores_;  // numbers of searches
};

// Adds the extras to the `result` of a search or a batch.
void add_extras(const std::vector<SearchExtra>& extras, base::JsonValue& result);

}  // namespace grape::rest
