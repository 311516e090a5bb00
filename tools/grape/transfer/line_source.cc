// Points from JSON lines or CSV. Each object is either a point in the format of upsert_points or,
// with --vector-field, any object with a vector in one of its fields. The first line of a file
// written by `grape export` describes the collection.
#include <algorithm>

#include "tools/grape/support/json.h"
#include "tools/grape/support/output.h"
#include "tools/grape/support/text.h"
#include "tools/grape/transfer/export_header.h"
#include "tools/grape/transfer/point_source.h"

namespace grape::cli::transfer {
namespace {

bool blank(std::string_view line) {
    return line.find_first_not_of(" \t\r") == std::string_view::npos;
}

class LineSource final : public PointSource {
  public:
    LineSource(std::unique_ptr<input::ObjectReader> lines, const syntax::Arguments& arguments)
        : lines_(std::move(lines)),
          id_field_(arguments.text("id-field")),
          vector_field_(arguments.text("vector-field")),
          using_(arguments.text("using")),
          left_(arguments.number("limit").value_or(UINT64_MAX)) {
        if (arguments.has("payloads")) {
            throw arguments.wrong(
                "--payloads: only for vector files; JSON lines contain their own payloads");
        }
        read_header();
        next_id_ = first_id(arguments, vector_field_.empty());
        if (id_field_.empty()) id_field_ = "id";
        const uint64_t skip = arguments.number("skip").value_or(0);
        std::string_view line;
        for (; points_ < skip && next_line(line); ++points_) count_point();
    }

    uint64_t total() const override { return 0; }
    double part_read() const override {
        if (!lines_->file().is_regular() || lines_->file().size_bytes() == 0) return -1;
        return static_cast<double>(lines_->bytes_read()) /
               static_cast<double>(lines_->file().size_bytes());
    }

    NewCollection new_collection(const syntax::Arguments& arguments) override {
        if (header_) {
            if (arguments.has("distance")) {
                throw arguments.wrong(
                    "--distance: the file contains the settings of the collection");
            }
            return header_->collection;
        }
        std::string_view line;
        if (!next_line(line))
            throw lines_->file().wrong("has no points; --create needs at least one");
        first_line_ = line;
        const base::JsonParts point = lines_->object(*first_line_);
        const std::string field = vector_field_.empty() ? "vector" : vector_field_;
        const support::Json vector = support::Json(point.value)[field];
        requests::NamedVectors found;
        if (vector.is(base::JsonKind::array)) {
            found.push_back({using_, params_of(vector)});
        } else {
            for (const auto& [name, each] : vector.members()) {
                found.push_back({name, params_of(each)});
            }
        }
        if (found.empty()) {
            throw lines_->wrong(field +
                                ": required for --create; name another field with --vector-field, "
                                "or import a file of vectors with --payloads");
        }
        for (auto& [name, params] : found) {
            params.distance = arguments.text_or("distance", params.distance);
        }
        return {support::cat("\"vectors\":", requests::vectors_json(found)), false, {}};
    }

    std::vector<std::string> warnings() const override { return lines_->warnings(); }

    void check_end() const override {
        if (!header_ || !header_->points || left_ == 0 || points_ == *header_->points) return;
        throw lines_->file().wrong("has ", support::points_text(points_),
                                   ", but its first line says ", support::grouped(*header_->points),
                                   "; the file may be cut off");
    }

    bool next(uint64_t count_max, PointBatch& batch) override {
        batch = PointBatch();
        places_.clear();
        batch.body = "\"points\":[";
        std::string_view line;
        while (batch.count < count_max && left_ > 0 && batch.body.size() < kBatchBytesMax &&
               next_line(line)) {
            if (batch.count > 0) batch.body += ',';
            places_.push_back(lines_->line_number());
            batch.starts.push_back(batch.body.size());
            append_point(lines_->object(line), batch.body);
            ++batch.count;
            count_point();
            ++points_;
            --left_;
        }
        batch.body += "]";
        return batch.count > 0;
    }

    std::string place(size_t index, std::string_view) const override {
        const uint64_t line = index < places_.size() ? places_[index] : 0;
        return lines_->file().path() + ": line " + std::to_string(line);
    }

