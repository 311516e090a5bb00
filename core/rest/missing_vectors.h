// Refuses an upsert that would erase a stored vector only because its member `vector` is missing,
// null or misspelt. `"vector": {}` erases on purpose. Not thread-safe: it belongs to one call.
#pragma once

#include <set>
#include <vector>

#include "core/rest/call.h"
#include "core/rest/rest.h"

namespace grape::rest {

class MissingVectors {
  public:
    // The decoded request no longer shows which points lack the member.
    explicit MissingVectors(const Call& call);
    void find_ids(const request::RequestBody& decoded);
    // Reads these points, and fails if one has a vector. `stored` may have the ids of shard keys.
    base::Status check(const request::RequestBody& stored, const Execute& execute) const;

  private:
    void add(const base::JsonValue* upsert);
    base::Status check_upsert(const request::UpsertPoints& upsert, const Execute& execute) const;

    std::vector<bool> is_missing_;  // for each point of all upserts
    std::set<payload::PointId> ids_;
};

}  // namespace grape::rest
