// MessageType: describes the fields of a struct in messages.h, so that one reader per encoding
// serves all requests (json_message.h, flat_message.h). message_fields.h has the descriptions.
// Immutable.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "core/base/json.h"
#include "core/base/limits.h"
#include "core/base/memory_budget.h"
#include "core/base/status.h"
#include "core/request/field_path.h"
#include "core/request/values.h"

namespace grape::request::decode {

// What a field must satisfy.
struct Rules {
    bool mandatory = false;
    uint64_t min = 0, max = UINT64_MAX;  // of a number, or of the length of a list
    std::string_view alias = {};         // another name in JSON
};

// The state of decoding one request.
struct Context {
    std::span<const RequestBlob> blobs;
    // The collection of the batch that an operation is part of; null outside of batches.
    const std::string* batch_collection = nullptr;
    bool ignores_unknown = false;  // unknown members in JSON are not errors
    // Reserves memory for what is made of blobs, because a request can use a blob many times. May
    // be null.
    base::MemoryHold* memory = nullptr;
    // How many ids and points may still follow, and, in FlatBuffers, how many bytes of text may
    // still be copied. Operations can share blobs, texts and lists, so a small message could
    // otherwise grow without end.
    uint64_t points_left = base::limits::points_per_request_max;
    uint64_t text_max = 0, text_left = 0;
    // The number of prefetches that may still follow, and of those around the current one.
    size_t prefetches_left = base::limits::prefetches_max;
    size_t prefetch_depth = 0;
    // The last filter in FlatBuffers, and its text. Searches with the same text share it.
    std::string_view filter_text = {};
    std::shared_ptr<const query::Filter> filter = nullptr;
};

// What the reader of a value needs besides the value.
struct Place {
    const FieldPath& at;
    Context& context;
    Rules rules = {};
};

class FlatField;
struct MessageType;

struct Field {
    std::string_view name;  // in JSON; empty: only in FlatBuffers
    uint16_t id = 0;        // in FlatBuffers
    Rules rules = {};
    const MessageType& (*inlined)() = nullptr;  // in JSON, its fields are members of the parent
    bool is_text = false;  // in FlatBuffers, where an empty text means that the field is not set
    void* (*member)(void* message) = nullptr;
    base::Status (*from_json)(const base::JsonValue& value, const Place& place,
                              void* message) = nullptr;
    base::Status (*from_flat)(const FlatField& value, const Place& place, void* message) = nullptr;
};

struct MessageType {
    std::span<const Field> fields;
    // Names, separated by spaces: fields of which exactly one must be set; members of JSON objects
    // that are checked but have no effect; and members that Qdrant has and Grape does not support.
    std::string_view one_of = {}, ignored = {}, unsupported = {};
    bool is_batch = false;  // its collection is the default for the operations in it
    // Checks rules that concern several fields. May be null.
    base::Status (*finish)(void* message, const FieldPath& at) = nullptr;
};

// One kind of value of a union: in JSON, an object whose only member has this name.
struct Alternative {
    std::string_view name;
    const MessageType& (*type)() = nullptr;
    void* (*emplace)(void* variant) = nullptr;  // makes the variant hold this kind
    std::string_view alias = {};
};

}  // namespace grape::request::decode
