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
    // The guard of the library allows {}, but here that takes --all.
    const std::string member = filter_member(arguments).substr(1);
    const base::Result<base::JsonValue> read = base::parse_json(support::cat("{", member, "}"));
    if (read.ok() && read->find("filter")->members().empty()) {
        throw arguments.wrong("--filter: matches all points; use --all if you mean that");
    }
    return member;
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
