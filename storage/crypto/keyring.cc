#include "storage/crypto/keyring.h"

#include "storage/crypto/keys_file.h"

namespace grape::storage::crypto {

using base::MutexLock;
using base::Result;
using base::Status;

namespace {

constexpr size_t kEntryBytes = sizeof(uint32_t) + kKeyBytes;

Status missing_key(uint32_t collection) {
    return Status::make_corrupt("KEYS: the key of collection number ", collection, " is missing");
}

Key read_key(base::ByteReader& in) {
    return Key(base::as_bytes(in.bytes(kKeyBytes)).first<kKeyBytes>());
}

Result<std::shared_ptr<const CollectionKey>> collection_key_of(const Key& stored) {
    GRAPE_ASSIGN(const Key for_values, stored.derive("values", {}));
    return std::make_shared<const CollectionKey>(CollectionKey{stored, for_values});
}

}  // namespace

Result<std::shared_ptr<Keyring>> Keyring::create(const base::Path& directory,
                                                 std::string_view user_key) {
    GRAPE_ASSIGN(const MasterKey master, MasterKey::create(user_key));
    GRAPE_ASSIGN(const Key store_key, Key::random());
    GRAPE_TRY(store_key.derive("", {}).status());  // fails if libcrypto is not installed
    return std::shared_ptr<Keyring>(new Keyring(directory, master, store_key, {}));
}

Result<std::shared_ptr<Keyring>> Keyring::open(const base::Path& directory,
                                               std::string_view user_key) {
    Secret secret;
    GRAPE_ASSIGN(const MasterKey master, read_keys_file(directory, user_key, secret));
    if (secret.bytes.size() % kEntryBytes != kKeyBytes) {
        return Status::make_corrupt(directory, "/KEYS: malformed list of keys");
    }
    base::ByteReader in(secret.bytes);
    const Key store_key = read_key(in);
    Keys keys;
    while (!in.at_end()) {
        const auto collection = in.le<uint32_t>();
        GRAPE_ASSIGN(keys[collection], collection_key_of(read_key(in)));
    }
    return std::shared_ptr<Keyring>(new Keyring(directory, master, store_key, std::move(keys)));
}

Result<std::shared_ptr<Keyring>> Keyring::copy(const base::Path& directory,
                                               const std::set<uint32_t>& collections) const {
    Keys keys;
    for (const uint32_t collection : collections) {
        if ((keys[collection] = find(collection)) == nullptr) return missing_key(collection);
    }
    const MutexLock lock(file_mutex_);
    return std::shared_ptr<Keyring>(new Keyring(directory, master_, store_key_, std::move(keys)));
}

Result<std::string> Keyring::seal() const {
    const Secret secret{std::string(base::as_text(store_key_.bytes()))};
    const MutexLock lock(file_mutex_);
    return encode_copy(master_, secret);
}

Result<std::shared_ptr<Keyring>> Keyring::unseal(std::string_view sealed, const std::string& place,
                                                 std::string_view user_key) {
    Secret secret;
    GRAPE_ASSIGN(const MasterKey master, decode_keys(sealed, place, user_key, secret));
    if (secret.bytes.size() != kKeyBytes) return Status::make_corrupt(place, ": malformed key");
    base::ByteReader in(secret.bytes);
    return std::shared_ptr<Keyring>(new Keyring({}, master, read_key(in), {}));
}

Status Keyring::remember(uint32_t collection, const Key& stored) {
    GRAPE_DCHECK(directory_.empty());
    GRAPE_ASSIGN(std::shared_ptr<const CollectionKey> key, collection_key_of(stored));
    const MutexLock lock(mutex_);
    usable_[collection] = std::move(key);
    return {};
}

std::shared_ptr<const CollectionKey> Keyring::find(uint32_t collection) const {
    const MutexLock lock(mutex_);
    const auto found = usable_.find(collection);
    return found == usable_.end() ? nullptr : found->second;
}

Result<Key> Keyring::file_key(uint32_t collection, uint64_t file_number) const {
    const std::shared_ptr<const CollectionKey> key = find(collection);
    if (key == nullptr) return missing_key(collection);
    return key->stored.derive("file", {file_number});
}

Status Keyring::write(const MasterKey& master, Keys keys) {
    Secret secret;
    secret.bytes.reserve(kKeyBytes + keys.size() * kEntryBytes);  // growing would leave copies
    secret.bytes += base::as_text(store_key_.bytes());
    for (const auto& [collection, key] : keys) {
        base::append_le(secret.bytes, collection);
        secret.bytes += base::as_text(key->stored.bytes());
    }
    GRAPE_TRY(write_keys_file(directory_, master, secret));
    master_ = master;
    stored_ = std::move(keys);
    return {};
}

Status Keyring::save() {
    const MutexLock lock(file_mutex_);
    return write(master_, stored_);
}

// A collection can already have a key, if an earlier commit with its number has failed.
Status Keyring::add(const std::set<uint32_t>& collections) {
    const MutexLock file_lock(file_mutex_);
    Keys keys = stored_;
    for (const uint32_t collection : collections) {
        if (keys.contains(collection)) continue;
        GRAPE_ASSIGN(const Key key, Key::random());
        GRAPE_ASSIGN(keys[collection], collection_key_of(key));
    }
    GRAPE_TRY(write(master_, std::move(keys)));
    const MutexLock lock(mutex_);
    for (const uint32_t collection : collections) usable_[collection] = stored_[collection];
    return {};
}

Status Keyring::change_master_key(std::string_view user_key) {
    GRAPE_ASSIGN(const MasterKey master, MasterKey::create(user_key));
    const MutexLock lock(file_mutex_);
    return write(master, stored_);
}

Status Keyring::destroy(const std::function<bool(uint32_t collection)>& is_deleted) {
    const MutexLock lock(file_mutex_);
    Keys keys = stored_;
    if (std::erase_if(keys, [&](const auto& each) { return is_deleted(each.first); }) == 0)
        return {};
    return write(master_, std::move(keys));
}

Status Keyring::forget(uint32_t collection) {
    GRAPE_TRY(destroy([collection](uint32_t each) { return each == collection; }));
    const MutexLock lock(mutex_);
    usable_.erase(collection);
    return {};
}

Status Keyring::verify() const {
    if (directory_.empty()) return {};
    const MutexLock lock(file_mutex_);
    return verify_keys_file(directory_);
}

}  // namespace grape::storage::crypto
