#include "core/rest/parameters.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <initializer_list>
#include <string>

#include "core/rest/errors.h"
#include "core/rest/url.h"

namespace grape::rest {

using base::cat;

namespace {

using Wrong = std::optional<HttpReply>;  // nothing if the parameter is valid

Wrong check_word(std::string_view name, std::string_view value,
                 std::initializer_list<std::string_view> words) {
    if (std::find(words.begin(), words.end(), value) != words.end()) return std::nullopt;
    std::string list;
    for (const std::string_view word : words) {
        base::cat_append(list, cat(list.empty() ? "`" : ", `", word, "`"));
    }
    return error_reply(400, cat("Deserialize error in query parameters: ", name,
                                ": unknown value `", value, "`, expected one of ", list));
}

// A whole number of at least 1.
Wrong check_positive(std::string_view name, std::string_view value) {
    uint64_t number = 0;
    const char* end = value.data() + value.size();
    const auto [last, error] = std::from_chars(value.data(), end, number);
    if (error != std::errc() || last != end) {
        return error_reply(400, cat("Deserialize error in query parameters: ", name, ": `", value,
                                    "` is not a whole number"));
    }
    if (number > 0) return std::nullopt;
    return error_reply(422, cat("Validation error in query parameters: [", name,
                                ": value 0 invalid, must be 1 or larger]"));
}

Wrong check_consistency(std::string_view name, std::string_view value) {
    if (value.empty()) return std::nullopt;
    const bool is_number = value[0] >= '0' && value[0] <= '9';
    return is_number ? check_positive(name, value)
                     : check_word(name, value, {"majority", "quorum", "all"});
}

Wrong check_parameter(std::string_view name, std::string_view value) {
    if (name == "wait" || name == "with_version" || name == "anonymize" ||
        name == "per_collection") {
        return check_word(name, value, {"true", "false"});
    }
    if (name == "details_level" && value != "0") return check_positive(name, value);
    if (name == "ordering") return check_word(name, value, {"weak", "medium", "strong"});
    if (name == "timeout" || name == "batch" || name == "from_version")
        return check_positive(name, value);
    if (name == "consistency") return check_consistency(name, value);
    return std::nullopt;
}

}  // namespace

std::optional<HttpReply> check_parameters(std::string_view query) {
    if (query.empty()) return std::nullopt;
    for (const auto& [name, value] : split_query(query)) {
        if (Wrong wrong = check_parameter(name, value)) return wrong;
    }
    return std::nullopt;
}

std::string parameter(std::string_view query, std::string_view name) {
    std::string found;
    for (auto& [each, value] : split_query(query)) {
        if (each == name) found = std::move(value);
    }
    return found;
}

std::optional<uint64_t> number_parameter(std::string_view query, std::string_view name) {
    const std::string value = parameter(query, name);
    if (value.empty()) return std::nullopt;
    uint64_t number = 0;
    std::from_chars(value.data(), value.data() + value.size(), number);
    return number;
}

}  // namespace grape::rest
