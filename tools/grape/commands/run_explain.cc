// The command `grape explain`.
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/filter_option.h"
#include "tools/grape/requests/search_query.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

// Returns "120", or "100 to 140" if the numbers differ.
std::string range_text(const support::Json& least, const support::Json& most) {
    const std::string from = support::grouped(least.number()), to = support::grouped(most.number());
    return from == to ? from : support::cat(from, " to ", to);
}

std::string search_text(const std::string& strategy) {
    if (strategy == "rows") return "scans the vectors of the matching points";
    if (strategy == "codes") return "scans the quantised vectors of the matching points";
    if (strategy == "graph") return "searches the graph";
    if (strategy == "sparse") return "searches the index of sparse vectors";
    return "scans all vectors";
}

// Adds a line for the stage, and lines for the stages whose results are its input.
void add_stage(const support::Json& stage, const std::string& indent,
               std::vector<std::vector<std::string>>& rows) {
    rows.push_back({indent + stage["method"].text(), support::grouped(stage["candidates"].number()),
                    support::grouped(stage["found"].number()),
                    support::with_decimals(stage["time"].real() * 1000, 3) + " ms"});
    for (const support::Json& each : stage["inputs"].elements()) {
        add_stage(each, indent + "  ", rows);
    }
}

void print_search(const support::Json& plan, support::Output& out) {
    if (!plan.find("stage")) {
        out.line("search: " + search_text(plan["search"].text()));
        return;
    }
    std::vector<std::vector<std::string>> rows = {{"stage", "candidates", "found", "time"}};
    add_stage(plan["stage"], "", rows);
    out.line("");
    out.table(rows);
}

void print_plan(const support::Json& plan, support::Output& out) {
    const bool reads = plan["reads_payloads"].boolean();
    out.line(support::cat("filter: matches ", range_text(plan["matches_min"], plan["matches_max"]),
                          " of ", support::points_text(plan["points"].number()),
                          reads ? "; reads payloads to decide" : "; reads no payloads"));
    print_search(plan, out);
    const std::vector<support::Json> conditions = plan["conditions"].elements();
    if (conditions.empty()) return;
    out.line("");
    std::vector<std::vector<std::string>> rows = {
        {"condition", "field", "index", "estimate", "matches"}};
    for (const support::Json& each : conditions) {
        const bool indexed = !each["index"].is(base::JsonKind::null);
        rows.push_back({each["condition"].text(), each["about"].text(),
                        indexed ? each["index"].text() : "none",
                        indexed ? range_text(each["min"], each["max"]) : "",
                        range_text(each["matches_min"], each["matches_max"])});
    }
    out.table(rows);
}

}  // namespace

support::Exit run_explain(const syntax::Arguments& arguments, support::Output& out) {
    requests::SearchQuery query;
    if (requests::has_query(arguments)) query = requests::read_query(arguments);
    requests::Session session(arguments, requests::Access::read);
    const support::Json plan = session.on_collection(
        "explain",
        requests::query_members(arguments, query, session) + requests::filter_member(arguments),
        query.blobs);
    if (out.json()) {
        out.line(plan.raw());
    } else {
        print_plan(plan, out);
    }
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
