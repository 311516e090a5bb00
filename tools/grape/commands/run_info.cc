// The command `grape info`.
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

using requests::request_text;
using requests::Session;
using Rows = std::vector<std::vector<std::string>>;

std::string vector_text(const support::Json& params) {
    return params["size"].text() + " x " + params["datatype"].text() + ", " +
           params["distance"].text() + ", " + params["memory"].text();
}

// Returns whether the collection has one unnamed vector. Otherwise `vectors` maps names to
// parameters.
bool is_unnamed(const support::Json& vectors) {
    return vectors["size"].is(base::JsonKind::integer);
}

std::string vectors_text(const support::Json& vectors) {
    if (is_unnamed(vectors)) return vector_text(vectors);
    std::string text;
    for (const auto& [name, params] : vectors.members()) {
        text += (text.empty() ? "" : "; ") + name + ": " + vector_text(params);
    }
    return text;
}

// Describes how many vectors are indexed. Searches scan the others.
std::string graph_text(const support::Json& info) {
    const std::string status = info["status"].text();
    if (status == "red") return "damaged; run grape verify";
    const uint64_t indexed = info["indexed_vectors_count"].number();
    const bool due = status == "yellow";
    if (indexed == 0 && !due) return "not needed for a small collection";
    const std::string total =
        is_unnamed(info["config"]["params"]["vectors"])
            ? support::cat(" of ", support::points_text(info["points_count"].number()))
            : std::string(" vectors");
    return support::cat(support::grouped(indexed), total, due ? "; run grape optimize" : "");
}

// "0 bytes" would look like lost data: recent and small data is in the store.
std::string files_text(const support::Json& bytes) {
    return bytes.number() == 0 ? "none yet" : support::bytes_text(bytes.number());
}

std::string index_text(const support::Json& index) {
    return support::cat(index["data_type"].text(), ", ",
                        support::points_text(index["points"].number()),
                        index["automatic"].boolean() ? ", created automatically" : "");
}

void print_collection(const std::string& name, const support::Json& info, support::Output& out) {
    const support::Json vectors = info["config"]["params"]["vectors"];
    Rows rows = {{"collection", name},
                 {"points", support::grouped(info["points_count"].number())},
                 {"graph", graph_text(info)}};
    if (is_unnamed(vectors)) {
        rows.push_back({"vector", vector_text(vectors)});
    } else {
        for (const auto& [vector, params] : vectors.members()) {
            rows.push_back({"vector " + vector, vector_text(params)});
        }
    }
    for (const auto& [field, index] : info["payload_schema"].members()) {
        rows.push_back({"index " + field, index_text(index)});
    }
    const support::Json grape = info["grape"];
    rows.push_back({"vector files", files_text(grape["file_bytes"])});
    for (const auto& [vector, graph] : grape["graphs"].members()) {
        const bool is_graph = graph["layout"].text() != "partitions";
        const std::string file = is_graph ? "graph file" : "partitions";
        std::string about = support::bytes_text(graph["file_bytes"].number());
        if (is_graph) {
            about += support::cat(", ", graph["layout"].text(), " layout, default ef ",
                                  graph["default_ef"].text());
        }
        rows.push_back({vector.empty() ? file : file + " " + vector, about});
        if (graph["recall"].raw() == "null") continue;
        rows.push_back({vector.empty() ? "recall" : "recall " + vector,
                        graph["method"].text() == "scan"
                            ? "1, by scanning all vectors"
                            : support::cat(graph["recall"].raw().substr(0, 5),
                                           is_graph ? ", by a graph" : ", by partitions",
                                           "; codes: ", graph["codes"].text())});
    }
    if (info["config"]["small"].boolean()) rows.push_back({"small", "yes"});
    rows.push_back({"disk", support::bytes_text(grape["disk_bytes"].number())});
    rows.push_back({"memory", support::bytes_text(grape["heap_bytes"].number())});
    rows.push_back({"mapped files", support::bytes_text(grape["mapped_bytes"].number())});
    rows.push_back({"version", grape["version"].text()});
    rows.push_back({"history hash", grape["history_hash"].text()});
    const support::Json metadata = info["config"]["metadata"];
    if (!metadata.members().empty()) rows.push_back({"metadata", std::string(metadata.raw())});
    out.table(rows);
}

void print_database(const support::Json& info, const std::string& path, bool is_cluster,
                    support::Output& out) {
    Rows rows = {{"database", path},
                 {"health", info["health"].text()},
                 {"collections", support::grouped(info["collections"].number())},
                 {"points", support::grouped(info["points"].number())},
                 {"last commit", info["last_commit"].text()},
                 {"data files", files_text(info["file_bytes"])},
                 {"vector log", files_text(info["log_bytes"])},
                 {"version", info["version"].text() + ", " + info["cpu_target"].text()}};
    // In a cluster, commits and files belong to the shards, and the sum of the points can be old.
    if (is_cluster) rows.erase(rows.begin() + 3, rows.end() - 1);
    const uint64_t cut = info["discarded_log_bytes"].number();
    if (cut > 0)
        rows.push_back(
            {"recovery", "discarded " + support::bytes_text(cut) + " that were never committed"});
    out.table(rows);
}

// Prints {"database": ..., "collections": [{"name": ..., "info": ...}, ...]}.
void info_json(Session& session, support::Output& out) {
    const auto describe = [&session](const std::string& name) {
        const support::Json info = session.request(request_text("get_collection", name));
        return support::cat("{\"name\":", support::quote(name), ",\"info\":", info.raw(), "}");
    };
    const std::string collections = support::join(session.collection_names(), ",", describe);
    const support::Json database = session.request("{\"database_info\":{}}");
    out.line(
        support::cat("{\"database\":", database.raw(), ",\"collections\":[", collections, "]}"));
}

void info_text(Session& session, const std::string& path, support::Output& out) {
    Rows rows = {{"collection", "points", "vectors", "graph"}};
    for (const std::string& name : session.collection_names()) {
        const support::Json info = session.request(request_text("get_collection", name));
        rows.push_back({name, support::grouped(info["points_count"].number()),
                        vectors_text(info["config"]["params"]["vectors"]), graph_text(info)});
    }
    const auto health = session.database().health();
    const bool is_cluster =
        health && support::Json::of(health->report.view())["checks"].find("cluster");
    print_database(session.request("{\"database_info\":{}}"), path, is_cluster, out);
    if (rows.size() == 1) return;
    out.line("");
    out.table(rows);
}

}  // namespace

support::Exit run_info(const syntax::Arguments& arguments, support::Output& out) {
    Session session(arguments, requests::Access::read);
    if (!arguments.has("COLLECTION")) {
        if (out.json()) {
            info_json(session, out);
        } else {
            info_text(session, requests::database_name(arguments), out);
        }
        return support::Exit::ok;
    }
    const std::string name = arguments.text("COLLECTION");
    const support::Json info = session.request(request_text("get_collection", name));
    if (out.json()) {
        out.line(info.raw());
    } else {
        print_collection(name, info, out);
    }
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
