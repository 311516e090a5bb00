// Takes the place of key_routes.cc and keyed_request.cc in the profile `edge`. The decoder refuses
// the member `shard_key`. Thread-safe: no shared state.
#include "core/rest/errors.h"
#include "core/rest/key_routes.h"
#include "core/rest/keyed_request.h"
#include "core/rest/service.h"

namespace grape::rest {

bool has_shard_keys() {
    return false;
}

HttpReply create_shard_key(const Match&, const Execute&) {
    return operation_error(base::Status::make_unsupported("shard keys: not supported"));
}

HttpReply delete_shard_key(const Match& match, const Execute& execute) {
    return create_shard_key(match, execute);
}

HttpReply update_collection_cluster(const Match& match, const Execute& execute) {
    return no_cluster(match, execute);
}

void write_shard_keys(const reply::CollectionInfo&, base::JsonWriter& out) {
    out.begin_object().end_object();
}

std::optional<HttpReply> describe_keyed_shards(const Match&, const Execute&) {
    return std::nullopt;
}

KeySelectors KeySelectors::take_from(Call&) {
    return {};
}

base::Result<reply::Reply> run_with_keys(request::Request&& request, const KeySelectors&,
                                         const Execute&, const RunRequest& run,
                                         std::vector<SearchExtra>&) {
    return run(std::move(request));
}

}  // namespace grape::rest
