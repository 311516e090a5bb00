#include "storage/stores/encrypted_store.h"

#include "core/base/nomem.h"
#include "storage/key_format.h"
#include "storage/stores/forwarding_store.h"

namespace grape::storage::stores {
namespace {

using base::Result;
using base::Status;
using crypto::Seal;

// Returns the collection whose key encrypts the value, or 0.
uint32_t owner_of(std::string_view key, std::string_view value) {
    if (value.empty() || key.empty() || static_cast<Tree>(key[0]) == Tree::ids) return 0;
    return parse_data_collection(key).value_or(0);
}

Status put_encrypted(const crypto::Keyring& keys, std::string_view key, std::string_view value,
                     WriteBatch& out) {
    const uint32_t collection = owner_of(key, value);
    if (collection == 0) {
        out.put(key, value);
        return {};
    }
    const std::shared_ptr<const crypto::CollectionKey> secret = keys.find(collection);
    if (secret == nullptr) return Status::make_internal("collection ", collection, " has no key");
    std::string sealed;
    sealed.reserve(value.size() + Seal::kBytes);
    sealed.append(value).append(Seal::kBytes, '\0');
    const base::MutableBytes bytes = base::as_mutable_bytes(sealed);
    GRAPE_ASSIGN(const Seal seal,
                 secret->for_values.encrypt(base::as_bytes(key), bytes.first(value.size())));
    seal.store(bytes.data() + value.size());
    out.put(key, sealed);
    return {};
}

class DecryptingIterator final : public Iterator {
  public:
    DecryptingIterator(std::unique_ptr<Iterator> inner, const crypto::Keyring& keys)
        : inner_(std::move(inner)), keys_(keys) {
        decrypt();
    }

    bool valid() const override { return status_.ok() && inner_->valid(); }
    void next() override {
        inner_->next();
        decrypt();
    }
    void seek(std::string_view key) override {
        inner_->seek(key);
        decrypt();
    }
    std::string_view key() const override { return inner_->key(); }
    std::string_view value() const override { return value_; }
    Status status() const override { return status_.ok() ? inner_->status() : status_; }

  private:
    void decrypt() {
        if (!valid()) return;
        value_ = inner_->value();
        status_ = decrypt_value(keys_, inner_->key(), value_);
    }

    const std::unique_ptr<Iterator> inner_;
    const crypto::Keyring& keys_;
    std::string value_;
    Status status_;
};

class EncryptedStore final : public ForwardingStore {
  public:
    EncryptedStore(std::unique_ptr<Store> store, std::shared_ptr<const crypto::Keyring> keys)
        : ForwardingStore(std::move(store)), keys_(std::move(keys)) {}

    Result<std::optional<std::string>> get(std::string_view key) const override {
        GRAPE_ASSIGN(std::optional<std::string> value, inner().get(key));
        if (value) GRAPE_TRY(decrypt_value(*keys_, key, *value));
        return value;
    }
    std::unique_ptr<Iterator> iterate(std::string_view prefix) const override {
        return std::make_unique<DecryptingIterator>(inner().iterate(prefix), *keys_);
    }
    std::unique_ptr<Iterator> iterate_remains(std::string_view prefix) const override {
        return std::make_unique<DecryptingIterator>(inner().iterate_remains(prefix), *keys_);
    }
    Status write(const WriteBatch& batch, Sync sync) override {
        WriteBatch encrypted;
        encrypted.adds_data = batch.adds_data;
        encrypted.frees_files = batch.frees_files;
        GRAPE_TRY(base::catch_nomem([&] { return encrypt(batch, encrypted); }));
        return inner().write(encrypted, sync);
    }

  private:
    Status encrypt(const WriteBatch& batch, WriteBatch& out) const {
        Status status;
        batch.for_each(
            [&](std::string_view key, std::string_view value) {
                if (status.ok()) status = put_encrypted(*keys_, key, value, out);
            },
            [&](std::string_view key) { out.remove(key); });
        return status;
    }

    const std::shared_ptr<const crypto::Keyring> keys_;
};

}  // namespace

std::unique_ptr<Store> make_encrypted_store(std::unique_ptr<Store> store,
                                            std::shared_ptr<const crypto::Keyring> keys) {
    return std::make_unique<EncryptedStore>(std::move(store), std::move(keys));
}

Status decrypt_value(const crypto::Keyring& keys, std::string_view key, std::string& value) {
    const uint32_t collection = owner_of(key, value);
    if (collection == 0) return {};
    const std::shared_ptr<const crypto::CollectionKey> secret = keys.find(collection);
    if (secret == nullptr) {
        value.clear();
        return {};
    }
    if (value.size() < Seal::kBytes) return Status::make_corrupt("store: a value is not encrypted");
    const Seal seal = Seal::load(base::as_bytes(value).last(Seal::kBytes).data());
    value.resize(value.size() - Seal::kBytes);
    const Status status =
        secret->for_values.decrypt(base::as_bytes(key), base::as_mutable_bytes(value), seal);
    if (status.ok()) return {};
    return status.with_context(base::cat("store: a value of collection number ", collection));
}

}  // namespace grape::storage::stores
