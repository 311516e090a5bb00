// Folder: the directory of a server's snapshots and temporary files. What is created in it is no
// more open than the database. Thread-safe.
#pragma once

#include "core/base/path.h"
#include "net/server/settings/settings.h"

namespace grape::net::server::snapshots {

class Folder {
  public:
    explicit Folder(const settings::Settings& settings)
        : path_(settings.snapshots_path), database_(settings.storage_path) {}

    const base::Path& for_reading() const { return path_; }
    // Has the permissions that the database has at this moment.
    base::Path for_writing() const { return path_.for_copy_of(database_); }

  private:
    base::Path path_, database_;
};

}  // namespace grape::net::server::snapshots
