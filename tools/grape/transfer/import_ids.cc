#include "tools/grape/transfer/import_ids.h"

#include "tools/grape/support/output.h"
#include "tools/grape/support/text.h"

namespace grape::cli::transfer {
namespace {

using requests::Session;

// Returns the first point whose id is at least `id`. Numbers come first, then UUIDs, then other
// strings.
std::optional<support::Json> point_from(Session& session, uint64_t id) {
    const support::Json page = session.on_collection(
        "scroll_points", support::cat("\"limit\":1,\"with_payload\":false,\"offset\":", id));
    const std::vector<support::Json> points = page["points"].elements();
    return points.empty() ? std::nullopt : std::optional(points[0]);
}

// Returns the greatest numeric id, or nothing if there is none. Finds it with one request per bit.
std::optional<uint64_t> greatest_number(Session& session) {
    const auto has_number_from = [&](uint64_t id) {
        const std::optional<support::Json> point = point_from(session, id);
        return point && !(*point)["id"].is(base::JsonKind::string);
    };
    if (!has_number_from(0)) return std::nullopt;
    uint64_t greatest = 0;
    for (uint64_t bit = uint64_t{1} << 63; bit != 0; bit >>= 1) {
        if (has_number_from(greatest | bit)) greatest |= bit;
    }
    return greatest;
}

support::Failure refusal(Session& session, const std::string& collection, uint64_t first,
                         uint64_t next) {
    const support::Json counted = session.on_collection("count_points");
    std::string text = support::cat("collection '", collection, "' already has ",
                                    support::points_text(counted["count"].number()),
                                    ": use --append to number the ", "new points from ", next,
                                    ", --replace to overwrite ", "from ", first);
    if (next > first) {
        text += support::cat(", or --skip ", next, " to resume an interrupted import");
    }
    return support::Failure(support::Exit::exists, text);
}

}  // namespace

void choose_ids(const syntax::Arguments& arguments, Session& session, PointSource& source) {
    if (!source.next_id() || arguments.has("first-id") || arguments.has("replace")) return;
    const std::string collection = arguments.text("COLLECTION");
    const uint64_t first = *source.next_id();
    const bool append = arguments.has("append");
    if (!append && !point_from(session, first)) return;
    const std::optional<uint64_t> greatest = greatest_number(session);
    if (greatest && *greatest >= UINT64_MAX - source.total()) {
        throw support::Failure(support::Exit::invalid,
                               support::cat("no ids are left after the largest numeric id, ",
                                            *greatest, "; use --first-id"));
    }
    const uint64_t next = greatest ? *greatest + 1 : 0;
    if (!append) throw refusal(session, collection, first, next);
    source.number_from(next);
}

}  // namespace grape::cli::transfer
