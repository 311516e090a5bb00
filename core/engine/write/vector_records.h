// Turns the vectors in requests into records, and compares them with the vectors of a collection.
// Thread-safe: pure functions.
#pragma once

#include <string>
#include <vector>

#include "core/request/messages.h"
#include "storage/record_codec.h"

namespace grape::engine::write {

// Encodes a setting of a vector. Null means that there is none, which is an empty string.
std::string encode_setting(const base::JsonValue& setting);

// The records have no ids yet.
storage::VectorRecord vector_record(const request::VectorParams& vector);
storage::VectorRecord vector_record(const request::SparseVectorParams& vector);
// The vectors of a new collection, with their ids.
std::vector<storage::VectorRecord> vector_records(const request::CollectionConfig& config);

// Describes the first difference between a vector of a collection and the requested one. Returns an
// empty string if they are the same. Their placement and quantisation may differ.
std::string difference(const storage::VectorRecord& existing, const storage::VectorRecord& wanted);

}  // namespace grape::engine::write
