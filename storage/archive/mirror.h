// Mirror: a folder with all objects of the newest state of an archive, which works without it.
//
// Invariant: its head is replaced only after all objects of the new state are complete.
//
// Not thread-safe.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "storage/archive/history.h"

namespace grape::storage::archive {

class Mirror {
  public:
    // Uses a subfolder of `folder`. Returns Code::busy if another handle has it.
    static base::Result<std::unique_ptr<Mirror>> open(const std::string& folder,
                                                      std::shared_ptr<objects::ObjectStore> source);

    const std::shared_ptr<objects::ObjectStore>& store() const { return copy_; }
    // Fetches what the copy lacks of this head. `keys` is the result of unseal().
    base::Status update(const Head& head, const std::shared_ptr<crypto::Keyring>& keys,
                        const objects::Stop& stop);
    // Deletes the objects that the last update() did not need. No older state may be open.
    base::Status trim();

  private:
    base::Status fetch(std::span<const Object> all, const objects::Stop& stop,
                       const std::function<base::Status(const Object&)>& check);

    objects::FolderLock lock_;
    std::shared_ptr<objects::ObjectStore> source_, copy_;
    std::set<std::string> present_, needed_;
};

}  // namespace grape::storage::archive
