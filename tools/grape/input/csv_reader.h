// Reads CSV with a header as JSON objects. Not thread-safe.
//
// The type of a column is the same in all rows, so the whole file is read before the first object.
// Empty cells are null, and "" is an empty text.
#pragma once

#include <vector>

#include "tools/grape/input/csv_cells.h"
#include "tools/grape/input/object_reader.h"

namespace grape::cli::input {

class CsvReader final : public ObjectReader {
  public:
    CsvReader(const std::string& path, const ReadOptions& options);

    bool next(std::string_view& text) override;
    uint64_t line_number() const override { return cells_.line(); }
    uint64_t bytes_read() const override { return cells_.bytes_read(); }
    const InputFile& file() const override { return cells_.file(); }
    std::optional<uint64_t> count() const override { return rows_; }
    std::vector<std::string> warnings() const override { return warnings_; }
    std::string description() const override;

  private:
    struct Column {
        std::string name;
        std::optional<CellType> type = std::nullopt;  // missing: not known yet
        ColumnGuess guess = {};
        // In a column of ids: whether one is no number, and the first one such as 17.0.
        bool has_text_id = false;
        std::string real_id = {};
        uint64_t real_id_line = 0;

        void add_id(const std::string& cell, uint64_t line);
    };

    void read_header(const ReadOptions& options);
    void find_types(const ReadOptions& options);
    void settle_unnamed(bool numbers_rows, uint64_t header_line);
    void warn(const auto&... what) {
        warnings_.push_back(support::cat(file().path(), ": ", what...));
    }
    // Reads a row with as many cells as the header. Returns false at the end.
    bool read_row();
    bool is_row_empty() const;

    CsvCells cells_;
    std::vector<Column> columns_;  // those without a name are left out
    uint64_t rows_ = 0;
    bool keeps_empty_rows_ = false;
    std::vector<std::string> warnings_;
    std::string object_;
};

}  // namespace grape::cli::input
