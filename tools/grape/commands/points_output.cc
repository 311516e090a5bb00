#include "tools/grape/commands/points_output.h"

#include <algorithm>
#include <iterator>

#include "core/base/utf8.h"
#include "tools/grape/requests/payload_fields.h"
#include "tools/grape/support/terminal.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

using support::Json;

// Columns of a table that a payload field needs at least, with the gap before it.
constexpr size_t kFieldColumns = 12;

// Returns the paths of --payload, or nothing if it selects all fields or none.
std::vector<std::string> wanted_paths(const syntax::Arguments& arguments) {
    const std::string text = arguments.text_or("payload", "all");
    if (text == "all" || text == "none") return {};
    // Paths may contain quoted names. A comma within quotes does not separate paths.
    return support::split(text, ',', /*quotes=*/true);
}

// Returns the keys of a path such as a.b. A path with quotes or brackets can select several values,
// so its column shows the whole field.
std::vector<std::string> keys_of(const std::string& path) {
    if (path.find_first_of("[\"") != std::string::npos) return {requests::first_key(path)};
    return support::split(path, '.');
}

// Returns whether a payload field contains the id of the point, which is shown anyway. Such fields
// come from `grape import --payloads --id-field id`.
bool repeats_id(const Json& point, const std::string& name, const Json& value) {
    return name == "id" && value.raw() == point["id"].raw();
}

struct Field {
    std::string name;
    std::vector<std::string> keys;
    size_t points = 0;  // that have this field
};

std::vector<Field> fields_of(const syntax::Arguments& arguments, const std::vector<Json>& points) {
    std::vector<Field> fields;
    const auto add = [&](const std::string& name, std::vector<std::string> keys) {
        auto field = std::find_if(fields.begin(), fields.end(),
                                  [&](const Field& each) { return each.keys == keys; });
        if (field == fields.end()) field = fields.insert(field, {name, std::move(keys)});
        ++field->points;
    };
    for (const std::string& path : wanted_paths(arguments)) {
        const std::vector<std::string> keys = keys_of(path);
        add(keys.size() == 1 ? keys[0] : path, keys);
    }
    if (!fields.empty()) return fields;
    for (const Json& point : points) {
        for (const auto& [name, value] : point["payload"].members()) {
            if (!repeats_id(point, name, value) && name != kMatchesKey) add(name, {name});
        }
    }
    return fields;
}

// If the terminal has no room for all fields, removes those that the fewest points have, and says
// so.
void limit_fields(std::vector<Field>& fields, const support::Output& out) {
    const size_t most = std::max<size_t>(1, out.columns() / kFieldColumns - 1);
    std::string hidden;
    while (fields.size() > most) {
        const auto rarest =
            std::min_element(fields.rbegin(), fields.rend(),
                             [](const Field& a, const Field& b) { return a.points < b.points; });
        hidden = support::cat(rarest->name, hidden.empty() ? "" : ", ", hidden);
        fields.erase(std::next(rarest).base());
    }
    if (!hidden.empty()) {
        out.hint(support::cat("more fields: ", hidden, "; choose fields with --payload"));
    }
}

// Returns text on one line, a list of texts separated by commas, and any other value as JSON.
std::string cell_text(const Json& value) {
    const std::vector<Json> elements = value.elements();
    const bool texts =
        !elements.empty() && std::all_of(elements.begin(), elements.end(), [](const Json& each) {
            return each.is(base::JsonKind::string);
        });
    std::string text;
    for (const Json& each : elements)
        text += support::cat(&each == elements.data() ? "" : ", ", each.text());
    if (!texts) text = value.text();
    std::replace_if(
        text.begin(), text.end(), [](char c) { return c == '\n' || c == '\r' || c == '\t'; }, ' ');
    return text;
}

std::string field_text(const Json& point, const Field& field) {
    std::optional<Json> value = point.find("payload");
    for (const std::string& key : field.keys) {
        if (value) value = value->find(key);
    }
    return value ? cell_text(*value) : "";
}

// FILE:LINE is the form that editors and terminals open.
std::string place_of_passage(const Json& payload) {
    std::string place = payload["file"].text();
    if (payload["page"].number() != 0) {
        place += support::cat(", page ", payload["page"].raw());
    } else if (payload["line"].number() != 0) {
        place += support::cat(":", payload["line"].raw());
    }
    const Json heading = payload["heading"];
    return heading.is(base::JsonKind::string) ? support::cat(place, "  ", heading.text()) : place;
}

