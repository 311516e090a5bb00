// The commands `grape backup`, `grape snapshot` and `grape copy`.
#include <chrono>
#include <optional>

#include "tools/grape/commands/run.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/interrupts.h"
#include "tools/grape/support/progress.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {

namespace {

support::Exit back_up(const syntax::Arguments& arguments, const std::string& path, bool one_file,
                      support::Output& out) {
    const support::Interrupts interrupts;  // Ctrl-C deletes the incomplete copy
    requests::Session session(arguments, requests::Access::read);
    const bool shown = !out.json() && !arguments.has("quiet");
    const auto began = std::chrono::steady_clock::now();
    std::optional<support::Progress> progress;
    uint64_t points = 0;
    BackupOptions options;
    options.one_file = one_file;
    options.collection = arguments.text("collection");
    if (arguments.has("encrypt")) options.key = requests::new_key();
    options.progress = [&](uint64_t done, uint64_t total) {
        if (!progress) progress.emplace("backup", total, shown);
        if (total != 0) {
            progress->update(done, static_cast<double>(done) / static_cast<double>(total));
        }
        points = done;
        return !support::interrupted();
    };
    session.back_up(path, options);
    progress.reset();
    session.close();
    const std::chrono::duration<double> seconds = std::chrono::steady_clock::now() - began;
    out.timed_points("copied", points, seconds.count());
    return support::Exit::ok;
}

}  // namespace

support::Exit run_backup(const syntax::Arguments& arguments, support::Output& out) {
    return back_up(arguments, arguments.text("COPY"), false, out);
}

support::Exit run_snapshot(const syntax::Arguments& arguments, support::Output& out) {
    return back_up(arguments, arguments.text("FILE"), true, out);
}

support::Exit run_copy(const syntax::Arguments& arguments, support::Output& out) {
    requests::Session session(arguments, requests::Access::maintain);
    const std::string name = support::quote(arguments.text("NAME"));
    session.on_collection("copy_collection",
                          support::cat("\"new_name\":", name, ",\"replace\":",
                                       arguments.has("replace") ? "true" : "false"));
    session.close();
    out.line(out.json() ? support::cat("{\"collection\":", name, "}")
                        : support::cat("copied to '", arguments.text("NAME"), "'"));
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
