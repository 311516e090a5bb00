#include "core/rest/url.h"

#include <algorithm>
#include <charconv>

#include "core/base/split.h"

namespace grape::rest {

namespace {

std::string decode_query_text(std::string_view text) {
    std::string spaced(text);
    std::replace(spaced.begin(), spaced.end(), '+', ' ');
    return decode_percent(spaced);
}

}  // namespace

std::string decode_percent(std::string_view text) {
    if (text.find('%') == text.npos) return std::string(text);
    std::string out;
    for (size_t i = 0; i < text.size(); ++i) {
        const std::string_view digits = text.substr(i + 1, 2);
        unsigned char byte = 0;
        const char* end = digits.data() + digits.size();
        if (text[i] == '%' && digits.size() == 2 &&
            std::from_chars(digits.data(), end, byte, 16).ptr == end) {
            out.push_back(static_cast<char>(byte));
            i += 2;
        } else {
            out.push_back(text[i]);
        }
    }
    return out;
}

std::vector<std::string> split_path(std::string_view path) {
    std::vector<std::string> parts;
    parts.reserve(6);  // enough for all routes
    while (!path.empty()) {
        const std::string_view part = base::take_until('/', path);
        if (!part.empty()) parts.push_back(decode_percent(part));
    }
    return parts;
}

std::vector<std::pair<std::string, std::string>> split_query(std::string_view query) {
    std::vector<std::pair<std::string, std::string>> parameters;
    while (!query.empty()) {
        std::string_view value = base::take_until('&', query);
        const std::string_view name = base::take_until('=', value);
        if (!name.empty()) {
            parameters.emplace_back(decode_query_text(name), decode_query_text(value));
        }
    }
    return parameters;
}

}  // namespace grape::rest
