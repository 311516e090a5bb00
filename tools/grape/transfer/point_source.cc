#include "tools/grape/transfer/point_source.h"

#include <algorithm>
#include <charconv>

namespace grape::cli::transfer {
namespace {

// Reads a number at the beginning of `text` and removes it from there.
bool take_number(std::string_view& text, uint64_t& number) {
    const auto end = std::from_chars(text.data(), text.data() + text.size(), number);
    if (end.ec != std::errc()) return false;
    text.remove_prefix(static_cast<size_t>(end.ptr - text.data()));
    return true;
}

// Replaces the byte offset in "JSON: byte 4711: what" by the input line that contains this byte.
std::string placed_byte(const PointSource& source, const PointBatch& batch, size_t body_offset,
                        const std::string& message) {
    std::string_view rest =
        std::string_view(message).substr(std::string_view("JSON: byte ").size());
    uint64_t byte = 0;
    if (!take_number(rest, byte) || byte < body_offset) return message;
    const auto behind =
        std::upper_bound(batch.starts.begin(), batch.starts.end(), byte - body_offset);
    if (behind == batch.starts.begin()) return message;
    const auto index = static_cast<size_t>(behind - batch.starts.begin()) - 1;
    return source.place(index, "batch.payloads") + std::string(rest);
}

}  // namespace

std::optional<uint64_t> first_id(const syntax::Arguments& arguments, bool has_ids) {
    const bool is_chosen = arguments.has_one_of({"id-field", "first-id", "append", "replace"});
    if (is_chosen ? arguments.has("id-field") : has_ids) return std::nullopt;
    return arguments.number("first-id").value_or(0);
}

input::CsvOptions csv_options(const syntax::Arguments& arguments) {
    input::CsvOptions options;
    options.json_column = arguments.text("vector-field");
    if (!arguments.has("delimiter")) return options;
    const std::string given = arguments.text("delimiter");
    if (given != "tab" && (given.size() != 1 || given == "\"" || given == "\n")) {
        throw arguments.wrong("--delimiter: expected a single character or `tab`");
    }
    options.delimiter = given == "tab" ? '\t' : given[0];
    return options;
}

std::string placed_message(const PointSource& source, const PointBatch& batch, size_t body_offset,
                           const support::Failure& failure) {
    const std::string& message = failure.message();
    if (failure.reason() == "invalid_json" && failure.field().empty())
        return placed_byte(source, batch, body_offset, message);
    const size_t open = failure.field().find('[');
    if (open == std::string::npos) return message;
    const std::string_view field = std::string_view(message).substr(0, open);
    if (field != "points" && field != "batch.ids" && field != "batch.payloads") return message;
    std::string_view rest = std::string_view(message).substr(open + 1);
    uint64_t index = 0;
    if (!take_number(rest, index) || !rest.starts_with("]") || index >= batch.count) return message;
    rest.remove_prefix(1);
    // "points[3].vector[1]: what" becomes "FILE: line 4: vector[1]: what".
    if (rest.starts_with(".")) rest.remove_prefix(1);
    const char* between = rest.starts_with(":") || rest.starts_with("[") ? "" : ": ";
    return source.place(static_cast<size_t>(index), field) + between + std::string(rest);
}

}  // namespace grape::cli::transfer
