// The commands `grape optimize` and `grape erase-deleted`.
#include <chrono>
#include <optional>

#include "tools/grape/commands/optimize.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/support/progress.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

using requests::request_text;
using requests::Session;

// Returns the number of vectors in graphs.
uint64_t indexed_vectors(Session& session, const std::string& collection) {
    uint64_t vectors = 0;
    const std::vector<std::string> names =
        collection.empty() ? session.collection_names() : std::vector<std::string>{collection};
    for (const std::string& name : names) {
        vectors +=
            session.request(request_text("get_collection", name))["indexed_vectors_count"].number();
    }
    return vectors;
}

void build_indexes(Session& session, const std::string& collection, bool shown) {
    std::optional<support::Progress> progress;  // of the graph being built
    uint64_t total = 0;
    const auto show = [&] {
        if (!shown) return;
        const support::Json work = session.request("{\"database_info\":{}}")["background"];
        const uint64_t vectors = work["graph_vectors"].number();
        if (vectors == 0) return progress.reset();
        if (!progress || vectors != total) progress.emplace("optimize", vectors, shown);
        total = vectors;
        const uint64_t linked = work["graph_vectors_linked"].number();
        progress->update(linked, static_cast<double>(linked) / static_cast<double>(vectors));
    };
    session.run(collection.empty() ? "{\"optimize\":{}}" : request_text("optimize", collection),
                show);
}

}  // namespace

void optimize(Session& session, const std::string& collection, bool shown) {
    try {
        build_indexes(session, collection, shown);
    } catch (const support::Failure& failure) {
        if (failure.status() != GRAPE_E_UNSUPPORTED) throw;
    }
}

support::Exit run_optimize(const syntax::Arguments& arguments, support::Output& out) {
    Session session(arguments, requests::Access::maintain);
    const std::string collection = arguments.text("COLLECTION");
    const auto began = std::chrono::steady_clock::now();
    build_indexes(session, collection, !out.json() && !arguments.has("quiet"));
    const uint64_t vectors = indexed_vectors(session, collection);
    session.close();
    const std::chrono::duration<double> seconds = std::chrono::steady_clock::now() - began;
    if (out.json()) {
        out.line(support::cat("{\"seconds\":", support::with_decimals(seconds.count(), 3),
                              ",\"indexed_vectors\":", vectors, "}"));
    } else {
        const std::string graph = vectors == 0
                                      ? "collections below 10,000 vectors need no graph"
                                      : support::grouped(vectors) + " vectors are in a graph";
        out.line(support::cat("optimized in ", support::with_decimals(seconds.count(), 2), " s; ",
                              graph));
    }
    return support::Exit::ok;
}

support::Exit run_erase_deleted(const syntax::Arguments& arguments, support::Output& out) {
    Session session(arguments, requests::Access::maintain);
    session.request("{\"erase_deleted\":{}}");
    session.close();
    out.line(out.json() ? "{\"erased\":true}" : "no file contains deleted payloads or vectors");
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
