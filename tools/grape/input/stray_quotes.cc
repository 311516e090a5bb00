#include "tools/grape/input/stray_quotes.h"

#include <algorithm>
#include <string>
#include <vector>

#include "tools/grape/support/text.h"

namespace grape::cli::input {
namespace {

using UnquotedLine = std::vector<std::string>;

// Returns the cells of each line of a row, if the quotes around line ends are ordinary characters.
std::vector<UnquotedLine> unquoted_lines(const CsvCells& cells) {
    const CsvDialect& dialect = cells.dialect();
    std::vector<UnquotedLine> lines(1);
    for (const CsvCells::Cell& cell : cells.row()) {
        lines.back().emplace_back();
        if (!cell.text.contains(dialect.line_end)) continue;
        for (const char each : cell.text) {
            if (each == dialect.line_end) {
                lines.emplace_back(1);
            } else if (each == dialect.delimiter) {
                lines.back().emplace_back();
            } else if (each != '\r') {
                lines.back().back() += each;
            }
        }
    }
    std::erase(lines, UnquotedLine(1));
    return lines;
}

bool is_numeric_cell(std::string_view text) {
    return support::parse_number<double>(support::trimmed(text)).has_value();
}

bool is_whole_row(const UnquotedLine& line, const CsvCells& cells) {
    if (line.size() != cells.row().size()) return false;
    if (cells.dialect().delimiter == '\t') return true;
    // Prose has commas too, but a space follows them, and it does not fill columns of numbers.
    for (size_t i = 0; i < line.size(); ++i) {
        const bool is_prose = i != 0 && line[i].starts_with(' ') && !cells.dialect().has_space;
        const bool lacks_number =
            !line[i].empty() && is_numeric_cell(cells.row()[i].text) && !is_numeric_cell(line[i]);
        if (is_prose || lacks_number) return false;
    }
    return true;
}

}  // namespace

void StrayQuotes::add(const CsvCells& cells) {
    for (const CsvCells::Cell& cell : cells.row()) {
        if (cell.text.contains('"')) (cell.quoted ? has_escaped_quotes_ : has_bare_quotes_) = true;
    }
    const auto has_lines = [&cells](const CsvCells::Cell& cell) {
        return cell.quoted && cell.text.contains(cells.dialect().line_end);
    };
    // With one column, every line would be a whole row.
    if (cells.row().size() == 1 || std::ranges::none_of(cells.row(), has_lines)) return;
    const auto is_row = [&cells](const UnquotedLine& line) { return is_whole_row(line, cells); };
    if (std::ranges::all_of(cells.row(), &CsvCells::Cell::quoted) ||
        !std::ranges::all_of(unquoted_lines(cells), is_row)) {
        ++others_;
    } else if (suspects_++ == 0) {
        first_line_ = cells.line();
    }
}

std::optional<uint64_t> StrayQuotes::line() const {
    // A program that escapes all its quotes leaves no stray ones.
    if (has_escaped_quotes_ && !has_bare_quotes_) return std::nullopt;
    // Among many texts with several lines, a few resemble rows by chance.
    constexpr uint64_t kOthersPerSuspect = 10;
    return suspects_ * kOthersPerSuspect > others_ ? std::optional(first_line_) : std::nullopt;
}

}  // namespace grape::cli::input
