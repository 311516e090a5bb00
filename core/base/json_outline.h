// The outline of a JSON text: where its arrays and objects are, and how much they contain. The scan
// only looks at quotes, brackets and commas, and does not check the syntax. It lets the parser
// refuse a large value before it is built, and read a large text in pieces. Thread-safe: pure
// functions.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/json.h"

namespace grape::base {

// An array or object in a text. The counts are complete when it has ended.
struct JsonContainer {
    std::string_view text;  // from its opening bracket on
    std::string_view name;  // in the enclosing object, as written between the quotes
    uint64_t children = 0;  // elements or members
    uint64_t values = 0;    // at all levels inside it
    // The strings and names inside it have at least this many bytes after their escapes are
    // replaced.
    uint64_t string_bytes = 0;

    bool is_object() const { return text.front() == '{'; }
    // Returns the first character of its first element or name, or its closing bracket.
    char first() const;
};

// Decides whether a container may be built. `path` begins with the root and ends with that
// container. Each other container is in its `children`th child.
using JsonLimit = std::function<Status(std::span<const JsonContainer> path)>;

inline constexpr size_t kJsonPieceBytes = 64 << 10;

struct JsonOptions {
    // Is asked about each container that is longer than a piece.
    JsonLimit limit = nullptr;
    // The parser needs up to 13 times this much memory for itself. Only tests change it.
    size_t piece_bytes = kJsonPieceBytes;
};

// Like parse_json(text), with options.
Result<JsonValue> parse_json(std::string_view text, const JsonOptions& options);

struct JsonOutline {
    // A comma at which a piece ends and the next one begins.
    struct Cut {
        size_t comma = 0;
        std::string brackets;  // of the containers that are open there, outermost first
    };
    std::vector<Cut> cuts;
    // Set if a container is nested too deeply or is over its limit. The scan has then ended at
    // `end`.
    Status refusal;
    size_t end = 0;
};

JsonOutline outline_json(std::string_view text, const JsonOptions& options);

// Returns the text of each element of an array, or of each value of an object. `container` must be
// valid JSON without surrounding white space.
std::vector<std::string_view> children_of(std::string_view container);

// Returns the text without the white space of JSON at its ends.
std::string_view trim_json(std::string_view text);

}  // namespace grape::base
