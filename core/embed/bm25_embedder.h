// The built-in model `bm25`: sparse vectors whose dot product is a BM25 score. Options are the same
// as in Qdrant: `k`, `b`, `avg_len`, `language`, and those of text indexes.
// Thread-safe: the embedder has no state.
#pragma once

#include <memory>

#include "core/embed/embedder.h"
#include "core/request/bm25_names.h"

namespace grape::embed {

using request::kBm25;

std::shared_ptr<const Embedder> make_bm25_embedder(
    uint8_t token_version = index::text::kTokenVersion);

}  // namespace grape::embed
