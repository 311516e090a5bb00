// The kinds of payload indexes, and the facts that an index stores about each row in addition to
// the row's values.
//
// Not synchronised: plain values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "core/index/text/tokenizer.h"

namespace grape::index::field {

// Stored in files: never change or reuse a number.
enum class FieldKind : uint8_t {
    keyword = 1,
    integer = 2,
    floating = 3,
    boolean = 4,
    datetime = 5,
    uuid = 6,
    geo = 7,
    text = 8,
};

// The size of every key of this kind in bytes, or 0 if the size varies.
constexpr size_t key_width(FieldKind kind) {
    switch (kind) {
        case FieldKind::integer:
        case FieldKind::floating:
        case FieldKind::datetime:
            return 10;
        case FieldKind::boolean:
            return 1;
        case FieldKind::uuid:
            return 16;
        case FieldKind::geo:
            return 24;
        default:
            return 0;
    }
}

struct FieldType {
    FieldKind kind = FieldKind::keyword;
    bool phrase_matching = false;  // for text: whether phrases are compared by tokens
    std::shared_ptr<const text::Tokenizer> tokenizer = nullptr;  // for text
    size_t nested_bytes =
        0;  // with `nested`: the path begins with an array of this size, and `[].`
};

// Whether the key of a row tells its exact JSON value. Stored in files.
enum class ValueForm : uint8_t {
    unknown = 0,
    plain =
        1,     // the key is the value, and a number is an integer; without a key, there is no value
    real = 2,  // the key is the value, which is no integer in JSON
};

// Facts about the JSON value at the indexed path. They answer conditions on null, on empty values
// and on the number of values.
struct FieldFacts {
    uint32_t values_count = 0;  // 0 for null or no value, the length of an array, otherwise 1
    bool is_null = false;       // a value is null or an array that contains null
    bool is_empty = true;       // there is no value, or only null and []
    // There is a value that this kind of index does not store, such as a number in a keyword index.
    // Null does not count.
    bool has_other = false;
    // In this payload, the path matches several values (possible with `a[].b`). `values_count` then
    // describes only the last one, so conditions on the number of values must read the payload.
    bool has_several = false;
    ValueForm form = ValueForm::unknown;

    // The highest values_count. Longer arrays are stored with this number.
    static constexpr uint32_t kCountMax = (1u << 26) - 1;
    bool operator==(const FieldFacts&) const = default;

    // Stored in files: values_count in bits 0-25, then form, has_several, has_other, is_empty,
    // is_null.
    uint32_t pack() const {
        return values_count | static_cast<uint32_t>(form) << 26 | uint32_t{has_several} << 28 |
               uint32_t{has_other} << 29 | uint32_t{is_empty} << 30 | uint32_t{is_null} << 31;
    }
    static FieldFacts unpack(uint32_t bits) {
        return {bits & kCountMax,      (bits >> 31 & 1) != 0,
                (bits >> 30 & 1) != 0, (bits >> 29 & 1) != 0,
                (bits >> 28 & 1) != 0, static_cast<ValueForm>(bits >> 26 & 3)};
    }
};

// The versions of the shard that an entry or a segment covers: low < version <= high.
struct VersionInterval {
    uint64_t low = 0, high = 0;
    bool contains(uint64_t version) const { return low < version && version <= high; }
    bool operator==(const VersionInterval&) const = default;
};

}  // namespace grape::index::field