  private:
    // Reads the first line, which may describe the collection.
    void read_header() {
        std::string_view line;
        if (!next_line(line)) return;
        header_ = read_export_header(*lines_, line);
        if (!header_) first_line_ = line;
    }

    static requests::VectorParams params_of(const support::Json& vector) {
        requests::VectorParams params;
        params.dim = vector.elements().size();
        return params;
    }

    // Skips empty lines.
    bool next_line(std::string_view& line) {
        if (first_line_) {
            line_ = std::move(*first_line_);
            first_line_.reset();
            line = line_;
            return true;
        }
        while (lines_->next(line)) {
            if (!blank(line)) return true;
        }
        return false;
    }

    void count_point() {
        if (!has_ids_left_) throw lines_->wrong("id: would exceed 18446744073709551615");
        if (next_id_) has_ids_left_ = ++*next_id_ != 0;
    }

    void append_point(const base::JsonParts& object, std::string& out) {
        if (vector_field_.empty()) {
            append_spelled(object, out);
        } else {
            append_made(object, out);
        }
    }

    // Appends a point in the format of upsert_points. Omits `version`, which replies contain but
    // requests do not allow.
    void append_spelled(const base::JsonParts& object, std::string& out) {
        const auto has = [&](std::string_view name) {
            return std::any_of(object.parts.begin(), object.parts.end(),
                               [&](const auto& part) { return part.name == name; });
        };
        // Such a line comes from `grape scroll`, and would erase the vectors of an existing point.
        if (!header_ && has("version") && !has("vector")) {
            throw lines_->wrong(
                "vector: is missing; print the points with --vectors, or use grape export");
        }
        out += '{';
        bool has_id = next_id_.has_value();
        if (next_id_) out += "\"id\":" + std::to_string(*next_id_) + ",";
        for (const auto& [name, value] : object.parts) {
            if (name == "version") continue;
            const bool is_id = name == id_field_;
            if (is_id && next_id_) {
                throw lines_->wrong("id: not allowed when the import numbers the points");
            }
            has_id = has_id || is_id;
            append_member(is_id ? "id" : name, value, out);
        }
        if (!has_id) throw lines_->wrong(id_field_ + ": is required");
        end_object(out);
    }

    // Appends a point made from any object: one field is the vector, one may be the id, and the
    // others become the payload.
    void append_made(const base::JsonParts& object, std::string& out) {
        std::string payload = "{";
        bool has_id = next_id_.has_value();
        bool has_vector = false;
        out += '{';
        if (next_id_) out += "\"id\":" + std::to_string(*next_id_) + ",";
        for (const auto& [name, value] : object.parts) {
            if (name == vector_field_) {
                has_vector = true;
                append_member("vector", value, out);
            } else if (!next_id_ && name == id_field_) {
                has_id = true;
                append_member("id", value, out);
            } else {
                payload += support::cat(support::quote(name), ":", value.text, ",");
            }
        }
        if (!has_id) throw lines_->wrong(id_field_ + ": is required by --id-field");
        if (!has_vector) {
            throw lines_->wrong(vector_field_ + ": is required by --vector-field");
        }
        end_object(payload);
        out += "\"payload\":" + payload + "}";
    }

    void append_member(std::string_view name, const base::JsonText& value, std::string& out) const {
        out += support::cat(support::quote(name), ":");
        if (name == "vector" && !using_.empty() && value.kind != base::JsonKind::object) {
            out += support::cat("{", support::quote(using_), ":");
            out += value.text;
            out += "},";
            return;
        }
        out += value.text;
        out += ',';
    }
    static void end_object(std::string& out) {
        if (out.back() == ',') out.pop_back();
        out += '}';
    }

    std::unique_ptr<input::ObjectReader> lines_;
    std::string id_field_, vector_field_, using_;
    bool has_ids_left_ = true;
    uint64_t left_ = 0;
    uint64_t points_ = 0;  // read or skipped so far
    std::optional<ExportHeader> header_;
    std::optional<std::string> first_line_;  // read, but not yet imported
    std::string line_;
    std::vector<uint64_t> places_;  // line number of each point in the batch
};

}  // namespace

std::unique_ptr<PointSource> make_line_source(std::unique_ptr<input::ObjectReader> lines,
                                              const syntax::Arguments& arguments) {
    return std::make_unique<LineSource>(std::move(lines), arguments);
}

}  // namespace grape::cli::transfer
