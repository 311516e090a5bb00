#include "tools/grape/input/json_shapes.h"

#include <algorithm>
#include <map>
#include <set>

#include "tools/grape/support/text.h"

namespace grape::cli::input {
namespace {

using base::JsonKind;
using support::cat;
using support::Json;
using Members = std::vector<std::pair<std::string, Json>>;

// Returns the first character of the first element of an array, or 0.
char first_in(const Json& value) {
    if (!value.is(JsonKind::array)) return 0;
    const char first = support::trimmed(value.raw().substr(1))[0];
    return first == ']' ? '\0' : first;
}

bool is_number_list(const Json& value) {
    const char first = first_in(value);
    return first == '-' || (first >= '0' && first <= '9');
}

bool is_number_matrix(const Json& value) {
    return (first_in(value) == '[' || first_in(value) == 'n') &&
           std::ranges::any_of(value.elements(), is_number_list);
}

bool is_row_number(const std::string& key) {
    return support::parse_number<uint64_t>(key).has_value();
}

void add_member(std::string& object, std::string_view name, std::string_view json) {
    if (object.empty()) object = "{}";
    object.back() = ',';
    if (object.size() == 2) object.pop_back();
    object.append(support::quote(name)).append(":").append(json).append("}");
}

// The field that each row must have, or an empty text.
const std::string& named_field(const ReadOptions& options) {
    return options.vector_field.empty() ? options.text_field : options.vector_field;
}

// Whether the object has what a row needs: the named field, or else a vector.
bool is_row(const Json& object, const ReadOptions& options) {
    const std::string& name = named_field(options);
    const Members members = object.members();
    return std::ranges::any_of(members, [&](const auto& each) {
        if (name.empty()) return each.first == "vector" || is_number_list(each.second);
        return each.first == name || element_in(name, each.first) ||
               name.starts_with(each.first + '.') || name.starts_with(each.first + '[');
    });
}

// {"data": [{...}, {...}]}, also within another object, as in the replies of Qdrant.
std::optional<JsonRows> wrapped_rows(const Json& whole, const ReadOptions& options, int depth) {
    for (const auto& [name, value] : whole.members()) {
        if (value.is(JsonKind::object) && depth == 0) {
            if (auto inner = wrapped_rows(value, options, depth + 1)) return inner;
        }
        if (first_in(value) != '{') continue;
        const std::vector<Json> elements = value.elements();
        if (!options.are_payloads &&
            std::ranges::none_of(elements, [&](const Json& each) { return is_row(each, options); }))
            continue;
        if (options.are_payloads && elements.size() != options.rows) continue;
        JsonRows out{{}, cat("the list ", support::quote(name), " of a JSON object")};
        for (const Json& each : elements) out.objects.emplace_back(each.raw());
        return out;
    }
    return std::nullopt;
}

// {"columns": ["id", "vector"], "data": [[1, [0.5, 2]], ...]}
std::optional<JsonRows> split_rows(const Json& whole) {
    if (first_in(whole["columns"]) == 0 || first_in(whole["data"]) != '[') return std::nullopt;
    const std::vector<Json> names = whole["columns"].elements();
    JsonRows out{{}, "JSON with columns and data"};
    for (const Json& row : whole["data"].elements()) {
        const std::vector<Json> cells = row.elements();
        if (cells.size() != names.size()) return std::nullopt;
        std::string& object = out.objects.emplace_back();
        for (size_t i = 0; i < cells.size(); ++i)
            add_member(object, names[i].text(), cells[i].raw());
    }
    return out;
}

// {"id": [1, 2], "embedding": [[...], [...]]}. Lists of another length describe the whole.
std::optional<JsonRows> listed_columns(const Json& whole, const ReadOptions& options) {
    const std::string& name = named_field(options);
    if (!options.id_field.empty() && !whole[options.id_field].is(JsonKind::array))
        return std::nullopt;
    Members members;
    for (const auto& [column, value] : whole.members()) {
        if (column != "included" || !whole.find("ids"))
            members.emplace_back(column, value);  // Chroma's
        for (const auto& [inner, part] : value.members()) {
            if (is_number_matrix(part)) members.emplace_back(cat(column, ".", inner), part);
        }
    }
    const auto main = std::ranges::find_if(members, [&](const auto& each) {
        if (options.are_payloads) return each.second.elements().size() == options.rows;
        if (!name.empty() && each.first != name) return false;
        return options.text_field.empty() ? is_number_matrix(each.second)
                                          : first_in(each.second) == '"';
    });
    if (main == members.end()) return std::nullopt;
    JsonRows out{std::vector<std::string>(main->second.elements().size()),
                 "JSON with a list for each column"};
    for (const auto& [column, value] : members) {
        const std::vector<Json> cells = value.elements();
        if (cells.size() != out.objects.size()) continue;
        for (size_t i = 0; i < cells.size(); ++i)
            add_member(out.objects[i], column, cells[i].raw());
    }
    return out;
}

// {"id": {"0": 1, "1": 2}, "embedding": {"0": [...], "1": [...]}}, as pandas writes by default.
JsonRows keyed_columns(const Members& members) {
    JsonRows out{{}, "JSON with an object for each column"};
    std::map<std::string, size_t> rows;
    for (const auto& [column, cells] : members) {
        for (const auto& [label, cell] : cells.members()) {
            const auto [row, is_new] = rows.try_emplace(label, out.objects.size());
            if (is_new) out.objects.emplace_back();
            if (is_new && !is_row_number(label))
                add_member(out.objects.back(), "index", support::quote(label));
            add_member(out.objects[row->second], column, cell.raw());
        }
    }
    return out;
}

// {"oak": [0.5, 2], ...} or {"oak": {"embedding": [...]}, ...}
JsonRows keyed_rows(const Members& members, const ReadOptions& options) {
    JsonRows out{{}, "JSON with a key for each row"};
    for (const auto& [label, row] : members) {
        std::string& object = out.objects.emplace_back(row_of(row, options));
        if (!row.find("key")) add_member(object, "key", support::quote(label));
    }
    return out;
}

// Returns nothing unless all members are objects.
std::optional<JsonRows> keyed_table(const Json& whole, const Members& members,
                                    const ReadOptions& options) {
    const auto is_object = [](const auto& each) { return each.second.is(JsonKind::object); };
    if (!std::ranges::all_of(members, is_object)) return std::nullopt;
    const Members first = members[0].second.members();
    if (first.empty()) return std::nullopt;
    const auto as_columns = [&] {
        JsonRows out = keyed_columns(members);
        out.is_guess = is_row_number(members[0].first) ||
                       (!is_row_number(first[0].first) && options.are_payloads &&
                        members.size() == first.size());
        return out;
    };
    if (options.are_payloads) {
        const bool has_numbered_rows = is_row_number(first[0].first);
        if (options.rows.value_or(1) == 1 && !has_numbered_rows) return std::nullopt;
        if (first.size() == options.rows && (has_numbered_rows || !is_row_number(members[0].first)))
            return as_columns();
        return members.size() == options.rows ? keyed_rows(members, options) : as_columns();
    }
    const auto is_like_first = [&first](const auto& each) {
        return each.second.find(first[0].first).has_value();
    };
    const auto has_vectors = [](const auto& each) {
        const Members cells = each.second.members();
        return !cells.empty() && std::ranges::all_of(cells, [](const auto& cell) {
            return is_number_list(cell.second) || cell.second.is(JsonKind::null);
        });
    };
    const bool has_field = named_field(options).empty()
                               ? !std::ranges::all_of(members, has_vectors) &&
                                     std::ranges::any_of(members, has_vectors)
                               : is_row(whole, options);
    if (is_row_number(first[0].first) ||
        (has_field && members.size() > 1 && std::ranges::all_of(members, is_like_first)))
        return as_columns();
    const bool has_rows = !is_row(whole, options) && is_row(members[0].second, options);
    return has_rows ? std::optional(keyed_rows(members, options)) : std::nullopt;
}

}  // namespace

std::optional<JsonRows> rows_in(const Json& whole, const ReadOptions& options) {
    const Members members = whole.members();
    if (members.empty() || whole.find("grape_export")) return std::nullopt;
    if (auto rows = keyed_table(whole, members, options)) return rows;
    if (options.are_payloads && options.rows.value_or(1) == 1) return std::nullopt;
    const bool takes_points = !options.are_payloads && named_field(options).empty();
    if (takes_points && whole.find("vector") && !whole["id"].is(JsonKind::array))
        return std::nullopt;
    const bool may_wrap = options.are_payloads || takes_points || !is_row(whole, options);
    if (auto rows = may_wrap ? split_rows(whole) : std::nullopt) return rows;
    if (auto rows = options.are_payloads ? std::nullopt : listed_columns(whole, options))
        return rows;
    if (auto rows = may_wrap ? wrapped_rows(whole, options, 0) : std::nullopt) return rows;
    if (options.are_payloads) return listed_columns(whole, options);
    const auto is_vector = [](const auto& each) { return is_number_list(each.second); };
    if (!takes_points || !std::ranges::all_of(members, is_vector)) return std::nullopt;
    return keyed_rows(members, options);
}

std::string row_of(const Json& element, const ReadOptions& options) {
    if (element.is(JsonKind::object)) return std::string(element.raw());
    const bool is_text = element.is(JsonKind::string);
    std::string name = options.are_payloads ? "" : named_field(options);
    if (name.empty()) name = is_text ? "text" : options.are_payloads ? "label" : "embedding";
    std::string out;
    add_member(out, name, element.raw());
    return out;
}

std::string vector_field_of(const std::deque<std::string>& rows) {
    std::set<std::string> found;
    bool are_points = true;
    for (const std::string& text : rows) {
        const Json row = Json::or_null(text);
        are_points &= row.find("id").has_value();
        for (const auto& [name, value] : row.members()) {
            if (is_number_list(value)) found.insert(name);
            are_points &=
                name == "id" || name == "vector" || name == "payload" || name == "version";
        }
    }
    return found.size() == 1 && !are_points ? *found.begin() : "";
}

}  // namespace grape::cli::input
