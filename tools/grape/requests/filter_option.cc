#include "tools/grape/requests/filter_option.h"

#include <algorithm>

#include "core/where/expression.h"
#include "tools/grape/input/standard_input.h"
#include "tools/grape/requests/payload_fields.h"
#include "tools/grape/support/failure.h"
#include "tools/grape/support/json.h"
#include "tools/grape/support/similar.h"
#include "tools/grape/support/text.h"

namespace grape::cli::requests {
namespace {

where::Filter where_of(const syntax::Arguments& arguments) {
    base::Result<where::Filter> filter = where::translate(arguments.text("where"));
    if (filter.ok()) return std::move(filter).value();
    throw support::Failure(support::Exit::invalid, "--where: " + filter.status().message());
}

std::string filter_text(const syntax::Arguments& arguments) {
    if (arguments.has("where")) return where_of(arguments).json;
    std::string text = arguments.text("filter");
    if (text == "-") text = input::read_standard_input();
    const base::Result<base::JsonParts> read = base::split_json(text);
    if (!read.ok()) {
        const char* const advice =
            text.find('{') == std::string::npos ? "; for an expression, use --where" : "";
        throw support::Failure(support::Exit::invalid,
                               support::cat("--filter: ", read.status().message(), advice));
    }
    if (read->value.kind != base::JsonKind::object) {
        throw support::Failure(support::Exit::invalid,
                               "--filter: expected a JSON object, for example {\"must\": ...}");
    }
    return text;
}

bool is_clause(std::string_view name) {
    return name == "must" || name == "should" || name == "must_not" || name == "min_should";
}

// Returns a part with the same meaning that the library's guard does not take for a missing value,
// or null. `name` is the member that has the part. No replacement hides that a filter matches all
// points. A range without bounds is true for more points than any intended one, and an empty
// min_should for fewer, so each is accepted only where the write then changes fewer points.
const char* replacement_for(const support::Json& part, std::string_view name, bool is_negated) {
    if (part.is(base::JsonKind::array)) {
        if (!part.elements().empty()) return nullptr;
        if (name == "should") return "[{}]";
        return name == "conditions" && !is_negated ? R"([{"must_not":{}}])" : nullptr;
    }
    const auto members = part.members();
    const auto is_null = [](const auto& each) { return each.second.is(base::JsonKind::null); };
    if (!part.is(base::JsonKind::object) || !std::ranges::all_of(members, is_null)) return nullptr;
    if (is_negated && name == "range") return R"({"gte":-1.7976931348623157e308})";
    if (is_negated && name == "values_count") return R"({"gte":0})";
    const auto has_clause = [](const auto& each) { return is_clause(each.first); };
    return !members.empty() && std::ranges::all_of(members, has_clause) ? R"({"must":[]})"
                                                                        : nullptr;
}

// Applies replacement_for() to all parts of a filter, and adds a warning for each replacement.
std::string without_empty_parts(const support::Json& part, std::string_view name,
                                const std::string& path, bool is_negated,
                                std::vector<std::string>& warnings) {
    if (const char* replacement = replacement_for(part, name, is_negated)) {
        warnings.push_back(support::cat(path, " has no value, so it matches ",
                                        name == "conditions" ? "no point"
                                        : name == "range"    ? "every number"
                                                             : "every point"));
        return replacement;
    }
    const bool is_array = part.is(base::JsonKind::array);
    const bool has_conditions = name.empty() || is_clause(name) || name == "conditions" ||
                                name == "nested" || name == "filter";
    if (!has_conditions || (!is_array && !part.is(base::JsonKind::object)))
        return std::string(part.raw());
    std::string inner;
    size_t position = 0;
    for (const support::Json& each : part.elements()) {
        const std::string here = support::cat(path, '[', position++, ']');
        inner += support::cat(inner.empty() ? "" : ",",
                              without_empty_parts(each, "", here, is_negated, warnings));
    }
    for (const auto& [key, each] : part.members()) {
        inner += support::cat(inner.empty() ? "" : ",", support::quote(key), ":",
                              without_empty_parts(each, key, support::cat(path, '.', key),
                                                  is_negated != (key == "must_not"), warnings));
    }
    return support::cat(is_array ? '[' : '{', inner, is_array ? ']' : '}');
}

// The user may have meant one key with dots.
std::string advice_for(const std::string& field, std::vector<std::string> known) {
    if (std::ranges::count(known, field) != 0)
        return support::cat("; did you mean ", path_of_key(field), " with its quotes?");
    std::ranges::transform(known, known.begin(), path_of_key);
    return support::did_you_mean(first_key(field), known);
}

}  // namespace

std::string filter_member(const syntax::Arguments& arguments) {
    if (!arguments.has_one_of({"where", "filter"})) return {};
    return support::cat(",\"filter\":", filter_text(arguments));
}

std::string chosen_points(const syntax::Arguments& arguments, std::vector<std::string>& warnings) {
    const std::vector<std::string> ids = arguments.list("ID");
    const bool filtered = arguments.has("where") || arguments.has("filter");
    if (int{!ids.empty()} + int{filtered} + int{arguments.has("all")} != 1) {
        throw arguments.wrong("ID, --where, --filter or --all: exactly one is required");
    }
    if (!ids.empty()) return support::cat("\"points\":", id_list(ids));
    if (!filtered) return "\"filter\":{}";
    const std::string text = filter_text(arguments);
    // Parsing also limits the depth. The library reports what is wrong.
    const base::Result<base::JsonValue> read = base::parse_json(text);
    if (!read.ok()) return "\"filter\":" + text;
    // The guard of the library allows {}, but here that takes --all.
    if (read->members().empty()) {
        throw arguments.wrong("--filter: matches all points; use --all if you mean that");
    }
    return "\"filter\":" +
           without_empty_parts(support::Json::of(text), "", "filter", false, warnings);
}

void refuse_misspelt_fields(const syntax::Arguments& arguments, Session& session) {
    if (!arguments.has("where")) return;
    const where::Filter filter = where_of(arguments);
    std::vector<std::string> known = field_names(session);
    // set-payload may select the points that do not have its new field yet.
    const std::string payload = arguments.text("PAYLOAD");
    for (const auto& [name, value] : support::Json::or_null(payload).members())
        known.push_back(name);
    for (const std::string& field : filter.fields) {
        const std::string key = first_key(field);
        if (std::find(known.begin(), known.end(), key) != known.end()) continue;
        const std::string advice = advice_for(field, known);
        if (advice.empty() || !index_types(field, session).empty()) continue;
        const support::Json counted =
            session.on_collection("count_points", "\"filter\":" + filter.json);
        if (counted["count"].number() == 0) return;
        throw support::Failure(support::Exit::invalid,
                               support::cat("--where: no point has a value for '", key, "'", advice,
                                            " To skip this check, use --filter"));
    }
}

void hint_at_fields(const syntax::Arguments& arguments, Session& session,
                    const support::Output& out) {
    std::vector<std::string> fields;
    if (arguments.has("where")) fields = where_of(arguments).fields;
    if (arguments.has("FIELD")) fields.push_back(arguments.text("FIELD"));
    if (fields.empty() || out.json()) return;
    const std::vector<std::string> known = field_names(session);
    if (known.empty()) return;
    for (const std::string& field : fields) {
        const std::string key = first_key(field);
        if (std::find(known.begin(), known.end(), key) != known.end()) continue;
        const std::string advice =
            key == "id" ? "; `grape get` shows points by their ids" : advice_for(field, known);
        out.hint(support::cat("the first ", kSampledPoints, " points have no field '", key, "'",
                              advice));
    }
}

}  // namespace grape::cli::requests
