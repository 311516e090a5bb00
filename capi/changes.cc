// grape_changes(): a short form of the request get_changes.
#include <string>

#include "capi/guard.h"
#include "capi/requests.h"
#include "core/base/json.h"
#include "core/base/utf8.h"

grape_status grape_changes(grape_db* db, const char* collection, uint64_t from_version,
                           const char* position, uint64_t limit, grape_buffer* reply,
                           grape_error* error) noexcept {
    namespace base = grape::base;
    namespace capi = grape::capi;
    capi::clear_buffer(reply);
    std::string json;
    const grape_status written = capi::guard(error, [&]() -> base::Status {
        if (collection == nullptr) return capi::null_argument("collection");
        if (reply == nullptr) return capi::null_argument("reply");
        if (!base::is_utf8(collection))
            return base::Status::make_invalid("collection: is not UTF-8");
        if (position != nullptr && !base::is_utf8(position))
            return base::Status::make_invalid("position: is not UTF-8");
        base::JsonWriter out(json);
        out.begin_object().key("get_changes").begin_object();
        out.key("collection_name").value(std::string_view(collection));
        if (from_version != 0) out.key("from_version").value(from_version);
        if (position != nullptr) out.key("position").value(std::string_view(position));
        if (limit != 0) out.key("limit").value(limit);
        out.end_object().end_object();
        return {};
    });
    if (written != GRAPE_OK) return written;
    return grape_request(db, GRAPE_JSON, json.data(), json.size(), nullptr, 0, reply, error);
}
