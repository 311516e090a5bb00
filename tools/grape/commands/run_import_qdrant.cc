// The command `grape import --from-qdrant`. It reads pages of points from the server and passes
// them unchanged to grape_rest(). The server's points must not change meanwhile.
#include <algorithm>

#include "tools/grape/commands/optimize.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/input/qdrant_server.h"
#include "tools/grape/support/interrupts.h"
#include "tools/grape/support/progress.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

using requests::request_text;
using support::cat;
using support::Json;

constexpr uint64_t kQdrantPageDefault = 1000, kQdrantPageMax = 100000;

void check_qdrant_arguments(const syntax::Arguments& arguments) {
    constexpr std::string_view kAllowed[] = {"from-qdrant", "create",      "replace", "batch",
                                             "durability",  "no-optimize", "quiet"};
    if (arguments.has("FILE")) throw arguments.wrong("FILE: not allowed with --from-qdrant");
    for (const syntax::Option& option : arguments.command().options) {
        if (!arguments.has(option.name) || std::ranges::count(kAllowed, option.name) != 0) continue;
        throw arguments.wrong(cat("--", option.name, ": not allowed with --from-qdrant"));
    }
}

// Returns the body that creates a collection with this configuration, without shards, replicas and
// the settings of final_settings().
std::string creation_body(const Json& config) {
    const Json params = config["params"];
    return cat("{\"vectors\":", params["vectors"].raw(),
               ",\"sparse_vectors\":", params["sparse_vectors"].raw(),
               ",\"on_disk_payload\":", params["on_disk_payload"].raw(),
               ",\"payload\":", params["payload"].raw(),
               ",\"hnsw_config\":", config["hnsw_config"].raw(),
               ",\"optimizers_config\":", config["optimizer_config"].raw(),
               ",\"wal_config\":", config["wal_config"].raw(),
               ",\"quantization_config\":", config["quantization_config"].raw(),
               ",\"metadata\":", config["metadata"].raw(), "}");
}

// Returns the body that sets what would disturb the copy: limits and expiry.
std::string final_settings(const Json& config) {
    const Json limits = config["strict_mode_config"];
    return cat("{\"strict_mode_config\":", limits.members().empty() ? "null" : limits.raw(),
               ",\"ttl_field\":", config["ttl_field"].raw(), "}");
}

class QdrantImport {
  public:
    QdrantImport(const syntax::Arguments& arguments, input::QdrantServer& server)
        : arguments_(arguments), server_(server), session_(arguments, requests::Access::create) {}

    // Checks the name of a collection and those of its aliases.
    void check_unused(const std::string& collection) {
        if (arguments_.has("replace")) return;
        std::vector<std::string> names = {collection};
        for (const Json& alias : aliases_of(input::collection_path(collection)))
            names.push_back(alias["alias_name"].text());
        for (const std::string& name : names) {
            if (!session_.request(request_text("collection_exists", name))["exists"].boolean())
                continue;
            throw support::Failure(support::Exit::exists,
                                   cat("a collection or an alias '", name,
                                       "' already exists: use --replace to delete it first"));
        }
    }

    // Returns the number of points.
    uint64_t copy(const std::string& name, bool shown) {
        const std::string path = input::collection_path(name);
        const Json info = server_.request(path);
        const Json limits = info["config"]["strict_mode_config"];
        if (arguments_.has("replace")) session_.rest("DELETE", path, "");
        session_.rest("PUT", path, creation_body(info["config"]));
        for (const auto& [field, index] : info["payload_schema"].members()) {
            const Json schema =
                index["params"].is(base::JsonKind::object) ? index["params"] : index["data_type"];
            session_.rest("PUT", path + "/index",
                          cat("{\"field_name\":", support::quote(field),
                              ",\"field_schema\":", schema.raw(), "}"));
        }
        const std::string settings = final_settings(info["config"]);
        uint64_t page = arguments_.number("batch", 1, kQdrantPageMax).value_or(kQdrantPageDefault);
        if (limits["enabled"].boolean() && limits["max_query_limit"].number() != 0)
            page = std::min(page, limits["max_query_limit"].number());
        support::Progress progress("import", info["points_count"].number(), shown);
        const uint64_t points = copy_points(path, page, info["points_count"].number(), progress);
        if (session_.request(request_text("count_points", name))["count"].number() < points) {
            throw support::Failure(
                support::Exit::invalid,
                "some ids are in several shards, so only one of their points was kept");
        }
        session_.rest("PATCH", path, settings);
        copy_aliases(path);
        return points;
    }

