// The commands `grape archive` and `grape restore`.
#include <algorithm>
#include <cerrno>
#include <cstring>
#include <optional>

#include "core/base/system/files.h"
#include "core/base/system/permissions.h"
#include "tools/grape/commands/imported_export.h"
#include "tools/grape/commands/last_moment.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/filter_option.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/interrupts.h"
#include "tools/grape/support/progress.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

// Returns the address with a further parameter.
std::string with_parameter(const std::string& address, const char* name, const std::string& value) {
    if (value.contains('&'))
        throw support::Failure(support::Exit::usage, support::cat("--", name, ": must not have &"));
    return support::cat(address, address.contains('?') ? "&" : "?", name, "=", value);
}

std::string accepting_less(const std::string& address) {
    return address.contains("partial=true") ? address : with_parameter(address, "partial", "true");
}

std::string chosen_moment(const syntax::Arguments& arguments) {
    std::string address = arguments.text("SOURCE");
    for (const char* const name : {"at", "commit"}) {
        if (arguments.has(name)) address = with_parameter(address, name, arguments.text(name));
    }
    return arguments.has("partial") ? accepting_less(address) : address;
}

base::system::Name name_of(const std::string& path) {
    return {base::system::kNoHandle, path.c_str()};
}

bool is_database(const std::string& directory) {
    return base::system::check_right(name_of(directory + "/GRAPE"), base::system::Right::none) == 0;
}

void refuse_unless(bool holds, const char* message) {
    if (!holds) throw support::Failure(support::Exit::usage, message);
}

void must_succeed(const Status& status) {
    if (!status) throw requests::failure_of(status.error());
}

// Returns the number of points.
uint64_t copy_to_new(const syntax::Arguments& arguments, const Database& source,
                     bool shows_progress) {
    refuse_unless(!arguments.has("as"), "--as: needs a DATABASE that exists");
    const support::Interrupts interrupts;  // Ctrl-C deletes the incomplete copy
    std::optional<support::Progress> progress;
    uint64_t points = 0;
    BackupOptions options;
    options.collection = arguments.text("collection");
    options.progress = [&](uint64_t done, uint64_t total) {
        if (!progress) progress.emplace("restore", total, shows_progress);
        if (total != 0)
            progress->update(done, static_cast<double>(done) / static_cast<double>(total));
        points = total;
        return !support::interrupted();
    };
    must_succeed(source.backup(arguments.text("DATABASE"), options));
    return points;
}

// The archive keeps its old moments. It gets the whole new state with the next opening at the
// latest.
void take_over(const syntax::Arguments& arguments) {
    OpenOptions options;
    options.key = requests::database_key();
    options.background = false;
    options.archive = with_parameter(arguments.text("SOURCE"), "take_over", "true");
    Database database = requests::must(Database::open(arguments.text("DATABASE"), options));
    must_succeed(database.flush());
    must_succeed(database.close());
}

// GRAPE_KEY may be meant for the target alone.
std::optional<std::string> key_of_source(const std::string& source) {
    const std::optional<std::string> key = requests::database_key();
    OpenOptions without_key;
    without_key.read_only = true;
    return key && Database::open(source, without_key) ? std::nullopt : key;
}

Result<Database> open_moment(const std::string& moment,
                             std::optional<std::string> key = requests::database_key()) {
    OpenOptions options;
    options.read_only = true;
    options.key = std::move(key);
    return Database::open(moment, options);
}

bool has_collection(const Database& source, const std::string& name) {
    const Buffer reply =
        requests::must(source.request_json(requests::request_text("collection_exists", name)));
    return support::Json::result_of(reply.view())["exists"].boolean();
}

bool is_named(const support::Json& collection, const std::string& name) {
    return collection["name"].text() == name ||
           std::ranges::count(collection["aliases"].elements(), name, &support::Json::text) != 0;
}

support::Failure no_collection(const syntax::Arguments& arguments, const support::Json& report) {
    const std::string name = arguments.text("collection");
    const auto has = [&](const std::string& time) {
        const std::string moment =
            accepting_less(with_parameter(arguments.text("SOURCE"), "at", time));
        if (!report["cluster"].boolean())
            return has_collection(requests::must(open_moment(moment)), name);
        const Buffer then =
            requests::must(Database::describe_archive(moment, false, requests::database_key()));
        return std::ranges::any_of(support::Json::of(then.view())["collections"].elements(),
                                   [&](const support::Json& each) { return is_named(each, name); });
    };
    std::string advice = "choose another one with --at";
    try {
        if (const auto last = find_last_moment(report, has))
            advice = "it existed until --at " + *last;
    } catch (const support::Failure&) {
        advice += ", from `grape archive list`";  // an older moment cannot be read
    }
    return {support::Exit::not_found,
            support::cat("the archive has no collection '", name, "' at that moment; ", advice),
            GRAPE_E_NOT_FOUND};
}

