// The command `grape salvage`.
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {

support::Exit run_salvage(const syntax::Arguments& arguments, support::Output& out) {
    const std::string copy = arguments.text("COPY");
    if (copy.empty()) throw support::Failure(support::Exit::usage, "COPY: must not be empty");
    const Buffer bytes = requests::must(
        Database::salvage(arguments.text("DATABASE"), copy, requests::database_key()));
    const support::Json report = support::Json::of(bytes.view());
    if (out.json()) {
        out.line(bytes.view());
        return support::Exit::ok;
    }
    for (const support::Json& problem : report["problems"].elements()) {
        out.line("problem: " + problem.text());
    }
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

}  // namespace grape::cli::commands
