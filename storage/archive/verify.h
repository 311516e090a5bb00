// Reads every object that a moment of an archive needs, and checks it.
// Thread-safe: no shared state.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "storage/archive/history.h"

namespace grape::storage::archive {

struct Verified {
    uint64_t objects = 0, bytes = 0;
    std::vector<std::string> problems;
};

// Damage is no error of this call. `keys` is the result of unseal().
base::Result<Verified> verify(const std::shared_ptr<objects::ObjectStore>& store, const Head& head,
                              const std::shared_ptr<crypto::Keyring>& keys,
                              const objects::Stop& stop);

}  // namespace grape::storage::archive
