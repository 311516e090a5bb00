// Reads the head and the periods of an archive, and the keys in them.
// Thread-safe: no shared state.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "storage/archive/state.h"
#include "storage/crypto/keyring.h"

namespace grape::storage::archive {

struct StoredHead {
    Head head;
    std::string version;
};
// The error for a store without a head. Its code is Code::not_found.
base::Status missing_archive(const objects::ObjectStore& store);
// Returns missing_archive() if there is no head.
base::Result<StoredHead> read_head(objects::ObjectStore& store, const objects::Stop& stop);
// In the archive of a cluster, these return the head of the database from which it has grown, or
// Code::not_found. The second does so only if that database has the wanted moment.
base::Result<StoredHead> read_former_head(objects::ObjectStore& store, const objects::Stop& stop);
base::Result<StoredHead> read_former_head_for(const Wish& wish, objects::ObjectStore& store,
                                              const objects::Stop& stop);
// Returns that head, or else the usual one.
base::Result<StoredHead> read_head_for(const Wish& wish, objects::ObjectStore& store,
                                       const objects::Stop& stop);

// Visits the finished periods that have not expired, the oldest first, until `visit` returns false.
base::Status visit_periods(objects::ObjectStore& store, const Head& head,
                           const std::function<bool(const Outline&)>& visit,
                           const objects::Stop& stop);
// All periods, with that of the head. If one is missing, the sequence numbers have a hole.
base::Result<std::vector<Outline>> list_periods(objects::ObjectStore& store, const Head& head,
                                                const objects::Stop& stop);
base::Result<Period> read_period(objects::ObjectStore& store, const Head& head,
                                 const Outline& outline, const objects::Stop& stop);

// Returns all objects that the moments of a period need. Reads its changes, and the tails of its
// tables.
base::Result<std::vector<Object>> objects_of(const std::shared_ptr<Fetcher>& fetcher,
                                             const Period& period, const crypto::Key* store_key);

// Returns the key of the store in a keyring without a file, or null if nothing is encrypted.
base::Result<std::shared_ptr<crypto::Keyring>> unseal(const Head& head, const std::string& address,
                                                      std::string_view user_key);
// Tells whether two databases have the same key of the store. 0 without `keys`.
base::Result<uint64_t> key_check_of(const crypto::Keyring* keys);
// Returns `keys` with those of the collections in a state, or null without `keys`.
base::Result<std::shared_ptr<crypto::Keyring>> keys_in(const State& state,
                                                       const crypto::Keyring* keys);
// Adds the secret of an entry in kSecretsTree.
base::Status add_secret(crypto::Keyring& keys, std::string_view key, std::string_view value);

inline const crypto::Key* store_key_of(const std::shared_ptr<const crypto::Keyring>& keys) {
    return keys == nullptr ? nullptr : &keys->store_key();
}

}  // namespace grape::storage::archive
