// Reads vectors from JSON: an array of numbers or of vectors, rows of a blob, {"indices",
// "values"}, or a document. Thread-safe: pure functions; a Context belongs to one request.
#pragma once

#include "core/base/json.h"
#include "core/request/decode/message_type.h"

namespace grape::request::decode {

// Whether the value is {"blob": n}, perhaps with other members.
bool is_blob(const base::JsonValue& value);
// Whether the value is a text with a model that turns it into a vector.
bool is_document(const base::JsonValue& value);
// Reads `text`, `model` and `options` of an object that may have other members.
base::Result<Document> read_document_members(const base::JsonValue& value, const FieldPath& at);
// Reads {"blob": n}, which refers to all rows of a blob, and returns n.
base::Result<uint64_t> read_blob_column(const base::JsonValue& value, const FieldPath& at);
base::Result<VectorInput> read_vector(const base::JsonValue& value, const FieldPath& at,
                                      const Context& context);

}  // namespace grape::request::decode
