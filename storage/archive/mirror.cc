#include "storage/archive/mirror.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "storage/archive/archived_files.h"
#include "storage/archive/moments.h"
#include "storage/objects/folder_store.h"

namespace grape::storage::archive {

using base::Result;
using base::Status;

Result<std::unique_ptr<Mirror>> Mirror::open(const std::string& folder,
                                             std::shared_ptr<objects::ObjectStore> source) {
    const base::Path own = base::Path(folder).for_copy_of(source->address()) /
                           base::cat("copy-", base::checksum(source->address()));
    auto mirror = std::make_unique<Mirror>();
    GRAPE_TRY(mirror->lock_.take(own));
    base::restrict_permissions(own);
    objects::remove_unfinished_uploads(own.text());
    mirror->source_ = std::move(source);
    mirror->copy_ = objects::make_folder_store(own);
    const auto take = [&mirror](const objects::Listed& listed) {
        mirror->present_.insert(listed.name);
        return true;
    };
    GRAPE_TRY(mirror->copy_->list(kDataFolder, "", take, {}));
    return mirror;
}

// A damaged download must not stay, because it would never be fetched again.
Status Mirror::fetch(std::span<const Object> all, const objects::Stop& stop,
                     const std::function<Status(const Object&)>& check) {
    constexpr uint64_t kPieceBytes = 32u << 20;
    Fetcher from(source_, nullptr, stop);
    std::string piece;
    for (const Object& object : all) {
        const std::string name = object.name();
        if (present_.contains(name)) continue;
        const std::unique_ptr<objects::Upload> out = copy_->upload(name, stop);
        for (uint64_t at = 0; at < object.size_bytes; at += piece.size()) {
            piece.resize(static_cast<size_t>(std::min(kPieceBytes, object.size_bytes - at)));
            GRAPE_TRY(from.read({object, at, base::as_mutable_bytes(piece)}));
            GRAPE_TRY(out->append(piece));
        }
        GRAPE_TRY(out->finish());
        if (Status checked = check(object); !checked.ok()) {
            static_cast<void>(copy_->remove({&name, 1}, {}));
            return checked;
        }
        present_.insert(name);
    }
    return {};
}

Status Mirror::update(const Head& head, const std::shared_ptr<crypto::Keyring>& keys,
                      const objects::Stop& stop) {
    const Period& period = head.period;
    const auto local = std::make_shared<Fetcher>(copy_, nullptr, stop);
    std::vector<Object> all;
    const auto fetch_run = [&](const Object& object, const Period& part) {
        all.push_back(object);
        return fetch({&object, 1}, stop, [&](const Object&) -> Status {
            GRAPE_ASSIGN(const auto run, State::open(local, part, {}, store_key_of(keys)));
            return run->merge([](const Entry&) { return Status(); });
        });
    };
    for (const TablePlace& each : period.tables)
        GRAPE_TRY(fetch_run(each.object, {{}, 0, {each}, {}}));
    for (const Change& each : period.changes)
        GRAPE_TRY(fetch_run(each.object, {{}, 0, {}, {each}}));
    GRAPE_ASSIGN(const Found found, find_state(local, head, {}, store_key_of(keys), stop));
    GRAPE_ASSIGN(const std::shared_ptr<crypto::Keyring> secrets, keys_in(*found.state, keys.get()));
    GRAPE_ASSIGN(const ObjectsByKey named, found.state->objects());
    for (const auto& [key, objects] : named) {
        GRAPE_TRY(fetch(objects, stop, [&](const Object& each) {
            return verify_file(local, each, period.database_id, secrets.get());
        }));
        all.insert(all.end(), objects.begin(), objects.end());
    }
    Head own = head;
    own.oldest_sequence = period.outline.first_sequence;
    GRAPE_TRY(copy_->put(kHeadName, encode_head(own), stop));
    needed_.clear();
    for (const Object& each : all) needed_.insert(each.name());
    return {};
}

Status Mirror::trim() {
    if (needed_.empty()) return {};
    std::vector<std::string> unneeded;
    std::ranges::set_difference(present_, needed_, std::back_inserter(unneeded));
    present_ = needed_;
    return copy_->remove(unneeded, {});
}

}  // namespace grape::storage::archive
