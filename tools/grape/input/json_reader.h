// JsonReader reads the objects of JSON lines, of an array, or that just follow each other. NaN
// becomes null. Not thread-safe.
#pragma once

#include "tools/grape/input/line_reader.h"

namespace grape::cli::input {

class JsonReader : public ObjectReader {
  public:
    // `program` writes the text, unless it is empty.
    JsonReader(const std::string& path, CellTypes types,
               const std::vector<std::string>& program = {})
        : lines_(path, LineReader::kLineBytesMax, program), types_(std::move(types)) {}

    bool next(std::string_view& text) override;
    uint64_t line_number() const override { return lines_.line_number(); }
    uint64_t bytes_read() const override { return lines_.bytes_read(); }
    const InputFile& file() const override { return lines_.file(); }
    std::optional<uint64_t> count() const override;
    std::vector<std::string> warnings() const override;
    std::string description() const override;

  protected:
    bool next_text(std::string_view& text);
    void adjust(std::string_view& text);

  private:
    enum class Form : uint8_t { unknown, lines, values, array };

    bool next_value(std::string_view& text);
    void check_orientation(std::string_view text) const;
    void apply_types(std::string_view& text);

    LineReader lines_;
    const CellTypes types_;
    std::map<std::string, bool> is_seen_;  // of `types_`
    Form form_ = Form::unknown;
    bool is_in_array_ = false, has_ended_ = false;
    uint64_t objects_ = 0;
    std::string changed_;
};

// Lets the Python package convert Parquet and other binary tables (grapedb/_convert.py).
std::unique_ptr<ObjectReader> open_table(const std::string& path, const ReadOptions& options);

}  // namespace grape::cli::input
