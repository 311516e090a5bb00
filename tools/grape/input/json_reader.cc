#include "tools/grape/input/json_reader.h"

#include <algorithm>

#include "tools/grape/support/json.h"
#include "tools/grape/support/program.h"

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

// Tells the helper which columns it need not convert.
std::string choice_json(const ReadOptions& options) {
    std::vector<std::string> kept = options.kept;
    if (!kept.empty()) kept.insert(kept.end(), {options.id_field, options.text_field});
    return support::cat("[[", support::join(kept, ",", support::quote), "],[",
                        support::join(options.dropped, ",", support::quote), "]]");
}

// The first line describes the table. A line that begins with ! is an error, or with ? a warning.
class TableReader final : public JsonReader {
  public:
    TableReader(const std::string& path, const ReadOptions& options)
        : JsonReader(path, options.types,
                     support::python_words(support::cat(path, ": this format"),
                                           {"table", path, options.vector_field, options.collection,
                                            choice_json(options)})) {
        std::string_view line;
        if (!next_line(line)) throw file().wrong("cannot be read");
        head_ = line;
    }

    bool next(std::string_view& text) override {
        if (!next_line(text)) return false;
        if (!text.starts_with("{\"grape_export\":")) ++row_;
        adjust(text);
        return true;
    }
    uint64_t line_number() const override { return row_; }
    const char* unit() const override { return "row"; }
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
        std::vector<std::string> out = JsonReader::warnings();
        out.insert(out.end(), warnings_.begin(), warnings_.end());
        return out;
    }

  private:
    support::Json head(std::string_view name) const { return support::Json::of(head_)[name]; }
    bool next_line(std::string_view& line) {
        while (next_text(line)) {
            if (line.starts_with('!')) throw file().wrong(line.substr(1));
            if (!line.starts_with('?')) return true;
            warnings_.push_back(support::cat(file().path(), ": ", line.substr(1)));
        }
        return false;
    }

    std::string head_;
    std::vector<std::string> warnings_;
    uint64_t row_ = 0;
};

}  // namespace

bool JsonReader::next_value(std::string_view& text) {
    for (int next = lines_.skip_spaces(); next != '{'; next = lines_.skip_spaces()) {
        if (next < 0 && is_in_array_) throw file().wrong("is cut off: its array does not end");
        if (next < 0) return false;
        const bool is_mark = is_in_array_ ? next == ',' || next == ']' : next == '[';
        if (!is_mark) throw wrong("expected a JSON object");
        if (next != ',') is_in_array_ = next == '[';
        lines_.take(1);
    }
    Strings strings;
    size_t size = 0;
    for (size_t depth = 0; size == 0 || depth != 0; ++size) {
        const int next = lines_.peek(size);
        if (next < 0) throw wrong("is cut off: this object does not end");
        if (strings.take(static_cast<char>(next))) continue;
        depth += next == '{' ? 1 : 0;
        depth -= next == '}' ? 1 : 0;
    }
    text = lines_.take(size);
    return true;
}

bool JsonReader::next_text(std::string_view& text) {
    if (form_ == Form::unknown) {
        const int first = lines_.skip_spaces(), second = first == '{' ? lines_.peek(1) : 0;
        size_t end = 0;
        while (first == '{' && lines_.peek(end) > '\r') ++end;
        const bool has_old_ends =
            first == '{' && lines_.peek(end) == '\r' && lines_.peek(end + 1) == '{';
        const bool may_span_lines = second == '\n' || second == '\r' || has_old_ends ||
                                    (first == '{' && format_name(file().path()) == "json");
        form_ = first == '[' ? Form::array : may_span_lines ? Form::values : Form::lines;
    }
    has_ended_ =
        form_ == Form::lines ? lines_.skip_spaces() < 0 || !lines_.next(text) : !next_value(text);
    return !has_ended_;
}

// By default, pandas writes an object for each column, with the labels of the rows as keys.
void JsonReader::check_orientation(std::string_view text) const {
    const auto members = support::Json::or_null(text).members();
    const auto is_column = [](const auto& member) {
        const auto rows = member.second.members();
        return !rows.empty() && support::parse_number<uint64_t>(rows[0].first);
    };
    if (members.empty() || form_ != Form::values || !std::ranges::all_of(members, is_column))
        return;
    throw wrong(
        "has an object for each column, not for each row; save it with "
        "to_json(orient=\"records\")");
}

void JsonReader::apply_types(std::string_view& text) {
    std::string out = "{";
    for (const auto& [name, value] : object(text).parts) {
        out += support::cat(out.size() == 1 ? "" : ",", support::quote(name), ":");
        const auto type = types_.find(name);
        if (type != types_.end()) is_seen_[name] = true;
        out += type == types_.end() || value.kind == base::JsonKind::null
                   ? std::string(value.text)
                   : converted(name, support::Json(value).text(), type->second);
    }
    text = changed_ = out + "}";
}

void JsonReader::adjust(std::string_view& text) {
    if (objects_++ == 0) check_orientation(text);
    if (text.find("NaN") != text.npos) text = changed_ = without_nan(text);
    if (!types_.empty()) apply_types(text);
}

bool JsonReader::next(std::string_view& text) {
    if (!next_text(text)) return false;
    adjust(text);
    return true;
}

std::optional<uint64_t> JsonReader::count() const {
    if (!file().is_regular()) return std::nullopt;
    JsonReader again(file().path(), {});
    uint64_t objects = 0;
    for (std::string_view text; again.next_text(text); ++objects) {
        if (objects != 0) continue;
        again.check_orientation(text);
        if (!text.starts_with('{')) again.object(text);  // says why this is no JSON
    }
    return objects;
}

std::vector<std::string> JsonReader::warnings() const {
    std::vector<std::string> out;
    for (const auto& [name, type] : types_) {
        if (has_ended_ && !is_seen_.contains(name))
            out.push_back(
                support::cat(file().path(), ": --type: no object has the field '", name, "'"));
    }
    return out;
}

std::string JsonReader::description() const {
    return support::cat(form_ == Form::array    ? "a JSON array"
                        : form_ == Form::values ? "JSON objects"
                                                : "JSON lines",
                        " in ", name_of(lines_.encoding()));
}

std::unique_ptr<ObjectReader> open_table(const std::string& path, const ReadOptions& options) {
    return std::make_unique<TableReader>(path, options);
}

}  // namespace grape::cli::input
