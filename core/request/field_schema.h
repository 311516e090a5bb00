// Reads and writes the settings of a payload index as JSON, in the form of Qdrant's REST API:
// "keyword", or {"type": "text", "tokenizer": "word", ...}. The store keeps the settings in the
// same form. Thread-safe: pure functions.
#pragma once

#include "core/base/json.h"
#include "core/base/result.h"
#include "core/request/field_path.h"
#include "core/request/messages.h"

namespace grape::request {

// `field` is the path of the value in error messages.
base::Result<FieldSchema> read_field_schema(const base::JsonValue& value, std::string_view field);
// Reads the settings in a request. Unlike stored ones, they have the current tokens by default.
base::Result<FieldSchema> read_new_field_schema(const base::JsonValue& value,
                                                std::string_view field);
// Returns an object with the options that were set. For text indexes, it includes the defaults.
base::JsonValue field_schema_json(const FieldSchema& schema);
// For replies: read_new_field_schema() reads this as the same settings.
base::JsonValue reported_schema_json(const FieldSchema& schema);
std::string_view field_kind_name(index::field::FieldKind kind);
// The setting `memory`, which vectors have, too.
base::Result<storage::Placement> read_placement(const base::JsonValue& value, const FieldPath& at);
std::string_view placement_name(storage::Placement placement);
// Checks that the kind of index has all options that are set, and that the options of a text index
// are valid.
base::Status check_field_schema(const FieldSchema& schema, std::string_view field);
// Returns Code::limit if the path is longer than limits::field_path_bytes_max.
base::Status check_field_path(const payload::JsonPath& path, std::string_view field);

}  // namespace grape::request
