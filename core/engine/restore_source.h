// RestoreSource: the collections of a backup, a snapshot file, or one moment of an archive, also
// that of a cluster. Not thread-safe: belongs to one restore.
#pragma once

#include "core/engine/database.h"

namespace grape::engine {

namespace archive {
class ClusterArchive;
}

struct SourceCollection {
    // Has the settings and the aliases, and all points unless there are shards.
    std::shared_ptr<Database> database;
    std::string name;
    std::vector<OpenShard> shards = {};
};

class RestoreSource {
  public:
    // Uses the path, the key, the logger and the limit of memory. An error of `check` ends reading.
    static base::Result<RestoreSource> open(OpenOptions options,
                                            const std::function<base::Status()>& check);

    // A path that opens the same state again, even if an archive grows meanwhile.
    const std::string& place() const { return place_; }
    // Without any parameters. Empty unless the source is an archive.
    const std::string& archive_address() const { return archive_address_; }
    base::Result<std::vector<std::string>> names() const;
    // Also finds aliases. Fails if an archive may lack points of the collection.
    base::Result<SourceCollection> find(const std::string& name) const;

  private:
    base::Status open_archive();

    OpenOptions options_;
    std::function<base::Status()> check_;
    std::string place_, archive_address_;
    // One of them is null.
    std::shared_ptr<Database> database_;
    std::shared_ptr<archive::ClusterArchive> cluster_;
};

}  // namespace grape::engine
