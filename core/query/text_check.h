// TextCheck: a compiled `match` condition with text, text_any, phrase, prefix, substring or
// wildcard, or with ignore_case.
// Immutable and thread-safe.
#pragma once

#include <functional>
#include <string_view>

#include "core/query/payload_check.h"

namespace grape::query {

using TextCheck = std::function<bool(std::string_view value)>;

TextCheck compile_text(const MatchText& match, const std::optional<TextField>& field);
TextCheck compile_text(const MatchPattern& match);

}  // namespace grape::query
