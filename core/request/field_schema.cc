#include "core/request/field_schema.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/index/text/languages.h"
#include "core/request/json_object.h"
#include "core/request/validate.h"

namespace grape::request {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;
using index::field::FieldKind;
using index::text::TextOptions;
using storage::Placement;

namespace {

struct KindName {
    FieldKind kind;
    std::string_view name;
};
constexpr KindName kKinds[] = {{FieldKind::keyword, "keyword"},   {FieldKind::integer, "integer"},
                               {FieldKind::floating, "float"},    {FieldKind::boolean, "bool"},
                               {FieldKind::datetime, "datetime"}, {FieldKind::uuid, "uuid"},
                               {FieldKind::geo, "geo"},           {FieldKind::text, "text"}};

constexpr std::string_view kPlacements[] = {"cached", "pinned", "cold"};
static_assert(static_cast<size_t>(Placement::cold) == 2);
constexpr std::string_view kTokenizers[] = {"prefix", "whitespace", "word", "multilingual", "code"};
static_assert(static_cast<size_t>(TextOptions::Kind::code) == 4);

// Boolean options, in the order in which field_schema_json() writes them.
struct Flag {
    std::string_view name;
    std::optional<bool> FieldSchema::*member;
    std::initializer_list<FieldKind> kinds;  // kinds of indexes with this option; empty: all
};
constexpr FieldKind kKeyword = FieldKind::keyword;
constexpr FieldKind kInteger = FieldKind::integer;
const Flag kFlags[] = {
    {"is_tenant", &FieldSchema::is_tenant, {kKeyword, FieldKind::uuid}},
    {"is_principal",
     &FieldSchema::is_principal,
     {kInteger, FieldKind::floating, FieldKind::datetime}},
    {"on_disk", &FieldSchema::on_disk, {}},
    {"lookup", &FieldSchema::lookup, {kInteger}},
    {"range", &FieldSchema::range, {kInteger}},
    {"prefix", &FieldSchema::prefix, {kKeyword}},
    {"enable_hnsw", &FieldSchema::enable_hnsw, {}},
    {"scoring", &FieldSchema::scoring, {FieldKind::text}},
};

Result<FieldKind> read_kind(const JsonValue& value, const FieldPath& at) {
    GRAPE_ASSIGN(const size_t index, read_word(value, at,
                                               {"keyword", "integer", "float", "bool", "datetime",
                                                "uuid", "geo", "text"}));
    return kKinds[index].kind;
}

Result<std::vector<std::string>> read_strings(const JsonValue& value, const FieldPath& at) {
    GRAPE_TRY(expect_kind(value, JsonKind::array, at));
    GRAPE_TRY(check_count(value.items().size(), base::limits::stopwords_max, at));
    std::vector<std::string> out;
    for (size_t i = 0; i < value.items().size(); ++i) {
        GRAPE_ASSIGN(std::string text, read_string(value.items()[i], FieldPath(at, i)));
        out.push_back(std::move(text));
    }
    return out;
}

// Replaces a short name such as "en".
void spell_out(std::string& language) {
    if (const auto* known = index::text::find_language(language)) language = known->name;
}

// Sets what the language has, and the tokenizer that finds its words.
Status read_language(const JsonValue& value, const FieldPath& at, TextOptions& out) {
    using index::text::Language;
    GRAPE_ASSIGN(const std::string name, read_string(value, at));
    const Language* language = index::text::find_language(name);
    if (language == nullptr) {
        return Status::make_unsupported(at.say("unknown language '", name.substr(0, 64),
                                               "' (supported: ", index::text::language_names(false),
                                               ")"));
    }
    if (language->stems != Language::Stems::none) out.stemmer = language->name;
    if (index::text::has_stopwords(language->name))
        out.stopword_languages = {std::string(language->name)};
    if (language->needs_pairs) out.tokenizer = TextOptions::Kind::multilingual;
    return {};
}

// "english" or {"languages": [...], "custom": [...]}
Status read_stopwords(const JsonValue& value, const FieldPath& at, TextOptions& out) {
    out.stopword_languages.clear();
    if (value.is(JsonKind::string)) {
        out.stopword_languages = {value.as_string()};
        return {};
    }
    GRAPE_TRY(check_members(value, at, {"languages", "custom"}));
    GRAPE_TRY(read_optional(value, "languages", at, out.stopword_languages, read_strings));
    return read_optional(value, "custom", at, out.stopwords, read_strings);
}

// {"type": "snowball", "language": "english"} or {"type": "none"}
Status read_stemmer(const JsonValue& value, const FieldPath& at, TextOptions& out) {
    GRAPE_TRY(check_members(value, at, {"type", "language"}));
    GRAPE_ASSIGN(const size_t index,
                 read_required(value, "type", at, read_word, Names{"snowball", "none"}));
    out.stemmer.clear();
    if (index == 1) return {};
    GRAPE_ASSIGN(out.stemmer, read_required(value, "language", at, read_string));
    if (out.stemmer.empty()) return Status::make_invalid(at.say("language must not be empty"));
    return {};
}

Result<uint32_t> read_length(const JsonValue& value, const FieldPath& at) {
    GRAPE_ASSIGN(const uint64_t number, read_integer(value, at, 0, UINT32_MAX));
    return static_cast<uint32_t>(number);
}

Status read_text_options(const JsonValue& value, const FieldPath& at, TextOptions& out) {
    if (const JsonValue* language = find_member(value, "language"))
        GRAPE_TRY(read_language(*language, FieldPath(at, "language"), out));
    if (const JsonValue* version = find_member(value, "token_version")) {
        GRAPE_ASSIGN(const uint64_t number,
                     read_integer(*version, FieldPath(at, "token_version"), 1, UINT8_MAX));
        if (number > 1) out.version = static_cast<uint8_t>(number);
    }
    if (const JsonValue* tokenizer = find_member(value, "tokenizer")) {
        GRAPE_ASSIGN(const size_t index,
                     read_word(*tokenizer, FieldPath(at, "tokenizer"),
                               {"prefix", "whitespace", "word", "multilingual", "code"}));
        out.tokenizer = static_cast<TextOptions::Kind>(index);
    }
    GRAPE_TRY(read_optional(value, "lowercase", at, out.lowercase, read_bool));
    GRAPE_TRY(read_optional(value, "ascii_folding", at, out.ascii_folding, read_bool));
    GRAPE_TRY(read_optional(value, "phrase_matching", at, out.phrase_matching, read_bool));
    GRAPE_TRY(read_optional(value, "min_token_len", at, out.min_token_len, read_length));
    GRAPE_TRY(read_optional(value, "max_token_len", at, out.max_token_len, read_length));
    if (const JsonValue* stopwords = find_member(value, "stopwords")) {
        GRAPE_TRY(read_stopwords(*stopwords, FieldPath(at, "stopwords"), out));
    }
    if (const JsonValue* stemmer = find_member(value, "stemmer")) {
        GRAPE_TRY(read_stemmer(*stemmer, FieldPath(at, "stemmer"), out));
    }
    spell_out(out.stemmer);
    std::ranges::for_each(out.stopword_languages, spell_out);
    return {};
}

// {"type": "bm25"} means the same as true.
Status check_scoring(const JsonValue& value, const FieldPath& at) {
    GRAPE_TRY(check_members(value, at, {"type"}));
    return read_required(value, "type", at, read_word, Names{"bm25"}).status();
}

Status check_schema_members(const JsonValue& value, FieldKind kind, const FieldPath& at) {
    if (kind != FieldKind::text) {
        return check_members(value, at,
                             {"type", "memory", "is_tenant", "is_principal", "on_disk", "lookup",
                              "range", "prefix", "enable_hnsw", "nested"});
    }
    return check_members(
        value, at,
        {"type", "memory", "on_disk", "enable_hnsw", "tokenizer", "lowercase", "ascii_folding",
         "phrase_matching", "min_token_len", "max_token_len", "stopwords", "stemmer", "scoring",
         "language", "token_version", "nested"});
}

JsonValue strings_json(const std::vector<std::string>& strings) {
    JsonValue out = JsonValue::make_array();
    for (const std::string& text : strings) out.items().push_back(JsonValue::of_string(text));
    return out;
}

void add_text_json(const TextOptions& text, JsonValue& out) {
    const auto add = [&out](std::string_view name, JsonValue value) {
        out.members().emplace_back(name, std::move(value));
    };
    add("tokenizer",
        JsonValue::of_string(std::string(kTokenizers[static_cast<size_t>(text.tokenizer)])));
    add("lowercase", JsonValue::of(text.lowercase));
    add("ascii_folding", JsonValue::of(text.ascii_folding));
    add("phrase_matching", JsonValue::of(text.phrase_matching));
    if (text.version) add("token_version", JsonValue::of_unsigned(*text.version));
    if (text.min_token_len) add("min_token_len", JsonValue::of_unsigned(*text.min_token_len));
    if (text.max_token_len) add("max_token_len", JsonValue::of_unsigned(*text.max_token_len));
    if (!text.stemmer.empty()) {
        JsonValue stemmer = JsonValue::make_object();
        stemmer.members().emplace_back("type", JsonValue::of_string("snowball"));
        stemmer.members().emplace_back("language", JsonValue::of_string(text.stemmer));
        add("stemmer", std::move(stemmer));
    }
    if (text.stopword_languages.empty() && text.stopwords.empty()) return;
    JsonValue stopwords = JsonValue::make_object();
    stopwords.members().emplace_back("languages", strings_json(text.stopword_languages));
    stopwords.members().emplace_back("custom", strings_json(text.stopwords));
    add("stopwords", std::move(stopwords));
}

}  // namespace

std::string_view field_kind_name(FieldKind kind) {
    for (const KindName& each : kKinds) {
        if (each.kind == kind) return each.name;
    }
    return "";
}

Result<Placement> read_placement(const JsonValue& value, const FieldPath& at) {
    const auto& [cached, pinned, cold] = kPlacements;
    GRAPE_ASSIGN(const size_t index, read_word(value, at, {cached, pinned, cold}));
    return static_cast<Placement>(index);
}

std::string_view placement_name(Placement placement) {
    const auto index = static_cast<size_t>(placement);
    return index < std::size(kPlacements) ? kPlacements[index] : "";
}

Result<FieldSchema> read_field_schema(const JsonValue& value, std::string_view field) {
    const FieldPath root;
    const FieldPath at(root, field);
    FieldSchema out;
    if (value.is(JsonKind::string)) {
        GRAPE_ASSIGN(out.kind, read_kind(value, at));
        return out;
    }
    if (!value.is(JsonKind::object)) return wrong_kind(value, "a type or an object", at);
    GRAPE_ASSIGN(out.kind, read_required(value, "type", at, read_kind));
    GRAPE_TRY(check_schema_members(value, out.kind, at));
    for (const Flag& flag : kFlags) {
        const JsonValue* given = find_member(value, flag.name);
        if (given == nullptr) continue;
        // prefix may hold options; they have no effect here.
        if (flag.name == "prefix" && given->is(JsonKind::object)) {
            out.prefix = true;
            continue;
        }
        if (flag.name == "scoring" && given->is(JsonKind::object)) {
            GRAPE_TRY(check_scoring(*given, FieldPath(at, flag.name)));
            out.scoring = true;
            continue;
        }
        GRAPE_ASSIGN(out.*flag.member, read_bool(*given, FieldPath(at, flag.name)));
    }
    GRAPE_TRY(read_optional(value, "memory", at, out.memory, read_placement));
    if (const JsonValue* nested = find_member(value, "nested")) {
        const FieldPath here(at, "nested");
        GRAPE_ASSIGN(const std::string text, read_string(*nested, here));
        GRAPE_ASSIGN(const payload::JsonPath path, payload::JsonPath::parse(text, here.text()));
        out.nested = path.array().value_or(path).to_string();
    }
    if (out.kind == FieldKind::text) GRAPE_TRY(read_text_options(value, at, out.text));
    GRAPE_TRY(check_field_schema(out, field));
    return out;
}

Result<FieldSchema> read_new_field_schema(const JsonValue& value, std::string_view field) {
    GRAPE_ASSIGN(FieldSchema out, read_field_schema(value, field));
    if (out.kind == FieldKind::text && find_member(value, "token_version") == nullptr) {
        out.text.version = index::text::kTokenVersion;
        out.keeps_token_version = true;
    }
    return out;
}

JsonValue reported_schema_json(const FieldSchema& schema) {
    JsonValue out = field_schema_json(schema);
    if (schema.kind == FieldKind::text && !schema.text.version)
        out.members().emplace_back("token_version", JsonValue::of_unsigned(1));
    return out;
}

JsonValue field_schema_json(const FieldSchema& schema) {
    JsonValue out = JsonValue::make_object();
    const auto add = [&out](std::string_view name, JsonValue value) {
        out.members().emplace_back(name, std::move(value));
    };
    add("type", JsonValue::of_string(std::string(field_kind_name(schema.kind))));
    for (const Flag& flag : kFlags) {
        const std::optional<bool>& given = schema.*flag.member;
        if (given) add(flag.name, JsonValue::of(*given));
    }
    if (schema.memory) {
        add("memory", JsonValue::of_string(std::string(placement_name(*schema.memory))));
    }
    if (schema.nested) add("nested", JsonValue::of_string(*schema.nested));
    if (schema.kind == FieldKind::text) add_text_json(schema.text, out);
    return out;
}

Status check_field_schema(const FieldSchema& schema, std::string_view field) {
    if (field_kind_name(schema.kind).empty()) {
        return Status::make_unsupported(field, ".type: not known to this version");
    }
    for (const Flag& flag : kFlags) {
        const bool fits = flag.kinds.size() == 0 || std::find(flag.kinds.begin(), flag.kinds.end(),
                                                              schema.kind) != flag.kinds.end();
        if (fits || !(schema.*flag.member)) continue;
        return Status::make_invalid(field, ".", flag.name, ": an index of type ",
                                    field_kind_name(schema.kind), " has no such option");
    }
    if (schema.kind != FieldKind::text) return {};
    const auto made = index::text::Tokenizer::make(schema.text);
    return made.ok() ? Status()
                     : Status(made.status().code(), base::cat(field, ".", made.status().message()));
}

Status check_field_path(const payload::JsonPath& path, std::string_view field) {
    return check_count(path.to_string().size(), base::limits::field_path_bytes_max,
                       base::cat(field, " (bytes)"));
}

}  // namespace grape::request