// Returns whether all points have the fields that the import of documents gives them.
bool are_passages(const std::vector<Json>& points) {
    return std::ranges::all_of(points, [](const Json& point) {
        const Json payload = point["payload"];
        return payload["file"].is(base::JsonKind::string) &&
               payload["text"].is(base::JsonKind::string) && payload.find("hash") &&
               payload.find("folder");
    });
}

// Returns printable lines.
std::vector<support::MarkedText> lines_of_passage(const Json& payload) {
    const std::string text = payload["text"].text();
    const std::vector<Json> matches = payload[kMatchesKey]["text"].elements();
    auto match = matches.begin();
    std::vector<support::MarkedText> lines(1);
    for (size_t at = 0, end = 0, position = 0; at < text.size(); at = end, ++position) {
        for (++end; end < text.size() && (text[end] & 0xC0) == 0x80;) ++end;
        while (match != matches.end() && (*match)["end"].number() <= position) ++match;
        const bool is_marked = match != matches.end() && (*match)["start"].number() <= position;
        if (text[at] == '\n') lines.emplace_back();
        if (text[at] == '\n' || text[at] == '\r') continue;
        support::MarkedText& line = lines.back();
        line.text += text[at] == '\t' ? " " : base::printable(text.substr(at, end - at));
        line.marks.resize(line.text.size(), is_marked ? '^' : ' ');
    }
    return lines;
}

void print_passages(const std::vector<Json>& points, support::Output& out) {
    constexpr std::string_view kIndent = "    ";
    const size_t columns = std::clamp<size_t>(out.columns(), 20, 120) - kIndent.size();
    for (const Json& point : points) {
        if (&point != points.data()) out.line("");
        out.line(support::cat(place_of_passage(point["payload"]), "  (",
                              support::with_decimals(point["score"].real(), 2), ")"));
        for (const support::MarkedText& line : lines_of_passage(point["payload"])) {
            if (line.text.empty()) out.line("");
            for (const std::string_view part : support::wrapped(line.text, columns)) {
                const auto begin = static_cast<size_t>(part.data() - line.text.data());
                out.marked_line({support::cat(kIndent, part),
                                 support::cat(kIndent, line.marks.substr(begin, part.size()))});
            }
        }
    }
}

void print_lines(const std::vector<Json>& points, support::Output& out) {
    for (const Json& point : points) out.line(point.raw());
}

}  // namespace

std::string wanted_parts(const syntax::Arguments& arguments) {
    std::string json = arguments.has("vectors") ? "\"with_vector\":true," : "";
    json += "\"with_payload\":";
    const std::vector<std::string> paths = wanted_paths(arguments);
    if (paths.empty()) return json + (arguments.text("payload") == "none" ? "false" : "true");
    return support::cat(json, "[", support::join(paths, ",", support::quote), "]");
}

void print_points(const syntax::Arguments& arguments, const std::vector<Json>& points,
                  support::Output& out) {
    if (points.empty()) out.hint("no points");
    if (out.json_lines() || points.empty()) return print_lines(points, out);
    const bool scored = points[0].find("score").has_value();
    if (scored && !arguments.has("payload") && !arguments.has("vectors") && are_passages(points))
        return print_passages(points, out);
    std::vector<Field> fields = fields_of(arguments, points);
    limit_fields(fields, out);
    std::vector<std::vector<std::string>> rows(1);
    if (scored) rows[0].emplace_back("score");
    rows[0].emplace_back("id");
    for (const Field& field : fields) rows[0].push_back(field.name);
    if (arguments.has("vectors")) rows[0].emplace_back("vector");
    for (const Json& point : points) {
        std::vector<std::string>& row = rows.emplace_back();
        if (scored) row.push_back(support::with_decimals(point["score"].real(), 4));
        row.push_back(point["id"].text());
        for (const Field& field : fields) row.push_back(field_text(point, field));
        if (arguments.has("vectors")) row.emplace_back(point["vector"].raw());
    }
    out.fitted_table(rows);
}

void print_whole_points(const std::vector<Json>& points, support::Output& out) {
    if (out.json_lines()) return print_lines(points, out);
    for (size_t i = 0; i < points.size(); ++i) {
        if (i > 0) out.line("");
        std::vector<std::vector<std::string>> rows = {{"id", points[i]["id"].text()}};
        for (const auto& [name, value] : points[i]["payload"].members()) {
            if (!repeats_id(points[i], name, value)) rows.push_back({name, cell_text(value)});
        }
        if (const std::optional<Json> vector = points[i].find("vector")) {
            rows.push_back({"vector", std::string(vector->raw())});
        }
        out.table(rows);
    }
}

}  // namespace grape::cli::commands