std::string restore_options(const syntax::Arguments& arguments, const std::string& source) {
    std::string json = support::cat("{\"replace\":", arguments.has("replace") ? "true" : "false",
                                    ",\"missing\":", arguments.has("missing") ? "true" : "false",
                                    requests::filter_member(arguments));
    for (const auto& [option, member] :
         {std::pair{"collection", "collection"}, {"as", "new_name"}}) {
        if (arguments.has(option))
            json += support::cat(",\"", member, "\":", support::quote(arguments.text(option)));
    }
    if (const auto key = key_of_source(source)) json += ",\"key\":" + support::quote(*key);
    return json + "}";
}

// Returns the number of points.
uint64_t copy_into(const syntax::Arguments& arguments, const std::string& source) {
    refuse_unless(!arguments.has("take-over"), "--take-over: needs a new directory");
    const std::string options = restore_options(arguments, source);
    requests::Session session(arguments, requests::Access::write);
    std::optional<support::Interrupts> interrupts(std::in_place);
    grape_stop stop = GRAPE_STOP_INIT;
    stop.poll = [](void*) -> int32_t { return support::interrupted() ? 1 : 0; };
    grape_set_stop(&stop);
    const Result<Buffer> report = session.database().restore(source, options);
    grape_set_stop(nullptr);
    interrupts.reset();
    if (!report) {
        Error error = report.error();
        if (const size_t advice = error.message.find("; choose replace,");
            advice != error.message.npos)
            error.message.replace(advice, error.message.npos,
                                  "; add --replace, --missing, or --as with another name");
        throw requests::failure_of(error);
    }
    session.close();
    return support::Json::of(report->view())["points"].number();
}

// `json` is an object without its closing brace, so that the number of points can be added.
void report_result(support::Output& out, const std::string& json, const std::string& text,
                   std::optional<uint64_t> missing) {
    if (!missing) return out.line(out.json() ? json + "}" : "restored " + text);
    out.line(out.json() ? support::cat(json, ",\"points\":", *missing, "}")
                        : support::cat("restored ", support::points_text(*missing)));
}

// Creates a directory with its parents. Opening a database in it reports any failure.
void make_limited_directory(const std::string& path, base::system::Permissions permissions) {
    const size_t end = path.find_last_of(base::system::kSeparators);
    if (base::system::make_directory(name_of(path), permissions.bits()) == ENOENT &&
        end != path.npos && !path.contains(":/") && !path.starts_with('~')) {
        make_limited_directory(path.substr(0, end), {});
        base::system::make_directory(name_of(path), permissions.bits());
    }
    permissions.restrict(name_of(path));
}

// The directory gets its name when it is complete. Returns the collections that it has.
size_t merge_to_new(const syntax::Arguments& arguments, const std::string& moment,
                    const std::vector<std::string>& names,
                    const std::function<void(const std::string&)>& warn) {
    refuse_unless(!arguments.has("as"), "--as: needs a DATABASE that exists");
    std::string target = arguments.text("DATABASE");
    while (target.size() > 1 && target.ends_with('/')) target.pop_back();
    const std::string unfinished = target + ".unfinished";
    for (const std::string& each : {target, unfinished}) {
        std::vector<std::string> entries;
        if (base::system::check_right(name_of(each), base::system::Right::none) == 0 &&
            (base::system::list(name_of(each), entries) != 0 || !entries.empty()))
            throw support::Failure(support::Exit::exists, support::cat(each, ": exists already"));
    }
    OpenOptions options;
    options.key = requests::database_key();
    size_t count = 0;
    make_limited_directory(
        unfinished, base::system::Permissions::of_copy(name_of(moment), name_of(unfinished)));
    try {
        Database database = requests::must(Database::open(unfinished, options));
        for (const std::string& name : names) {
            const Status restored = database.restore_collection(moment, name, name, options.key);
            count += restored ? 1U : 0U;
            if (restored) continue;
            const support::Exit exit = requests::failure_of(restored.error()).code();
            // Only these are faults of one collection.
            if (names.size() == 1 ||
                (exit != support::Exit::damaged && exit != support::Exit::invalid &&
                 exit != support::Exit::not_found))
                must_succeed(restored);
            warn(support::cat("'", name, "' cannot be restored: ", restored.error().message));
        }
        must_succeed(database.close());
    } catch (...) {
        base::system::remove_tree(name_of(unfinished));
        throw;
    }
    if (const int error = base::system::rename(name_of(unfinished), name_of(target)))
        throw support::Failure(support::Exit::io, support::cat(target, ": ", std::strerror(error)));
    return count;
}

