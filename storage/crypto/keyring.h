// Keyring: the keys of an encrypted database, which its file KEYS stores under the master key.
// There is one key for the store and one for each collection. Layout: docs/formats/encryption.md.
//
// Invariants: a key is on disk before anything is encrypted with it. KEYS is replaced atomically.
// It contains two copies, because all data is lost with it.
//
// Thread-safe.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "core/base/mutex.h"
#include "core/base/path.h"
#include "storage/crypto/master_key.h"

namespace grape::storage::crypto {

struct CollectionKey {
    Key stored;      // only derives other keys
    Key for_values;  // in the store (storage/stores/encrypted_store.h)
};

class Keyring {
  public:
    // Returns new keys that are not stored yet. Call save() before using them.
    static base::Result<std::shared_ptr<Keyring>> create(const base::Path& directory,
                                                         std::string_view user_key);
    // Returns Code::key if `user_key` is wrong. Writes nothing.
    static base::Result<std::shared_ptr<Keyring>> open(const base::Path& directory,
                                                       std::string_view user_key);
    // Returns the same master key and the keys of `collections` for another directory. Call save().
    base::Result<std::shared_ptr<Keyring>> copy(const base::Path& directory,
                                                const std::set<uint32_t>& collections) const;

    // For an archive: only the key of the store, under the master key. A keyring from unseal() has
    // no file, and gets the keys of collections from remember().
    base::Result<std::string> seal() const GRAPE_EXCLUDES(file_mutex_);
    static base::Result<std::shared_ptr<Keyring>> unseal(std::string_view sealed,
                                                         const std::string& place,
                                                         std::string_view user_key);
    base::Status remember(uint32_t collection, const Key& stored) GRAPE_EXCLUDES(mutex_);

    const Key& store_key() const { return store_key_; }
    // Returns null if the collection has no key.
    std::shared_ptr<const CollectionKey> find(uint32_t collection) const GRAPE_EXCLUDES(mutex_);
    // Derives the key of a file of the collection. Returns Code::corrupt if it has no key.
    base::Result<Key> file_key(uint32_t collection, uint64_t file_number) const;

    // Each of these replaces the file, if it has to change.
    base::Status save() GRAPE_EXCLUDES(file_mutex_);
    base::Status add(const std::set<uint32_t>& collections) GRAPE_EXCLUDES(file_mutex_);
    base::Status change_master_key(std::string_view user_key) GRAPE_EXCLUDES(file_mutex_);
    // Removes the keys from the file. find() still returns them, for readers of old snapshots.
    base::Status destroy(const std::function<bool(uint32_t collection)>& is_deleted)
        GRAPE_EXCLUDES(file_mutex_);
    // Removes the key from the file and from memory.
    base::Status forget(uint32_t collection) GRAPE_EXCLUDES(file_mutex_);

    // Returns Code::corrupt if a copy in the file is damaged.
    base::Status verify() const GRAPE_EXCLUDES(file_mutex_);

  private:
    using Keys = std::map<uint32_t, std::shared_ptr<const CollectionKey>>;
    Keyring(base::Path directory, const MasterKey& master, const Key& store_key, Keys keys)
        : directory_(std::move(directory)),
          store_key_(store_key),
          master_(master),
          stored_(keys),
          usable_(std::move(keys)) {}
    base::Status write(const MasterKey& master, Keys keys) GRAPE_REQUIRES(file_mutex_);

    const base::Path directory_;
    const Key store_key_;
    mutable base::Mutex file_mutex_;  // locked before mutex_
    MasterKey master_ GRAPE_GUARDED_BY(file_mutex_);
    Keys stored_ GRAPE_GUARDED_BY(file_mutex_);
    mutable base::Mutex mutex_;
    Keys usable_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::storage::crypto
