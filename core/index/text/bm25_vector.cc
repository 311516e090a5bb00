#include "core/index/text/bm25_vector.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "core/base/bytes.h"
#include "core/index/text/languages.h"

namespace grape::index::text {

using base::Result;
using base::Status;

namespace {

uint32_t scramble(uint32_t block) {
    return std::rotl(block * 0xCC9E2D51, 15) * 0x1B873593;
}

Status check(const Bm25Options& options) {
    if (!std::isfinite(options.k) || options.k < 0) {
        return Status::make_invalid("k: must be a number of at least 0");
    }
    if (!(options.b >= 0 && options.b <= 1)) {
        return Status::make_invalid("b: must be a number from 0 to 1");
    }
    if (!std::isfinite(options.avg_len) || options.avg_len <= 0) {
        return Status::make_invalid("avg_len: must be a number greater than 0");
    }
    return {};
}

}  // namespace

uint32_t murmur3_32(std::string_view bytes) {
    uint32_t hash = 0;
    size_t at = 0;
    for (; at + 4 <= bytes.size(); at += 4) {
        hash ^= scramble(base::load_le<uint32_t>(bytes.data() + at));
        hash = std::rotl(hash, 13) * 5 + 0xE6546B64;
    }
    uint32_t tail = 0;
    for (size_t i = bytes.size(); i > at; --i) {
        tail = tail << 8 | static_cast<uint8_t>(bytes[i - 1]);
    }
    hash ^= scramble(tail);
    hash ^= static_cast<uint32_t>(bytes.size());
    hash = (hash ^ hash >> 16) * 0x85EBCA6B;
    hash = (hash ^ hash >> 13) * 0xC2B2AE35;
    return hash ^ hash >> 16;
}

uint32_t token_dimension(std::string_view token) {
    // The absolute value of the hash as a signed number.
    const uint32_t hash = murmur3_32(token);
    return hash >> 31 != 0 ? 0 - hash : hash;
}

TextOptions Bm25Options::text_of(std::string_view language, uint8_t version) {
    TextOptions out;
    out.version = version;
    if (language == "none") return out;
    const Language* known = find_language(language);
    if (known != nullptr) language = known->name;
    // The tokenizer reports an unknown language.
    const auto least = version == 1 ? Language::Stems::own : Language::Stems::of_qdrant;
    if (known == nullptr || known->stems >= least) out.stemmer = language;
    if (known == nullptr || has_stopwords(language)) out.stopword_languages.emplace_back(language);
    return out;
}

Result<Bm25Encoder> Bm25Encoder::make(const Bm25Options& options) {
    GRAPE_TRY(check(options));
    GRAPE_ASSIGN(std::shared_ptr<const Tokenizer> tokenizer,
                 Tokenizer::make(options.text, Tokenizer::Use::model));
    return Bm25Encoder(options, std::move(tokenizer));
}

Bm25Encoder::Vector Bm25Encoder::document(std::string_view text) const {
    std::vector<uint32_t> tokens;
    tokenizer_->document(text,
                         [&](std::string_view token) { tokens.push_back(token_dimension(token)); });
    std::sort(tokens.begin(), tokens.end());
    const double length = static_cast<double>(tokens.size());
    const double norm = k_ * (1 - b_ + b_ * length / avg_len_);
    Vector out;
    for (size_t i = 0; i < tokens.size();) {
        size_t end = i + 1;
        while (end < tokens.size() && tokens[end] == tokens[i]) ++end;
        const auto count = static_cast<double>(end - i);
        out.indices.push_back(tokens[i]);
        out.values.push_back(static_cast<float>(count * (k_ + 1) / (count + norm)));
        i = end;
    }
    return out;
}

Bm25Encoder::Vector Bm25Encoder::query(std::string_view text) const {
    Vector out;
    for (const auto& token : tokenizer_->query(text)) out.indices.push_back(token_dimension(token));
    std::sort(out.indices.begin(), out.indices.end());
    out.indices.erase(std::unique(out.indices.begin(), out.indices.end()), out.indices.end());
    out.values.assign(out.indices.size(), 1.0f);
    return out;
}

}  // namespace grape::index::text
