// The commands `grape verify` and `grape health`.
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

size_t print_problems(const support::Json& result, support::Output& out) {
    const std::vector<support::Json> problems = result["problems"].elements();
    for (const support::Json& problem : problems) out.line("problem: " + problem.text());
    return problems.size();
}

support::Exit verify_open_database(const syntax::Arguments& arguments, support::Output& out) {
    requests::Session session(arguments, requests::Access::read);
    const support::Json result = session.request("{\"verify\":{}}");
    if (out.json()) {
        out.line(result.raw());
    } else {
        const size_t problems = print_problems(result, out);
        out.line("checked " + support::points_text(result["points"].number()) + ", " +
                 support::grouped(result["keys"].number()) + " keys, " +
                 support::grouped(result["commits"].number()) + " commits, " +
                 support::grouped(result["pages"].number()) + " pages in " +
                 support::grouped(result["files"].number()) +
                 " files: " + (problems == 0 ? "no" : std::to_string(problems)) +
                 (problems == 1 ? " problem" : " problems"));
    }
    return result["problems"].elements().empty() ? support::Exit::ok : support::Exit::damaged;
}

}  // namespace

// Opening stops at the first damage. Salvaging finds the rest.
support::Exit run_verify(const syntax::Arguments& arguments, support::Output& out) {
    try {
        return verify_open_database(arguments, out);
    } catch (const support::Failure& failure) {
        if (failure.code() != support::Exit::damaged) throw;
        const Result<Buffer> report =
            Database::salvage(arguments.text("DATABASE"), "", requests::database_key());
        if (!report) throw;
        const support::Json found = support::Json::of(report->view());
        if (out.json()) {
            out.line(support::cat("{\"problems\":", found["problems"].raw(), "}"));
        } else {
            print_problems(found, out);
        }
        out.finish();
        throw failure.reworded(failure.message() + "; `grape salvage` copies what is intact");
    }
}

support::Exit run_health(const syntax::Arguments& arguments, support::Output& out) {
    requests::Session session(arguments, requests::Access::read);
    const Health health = requests::must(session.database().health());
    if (out.json()) {
        out.line(health.report.view());
    } else {
        const support::Json report = support::Json::of(health.report.view());
        std::vector<std::vector<std::string>> rows = {{"check", "level", "message"}};
        for (const char* name :
             {"store", "background", "memory", "disk", "search", "archive", "cluster"}) {
            const support::Json check = report["checks"][name];
            if (!check.is(base::JsonKind::object)) continue;
            rows.push_back({name, check["level"].text(), check["message"].text()});
        }
        out.table(rows);
    }
    return health.level == GRAPE_HEALTH_CRITICAL ? support::Exit::io : support::Exit::ok;
}

}  // namespace grape::cli::commands
