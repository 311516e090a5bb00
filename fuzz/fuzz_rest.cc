// Sends HTTP requests to Qdrant's REST API on a new database in memory. Each line of the input is a
// request: method, path with query, and body, separated by spaces. No request may cause an internal
// error, and a reply that starts with a brace must be valid JSON.
#include <memory>
#include <string_view>
#include <utility>

#include "core/base/json.h"
#include "core/base/split.h"
#include "core/engine/database.h"
#include "core/rest/rest.h"
#include "fuzz/target.h"

namespace {

using grape::base::take_until;

void send(std::string_view line, grape::engine::Database& database) {
    grape::rest::HttpRequest http;
    http.method = take_until(' ', line);
    http.query = take_until(' ', line);
    http.path = take_until('?', http.query);
    http.body = line;
    const grape::rest::HttpReply reply = grape::rest::respond(
        http, {[&](const grape::request::Request& request) { return database.execute(request); },
               [&](const std::string& name) { return database.shard_keys(name); }});
    fuzz_check(reply.status >= 200 && reply.status < 600 && reply.status != 500);
    const bool is_json = reply.body.starts_with('{');
    fuzz_check(!is_json || grape::base::parse_json(reply.body).ok());
}

}  // namespace

GRAPE_FUZZ_TARGET(rest)(const uint8_t* data, size_t size) {
    grape::engine::OpenOptions options;
    options.background = false;
    auto database = grape::engine::Database::open(options);
    fuzz_check(database.ok());
    std::string_view input(reinterpret_cast<const char*>(data), size);
    while (!input.empty()) send(take_until('\n', input), **database);
    return 0;
}
