// The parts of grape_restore(). It runs in the calling process, and reaches the target only through
// its handle. So it works alike for a directory, a shared database, a server and a cluster.
// Not thread-safe: they belong to one call.
#pragma once

#include "capi/handle.h"
#include "core/engine/restore_source.h"

namespace grape::capi {

// These return the member `result` of the reply.
base::Result<base::JsonValue> send_json(const Call& call, std::string_view operation,
                                        const std::string& collection,
                                        std::string_view members = {});
base::Result<base::JsonValue> send_rest(const Call& call, const char* method,
                                        const std::string& path, const std::string& query = {},
                                        std::string_view body = {});
// The same for a reply of the REST API.
base::Result<base::JsonValue> result_of_rest(int http_status, std::string_view body);
std::string collection_path(std::string_view name);

// Adds the points of `from` that match `filter`, which may be null, and whose ids `to` lacks.
// Returns their number.
base::Result<uint64_t> restore_missing(const Call& call, const engine::SourceCollection& from,
                                       const std::string& to, const request::FilterPtr& filter);

struct ServerRestore {
    const engine::RestoreSource& source;
    std::string key;  // of the source
    std::string from, to;
    bool replaces = false;
};
// Creates or replaces a collection of a server or a cluster, atomically.
base::Status restore_on_server(const Call& call, const ServerRestore& restore);

}  // namespace grape::capi
