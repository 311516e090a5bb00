// WordMatches: adds the positions of the words of a search to the payloads of its results, for
// `matches_key`. It looks only at these payloads, so the positions always fit the returned texts,
// and a cluster can add them after it has merged its shards.
// Not thread-safe: belongs to one request.
#pragma once

#include <span>
#include <vector>

#include "core/engine/read/question_searches.h"
#include "core/index/stop_token.h"
#include "core/reply/replies.h"

namespace grape::engine {

using HitLists = std::vector<std::span<reply::ScoredPoint>>;
HitLists lists_of(std::span<reply::GroupsReply::Group> groups);

class WordMatches {
  public:
    explicit WordMatches(index::StopToken stop) : stop_(stop) {}

    // `search` must have a `matches_key`, and `lists` are its results.
    base::Status add(const request::QueryPoints& search, const read::TextIndexes& indexes,
                     const HitLists& lists);

  private:
    const index::StopToken stop_;
    size_t count_ = 0;  // in the whole reply
};

}  // namespace grape::engine