    requests::Session& session() { return session_; }

  private:
    uint64_t copy_points(const std::string& path, uint64_t page_size, uint64_t total,
                         support::Progress& progress) {
        uint64_t done = 0;
        std::string offset = "null";
        do {
            const Json page = server_.request(
                path + "/points/scroll",
                cat("{\"with_payload\":true,\"with_vector\":true,\"limit\":", page_size,
                    ",\"offset\":", offset, "}"));
            session_.rest("PUT", path + "/points", cat("{\"points\":", page["points"].raw(), "}"));
            done += page["points"].elements().size();
            progress.update(done, total == 0 ? -1
                                             : std::min(1.0, static_cast<double>(done) /
                                                                 static_cast<double>(total)));
            const std::string_view next = page["next_page_offset"].raw();
            if (next == offset && next != "null")
                throw support::Failure(support::Exit::io, "the server repeats a page of points");
            offset = next;
        } while (offset != "null");
        return done;
    }

    std::vector<Json> aliases_of(const std::string& path) {
        return server_.request(path + "/aliases")["aliases"].elements();
    }

    void copy_aliases(const std::string& path) {
        for (const Json& alias : aliases_of(path)) {
            session_.rest("POST", "/collections/aliases",
                          cat("{\"actions\":[{\"create_alias\":", alias.raw(), "}]}"));
        }
    }

    const syntax::Arguments& arguments_;
    input::QdrantServer& server_;
    requests::Session session_;
};

// Also checks the address and the key, so that a mistake does not leave a new database directory.
std::vector<std::string> wanted_collections(const syntax::Arguments& arguments,
                                            input::QdrantServer& server) {
    std::vector<std::string> names;
    for (const Json& each : server.request("/collections")["collections"].elements())
        names.push_back(each["name"].text());
    if (!arguments.has("COLLECTION")) return names;
    const std::string wanted = arguments.text("COLLECTION");
    if (std::ranges::count(names, wanted) != 0) return {wanted};
    throw support::Failure(support::Exit::not_found,
                           cat("the server has no collection '", wanted, "'"));
}

}  // namespace

support::Exit run_import_qdrant(const syntax::Arguments& arguments, support::Output& out) {
    check_qdrant_arguments(arguments);
    input::QdrantServer server("--from-qdrant", arguments.text("from-qdrant"));
    std::optional<support::Interrupts> interrupts(std::in_place);
    const std::vector<std::string> names = wanted_collections(arguments, server);
    const bool shown = !out.json() && !arguments.has("quiet");
    QdrantImport import(arguments, server);
    for (const std::string& name : names) import.check_unused(name);
    uint64_t points = 0;
    for (const std::string& name : names) {
        try {
            const uint64_t copied = import.copy(name, shown);
            if (!out.json())
                out.line(cat("imported ", support::points_text(copied), " into '", name, "'"));
            points += copied;
        } catch (const support::Failure& failure) {
            throw failure.reworded(
                cat("collection '", name, "' is incomplete: ", failure.message()));
        }
    }
    if (out.json()) out.line(cat("{\"collections\":", names.size(), ",\"points\":", points, "}"));
    out.finish();
    interrupts.reset();  // all points are imported: Ctrl-C may now end the program
    if (!arguments.has("no-optimize"))
        optimize(import.session(), arguments.text("COLLECTION"), shown);
    import.session().close();
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
