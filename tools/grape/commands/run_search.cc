// The command `grape search`.
#include "tools/grape/commands/points_output.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/filter_option.h"
#include "tools/grape/requests/search_query.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

std::string options(const syntax::Arguments& arguments) {
    std::string json;
    if (arguments.has("offset")) {
        json += ",\"offset\":" + std::to_string(arguments.number("offset").value_or(0));
    }
    if (const std::optional<double> threshold = arguments.real("threshold")) {
        json += support::cat(",\"score_threshold\":", *threshold);
    }
    return json + "," + wanted_parts(arguments) + requests::filter_member(arguments);
}

}  // namespace

support::Exit run_search(const syntax::Arguments& arguments, support::Output& out) {
    const requests::SearchQuery query = requests::read_query(arguments);
    requests::Session session(arguments, requests::Access::read);
    const support::Json result = session.on_collection(
        "query_points", requests::query_members(arguments, query, session) + options(arguments),
        query.blobs);
    const std::vector<support::Json> points = result["points"].elements();
    print_points(arguments, points, out);
    if (points.empty()) requests::hint_at_fields(arguments, session, out);
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
