// The commands `grape get`, `count`, `scroll` and `facet`.
#include "tools/grape/commands/points_output.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/filter_option.h"
#include "tools/grape/requests/payload_fields.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

using requests::Session;

constexpr uint64_t kPageDefault = 20;
constexpr uint64_t kPageOfAll = 1000;
constexpr uint64_t kValuesDefault = 10;

support::Json scroll_page(const syntax::Arguments& arguments, Session& session, uint64_t limit,
                          const std::string& from, const std::string& filter) {
    std::string members = "\"limit\":" + std::to_string(limit) + ",";
    if (!from.empty()) members += "\"offset\":" + from + ",";
    return session.on_collection("scroll_points", members + wanted_parts(arguments) + filter);
}

// Prints all pages, each before it requests the next one.
void scroll_all(const syntax::Arguments& arguments, Session& session, std::string from,
                const std::string& filter, support::Output& out) {
    while (true) {
        const support::Json page = scroll_page(arguments, session, kPageOfAll, from, filter);
        const std::vector<support::Json> points = page["points"].elements();
        if (!points.empty()) print_points(arguments, points, out);
        const support::Json next = page["next_page_offset"];
        if (next.is(base::JsonKind::null)) return;
        from = next.raw();
    }
}

// Explains why facet counts none of the values that the field has.
void hint_at_uncounted(const syntax::Arguments& arguments, Session& session,
                       const support::Output& out) {
    const std::string field = arguments.text("FIELD");
    const std::set<std::string> types = requests::index_types(field, session);
    if (types.empty()) return;
    const bool numbers = types.count("float") == types.size();
    if (!numbers && types.count("geo") + types.count("object") != types.size()) return;
    out.hint(support::cat("'", field, "' contains ", numbers ? "fractional numbers" : "objects",
                          ", which facet does not count"));
}

}  // namespace

support::Exit run_get(const syntax::Arguments& arguments, support::Output& out) {
    const std::vector<std::string> typed = arguments.list("ID");
    Session session(arguments, requests::Access::read);
    const support::Json result = session.on_collection(
        "get_points", "\"ids\":" + requests::id_list(typed) + "," + wanted_parts(arguments));
    const std::vector<support::Json> points = result.elements();
    print_whole_points(points, out);
    // The reply omits points that do not exist. Compare numbers, not ids: a UUID may be spelled
    // differently.
    const size_t missing = typed.size() - std::min(typed.size(), points.size());
    if (missing == 0) return support::Exit::ok;
    out.finish();
    const std::string which =
        typed.size() == 1 ? "there is no point " + typed[0]
                          : support::cat(missing, " of ", typed.size(), " points do not exist");
    throw support::Failure(support::Exit::not_found, "ID: " + which);
}

support::Exit run_count(const syntax::Arguments& arguments, support::Output& out) {
    const std::string filter = requests::filter_member(arguments);
    Session session(arguments, requests::Access::read);
    const support::Json result =
        session.on_collection("count_points", filter.empty() ? filter : filter.substr(1));
    const bool none = result["count"].number() == 0;
    out.line(out.json() ? result.raw() : result["count"].raw());
    if (none) requests::hint_at_fields(arguments, session, out);
    return support::Exit::ok;
}

support::Exit run_scroll(const syntax::Arguments& arguments, support::Output& out) {
    const bool lists_all = arguments.has_one_of({"all", "limit"}) && arguments.has("all");
    const std::string from = arguments.has("from") ? requests::id_json(arguments.text("from")) : "";
    const std::string filter = requests::filter_member(arguments);
    Session session(arguments, requests::Access::read);
    if (lists_all) {
        scroll_all(arguments, session, from, filter, out);
        return support::Exit::ok;
    }
    const uint64_t limit = arguments.number("limit").value_or(kPageDefault);
    const support::Json page = scroll_page(arguments, session, limit, from, filter);
    const std::vector<support::Json> points = page["points"].elements();
    print_points(arguments, points, out);
    const support::Json next = page["next_page_offset"];
    if (!next.is(base::JsonKind::null)) {
        out.finish();
        out.hint("more points follow; for the next page, use --from '" + next.text() + "'");
    }
    if (points.empty()) requests::hint_at_fields(arguments, session, out);
    return support::Exit::ok;
}

support::Exit run_facet(const syntax::Arguments& arguments, support::Output& out) {
    const std::optional<uint64_t> limit = arguments.number("limit");
    // Without --limit, one more value is requested, to see whether there are more.
    const std::string members = support::cat("\"key\":", support::quote(arguments.text("FIELD")),
                                             ",\"limit\":", limit.value_or(kValuesDefault + 1),
                                             requests::filter_member(arguments));
    Session session(arguments, requests::Access::read);
    const support::Json result = session.on_collection("facet", members);
    std::vector<support::Json> hits = result["hits"].elements();
    const bool more = !limit && hits.size() > kValuesDefault;
    if (more) hits.pop_back();
    if (hits.empty()) {
        out.hint("no values");
        requests::hint_at_fields(arguments, session, out);
        if (!out.json()) hint_at_uncounted(arguments, session, out);
        return support::Exit::ok;
    }
    std::vector<std::vector<std::string>> rows = {{"count", arguments.text("FIELD")}};
    for (const support::Json& hit : hits) {
        if (out.json_lines()) out.line(hit.raw());
        rows.push_back({support::grouped(hit["count"].number()), hit["value"].text()});
    }
    if (!out.json_lines()) out.fitted_table(rows);
    if (more) {
        out.finish();
        out.hint("there are more values; to show them, use --limit");
    }
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
