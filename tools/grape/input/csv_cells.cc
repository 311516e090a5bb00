#include "tools/grape/input/csv_cells.h"

#include "core/base/utf8.h"
#include "tools/grape/input/text_file.h"

namespace grape::cli::input {
namespace {

constexpr size_t kCellBytesMax = 128u << 20;
constexpr size_t kCellsMax = 100000;
constexpr const char* kNoQuotes = "; if quotes are ordinary characters here, use --no-quotes";

}  // namespace

CsvCells::CsvCells(const std::string& path, const CsvHints& hints)
    : file_(open_unpacked(path)), decoder_(encoding_of_file(file_)) {
    peek();
    const std::string_view start = std::string_view(buffer_).substr(at_);
    if (start.starts_with("PK\3\4") || start.starts_with("PAR1")) {
        const bool is_zip = start[1] == 'K';
        throw file_.wrong("is not CSV but ", is_zip ? "a workbook or a ZIP file" : "Parquet",
                          "; end its name with ", is_zip ? ".xlsx" : ".parquet");
    }
    if (start.starts_with('\0')) throw file_.wrong("is UTF-32 or no text; convert it to UTF-8");
    dialect_ = find_dialect(start, hints);
    rewind();
}

void CsvCells::rewind() {
    file_.rewind();
    decoder_ = Decoder(decoder_.encoding());
    buffer_.clear();
    at_ = 0;
    bytes_read_ = rows_ = 0;
    line_ = 1;
    for (size_t i = 0; i < dialect_.title_bytes; ++i, ++at_)
        line_ += peek() == dialect_.line_end ? 1 : 0;
}

int CsvCells::peek() {
    while (at_ == buffer_.size()) {
        buffer_.resize(kReadBytes);
        const size_t got = file_.read_some(buffer_.data(), kReadBytes);
        buffer_.resize(got);
        decoder_.convert(buffer_, 0);
        at_ = bytes_read_ == 0 && buffer_.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0;
        bytes_read_ += got;
        if (got == 0 && buffer_.empty()) return -1;
    }
    return static_cast<unsigned char>(buffer_[at_]);
}

// A value with a line break takes several lines, which look like rows.
bool CsvCells::check_aligned_line() {
    for (size_t i = 0; i < cell_count_; ++i)
        cells_[i].text = std::string(support::trimmed(cells_[i].text));
    const std::string& first = cells_[0].text;
    if (row_line_ == 2) return false;
    if (cell_count_ > 1 || !first.starts_with('(') ||
        !(first.ends_with(" rows)") || first.ends_with(" row)")))
        return true;
    if (first.starts_with(support::cat('(', rows_ - 1, ' '))) return false;
    throw wrong("psql has printed ", first, " in ", rows_ - 1, " lines; run it with --csv");
}

bool CsvCells::read_row() {
    do {
        if (!read_cells()) return false;
    } while ((cell_count_ == 1 && !cells_[0].quoted && support::trimmed(cells_[0].text).empty()) ||
             (dialect_.is_aligned && !check_aligned_line()));
    ++rows_;
    for (size_t i = 0; i < cell_count_; ++i) {
        Cell& cell = cells_[i];
        if (!base::is_utf8(cell.text))
            throw wrong("not ", name_of(encoding()),
                        "; convert the file to UTF-8, for example with iconv");
        // This is how databases write a missing value.
        if (!cell.quoted && cell.text == "\\N") cell.text.clear();
    }
    return true;
}

bool CsvCells::read_cells() {
    if (peek() < 0) return false;
    row_line_ = line_;
    cell_count_ = 0;
    while (true) {
        if (cell_count_ == kCellsMax) throw wrong("has more than 100000 cells");
        if (cell_count_ == cells_.size()) cells_.emplace_back();
        if (dialect_.has_space && cell_count_ != 0 && peek() == ' ') ++at_;
        Cell& cell = cells_[cell_count_++];
        cell.text.clear();
        cell.quoted = peek() == '"' && dialect_.has_quotes;
        if (cell.quoted) {
            read_quoted(cell);
        } else {
            read_cell(cell);
        }
        const int end = peek();
        if (end < 0) return true;
        ++at_;
        if (end == dialect_.line_end) {
            ++line_;
            return true;
        }
    }
}

// Reads up to the next delimiter or line end.
void CsvCells::read_cell(Cell& cell) {
    const int delimiter = static_cast<unsigned char>(dialect_.delimiter);
    for (int c = peek(); c >= 0 && c != dialect_.line_end && c != delimiter; c = peek()) {
        cell.text.push_back(static_cast<char>(c));
        ++at_;
        if (cell.text.size() > kCellBytesMax) throw wrong("a cell is longer than 128 MiB");
    }
    while (peek() != delimiter && cell.text.ends_with('\r')) cell.text.pop_back();
}

void CsvCells::read_quoted(Cell& cell) {
    ++at_;
    while (true) {
        const int c = peek();
        if (c < 0) throw wrong("a closing quote is missing", kNoQuotes);
        ++at_;
        if (c == '"' && peek() != '"') break;
        if (c == '"') ++at_;  // a doubled quote stands for the quote itself
        if (c == dialect_.line_end) ++line_;
        cell.text.push_back(static_cast<char>(c));
        if (cell.text.size() > kCellBytesMax) throw wrong("a cell is longer than 128 MiB");
    }
    Cell rest;
    read_cell(rest);
    if (!support::trimmed(rest.text).empty())
        throw wrong("unexpected text after a closing quote: ", rest.text, kNoQuotes);
}

}  // namespace grape::cli::input
