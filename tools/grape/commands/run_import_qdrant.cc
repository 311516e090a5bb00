// The command `grape import --from-qdrant`. It checks all settings, copies each collection under a
// temporary name, compares it with the source, and renames it. The server's points must not change
// meanwhile.
#include <algorithm>

#include "core/base/system/command/environment.h"
#include "core/base/system/files.h"
#include "tools/grape/commands/optimize.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/qdrant/compare.h"
#include "tools/grape/support/interrupts.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

using support::cat;
using support::Exit;
using support::Failure;
using support::Json;
using support::quote;

constexpr uint64_t kQdrantPageDefault = 1000, kQdrantPageMax = 100000;
constexpr uint64_t kWaitDefaultS = 300, kWaitMaxS = 1'000'000;
constexpr std::string_view kOnlyForQdrant[] = {
    "into", "shard-key-field", "split-shard-keys", "skip-refused", "restart", "wait"};

qdrant::Options read_qdrant_options(const syntax::Arguments& arguments) {
    constexpr std::string_view kAllowed[] = {"from-qdrant", "create",      "replace", "batch",
                                             "durability",  "no-optimize", "quiet"};
    if (arguments.has("FILE")) throw arguments.wrong("FILE: not allowed with --from-qdrant");
    for (const syntax::Option& option : arguments.command().options) {
        if (!arguments.has(option.name) || std::ranges::count(kAllowed, option.name) != 0 ||
            std::ranges::count(kOnlyForQdrant, option.name) != 0)
            continue;
        throw arguments.wrong(cat("--", option.name, ": not allowed with --from-qdrant"));
    }
    if (arguments.has("into") && (!arguments.has("COLLECTION") || arguments.text("into").empty()))
        throw arguments.wrong("--into: needs a name, and the argument COLLECTION");
    arguments.has_one_of({"shard-key-field", "split-shard-keys"});
    const std::string field = arguments.text("shard-key-field");
    if (arguments.has("shard-key-field") &&
        (field.empty() || support::lowered(field).find_first_not_of(
                              "abcdefghijklmnopqrstuvwxyz0123456789_-") != field.npos))
        throw arguments.wrong("--shard-key-field: must consist of letters, digits, _ and -");
    // The Python package sets this variable, because its server for a directory has a random port.
    return {.origin = base::system::command::variable("GRAPE_IMPORT_ORIGIN")
                          .value_or(arguments.text("from-qdrant")),
            .into = arguments.text("into"),
            .key_field = field,
            .splits_keys = arguments.has("split-shard-keys"),
            .skips_refused = arguments.has("skip-refused"),
            .page_max = arguments.number("batch", 1, kQdrantPageMax).value_or(kQdrantPageDefault),
            .wait_s = arguments.number("wait", 0, kWaitMaxS).value_or(kWaitDefaultS)};
}

class QdrantImport {
  public:
    QdrantImport(const syntax::Arguments& arguments, input::QdrantServer& server,
                 const qdrant::Options& options, support::Output& out)
        : arguments_(arguments),
          server_(server),
          options_(options),
          out_(out),
          session_(arguments, requests::Access::create),
          collections_(session_.collection_names()) {}

    // --replace replaces a collection by a collection, and moves an alias.
    void check_unused(const qdrant::Target& target) {
        qdrant::Copy copy = copy_of(target);
        const bool may_exist = arguments_.has("replace") || has_its_name(copy);
        const auto check = [&](const std::string& name, bool is_collection) {
            if (!session_.has_collection(name)) return;
            if (is_collection != (std::ranges::count(collections_, name) != 0)) {
                throw Failure(Exit::exists, cat("'", name, "' already exists as ",
                                                is_collection ? "an alias" : "a collection",
                                                ": delete or rename it first"));
            }
            if (may_exist) return;
            throw Failure(Exit::exists, cat("a collection or an alias '", name,
                                            "' already exists: use --replace to replace it"));
        };
        check(target.name, true);
        for (const std::string& alias : target.aliases) check(alias, false);
    }

    // Returns the number of points, and adds those that were refused to `skipped`.
    uint64_t import(const qdrant::Target& target, std::vector<std::string>& skipped) {
        qdrant::Copy copy = copy_of(target);
        if (has_its_name(copy) && !arguments_.has("replace")) {
            check_kept(copy);
        } else {
            fill(copy);
            session_.rest("PATCH", copy.path(), target.final_settings);
            session_.request(requests::request_text(
                "rename_collection", copy.journal.temporary_name(),
                cat("\"new_name\":", quote(target.name),
                    ",\"replace\":", arguments_.has("replace") ? "true" : "false")));
        }
        for (const std::string& alias : target.aliases) {
            session_.rest("POST", "/collections/aliases",
                          cat(R"({"actions":[{"create_alias":{"collection_name":)",
                              quote(target.name), ",\"alias_name\":", quote(alias), "}}]}"));
        }
        for (const std::string& each : copy.journal.refusals())
            skipped.push_back(cat("collection '", target.name, "': ", each));
        return copy.position.read - copy.position.refused;
    }

