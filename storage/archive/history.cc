#include "storage/archive/history.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "core/base/datetime.h"
#include "storage/key_format.h"

namespace grape::storage::archive {

using base::cat;
using base::Result;
using base::Status;
using objects::ObjectStore;
using objects::Stop;

namespace {

std::string text_of(const Moment& moment) {
    return cat("commit ", moment.commit, " at ", base::time_text(moment.wall_ms));
}

Result<StoredHead> read_stored(ObjectStore& store, const std::string& name, const Stop& stop) {
    GRAPE_ASSIGN(objects::Versioned stored, store.get(name, stop));
    Result<Head> head = decode_head(stored.bytes);
    if (!head.ok()) return head.status().with_context(cat(store.address(), '/', name));
    return StoredHead{std::move(head).value(), std::move(stored.version)};
}

// After a restored database has taken the archive over, a commit can occur twice. The later one
// counts.
Result<Outline> choose_period(const std::vector<Outline>& all, const Wish& wish,
                              const std::string& address) {
    const auto has_it = [&wish](const Outline& each) {
        return wish.allows(each.first) && wish.commit.value_or(0) <= each.last.commit;
    };
    auto found = std::find_if(all.rbegin(), all.rend(), has_it);
    const bool is_inside = found != all.rend();
    if (!is_inside) {
        found = std::find_if(all.rbegin(), all.rend(),
                             [&wish](const Outline& each) { return wish.allows(each.first); });
    }
    if (found == all.rend())
        return Status::make_not_found(address, ": the oldest moment is ", text_of(all[0].first));
    if (found == all.rbegin()) {
        if (is_inside) return *found;
        return Status::make_not_found(address, ": the newest moment is ", text_of(found->last));
    }
    const Outline& next = *found.base();
    const bool is_whole = !next.follows_gap && next.first_sequence == found->last_sequence + 1;
    if (is_inside && (is_whole || wish.wall_ms.value_or(0) <= found->last.wall_ms)) return *found;
    return Status::make_not_found(address, ": has no moment between ", text_of(found->last),
                                  " and ", text_of(next.first), "; choose one of these two");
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

std::vector<Span> spans_of(const std::vector<Outline>& periods) {
    const auto continues = [](const Outline& before, const Outline& next) {
        return !next.follows_gap && next.first_sequence == before.last_sequence + 1 &&
               next.first.commit - before.last.commit <= 1;
    };
    std::vector<Span> out;
    for (size_t i = 0; i < periods.size(); ++i) {
        if (i == 0 || !continues(periods[i - 1], periods[i])) out.push_back({periods[i].first, {}});
        out.back().last = periods[i].last;
    }
    return out;
}

Result<Found> find_state(const std::shared_ptr<Fetcher>& fetcher, const Head& head,
                         const Wish& wish, const crypto::Key* store_key, const Stop& stop) {
    ObjectStore& store = fetcher->store();
    if (head.period.database_id == 0) {
        return Status::make_not_found(store.address(), ": the first copy is not complete yet")
            .with_detail(base::Detail::database);
    }
    Found out{head.period, nullptr};
    const Outline& newest = head.period.outline;
    if (!wish.allows(newest.first) || wish.commit.value_or(0) > newest.last.commit) {
        GRAPE_ASSIGN(const std::vector<Outline> all, list_periods(store, head, stop));
        GRAPE_ASSIGN(const Outline chosen, choose_period(all, wish, store.address()));
        GRAPE_ASSIGN(out.period, read_period(store, head, chosen, stop));
    }
    GRAPE_ASSIGN(out.state, State::open(fetcher, out.period, wish, store_key));
    if (!wish.commit || *wish.commit == out.state->moment().commit) return out;
    return Status::make_not_found(store.address(), ": commit ", *wish.commit,
                                  " was written together with later ones; the moment before is ",
                                  text_of(out.state->moment()));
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
