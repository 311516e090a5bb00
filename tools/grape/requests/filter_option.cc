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

// The user may have meant one key with dots.
std::string advice_for(const std::string& field, std::vector<std::string> known) {
    if (std::ranges::count(known, field) != 0)
        return support::cat("; did you mean ", path_of_key(field), " with its quotes?");
    std::ranges::transform(known, known.begin(), path_of_key);
    return support::did_you_mean(first_key(field), known);
}

// `condition` is a part of the JSON that --where stands for.
void hint_at_types(const base::JsonValue& condition, Session& session, const support::Output& out) {
    const base::JsonValue* key = condition.find("key");
    if (key == nullptr) {
        for (const auto& [name, clause] : condition.members()) {
            if (name == "must_not") continue;
            for (const base::JsonValue& each : clause.items()) hint_at_types(each, session, out);
        }
        return;
    }
    const base::JsonValue* check = condition.find("match");
    if (check == nullptr) check = condition.find("range");
    if (check == nullptr) return;
    const base::JsonValue& given = check->members().front().second;
    const base::JsonValue& value = given.is(base::JsonKind::array) ? given.items().front() : given;
    const std::set<std::string> types = index_types(key->as_string(), session);
    const bool has_numbers = types.contains("integer") || types.contains("float");
    const bool is_text = value.is(base::JsonKind::string);
    const bool fits =
        value.is_number() ? has_numbers : types.contains(is_text ? "keyword" : "bool");
    if (fits || types.empty()) return;
    out.hint(support::cat("'", key->as_string(), "' is compared with ", value.kind_name(),
                          ", but its first values are ",
                          has_numbers                 ? "numbers; write them without quotes"
                          : types.contains("keyword") ? "text; write it in quotes"
                          : types.contains("bool")    ? "true or false, without quotes"
                                                      : "objects"));
}

}  // namespace

std::string filter_member(const syntax::Arguments& arguments) {
    if (!arguments.has_one_of({"where", "filter"})) return {};
    return support::cat(",\"filter\":", filter_text(arguments));
}

std::string chosen_points(const syntax::Arguments& arguments) {
    const std::vector<std::string> ids = arguments.list("ID");
    const bool filtered = arguments.has("where") || arguments.has("filter");
    if (int{!ids.empty()} + int{filtered} + int{arguments.has("all")} != 1) {
        throw arguments.wrong("ID, --where, --filter or --all: exactly one is required");
    }
    if (!ids.empty()) return support::cat("\"points\":", id_list(ids));
    if (!filtered) return "\"filter\":{}";
    const std::string text = filter_text(arguments);
    // The library allows {} and {"must": []}, but here they take --all. It reports other problems.
    const base::Result<base::JsonValue> read = base::parse_json(text);
    const auto is_unset = [](const base::JsonValue::Member& each) {
        return each.second.is(base::JsonKind::null) ||
               (each.second.is(base::JsonKind::array) && each.second.items().empty());
    };
    if (read.ok() && std::ranges::all_of(read->members(), is_unset))
        throw matches_all_points(arguments);
    return "\"filter\":" + text;
}

support::Failure matches_all_points(const syntax::Arguments& arguments) {
    return arguments.wrong(support::cat(arguments.has("where") ? "--where" : "--filter",
                                        ": matches all points; use --all if you mean that"));
}

void hint_at_fields(const syntax::Arguments& arguments, Session& session,
                    const support::Output& out) {
    std::vector<std::string> fields;
    if (arguments.has("where")) fields = where_of(arguments).fields;
    if (arguments.has("FIELD")) fields.push_back(arguments.text("FIELD"));
    if (fields.empty() || out.json()) return;
    const std::vector<std::string> known = field_names(session);
    if (known.empty()) return;
    if (arguments.has("where")) {
        const base::Result<base::JsonValue> filter = base::parse_json(where_of(arguments).json);
        if (filter.ok()) hint_at_types(*filter, session, out);
    }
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
