#include "core/request/decode/text_values.h"

#include "core/base/utf8.h"
#include "core/request/bm25_names.h"
#include "core/request/decode/json_filter.h"
#include "core/request/field_schema.h"
#include "core/request/filter_guard.h"
#include "core/request/json_object.h"
#include "core/request/quantization.h"
#include "core/request/validate.h"

namespace grape::request::decode {

using base::JsonValue;
using base::Status;
using payload::JsonPath;

Status from_text(std::string_view text, const FieldPath& at, std::string& out, as::CollectionName) {
    // Only an error needs the path, which takes longer to make than the check.
    if (!check_collection_name(text, "").ok()) return check_collection_name(text, at.text());
    out = text;
    return {};
}

Status from_text(std::string_view text, const FieldPath& at, std::string& out, as::VectorName) {
    GRAPE_TRY(check_vector_name(text, at.text()));
    out = text;
    return {};
}

Status from_text(std::string_view text, const FieldPath& at, std::string& out,
                 as::NonemptyVectorName) {
    if (text.empty()) {
        return Status::make_invalid(
            at.say("must not be empty; the unnamed vector of a collection can be neither added nor "
                   "deleted"));
    }
    return from_text(text, at, out, as::VectorName{});
}

Status from_text(std::string_view text, const FieldPath& at, std::string& out, as::Using) {
    GRAPE_TRY(check_count(text.size(), base::limits::field_path_bytes_max, at));
    if (!base::is_utf8(text)) return Status::make_invalid(at.say("not UTF-8"));
    out = text;
    return {};
}

Status from_text(std::string_view text, const FieldPath&, std::string& out, as::SavepointName) {
    GRAPE_TRY(check_savepoint_name(text));
    out = text;
    return {};
}

Status from_text(std::string_view text, const FieldPath&, std::string& out, as::TextTag) {
    out = text;
    return {};
}

Status from_text(std::string_view text, const FieldPath& at, std::string& out, as::ModelName) {
    GRAPE_TRY(check_count(text.size(), base::limits::name_bytes_max, at));
    if (!base::is_utf8(text)) return Status::make_invalid(at.say("not UTF-8"));
    // Qdrant accepts this name in any case, with or without the prefix.
    std::string lower(text);
    for (char& each : lower)
        each = each >= 'A' && each <= 'Z' ? static_cast<char>(each + 32) : each;
    out = lower == "bm25" || lower == "qdrant/bm25" ? "bm25" : std::string(text);
    return {};
}

Status from_text(std::string_view text, const FieldPath& at, std::string& out,
                 as::SparseModelName) {
    GRAPE_TRY(from_text(text, at, out, as::ModelName{}));
    if (out == kBm25) out = kBm25Version2;
    return {};
}

Status from_text(std::string_view text, const FieldPath& at, JsonPath& out, as::Path) {
    GRAPE_ASSIGN(out, JsonPath::parse(text, at.text()));
    return {};
}

Status from_text(std::string_view text, const FieldPath& at, JsonPath& out, as::IndexedPath) {
    GRAPE_TRY(from_text(text, at, out, as::Path{}));
    return check_field_path(out, at.text());
}

Status from_text(std::string_view text, const FieldPath& at, std::string& out, as::TtlPath) {
    JsonPath path;
    if (!text.empty()) GRAPE_TRY(from_text(text, at, path, as::IndexedPath{}));
    out = text.empty() ? std::string() : path.to_string();
    return {};
}

Status from_tree(const JsonValue& value, const Place& place, FilterPtr& out, as::SelectionFilter) {
    GRAPE_ASSIGN(out, read_filter(value, place.at, place.context));
    return guard_filter(value, *out, place.at);
}

Status from_tree(const JsonValue& value, const Place& place, FilterPtr& out, as::UpdateFilter) {
    GRAPE_TRY(from_tree(value, place, out, as::SelectionFilter{}));
    if (out->empty()) out = nullptr;
    return {};
}

Status from_tree(const JsonValue& value, const Place& place, FilterPtr& out, as::Filter) {
    GRAPE_ASSIGN(out, read_filter(value, place.at, place.context));
    if (out->empty()) out = nullptr;
    return {};
}

Status from_tree(const JsonValue& value, const Place& place, FilterPtr& out, as::IdfCorpus) {
    if (value.is(base::JsonKind::string)) return read_word(value, place.at, {"global"}).status();
    GRAPE_TRY(check_members(value, place.at, {"corpus"}));
    const JsonValue* corpus = find_member(value, "corpus");
    if (corpus == nullptr) return {};
    return from_tree(*corpus, {FieldPath(place.at, "corpus"), place.context}, out, as::Filter{});
}

Status from_tree(const JsonValue& value, const Place& place, JsonValue& out, as::Object) {
    // The value is kept as a tree, but has the limits of a stored payload.
    GRAPE_TRY(payload::encode_payload(value, place.at.text()).status());
    out = value;
    return {};
}

Status from_tree(const JsonValue& value, const Place& place, JsonValue& out, as::Quantization) {
    GRAPE_TRY(read_quantization(value, place.at).status());
    out = value;
    return {};
}

Status from_tree(const JsonValue& value, const Place& place, JsonValue& out, as::QuantizationDiff) {
    if (!value.is(base::JsonKind::string)) {
        return from_tree(value, place, out, as::Quantization{});
    }
    out = {};
    return read_word(value, place.at, {"Disabled"}).status();
}

Status from_tree(const JsonValue& value, const Place& place, FieldSchema& out, as::Schema) {
    GRAPE_ASSIGN(out, read_new_field_schema(value, place.at.text()));
    return {};
}

}  // namespace grape::request::decode
