// The names of the built-in model. A collection stores the name of its model, so each version of
// the tokens has one. Requests and replies say `bm25` for both.
#pragma once

#include <string>
#include <string_view>

namespace grape::request {

inline constexpr std::string_view kBm25 = "bm25";  // as a stored name: version 1
inline constexpr std::string_view kBm25Version2 = "bm25@2";

constexpr std::string_view without_version(std::string_view model) {
    return model == kBm25Version2 ? kBm25 : model;
}

// What a vector of a collection remembers of its texts.
struct Bm25Texts {
    bool has_first_tokens = false;
    std::string options = {};  // JSON; empty: not known
    // The next text fixes the options. Not so if earlier texts may have had other ones.
    bool takes_options = false;
};

}  // namespace grape::request
