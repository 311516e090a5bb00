#include "core/request/bm25_options.h"

#include <utility>

#include "core/request/field_schema.h"
#include "core/request/json_object.h"

namespace grape::request {

using base::JsonValue;
using base::Result;
using index::text::Bm25Options;
using index::text::TextOptions;

namespace {

constexpr std::string_view kBm25Setting = "bm25_options";

// Reads the options that text indexes have, too.
Result<TextOptions> read_shared_options(const JsonValue& options, TextOptions defaults) {
    JsonValue schema = JsonValue::make_object();
    schema.members().emplace_back("type", JsonValue::of_string("text"));
    for (const JsonValue::Member& member : options.members()) {
        const bool is_own = member.first == "k" || member.first == "b" ||
                            member.first == "avg_len" || member.first == "language";
        if (!is_own) schema.members().push_back(member);
    }
    GRAPE_ASSIGN(FieldSchema read, read_field_schema(schema, "options"));
    if (find_member(options, "stemmer") == nullptr) {
        read.text.stemmer = std::move(defaults.stemmer);
    }
    if (find_member(options, "stopwords") == nullptr) {
        read.text.stopword_languages = std::move(defaults.stopword_languages);
    }
    return std::move(read.text);
}

Result<std::string> describe_tokens(const JsonValue& options) {
    GRAPE_ASSIGN(Bm25Options read, read_bm25_options(options, index::text::kTokenVersion));
    FieldSchema schema;
    schema.kind = index::field::FieldKind::text;
    schema.text = std::move(read.text);
    std::string out;
    base::JsonWriter(out).value(field_schema_json(schema));
    return out;
}

}  // namespace

Result<Bm25Options> read_bm25_options(const JsonValue& options, uint8_t token_version) {
    const FieldPath root;
    const FieldPath at(root, "options");
    GRAPE_TRY(
        check_members(options, at,
                      {"k", "b", "avg_len", "language", "tokenizer", "lowercase", "ascii_folding",
                       "min_token_len", "max_token_len", "stopwords", "stemmer"}));
    Bm25Options out;
    for (const auto& [name, member] :
         {std::pair{"k", &out.k}, std::pair{"b", &out.b}, std::pair{"avg_len", &out.avg_len}}) {
        GRAPE_TRY(read_optional(options, name, at, *member, read_number));
    }
    if (const JsonValue* language = find_member(options, "language")) {
        GRAPE_ASSIGN(const std::string name, read_string(*language, FieldPath(at, "language")));
        out.text = Bm25Options::text_of(name, token_version);
    }
    GRAPE_ASSIGN(out.text, read_shared_options(options, std::move(out.text)));
    out.text.version = token_version;
    return out;
}

bool have_same_tokens(const JsonValue& options, const JsonValue& others) {
    const Result<std::string> own = describe_tokens(options), other = describe_tokens(others);
    return !own.ok() || !other.ok() || *own == *other;
}

std::string bm25_options_in(const std::optional<JsonValue>& settings) {
    const JsonValue* options = settings ? settings->find(kBm25Setting) : nullptr;
    return options != nullptr ? options->as_string() : std::string();
}

void remember_bm25_options(std::optional<JsonValue>& settings, const std::string& options) {
    if (options.empty() || (settings && settings->find(kBm25Setting) != nullptr)) return;
    if (!settings) settings = JsonValue::make_object();
    settings->members().emplace_back(kBm25Setting, JsonValue::of_string(options));
}

std::optional<JsonValue> reported_bm25_options(const SparseVectorParams& vector) {
    const Result<JsonValue> options = base::parse_json(bm25_options_in(vector.qdrant_settings));
    if (!options.ok() || options->members().empty()) return std::nullopt;
    return *options;
}

Bm25Texts bm25_texts_of(const SparseVectorParams& vector, bool has_points) {
    Bm25Texts out = {vector.model == kBm25, bm25_options_in(vector.qdrant_settings)};
    out.takes_options = out.options.empty() && (vector.model.empty() || !has_points);
    return out;
}

}  // namespace grape::request
