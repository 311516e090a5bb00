// Points from JSON or a table. The first line of a file written by `grape export` describes the
// collection.
#include <algorithm>
#include <deque>
#include <utility>

#include "tools/grape/support/output.h"
#include "tools/grape/support/text.h"
#include "tools/grape/transfer/export_header.h"
#include "tools/grape/transfer/point_maker.h"

namespace grape::cli::transfer {
namespace {

using support::cat;

class LineSource final : public PointSource {
  public:
    LineSource(std::unique_ptr<input::ObjectReader> lines, const syntax::Arguments& arguments,
               Rows rows)
        : lines_(std::move(lines)),
          maker_(*lines_, arguments),
          left_(rows.limit),
          has_batch_size_(arguments.has("batch")) {
        if (arguments.has("payloads"))
            payloads_ = open_payloads(arguments, lines_->file().path(), lines_->count());
        if (peek(0)) header_ = read_export_header(*lines_, peeked_.front().text);
        if (header_) peeked_.pop_front();
        next_id_ =
            first_id(arguments, maker_.takes_points() || !lines_->defaults().id_field.empty());
        leaves_ids_ = next_id_ && !arguments.has_one_of({"first-id", "append", "replace"}) &&
                      peek(0) && support::Json::or_null(peeked_.front().text).find("id");
        for (std::string_view line; skipped_ < rows.skip;) {
            const auto many = peeked_.empty() ? lines_->next_rows(rows.skip - skipped_, UINT32_MAX)
                                              : std::nullopt;
            if (!many && !next_line(line)) break;
            for (int64_t i = 0; i < (many ? many->array.length : 1); ++i, ++skipped_) count_point();
        }
    }

    uint64_t total() const override {
        const bool is_known =
            lines_->unit() != std::string_view("line") && lines_->count() >= skipped_;
        return is_known ? std::min(*lines_->count() - skipped_, left_ + points_) : 0;
    }
    double part_read() const override {
        if (total() != 0) return static_cast<double>(points_) / static_cast<double>(total());
        if (!lines_->file().is_regular() || lines_->file().size_bytes() == 0) return -1;
        return static_cast<double>(lines_->bytes_read()) /
               static_cast<double>(lines_->file().size_bytes());
    }
    bool is_at_end() override { return !peek(0); }

    NewCollection new_collection(const syntax::Arguments& arguments) override {
        if (header_) {
            if (arguments.has("distance")) {
                throw arguments.wrong(
                    "--distance: the file contains the settings of the collection");
            }
            return header_->collection;
        }
        if (!peek(0)) throw lines_->file().wrong("has no points; --create needs at least one");
        requests::NamedVectors found;
        for (size_t i = 0; found.empty() && i < kPeekedMax && peek(i); ++i)
            placed(peeked_[i].number,
                   [&] { found = maker_.vectors_of(lines_->object(peeked_[i].text)); });
        if (found.empty()) {
            throw lines_->file().wrong(
                lines_->unit(), ' ', peeked_[0].number, ": ",
                maker_.takes_points() ? "vector" : "a vector",
                ": required for --create; name another field with --vector-field, "
                "or import a file of vectors with --payloads");
        }
        return collection_for(std::move(found), arguments, lines_->defaults().distance);
    }

    std::vector<std::string> warnings() const override {
        std::vector<std::string> out = lines_->warnings();
        if (payloads_) std::ranges::copy(payloads_->warnings(), std::back_inserter(out));
        std::ranges::copy(findings_.warnings(), std::back_inserter(out));
        if (leaves_ids_)
            out.emplace_back(
                "the points are numbered from 0, and \"id\" is only a payload field; "
                "--id-field id takes the ids from it");
        return out;
    }
    std::string description() const override {
        return cat(
            lines_->file().path(), ": ", lines_->description(),
            payloads_ ? cat("; ", payloads_->file().path(), ": ", payloads_->description()) : "");
    }
    std::string distance() const override { return lines_->defaults().distance; }

    void check_end() const override {
        const uint64_t all = skipped_ + points_;
        if (!header_ || !header_->points || left_ == 0 || all == *header_->points) return;
        throw lines_->file().wrong("has ", support::points_text(all), ", but its first line says ",
                                   support::grouped(*header_->points), "; the file may be cut off");
    }

