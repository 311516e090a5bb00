// The `options` of the model `bm25`. A sparse vector remembers those of its first text in its
// `qdrant_settings`, which older versions keep. Thread-safe: pure functions.
#pragma once

#include <optional>
#include <string>

#include "core/index/text/bm25_vector.h"
#include "core/request/bm25_names.h"
#include "core/request/messages.h"

namespace grape::request {

base::Result<index::text::Bm25Options> read_bm25_options(const base::JsonValue& options,
                                                         uint8_t token_version);
// Returns false if both are valid and split texts into different tokens.
bool have_same_tokens(const base::JsonValue& options, const base::JsonValue& others);

// Returns the remembered options as JSON, or an empty text.
std::string bm25_options_in(const std::optional<base::JsonValue>& settings);
// Does nothing if `options` is empty, or if the settings have options already.
void remember_bm25_options(std::optional<base::JsonValue>& settings, const std::string& options);
// For replies: the remembered options, unless there are none or they are `{}`.
std::optional<base::JsonValue> reported_bm25_options(const SparseVectorParams& vector);

Bm25Texts bm25_texts_of(const SparseVectorParams& vector, bool has_points);

}  // namespace grape::request
