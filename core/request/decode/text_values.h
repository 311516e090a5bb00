// Reads values that are strings in both encodings (TextTag), and values that are JSON in both
// (TreeTag): JSON requests contain them directly, and FlatBuffers as text.
// Thread-safe: pure functions; a Context belongs to one request.
#pragma once

#include "core/request/decode/message_type.h"

namespace grape::request::decode {

base::Status from_text(std::string_view text, const FieldPath& at, std::string& out,
                       as::CollectionName);
base::Status from_text(std::string_view text, const FieldPath& at, std::string& out,
                       as::VectorName);
base::Status from_text(std::string_view text, const FieldPath& at, std::string& out,
                       as::NonemptyVectorName);
base::Status from_text(std::string_view text, const FieldPath& at, std::string& out, as::Using);
base::Status from_text(std::string_view text, const FieldPath& at, std::string& out,
                       as::SavepointName);
base::Status from_text(std::string_view text, const FieldPath& at, std::string& out, as::ModelName);
base::Status from_text(std::string_view text, const FieldPath& at, std::string& out,
                       as::SparseModelName);
base::Status from_text(std::string_view text, const FieldPath& at, payload::JsonPath& out,
                       as::Path);
base::Status from_text(std::string_view text, const FieldPath& at, payload::JsonPath& out,
                       as::IndexedPath);
base::Status from_text(std::string_view text, const FieldPath& at, std::string& out, as::TtlPath);
// Any text, which the operation checks itself.
base::Status from_text(std::string_view text, const FieldPath& at, std::string& out, as::TextTag);

base::Status from_tree(const base::JsonValue& value, const Place& place, FilterPtr& out,
                       as::Filter);
base::Status from_tree(const base::JsonValue& value, const Place& place, FilterPtr& out,
                       as::SelectionFilter);
base::Status from_tree(const base::JsonValue& value, const Place& place, FilterPtr& out,
                       as::UpdateFilter);
base::Status from_tree(const base::JsonValue& value, const Place& place, FilterPtr& out,
                       as::IdfCorpus);
base::Status from_tree(const base::JsonValue& value, const Place& place, base::JsonValue& out,
                       as::Object);
base::Status from_tree(const base::JsonValue& value, const Place& place, base::JsonValue& out,
                       as::Quantization);
base::Status from_tree(const base::JsonValue& value, const Place& place, base::JsonValue& out,
                       as::QuantizationDiff);
base::Status from_tree(const base::JsonValue& value, const Place& place, FieldSchema& out,
                       as::Schema);

}  // namespace grape::request::decode
