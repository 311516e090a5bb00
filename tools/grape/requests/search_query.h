// What `grape search` and `grape explain` search for: a vector, words, or both. Not thread-safe:
// uses a Session and may read stdin.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/grape/input/vector_file.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/syntax/arguments.h"

namespace grape::cli::requests {

struct SearchQuery {
    std::string vector = "null";  // a vector or an id, as JSON
    std::vector<grape_blob> blobs;
    std::unique_ptr<input::VectorFile> file;  // owns the memory of the blob
};

// Whether one of the options is given that say what to search for.
bool has_query(const syntax::Arguments& arguments);
// Reads the options --vector, --id, --file and --row, or runs the --embedder. Checks --text and
// --field.
SearchQuery read_query(const syntax::Arguments& arguments);
// Returns `,"params":{...}` for --exact, --ef or --recall, or an empty string without these
// options.
std::string params_member(const syntax::Arguments& arguments);
// Returns the members `query`, `using`, `params`, `prefetch` and `limit` of a search. With a vector
// and words, the results of both are combined. Finds the field to rank if --field is not given.
std::string query_members(const syntax::Arguments& arguments, const SearchQuery& query,
                          Session& session, std::optional<uint64_t> other_limit = {});
// Returns the payload field to rank by words. It needs a text index, unless the search
// `has_meaning`; then the result may be empty.
std::string field_to_rank(const syntax::Arguments& arguments, bool has_meaning, Session& session);

}  // namespace grape::cli::requests
