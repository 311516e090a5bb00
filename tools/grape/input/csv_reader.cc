#include "tools/grape/input/csv_reader.h"

#include <algorithm>
#include <set>

#include "tools/grape/input/stray_quotes.h"
#include "tools/grape/support/json.h"
#include "tools/grape/support/similar.h"
#include "tools/grape/support/text.h"

namespace grape::cli::input {

using support::cat;

CsvReader::CsvReader(const std::string& path, const ReadOptions& options)
    : cells_(path, {options.delimiter, options.vector_field, options.columns.empty(),
                    options.has_quotes}) {
    read_header(options);
    const uint64_t title_lines = line_number() - 1;
    find_types(options);
    // The number of vectors shows that the title was a header, above values such as `red;big`.
    if (cells_.dialect().has_title && cells_.dialect().delimiter != ',' && !options.delimiter &&
        options.rows == rows_ + title_lines) {
        cells_.drop_dialect();
        cells_.rewind();
        columns_.clear();
        warnings_.clear();
        rows_ = 0;
        read_header(options);
        find_types(options);
    }
    cells_.rewind();
    if (options.columns.empty()) cells_.read_row();
}

void CsvReader::read_header(const ReadOptions& options) {
    if (cells_.encoding() == Encoding::windows1252)
        warn(
            "is not UTF-8, so it is read as Windows-1252; if that is wrong, convert it with iconv");
    std::vector<std::string> names = options.columns;
    if (names.empty()) {
        if (!cells_.read_row())
            throw file().wrong("is empty; expected a header with the column names");
        for (const CsvCells::Cell& each : cells_.row()) {
            const std::string_view name = support::trimmed(each.text);
            const bool is_taken = !name.empty() && std::ranges::count(names, name) != 0;
            names.emplace_back(is_taken ? std::string_view(each.text) : name);
        }
        if (cells_.dialect().has_title)
            warn("the header is in line ", line_number(), "; the lines above it are left out");
        const auto is_value = [](const std::string& name) {
            return name.starts_with('[') || support::parse_number<double>(name).has_value();
        };
        if (const auto value = std::ranges::find_if(names, is_value); value != names.end()) {
            warn("line ", line_number(), " is read as the header, although it has ",
                 value->substr(0, 20), "; if there is no header, name the columns with --columns");
        }
    }
    for (const std::string& wanted : {options.id_field, options.vector_field}) {
        const auto is_like = [&wanted](const std::string& name) {
            return support::lowered(name) == support::lowered(support::trimmed(wanted));
        };
        if (std::ranges::count_if(names, is_like) == 1)
            *std::ranges::find_if(names, is_like) = wanted;
    }
    std::set<std::string> known;
    for (const std::string& name : names) {
        if (!name.empty() && !known.insert(name).second)
            throw wrong("two columns have the name '", name, "'");
        Column& column = columns_.emplace_back(Column{name});
        if (name.empty()) continue;
        if (name == options.id_field) column.type = CellType::id;
        if (name == options.vector_field) column.type = CellType::vector;
        if (element_in(options.vector_field, name)) column.type = CellType::number;
        if (const auto named = options.types.find(name); named != options.types.end())
            column.type = named->second;
    }
    for (const auto& [name, type] : options.types) {
        if (!known.contains(name))
            throw wrong("--type: there is no column '", name, "'",
                        support::did_you_mean(name, names));
    }
}

bool CsvReader::is_row_empty() const {
    return std::ranges::all_of(cells_.row(), &CsvCells::Cell::is_missing);
}

bool CsvReader::read_row() {
    if (!cells_.read_row()) return false;
    const size_t count = cells_.row().size();
    if (count == columns_.size() || is_row_empty()) return true;
    throw wrong("has ", count, " cells, but the header has ", columns_.size(),
                columns_.size() == 1 ? "; remove a title above the header, or use --delimiter"
                : count > columns_.size()
                    ? cat("; a cell that contains '", cells_.dialect().delimiter, "' needs quotes")
                    : "");
}

// Spreadsheets add empty columns, and pandas and R write the labels of rows without a name.
void CsvReader::settle_unnamed(bool numbers_rows, uint64_t header_line) {
    for (size_t i = 0; i < columns_.size(); ++i) {
        Column& column = columns_[i];
        if (!column.name.empty() || column.guess.type(',') == CellType::empty ||
            (i == 0 && numbers_rows))
            continue;
        if (i != 0 || std::ranges::count(columns_, "index", &Column::name) != 0)
            throw file().wrong("line ", header_line, ": column ", i + 1, " has no name");
        column.name = "index";
        warn(
            "the first column has no name, and is imported as \"index\"; pandas leaves it out with "
            "index=False");
    }
}

void CsvReader::Column::add_id(const std::string& cell, uint64_t line) {
    if (cell.empty() || (cell.front() != '0' && support::parse_number<uint64_t>(cell))) return;
    if (real_id.empty() && is_real_id(cell)) {
        real_id = cell.substr(0, 40);
        real_id_line = line;
    }
    if (has_text_id) return;
    // An integer of more than 64 bits is text.
    const base::Result<base::JsonValue> value = base::parse_json(cell);
    has_text_id = !value.ok() || !value->is_number() ||
                  (!value->is_integer() && cell.find_first_of(".eE") == cell.npos);
}

void CsvReader::find_types(const ReadOptions& options) {
    const uint64_t header_line = line_number();
    const char delimiter = cells_.dialect().delimiter;
    uint64_t empty_rows = 0;
    bool counts_from[2] = {true, true};
    StrayQuotes strays;
    while (read_row()) {
        if (is_row_empty()) {
            ++empty_rows;
            continue;
        }
        for (const uint64_t first : {0U, 1U})
            counts_from[first] = counts_from[first] && cells_.row()[0].text == cat(rows_ + first);
        ++rows_;
        if (!options.trusts_quotes) strays.add(cells_);
        for (size_t i = 0; i < columns_.size(); ++i) {
            if (!columns_[i].type) columns_[i].guess.add(cells_.row()[i].text, line_number());
            if (columns_[i].type == CellType::id)
                columns_[i].add_id(cells_.row()[i].text, line_number());
        }
    }
    keeps_empty_rows_ = options.rows == rows_ + empty_rows;
    if (keeps_empty_rows_) rows_ += empty_rows;
    // No row was swallowed if there is one for each vector.
    if (const std::optional<uint64_t> line = strays.line(); line && options.rows != rows_) {
        throw file().wrong("line ", *line,
                           ": a cell in quotes contains lines that look like rows; ",
                           "use --no-quotes if they are rows, or --multiline if they are its text");
    }
    settle_unnamed(counts_from[0] || counts_from[1], header_line);
    for (Column& column : columns_) {
        if (column.has_text_id && !column.real_id.empty()) {
            warn("line ", column.real_id_line, ": ", support::quote(column.name), " has ",
                 column.real_id, ", which stays text; if such ids are integers that were saved as ",
                 "real numbers, correct the file");
        }
        if (column.type || column.name.empty()) continue;
        column.type = column.guess.type(delimiter);
        if (const std::string text = column.guess.warning(column.name, delimiter); !text.empty())
            warn(text);
    }
}

std::string CsvReader::description() const {
    const char delimiter = cells_.dialect().delimiter;
    std::string out = cat("CSV in ", name_of(cells_.encoding()), " with the delimiter ",
                          delimiter == '\t' ? "tab" : cat('\'', delimiter, '\''), "; columns:");
    for (const Column& each : columns_) {
        if (!each.name.empty())
            out += cat(out.back() == ':' ? " " : ", ", each.name, " (", name_of(*each.type), ')');
    }
    return out;
}

bool CsvReader::next(std::string_view& text) {
    do {
        if (!read_row()) return false;
    } while (is_row_empty() && !keeps_empty_rows_);
    object_.assign(1, '{');
    for (size_t i = 0; i < columns_.size(); ++i) {
        const Column& column = columns_[i];
        if (column.name.empty()) continue;
        object_ += cat(object_.size() == 1 ? "" : ",", support::quote(column.name), ":");
        if (i >= cells_.row().size() || cells_.row()[i].is_missing()) {
            object_ += "null";
            continue;
        }
        const std::string& cell = cells_.row()[i].text;
        const bool is_code = column.has_text_id && is_real_id(cell);
        object_ += converted(column.name, cell, is_code ? CellType::text : *column.type);
    }
    object_ += '}';
    text = object_;
    return true;
}

}  // namespace grape::cli::input
