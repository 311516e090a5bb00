// Translates errors of Grape to the texts and status codes of Qdrant, where applications or tests
// of clients compare them. All other errors keep their text. Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace grape::rest {

struct Wording {
    int status = 0;
    std::string text;
    uint64_t retry_after_s = 0;
};

std::optional<Wording> find_wording(const base::Status& status);
// Returns the text of an error with status 422.
std::string validation_text(std::string_view text);

}  // namespace grape::rest
