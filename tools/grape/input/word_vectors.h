// Reads the text of GloVe, word2vec and fastText, which has a word and its numbers in each line.
// Each becomes an object with the fields `word` and `embedding`. Not thread-safe.
#pragma once

#include "tools/grape/input/object_reader.h"

namespace grape::cli::input {

// Whether the first lines of a regular file have this form.
bool has_word_vectors(const std::string& path);
std::unique_ptr<ObjectReader> open_word_vectors(const std::string& path);

}  // namespace grape::cli::input
