// The kinds of documents, which the names of files show. Thread-safe: no shared state.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace grape::cli::documents {

enum class Kind : uint8_t { text, markdown, mdx, rst, asciidoc, org, code, html, pdf, docx };

// Returns nothing for other files, such as pictures and tables.
std::optional<Kind> kind_of(const std::string& path);
// Whether `list`, which has a space before and after each word, contains the word.
bool is_listed(std::string_view list, std::string_view word);

}  // namespace grape::cli::documents
