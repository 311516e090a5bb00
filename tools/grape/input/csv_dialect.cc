#include "tools/grape/input/csv_dialect.h"

#include <algorithm>
#include <vector>

#include "tools/grape/support/text.h"

namespace grape::cli::input {
namespace {

struct SampleRow {
    size_t offset = 0;
    std::vector<std::string> cells = {""};  // without their quotes

    size_t filled() const {
        return cells.size() - static_cast<size_t>(std::ranges::count(cells, ""));
    }
};

// Leaves out empty rows. The last one may be cut off.
std::vector<SampleRow> sample_rows(std::string_view text, char delimiter,
                                   const CsvDialect& dialect) {
    constexpr size_t kRowsMax = 30;
    std::vector<SampleRow> rows(1);
    bool is_quoted = false;
    for (size_t i = 0; i < text.size() && rows.size() <= kRowsMax; ++i) {
        std::string& cell = rows.back().cells.back();
        if (text[i] == '"' && dialect.has_quotes &&
            (is_quoted || support::trimmed(cell).empty() || text[i - 1] == '"')) {
            is_quoted = !is_quoted;
        } else if (!is_quoted && text[i] == delimiter) {
            rows.back().cells.emplace_back();
        } else if (!is_quoted && text[i] == dialect.line_end) {
            if (rows.back().filled() == 0) rows.pop_back();
            rows.push_back({i + 1});
        } else if (text[i] != '\r') {
            cell += text[i];
        }
    }
    if (rows.back().filled() == 0) rows.pop_back();
    return rows;
}

// A title has text only in its first cell. A single word could be the header of the only column.
size_t header_in(const std::vector<SampleRow>& rows, std::string_view known_column) {
    constexpr size_t kTitleRowsMax = 8;
    const auto is_known = [known_column](const std::string& cell) {
        return !known_column.empty() &&
               support::lowered(support::trimmed(cell)) == support::lowered(known_column);
    };
    for (size_t i = 0; i < std::min(rows.size(), kTitleRowsMax); ++i) {
        if (std::ranges::any_of(rows[i].cells, is_known)) return i;
    }
    size_t first = 0;
    while (first < std::min(rows.size(), kTitleRowsMax) && rows[first].filled() == 1 &&
           (rows[first].cells[0].find_first_of(" #") != std::string::npos ||
            (rows[first].cells.size() > 2 && !rows[first].cells[0].empty())))
        ++first;
    const auto is_number = [](const std::string& cell) {
        return support::parse_number<double>(support::trimmed(cell)).has_value();
    };
    const bool is_header = first + 1 < rows.size() && rows[first].filled() > 1 &&
                           std::ranges::none_of(rows[first].cells, is_number);
    return is_header ? first : 0;
}

bool is_rule_of_psql(std::string_view text) {
    const size_t begin = text.find('\n') + 1;
    const std::string_view line =
        support::trimmed(text.substr(begin, text.find('\n', begin) - begin));
    return text.starts_with(' ') && line.starts_with("---") &&
           line.find_first_not_of("-+") == line.npos;
}

}  // namespace

CsvDialect find_dialect(std::string_view start, const CsvHints& hints) {
    CsvDialect out = {.has_quotes = hints.has_quotes};
    std::optional<char> delimiter = hints.delimiter;
    if (!delimiter && is_rule_of_psql(start))
        return {.delimiter = '|', .has_quotes = false, .is_aligned = true};
    // Quoted cells can have other line ends. Python on Windows may write \r\r\n.
    const size_t line_end = start.find_first_of("\r\n"),
                 after = start.find_first_not_of('\r', line_end);
    if (line_end != start.npos && (after == start.npos || start[after] != '\n'))
        out.line_end = '\r';
    size_t skipped = 0;
    if (start.starts_with("sep=") && line_end == 5) {
        delimiter = delimiter.value_or(start[4]);
        skipped = start.find(out.line_end) + 1;
        start.remove_prefix(skipped);
    }
    // The delimiter is the first one that gives the most rows as many cells as the header.
    ptrdiff_t best = -1;
    for (const char each : delimiter ? std::string(1, *delimiter) : std::string(",;\t|")) {
        const std::vector<SampleRow> rows = sample_rows(start, each, out);
        if (rows.empty()) continue;
        const size_t first = hints.has_header ? header_in(rows, hints.known_column) : 0;
        const std::vector<std::string>& names = rows[first].cells;
        const auto fits = [&names](const SampleRow& row) {
            return row.cells.size() == names.size();
        };
        const ptrdiff_t score = names.size() > 1 ? std::ranges::count_if(rows, fits) : 0;
        if (score <= best) continue;
        best = score;
        out.delimiter = each;
        out.title_bytes = skipped + rows[first].offset;
        out.has_title = first != 0;
        out.has_space =
            names.size() > 1 && std::all_of(names.begin() + 1, names.end(),
                                            [](const auto& name) { return name.starts_with(' '); });
    }
    return out;
}

}  // namespace grape::cli::input
