// Copies the points of a Qdrant server page by page. Their text goes unchanged to grape_rest(),
// except for the shard key. Not thread-safe.
#pragma once

#include "tools/grape/qdrant/journal.h"
#include "tools/grape/qdrant/plan.h"
#include "tools/grape/support/progress.h"

namespace grape::cli::qdrant {

// What the steps of one copy share.
struct Copy {
    input::QdrantServer& server;
    requests::Session& session;
    const Options& options;
    const Target& target;
    Journal journal;
    Position position = {};
    std::string name = journal.temporary_name();  // that the copy has now

    std::string path() const { return input::collection_path(name); }
};

// Continues at `copy.position`, and saves it after each page. `total` is an estimate.
void copy_points(Copy& copy, uint64_t total, support::Progress& progress);
// Returns the exact number of points that the server has for the target.
uint64_t count_source(Copy& copy);

}  // namespace grape::cli::qdrant
