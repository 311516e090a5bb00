// The functions that execute the commands. Each prints its result, or throws a Failure. Not
// thread-safe.
#pragma once

#include "tools/grape/support/output.h"
#include "tools/grape/syntax/arguments.h"

namespace grape::cli::commands {

support::Exit run_create(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_import(const syntax::Arguments& arguments, support::Output& out);
const syntax::Command& import_command();  // from the table of commands
support::Exit run_import_qdrant(const syntax::Arguments& arguments, support::Output& out);
// Whether FILE is a folder or a document. If not, throws a Failure for the options that need one.
bool imports_documents(const syntax::Arguments& arguments);
support::Exit run_import_documents(const syntax::Arguments& arguments, support::Output& out);
// Throws a Failure if an import of a file has options that need --from-qdrant.
void refuse_qdrant_options(const syntax::Arguments& arguments);
support::Exit run_backup(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_snapshot(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_copy(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_export(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_optimize(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_erase_deleted(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_search(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_recall(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_get(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_count(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_scroll(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_pairs(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_facet(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_set_payload(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_delete(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_info(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_inspect(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_explain(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_create_vector(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_delete_vector(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_create_index(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_delete_index(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_verify(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_health(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_archive(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_restore(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_salvage(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_change_key(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_request(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_serve(const syntax::Arguments& arguments, support::Output& out);
support::Exit run_cluster(const syntax::Arguments& arguments, support::Output& out);

}  // namespace grape::cli::commands
