// JsonReader reads the objects of JSON lines, of an array, or that just follow each other. It also
// takes the other shapes of json_shapes.h. NaN becomes null. Not thread-safe.
#pragma once

#include <deque>
#include <set>

#include "tools/grape/input/line_reader.h"

namespace grape::cli::input {

// Applies the option --type to objects.
class TypeChoice {
  public:
    explicit TypeChoice(CellTypes types) : types_(std::move(types)) {}

    // The new text is valid until the next call.
    void apply(std::string_view& text, const ObjectReader& reader);
    // Names the fields that no object has had.
    std::vector<std::string> warnings(const ObjectReader& reader) const;

  private:
    const CellTypes types_;
    std::set<std::string> seen_;
    std::string changed_;
};

class JsonReader final : public ObjectReader {
  public:
    JsonReader(const std::string& path, const ReadOptions& options);

    bool next(std::string_view& text) override;
    uint64_t line_number() const override { return number_; }
    const char* unit() const override { return shape_.empty() ? "line" : "row"; }
    uint64_t bytes_read() const override { return lines_.bytes_read(); }
    const InputFile& file() const override { return lines_.file(); }
    std::optional<uint64_t> count() const override;
    std::vector<std::string> warnings() const override;
    std::string description() const override;
    Defaults defaults() const override { return {vector_field_, "", ""}; }

  private:
    // `texts`: each line is a plain text.
    enum class Form : uint8_t { lines, values, array, texts };

    Form form_of_start();
    bool next_text(std::string_view& text);
    bool next_value(std::string_view& text);
    size_t size_of_value();

    const ReadOptions options_;
    LineReader lines_;
    TypeChoice types_;
    Form form_ = Form::lines;
    bool is_in_array_ = false, has_ended_ = false, has_bare_values_ = false, is_guess_ = false;
    std::deque<std::string> ahead_;  // objects that were read, but not yet returned
    std::string shape_;              // of a file that is one object with all rows
    std::optional<uint64_t> count_;  // of such a file
    std::string vector_field_;
    uint64_t number_ = 0;
    std::string changed_;
};

}  // namespace grape::cli::input
