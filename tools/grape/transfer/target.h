// Prepares the collection of an import. Not thread-safe.
#pragma once

#include "tools/grape/requests/session.h"
#include "tools/grape/transfer/point_source.h"

namespace grape::cli::transfer {

// Throws a Failure if --language is unknown or useless, before anything is created.
void check_language(const syntax::Arguments& arguments);
// Creates the `wanted` collection unless it exists, and its missing payload indexes. Throws a
// Failure, and changes no existing collection, if an option contradicts it. `distance` is that of
// the file, or empty.
void prepare_collection(const syntax::Arguments& arguments,
                        const std::optional<NewCollection>& wanted, const std::string& distance,
                        requests::Session& session);
// Looks at the first payloads of the collection.
Findings stored_findings(requests::Session& session);

}  // namespace grape::cli::transfer
