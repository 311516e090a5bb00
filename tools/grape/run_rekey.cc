// The command `grape rekey`.
#include "tools/grape/run.h"
#include "tools/grape/session.h"

namespace grape::cli {

support::Exit run_rekey(const Arguments& arguments, support::Output& out) {
    const Status changed =
        Database::change_key(arguments.text("DATABASE"), database_key(), new_key());
    if (!changed) throw failure_of(changed.error());
    out.line(out.json() ? "{}" : "changed the key");
    return support::Exit::ok;
}

}  // namespace grape::cli
