// Prepares the collection of an import. Not thread-safe.
#pragma once

#include "tools/grape/requests/session.h"
#include "tools/grape/support/output.h"
#include "tools/grape/transfer/point_source.h"

namespace grape::cli::transfer {

// Creates the collection unless it exists, and its missing payload indexes.
void create_missing(const NewCollection& wanted, requests::Session& session);
// Throws a Failure if --language is unknown or useless, before anything is created.
void check_language(const syntax::Arguments& arguments);
// Throws a Failure if the collection is missing, or if an option contradicts it. `distance` is
// that of the file, or empty.
void check_options(const syntax::Arguments& arguments, const std::string& distance,
                   requests::Session& session, const support::Output& out);
// Looks at the first payloads of the collection.
Findings stored_findings(requests::Session& session);

}  // namespace grape::cli::transfer
