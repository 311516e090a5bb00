// JSON: a strict parser (RFC 8259, UTF-8) that returns a tree of JsonValue, a splitter that builds
// no tree, and a writer that appends to a string. The first two use yyjson.
//
// An integer that fits int64_t has the kind `integer`, a larger one that fits uint64_t is an
// `unsigned_integer`, and any other number is a `real`. If a key appears twice in an object, the
// last one wins, as in Qdrant.
// Invariants: a JsonValue takes 16 bytes, because a request can contain millions of numbers.
// Strings, arrays and objects are therefore stored behind a pointer that the value owns.
// Not thread-safe: each value and writer belongs to one caller. The functions are pure.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/result.h"

namespace grape::base {

enum class JsonKind : uint8_t {
    null,
    boolean,
    integer,
    unsigned_integer,
    real,
    string,
    array,
    object
};

// Returns a name for error messages, such as "null", "a boolean" or "an array".
std::string_view name_of(JsonKind kind);

class JsonValue {
  public:
    using Member = std::pair<std::string, JsonValue>;
    using Floats = std::shared_ptr<const std::vector<float>>;

    JsonValue() = default;
    JsonValue(const JsonValue& other);
    JsonValue(JsonValue&& other) noexcept
        : kind_(other.kind_), is_packed_(other.is_packed_), slot_(other.slot_) {
        other.kind_ = JsonKind::null;
        other.is_packed_ = false;
    }
    JsonValue& operator=(JsonValue other) noexcept {
        std::swap(kind_, other.kind_);
        std::swap(is_packed_, other.is_packed_);
        std::swap(slot_, other.slot_);
        return *this;
    }
    ~JsonValue() {
        if (kind_ >= JsonKind::string) release();
    }

    static JsonValue of(bool value);
    static JsonValue of_integer(int64_t value);
    // Returns an `integer` if the value fits int64_t, so that equal numbers have the same kind.
    static JsonValue of_unsigned(uint64_t value);
    static JsonValue of_real(double value);
    static JsonValue of_string(std::string value);
    static JsonValue make_array();
    static JsonValue make_object();
    // A packed array, which keeps its numbers as floats. Use it only where the reader expects a
    // vector: until the array is changed, floats() has the numbers, and items() is empty.
    static JsonValue of_floats(std::vector<float> numbers);
    const Floats* floats() const { return is_packed_ ? slot_.floats : nullptr; }

    JsonKind kind() const { return kind_; }
    bool is(JsonKind kind) const { return kind_ == kind; }
    bool is_number() const { return kind_ >= JsonKind::integer && kind_ <= JsonKind::real; }
    bool is_integer() const {
        return kind_ == JsonKind::integer || kind_ == JsonKind::unsigned_integer;
    }
    // If the value has another kind, these return false, 0, an empty string, no items or no
    // members.
    bool as_bool() const { return kind_ == JsonKind::boolean && slot_.integer != 0; }
    int64_t as_integer() const { return is_integer() ? slot_.integer : 0; }
    uint64_t as_unsigned() const { return static_cast<uint64_t>(as_integer()); }
    double as_real() const {  // any kind of number
        if (kind_ == JsonKind::real) return slot_.real;
        if (kind_ == JsonKind::unsigned_integer) return static_cast<double>(as_unsigned());
        return static_cast<double>(as_integer());
    }
    const std::string& as_string() const;
    const std::vector<JsonValue>& items() const;
    const std::vector<Member>& members() const;
    // For changes. The value must be an array or an object, respectively.
    std::vector<JsonValue>& items();
    std::vector<Member>& members();
    // Returns the member with this name, or nullptr.
    const JsonValue* find(std::string_view name) const;
    JsonValue* find(std::string_view name);
    std::string_view kind_name() const { return name_of(kind_); }
    // Returns how deeply arrays and objects are nested: 0 for a scalar, 1 for [] and for {"a": 1}.
    size_t depth() const;

  private:
    union Slot {
        int64_t integer;  // boolean, integer, bits of unsigned_integer
        double real;
        std::string* text;
        std::vector<JsonValue>* items;
        std::vector<Member>* members;
        Floats* floats;
    };

    void release();

    JsonKind kind_ = JsonKind::null;
    bool is_packed_ = false;
    Slot slot_{0};
};

// Parses a complete JSON text. Errors name the byte where it stops being valid. Nesting is limited
// to limits::json_depth_max. The caller must limit the size of the text.
Result<JsonValue> parse_json(std::string_view text);

// A value as written in a JSON text, without surrounding white space.
struct JsonText {
    JsonKind kind = JsonKind::null;
    std::string_view text = "null";
};

// A value and its direct children: the members of an object, including duplicate keys, or the
// elements of an array, which have empty names.
struct JsonParts {
    struct Part {
        std::string name;
        JsonText value;
    };
    JsonText value;
    std::vector<Part> parts;
};

// Splits a JSON text into its direct children without building a tree, for callers that pass the
// values on. Rejects what parse_json() rejects. The result points into `text`, which must outlive
// it.
Result<JsonParts> split_json(std::string_view text);

// Appends compact JSON in UTF-8 and inserts the commas. Numbers have the shortest form that reads
// back as the same value, and reals remain reals: 1.0 is written as 1.0. Numbers that are not
// finite are written as null. In a string that is not valid UTF-8, each byte outside ASCII becomes
// U+FFFD.
class JsonWriter {
  public:
    explicit JsonWriter(std::string& out) : out_(&out) {}
    // Builds the tree that parse_json() would make of the text. Keys must be distinct.
    explicit JsonWriter(JsonValue& out) : open_{&out} {}
    JsonWriter& begin_object();
    JsonWriter& end_object();
    JsonWriter& begin_array();
    JsonWriter& end_array();
    JsonWriter& key(std::string_view name);
    JsonWriter& null();
    JsonWriter& value(bool value);
    JsonWriter& value(int64_t value);
    JsonWriter& value(uint64_t value);
    JsonWriter& value(double value);
    JsonWriter& value(float value);  // in the shortest form for a float
    JsonWriter& value(std::string_view value);
    JsonWriter& value(const char* value) { return this->value(std::string_view(value)); }
    // Appends `json`, which must be valid JSON. Not for trees.
    JsonWriter& raw(std::string_view json);
    JsonWriter& value(const JsonValue& tree);

  private:
    void separate();
    JsonWriter& open(char bracket);
    JsonWriter& close(char bracket);
    JsonWriter& add(JsonValue value);

    std::string* out_ = nullptr;    // null for a tree
    std::vector<JsonValue*> open_;  // the root of a tree, then its open arrays and objects
    bool needs_comma_ = false;
};

}  // namespace grape::base
