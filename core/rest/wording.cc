#include "core/rest/wording.h"

#include <charconv>

namespace grape::rest {

using base::cat;
using base::Reason;
using base::Status;

namespace {

using Found = std::optional<Wording>;

// The parts of an error. Arguments that it does not have are empty.
struct Facts {
    const Status& status;
    std::string field = status.field();

    std::string_view operator[](size_t index) const {
        return index < status.arguments().size() ? std::string_view(status.arguments()[index]) : "";
    }
};

Wording out_of_range(const auto&... parts) {
    return {422, validation_text(cat(parts...))};
}

Wording bad_request(const auto&... parts) {
    return {400, cat("Bad request: ", parts...)};
}

Wording word_too_small(const Facts& facts) {
    if (!facts[2].empty()) {
        return out_of_range(facts.field, ": value ", facts[0], " invalid, must be from ", facts[1],
                            " to ", facts[2]);
    }
    return out_of_range(facts.field == "limit" ? "internal." : "", facts.field, ": value ",
                        facts[0], " invalid, must be ", facts[1], " or larger");
}

// Only the vectors in `points` have special texts. Qdrant writes a question mark for their names.
Found word_vector(const Facts& facts) {
    constexpr std::string_view kVector = "].vector";
    const Reason reason = facts.status.reason();
    const size_t end = facts.field.find(']');
    if (!facts.field.starts_with("points[") || facts.field.find(kVector) != end) {
        return reason == Reason::uneven_sparse ? Found(out_of_range(facts.status.message()))
                                               : Found();
    }
    const std::string vector = facts.field.substr(0, end + kVector.size());
    if (reason == Reason::uneven_sparse) {
        return out_of_range(vector,
                            ".?.values: Validation error: must be the same length as indices [{}]");
    }
    if (reason == Reason::duplicate_index)
        return out_of_range(vector, ".?.indices: Validation error: must be unique [{}]");
    if (reason == Reason::uneven_vectors && facts[0] != "0") {
        return out_of_range(
            vector,
            ".?.data: all vectors must have the same dimension, found vector with dimension ",
            facts[0]);
    }
    return out_of_range(vector, facts.field.ends_with(']')
                                    ? ".?.data: all vectors must be non-empty"
                                    : ": dense vector must not be empty");
}

Wording word_rate_limit(const Facts& facts) {
    const char* const kind = facts.field.ends_with("read_rate_limit")      ? "Read"
                             : facts.field.ends_with("changes_rate_limit") ? "Changes"
                                                                           : "Write";
    const std::string head = cat("Rate limiting exceeded: ", kind, " rate limit exceeded");
    if (facts[2].empty()) {
        return {
            429,
            cat(head,
                ", request larger than rate limiter capacity, please try to split your request")};
    }
    Wording out{429, cat(head, ": Operation requires ", facts[0], " tokens but only ", facts[1],
                         ".0 were available. Retry after ", facts[2], "s")};
    std::from_chars(facts[2].data(), facts[2].data() + facts[2].size(), out.retry_after_s);
    return out;
}

Wording word_strict_limit(const Facts& facts) {
    const std::string_view setting = facts[0], subject = facts[1], value = facts[2], max = facts[3];
    if (setting == "filter_max_conditions")
        return bad_request("Filter condition limit reached (", value, " > ", max, ")");
    if (setting == "condition_max_size")
        return bad_request("Condition size limit reached (", value, " > ", max, ")");
    if (const bool is_sparse = setting == "max_length"; is_sparse || setting == "max_vectors") {
        return bad_request(is_sparse ? "Sparse vector '" : "Multivector '", subject,
                           "' has a limit of ", max, is_sparse ? " indices" : " vectors", ", but ",
                           value, " were provided!");
    }
    return bad_request("Limit exceeded ", value, " > ", max, " for \"", subject,
                       setting == "upsert_max_batchsize" ? " limit\"" : "\"");
}

Wording word_strict_quota(const Facts& facts) {
    if (facts.field.ends_with("max_points_count"))
        return bad_request("Max points count limit of ", facts[0], " reached!");
    if (facts.field.ends_with("max_payload_index_count")) {
        return bad_request("Collection already has the maximum number of payload indices (",
                           facts[0],
                           "). Help: Please delete an existing index before creating a new one.");
    }
    const bool is_vector = facts.field.ends_with("max_collection_vector_size_bytes");
    return bad_request("Max ", is_vector ? "vector" : "payload", " storage size limit of ",
                       facts[0], " bytes reached!");
}

Wording word_strict_index(const Facts& facts) {
    const std::string missing = cat("Index required but not found for \"", facts[0], '"');
    if (facts.field == "group_by") {
        return bad_request(
            facts[1] == "geo" ? cat("Index of type \"Geo\" found for \"", facts[0], '"') : missing,
            ". Help: Create an index supporting `match` for this key.");
    }
    return bad_request(
        missing,
        facts[1].empty() ? "" : cat(" that supports this; its ", facts[1], " index does not"),
        ". Help: Create an index for this key or use a different ",
        facts.field == "formula" ? "formula expression." : "filter.");
}

Found word_strict(const Facts& facts) {
    switch (facts.status.reason()) {
        case Reason::rate_limit:
            return word_rate_limit(facts);
        case Reason::strict_limit:
            return word_strict_limit(facts);
        case Reason::strict_quota:
            return word_strict_quota(facts);
        case Reason::strict_index:
            return word_strict_index(facts);
        case Reason::strict_graph:
            return bad_request("Request is forbidden on '", facts[0],
                               "' because global vector indexing is disabled (hnsw_config.m = 0). "
                               "Help: Use tenant-specific filter, enable global vector indexing or "
                               "enable strict mode `search_allow_exact` option");
        case Reason::strict_exact:
            return bad_request("Exact search disabled!");
        default:
            return std::nullopt;
    }
}

}  // namespace

std::string validation_text(std::string_view text) {
    return cat("Validation error in JSON body: [", text, "]");
}

std::optional<Wording> find_wording(const Status& status) {
    const Facts facts{status};
    switch (status.reason()) {
        case Reason::no_collection:
            return Wording{404, cat("Not found: Collection `", facts[0], "` doesn't exist!")};
        case Reason::no_point:
            return Wording{404, cat("Not found: No point with id ", facts[0], " found")};
        case Reason::no_vector:
            return Wording{400, cat("Wrong input: Not existing vector name error: ", facts[0])};
        case Reason::wrong_dimension:
            if (facts[0].empty()) return std::nullopt;
            return Wording{400, cat("Wrong input: Vector dimension error: expected dim: ", facts[0],
                                    ", got ", facts[1])};
        case Reason::query_required:
            return bad_request(
                "A query is needed to merge the prefetches. Can't have prefetches without defining "
                "a query.");
        case Reason::too_small:
            return word_too_small(facts);
        case Reason::too_large:
            if (!facts.field.ends_with(".size")) return std::nullopt;
            return out_of_range(facts.field, ": value ", facts[0], " invalid, must be from 1 to ",
                                facts[1]);
        case Reason::invalid_slice:
        case Reason::invalid_ring:
        case Reason::examples_required:
            return out_of_range(status.message());
        case Reason::check_required:
            return out_of_range(facts.field, ": At least one field condition must be specified");
        case Reason::duplicate_vector:
            return out_of_range(
                "Dense and sparse vector names must be unique - duplicate found with '", facts[0],
                "'");
        case Reason::empty_vector:
        case Reason::uneven_vectors:
        case Reason::uneven_sparse:
        case Reason::duplicate_index:
            return word_vector(facts);
        default:
            return word_strict(facts);
    }
}

}  // namespace grape::rest
