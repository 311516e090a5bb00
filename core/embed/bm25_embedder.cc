#include "core/embed/bm25_embedder.h"

#include <utility>

#include "core/request/bm25_options.h"

namespace grape::embed {

using base::Result;
using index::text::Bm25Encoder;
using index::text::Bm25Options;

namespace {

class Bm25Embedder final : public Embedder {
  public:
    explicit Bm25Embedder(uint8_t token_version) : token_version_(token_version) {}

    Result<std::vector<Vector>> embed(const Texts& texts) const override {
        GRAPE_ASSIGN(const Bm25Options options,
                     request::read_bm25_options(texts.options, token_version_));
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
