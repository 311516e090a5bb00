#include "capi/arrow/column.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "capi/arrow/value_texts.h"
#include "core/base/limits.h"
#include "core/base/utf8.h"

namespace grape::capi::arrow {

using base::Result;
using base::Status;

namespace {

int64_t take_integer(std::string_view& text) {
    int64_t number = 0;
    const char* end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
    text.remove_prefix(std::min(text.size(), static_cast<size_t>(end - text.data()) + 1));
    return number;
}

// Metadata is a count, and that many keys and values, each after its size.
std::string_view metadata_of(const ArrowSchema& schema, std::string_view wanted) {
    const char* next = schema.metadata;
    const auto take_size = [&next] {
        int32_t size = 0;
        std::memcpy(&size, std::exchange(next, next + sizeof(size)), sizeof(size));
        return static_cast<size_t>(size);
    };
    const auto take_text = [&] {
        const size_t size = take_size();
        return std::string_view(std::exchange(next, next + size), size);
    };
    for (size_t left = next == nullptr ? 0 : take_size(); left != 0; --left) {
        const std::string_view key = take_text(), value = take_text();
        if (key == wanted) return value;
    }
    return {};
}

bool bit_at(const void* bits, int64_t position) {
    return (static_cast<const uint8_t*>(bits)[position / 8] >> (position % 8) & 1) != 0;
}

double from_half(uint16_t bits) {
    const int exponent = bits >> 10 & 31, fraction = bits & 1023;
    const double size = exponent == 31  ? (fraction == 0 ? HUGE_VAL : std::nan(""))
                        : exponent == 0 ? std::ldexp(fraction, -24)
                                        : std::ldexp(fraction + 1024, exponent - 25);
    return bits >> 15 != 0 ? -size : size;
}

}  // namespace

void Column::read_format(std::string_view format) {
    struct Known {
        std::string_view format;
        Kind kind;
        int64_t width, parameter = 0;
    };
    constexpr int64_t kMs = 1000, kUs = kMs * kMs, kNs = kUs * kMs;
    // clang-format off
    constexpr Known kKnown[] = {
        {"n", Kind::null, 0}, {"b", Kind::boolean, 0},
        {"c", Kind::integer, 1}, {"s", Kind::integer, 2}, {"i", Kind::integer, 4},
        {"l", Kind::integer, 8}, {"C", Kind::unsigned_integer, 1}, {"S", Kind::unsigned_integer, 2},
        {"I", Kind::unsigned_integer, 4}, {"L", Kind::unsigned_integer, 8},
        {"e", Kind::real, 2}, {"f", Kind::real, 4}, {"g", Kind::real, 8},
        {"u", Kind::text, 4}, {"U", Kind::text, 8}, {"vu", Kind::text_view, 16},
        {"w:16", Kind::uuid, 16}, {"tdD", Kind::date, 4, 1}, {"tdm", Kind::date, 8, 86'400 * kMs},
        {"tts", Kind::time, 4, 1}, {"ttm", Kind::time, 4, kMs}, {"ttu", Kind::time, 8, kUs},
        {"ttn", Kind::time, 8, kNs}, {"tss:", Kind::timestamp, 8, 1},
        {"tsm:", Kind::timestamp, 8, kMs}, {"tsu:", Kind::timestamp, 8, kUs},
        {"tsn:", Kind::timestamp, 8, kNs}, {"d:", Kind::decimal, 16},
        {"+l", Kind::list, 4}, {"+L", Kind::list, 8}, {"+w:", Kind::fixed_list, 0},
        {"+vl", Kind::list_view, 4}, {"+vL", Kind::list_view, 8}, {"+r", Kind::runs, 0},
        {"+m", Kind::map, 4}, {"+s", Kind::record, 0}};
    // clang-format on
    const Known* known = std::ranges::find_if(kKnown, [format](const Known& each) {
        return each.format.ends_with(':') ? format.starts_with(each.format) : format == each.format;
    });
    if (known == std::end(kKnown)) return;
    kind_ = known->kind;
    width_ = known->width;
    parameter_ = known->parameter;
    format.remove_prefix(known->format.size());
    has_zone_ = !format.empty();
    const std::string_view extension = metadata_of(*schema_, "ARROW:extension:name");
    is_json_ = extension == "arrow.json";
    // The integers of an extension stand for something else, such as the periods of pandas.
    if (!extension.empty() && schema_->dictionary == nullptr &&
        (kind_ == Kind::integer || kind_ == Kind::unsigned_integer))
        kind_ = extension == "arrow.bool8" ? Kind::boolean : Kind::other;
    if (kind_ == Kind::uuid && !extension.empty() && !extension.ends_with("uuid")) {
        const std::string_view about = metadata_of(*schema_, "ARROW:extension:metadata");
        const bool is_integer = extension == "duckdb.hugeint" || about.contains("\"hugeint\"");
        kind_ = is_integer ? Kind::decimal : Kind::other;
    }
    if (kind_ == Kind::fixed_list) parameter_ = take_integer(format);
    if (kind_ != Kind::decimal) return;
    take_integer(format);  // the precision
    parameter_ = take_integer(format);
    if (!format.empty()) width_ = take_integer(format) / 8;
    if (width_ < 4 || width_ > 32 || std::abs(parameter_) > 100) kind_ = Kind::other;
}

bool Column::has_its_parts() const {
    if (kind_ == Kind::null) return true;
    if (kind_ == Kind::other) return array_->n_buffers == 0 || array_->buffers != nullptr;
    if (kind_ == Kind::runs) return children_.size() == 2 && children_[0].kind_ == Kind::integer;
    const bool is_nested = kind_ >= Kind::list;
    const int64_t buffers =
        kind_ == Kind::text || kind_ == Kind::text_view || kind_ == Kind::list_view ? 3
        : is_nested && width_ == 0                                                  ? 1
                                                                                    : 2;
    if (array_->n_buffers < buffers || array_->buffers == nullptr) return false;
    if (schema_->dictionary != nullptr)
        return kind_ == Kind::integer || kind_ == Kind::unsigned_integer;
    if (kind_ == Kind::record) return true;
    return children_.size() == size_t{is_nested} &&
           (kind_ != Kind::map || children_[0].children_.size() == 2);
}

Result<Column> Column::open(const ArrowSchema* schema, const ArrowArray* array, int depth) {
    if (schema == nullptr || array == nullptr || schema->format == nullptr ||
        schema->n_children != array->n_children || array->length < 0 || array->offset < 0)
        return Status::make_invalid("batch: does not match its schema");
    if (std::cmp_greater(depth, base::limits::json_depth_max))
        return Status::make_limit("schema: is nested too deeply");
    Column out;
    out.schema_ = schema;
    out.array_ = array;
    out.read_format(schema->format);
    for (int64_t i = 0; i < schema->n_children; ++i) {
        GRAPE_ASSIGN(out.children_.emplace_back(),
                     open(schema->children[i], array->children[i], depth + 1));
    }
    if (schema->dictionary != nullptr) {
        GRAPE_ASSIGN(out.children_.emplace_back(),
                     open(schema->dictionary, array->dictionary, depth + 1));
    }
    if (!out.has_its_parts())
        return Status::make_invalid("batch: the column '", out.name(), "' does not match its type");
    // A fraction may be rounded, but a whole number may be an id.
    out.has_whole_decimals_ = (out.kind_ == Kind::decimal && out.parameter_ <= 0) ||
                              std::ranges::any_of(out.children_, &Column::has_whole_decimals_);
    return out;
}

// Visits what write_value() would write. The children of a slice also have values outside it.
void Column::look_for_huge_integers(int64_t row) {
    if (!has_whole_decimals_ || are_decimals_texts_ || kind_ == Kind::other || is_null(row)) return;
    if (schema_->dictionary != nullptr) return children_[0].look_for_huge_integers(integer(row));
    if (kind_ == Kind::runs) return children_[1].look_for_huge_integers(run_of(row));
    if (kind_ == Kind::record) {
        for (Column& each : children_) each.look_for_huge_integers(array_->offset + row);
    } else if (kind_ >= Kind::list) {
        for (auto [next, end] = range(row); next < end; ++next)
            children_[0].look_for_huge_integers(next);
    } else {
        const std::string digits = decimal(row);
        const auto fits = [&digits](auto number) {
            return std::from_chars(digits.data(), digits.data() + digits.size(), number).ec ==
                   std::errc();
        };
        are_decimals_texts_ = !fits(int64_t{}) && !fits(uint64_t{});
    }
}

std::string Column::decimal(int64_t row) const {
    return decimal_text({static_cast<const uint8_t*>(address(row)), static_cast<size_t>(width_)},
                        parameter_);
}

// The first child has the ends of the runs, and the second their values.
int64_t Column::run_of(int64_t row) const {
    int64_t low = 0, high = children_[0].array_->length - 1;
    while (low < high) {
        const int64_t middle = (low + high) / 2;
        children_[0].integer(middle) <= array_->offset + row ? low = middle + 1 : high = middle;
    }
    return low;
}

Result<std::vector<Column>> Column::of_batch(const ArrowSchema* schema, const ArrowArray* batch) {
    if (schema == nullptr || schema->release == nullptr || batch == nullptr ||
        batch->release == nullptr)
        return Status::make_invalid("batch: it and its schema must not be NULL or released");
    GRAPE_ASSIGN(Column whole, open(schema, batch, 0));
    if (whole.kind_ != Kind::record)
        return Status::make_invalid("batch: expected a table, got a single column");
    for (Column& each : whole.children_) {
        const auto same = std::ranges::count(whole.children_, each.name(), &Column::name);
        if (same != 1)
            return Status::make_invalid("batch: two columns are named '", each.name(), "'");
        if (each.array_->length < batch->offset + batch->length)
            return Status::make_invalid("batch: the column '", each.name(), "' is too short");
        for (int64_t row = 0; each.has_whole_decimals_ && row < each.array_->length; ++row)
            each.look_for_huge_integers(row);
    }
    return std::move(whole.children_);
}

bool Column::is_null(int64_t row) const {
    if (kind_ == Kind::null) return true;
    if (kind_ == Kind::runs) return children_[1].is_null(run_of(row));
    // These have no bitmap, and write() refuses them.
    if (array_->n_buffers == 0 || std::string_view(schema_->format).starts_with("+u")) return false;
    return may_have_nulls() && !bit_at(array_->buffers[0], array_->offset + row);
}

const void* Column::address(int64_t row) const {
    return static_cast<const char*>(array_->buffers[1]) + (array_->offset + row) * width_;
}

int64_t Column::integer(int64_t row) const {
    const bool has_sign = kind_ != Kind::unsigned_integer;
    if (width_ == 1) return has_sign ? int64_t{at<int8_t>(row)} : at<uint8_t>(row);
    if (width_ == 2) return has_sign ? int64_t{at<int16_t>(row)} : at<uint16_t>(row);
    if (width_ == 4) return has_sign ? int64_t{at<int32_t>(row)} : at<uint32_t>(row);
    return at<int64_t>(row);
}

double Column::real(int64_t row) const {
    if (kind_ == Kind::integer) return static_cast<double>(integer(row));
    if (kind_ != Kind::real) return static_cast<double>(static_cast<uint64_t>(integer(row)));
    return width_ == 2   ? from_half(at<uint16_t>(row))
           : width_ == 4 ? at<float>(row)
                         : at<double>(row);
}

std::pair<int64_t, int64_t> Column::range(int64_t row) const {
    if (kind_ == Kind::list_view) {
        int64_t size = 0;  // little-endian
        std::memcpy(&size,
                    static_cast<const char*>(array_->buffers[2]) + (array_->offset + row) * width_,
                    static_cast<size_t>(width_));
        return {integer(row), integer(row) + size};
    }
    if (kind_ != Kind::fixed_list) return {integer(row), integer(row + 1)};
    return {(array_->offset + row) * parameter_, (array_->offset + row + 1) * parameter_};
}

const Column* Column::numbers() const {
    if (kind_ != Kind::list && kind_ != Kind::fixed_list) return nullptr;
    const Column& items = children_[0];
    const bool is_number = items.kind_ >= Kind::integer && items.kind_ <= Kind::real;
    return is_number && items.children_.empty() ? &items : nullptr;
}

uint32_t Column::blob_type() const {
    if (kind_ == Kind::real && width_ != 8) return width_ == 4 ? GRAPE_F32 : GRAPE_F16;
    return kind_ == Kind::unsigned_integer && width_ == 1 ? GRAPE_U8 : 0;
}

std::string_view Column::text(int64_t row) const {
    if (kind_ == Kind::text) {
        const auto [begin, end] = range(row);
        if (begin == end) return {};
        return {static_cast<const char*>(array_->buffers[2]) + begin,
                static_cast<size_t>(end - begin)};
    }
    struct View {
        int32_t size, prefix, buffer, offset;
    };
    constexpr int32_t kInlineBytesMax = 12;
    const auto view = at<View>(row);
    const char* data =
        view.size <= kInlineBytesMax
            ? static_cast<const char*>(address(row)) + sizeof(view.size)
            : static_cast<const char*>(array_->buffers[2 + view.buffer]) + view.offset;
    return {data, static_cast<size_t>(view.size)};
}

Status Column::write_text(int64_t row, base::JsonWriter& out) const {
    const std::string_view value = text(row);
    if (!base::is_utf8(value)) return Status::make_invalid("is not UTF-8");
    if (!is_json_) {
        out.value(value);
        return {};
    }
    GRAPE_ASSIGN(const base::JsonValue tree, base::parse_json(value));
    out.value(tree);
    return {};
}

// NaN stands for a missing value in many tables. The writer makes it null.
Status Column::write_scalar(int64_t row, base::JsonWriter& out) const {
    if (kind_ == Kind::boolean) {
        out.value(width_ != 0 ? integer(row) != 0
                              : bit_at(array_->buffers[1], array_->offset + row));
    } else if (kind_ == Kind::integer) {
        out.value(integer(row));
    } else if (kind_ == Kind::unsigned_integer) {
        out.value(static_cast<uint64_t>(integer(row)));
    } else if (kind_ == Kind::real) {
        if (std::isinf(real(row))) return Status::make_invalid("JSON has no infinite numbers");
        width_ == 8 ? out.value(real(row)) : out.value(static_cast<float>(real(row)));
    } else if (kind_ == Kind::decimal) {
        are_decimals_texts_ ? out.value(decimal(row)) : out.raw(exact_number(decimal(row)));
    } else if (kind_ == Kind::uuid) {
        out.value(uuid_text(static_cast<const uint8_t*>(address(row))));
    } else if (kind_ == Kind::date) {
        out.value(date_text(integer(row), parameter_));
    } else if (kind_ == Kind::time) {
        out.value(time_text(integer(row), parameter_));
    } else {
        out.value(base::cat(date_text(integer(row), 86'400 * parameter_), 'T',
                            time_text(integer(row), parameter_), has_zone_ ? "Z" : ""));
    }
    return {};
}

Status Column::write_map(int64_t row, base::JsonWriter& out) const {
    const Column &entries = children_[0], &keys = entries.children_[0];
    out.begin_object();
    for (auto [next, end] = range(row); next < end; ++next) {
        base::JsonValue key;
        std::string printed;
        base::JsonWriter writer(printed);
        GRAPE_TRY(keys.write_value(entries.array_->offset + next, writer));
        GRAPE_ASSIGN(key, base::parse_json(printed));
        out.key(key.is(base::JsonKind::string) ? key.as_string() : printed);
        GRAPE_TRY(entries.children_[1].write_value(entries.array_->offset + next, out));
    }
    out.end_object();
    return {};
}

Status Column::write_value(int64_t row, base::JsonWriter& out) const {
    if (is_null(row)) {
        out.null();
    } else if (kind_ == Kind::other) {
        return Status::make_invalid("payloads cannot have its type, such as bytes or a duration ('",
                                    schema_->format, "'); convert the column or leave it out");
    } else if (schema_->dictionary != nullptr) {
        return children_[0].write_value(integer(row), out);
    } else if (kind_ == Kind::text || kind_ == Kind::text_view) {
        return write_text(row, out);
    } else if (kind_ == Kind::runs) {
        return children_[1].write_value(run_of(row), out);
    } else if (kind_ == Kind::map) {
        return write_map(row, out);
    } else if (kind_ == Kind::record) {
        out.begin_object();
        for (const Column& each : children_)
            GRAPE_TRY(each.write_value(array_->offset + row, out.key(each.name())));
        out.end_object();
    } else if (kind_ >= Kind::list) {
        out.begin_array();
        for (auto [next, end] = range(row); next < end; ++next)
            GRAPE_TRY(children_[0].write_value(next, out));
        out.end_array();
    } else {
        return write_scalar(row, out);
    }
    return {};
}

// An id must not depend on other rows.
Status Column::write_id(int64_t row, base::JsonWriter& out) const {
    constexpr size_t kNumberDigitsMax = 18;
    if (kind_ != Kind::decimal || is_null(row)) return write(row, out);
    const std::string digits = decimal(row);
    digits.size() <= kNumberDigitsMax ? out.raw(digits) : out.value(digits);
    return {};
}

Status Column::write(int64_t row, base::JsonWriter& out) const {
    const Status written = write_value(row, out);
    if (written.ok()) return {};
    return Status::make_invalid("batch: column '", name(), "', row ", row, ": ", written.message());
}

}  // namespace grape::capi::arrow
