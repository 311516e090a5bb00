// grape_upsert_arrow() and grape_arrow_to_json(). A batch becomes a JSON request whose vectors are
// blobs, so it is checked and passed to other processes like any other request.
#include <algorithm>
#include <cfloat>
#include <cmath>
#include <deque>

#include "capi/arrow/column.h"
#include "capi/buffer.h"
#include "capi/guard.h"
#include "capi/requests.h"
#include "core/base/limits.h"

namespace grape::capi::arrow {

using base::JsonKind;
using base::JsonValue;
using base::JsonWriter;
using base::Result;
using base::Status;

namespace {

Status write_object(const std::vector<const Column*>& columns, int64_t row, JsonWriter& out) {
    out.begin_object();
    for (const Column* each : columns) GRAPE_TRY(each->write(row, out.key(each->name())));
    out.end_object();
    return {};
}

class UpsertRequest {
  public:
    Status make(const char* options_json, const ArrowSchema* schema, const ArrowArray* batch);
    // Encodes the payloads from their texts, because a tree of all of them would take much longer.
    bool decode_in_parts(Decoded& out) const;

    std::string json;
    std::vector<grape_blob> blobs;

  private:
    struct VectorColumn {
        std::string name;
        const Column& column;
        int64_t dim = 0;    // 0: it is no blob
        int64_t first = 0;  // of its numbers
        uint64_t blob = 0;
    };

    Result<const Column*> take_column(const JsonValue& name, std::string_view option);
    Status choose_columns(const JsonValue& options);
    void add_vectors(const std::string& name, const Column& column);
    Status write_columns();
    Status write_points();
    // Returns the size of the lists if they can be the rows of a blob, and otherwise 0.
    int64_t common_size(const Column& column) const;
    bool add_blob(const Column& numbers, int64_t first, int64_t end, int64_t dim);

