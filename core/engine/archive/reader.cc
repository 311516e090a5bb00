#include "core/engine/archive/reader.h"

#include "core/base/system/machine.h"
#include "storage/archive/archived_files.h"
#include "storage/archive/moments.h"
#include "storage/blobs/blob_disk.h"
#include "storage/objects/pause.h"

namespace grape::engine::archive {

using base::Result;
using base::Status;
namespace stored = storage::archive;

namespace {

Result<std::unique_ptr<stored::RangeCache>> cache_for(const Address& address,
                                                      uint64_t memory_bytes_max) {
    constexpr uint64_t kDiskBytes = 1u << 30, kMemoryBytes = 128u << 20;
    const uint64_t wanted = address.cache_bytes_max;
    if (!address.cache.empty()) {
        const base::Path folder = base::Path(address.cache).for_copy_of(address.store->address());
        return stored::RangeCache::open(folder, wanted != 0 ? wanted : kDiskBytes);
    }
    if (!address.store->is_remote()) return std::unique_ptr<stored::RangeCache>();
    // A reader leaves the part of the limit for unflushed vectors free.
    const uint64_t usual = memory_bytes_max == 0 ? kMemoryBytes : memory_bytes_max / 8;
    return std::make_unique<stored::RangeCache>(wanted != 0 ? wanted
                                                            : std::min(usual, kMemoryBytes));
}

}  // namespace

Status View::install(snapshot::Services& services) {
    GRAPE_ASSIGN(const stored::ObjectsByKey named, state->objects());
    storage::blobs::DiskBlobOptions blobs;
    blobs.directory = base::Path(copy.empty() ? "" : fetcher->store().address()).read_only();
    blobs.is_archive = true;
    blobs.database_id = database_id;
    blobs.keys = services.keys = keys;
    // Far files are not mapped, so this cache does the work of the system's.
    constexpr uint64_t kFarCacheBytes = 256u << 20;
    if (copy.empty() && !services.memory_is_limited()) {
        services.sizes.cache_bytes =
            std::min(kFarCacheBytes, base::system::usable_machine().memory_bytes / 16);
    }
    blobs.cache_bytes = static_cast<size_t>(services.sizes.cache_bytes);
    if (copy.empty()) blobs.far = stored::make_archived_blobs(fetcher, named);
    for (const auto& [key, objects] : named) {
        if (!copy.empty() && !objects.empty() && objects.front().is_blob())
            blobs.names[objects.front().file_number] = objects.front().name();
    }
    services.blobs = storage::blobs::make_disk_blob_store(blobs);
    services.log = stored::make_archived_log(fetcher, named, database_id, keys);
    services.store = std::move(state);
    services.directory = base::Path().read_only();
    services.needs_version_0_4 = services.needs_version_0_6 = services.has_payload_files = true;
    return {};
}

Result<std::unique_ptr<Reader>> Reader::open(Address address, std::string user_key,
                                             uint64_t memory_bytes_max,
                                             storage::objects::Stop stop) {
    auto reader = std::make_unique<Reader>();
    std::unique_ptr<stored::RangeCache> cache;
    if (address.copy.empty()) {
        GRAPE_ASSIGN(cache, cache_for(address, memory_bytes_max));
    } else {
        GRAPE_ASSIGN(reader->mirror_, stored::Mirror::open(address.copy, address.store));
    }
    reader->fetcher_ = std::make_shared<stored::Fetcher>(
        reader->mirror_ ? reader->mirror_->store() : address.store, std::move(cache), stop);
    reader->address_ = std::move(address);
    reader->user_key_ = std::move(user_key);
    reader->stop_ = std::move(stop);
    return reader;
}

// Unsealing can take long, and would fail after the writer has changed its master key.
Status Reader::find_keys(const stored::Head& head) {
    if (keys_ != nullptr && head.key_check == key_check_) return {};
    GRAPE_ASSIGN(keys_, stored::unseal(head, address_.store->address(), user_key_));
    key_check_ = head.key_check;
    return {};
}

Result<View> Reader::view_of(const stored::Head& head) {
    GRAPE_TRY(find_keys(head));
    GRAPE_ASSIGN(stored::Found found, stored::find_state(fetcher_, head, address_.wish,
                                                         stored::store_key_of(keys_), stop_));
    GRAPE_ASSIGN(auto keys, stored::keys_in(*found.state, keys_.get()));
    return View{std::move(found.state), fetcher_, std::move(keys), found.period.database_id,
                address_.copy};
}

// If the wanted time has just passed, a writer that is open is about to confirm it.
Result<stored::StoredHead> Reader::await_head() const {
    constexpr uint64_t kSlackMs = 3000;
    const stored::Wish& wish = address_.wish;
    const base::Clock& clock = base::Clock::system();
    const uint64_t begin_us = clock.monotonic_us();
    for (;;) {
        GRAPE_ASSIGN(stored::StoredHead newest,
                     stored::read_head_for(wish, *address_.store, stop_));
        if (wish.commit || wish.accepts_less ||
            wish.wall_ms.value_or(0) <= stored::complete_until_ms(newest.head))
            return newest;
        const stored::Outline& outline = newest.head.period.outline;
        const uint64_t pause_ms =
            stored::mark_pause_ms(
                std::max(newest.head.interval_ms, outline.end_ms() - outline.last.wall_ms)) +
            kSlackMs;
        if (newest.head.interval_ms > pause_ms || wish.wall_ms > clock.wall_ms() + kSlackMs ||
            clock.wall_ms() > outline.end_ms() + pause_ms ||
            clock.monotonic_us() > begin_us + 1000 * pause_ms)
            return newest;
        GRAPE_TRY(storage::objects::pause_for(250, stop_));
    }
}

Result<std::optional<View>> Reader::next() {
    GRAPE_ASSIGN(const stored::StoredHead newest, await_head());
    const stored::Period& period = newest.head.period;
    found_ = !period.changes.empty()  ? period.changes.back().object.tag
             : !period.tables.empty() ? period.tables.front().object.tag
                                      : 0;
    if (found_ != 0 && found_ == shown_) return std::optional<View>();
    GRAPE_TRY(find_keys(newest.head));
    if (mirror_ != nullptr) GRAPE_TRY(mirror_->update(newest.head, keys_, stop_));
    Result<View> view = view_of(newest.head);
    if (view.status().code() == base::Code::corrupt) fetcher_->clear_cache();
    GRAPE_TRY(view.status());
    return std::optional(std::move(view).value());
}

Result<View> Reader::last_copied() {
    GRAPE_DCHECK(mirror_ != nullptr);
    found_ = 0;
    GRAPE_ASSIGN(const stored::StoredHead own, stored::read_head(*mirror_->store(), stop_));
    return view_of(own.head);
}

}  // namespace grape::engine::archive
