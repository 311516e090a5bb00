// Decides which archive an opening of a database has, from its option and from what the directory
// remembers (docs/archive.md#writing). Not thread-safe.
#pragma once

#include "core/engine/archive/archiver.h"
#include "core/engine/archive/binding.h"

namespace grape::engine::archive {

// At most one of `archiver` and `binding` is set. It must admit each commit.
struct Opened {
    std::unique_ptr<Archiver> archiver;
    std::unique_ptr<Binding> binding;
    std::shared_ptr<storage::archive::Tier> tier;  // null unless files can have left the disk
};

// Call it when the store is open, before anything is written to it. `options.address` is the option
// of the user, and may be empty or kOff.
base::Result<Opened> open_for(snapshot::Services& services, ArchiverOptions options);

// Call it before a database is created, so that a refusal leaves no empty one behind.
base::Status check_for_new_database(const std::string& address, const base::Logger& logger);

}  // namespace grape::engine::archive
