#include "tools/grape/input/csv_reader.h"

#include <algorithm>

#include "core/base/utf8.h"
#include "tools/grape/input/text_file.h"
#include "tools/grape/support/json.h"
#include "tools/grape/support/text.h"

namespace grape::cli::input {
namespace {

using support::cat;

constexpr size_t kRowBytesMax = 128u << 20;
constexpr size_t kCellsMax = 100000;

// Returns whether a number keeps its value in a payload. Integers of more than 64 bits become
// reals.
bool is_exact(std::string_view text, const base::JsonValue& number) {
    return number.is_integer() || text.find_first_of(".eE") != std::string_view::npos;
}

}  // namespace

CsvReader::CsvReader(const std::string& path, const CsvOptions& options)
    : file_(open_unpacked(path)), delimiter_(options.delimiter.value_or(',')) {
    read_header(options);
    find_types();
    file_.rewind();
    buffer_.clear();
    at_ = 0;
    bytes_read_ = 0;
    line_ = 1;
    read_cells();  // the header
}

int CsvReader::peek() {
    if (at_ == buffer_.size()) {
        buffer_.resize(kReadBytes);
        buffer_.resize(file_.read_some(buffer_.data(), kReadBytes));
        at_ = bytes_read_ == 0 && buffer_.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0;
        bytes_read_ += buffer_.size();
        if (at_ == buffer_.size()) return -1;
    }
    return static_cast<unsigned char>(buffer_[at_]);
}

void CsvReader::read_header(const CsvOptions& options) {
    if (!read_cells()) throw file_.wrong("is empty; expected a header with the column names");
    for (size_t i = 0; i < cell_count_; ++i) {
        check_text(cells_[i]);
        const std::string& name = cells_[i].text;
        if (name.empty()) throw wrong("column ", i + 1, " has no name");
        Column column = {support::quote(name), Type::empty};
        if (name == options.json_column) column.type = Type::json;
        const bool twice = std::any_of(columns_.begin(), columns_.end(), [&](const Column& other) {
            return other.name == column.name;
        });
        if (twice) throw wrong("two columns have the name '", name, "'");
        columns_.push_back(std::move(column));
    }
    if (columns_.size() > 1 || options.delimiter) return;
    for (const char other : {';', '\t', '|'}) {
        if (cells_[0].text.find(other) == std::string::npos) continue;
        throw wrong(
            "the header has no comma; name the character between the columns, such as "
            "--delimiter '",
            other == '\t' ? "tab" : std::string(1, other), "'");
    }
}

void CsvReader::check_text(const Cell& cell) const {
    if (!base::is_utf8(cell.text))
        throw wrong("not UTF-8; convert the file, for example with iconv");
}

CsvReader::Type CsvReader::type_of(const Cell& cell) {
    if (cell.text.empty()) return Type::empty;
    const std::string lower = support::lowered(cell.text);
    if (lower == "true" || lower == "false") return Type::boolean;
    const base::Result<base::JsonValue> value = base::parse_json(cell.text);
    const bool number = value.ok() && value->is_number() && is_exact(cell.text, value.value());
    return number ? Type::number : Type::text;
}

void CsvReader::find_types() {
    while (read_row()) {
        ++rows_;
        for (size_t i = 0; i < columns_.size(); ++i) {
            check_text(cells_[i]);
            if (columns_[i].type != Type::json) add_type(columns_[i], type_of(cells_[i]));
        }
    }
}

void CsvReader::add_type(Column& column, Type found) const {
    if (found == Type::empty) return;
    column.type = column.type == Type::empty || column.type == found ? found : Type::text;
    if (found == Type::number) {
        ++column.numbers;
    } else if (column.others++ == 0) {
        column.other_line = row_line_;
    }
}

// A single cell such as "n/a" makes a column of numbers text, which no range matches.
std::vector<std::string> CsvReader::warnings() const {
    std::vector<std::string> found;
    for (const Column& column : columns_) {
        if (column.others == 0 || column.numbers <= column.others) continue;
        found.push_back(cat(file_.path(), ": line ", column.other_line, ": ", column.name,
                            " is not a number here, so the whole column is imported as text; to "
                            "import numbers, correct such cells or leave them empty"));
    }
    return found;
}

bool CsvReader::read_row() {
    do {
        if (!read_cells()) return false;
    } while (cell_count_ == 1 && cells_[0].text.empty() && !cells_[0].quoted);
    if (cell_count_ == columns_.size()) return true;
    throw wrong("has ", cell_count_, " cells, but the header has ", columns_.size());
}

bool CsvReader::read_cells() {
    if (peek() < 0) return false;
    row_line_ = line_;
    cell_count_ = 0;
    while (true) {
        if (cell_count_ == kCellsMax) throw wrong("has more than 100000 cells");
        if (cell_count_ == cells_.size()) cells_.emplace_back();
        Cell& cell = cells_[cell_count_++];
        cell.text.clear();
        cell.quoted = peek() == '"';
        if (cell.quoted) {
            read_quoted(cell);
        } else {
            read_cell(cell);
        }
        const int end = peek();
        if (end < 0) return true;
        ++at_;
        if (end == '\n') {
            ++line_;
            return true;
        }
    }
}

// Reads up to the next delimiter or line end.
void CsvReader::read_cell(Cell& cell) {
    for (int c = peek(); c >= 0 && c != '\n' && c != static_cast<unsigned char>(delimiter_);
         c = peek()) {
        cell.text.push_back(static_cast<char>(c));
        ++at_;
        if (cell.text.size() > kRowBytesMax) throw wrong("a cell is longer than 128 MiB");
    }
    if (peek() != static_cast<unsigned char>(delimiter_) && cell.text.ends_with('\r')) {
        cell.text.pop_back();
    }
}

void CsvReader::read_quoted(Cell& cell) {
    ++at_;
    while (true) {
        const int c = peek();
        if (c < 0) throw wrong("a closing quote is missing");
        ++at_;
        if (c == '"' && peek() != '"') break;
        if (c == '"') ++at_;  // a doubled quote stands for the quote itself
        if (c == '\n') ++line_;
        cell.text.push_back(static_cast<char>(c));
        if (cell.text.size() > kRowBytesMax) throw wrong("a cell is longer than 128 MiB");
    }
    Cell rest;
    read_cell(rest);
    if (!rest.text.empty()) throw wrong("unexpected text after a closing quote: ", rest.text);
}

void CsvReader::append_value(const Column& column, const Cell& cell) {
    if (cell.text.empty() && !(cell.quoted && column.type == Type::text)) {
        object_ += "null";
    } else if (column.type == Type::text) {
        object_ += support::quote(cell.text);
    } else if (column.type == Type::json && !base::split_json(cell.text).ok()) {
        throw wrong(column.name, ": expected JSON, such as [0.1, 0.2]");
    } else {
        object_ += column.type == Type::boolean ? support::lowered(cell.text) : cell.text;
    }
}

bool CsvReader::next(std::string_view& text) {
    if (!read_row()) return false;
    object_.assign(1, '{');
    for (size_t i = 0; i < columns_.size(); ++i) {
        object_ += cat(i == 0 ? "" : ",", columns_[i].name, ":");
        append_value(columns_[i], cells_[i]);
    }
    object_ += '}';
    text = object_;
    return true;
}

}  // namespace grape::cli::input
