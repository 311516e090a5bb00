#include "core/rest/wording.h"

#include <algorithm>
#include <charconv>
#include <vector>

namespace grape::rest {

using base::Code;

namespace {

// In `pattern`, * stands for any text and # for digits. In `text`, $1 is what the first of them
// matched, and $0 is the whole message.
struct Translation {
    Code code;
    std::string_view pattern;
    int status;
    std::string_view text;
};

constexpr std::string_view kNoCollection = "*there is no collection '*'";

// The first match counts. tests/unit/core/rest/wording_test.cc has a request for each row, so it
// fails if a message of Grape changes.
constexpr Translation kTranslations[] = {
    {Code::not_found, kNoCollection, 404, "Not found: Collection `$2` doesn't exist!"},
    {Code::not_found, "*: there is no point *", 404, "Not found: No point with id $2 found"},
    {Code::invalid, "*' has no vector named '*'; available: *", 400,
     "Wrong input: Not existing vector name error: $2"},
    {Code::invalid, "*' has # dimensions, got #", 400,
     "Wrong input: Vector dimension error: expected dim: $2, got $3"},
    {Code::invalid, "*query: is required with prefetch", 400,
     "Bad request: A query is needed to merge the prefetches. Can't have prefetches without "
     "defining a query."},

    // Values outside of their range
    {Code::invalid, "limit: expected an integer of at least 1, got 0", 422,
     "internal.limit: value 0 invalid, must be 1 or larger"},
    {Code::invalid, "*: expected an integer from # to #, got #", 422,
     "$1: value $4 invalid, must be from $2 to $3"},
    {Code::invalid, "*: expected an integer of at least #, got #", 422,
     "$1: value $3 invalid, must be $2 or larger"},
    {Code::limit, "*.size: # is over the limit of #", 422,
     "$1.size: value $2 invalid, must be from 1 to $3"},
    {Code::invalid, "*slice.index: must be less than *", 422, "$0"},
    {Code::invalid, "*: a ring *", 422, "$0"},
    {Code::invalid, "*: positive or negative examples are required", 422, "$0"},
    {Code::invalid, "*: a condition on a field needs *", 422,
     "$1: At least one field condition must be specified"},
    {Code::invalid, "vectors: '*' appears twice", 422,
     "Dense and sparse vector names must be unique - duplicate found with '$1'"},

    // Vectors of points. Qdrant writes a question mark for the name of a vector.
    {Code::invalid, "points[#].vector*]: must be at least 1", 422,
     "points[$1].vector.?.data: all vectors must be non-empty"},
    {Code::invalid, "points[#].vector*: has 0 dimensions, but *", 422,
     "points[$1].vector.?.data: all vectors must be non-empty"},
    {Code::invalid, "points[#].vector*: has # dimensions, but *", 422,
     "points[$1].vector.?.data: all vectors must have the same dimension, found vector with "
     "dimension $3"},
    {Code::invalid, "points[#].vector*: must be at least 1", 422,
     "points[$1].vector: dense vector must not be empty"},
    {Code::invalid, "points[#].vector*: # indices, but # values", 422,
     "points[$1].vector.?.values: Validation error: must be the same length as indices [{}]"},
    {Code::invalid, "points[#].vector*.indices: # appears twice", 422,
     "points[$1].vector.?.indices: Validation error: must be unique [{}]"},
    {Code::invalid, "*: # indices, but # values", 422, "$0"},

    // Strict mode
    {Code::busy,
     "read_rate_limit: the request needs # tokens, but strict mode has # left; try again in # s",
     429,
     "Rate limiting exceeded: Read rate limit exceeded: Operation requires $1 tokens but only $2.0 "
     "were available. Retry after $3s"},
    {Code::busy,
     "write_rate_limit: the request needs # tokens, but strict mode has # left; try again in # s",
     429,
     "Rate limiting exceeded: Write rate limit exceeded: Operation requires $1 tokens but only "
     "$2.0 were available. Retry after $3s"},
    {Code::limit, "read_rate_limit: *", 429,
     "Rate limiting exceeded: Read rate limit exceeded, request larger than rate limiter capacity, "
     "please try to split your request"},
    {Code::limit, "write_rate_limit: *", 429,
     "Rate limiting exceeded: Write rate limit exceeded, request larger than rate limiter "
     "capacity, please try to split your request"},
    {Code::limit, "conditions of the filter: # is too large for strict mode (maximum #)", 400,
     "Bad request: Filter condition limit reached ($1 > $2)"},
    {Code::limit, "values of a condition: # is too large for strict mode (maximum #)", 400,
     "Bad request: Condition size limit reached ($1 > $2)"},
    {Code::limit, "indices of '*': # is too large for strict mode (maximum #)", 400,
     "Bad request: Sparse vector '$1' has a limit of $3 indices, but $2 were provided!"},
    {Code::limit, "vectors of '*': # is too large for strict mode (maximum #)", 400,
     "Bad request: Multivector '$1' has a limit of $3 vectors, but $2 were provided!"},
    {Code::limit, "points of an *: # is too large for strict mode (maximum #)", 400,
     "Bad request: Limit exceeded $2 > $3 for \"$1 limit\""},
    {Code::limit, "*: * is too large for strict mode (maximum *)", 400,
     "Bad request: Limit exceeded $2 > $3 for \"$1\""},
    {Code::limit, "max_points_count: *(maximum #)", 400,
     "Bad request: Max points count limit of $2 reached!"},
    {Code::limit, "max_collection_*_size_bytes: *(maximum #)", 400,
     "Bad request: Max $1 storage size limit of $3 bytes reached!"},
    {Code::limit, "max_payload_index_count: *(maximum #)", 400,
     "Bad request: Collection already has the maximum number of payload indices ($2). Help: Please "
     "delete an existing index before creating a new one."},
    {Code::limit,
     "group_by: strict mode requires a payload index of '*' that supports this; its geo index does "
     "not",
     400,
     "Bad request: Index of type \"Geo\" found for \"$1\". Help: Create an index supporting "
     "`match` for this key."},
    {Code::limit, "group_by: strict mode requires a payload index of '*'*", 400,
     "Bad request: Index required but not found for \"$1\". Help: Create an index supporting "
     "`match` for this key."},
    {Code::limit, "formula: strict mode requires a payload index of '*'*", 400,
     "Bad request: Index required but not found for \"$1\"$2. Help: Create an index for this key "
     "or use a different formula expression."},
    {Code::limit, "*: strict mode requires a payload index of '*'*", 400,
     "Bad request: Index required but not found for \"$2\"$3. Help: Create an index for this key "
     "or use a different filter."},
    {Code::limit, "using: vector '*' has hnsw_config.m 0, so strict mode *", 400,
     "Bad request: Request is forbidden on '$1' because global vector indexing is disabled "
     "(hnsw_config.m = 0). Help: Use tenant-specific filter, enable global vector indexing or "
     "enable strict mode `search_allow_exact` option"},
    {Code::limit, "params.exact: not allowed in strict mode", 400,
     "Bad request: Exact search disabled!"},
};

using Captures = std::vector<std::string_view>;

// Messages contain names from requests. Their length is limited, so that the time to match them is.
constexpr size_t kMessageBytesMax = 2048;

bool match_text(std::string_view pattern, std::string_view text, Captures& captures) {
    const size_t literal = std::min(pattern.find_first_of("*#"), pattern.size());
    if (!text.starts_with(pattern.substr(0, literal))) return false;
    text.remove_prefix(literal);
    if (literal == pattern.size()) return text.empty();
    const bool is_number = pattern[literal] == '#';
    pattern.remove_prefix(literal + 1);
    const size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
    if (is_number && digits == 0) return false;
    for (size_t size = is_number ? digits : 0; size <= (is_number ? digits : text.size()); ++size) {
        captures.push_back(text.substr(0, size));
        if (match_text(pattern, text.substr(size), captures)) return true;
        captures.pop_back();
    }
    return false;
}

// Returns the message and what the wildcards matched, or an empty list.
Captures match_message(std::string_view pattern, std::string_view message) {
    Captures captures = {message};
    if (message.size() > kMessageBytesMax || !match_text(pattern, message, captures)) return {};
    return captures;
}

std::string fill_in(std::string_view text, const Captures& captures) {
    std::string out;
    for (size_t i = 0; i < text.size(); ++i) {
        out +=
            text[i] == '$' ? captures.at(static_cast<size_t>(text[++i] - '0')) : text.substr(i, 1);
    }
    return out;
}

}  // namespace

std::string validation_text(std::string_view text) {
    return base::cat("Validation error in JSON body: [", text, "]");
}

std::optional<Wording> find_wording(const base::Status& status) {
    for (const Translation& row : kTranslations) {
        if (row.code != status.code()) continue;
        const Captures captures = match_message(row.pattern, status.message());
        if (captures.empty()) continue;
        Wording out{row.status, fill_in(row.text, captures)};
        if (row.status == 422) out.text = validation_text(out.text);
        if (row.code == Code::busy) {
            std::from_chars(captures.back().data(), captures.back().data() + captures.back().size(),
                            out.retry_after_s);
        }
        return out;
    }
    return std::nullopt;
}

std::string_view missing_collection(const base::Status& status) {
    if (status.code() != Code::not_found) return {};
    const Captures captures = match_message(kNoCollection, status.message());
    return captures.empty() ? std::string_view() : captures.back();
}

}  // namespace grape::rest
