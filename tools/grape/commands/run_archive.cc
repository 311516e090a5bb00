// The commands `grape archive` and `grape restore`.
#include <optional>

#include "core/base/system/files.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/interrupts.h"
#include "tools/grape/support/progress.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

// Returns the address with a further parameter.
std::string with_parameter(const std::string& address, const char* name, const std::string& value) {
    if (value.find('&') != std::string::npos)
        throw support::Failure(support::Exit::usage, support::cat("--", name, ": must not have &"));
    return support::cat(address, address.find('?') == std::string::npos ? "?" : "&", name, "=",
                        value);
}

std::string chosen_moment(const syntax::Arguments& arguments) {
    std::string address = arguments.text("ARCHIVE");
    for (const char* const name : {"at", "commit"}) {
        if (arguments.has(name)) address = with_parameter(address, name, arguments.text(name));
    }
    return address;
}

bool is_database(const std::string& directory) {
    const std::string file = directory + "/GRAPE";
    return base::system::check_right({base::system::kNoHandle, file.c_str()},
                                     base::system::Right::none) == 0;
}

void refuse_unless(bool holds, const char* message) {
    if (!holds) throw support::Failure(support::Exit::usage, message);
}

void copy_to_new(const syntax::Arguments& arguments, const Database& source, bool shows_progress) {
    refuse_unless(!arguments.has("as"), "--as: needs a DATABASE that exists");
    const support::Interrupts interrupts;  // Ctrl-C deletes the incomplete copy
    std::optional<support::Progress> progress;
    BackupOptions options;
    options.collection = arguments.text("collection");
    options.progress = [&](uint64_t done, uint64_t total) {
        if (!progress) progress.emplace("restore", total, shows_progress);
        if (total != 0)
            progress->update(done, static_cast<double>(done) / static_cast<double>(total));
        return !support::interrupted();
    };
    const Status copied = source.backup(arguments.text("DATABASE"), options);
    if (!copied) throw requests::failure_of(copied.error());
}

// The archive keeps its old moments. It gets the whole new state with the next opening at the
// latest.
void take_over(const syntax::Arguments& arguments) {
    OpenOptions options;
    options.key = requests::database_key();
    options.background = false;
    options.archive = with_parameter(arguments.text("ARCHIVE"), "take_over", "true");
    Database database = requests::must(Database::open(arguments.text("DATABASE"), options));
    Status sent = database.flush();
    if (sent) sent = database.close();
    if (!sent) throw requests::failure_of(sent.error());
}

void copy_into(const syntax::Arguments& arguments, const std::string& moment) {
    refuse_unless(arguments.has("collection"),
                  "DATABASE exists; name a new directory, or a collection with --collection");
    refuse_unless(!arguments.has("take-over"), "--take-over: needs a new directory");
    requests::Session session(arguments, requests::Access::write);
    const std::string from = arguments.text("collection"),
                      to = arguments.has("as") ? arguments.text("as") : from;
    if (!arguments.has("replace") && session.has_collection(to)) {
        throw support::Failure(
            support::Exit::exists,
            support::cat("collection '", to, "' exists; add --replace, or --as with another name"));
    }
    const Status restored =
        session.database().restore_collection(moment, from, to, requests::database_key());
    if (!restored) throw requests::failure_of(restored.error());
    session.close();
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
        for (const support::Json& span : report["spans"].elements()) {
            rows.push_back({span["first"]["time"].text(), span["last"]["time"].text(),
                            std::to_string(span["first"]["commit"].number()),
                            std::to_string(span["last"]["commit"].number())});
        }
        out.table(rows);
    }
    return problems.empty() ? support::Exit::ok : support::Exit::damaged;
}

support::Exit run_restore(const syntax::Arguments& arguments, support::Output& out) {
    // Fails unless the address is that of an archive, which opening would not.
    requests::must(Database::describe_archive(arguments.text("ARCHIVE"), false, {}));
    const std::string directory = requests::database_directory(arguments);
    refuse_unless(!arguments.has("take-over") || !arguments.has("collection"),
                  "--take-over: needs the whole database, and not --collection");
    OpenOptions options;
    options.read_only = true;
    options.key = requests::database_key();
    Database source = requests::must(Database::open(chosen_moment(arguments), options));
    const Health health = requests::must(source.health());
    const uint64_t commit = support::Json::of(health.report.view())["archive"]["commit"].number();
    if (is_database(directory)) {
        // The newest moment, or one like -10m, may be another one by now.
        std::string moment = chosen_moment(arguments);
        if (moment.find("commit=") == std::string::npos)
            moment = with_parameter(moment, "commit", std::to_string(commit));
        copy_into(arguments, moment);
    } else {
        copy_to_new(arguments, source, !out.json() && !arguments.has("quiet"));
        if (arguments.has("take-over")) take_over(arguments);
    }
    out.line(out.json() ? support::cat("{\"commit\":", std::to_string(commit), "}")
                        : support::cat("restored commit ", std::to_string(commit)));
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
