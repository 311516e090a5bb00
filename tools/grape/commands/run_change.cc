// The commands `grape delete` and `grape set-payload`.
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/filter_option.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/similar.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

using requests::request_text;
using requests::Session;

support::Exit delete_collection(const std::string& collection, Session& session,
                                support::Output& out) {
    if (!session.request(request_text("delete_collection", collection)).boolean()) {
        throw support::Failure(
            support::Exit::not_found,
            support::cat("there is no collection '", collection, "'",
                         support::did_you_mean(collection, session.collection_names())));
    }
    session.close();
    out.line(out.json() ? "{\"deleted_collection\":" + support::quote(collection) + "}"
                        : "deleted collection '" + collection + "'");
    return support::Exit::ok;
}

// Runs a write on the points that the arguments select. Prints how many points it changed, with the
// given word as past participle and name in JSON.
support::Exit change_points(const syntax::Arguments& arguments, const char* operation,
                            const std::string& members, const std::string& done,
                            support::Output& out) {
    const std::string chosen = requests::chosen_points(arguments);
    Session session(arguments, requests::Access::write);
    const std::string request =
        request_text(operation, arguments.text("COLLECTION"), support::cat(chosen, members));
    uint64_t points = 0;
    try {
        points = session.request(request)["points"].number();
    } catch (const support::Failure& failure) {
        if (failure.reason() != "filter_matches_all") throw;
        throw requests::matches_all_points(arguments);
    }
    if (points == 0) requests::hint_at_fields(arguments, session, out);
    session.close();
    out.line(out.json() ? support::cat("{\"", done, "\":", points, "}")
                        : support::cat(done, " ", support::points_text(points)));
    return support::Exit::ok;
}

}  // namespace

support::Exit run_delete(const syntax::Arguments& arguments, support::Output& out) {
    if (!arguments.has("collection")) {
        return change_points(arguments, "delete_points", "", "deleted", out);
    }
    for (const char* other : {"ID", "where", "filter", "all"}) {
        if (arguments.has(other)) {
            throw arguments.wrong(
                "--collection deletes the collection with all its points; it "
                "takes no ids and no filter");
        }
    }
    Session session(arguments, requests::Access::write);
    return delete_collection(arguments.text("COLLECTION"), session, out);
}

support::Exit run_set_payload(const syntax::Arguments& arguments, support::Output& out) {
    const std::string payload = arguments.text("PAYLOAD");
    if (!support::Json::or_null(payload).is(base::JsonKind::object)) {
        throw support::Failure(support::Exit::invalid,
                               "PAYLOAD: expected a JSON object, such as '{\"seen\": true}'");
    }
    return change_points(arguments, "set_payload", support::cat(",\"payload\":", payload),
                         "changed", out);
}

}  // namespace grape::cli::commands
