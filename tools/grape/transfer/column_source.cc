// Points whose vectors are the rows of a vector file, and whose payloads, if any, are the lines of
// another file. The vectors are passed to the library as a blob and never converted to
// text.
#include <algorithm>
#include <numeric>
#include <optional>

#include "tools/grape/support/json.h"
#include "tools/grape/support/text.h"
#include "tools/grape/transfer/point_source.h"

namespace grape::cli::transfer {
namespace {

class ColumnSource final : public PointSource {
  public:
    ColumnSource(std::unique_ptr<input::VectorFile> vectors, const syntax::Arguments& arguments,
                 Rows rows)
        : vectors_(std::move(vectors)),
          id_field_(arguments.text("id-field")),
          using_(arguments.text("using")) {
        if (arguments.has("vector-field") || arguments.has("text-field")) {
            throw arguments.wrong(
                "--vector-field: only for JSON lines and tables, as is --text-field");
        }
        if (arguments.has("type") && !arguments.has("payloads"))
            throw arguments.wrong("--type: requires --payloads");
        if (!id_field_.empty() && !arguments.has("payloads")) {
            throw arguments.wrong(
                "--id-field: requires --payloads, the file that contains the field");
        }
        next_id_ = first_id(arguments, false);
        if (vectors_->rows() > 0 && next_id_.value_or(0) > UINT64_MAX - (vectors_->rows() - 1)) {
            throw arguments.wrong("--first-id: the last id would exceed 18446744073709551615");
        }
        skipped_ = row_ = std::min(rows.skip, vectors_->rows());
        end_ = row_ + std::min(rows.limit, vectors_->rows() - row_);
        if (next_id_) *next_id_ += row_;
        if (!arguments.has("payloads")) return;
        lines_ = open_payloads(arguments, vectors_->path(), vectors_->rows());
        std::string_view line;
        for (uint64_t row = 0; row < row_; ++row) read_line(line);
    }

    uint64_t total() const override { return end_ - skipped_; }
    bool is_at_end() override { return row_ == vectors_->rows(); }
    double part_read() const override {
        return total() == 0 ? 1
                            : static_cast<double>(row_ - skipped_) / static_cast<double>(total());
    }

    NewCollection new_collection(const syntax::Arguments& arguments) override {
        const uint32_t type = vectors_->type();
        requests::VectorParams params;
        params.dim = vectors_->dim();
        params.type = type == GRAPE_U8 ? "uint8" : type == GRAPE_F16 ? "float16" : "float32";
        // Otherwise, the collection must keep accepting fractions.
        if (type == GRAPE_I8 && arguments.text("distance") == "hamming") params.type = "int8";
        return collection_for({{using_, params}}, arguments, "");
    }

    bool next(uint64_t count_max, PointBatch& batch) override {
        if (row_ == end_) return false;
        batch_row_ = row_;
        uint64_t count = std::min(count_max, end_ - row_);
        std::string ids = "{\"blob\":1}";
        std::string payloads;
        batch = PointBatch();
        if (lines_) count = read_lines(count, ids, payloads, batch.starts);
        // The lines of a pipe could not be counted in advance.
        std::string_view extra;
        if (lines_ && row_ + count == vectors_->rows() && lines_->next(extra)) {
            throw lines_->wrong("more payloads than rows in " + vectors_->path());
        }
        batch.count = count;
        batch.blobs = {vectors_->read(row_, count)};
        if (next_id_) batch.blobs.push_back(number_rows(count));
        batch.body = "\"batch\":{\"ids\":" + ids + ",\"vectors\":";
        batch.body += using_.empty() ? "{\"blob\":0}"
                                     : support::cat("{", support::quote(using_), ":{\"blob\":0}}");
        if (lines_) {
            batch.body += ",\"payloads\":[";
            for (size_t& start : batch.starts) start += batch.body.size();
            batch.body += payloads + "]";
        }
        batch.body += "}";
        row_ += count;
        return true;
    }

    std::string place(size_t index, std::string_view field) const override {
        const uint64_t row = batch_row_ + index;
        if (field == "points" || !lines_) {
            return vectors_->path() + ": " + vectors_->row_name(row);
        }
        const std::string name = field == "batch.ids" ? ": " + id_field_ : "";
        return support::cat(lines_->file().path(), ": ", lines_->unit(), ' ', places_[index], name);
    }

    std::vector<std::string> warnings() const override {
        return lines_ ? lines_->warnings() : std::vector<std::string>();
    }
    std::string description() const override {
        return support::cat(
            vectors_->path(), ": vectors",
            lines_ ? support::cat("; ", lines_->file().path(), ": ", lines_->description()) : "");
    }

  private:
    void read_line(std::string_view& line) {
        if (lines_->next(line)) return;
        throw lines_->file().wrong("ends after line ", lines_->line_number(), "; each row of ",
                                   vectors_->path(), " needs a payload");
    }

    // Reads up to `count` lines and returns how many it read.
    uint64_t read_lines(uint64_t count, std::string& ids, std::string& payloads,
                        std::vector<size_t>& starts) {
        if (!id_field_.empty()) ids = "[";
        places_.clear();
        uint64_t read = 0;
        for (std::string_view line; read < count && payloads.size() < kBatchBytesMax; ++read) {
            read_line(line);
            places_.push_back(lines_->line_number());
            const base::JsonParts payload = lines_->object(line);
            findings_.note_kinds(support::Json(payload.value));
            if (read > 0) payloads += ',';
            starts.push_back(payloads.size());
            payloads += payload.value.text;
            if (id_field_.empty()) continue;
            if (read > 0) ids += ',';
            ids += id_of(payload);
        }
        if (!id_field_.empty()) ids += "]";
        return read;
    }

    // If the field occurs twice, the last one wins, as in payloads.
    std::string_view id_of(const base::JsonParts& payload) const {
        std::string_view id;
        for (const auto& [name, value] : payload.parts) {
            if (name == id_field_) id = value.text;
        }
        if (id.empty())
            throw lines_->wrong(
                missing_field(id_field_, "is required by --id-field", payload).message());
        return id;
    }

    grape_blob number_rows(uint64_t count) {
        ids_.resize(static_cast<size_t>(count));
        std::iota(ids_.begin(), ids_.end(), *next_id_);
        *next_id_ += count;
        return {ids_.data(), count, 0, GRAPE_U64, 1};
    }

    std::unique_ptr<input::VectorFile> vectors_;
    std::unique_ptr<input::ObjectReader> lines_;  // null without payloads
    std::string id_field_, using_;
    uint64_t row_ = 0, end_ = 0;
    uint64_t batch_row_ = 0;
    std::vector<uint64_t> ids_;
    std::vector<uint64_t> places_;  // line number of each payload in the batch
};

}  // namespace

std::unique_ptr<PointSource> make_column_source(std::unique_ptr<input::VectorFile> vectors,
                                                const syntax::Arguments& arguments, Rows rows) {
    return std::make_unique<ColumnSource>(std::move(vectors), arguments, rows);
}

}  // namespace grape::cli::transfer
