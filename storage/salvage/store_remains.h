// StoreRemains: what can still be read from a closed store that may be damaged in any way. It reads
// LevelDB's files itself, and changes none of them.
//
// A damaged table leaves gaps: in a gap, keys may be missing or outdated, or may have been deleted.
// A damaged log leaves none: everything written after the damage is ignored, as after a crash,
// until add_later_writes() is called.
//
// Not thread-safe.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "storage/crypto/keyring.h"

namespace grape::storage::salvage {

class StoreRemains {
  public:
    // Reads all files once, and passes the damage in each one to `report`. `keys` is null if the
    // store is not encrypted. Fails only if there is no memory.
    static base::Result<std::unique_ptr<StoreRemains>> open(
        const std::string& directory, uint64_t database_id,
        std::shared_ptr<const crypto::Keyring> keys,
        const std::function<void(const base::Status&)>& report);
    virtual ~StoreRemains() = default;

    // Visits the keys with the prefix in ascending order.
    using Visit = std::function<base::Status(std::string_view key, std::string_view value)>;
    virtual base::Status scan(std::string_view prefix, const Visit& visit) const = 0;
    // Whether a gap contains keys with the prefix.
    virtual bool has_gap(std::string_view prefix) const = 0;
    // Adds the intact writes that follow damage in a log, and returns whether there are any. The
    // lost writes can have changed any key, so all keys are in a gap afterwards.
    virtual base::Result<bool> add_later_writes() = 0;
};

// Returns the id of a database whose file GRAPE is damaged, from the headers of its store's files.
base::Result<uint64_t> find_database_id(const std::string& store_directory);

}  // namespace grape::storage::salvage
