// The commands `grape verify`, `grape health` and `grape salvage`.
#include "tools/grape/run.h"
#include "tools/grape/session.h"
#include "tools/grape/support/text.h"

namespace grape::cli {
namespace {

size_t print_problems(const support::Json& result, support::Output& out) {
    const std::vector<support::Json> problems = result["problems"].elements();
    for (const support::Json& problem : problems) out.line("problem: " + problem.text());
    return problems.size();
}

support::Exit verify_open_database(const Arguments& arguments, support::Output& out) {
    Session session(arguments, Access::read);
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
support::Exit run_verify(const Arguments& arguments, support::Output& out) {
    try {
        return verify_open_database(arguments, out);
    } catch (const support::Failure& failure) {
        if (failure.code() != support::Exit::damaged) throw;
        const Result<Buffer> report =
            Database::salvage(arguments.text("DATABASE"), "", database_key());
        if (!report) throw;
        const support::Json found = support::Json::of(report->view());
        if (out.json()) {
            out.line(support::cat("{\"problems\":", found["problems"].raw(), "}"));
        } else {
            print_problems(found, out);
        }
        out.finish();
        throw support::Failure(failure.code(),
                               failure.message() + "; `grape salvage` copies what is intact",
                               failure.status());
    }
}

support::Exit run_health(const Arguments& arguments, support::Output& out) {
    Session session(arguments, Access::read);
    const Health health = must(session.database().health());
    if (out.json()) {
        out.line(health.report.view());
    } else {
        const support::Json report = support::Json::of(health.report.view());
        std::vector<std::vector<std::string>> rows = {{"check", "level", "message"}};
        for (const char* name : {"store", "background", "memory", "disk"}) {
            const support::Json check = report["checks"][name];
            rows.push_back({name, check["level"].text(), check["message"].text()});
        }
        out.table(rows);
    }
    return health.level == GRAPE_HEALTH_CRITICAL ? support::Exit::io : support::Exit::ok;
}

support::Exit run_salvage(const Arguments& arguments, support::Output& out) {
    const std::string copy = arguments.text("COPY");
    if (copy.empty()) throw support::Failure(support::Exit::usage, "COPY: must not be empty");
    const Buffer bytes = must(Database::salvage(arguments.text("DATABASE"), copy, database_key()));
    const support::Json report = support::Json::of(bytes.view());
    if (out.json()) {
        out.line(bytes.view());
        return support::Exit::ok;
    }
    print_problems(report, out);
    std::vector<std::vector<std::string>> rows = {{"collection", "points"}};
    for (const support::Json& each : report["collections"].elements()) {
        const uint64_t points = each["points"].number(), suspects = each["suspect_points"].number();
        if (points != 0 || suspects == 0)
            rows.push_back({each["name"].text(), support::grouped(points)});
        if (suspects != 0)
            rows.push_back({each["suspect_name"].text(), support::grouped(suspects)});
    }
    out.table(rows);
    return support::Exit::ok;
}

}  // namespace grape::cli
