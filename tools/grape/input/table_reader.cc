// The first line of the converter describes the table. Each further one is a row in JSON, unless it
// begins with ! for an error, with ? for a warning, or with # for a batch of Arrow.
#include "tools/grape/input/table_reader.h"

#include <algorithm>
#include <utility>

#include "tools/grape/input/arrow_batch.h"
#include "tools/grape/input/json_reader.h"
#include "tools/grape/support/program.h"

namespace grape::cli::input {
namespace {

// Tells the converter which columns it need not convert, and whether it may send batches.
std::string choice_json(const ReadOptions& options) {
    std::vector<std::string> kept = options.kept;
    if (!kept.empty()) kept.insert(kept.end(), {options.id_field, options.text_field});
    return support::cat("[[", support::join(kept, ",", support::quote), "],[",
                        support::join(options.dropped, ",", support::quote), "],",
                        options.wants_arrow && options.types.empty() ? "true" : "false", "]");
}

class TableReader final : public ObjectReader {
  public:
    TableReader(const std::string& path, const ReadOptions& options)
        : lines_(path, LineReader::kLineBytesMax,
                 support::python_words(support::cat(path, ": this format"),
                                       {"table", path, options.vector_field, options.collection,
                                        choice_json(options)})),
          types_(options.types) {
        if (!fill()) throw file().wrong("cannot be read");
        head_ = std::exchange(line_, {});
    }

    bool next(std::string_view& text) override {
        has_ended_ = !fill();
        if (has_ended_) return false;
        if (!line_.starts_with("{\"grape_export\":")) ++row_;
        text = line_.empty() ? next_row_of_batch() : std::exchange(line_, {});
        types_.apply(text, *this);
        return true;
    }
    std::optional<ArrowRows> next_rows(uint64_t count_max, uint64_t bytes_max) override {
        if (count_max == 0 || !fill() || !line_.empty()) return std::nullopt;
        const uint64_t fitting = bytes_max / (batch_.bytes() / batch_.rows() + 1) + 1;
        taken_ = std::min({count_max, fitting, batch_.rows() - next_in_batch_});
        row_ += taken_;
        next_in_batch_ += taken_;
        return batch_.part(next_in_batch_ - taken_, taken_);
    }
    void put_back_rows() override {
        row_ -= taken_;
        next_in_batch_ -= std::exchange(taken_, 0);
    }

    uint64_t line_number() const override { return row_; }
    const char* unit() const override { return "row"; }
    uint64_t bytes_read() const override { return lines_.bytes_read(); }
    const InputFile& file() const override { return lines_.file(); }
    std::optional<uint64_t> count() const override { return head("rows").number(); }
    std::string description() const override { return head("description").text(); }
    Defaults defaults() const override {
        const auto text = [this](std::string_view name) {
            return head(name).is(base::JsonKind::string) ? head(name).text() : "";
        };
        Defaults out{text("vector_field"), text("id_field"), text("distance")};
        for (const support::Json& each : head("left_out").elements())
            out.left_out.push_back(each.text());
        return out;
    }
    std::vector<std::string> warnings() const override {
        std::vector<std::string> out =
            has_ended_ ? types_.warnings(*this) : std::vector<std::string>();
        out.insert(out.end(), warnings_.begin(), warnings_.end());
        return out;
    }

  private:
    support::Json head(std::string_view name) const { return support::Json::of(head_)[name]; }

    // Makes sure that `line_` or the batch has a row. Returns false at the end.
    bool fill() {
        std::string_view line;
        while (line_.empty() && next_in_batch_ == batch_.rows()) {
            if (!lines_.next(line)) return false;
            if (line.starts_with('!')) throw file().wrong(line.substr(1));
            if (line.starts_with('?')) {
                warnings_.push_back(support::cat(file().path(), ": ", line.substr(1)));
            } else if (line.starts_with('#')) {
                next_in_batch_ = taken_ = 0;
                batch_.read(line.substr(1), lines_);
            } else {
                line_ = line;
            }
        }
        return true;
    }
    std::string_view next_row_of_batch() {
        const ArrowRows row = batch_.part(next_in_batch_++, 1);
        grape_buffer json = {};
        grape_error error = GRAPE_ERROR_INIT;
        if (grape_arrow_to_json(&row.schema, &row.array, &json, &error) != GRAPE_OK) {
            // The library counts the rows of the batch.
            std::string_view message = error.message;
            if (message.starts_with("batch: ")) message.remove_prefix(message.find(' ') + 1);
            const size_t begin = message.find(", row "), end = message.find(':', begin);
            if (end == message.npos) throw wrong(message);
            throw wrong(message.substr(0, begin), message.substr(end));
        }
        converted_.assign(static_cast<const char*>(json.data), json.size - 1);
        grape_buffer_release(&json);
        return converted_;
    }

    LineReader lines_;
    TypeChoice types_;
    std::string head_, converted_;
    std::string_view line_;  // of `lines_`; not yet returned
    ArrowBatch batch_;
    uint64_t next_in_batch_ = 0, taken_ = 0;
    std::vector<std::string> warnings_;
    uint64_t row_ = 0;
    bool has_ended_ = false;
};

}  // namespace

std::unique_ptr<ObjectReader> open_table(const std::string& path, const ReadOptions& options) {
    return std::make_unique<TableReader>(path, options);
}

}  // namespace grape::cli::input
