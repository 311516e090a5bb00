// Scratch: a directory for the temporary files of one operation, in the directory of snapshots.
// Several servers may share that one, so each scratch has a random name, and a file next to it that
// is locked while it is in use. Only its owner can enter it.
// Not thread-safe: belongs to one operation.
#pragma once

#include <memory>
#include <string>

#include "core/base/file.h"
#include "net/server/snapshots/folder.h"

namespace grape::net::server::snapshots {

class Scratch {
  public:
    // Creates `parent` if necessary.
    static base::Result<std::unique_ptr<Scratch>> make(const Folder& parent);
    // Deletes the scratches that crashes have left in `parent`. Those of a restore may be
    // unencrypted.
    static void delete_leftovers(const std::string& parent);

    Scratch(const std::string& path, base::File lock);
    // Deletes the directory.
    ~Scratch();
    Scratch(const Scratch&) = delete;
    Scratch& operator=(const Scratch&) = delete;

    std::string path_of(std::string_view name) const { return base::cat(path_.text(), '/', name); }

  private:
    const base::Path path_, lock_path_;
    const base::File lock_;
};

}  // namespace grape::net::server::snapshots
