// The command `grape backup`.
#include <chrono>
#include <optional>

#include "tools/grape/commands/run.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/interrupts.h"
#include "tools/grape/support/progress.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {

support::Exit run_backup(const syntax::Arguments& arguments, support::Output& out) {
    const support::Interrupts interrupts;  // Ctrl-C deletes the incomplete copy
    requests::Session session(arguments, requests::Access::read);
    const bool shown = !out.json() && !arguments.has("quiet");
    const auto began = std::chrono::steady_clock::now();
    std::optional<support::Progress> progress;
    uint64_t points = 0;
    BackupOptions options;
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
    session.back_up(arguments.text("COPY"), options);
    progress.reset();
    session.close();
    const std::chrono::duration<double> seconds = std::chrono::steady_clock::now() - began;
    out.timed_points("copied", points, seconds.count());
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
