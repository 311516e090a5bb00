// Reads CSV (RFC 4180) with a header as JSON objects. Not thread-safe.
//
// The type of a column is the same in all rows, so the whole file is read twice. If all cells of a
// column are numbers or all are booleans, the values have this type, otherwise they are text. Empty
// cells are null, and "" is an empty text.
#pragma once

#include <vector>

#include "tools/grape/input/object_reader.h"

namespace grape::cli::input {

class CsvReader final : public ObjectReader {
  public:
    CsvReader(const std::string& path, const CsvOptions& options);

    bool next(std::string_view& text) override;
    uint64_t line_number() const override { return row_line_; }
    uint64_t bytes_read() const override { return bytes_read_ - (buffer_.size() - at_); }
    const InputFile& file() const override { return file_; }
    std::optional<uint64_t> count() const override { return rows_; }
    std::vector<std::string> warnings() const override;

  private:
    enum class Type { empty, number, boolean, text, json };
    struct Cell {
        std::string text;
        bool quoted = false;
    };
    struct Column {
        std::string name;  // in quotes, as a JSON string
        Type type = Type::empty;
        uint64_t numbers = 0;     // cells that are numbers
        uint64_t others = 0;      // cells that are neither numbers nor empty
        uint64_t other_line = 0;  // line of the first of those
    };

    // Returns the next byte without skipping it, or -1 at the end.
    int peek();
    void read_header(const CsvOptions& options);
    void find_types();
    void check_text(const Cell& cell) const;
    static Type type_of(const Cell& cell);
    // Updates the column for a cell of the type `found` in the last row.
    void add_type(Column& column, Type found) const;
    // Reads a row with as many cells as the header. Skips empty lines. Returns false at the end.
    bool read_row();
    bool read_cells();
    void read_cell(Cell& cell);
    void read_quoted(Cell& cell);
    void append_value(const Column& column, const Cell& cell);

    InputFile file_;
    const char delimiter_;
    std::vector<Column> columns_;
    uint64_t rows_ = 0;

    std::string buffer_;
    size_t at_ = 0;  // start of the unread part of buffer_
    uint64_t bytes_read_ = 0;
    uint64_t line_ = 1;      // line of the next byte
    uint64_t row_line_ = 1;  // line on which the last row begins
    std::vector<Cell> cells_;
    size_t cell_count_ = 0;  // used elements of cells_, whose memory is kept for the next row
    std::string object_;
};

}  // namespace grape::cli::input
