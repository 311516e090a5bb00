#include "storage/archive/verify.h"

#include <algorithm>
#include <set>

#include "storage/archive/archived_files.h"

namespace grape::storage::archive {

using base::Result;
using base::Status;

namespace {

class Verifier {
  public:
    Verifier(const std::shared_ptr<objects::ObjectStore>& store, const Head& head,
             const std::shared_ptr<crypto::Keyring>& keys, const objects::Stop& stop)
        : fetcher_(std::make_shared<Fetcher>(store, std::make_unique<RangeCache>(64u << 20), stop)),
          head_(head),
          keys_(keys),
          stop_(stop) {}

    Result<Verified> run();

  private:
    // Returns the errors that are not damage.
    Status note(const Status& status, uint64_t sequence);
    bool is_new(const Object& object);
    Status verify_period(const Outline& outline);
    Status read_run(const Period& part);
    Status take(const Entry& entry);

    const std::shared_ptr<Fetcher> fetcher_;
    const Head& head_;
    const std::shared_ptr<crypto::Keyring>& keys_;
    const objects::Stop& stop_;
    std::set<std::pair<uint64_t, uint64_t>> seen_;
    std::shared_ptr<crypto::Keyring> secrets_;  // of the current period
    std::vector<Object> files_;                 // that it names
    Verified out_;
};

Status Verifier::note(const Status& status, uint64_t sequence) {
    if (status.code() != base::Code::corrupt && status.code() != base::Code::not_found)
        return status;
    // The period may have expired since this began.
    GRAPE_ASSIGN(const StoredHead now, read_head_for({.commit = 0}, fetcher_->store(), stop_));
    if (sequence >= now.head.oldest_sequence &&
        std::ranges::count(out_.problems, status.message()) == 0)
        out_.problems.push_back(status.message());
    return {};
}

bool Verifier::is_new(const Object& object) {
    if (!seen_.emplace(object.sequence, object.tag).second) return false;
    ++out_.objects;
    out_.bytes += object.size_bytes;
    return true;
}

Status Verifier::take(const Entry& entry) {
    if (!entry.value) return {};
    if (secrets_ != nullptr && entry.key.starts_with(kSecretsTree))
        return add_secret(*secrets_, entry.key, *entry.value);
    if (!entry.key.starts_with(kObjectsTree)) return {};
    GRAPE_ASSIGN(const std::vector<Object> objects, decode_objects(*entry.value));
    files_.insert(files_.end(), objects.begin(), objects.end());
    return {};
}

Status Verifier::read_run(const Period& part) {
    GRAPE_ASSIGN(const auto state, State::open(fetcher_, part, {}, store_key_of(keys_)));
    return state->merge([](const Entry&) { return Status(); });
}

Status Verifier::verify_period(const Outline& outline) {
    GRAPE_ASSIGN(const Period period, read_period(fetcher_->store(), head_, outline, stop_));
    const uint64_t sequence = outline.first_sequence;
    files_.clear();
    for (const TablePlace& table : period.tables) {
        if (is_new(table.object)) GRAPE_TRY(note(read_run({{}, 0, {table}, {}}), sequence));
    }
    GRAPE_ASSIGN(const auto first,
                 State::open(fetcher_, {{}, 0, period.tables, {}}, {}, store_key_of(keys_)));
    GRAPE_ASSIGN(secrets_, keys_in(*first, keys_.get()));
    GRAPE_TRY(scan(*first, kObjectsTree, [this](std::string_view key, std::string_view value) {
        return take({key, value});
    }));
    const auto read_change = [this](const Object& object) -> Status {
        GRAPE_ASSIGN(const std::vector<std::string> stored, fetcher_->read_whole({&object, 1}));
        return visit_change(object, stored.front(), store_key_of(keys_),
                            std::bind_front(&Verifier::take, this));
    };
    for (const Change& each : period.changes)
        fetcher_->announce(each.object, 0, each.object.size_bytes);
    for (const Change& each : period.changes) {
        if (is_new(each.object)) GRAPE_TRY(note(read_change(each.object), sequence));
    }
    for (const Object& file : files_) {
        if (is_new(file))
            GRAPE_TRY(
                note(verify_file(fetcher_, file, period.database_id, secrets_.get()), sequence));
    }
    return {};
}

Result<Verified> Verifier::run() {
    objects::ObjectStore& store = fetcher_->store();
    Result<std::vector<Outline>> all = list_periods(store, head_, stop_);
    uint64_t next = head_.oldest_sequence;
    if (all.status().code() == base::Code::unsupported) {  // a web server shows only the head
        all = std::vector{head_.period.outline};
        next = head_.period.outline.first_sequence;
    }
    GRAPE_TRY(all.status());
    for (const Outline& outline : *all) {
        if (outline.first_sequence != next) {
            GRAPE_TRY(note(Status::make_corrupt(store.address(), ": a period before commit ",
                                                outline.first.commit, " is missing"),
                           next));
        }
        next = outline.last_sequence + 1;
        GRAPE_TRY(note(verify_period(outline), outline.first_sequence));
    }
    return std::move(out_);
}

}  // namespace

Result<Verified> verify(const std::shared_ptr<objects::ObjectStore>& store, const Head& head,
                        const std::shared_ptr<crypto::Keyring>& keys, const objects::Stop& stop) {
    return Verifier(store, head, keys, stop).run();
}

}  // namespace grape::storage::archive
