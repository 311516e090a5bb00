#include "core/engine/archive/reader.h"

#include "core/base/datetime.h"
#include "core/base/json.h"
#include "core/base/system/machine.h"
#include "storage/archive/archived_files.h"
#include "storage/archive/verify.h"
#include "storage/blobs/blob_disk.h"

namespace grape::engine::archive {

using base::Result;
using base::Status;
namespace stored = storage::archive;

namespace {

Result<std::unique_ptr<stored::RangeCache>> cache_for(const Address& address,
                                                      uint64_t memory_bytes_max) {
    constexpr uint64_t kDiskBytes = 1u << 30, kMemoryBytes = 128u << 20;
    const uint64_t wanted = address.cache_bytes_max;
    if (!address.cache.empty())
        return stored::RangeCache::open(address.cache, wanted != 0 ? wanted : kDiskBytes);
    if (!address.store->is_remote()) return std::unique_ptr<stored::RangeCache>();
    // A reader leaves the part of the limit for unflushed vectors free.
    const uint64_t usual = memory_bytes_max == 0 ? kMemoryBytes : memory_bytes_max / 8;
    return std::make_unique<stored::RangeCache>(wanted != 0 ? wanted
                                                            : std::min(usual, kMemoryBytes));
}

void write_moment(base::JsonWriter& out, std::string_view name, const stored::Moment& moment) {
    out.key(name).begin_object().key("commit").value(moment.commit);
    out.key("time").value(std::string_view(base::time_text(moment.wall_ms))).end_object();
}

// Joins the periods that follow each other without a gap.
void write_spans(base::JsonWriter& out, const std::vector<stored::Outline>& all) {
    const auto continues = [](const stored::Outline& before, const stored::Outline& next) {
        return !next.follows_gap && next.first_sequence == before.last_sequence + 1 &&
               next.first.commit - before.last.commit <= 1;
    };
    out.key("spans").begin_array();
    for (size_t first = 0, last = 0; first < all.size(); first = ++last) {
        while (last + 1 < all.size() && continues(all[last], all[last + 1])) ++last;
        write_moment(out.begin_object(), "first", all[first].first);
        write_moment(out, "last", all[last].last);
        out.end_object();
    }
    out.end_array();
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
    services.needs_version_0_4 = services.has_payload_files = true;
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

Result<std::optional<View>> Reader::next() {
    GRAPE_ASSIGN(const stored::StoredHead newest, stored::read_head(*address_.store, stop_));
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

Result<std::string> describe(std::string_view address, const std::string& user_key, bool verifies) {
    GRAPE_ASSIGN(const Address given, Address::read(address, Address::Use::read, 0));
    storage::objects::ObjectStore& store = *given.store;
    GRAPE_ASSIGN(const stored::StoredHead newest, stored::read_head(store, {}));
    const stored::Head& head = newest.head;
    Result<std::vector<stored::Outline>> all = stored::list_periods(store, head, {});
    if (all.status().code() == base::Code::unsupported) all = std::vector{head.period.outline};
    GRAPE_TRY(all.status());
    std::string json;
    base::JsonWriter out(json);
    out.begin_object().key("address").value(std::string_view(store.address()));
    write_spans(out.key("encrypted").value(head.key_check != 0), *all);
    if (verifies) {
        GRAPE_ASSIGN(const auto keys, stored::unseal(head, store.address(), user_key));
        GRAPE_ASSIGN(const stored::Verified verified, stored::verify(given.store, head, keys, {}));
        out.key("objects").value(verified.objects).key("bytes").value(verified.bytes);
        out.key("problems").begin_array();
        for (const std::string_view each : verified.problems) out.value(each);
        out.end_array();
    }
    out.end_object();
    return json;
}

}  // namespace grape::engine::archive