    JsonWriter out_{json};
    std::vector<Column> columns_;
    std::vector<const Column*> unused_, fields_;
    const Column* ids_ = nullptr;
    std::vector<VectorColumn> vectors_;
    int64_t first_row_ = 0, end_row_ = 0;
    std::deque<std::vector<float>> converted_;
    // In columns: the positions in `json` of the member "payloads", and of the end of each payload.
    size_t payloads_begin_ = 0;
    std::vector<size_t> payload_ends_;
};

Result<const Column*> UpsertRequest::take_column(const JsonValue& name, std::string_view option) {
    const auto found = std::ranges::find(columns_, name.as_string(), &Column::name);
    if (found != columns_.end() && name.is(JsonKind::string)) {
        std::erase(unused_, &*found);
        return &*found;
    }
    std::string names;
    for (const Column& each : columns_) names += base::cat(names.empty() ? "" : ", ", each.name());
    return Status::make_invalid(option, ": there is no column '", name.as_string(), "', only ",
                                names);
}

int64_t UpsertRequest::common_size(const Column& column) const {
    const Column* numbers = column.numbers();
    if (numbers == nullptr || first_row_ == end_row_) return 0;
    const int64_t first = column.range(first_row_).first;
    int64_t dim = 0;
    for (int64_t row = first_row_; row < end_row_; ++row) {
        if (column.is_null(row)) continue;
        auto [begin, end] = column.range(row);
        if (dim == 0) dim = end - begin;
        if (dim <= 0 || dim > UINT32_MAX || end - begin != dim || (begin - first) % dim != 0)
            return 0;
        for (; numbers->may_have_nulls() && begin < end; ++begin) {
            if (numbers->is_null(begin)) return 0;
        }
    }
    return dim;
}

// Returns false if a number is too large for a float.
bool UpsertRequest::add_blob(const Column& numbers, int64_t first, int64_t end, int64_t dim) {
    grape_blob blob = {numbers.address(first), static_cast<uint64_t>((end - first) / dim), 0,
                       numbers.blob_type(), static_cast<uint32_t>(dim)};
    if (blob.type == 0 ||
        reinterpret_cast<uintptr_t>(blob.data) % (blob.type == GRAPE_F32 ? 4 : 2) != 0) {
        std::vector<float>& floats = converted_.emplace_back(static_cast<size_t>(end - first));
        for (float& each : floats) {
            const double value = numbers.real(first++);
            if (std::abs(value) > FLT_MAX && !std::isinf(value)) return false;
            each = static_cast<float>(value);
        }
        blob.data = floats.data();
        blob.type = GRAPE_F32;
    }
    blobs.push_back(blob);
    return true;
}

// Other vectors are written as JSON, and the decoder says if something is wrong with them.
void UpsertRequest::add_vectors(const std::string& name, const Column& column) {
    VectorColumn& added = vectors_.emplace_back(VectorColumn{name, column});
    const int64_t dim = common_size(column);
    if (dim == 0) return;
    added.first = column.range(first_row_).first;
    added.blob = blobs.size();
    if (add_blob(*column.numbers(), added.first, column.range(end_row_ - 1).second, dim))
        added.dim = dim;
}

Status UpsertRequest::choose_columns(const JsonValue& options) {
    const auto option = [&options](std::string_view name, std::string_view otherwise) {
        const JsonValue* given = options.find(name);
        return given && !given->is(JsonKind::null) ? *given : base::parse_json(otherwise).value();
    };
    const JsonValue vectors = option("vectors", R"({"":"vector"})"),
                    names = option("payload", "null");
    if (!vectors.is(JsonKind::object)) return Status::make_invalid("vectors: expected an object");
    if (!names.is(JsonKind::array) && !names.is(JsonKind::null))
        return Status::make_invalid("payload: expected an array");
    GRAPE_ASSIGN(ids_, take_column(option("id", R"("id")"), "id"));
    for (const auto& [name, column_name] : vectors.members()) {
        GRAPE_ASSIGN(const Column* column, take_column(column_name, "vectors"));
        add_vectors(name, *column);
    }
    if (names.is(JsonKind::null)) fields_ = unused_;
    for (const JsonValue& each : names.items()) {
        GRAPE_ASSIGN(fields_.emplace_back(), take_column(each, "payload"));
    }
    return {};
}

// This form is decoded faster, but each point needs all vectors.
Status UpsertRequest::write_columns() {
    out_.key("batch").begin_object().key("ids").begin_array();
    for (int64_t row = first_row_; row < end_row_; ++row) GRAPE_TRY(ids_->write_id(row, out_));
    out_.end_array().key("vectors").begin_object();
    for (const VectorColumn& each : vectors_)
        out_.key(each.name).begin_object().key("blob").value(each.blob).end_object();
    out_.end_object();
    payloads_begin_ = json.size();
    out_.key("payloads").begin_array();
    for (int64_t row = first_row_; row < end_row_; ++row) {
        GRAPE_TRY(write_object(fields_, row, out_));
        payload_ends_.push_back(json.size());
    }
    out_.end_array().end_object();
    return {};
}

bool UpsertRequest::decode_in_parts(Decoded& out) const {
    if (payload_ends_.empty() || json.size() > base::limits::json_request_bytes_max) return false;
    const std::string rest =
        json.substr(0, payloads_begin_) + json.substr(payload_ends_.back() + 1);
    const Message message = {GRAPE_JSON, rest.data(), rest.size(), blobs.data(), blobs.size()};
    if (!decode(message, MessageLife::may_end_first, out).ok() ||
        !out.memory.grow(2 * (json.size() - rest.size()), "request").ok())
        return false;
    std::vector<request::PointInput>& points =
        std::get<request::UpsertPoints>(out.request.body).points;
    GRAPE_DCHECK(points.size() == payload_ends_.size());
    size_t begin = json.find('{', payloads_begin_);
    for (size_t i = 0; i < points.size(); begin = payload_ends_[i++] + 1) {
        Result<std::string> payload = payload::encode_payload_text(
            std::string_view(json).substr(begin, payload_ends_[i] - begin), "");
        if (!payload.ok()) return false;
        points[i].payload = *std::move(payload);
    }
    return true;
}

Status UpsertRequest::write_points() {
    out_.key("points").begin_array();
    for (int64_t row = first_row_; row < end_row_; ++row) {
        GRAPE_TRY(ids_->write_id(row, out_.begin_object().key("id")));
        out_.key("vector").begin_object();
        for (const VectorColumn& each : vectors_) {
            if (each.column.is_null(row)) continue;
            out_.key(each.name);
            if (each.dim == 0) {
                GRAPE_TRY(each.column.write(row, out_));
                continue;
            }
            out_.begin_object().key("blob").value(each.blob).key("row");
            out_.value((each.column.range(row).first - each.first) / each.dim).end_object();
        }
        GRAPE_TRY(write_object(fields_, row, out_.end_object().key("payload")));
        out_.end_object();
    }
    out_.end_array();
    return {};
}

Status UpsertRequest::make(const char* options_json, const ArrowSchema* schema,
                           const ArrowArray* batch) {
    if (options_json == nullptr) return null_argument("options_json");
    GRAPE_ASSIGN(const JsonValue options, base::parse_json(options_json));
    GRAPE_ASSIGN(columns_, Column::of_batch(schema, batch));
    for (const Column& each : columns_) unused_.push_back(&each);
    first_row_ = batch->offset;
    end_row_ = first_row_ + batch->length;
    const auto is_common = [](const std::string& name) {
        return name == "transaction" || name == "durability" || name == "idempotency_key";
    };
    out_.begin_object();
    for (const auto& [name, value] : options.members()) {
        if (is_common(name)) out_.key(name).value(value);
    }
    out_.key("upsert_points").begin_object();
    for (const auto& [name, value] : options.members()) {
        if (!is_common(name) && name != "id" && name != "vectors" && name != "payload")
            out_.key(name).value(value);
    }
    GRAPE_TRY(choose_columns(options));
    const auto is_whole = [](const VectorColumn& each) {
        return each.dim != 0 && !each.column.may_have_nulls();
    };
    GRAPE_TRY(std::ranges::all_of(vectors_, is_whole) ? write_columns() : write_points());
    out_.end_object().end_object();
    return {};
}

Status write_lines(const ArrowSchema* schema, const ArrowArray* batch, grape_buffer* lines) {
    if (lines == nullptr) return null_argument("lines");
    GRAPE_ASSIGN(const std::vector<Column> columns, Column::of_batch(schema, batch));
    std::vector<const Column*> all;
    for (const Column& each : columns) all.push_back(&each);
    std::string text;
    for (int64_t row = 0; row < batch->length; ++row) {
        JsonWriter out(text);
        GRAPE_TRY(write_object(all, batch->offset + row, out));
        text += '\n';
    }
    give_buffer(lines, std::move(text));
    return {};
}

}  // namespace
}  // namespace grape::capi::arrow

grape_status grape_upsert_arrow(grape_db* db, const char* options_json, const ArrowSchema* schema,
                                const ArrowArray* batch, grape_buffer* reply,
                                grape_error* error) noexcept {
    namespace capi = grape::capi;
    capi::clear_buffer(reply);
    return capi::guard(error, [&]() -> grape::base::Status {
        capi::arrow::UpsertRequest request;
        GRAPE_TRY(request.make(options_json, schema, batch));
        capi::OperationOf<capi::SendRequest> operation(
            capi::Message{GRAPE_JSON, request.json.data(), request.json.size(),
                          request.blobs.data(), request.blobs.size()},
            reply != nullptr);
        operation.call.shortcut = [&request](capi::Decoded& out) {
            return request.decode_in_parts(out);
        };
        GRAPE_TRY(capi::perform_with_texts(db, operation));
        operation.call.reply.move_to(reply);
        return {};
    });
}

grape_status grape_arrow_to_json(const ArrowSchema* schema, const ArrowArray* batch,
                                 grape_buffer* lines, grape_error* error) noexcept {
    namespace capi = grape::capi;
    capi::clear_buffer(lines);
    return capi::guard(error, [&] { return capi::arrow::write_lines(schema, batch, lines); });
}
