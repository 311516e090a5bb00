#include "tools/grape/input/json_reader.h"

#include <algorithm>

#include "core/base/utf8.h"
#include "tools/grape/input/json_shapes.h"
#include "tools/grape/support/json.h"

namespace grape::cli::input {
namespace {

// Follows the strings of a JSON text.
struct Strings {
    bool is_inside = false, is_escaped = false;

    // Returns whether the next byte is part of a string.
    bool take(char byte) {
        const bool was_inside = is_inside;
        if (byte == '"' && !is_escaped) is_inside = !is_inside;
        is_escaped = is_inside && byte == '\\' && !is_escaped;
        return was_inside || is_inside;
    }
};

std::string without_nan(std::string_view text) {
    std::string out;
    Strings strings;
    for (size_t i = 0; i < text.size(); ++i) {
        const bool is_nan = !strings.take(text[i]) && text.substr(i).starts_with("NaN");
        out += is_nan ? "null" : text.substr(i, 1);
        i += is_nan ? 2 : 0;
    }
    return out;
}

bool begins_number(int byte) {
    return byte == '-' || (byte >= '0' && byte <= '9');
}

// A text can begin with a bracket too: "[Music] and so on".
bool looks_like_json(LineReader& lines) {
    size_t at = 0;
    const auto take = [&] {
        while (lines.peek(at) >= 0 && lines.peek(at) <= ' ') ++at;
        return lines.peek(at++);
    };
    const int first = take(), second = take();
    return first == '{' || (first == '[' && (second == '{' || second == '"'));
}

}  // namespace

void TypeChoice::apply(std::string_view& text, const ObjectReader& reader) {
    if (types_.empty()) return;
    std::string out = "{";
    for (const auto& [name, value] : reader.object(text).parts) {
        out += support::cat(out.size() == 1 ? "" : ",", support::quote(name), ":");
        const auto type = types_.find(name);
        if (type != types_.end()) seen_.insert(name);
        out += type == types_.end() || value.kind == base::JsonKind::null
                   ? std::string(value.text)
                   : reader.converted(name, support::Json(value).text(), type->second);
    }
    text = changed_ = out + "}";
}

std::vector<std::string> TypeChoice::warnings(const ObjectReader& reader) const {
    std::vector<std::string> out;
    for (const auto& [name, type] : types_) {
        if (!seen_.contains(name))
            out.push_back(support::cat(reader.file().path(), ": --type: no object has the field '",
                                       name, "'"));
    }
    return out;
}

JsonReader::JsonReader(const std::string& path, const ReadOptions& options)
    : options_(options), lines_(path), types_(options.types), form_(form_of_start()) {
    std::string_view text;
    if (!next_text(text)) return;
    ahead_.emplace_back(text);
    std::optional<JsonRows> rows;
    if (options.is_one_value && form_ != Form::array && !has_bare_values_)
        rows = rows_in(support::Json::or_null(ahead_[0]), options);
    // This comes second, because it waits for the next line of a pipe.
    if (rows && lines_.skip_spaces() >= 0) rows.reset();
    if (rows) {
        ahead_.assign(std::move_iterator(rows->objects.begin()),
                      std::move_iterator(rows->objects.end()));
        shape_ = rows->description;
        is_guess_ = rows->is_guess;
        count_ = ahead_.size();
        number_ = 0;
    }
    if ((rows || has_bare_values_) && !options.are_payloads && options.vector_field.empty())
        vector_field_ = vector_field_of(ahead_);
}

JsonReader::Form JsonReader::form_of_start() {
    if (options_.are_payloads && format_name(file().path()) == "txt" && !looks_like_json(lines_))
        return Form::texts;
    const int first = lines_.skip_spaces();
    size_t end = 1;
    if (first == '[') {
        while (lines_.peek(end) >= 0 && lines_.peek(end) <= ' ') ++end;
        return begins_number(lines_.peek(end)) && !options_.are_payloads ? Form::values
                                                                         : Form::array;
    }
    if (first != '{') return Form::lines;
    while (lines_.peek(end) > '\r') ++end;
    const bool has_old_ends = lines_.peek(end) == '\r' && lines_.peek(end + 1) == '{';
    const bool may_span_lines = lines_.peek(1) == '\n' || lines_.peek(1) == '\r' || has_old_ends ||
                                format_name(file().path()) == "json";
    return may_span_lines ? Form::values : Form::lines;
}

size_t JsonReader::size_of_value() {
    Strings strings;
    const bool is_nested = lines_.peek(0) == '{' || lines_.peek(0) == '[';
    for (size_t size = 0, depth = 0;; ++size) {
        const int next = lines_.peek(size);
        if (next < 0)
            throw wrong("is cut off: this ", lines_.peek(0) == '{' ? "object" : "value",
                        " does not end");
        if (strings.take(static_cast<char>(next))) continue;
        if (!is_nested && size != 0 && (next == ',' || next == ']' || next <= ' ')) return size;
        depth += next == '{' || next == '[' ? 1 : 0;
        if (is_nested && (next == '}' || next == ']') && --depth == 0) return size + 1;
    }
}

bool JsonReader::next_value(std::string_view& text) {
    int next = lines_.skip_spaces();
    // In a file of vectors, a bracket begins one of them.
    const bool has_arrays = form_ == Form::array || (number_ != 0 && !has_bare_values_);
    for (; is_in_array_ ? next == ',' || next == ']' : next == '[' && has_arrays;
         next = lines_.skip_spaces()) {
        if (next != ',') is_in_array_ = next == '[';
        lines_.take(1);
    }
    if (next < 0 && is_in_array_) throw file().wrong("is cut off: its array does not end");
    if (next < 0) return false;
    const bool is_bare = options_.are_payloads ? is_in_array_
                                               : next == '[' || (next == '"' && is_in_array_ &&
                                                                 !options_.text_field.empty());
    if (number_ == 0) has_bare_values_ = next != '{' && is_bare;
    number_ = lines_.line_number();
    if (has_bare_values_ ? next == '{' || (!is_bare && next != 'n') : next != '{')
        throw wrong(has_bare_values_ ? "expected a value like the first one"
                                     : "expected a JSON object");
    text = lines_.take(size_of_value());
    return true;
}

bool JsonReader::next_text(std::string_view& text) {
    if (form_ == Form::lines || form_ == Form::texts) {
        if ((form_ == Form::lines && lines_.skip_spaces() < 0) || !lines_.next(text)) return false;
        number_ = lines_.line_number();
    } else if (!next_value(text)) {
        return false;
    }
    if (form_ == Form::texts) {
        if (text.ends_with('\r')) text.remove_suffix(1);
        if (!base::is_utf8(text))
            throw wrong("the text is not UTF-8, so convert the file, for example with iconv");
        text = changed_ = support::cat("{\"text\":", support::quote(text), "}");
        return has_bare_values_ = true;
    }
    if (text.contains("NaN")) text = changed_ = without_nan(text);
    if (!has_bare_values_) return true;
    const base::Result<base::JsonParts> value = base::split_json(text);
    if (!value.ok()) throw wrong(value.status().message());
    text = changed_ = row_of(support::Json(value->value), options_);
    return true;
}

bool JsonReader::next(std::string_view& text) {
    has_ended_ = ahead_.empty() && !next_text(text);
    if (has_ended_) return false;
    if (!ahead_.empty()) {
        text = changed_ = std::move(ahead_.front());
        ahead_.pop_front();
        number_ += shape_.empty() ? 0 : 1;
    }
    types_.apply(text, *this);
    return true;
}

std::optional<uint64_t> JsonReader::count() const {
    if (count_ || !file().is_regular()) return count_;
    JsonReader again(file().path(), options_);
    uint64_t objects = again.ahead_.size();
    if (objects != 0 && !again.ahead_[0].starts_with('{'))
        again.object(again.ahead_[0]);  // says why this is no JSON
    for (std::string_view text; again.next_text(text);) ++objects;
    return objects;
}

std::vector<std::string> JsonReader::warnings() const {
    std::vector<std::string> out = has_ended_ ? types_.warnings(*this) : std::vector<std::string>();
    if (is_guess_) {
        out.push_back(support::cat(
            file().path(),
            ": is read with an object for each column, as pandas writes it by default; ",
            "if these are the rows, save it with orient=\"records\""));
    }
    return out;
}

std::string JsonReader::description() const {
    return support::cat(!shape_.empty()                              ? shape_
                        : form_ == Form::texts                       ? "lines of text"
                        : form_ == Form::array                       ? "a JSON array"
                        : form_ == Form::values && !has_bare_values_ ? "JSON objects"
                                                                     : "JSON lines",
                        " in ", name_of(lines_.encoding()));
}

}  // namespace grape::cli::input
