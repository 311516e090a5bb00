// Translates filters in text form, such as `kind = tree and height >= 5`, into JSON.
// docs/filters.md describes the language. Thread-safe: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace grape::where {

struct Filter {
    std::string json;                 // as described in docs/filters.md
    std::vector<std::string> fields;  // paths of the payload fields, in the order of the expression
};

// An error names its position and what is expected there.
base::Result<Filter> translate(std::string_view expression);

}  // namespace grape::where
