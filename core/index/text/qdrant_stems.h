// Qdrant has older versions of five Snowball algorithms. Four treat some characters as ordinary
// letters, so the current ones give the same stems if other letters stand in for these. The Arabic
// one removes punctuation.
// Thread-safe: a pure function.
#pragma once

#include <string>
#include <string_view>

#include "core/index/text/stemmer.h"

namespace grape::index::text {

// `language` is that of `stemmer`.
void stem_as_qdrant(const Stemmer& stemmer, std::string_view language, std::string& word);

}  // namespace grape::index::text
