// Client: a database that is used through the C ABI, and its content in a form that can be
// compared. Not thread-safe.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "capi/include/grape/grape.h"
#include "core/base/json.h"
#include "core/engine/snapshot/sizes.h"

namespace grape::soak {

struct Content {
    struct Point {
        std::string payload, vectors;  // JSON
        bool operator==(const Point&) const = default;
    };
    struct Collection {
        std::string settings;
        std::map<uint64_t, Point> points;
        bool operator==(const Collection&) const = default;
    };
    std::map<std::string, Collection> collections;  // only readable ones
    std::map<std::string, std::string> errors;      // by collection; "": the names are not readable
    std::string aliases;
    bool operator==(const Content&) const = default;
};

std::string json_of(const base::JsonValue& value);
// Describes the first difference. Ignores the parts of `got` that were not readable.
std::string difference(const Content& wanted, const Content& got);
// Describes a point of a salvaged copy that is not in the original, or returns "". Ignores the
// collections of suspect points.
std::string wrong_point(const Content& original, const Content& copy);

class Client {
  public:
    Client(std::string path, std::string key) : path_(std::move(path)), key_(std::move(key)) {}
    ~Client() { static_cast<void>(close()); }
    Client(const Client&) = delete;
    Client& operator=(const Client&) = delete;

    // Neither of these allocates memory outside the library, unless there is a warning to keep.
    grape_status open(uint64_t flags = GRAPE_OPEN_MUST_EXIST | GRAPE_OPEN_NO_BACKGROUND,
                      bool keeps_warnings = true);
    grape_status close();
    // Makes the flush at the end fail, so that the closed database needs its vector log.
    void close_without_flush();
    // These two end the process after an error. Use them only to prepare a case.
    void open_with(const engine::snapshot::Sizes& sizes, bool background = false);
    base::JsonValue require(const std::string& json);

    // Returns the member `result` of the reply.
    base::Result<base::JsonValue> ask(const std::string& json);
    Content content();
    // Returns the problems that `verify` reports, one in each line.
    base::Result<std::string> verify();

    grape_db* db() const { return db_; }
    const std::string& path() const { return path_; }
    const char* key() const { return key_.empty() ? nullptr : key_.c_str(); }
    grape_error& error() { return error_; }
    std::string message() const { return error_.message; }
    const std::string& warnings() const { return warnings_; }

  private:
    base::Result<Content::Collection> read_collection(const std::string& name);

    const std::string path_, key_;
    grape_db* db_ = nullptr;
    grape_error error_ = GRAPE_ERROR_INIT;
    std::string warnings_;
};

// Returns sizes with which a few points already have vector logs, files and graphs.
engine::snapshot::Sizes tiny_sizes();
// Creates the collection `files`. With tiny_sizes(), it has a vector file, a row file, a payload
// index and a graph.
void create_with_files(Client& client, uint64_t points);
// Returns a JSON request; `members` follow the name of the collection.
std::string request_for(std::string_view operation, std::string_view collection,
                        std::string_view members = "");
// Returns an upsert of points with 4 dimensions, whose payloads have the fields `n` and `text`. The
// text is random, so that it cannot be compressed.
std::string upsert_of(std::string_view collection, uint64_t first, uint64_t count,
                      size_t text_bytes = 4);
inline constexpr std::string_view kFourDimensions =
    R"("vectors": {"size": 4, "distance": "Euclid"})";

}  // namespace grape::soak
