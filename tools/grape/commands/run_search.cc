// The command `grape search`.
#include <algorithm>
#include <numeric>
#include <span>

#include "tools/grape/commands/points_output.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/filter_option.h"
#include "tools/grape/requests/payload_fields.h"
#include "tools/grape/requests/search_query.h"
#include "tools/grape/support/embedder.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

std::string options(const syntax::Arguments& arguments) {
    std::string json;
    if (arguments.has("offset") && !arguments.has("rerank")) {
        json += ",\"offset\":" + std::to_string(arguments.number("offset").value_or(0));
    }
    if (const std::optional<double> threshold = arguments.real("threshold")) {
        json += support::cat(",\"score_threshold\":", *threshold);
    }
    return json + "," + wanted_parts(arguments) + requests::filter_member(arguments);
}

// Asks for the positions of the words, if the results may be shown as passages.
std::string matches_member(const syntax::Arguments& arguments, const support::Output& out,
                           requests::Session& session) {
    const bool may_mark = out.has_styles() && arguments.has("text") && !arguments.has("payload") &&
                          !arguments.has("vectors") &&
                          !requests::field_to_rank(arguments, true, session).empty();
    return may_mark ? support::cat(",\"matches_key\":", support::quote(kMatchesKey)) : "";
}

// Returns the strings at a path such as a.b or a[].b, each on a line.
std::string texts_at(const support::Json& value, std::span<const std::string> keys) {
    if (value.is(base::JsonKind::array)) {
        return support::join(value.elements(), "\n",
                             [keys](const support::Json& each) { return texts_at(each, keys); });
    }
    if (!keys.empty()) return texts_at(value[requests::first_key(keys[0])], keys.subspan(1));
    return value.is(base::JsonKind::null) ? "" : value.text();
}

// The results that --rerank sorts.
uint64_t candidates_of(const syntax::Arguments& arguments) {
    constexpr uint64_t kCandidatesMin = 30;
    return std::max(kCandidatesMin, arguments.number("offset").value_or(0) +
                                        arguments.number("limit").value_or(10));
}

// Returns the page of the points with their new scores, as a JSON array.
std::string reranked(const syntax::Arguments& arguments, const std::vector<support::Json>& points,
                     requests::Session& session) {
    std::string field = requests::field_to_rank(arguments, true, session);
    if (field.empty()) {
        const support::Json config = session.on_collection("get_collection")["config"];
        const std::optional<support::Json> known = config["metadata"].find("text_field");
        field = known ? requests::path_of_key(known->text()) : "text";
    }
    std::vector<std::string> texts;
    texts.reserve(points.size());
    for (const support::Json& point : points)
        texts.push_back(texts_at(point["payload"], support::split(field, '.', /*quotes=*/true)));
    if (std::ranges::all_of(texts, &std::string::empty)) {
        throw arguments.wrong(
            support::cat("--rerank: the results lack the field '", field, "'",
                         arguments.has("payload") ? "; add it to --payload" : ""));
    }
    const std::vector<double> scores =
        support::rerank(arguments.text("rerank"), arguments.text("text"), texts);
    std::vector<size_t> order(points.size());
    std::iota(order.begin(), order.end(), size_t{0});
    std::ranges::stable_sort(order, std::greater(), [&scores](size_t i) { return scores[i]; });
    const uint64_t first = arguments.number("offset").value_or(0);
    std::vector<std::string> page;
    for (uint64_t at = first;
         at < order.size() && at - first < arguments.number("limit").value_or(10); ++at) {
        const size_t i = order[static_cast<size_t>(at)];
        const auto member = [&](const std::pair<std::string, support::Json>& each) {
            return support::cat(
                support::quote(each.first), ":",
                each.first == "score" ? support::cat(scores[i]) : std::string(each.second.raw()));
        };
        page.push_back(support::cat("{", support::join(points[i].members(), ",", member), "}"));
    }
    return support::cat("[", support::join(page, ","), "]");
}

}  // namespace

support::Exit run_search(const syntax::Arguments& arguments, support::Output& out) {
    const requests::SearchQuery query = requests::read_query(arguments);
    std::optional<uint64_t> candidates;
    if (arguments.has("rerank")) {
        if (!arguments.has("text")) throw arguments.wrong("--rerank: requires --text");
        candidates = candidates_of(arguments);
    }
    requests::Session session(arguments, requests::Access::read);
    std::string members = requests::query_members(arguments, query, session, candidates);
    members += options(arguments) + matches_member(arguments, out, session);
    // A copy, because reranking sends further requests.
    const std::string result(session.on_collection("query_points", members, query.blobs).raw());
    std::vector<support::Json> points = support::Json::of(result)["points"].elements();
    std::string page;
    if (candidates && !points.empty()) {
        page = reranked(arguments, points, session);
        points = support::Json::of(page).elements();
    }
    print_points(arguments, points, out);
    if (points.empty()) requests::hint_at_fields(arguments, session, out);
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
