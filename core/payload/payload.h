// Payloads in binary form: JSON objects that can be read without a JSON parser.
//
// A payload is a tree of tagged values with offsets. Object keys are sorted by bytes, so that a
// field is found by binary search and other fields are skipped. The layout is described in
// docs/formats/payload.md.
//
// Invariants: equal objects have equal bytes. A PayloadView never reads outside its bytes, even if
// they are damaged. Its results are correct, and its depth is limited, only if validate_payload()
// has accepted the bytes.
// Thread-safe: all functions are pure. A PayloadView does not own its bytes; they must outlive it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/json.h"

namespace grape::payload {

class PayloadView {
  public:
    PayloadView() = default;
    explicit PayloadView(std::string_view encoded) : data_(encoded) {}

    base::JsonKind kind() const;
    bool as_bool() const;
    int64_t as_integer() const;
    uint64_t as_unsigned() const;
    double as_real() const;
    std::string_view as_string() const;
    size_t size() const;                       // number of items or members
    PayloadView item(size_t index) const;      // item of an array
    std::string_view key(size_t index) const;  // keys of an object are sorted
    PayloadView member(size_t index) const;    // value of the key with this index
    std::optional<PayloadView> find(std::string_view key) const;  // binary search
    std::string_view encoded() const { return data_; }

  private:
    std::string_view data_;
};

// Returns the encoded empty object.
std::string_view empty_payload();
// Encodes a JSON object. Returns Code::invalid if `object` is not an object, and Code::limit if it
// exceeds limits::payload_bytes_max or payload_depth_max. Error messages start with `field`.
base::Result<std::string> encode_payload(const base::JsonValue& object, std::string_view field);
// Does the same for JSON text, usually without building a tree. Messages of parse errors also start
// with `field`.
base::Result<std::string> encode_payload_text(std::string_view json, std::string_view field);
// Encodes any value without checking limits. Strings must be UTF-8 and numbers finite.
std::string encode_payload_value(const base::JsonValue& value);
base::JsonValue decode_payload(PayloadView view);
void write_payload_json(PayloadView view, base::JsonWriter& out);
// Returns Code::corrupt unless the bytes are exactly one well-formed payload.
base::Status validate_payload(std::string_view encoded);

// A path into a payload in Qdrant's syntax: key, a.b, a[].b (every element), a[3], "a b".c
// An unquoted key consists of letters, digits, '_', '-' and characters outside ASCII. A quoted key
// can contain every character except a double quote and a backslash.
class JsonPath {
  public:
    struct Step {
        enum class Kind : uint8_t { key, index, every } kind;
        std::string key;
        size_t index = 0;
    };
    // Returns Code::invalid if `text` is not a path or not UTF-8, and Code::limit if it has more
    // than limits::payload_depth_max steps. Error messages start with `field`.
    static base::Result<JsonPath> parse(std::string_view text, std::string_view field);
    const std::vector<Step>& steps() const { return steps_; }
    std::string to_string() const;
    // Returns the path of the array if this path ends with `[]`, otherwise nullopt.
    std::optional<JsonPath> array() const;

  private:
    std::vector<Step> steps_;
};

// Copies the members of the object `values` into the object `payload`, at the top level only. As in
// Qdrant, existing keys are replaced, and keys whose new value is null are removed. The result can
// exceed the limits of payloads, which encode_payload() checks.
void merge_payload(base::JsonValue& payload, const base::JsonValue& values);

}  // namespace grape::payload
