// Json is a read-only view of a JSON value in a text, such as a reply. Values that are only passed
// on keep their original text. Immutable; the text must outlive the Json.
//
// Invariants: a Json refers only to text that base::split_json() has accepted, so reading it cannot
// fail.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/json.h"

namespace grape::cli::support {

class Json {
  public:
    Json() = default;  // null
    explicit Json(base::JsonText value) : value_(value) {}
    // `text` must come from the library, which writes valid JSON.
    static Json of(std::string_view text);
    // Returns null if `text` is not JSON.
    static Json or_null(std::string_view text);
    // Returns the member "result" of a reply.
    static Json result_of(std::string_view reply);

    bool is(base::JsonKind wanted) const { return value_.kind == wanted; }
    // The original text.
    std::string_view raw() const { return value_.text; }

    std::vector<Json> elements() const;
    // Includes all members if a name occurs several times.
    std::vector<std::pair<std::string, Json>> members() const;
    // Returns the last member `name`, or nothing if there is none or this is not an object.
    std::optional<Json> find(std::string_view name) const;
    // Like find(), but returns null for a missing member, so that calls can be chained.
    Json operator[](std::string_view name) const { return find(name).value_or(Json()); }

    // Returns a string without quotes and escapes, or the original text of any other value.
    std::string text() const;
    bool boolean() const { return raw() == "true"; }
    // Returns a non-negative integer, or 0 for any other value.
    uint64_t number() const;
    // Returns any number, or 0 for any other value.
    double real() const;

  private:
    base::JsonText value_;
};

// Returns `text` as a JSON string. Throws a Failure if it is not UTF-8; use it for text from the
// user.
std::string quote(std::string_view text);
// Like quote(), but replaces invalid UTF-8 by U+FFFD.
std::string quote_any(std::string_view text);

}  // namespace grape::cli::support
