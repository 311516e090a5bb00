// TemporaryFolder: a new folder that only this user can read. The destructor deletes it with all
// that it contains. Thread-safe.
#pragma once

#include <memory>

#include "core/base/file.h"
#include "core/base/random.h"

namespace grape::storage::directory {

class TemporaryFolder {
  public:
    // Its path is `prefix` and a random number.
    static base::Result<std::unique_ptr<TemporaryFolder>> make(const std::string& prefix) {
        GRAPE_ASSIGN(const uint64_t random, base::random_id());
        auto folder = std::make_unique<TemporaryFolder>();
        base::Path path = base::Path(base::cat(prefix, '-', random))
                              .limited_to(base::system::Permissions::owner_only());
        GRAPE_TRY(base::make_new_directory(path, nullptr));
        folder->path_ = std::move(path);
        return folder;
    }
    TemporaryFolder() = default;
    ~TemporaryFolder() {
        if (!path_.empty()) base::remove_tree(path_);
    }
    TemporaryFolder(const TemporaryFolder&) = delete;
    TemporaryFolder& operator=(const TemporaryFolder&) = delete;

    const base::Path& path() const { return path_; }

  private:
    base::Path path_;
};

}  // namespace grape::storage::directory
