// Bm25Encoder: turns text into sparse vectors whose dot product is a BM25 score, like Qdrant's
// model `qdrant/bm25` and fastembed's `Qdrant/bm25`. Each token is one dimension. The vector must
// have the modifier `idf`, which adds the weight of rare tokens.
//
// Immutable and thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "core/index/text/tokenizer.h"

namespace grape::index::text {

// MurmurHash3_x86_32 with seed 0.
uint32_t murmur3_32(std::string_view bytes);
// The dimension of a token.
uint32_t token_dimension(std::string_view token);

struct Bm25Options {
    double k = 1.2, b = 0.75;
    double avg_len = 256;  // expected average length of the documents, in tokens
    TextOptions text = text_of("english");

    // The stop words and the stemmer of a language; `none` has neither.
    static TextOptions text_of(std::string_view language, uint8_t version = kTokenVersion);
};

class Bm25Encoder {
  public:
    // The indices are strictly ascending.
    struct Vector {
        std::vector<uint32_t> indices;
        std::vector<float> values;
    };

    // Returns the errors of Tokenizer::make(), and Code::invalid for numbers out of range.
    static base::Result<Bm25Encoder> make(const Bm25Options& options);

    Vector document(std::string_view text) const;
    Vector query(std::string_view text) const;

  private:
    Bm25Encoder(const Bm25Options& options, std::shared_ptr<const Tokenizer> tokenizer)
        : k_(options.k),
          b_(options.b),
          avg_len_(options.avg_len),
          tokenizer_(std::move(tokenizer)) {}

    double k_, b_, avg_len_;
    std::shared_ptr<const Tokenizer> tokenizer_;
};

}  // namespace grape::index::text
