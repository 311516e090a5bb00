// Runs the models of the options --embedder and --rerank. Only for the main thread.
#pragma once

#include <string>
#include <vector>

namespace grape::cli::support {

// The Python package has these models: `local`, and `local:NAME`.
bool is_local_model(const std::string& embedder);

// `embedder` is such a model, or a shell command. That reads a JSON array of texts from stdin, and
// writes an array with a vector for each to stdout. Both functions throw a Failure if it does not.
//
// Returns the vector of a text to search for, as JSON.
std::string embed(const std::string& embedder, const std::string& text);
// Returns the dense vectors of texts to store, one after the other.
std::vector<float> embed_passages(const std::string& embedder,
                                  const std::vector<std::string>& texts);

// Returns a score for each text. `reranker` is a local model, or a shell command that reads
// {"question": ..., "texts": [...]} and writes an array of numbers.
std::vector<double> rerank(const std::string& reranker, const std::string& question,
                           const std::vector<std::string>& texts);

}  // namespace grape::cli::support
