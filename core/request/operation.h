// Operation: what schema/request.fbs says about a type of request. operations.h lists all of them.
// Thread-safe: constants and pure functions.
#pragma once

#include <cstdint>
#include <string_view>

namespace grape::request {

enum class Kind : uint8_t {
    read,         // of one snapshot
    search,       // the same; its times are counted separately
    check,        // the same, and takes as long as maintenance
    points,       // writes points, also in a transaction
    settings,     // writes collections, aliases, named vectors or payload indexes
    maintenance,  // changes files, but no data
    transaction,  // begins or rolls back a transaction, or a part of it
    commit,
};

// A read can be ended early, and a cluster does not put it into a log.
constexpr bool is_read(Kind kind) {
    return kind <= Kind::check;
}
constexpr bool has_write_options(Kind kind) {
    return kind == Kind::points || kind == Kind::settings || kind == Kind::commit;
}

// What the client of a server needs. `read`, `write_points` and `write` refer to the collections of
// the request, and `read_all` and `manage` to all.
enum class Permission : uint8_t { anyone, any_key, read, write_points, write, read_all, manage };

struct Operation {
    std::string_view name;
    Kind kind;
    Permission permission;
};

}  // namespace grape::request
