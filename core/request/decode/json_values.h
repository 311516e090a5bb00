// Reads the values of requests (values.h) from JSON. The overloads of read() are chosen by the type
// of the struct member and by its tag. Thread-safe: pure functions; a Context belongs to one
// request.
#pragma once

#include "core/request/decode/message_type.h"
#include "core/request/decode/text_values.h"
#include "core/request/json_object.h"
#include "core/request/messages.h"

namespace grape::request::decode {

using Json = base::JsonValue;

base::Status read(const Json& value, const Place& place, bool& out);
base::Status read(const Json& value, const Place& place, uint32_t& out);
base::Status read(const Json& value, const Place& place, uint64_t& out);
base::Status read(const Json& value, const Place& place, float& out);
base::Status read(const Json& value, const Place& place, double& out);
base::Status read(const Json& value, const Place& place, vector::Distance& out);
base::Status read(const Json& value, const Place& place, vector::Datatype& out);
base::Status read(const Json& value, const Place& place, storage::Placement& out);
base::Status read(const Json& value, const Place& place, UpdateMode& out);
base::Status read(const Json& value, const Place& place, VectorIndex& out);
base::Status read(const Json& value, const Place& place, payload::PointId& out);
base::Status read(const Json& value, const Place& place, std::vector<payload::PointId>& out);
base::Status read(const Json& value, const Place& place, std::vector<VectorParams>& out);
base::Status read(const Json& value, const Place& place, std::vector<VectorDiff>& out);
base::Status read(const Json& value, const Place& place, std::vector<SparseVectorDiff>& out);
base::Status read(const Json& value, const Place& place, std::vector<NamedVector>& out);
base::Status read(const Json& value, const Place& place, std::vector<SparseVectorParams>& out);
base::Status read(const Json& value, const Place& place, std::vector<Prefetch>& out);
base::Status read(const Json& value, const Place& place, Query& out);  // json_query.cc
base::Status read(const Json& value, const Place& place, WithLookup& out);
base::Status read(const Json& value, const Place& place, OrderBy& out);
base::Status read(const Json& value, const Place& place, WithPayload& out);
base::Status read(const Json& value, const Place& place, WithVectors& out);

base::Status read(const Json& value, const Place& place, bool& out, as::MaxSim);
base::Status read(const Json& value, const Place& place, bool& out, as::Modifier);
base::Status read(const Json& value, const Place& place, std::string& out, as::Payload);
base::Status read(const Json& value, const Place& place, std::vector<payload::JsonPath>& out,
                  as::Paths);
base::Status read(const Json& value, const Place& place, std::vector<std::string>& out,
                  as::VectorNames);
base::Status read(const Json& value, const Place& place, std::vector<PointInput>& out, as::Points);
base::Status read(const Json& value, const Place& place, std::vector<PointInput>& out,
                  as::PointVectors);
base::Status read(const Json& value, const Place& place, std::vector<PointInput>& out, as::Columns);

template <typename Value, typename Tag>
requires std::is_base_of_v<as::TextTag, Tag> base::Status read(const Json& value,
                                                               const Place& place, Value& out,
                                                               Tag tag) {
    GRAPE_TRY(expect_kind(value, base::JsonKind::string, place.at));
    return from_text(value.as_string(), place.at, out, tag);
}
template <typename Value, typename Tag>
requires std::is_base_of_v<as::TreeTag, Tag> base::Status read(const Json& value,
                                                               const Place& place, Value& out,
                                                               Tag tag) {
    return from_tree(value, place, out, tag);
}

}  // namespace grape::request::decode