    requests::Session& session() { return session_; }

    std::vector<std::string> kept;  // a warning for each collection that was not copied again

  private:
    // Has the position of an earlier run with the same settings, or else an empty one.
    qdrant::Copy copy_of(const qdrant::Target& target) {
        qdrant::Copy copy{server_, session_, options_, target, {session_, target.name}};
        const std::optional<qdrant::Position> saved = copy.journal.load();
        if (saved && saved->settings == settings_of(target) && !arguments_.has("restart"))
            copy.position = *saved;
        return copy;
    }

    std::string settings_of(qdrant::Target target) const {
        // Qdrant lists these in another order each time.
        std::ranges::sort(target.indexes);
        std::ranges::sort(target.shard_keys);
        return qdrant::hash_of(cat(options_.origin, target.source, target.creation,
                                   support::join(target.indexes, ""),
                                   support::join(target.shard_keys, ","), target.key_field));
    }

    bool has_its_name(const qdrant::Copy& copy) {
        return copy.position.is_complete &&
               !session_.has_collection(copy.journal.temporary_name()) &&
               session_.has_collection(copy.target.name);
    }

    // Compares a collection that an earlier run has finished. Its limits may forbid a sample.
    void check_kept(qdrant::Copy& copy) {
        const qdrant::Target& target = copy.target;
        copy.name = target.name;
        wait_until_settled(target);
        const uint64_t count = qdrant::count_source(copy);
        std::optional<std::string> difference;
        if (count != copy.position.read) {
            difference = cat("the server now has ", support::points_text(count));
        } else if (!Json::of(target.final_settings)["strict_mode_config"]["enabled"].boolean()) {
            difference = qdrant::compare_sample(copy);
        }
        if (difference) {
            throw Failure(Exit::exists, cat("an earlier run has copied it, but ", *difference,
                                            " (use --replace)"));
        }
        kept.push_back(
            cat("'", target.name, "' is kept from an earlier run; --replace copies it again"));
        out_.hint(kept.back());
    }

    // Leaves a complete copy under the temporary name.
    void fill(qdrant::Copy& copy) {
        const uint64_t total = wait_until_settled(copy.target);
        if (!continues(copy)) begin(copy);
        support::Progress progress("import", total, !out_.json() && !arguments_.has("quiet"));
        qdrant::copy_points(copy, total, progress);
        progress.clear();
        wait_until_settled(copy.target);
        std::optional<std::string> difference = qdrant::compare_counts(copy);
        if (!difference) difference = qdrant::compare_sample(copy);
        if (difference) {
            copy.journal.erase();
            throw Failure(Exit::invalid,
                          *difference + " (stop all writes to the server, and repeat the import)");
        }
        copy.position.is_complete = true;
        copy.journal.save(copy.position);
    }

    // A complete copy may already have limits that forbid a comparison, so it begins again.
    bool continues(qdrant::Copy& copy) {
        const qdrant::Position& at = copy.position;
        if (at.read == 0 || at.is_complete || (at.refused != 0 && !options_.skips_refused) ||
            !session_.has_collection(copy.journal.temporary_name()))
            return false;
        const std::optional<std::string> difference = qdrant::compare_sample(copy);
        out_.hint(cat("'", copy.target.name, "' ",
                      difference ? cat("begins again, because ", *difference)
                                 : cat("continues after ", support::points_text(at.read),
                                       "; use --restart if the server was written to meanwhile")));
        return !difference;
    }

    void begin(qdrant::Copy& copy) {
        copy.journal.erase();
        session_.rest("PUT", copy.path(), copy.target.creation);
        for (const std::string& index : copy.target.indexes)
            session_.rest("PUT", copy.path() + "/index", index);
        for (const std::string& key : copy.target.shard_keys) {
            if (copy.target.keeps_keys)
                session_.rest("PUT", copy.path() + "/shards", cat("{\"shard_key\":", key, "}"));
        }
        copy.position = {.settings = settings_of(copy.target)};
    }

    // Qdrant hides queued writes and deferred points from reads. Returns its estimate of the number
    // of points.
    uint64_t wait_until_settled(const qdrant::Target& target) {
        constexpr uint64_t kPauseMs = 250;
        uint64_t least = UINT64_MAX;
        for (uint64_t waited_ms = 0;; waited_ms += kPauseMs) {
            const Json info = server_.request(target.source), queue = info["update_queue"];
            const uint64_t writes = queue["length"].number(),
                           points = queue["deferred_points"].number();
            if (writes + points == 0) return info["points_count"].number();
            const std::string what = cat(support::grouped(writes), " queued writes and ",
                                         support::grouped(points), " deferred points");
            if (least == UINT64_MAX)
                out_.hint(cat("'", target.name, "' waits for the server's ", what));
            if (writes + points < least) waited_ms = 0;
            least = std::min(least, writes + points);
            if (waited_ms >= options_.wait_s * 1000) {
                throw Failure(Exit::busy,
                              cat("the server still hides ", what,
                                  " (stop all writes, and turn off prevent_unoptimized)"));
            }
            input::pause_for(kPauseMs);
        }
    }

