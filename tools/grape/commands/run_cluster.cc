// The command `grape cluster status`.
#include "tools/grape/commands/run.h"
#include "tools/grape/input/qdrant_server.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

// The URL can have several addresses, like that of a database.
std::string ask_any(std::string url) {
    const size_t scheme = url.find("://"), first = scheme == url.npos ? 0 : scheme + 3;
    for (;;) {
        const size_t end = std::min(url.find_first_of("/?", first), url.size());
        const size_t comma = std::min(url.find(',', first), end);
        try {
            input::QdrantServer server("URL", url.substr(0, comma) + url.substr(end));
            return std::string(server.request("/cluster").raw());
        } catch (const support::Failure& failure) {
            if (comma == end || failure.code() != support::Exit::io) throw;
        }
        url.erase(first, comma + 1 - first);
    }
}

}  // namespace

support::Exit run_cluster(const syntax::Arguments& arguments, support::Output& out) {
    const std::string reply = ask_any(arguments.text_or("URL", "http://localhost:6333"));
    const support::Json cluster = support::Json::of(reply);
    if (out.json()) {
        out.line(cluster.raw());
    } else if (cluster["status"].text() != "enabled") {
        out.line("this server is not in a cluster");
    } else {
        std::vector<std::vector<std::string>> rows = {
            {"node", "address", "state", "replicas", "leaders", "points", "size"}};
        for (const auto& [id, node] : cluster["peers"].members()) {
            rows.push_back({id, node["uri"].text(), node["state"].text(), node["replicas"].text(),
                            node["leaders"].text(), support::grouped(node["points"].number()),
                            support::bytes_text(node["bytes"].number())});
        }
        out.table(rows);
        const support::Json shards = cluster["shards"];
        out.line(support::cat("shards: ", shards["all"].text(),
                              "; moving: ", shards["moving"].text(),
                              "; with a silent replica: ", shards["degraded"].text(),
                              "; with a stalled replica: ", shards["stalled"].text(),
                              "; with too few replicas: ", shards["under_replicated"].number(),
                              "; without a leader: ", shards["without_leader"].text(),
                              "; with replicas that differ: ", shards["diverged"].text()));
    }
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
