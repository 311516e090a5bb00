#include "tests/soak/client.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <mutex>

#include "core/base/file.h"
#include "tests/attack/failing_calls.h"
#include "tests/integration/model/random.h"
#include "tests/support/open_with.h"

namespace grape::soak {
namespace {

using base::JsonValue;
using base::Result;

std::string text_of_member(const JsonValue& object, const char* name) {
    const JsonValue* member = object.find(name);
    return member == nullptr ? "" : json_of(*member);
}

void require_ok(const base::Status& status) {
    if (status.ok()) return;
    std::fprintf(stderr, "cannot prepare the case: %s\n", status.message().c_str());
    std::abort();
}

void keep_warning(void* warnings, int32_t level, const char* message) {
    static std::mutex mutex;
    const std::lock_guard lock(mutex);
    if (level <= GRAPE_LOG_WARNING)
        static_cast<std::string*>(warnings)->append(message).append("\n");
}

// Waits until all other threads sleep, which means that LevelDB has finished its compactions.
void wait_until_idle() {
    for (size_t running = 0; running != 1; ::usleep(200)) {
        running = 0;
        const auto threads = base::list_directory("/proc/self/task", nullptr);
        for (const std::string& thread : *threads) {
            std::string line;
            std::getline(std::ifstream("/proc/self/task/" + thread + "/stat"), line);
            if (line.find(") S ") == std::string::npos) ++running;
        }
    }
}

}  // namespace

std::string json_of(const JsonValue& value) {
    std::string out;
    base::JsonWriter(out).value(value);
    return out;
}

std::string difference(const Content& wanted, const Content& got) {
    if (got.errors.contains("")) return "";
    if (wanted.aliases != got.aliases) return "the aliases are " + got.aliases;
    for (const auto& [name, collection] : got.collections) {
        if (!wanted.collections.contains(name)) return "there is a collection " + name;
    }
    for (const auto& [name, collection] : wanted.collections) {
        if (got.errors.contains(name)) continue;
        const auto found = got.collections.find(name);
        if (found == got.collections.end()) return "there is no collection " + name;
        if (found->second.settings != collection.settings)
            return base::cat(name, " has the settings ", found->second.settings);
        for (const auto& [id, point] : found->second.points) {
            const auto same = collection.points.find(id);
            if (same != collection.points.end() && same->second == point) continue;
            return base::cat(name, " has the point ", id, " with ", point.vectors, " and ",
                             point.payload.substr(0, 80));
        }
        if (found->second.points == collection.points) continue;
        return base::cat(name, " has ", found->second.points.size(), " of ",
                         collection.points.size(), " points");
    }
    return "";
}

std::string wrong_point(const Content& original, const Content& copy) {
    for (const auto& [name, collection] : copy.collections) {
        if (name.find(".suspect") != std::string::npos) continue;
        const auto found = original.collections.find(name);
        for (const auto& [id, point] : collection.points) {
            const bool exists =
                found != original.collections.end() && found->second.points.contains(id);
            if (exists && found->second.points.at(id) == point) continue;
            return base::cat(name, " has the wrong point ", id);
        }
    }
    return "";
}

grape_status Client::open(uint64_t flags, bool keeps_warnings) {
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    options.flags = flags;
    options.key = key();
    options.log = keeps_warnings ? keep_warning : nullptr;
    options.log_ctx = &warnings_;
    return grape_open(path_.c_str(), &options, &db_, &error_);
}

grape_status Client::close() {
    return grape_close(std::exchange(db_, nullptr), &error_);
}

void Client::close_without_flush() {
    wait_until_idle();
    start_failing(CALLS_OPEN, ENOSPC, 1, 0);
    static_cast<void>(close());
    stop_failing();
    const auto logs = base::list_numbered(path_ + "/files", ".vlog", nullptr);
    if (!logs.ok() || logs->empty()) require_ok(base::Status::make_not_found("no vector log"));
}

void Client::open_with(const engine::snapshot::Sizes& sizes, bool background) {
    engine::OpenOptions options;
    options.path = path_;
    options.key = key_;
    options.sizes = sizes;
    options.background = background;
    const Result<grape_db*> opened = test::open_with(options);
    require_ok(opened.status());
    db_ = *opened;
}

JsonValue Client::require(const std::string& json) {
    Result<JsonValue> result = ask(json);
    require_ok(result.status());
    return std::move(result).value();
}

Result<JsonValue> Client::ask(const std::string& json) {
    grape_buffer reply = GRAPE_BUFFER_INIT;
    const grape_status status =
        grape_request(db_, GRAPE_JSON, json.data(), json.size(), nullptr, 0, &reply, &error_);
    if (status != GRAPE_OK) return base::Status(static_cast<base::Code>(status), message());
    Result<JsonValue> parsed = base::parse_json({reply.data, reply.size});
    grape_buffer_release(&reply);
    require_ok(parsed.status());
    return std::move(*parsed->find("result"));
}

Result<Content::Collection> Client::read_collection(const std::string& name) {
    Content::Collection out;
    GRAPE_ASSIGN(const JsonValue info, ask(request_for("get_collection", name)));
    out.settings = text_of_member(info, "config");
    for (const auto& [field, index] : info.find("payload_schema")->members()) {
        out.settings += base::cat(" ", field, ":", text_of_member(index, "data_type"));
    }
    GRAPE_ASSIGN(const JsonValue page,
                 ask(request_for("scroll_points", name, R"("limit": 1000, "with_vector": true)")));
    for (const JsonValue& point : page.find("points")->items()) {
        out.points[point.find("id")->as_unsigned()] = {text_of_member(point, "payload"),
                                                       text_of_member(point, "vector")};
    }
    return out;
}

Content Client::content() {
    Content out;
    const Result<JsonValue> aliases = ask(R"({"get_collections_aliases": {}})");
    const Result<JsonValue> names = aliases.ok() ? ask(R"({"get_collections": {}})") : aliases;
    if (!names.ok()) {
        out.errors[""] = message();
        return out;
    }
    out.aliases = json_of(*aliases);
    for (const JsonValue& each : names->find("collections")->items()) {
        const std::string& name = each.find("name")->as_string();
        Result<Content::Collection> collection = read_collection(name);
        if (collection.ok()) {
            out.collections[name] = std::move(collection).value();
        } else {
            out.errors[name] = message();
        }
    }
    return out;
}

Result<std::string> Client::verify() {
    GRAPE_ASSIGN(const JsonValue result, ask(R"({"verify": {}})"));
    std::string out;
    for (const JsonValue& problem : result.find("problems")->items())
        out += problem.as_string() + "\n";
    return out;
}

engine::snapshot::Sizes tiny_sizes() {
    engine::snapshot::Sizes out;
    out.pending_bytes_max = 60;
    out.small_shard_bytes = 1;
    out.graph_vectors_min = 10;
    out.partition_vectors_min = 2;
    out.draft_nodes_min = 8;
    out.dead_rows_min = 1;
    out.move_payload_bytes = out.move_payload_bytes_min = 1;
    out.cut_payload_bytes_min = 0;
    return out;
}

void create_with_files(Client& client, uint64_t points) {
    client.require(request_for("create_collection", "files", kFourDimensions));
    client.require(request_for("create_field_index", "files",
                               R"("field_name": "n", "field_schema": "integer")"));
    client.require(request_for("create_field_index", "files", R"("field_name": "tenant",
        "field_schema": {"type": "keyword", "is_tenant": true})"));
    client.require(upsert_of("files", 0, points));
    client.require(R"({"optimize": {}})");
}

std::string request_for(std::string_view operation, std::string_view collection,
                        std::string_view members) {
    return base::cat("{\"", operation, "\": {\"collection_name\": \"", collection,
                     members.empty() ? "\"" : "\", ", members, "}}");
}

std::string upsert_of(std::string_view collection, uint64_t first, uint64_t count,
                      size_t text_bytes) {
    model::Random random(first, count);
    std::string points;
    for (uint64_t id = first; id < first + count; ++id) {
        std::string text(text_bytes, ' ');
        for (char& each : text)
            each = static_cast<char>(random.between('A', 'Z') + 32 * random.below(2));
        points += base::cat(id == first ? "" : ", ", R"({"id": )", id, R"(, "vector": [)", id, ", ",
                            random.below(100), ", ", random.below(100),
                            R"(, 1], "payload": {"n": )", id % 3, R"(, "text": ")", text, "\"}}");
    }
    return request_for("upsert_points", collection, "\"points\": [" + points + "]");
}

}  // namespace grape::soak