support::Exit restore_cluster(const syntax::Arguments& arguments, const support::Json& report,
                              bool exists, support::Output& out) {
    refuse_unless(!arguments.has("take-over"), "--take-over: a new cluster needs a new archive");
    refuse_unless(report.find("collections").has_value(),
                  "the archive is encrypted; set GRAPE_KEY");
    // The newest moment, or one like -10m, must be the same for all collections.
    const std::string& address = arguments.text("SOURCE");
    const bool has_time = address.contains("?at=") || address.contains("&at=");
    const std::string moment =
        accepting_less(has_time ? address : with_parameter(address, "at", report["at"].text()));
    const bool accepts_less = chosen_moment(arguments).contains("partial=true");
    // The newest moment goes to a new directory as far as possible.
    const bool is_strict = !accepts_less && (exists || has_time || arguments.has("at"));
    std::vector<std::string> names, warnings;
    const auto warn = [&](const std::string& text) {
        if (is_strict) {
            throw support::Failure(support::Exit::not_found,
                                   text + "; add --partial to accept less", GRAPE_E_NOT_FOUND);
        }
        out.hint("warning: " + text);
        warnings.push_back(support::quote_any(text));
    };
    for (const support::Json& each : report["warnings"].elements()) warn(each.text());
    size_t wanted = 0;
    for (const support::Json& each : report["collections"].elements()) {
        if (arguments.has("collection") && !is_named(each, arguments.text("collection"))) continue;
        for (const support::Json& warning : each["warnings"].elements()) {
            if (arguments.has("collection") && !each["complete"].boolean())
                throw support::Failure(support::Exit::not_found, warning.text(), GRAPE_E_NOT_FOUND);
            warn(warning.text());
        }
        if (const auto end = each.find("ends"))
            warn(support::cat("'", each["name"].text(), "' is complete only until ", end->text()));
        if (each["complete"].boolean()) names.push_back(each["name"].text());
        ++wanted;
    }
    if (arguments.has("collection") && wanted == 0) throw no_collection(arguments, report);
    if (arguments.has("collection")) names = {arguments.text("collection")};
    std::optional<uint64_t> missing;
    if (exists) missing = copy_into(arguments, moment);
    if (!arguments.has("missing")) missing.reset();
    const size_t count = exists ? names.size() : merge_to_new(arguments, moment, names, warn);
    report_result(out,
                  support::cat("{\"collections\":", std::to_string(count), ",\"warnings\":[",
                               support::join(warnings, ","), "]"),
                  std::to_string(count) + (count == 1 ? " collection" : " collections"), missing);
    return count >= wanted && (accepts_less || warnings.empty()) ? support::Exit::ok
                                                                 : support::Exit::damaged;
}

// Whether the source is a backup, a snapshot or an export, and so has only one state.
bool is_copy(const std::string& source) {
    base::system::Attributes found;
    return is_database(source) || source.contains("?offset=") ||
           (base::system::read_attributes(name_of(source), found) == 0 &&
            found.kind == base::system::Attributes::Kind::file);
}

support::Exit restore_copy(const syntax::Arguments& arguments, bool exists, support::Output& out) {
    for (const char* const name : {"at", "commit", "partial", "take-over"}) {
        if (arguments.has(name))
            throw arguments.wrong(support::cat("--", name, ": needs an archive"));
    }
    std::string source = arguments.text("SOURCE");
    std::optional<ImportedExport> imported;
    if (ImportedExport::suits(source)) {
        imported.emplace(source, arguments.text("collection"), !exists);
        source = imported->database();
    }
    const uint64_t points = exists ? copy_into(arguments, source)
                                   : copy_to_new(arguments, requests::must(open_moment(source)),
                                                 !out.json() && !arguments.has("quiet"));
    out.line(out.json() ? support::cat("{\"points\":", points, "}")
                        : "restored " + support::points_text(points));
    return support::Exit::ok;
}

