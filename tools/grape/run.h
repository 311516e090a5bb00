// The functions that execute the commands. Each prints its result, or throws a Failure. Not
// thread-safe.
#pragma once

#include "tools/grape/arguments.h"
#include "tools/grape/support/output.h"

namespace grape::cli {

support::Exit run_create(const Arguments& arguments, support::Output& out);
support::Exit run_import(const Arguments& arguments, support::Output& out);
support::Exit run_import_qdrant(const Arguments& arguments, support::Output& out);
support::Exit run_backup(const Arguments& arguments, support::Output& out);
support::Exit run_export(const Arguments& arguments, support::Output& out);
support::Exit run_optimize(const Arguments& arguments, support::Output& out);
support::Exit run_search(const Arguments& arguments, support::Output& out);
support::Exit run_get(const Arguments& arguments, support::Output& out);
support::Exit run_count(const Arguments& arguments, support::Output& out);
support::Exit run_scroll(const Arguments& arguments, support::Output& out);
support::Exit run_facet(const Arguments& arguments, support::Output& out);
support::Exit run_set_payload(const Arguments& arguments, support::Output& out);
support::Exit run_delete(const Arguments& arguments, support::Output& out);
support::Exit run_info(const Arguments& arguments, support::Output& out);
support::Exit run_inspect(const Arguments& arguments, support::Output& out);
support::Exit run_explain(const Arguments& arguments, support::Output& out);
support::Exit run_create_vector(const Arguments& arguments, support::Output& out);
support::Exit run_delete_vector(const Arguments& arguments, support::Output& out);
support::Exit run_create_index(const Arguments& arguments, support::Output& out);
support::Exit run_delete_index(const Arguments& arguments, support::Output& out);
support::Exit run_verify(const Arguments& arguments, support::Output& out);
support::Exit run_health(const Arguments& arguments, support::Output& out);
support::Exit run_salvage(const Arguments& arguments, support::Output& out);
support::Exit run_rekey(const Arguments& arguments, support::Output& out);
support::Exit run_request(const Arguments& arguments, support::Output& out);
support::Exit run_serve(const Arguments& arguments, support::Output& out);
support::Exit run_cluster(const Arguments& arguments, support::Output& out);
support::Exit run_help(const Arguments& arguments, support::Output& out);
support::Exit run_man(const Arguments& arguments, support::Output& out);
support::Exit run_completions(const Arguments& arguments, support::Output& out);

}  // namespace grape::cli
