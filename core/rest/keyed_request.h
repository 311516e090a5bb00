// Runs requests on collections with shard keys: changes their ids, payloads and filters to the
// stored form (core/request/shard_keys.h), and their replies back.
// Thread-safe: no shared state.
#pragma once

#include "core/rest/search_extras.h"

namespace grape::rest {

// The members `shard_key` of a request, in the shape of the request.
struct KeySelectors {
    base::JsonValue own = {}, lookup = {};  // null: none. `lookup` is that of `lookup_from`
    std::vector<KeySelectors> parts = {};   // of searches, prefetches or operations

    // Takes them out of the body.
    static KeySelectors take_from(Call& call);
};

using RunRequest = std::function<base::Result<reply::Reply>(request::Request&&)>;

// Passes the request to `run`, which may fill `extras`. Further requests go to `execute`.
base::Result<reply::Reply> run_with_keys(request::Request&& request, const KeySelectors& selectors,
                                         const Execute& execute, const RunRequest& run,
                                         std::vector<SearchExtra>& extras);

// Runs a request that the client has not sent, so strict mode does not limit it.
template <typename Body>
base::Result<reply::ReplyTo<Body>> run_own(Body body, const Execute& execute) {
    GRAPE_ASSIGN(reply::Reply reply,
                 execute({.body = std::move(body), .write = {}, .is_internal = true}));
    return std::get<reply::ReplyTo<Body>>(std::move(reply.body));
}

// Returns an error that says why the collection has no shard keys.
base::Result<request::ShardKeysPtr> require_keys(const std::string& collection,
                                                 const Execute& execute);
payload::JsonPath key_field();
// Returns the key as JSON, for messages.
std::string key_text(std::string_view tag);
// Restricts a filter, which may be null, to the points of these keys.
request::FilterPtr within(const std::vector<std::string>& tags, const request::FilterPtr& filter);
base::Status delete_points_of(const std::string& collection, const std::string& tag,
                              const Execute& execute);

}  // namespace grape::rest
