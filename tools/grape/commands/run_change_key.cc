// The command `grape change-key`.
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/session.h"

namespace grape::cli::commands {

support::Exit run_change_key(const syntax::Arguments& arguments, support::Output& out) {
    const Status changed = Database::change_key(arguments.text("DATABASE"),
                                                requests::database_key(), requests::new_key());
    if (!changed) throw requests::failure_of(changed.error());
    out.line(out.json() ? "{}" : "changed the key");
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