    const syntax::Arguments& arguments_;
    input::QdrantServer& server_;
    const qdrant::Options& options_;
    support::Output& out_;
    requests::Session session_;
    const std::vector<std::string> collections_;  // before the import
};

// Also checks the address and the key, so that a mistake does not leave a new database directory.
qdrant::Plan checked_plan(const syntax::Arguments& arguments, input::QdrantServer& server,
                          const qdrant::Options& options) {
    std::vector<std::string> names;
    for (const Json& each : server.request("/collections")["collections"].elements())
        names.push_back(each["name"].text());
    if (arguments.has("COLLECTION")) {
        const std::string wanted = arguments.text("COLLECTION");
        if (std::ranges::count(names, wanted) == 0)
            throw Failure(Exit::not_found, cat("the server has no collection '", wanted, "'"));
        names = {wanted};
    }
    qdrant::Plan plan = qdrant::make_plan(server, names, options);
    if (!options.skips_refused) {
        for (const std::string& each : plan.refusals)
            plan.errors.push_back(each + " (--skip-refused leaves it out)");
    }
    if (plan.errors.empty()) return plan;
    throw Failure(Exit::invalid, cat("nothing was imported: ", support::join(plan.errors, "; ")));
}

// A collection that fails does not stop the others. Returns the number of points.
uint64_t import_all(QdrantImport& import, const input::QdrantServer& server, qdrant::Plan& plan,
                    support::Output& out) {
    uint64_t points = 0;
    std::optional<Failure> all;
    for (const qdrant::Target& target : plan.targets) {
        try {
            const uint64_t copied = import.import(target, plan.refusals);
            if (!out.json())
                out.line(
                    cat("imported ", support::points_text(copied), " into '", target.name, "'"));
            points += copied;
        } catch (const Failure& failure) {
            const std::string text =
                cat("collection '", target.name, "' is incomplete: ", failure.message());
            all = all ? all->reworded(cat(all->message(), "; ", text)) : failure.reworded(text);
            if (failure.code() == Exit::interrupted) all = failure.reworded(all->message());
            if (failure.code() == Exit::interrupted || !server.is_reachable()) break;
        }
    }
    for (const std::string& each : plan.refusals) {
        if (!out.json()) out.line("skipped in " + each);
    }
    if (!all) return points;
    out.finish();
    throw all->reworded(all->message() + "; repeat the command to continue");
}

std::string json_list(const std::vector<std::string>& texts) {
    return cat("[", support::join(texts, ",", support::quote_any), "]");
}

}  // namespace

void refuse_qdrant_options(const syntax::Arguments& arguments) {
    for (const std::string_view name : kOnlyForQdrant) {
        if (arguments.has(name)) throw arguments.wrong(cat("--", name, ": requires --from-qdrant"));
    }
}

support::Exit run_import_qdrant(const syntax::Arguments& arguments, support::Output& out) {
    const qdrant::Options options = read_qdrant_options(arguments);
    const std::string url = arguments.text("from-qdrant");
    const std::string local_mark = url + "/meta.json";
    if (base::system::check_right({base::system::kNoHandle, local_mark.c_str()},
                                  base::system::Right::none) == 0) {
        throw arguments.wrong(
            "--from-qdrant: a directory of Qdrant's local mode needs the command grape of the "
            "Python package, and the package qdrant-client; see docs/moving.md");
    }
    input::QdrantServer server("--from-qdrant", url);
    server.set_patience(options.wait_s, [&out](std::string_view text) { out.hint(text); });
    std::optional<support::Interrupts> interrupts(std::in_place);
    qdrant::Plan plan = checked_plan(arguments, server, options);
    for (const std::string& each : plan.warnings) out.hint("warning: " + each);
    QdrantImport import(arguments, server, options, out);
    for (const qdrant::Target& target : plan.targets) import.check_unused(target);
    const uint64_t points = import_all(import, server, plan, out);
    for (const qdrant::Target& target : plan.targets)
        qdrant::Journal(import.session(), target.name).erase();
    plan.warnings.insert(plan.warnings.end(), import.kept.begin(), import.kept.end());
    if (out.json()) {
        out.line(cat("{\"collections\":", plan.targets.size(), ",\"points\":", points,
                     ",\"skipped\":", json_list(plan.refusals),
                     ",\"warnings\":", json_list(plan.warnings), "}"));
    }
    out.finish();
    interrupts.reset();  // all points are imported: Ctrl-C may now end the program
    for (const qdrant::Target& target : plan.targets) {
        if (!arguments.has("no-optimize"))
            optimize(import.session(), target.name, !out.json() && !arguments.has("quiet"));
    }
    import.session().close();
    return Exit::ok;
}

}  // namespace grape::cli::commands
