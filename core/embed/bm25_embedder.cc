#include "core/embed/bm25_embedder.h"

#include <utility>

#include "core/index/text/bm25_vector.h"
#include "core/request/field_schema.h"
#include "core/request/json_object.h"

namespace grape::embed {

using base::JsonValue;
using base::Result;
using base::Status;
using index::text::Bm25Encoder;
using index::text::Bm25Options;
using index::text::TextOptions;
using request::FieldPath;

namespace {

// Reads the options that text indexes have, too.
Result<TextOptions> read_text_options(const JsonValue& options, TextOptions defaults) {
    JsonValue schema = JsonValue::make_object();
    schema.members().emplace_back("type", JsonValue::of_string("text"));
    for (const JsonValue::Member& member : options.members()) {
        const bool is_own = member.first == "k" || member.first == "b" ||
                            member.first == "avg_len" || member.first == "language";
        if (!is_own) schema.members().push_back(member);
    }
    GRAPE_ASSIGN(request::FieldSchema read, request::read_field_schema(schema, "options"));
    if (request::find_member(options, "stemmer") == nullptr) {
        read.text.stemmer = std::move(defaults.stemmer);
    }
    if (request::find_member(options, "stopwords") == nullptr) {
        read.text.stopword_languages = std::move(defaults.stopword_languages);
    }
    return std::move(read.text);
}

Result<Bm25Options> read_options(const JsonValue& options, uint8_t token_version) {
    const FieldPath root;
    const FieldPath at(root, "options");
    GRAPE_TRY(request::check_members(
        options, at,
        {"k", "b", "avg_len", "language", "tokenizer", "lowercase", "ascii_folding",
         "min_token_len", "max_token_len", "stopwords", "stemmer"}));
    Bm25Options out;
    for (const auto& [name, member] :
         {std::pair{"k", &out.k}, std::pair{"b", &out.b}, std::pair{"avg_len", &out.avg_len}}) {
        GRAPE_TRY(request::read_optional(options, name, at, *member, request::read_number));
    }
    if (const JsonValue* language = request::find_member(options, "language")) {
        GRAPE_ASSIGN(const std::string name,
                     request::read_string(*language, FieldPath(at, "language")));
        out.text = Bm25Options::text_of(name, token_version);
    }
    GRAPE_ASSIGN(out.text, read_text_options(options, std::move(out.text)));
    return out;
}

class Bm25Embedder final : public Embedder {
  public:
    explicit Bm25Embedder(uint8_t token_version) : token_version_(token_version) {}

    Result<std::vector<Vector>> embed(const Texts& texts) const override {
        GRAPE_ASSIGN(Bm25Options options, read_options(texts.options, token_version_));
        options.text.version = token_version_;
        GRAPE_ASSIGN(const Bm25Encoder encoder, Bm25Encoder::make(options));
        std::vector<Vector> out;
        out.reserve(texts.texts.size());
        for (const std::string_view text : texts.texts) {
            GRAPE_TRY(texts.check_stop());
            Bm25Encoder::Vector made =
                texts.role == Role::query ? encoder.query(text) : encoder.document(text);
            out.push_back(request::SparseData{std::move(made.indices), std::move(made.values)});
        }
        return out;
    }

  private:
    const uint8_t token_version_;
};

}  // namespace

std::shared_ptr<const Embedder> make_bm25_embedder(uint8_t token_version) {
    return std::make_shared<Bm25Embedder>(token_version);
}

}  // namespace grape::embed
