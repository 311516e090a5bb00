#include "storage/archive/history.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "storage/key_format.h"

namespace grape::storage::archive {

using base::cat;
using base::Result;
using base::Status;
using objects::ObjectStore;
using objects::Stop;

namespace {

Result<StoredHead> read_stored(ObjectStore& store, const std::string& name, const Stop& stop) {
    GRAPE_ASSIGN(objects::Versioned stored, store.get(name, stop));
    Result<Head> head = decode_head(stored.bytes);
    if (!head.ok()) return head.status().with_context(cat(store.address(), '/', name));
    return StoredHead{std::move(head).value(), std::move(stored.version)};
}

}  // namespace

Status missing_archive(const ObjectStore& store) {
    return Status::make_not_found(store.address(), ": there is no archive")
        .with_detail(base::Detail::database);
}

Result<StoredHead> read_head(ObjectStore& store, const Stop& stop) {
    Result<StoredHead> head = read_stored(store, kHeadName, stop);
    if (head.status().code() != base::Code::not_found) return head;
    return missing_archive(store);
}

Result<StoredHead> read_former_head(ObjectStore& store, const Stop& stop) {
    return read_stored(store, kFormerHeadName, stop);
}

Result<StoredHead> read_former_head_for(const Wish& wish, ObjectStore& store, const Stop& stop) {
    if (wish.is_newest()) return missing_archive(store);
    GRAPE_ASSIGN(StoredHead former, read_former_head(store, stop));
    if (wish.commit || wish.wall_ms <= former.head.period.outline.end_ms()) return former;
    return missing_archive(store);
}

Result<StoredHead> read_head_for(const Wish& wish, ObjectStore& store, const Stop& stop) {
    Result<StoredHead> head = read_head(store, stop);
    if (head.status().code() != base::Code::unsupported) return head;
    Result<StoredHead> former = read_former_head_for(wish, store, stop);
    return former.status().code() == base::Code::not_found ? head : former;
}

// A writer that fails after it has stored a period may store it again, with more changes.
Status visit_periods(ObjectStore& store, const Head& head,
                     const std::function<bool(const Outline&)>& visit, const Stop& stop) {
    std::optional<Outline> longest;
    const auto take = [&](const objects::Listed& listed) {
        const std::optional<Outline> each = Outline::of_name(listed.name);
        if (!each || each->first_sequence < head.oldest_sequence) return true;
        if (each->first_sequence >= head.period.outline.first_sequence) return false;
        if (longest && longest->first_sequence != each->first_sequence &&
            !visit(*std::exchange(longest, std::nullopt)))
            return false;
        if (!longest || each->last_sequence > longest->last_sequence) longest = each;
        return true;
    };
    GRAPE_TRY(store.list(kPeriodFolder, "", take, stop));
    if (longest) visit(*longest);
    return {};
}

Result<std::vector<Outline>> list_periods(ObjectStore& store, const Head& head, const Stop& stop) {
    std::vector<Outline> all;
    const auto take = [&all](const Outline& each) {
        all.push_back(each);
        return true;
    };
    GRAPE_TRY(visit_periods(store, head, take, stop));
    if (head.period.database_id != 0) all.push_back(head.period.outline);
    return all;
}

Result<Period> read_period(ObjectStore& store, const Head& head, const Outline& outline,
                           const Stop& stop) {
    if (outline.first_sequence == head.period.outline.first_sequence) return head.period;
    GRAPE_ASSIGN(StoredHead stored, read_stored(store, outline.name(), stop));
    if (stored.head.period.outline.name() == outline.name()) return std::move(stored.head.period);
    return Status::make_corrupt(store.address(), '/', outline.name(), ": has another period");
}

Result<std::vector<Object>> objects_of(const std::shared_ptr<Fetcher>& fetcher,
                                       const Period& period, const crypto::Key* store_key) {
    std::vector<Object> out;
    for (const Change& each : period.changes) out.push_back(each.object);
    GRAPE_ASSIGN(const std::vector<std::string> changes, fetcher->read_whole(out));
    const auto take = [&out](const Entry& entry) -> Status {
        if (!entry.value || !entry.key.starts_with(kObjectsTree)) return {};
        GRAPE_ASSIGN(const std::vector<Object> named, decode_objects(*entry.value));
        out.insert(out.end(), named.begin(), named.end());
        return {};
    };
    for (size_t i = 0; i < changes.size(); ++i)
        GRAPE_TRY(visit_change(period.changes[i].object, changes[i], store_key, take));
    for (const TablePlace& each : period.tables) out.push_back(each.object);
    GRAPE_ASSIGN(const std::unique_ptr<State> first,
                 State::open(fetcher, {{}, 0, period.tables, {}}, {}, store_key));
    GRAPE_TRY(scan(*first, kObjectsTree, [&take](std::string_view key, std::string_view value) {
        return take({key, value});
    }));
    return out;
}

Result<std::shared_ptr<crypto::Keyring>> unseal(const Head& head, const std::string& address,
                                                std::string_view user_key) {
    if (head.key_check == 0) {
        if (user_key.empty()) return std::shared_ptr<crypto::Keyring>();
        return Status::make_key("key: ", address, " is not encrypted");
    }
    if (!user_key.empty()) return crypto::Keyring::unseal(head.sealed_key, address, user_key);
    return Status::make_key("key: required, because ", address, " is encrypted")
        .because(base::Reason::key_required);
}

Result<uint64_t> key_check_of(const crypto::Keyring* keys) {
    if (keys == nullptr) return 0;
    GRAPE_ASSIGN(const crypto::Key derived, keys->store_key().derive("archive check", {}));
    return base::checksum(derived.bytes()) | 1;
}

Result<std::shared_ptr<crypto::Keyring>> keys_in(const State& state, const crypto::Keyring* keys) {
    if (keys == nullptr) return std::shared_ptr<crypto::Keyring>();
    GRAPE_ASSIGN(const std::shared_ptr<crypto::Keyring> out, keys->copy({}, {}));
    GRAPE_TRY(scan(state, kSecretsTree, [&out](std::string_view key, std::string_view value) {
        return add_secret(*out, key, value);
    }));
    return out;
}

Status add_secret(crypto::Keyring& keys, std::string_view key, std::string_view value) {
    const auto collection = parse_catalogue_number(key.substr(kSecretsTree.size()));
    if (!collection || value.size() != crypto::kKeyBytes)
        return Status::make_corrupt("archive: malformed key of a collection");
    return keys.remember(*collection,
                         crypto::Key(base::as_bytes(value).first<crypto::kKeyBytes>()));
}

}  // namespace grape::storage::archive
