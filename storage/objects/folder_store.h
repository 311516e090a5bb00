// Objects as the files of a folder, which is created by the first write. Thread-safe.
#pragma once

#include <memory>
#include <string>

#include "core/base/file.h"
#include "storage/objects/object_store.h"

namespace grape::storage::objects {

// Names have at most one slash.
std::shared_ptr<ObjectStore> make_folder_store(const base::Path& folder);
// Deletes the files of uploads that a crash has interrupted. No upload may be running.
void remove_unfinished_uploads(const std::string& folder);
// Creates a folder with its parents.
base::Status make_folders(const base::Path& folder);

// An exclusive lock on a file in a folder. It creates both.
class FolderLock {
  public:
    FolderLock() = default;
    ~FolderLock();
    FolderLock(const FolderLock&) = delete;
    FolderLock& operator=(const FolderLock&) = delete;

    // Returns Code::busy if another handle has it.
    base::Status take(const base::Path& folder, std::string_view name = "LOCK");

  private:
    base::File file_;
    int process_ = 0;
};

}  // namespace grape::storage::objects