    bool next(uint64_t count_max, PointBatch& batch) override {
        batch = PointBatch();
        places_.clear();
        maker_.clear();
        if (next_arrow(has_batch_size_ ? count_max : UINT64_MAX, batch)) return true;
        batch.body = "\"points\":[";
        std::string_view line;
        while (batch.count < count_max && left_ > 0 &&
               batch.body.size() + maker_.blob_bytes() < kBatchBytesMax && next_line(line)) {
            if (batch.count > 0) batch.body += ',';
            places_.push_back(line_.number);
            batch.starts.push_back(batch.body.size());
            placed(line_.number, [&] {
                maker_.append(lines_->object(line), next_id_, header_.has_value(), batch,
                              findings_);
            });
            ++batch.count;
            count_point();
            ++points_;
            --left_;
        }
        batch.body += "]";
        maker_.finish(batch);
        return batch.count > 0;
    }

    void repeat_without_arrow() override {
        lines_->put_back_rows();
        uses_arrow_ = false;
        if (next_id_) *next_id_ -= arrow_count_;
        points_ -= arrow_count_;
        left_ += std::exchange(arrow_count_, 0);
    }

    std::string place(size_t index, std::string_view) const override {
        return place_of(index < places_.size() ? places_[index] : 0);
    }

  private:
    struct Line {
        std::string text;
        uint64_t number = 0;
    };
    // The first points may have no vector.
    static constexpr size_t kPeekedMax = 1000;

    // The first rows are always read as objects, for the findings.
    bool next_arrow(uint64_t count_max, PointBatch& batch) {
        if (!uses_arrow_ || !peeked_.empty() || findings_.sampled < Findings::sample_size)
            return false;
        const uint64_t ids_left = next_id_ ? UINT64_MAX - *next_id_ : UINT64_MAX;
        const auto rows = lines_->next_rows(
            std::min({count_max, left_, has_ids_left_ ? ids_left : 0}), kBatchBytesMax);
        if (!rows) return false;
        maker_.take(*rows, next_id_, batch);
        arrow_count_ = batch.count;
        if (next_id_) *next_id_ += batch.count;
        points_ += batch.count;
        left_ -= batch.count;
        return true;
    }

    std::string place_of(uint64_t line) const {
        return cat(lines_->file().path(), ": ", lines_->unit(), ' ', line);
    }
    // The reader may be at a later line.
    void placed(uint64_t line, const auto& work) const {
        try {
            work();
        } catch (const support::Failure& failure) {
            std::string_view message = failure.message();
            const std::string other = place_of(lines_->line_number()) + ": ";
            if (message.starts_with(other)) message.remove_prefix(other.size());
            throw failure.reworded(cat(place_of(line), ": ", message));
        }
    }

    // Returns whether there is a line at this position of `peeked_`.
    bool peek(size_t position) {
        std::string_view text, payload;
        if (position < peeked_.size()) return true;
        const bool has_line = lines_->next(text);
        if (payloads_ && payloads_->next(payload) != has_line)
            throw payloads_->wrong("needs one payload for each row of ", lines_->file().path());
        if (!has_line) return false;
        Line& line = peeked_.emplace_back(Line{std::string(text), lines_->line_number()});
        if (payloads_ && !payloads_->object(payload).parts.empty()) {
            line.text.back() = ',';
            line.text += support::trimmed(payload).substr(1);
        }
        return true;
    }
    bool next_line(std::string_view& line) {
        if (!peek(0)) return false;
        line_ = std::move(peeked_.front());
        peeked_.pop_front();
        line = line_.text;
        return true;
    }

    void count_point() {
        if (!has_ids_left_) throw lines_->wrong("id: would exceed 18446744073709551615");
        if (next_id_) has_ids_left_ = ++*next_id_ != 0;
    }

    std::unique_ptr<input::ObjectReader> lines_, payloads_;
    PointMaker maker_;
    bool has_ids_left_ = true, leaves_ids_ = false;
    uint64_t left_ = 0;
    const bool has_batch_size_;
    bool uses_arrow_ = true;
    uint64_t arrow_count_ = 0;  // of the last such batch
    uint64_t points_ = 0;       // read so far
    std::optional<ExportHeader> header_;
    std::deque<Line> peeked_;  // read, but not yet imported
    Line line_;
    std::vector<uint64_t> places_;  // line number of each point in the batch
};

}  // namespace

std::unique_ptr<PointSource> make_line_source(std::unique_ptr<input::ObjectReader> lines,
                                              const syntax::Arguments& arguments, Rows rows) {
    return std::make_unique<LineSource>(std::move(lines), arguments, rows);
}

}  // namespace grape::cli::transfer
