// CsvCells splits a CSV file (RFC 4180, or another dialect) into rows of cells. Not thread-safe.
#pragma once

#include <span>
#include <vector>

#include "tools/grape/input/csv_dialect.h"
#include "tools/grape/input/encoding.h"

namespace grape::cli::input {

class CsvCells {
  public:
    struct Cell {
        std::string text;
        bool quoted = false;

        bool is_missing() const { return text.empty() && !quoted; }
    };

    CsvCells(const std::string& path, const CsvHints& hints);

    // Takes the title for the header of the only column. Call rewind() next.
    void drop_dialect() {
        dialect_ = {.line_end = dialect_.line_end, .has_quotes = dialect_.has_quotes};
    }
    // Goes to the first row after the title.
    void rewind();
    // Skips empty lines. Returns false at the end.
    bool read_row();
    std::span<const Cell> row() const { return std::span(cells_).first(cell_count_); }
    // The line on which the row begins.
    uint64_t line() const { return row_line_; }
    uint64_t bytes_read() const { return bytes_read_; }
    const InputFile& file() const { return file_; }
    const CsvDialect& dialect() const { return dialect_; }
    Encoding encoding() const { return decoder_.encoding(); }

  private:
    support::Failure wrong(const auto&... what) const {
        return file_.wrong("line ", row_line_, ": ", what...);
    }
    // Returns the next byte without skipping it, or -1 at the end.
    int peek();
    bool read_cells();
    void read_cell(Cell& cell);
    void read_quoted(Cell& cell);
    // Returns whether the line of a table of psql has values.
    bool check_aligned_line();

    InputFile file_;
    Decoder decoder_;
    CsvDialect dialect_;
    std::string buffer_;
    size_t at_ = 0;  // start of the unread part of buffer_
    uint64_t bytes_read_ = 0, rows_ = 0;
    uint64_t line_ = 1;  // of the next byte
    uint64_t row_line_ = 1;
    std::vector<Cell> cells_;
    size_t cell_count_ = 0;  // used elements of cells_, whose memory is kept for the next row
};

}  // namespace grape::cli::input
