#include "core/engine/snapshot/snapshot.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "core/base/system/process.h"

namespace grape::engine::snapshot {
namespace {

constexpr uint32_t kNameBuckets = 1u << 18;

}  // namespace

uint32_t NameTable::bucket_of(std::string_view name) {
    return static_cast<uint32_t>(base::checksum(name) % kNameBuckets);
}

const NameTable::Entry* NameTable::find_in(const Names& names, std::string_view name) {
    const Bucket* bucket = names.find(bucket_of(name));
    if (bucket == nullptr) return nullptr;
    for (const Entry& entry : *bucket) {
        if (entry.name == name) return &entry;
    }
    return nullptr;
}

void NameTable::put_in(Names& names, Entry entry, uint64_t writer) {
    const uint32_t number = bucket_of(entry.name);
    const Bucket* old = names.find(number);
    auto bucket = old == nullptr ? std::make_shared<Bucket>() : std::make_shared<Bucket>(*old);
    bucket->push_back(std::move(entry));
    names.set(number, std::move(bucket), writer);
}

void NameTable::erase_in(Names& names, std::string_view name, uint64_t writer) {
    const uint32_t number = bucket_of(name);
    auto bucket = std::make_shared<Bucket>(*names.find(number));
    std::erase_if(*bucket, [&](const Entry& entry) { return entry.name == name; });
    if (bucket->empty()) {
        names.erase(number, writer);
    } else {
        names.set(number, std::move(bucket), writer);
    }
}

void NameTable::put(Entry entry, uint64_t writer) {
    erase(entry.name, writer);
    if (entry.alias) {
        const Names* old = aliases_.find(entry.collection);
        auto aliases = old == nullptr ? std::make_shared<Names>() : std::make_shared<Names>(*old);
        put_in(*aliases, entry, writer);
        aliases_.set(entry.collection, std::move(aliases), writer);
    }
    put_in(names_, std::move(entry), writer);
}

void NameTable::erase(std::string_view name, uint64_t writer) {
    const Entry* entry = find(name);
    if (entry == nullptr) return;
    if (entry->alias) {
        auto aliases = std::make_shared<Names>(*aliases_.find(entry->collection));
        erase_in(*aliases, name, writer);
        if (aliases->empty()) {
            aliases_.erase(entry->collection, writer);
        } else {
            aliases_.set(entry->collection, std::move(aliases), writer);
        }
    }
    erase_in(names_, name, writer);
}

void PinTable::add(uint64_t commit) {
    const base::MutexLock lock(mutex_);
    commits_.insert(commit);
}

void PinTable::remove(uint64_t commit) {
    const base::MutexLock lock(mutex_);
    commits_.erase(commits_.find(commit));
}

uint64_t PinTable::min_pinned() const {
    const base::MutexLock lock(mutex_);
    return commits_.empty() ? UINT64_MAX : *commits_.begin();
}

Snapshot::Snapshot(DatabaseState state, std::shared_ptr<PinTable> pins, const KeyOverlay* own_keys)
    : state_(std::move(state)), pins_(std::move(pins)), own_keys_(own_keys) {
    pins_->add(state_.commit);
}

Snapshot::~Snapshot() {
    pins_->remove(state_.commit);
}

base::Result<const CollectionState*> DatabaseState::find(std::string_view name) const {
    const NameTable::Entry* entry = names.find(name);
    const CollectionState* found = entry == nullptr ? nullptr : collections.find(entry->collection);
    if (found == nullptr) {
        return base::Status::make_not_found("collection_name: there is no collection '", name, "'")
            .because(base::Reason::no_collection, name)
            .with_detail(base::Detail::collection);
    }
    return found;
}

std::shared_ptr<const ShardState> DatabaseState::loaded(uint32_t collection) const {
    const CollectionState* const found = collections.find(collection);
    return found == nullptr ? nullptr : found->shard->loaded();
}

void DatabaseState::put(CollectionState state, uint64_t writer) {
    const uint32_t number = state.collection->number();
    collections.set(number, std::make_shared<CollectionState>(std::move(state)), writer);
}

SnapshotSlots::SnapshotSlots() : retired_(std::make_shared<Retired>()) {}

std::shared_ptr<const Snapshot> SnapshotSlots::current() const {
    // Thread handles are aligned addresses, so their low bits do not distinguish threads.
    const uint64_t self = base::system::current_thread_number();
    return slots_[(self * 0x9E3779B97F4A7C15ull >> 32) % kSlots].get();
}

std::shared_ptr<const Snapshot> SnapshotSlots::prepare(DatabaseState state,
                                                       std::shared_ptr<PinTable> pins) const {
    const auto retire = [retired = retired_](const Snapshot* dropped) {
        {
            const base::MutexLock lock(retired->mutex);
            if (!retired->closed) {
                dropped->next_dropped_ = retired->first;
                retired->first = dropped;
                ++retired->count;
                return;
            }
        }
        delete dropped;
    };
    return {new Snapshot(std::move(state), std::move(pins)), retire};
}

// Locks all slots before changing any, so that once one reader has seen the new snapshot, no other
// reader gets the old one.
void SnapshotSlots::publish(std::shared_ptr<const Snapshot> snapshot) {
    std::array<std::shared_ptr<const Snapshot>, kSlots> old;
    old.fill(snapshot);
    for (Slot& slot : slots_) slot.lock();
    for (size_t i = 0; i < kSlots; ++i) slots_[i].swap(old[i]);
    for (Slot& slot : slots_) slot.unlock();
}

void SnapshotSlots::reclaim() {
    const Snapshot* dropped = nullptr;
    {
        const base::MutexLock lock(retired_->mutex);
        std::swap(dropped, retired_->first);
        retired_->count = 0;
    }
    while (dropped != nullptr) {
        const Snapshot* const next = dropped->next_dropped_;
        delete dropped;
        dropped = next;
    }
}

void SnapshotSlots::reclaim_if_many() {
    constexpr size_t kMany = 16;
    {
        const base::MutexLock lock(retired_->mutex);
        if (retired_->count < kMany) return;
    }
    reclaim();
}

// Each snapshot in use has a reference to the list, for its deleter.
bool SnapshotSlots::has_old() const {
    const base::MutexLock lock(retired_->mutex);
    return retired_.use_count() > 2 || retired_->count != 0;
}

void SnapshotSlots::clear() {
    publish(nullptr);
    {
        const base::MutexLock lock(retired_->mutex);
        retired_->closed = true;
    }
    reclaim();
}

}  // namespace grape::engine::snapshot
