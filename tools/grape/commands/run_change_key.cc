// The command `grape change-key`.
#include "core/base/system/command/environment.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/session.h"

namespace grape::cli::commands {

support::Exit run_change_key(const syntax::Arguments& arguments, support::Output& out) {
    // The directory then remembers the address.
    if (base::system::command::variable("GRAPE_ARCHIVE"))
        requests::Session(arguments, requests::Access::maintain).close();
    const Status changed = Database::change_key(arguments.text("DATABASE"),
                                                requests::database_key(), requests::new_key());
    if (!changed) throw requests::failure_of(changed.error());
    out.line(out.json() ? "{}" : "changed the key");
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