// Shards that the newest list lacks have only their number.
std::string shard_name(const support::Json& report, uint64_t shard) {
    if (shard == 0) return "list of collections";
    for (const support::Json& collection : report["collections"].elements()) {
        const std::vector<support::Json> shards = collection["shards"].elements();
        if (std::ranges::count(shards, shard, &support::Json::number) != 0)
            return support::cat(std::to_string(shard), " of ", collection["name"].text());
    }
    return std::to_string(shard);
}

}  // namespace

support::Exit run_archive(const syntax::Arguments& arguments, support::Output& out) {
    const bool verifies = arguments.text("ACTION") == "verify";
    const Buffer bytes = requests::must(
        Database::describe_archive(arguments.text("ARCHIVE"), verifies, requests::database_key()));
    const support::Json report = support::Json::of(bytes.view());
    const std::vector<support::Json> problems = report["problems"].elements();
    if (out.json()) {
        out.line(bytes.view());
    } else if (verifies) {
        for (const support::Json& problem : problems) out.line("problem: " + problem.text());
        out.line(support::cat("checked ", support::grouped(report["bytes"].number()), " bytes in ",
                              support::grouped(report["objects"].number()), " objects: ",
                              problems.empty() ? "no" : std::to_string(problems.size()),
                              problems.size() == 1 ? " problem" : " problems"));
    } else {
        std::vector<std::vector<std::string>> rows = {
            {"from", "to", "first commit", "last commit"}};
        if (report["cluster"].boolean()) rows[0].emplace_back("shard");
        for (const support::Json& span : report["spans"].elements()) {
            rows.push_back({span["first"]["time"].text(), span["last"]["time"].text(),
                            std::to_string(span["first"]["commit"].number()),
                            std::to_string(span["last"]["commit"].number())});
            if (report["cluster"].boolean())
                rows.back().push_back(span.find("shard")
                                          ? shard_name(report, span["shard"].number())
                                          : "single database");
        }
        out.table(rows);
        if (const auto until = report.find("until")) {
            out.line(support::cat(report["closed"].boolean() ? "closed at " : "complete until ",
                                  until->text()));
        }
    }
    return problems.empty() ? support::Exit::ok : support::Exit::damaged;
}

support::Exit run_restore(const syntax::Arguments& arguments, support::Output& out) {
    const std::string& target = arguments.text("DATABASE");
    const bool exists = requests::is_url(target) || is_database(target);
    refuse_unless(!arguments.has("missing") || (exists && !arguments.has("replace")),
                  "--missing: needs a DATABASE that exists, and excludes --replace");
    refuse_unless(arguments.has("missing") || (!arguments.has("where") && !arguments.has("filter")),
                  "--where and --filter need --missing");
    if (is_copy(arguments.text("SOURCE"))) return restore_copy(arguments, exists, out);
    // Fails unless the address is that of an archive, which opening would not.
    const Buffer bytes = requests::must(
        Database::describe_archive(chosen_moment(arguments), false, requests::database_key()));
    const support::Json report = support::Json::of(bytes.view());
    if (report["cluster"].boolean()) return restore_cluster(arguments, report, exists, out);
    refuse_unless(!arguments.has("take-over") || !arguments.has("collection"),
                  "--take-over: needs the whole database, and not --collection");
    std::string moment = chosen_moment(arguments);
    Database source = requests::must(
        open_moment(moment, exists ? key_of_source(moment) : requests::database_key()));
    if (arguments.has("collection") && !has_collection(source, arguments.text("collection")))
        throw no_collection(arguments, report);
    const Health health = requests::must(source.health());
    const uint64_t commit = support::Json::of(health.report.view())["archive"]["commit"].number();
    std::optional<uint64_t> missing;
    if (exists) {
        // The newest moment, or one like -10m, may be another one by now.
        if (!moment.contains("commit="))
            moment = with_parameter(moment, "commit", std::to_string(commit));
        const uint64_t points = copy_into(arguments, moment);
        if (arguments.has("missing")) missing = points;
    } else {
        copy_to_new(arguments, source, !out.json() && !arguments.has("quiet"));
        if (arguments.has("take-over")) take_over(arguments);
    }
    report_result(out, support::cat("{\"commit\":", commit), support::cat("commit ", commit),
                  missing);
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
