// Reads the values of requests (values.h) from FlatBuffers. The overloads of read() are chosen by
// the type of the struct member and by its tag. Thread-safe: pure functions; a Context belongs to
// one request.
#pragma once

#include "core/request/decode/flat_message.h"
#include "core/request/decode/json_limits.h"
#include "core/request/decode/text_values.h"
#include "core/request/messages.h"

namespace grape::request::decode {

base::Status read(const FlatField& value, const Place& place, bool& out);
base::Status read(const FlatField& value, const Place& place, uint32_t& out);
base::Status read(const FlatField& value, const Place& place, uint64_t& out);
base::Status read(const FlatField& value, const Place& place, float& out);
base::Status read(const FlatField& value, const Place& place, double& out);
base::Status read(const FlatField& value, const Place& place, vector::Distance& out);
base::Status read(const FlatField& value, const Place& place, vector::Datatype& out);
base::Status read(const FlatField& value, const Place& place, storage::Placement& out);
base::Status read(const FlatField& value, const Place& place, UpdateMode& out);
base::Status read(const FlatField& value, const Place& place, VectorIndex& out);
base::Status read(const FlatField& value, const Place& place, payload::PointId& out);
base::Status read(const FlatField& value, const Place& place, std::vector<payload::PointId>& out);
base::Status read(const FlatField& value, const Place& place, std::vector<NamedVector>& out);
base::Status read(const FlatField& value, const Place& place, Query& out);
base::Status read(const FlatField& value, const Place& place, std::vector<Prefetch>& out);
base::Status read(const FlatField& value, const Place& place, OrderBy& out);
base::Status read(const FlatField& value, const Place& place, WithPayload& out);
base::Status read(const FlatField& value, const Place& place, WithVectors& out);

base::Status read(const FlatField& value, const Place& place, bool& out, as::MaxSim);
base::Status read(const FlatField& value, const Place& place, bool& out, as::Modifier);
base::Status read(const FlatField& value, const Place& place, std::string& out, as::Payload);
base::Status read(const FlatField& value, const Place& place, std::vector<payload::JsonPath>& out,
                  as::Paths);
base::Status read(const FlatField& value, const Place& place, std::vector<std::string>& out,
                  as::VectorNames);
base::Status read(const FlatField& value, const Place& place, std::vector<PointInput>& out,
                  as::Points);
base::Status read(const FlatField& value, const Place& place, std::vector<PointInput>& out,
                  as::PointVectors);
base::Status read(const FlatField& value, const Place& place, std::vector<PointInput>& out,
                  as::Columns);

// Count bytes that are copied against the limit of the request.
base::Status take_bytes(Context& context, uint64_t bytes, const FieldPath& at);
base::Status take_text(Context& context, std::string_view text, const FieldPath& at);
// The verifier of FlatBuffers does not check this.
base::Status check_aligned(const flatbuffers::Vector<uint64_t>& list, const FieldPath& at);
// Parses a text that must be JSON.
base::Result<base::JsonValue> read_tree(const FlatField& value, const Place& place,
                                        JsonSubject subject);

base::Status read(const FlatField& value, const Place& place, FilterPtr& out, as::Filter);
template <typename Value, typename Tag>
requires std::is_base_of_v<as::TextTag, Tag> base::Status read(const FlatField& value,
                                                               const Place& place, Value& out,
                                                               Tag tag) {
    GRAPE_TRY(take_text(place.context, value.text(), place.at));
    return from_text(value.text(), place.at, out, tag);
}
template <typename Value, typename Tag>
requires std::is_base_of_v<as::TreeTag, Tag> base::Status read(const FlatField& value,
                                                               const Place& place, Value& out,
                                                               Tag tag) {
    constexpr JsonSubject kSubject = std::is_same_v<Value, FilterPtr>  ? JsonSubject::filter
                                     : std::is_same_v<Tag, as::Object> ? JsonSubject::payload
                                                                       : JsonSubject::other;
    GRAPE_ASSIGN(const base::JsonValue tree, read_tree(value, place, kSubject));
    return from_tree(tree, place, out, tag);
}

}  // namespace grape::request::decode
