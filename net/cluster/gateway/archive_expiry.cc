#include "net/cluster/gateway/archive_expiry.h"

#include "core/engine/cluster_archive.h"
#include "storage/archive/shipper.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;
using engine::archive::ClusterArchive;
using storage::objects::Stop;
namespace stored = storage::archive;

namespace {

constexpr const char* kEndedName = "GRAPE.ended";

// Equal parts both stay, because either may have a writer.
bool is_ahead(const ClusterArchive::Part& part, const ClusterArchive::Part& of) {
    if (part.spans.empty() || of.spans.empty()) return !part.spans.empty();
    const stored::Moment &own = part.spans.back().last, &other = of.spans.back().last;
    return part.shard == engine::archive::kListShard ? own.wall_ms > other.wall_ms
                                                     : own.commit > other.commit;
}

// The head goes first, so that readers see all of the part or nothing.
Status delete_part(storage::objects::ObjectStore& store, const std::string& head_name,
                   const Stop& stop) {
    GRAPE_TRY(store.remove({&head_name, 1}, stop));
    for (const char* const folder : {stored::kPeriodFolder, stored::kDataFolder}) {
        std::vector<std::string> names;
        const auto take = [&names](const storage::objects::Listed& listed) {
            names.push_back(listed.name);
            return true;
        };
        GRAPE_TRY(store.list(folder, "", take, stop));
        GRAPE_TRY(store.remove(names, stop));
    }
    return store.remove(std::vector<std::string>{kEndedName}, stop);
}

// Returns whether the part has been over for `keep_ms`. The note has the time since then.
Result<bool> age_part(storage::objects::ObjectStore& store, const stored::Head& head,
                      uint64_t keep_ms, uint64_t ran_ms, const Stop& stop) {
    const Result<storage::objects::Versioned> old = store.get(kEndedName, stop);
    if (old.status().code() != base::Code::not_found) GRAPE_TRY(old.status());
    const Result<stored::Head> found = old.ok() ? stored::decode_head(old->bytes) : old.status();
    const uint64_t now_ms = base::Clock::system().wall_ms();
    stored::Head note;
    note.period.outline.last = head.period.outline.last;
    note.lifetime.wall_ms = now_ms;
    // Its writer may have returned for a while.
    if (found.ok() && found->period.outline.last.commit == head.period.outline.last.commit) {
        note.lifetime = found->lifetime;
        // Another node may have counted a part of this time.
        const uint64_t shown_ms = now_ms - std::min(now_ms, note.lifetime.wall_ms);
        note.lifetime.advance(std::min(ran_ms, shown_ms), now_ms);
    }
    if (note.lifetime.cutoff(keep_ms)) return true;
    GRAPE_TRY(store.put(kEndedName, encode_head(note), stop));
    return false;
}

Status expire_part(const ClusterArchive::Part& part, bool has_ended, uint64_t keep_ms,
                   uint64_t ran_ms, const Stop& stop) {
    storage::objects::ObjectStore& store = *part.store.store;
    if (!has_ended) {
        const Status found = store.get(kEndedName, stop).status();
        if (found.code() == base::Code::not_found) return {};
        return found.ok() ? store.remove(std::vector<std::string>{kEndedName}, stop) : found;
    }
    GRAPE_ASSIGN(const bool is_old, age_part(store, part.head, keep_ms, ran_ms, stop));
    if (!is_old) return {};
    GRAPE_TRY(delete_part(store, stored::kHeadName, stop));
    if (!part.store.folder.empty()) base::remove_tree(part.store.folder);
    return {};
}

// A deletion that was interrupted has left the note.
Status expire_former(storage::objects::ObjectStore& store, const PartExpiry& expiry,
                     const Stop& stop) {
    Result<stored::StoredHead> former = stored::read_former_head(store, stop);
    if (former.status().code() == base::Code::corrupt) {
        former = stored::StoredHead();
        former->head.keep_ms = stored::kKeepMs;
    }
    if (former.status().code() == base::Code::not_found) {
        const Status found = store.get(kEndedName, stop).status();
        if (!found.ok()) return found.code() == base::Code::not_found ? Status() : found;
    } else {
        GRAPE_TRY(former.status());
        const uint64_t keep_ms = expiry.keep_ms != 0 ? expiry.keep_ms : former->head.keep_ms;
        GRAPE_ASSIGN(const bool is_old,
                     age_part(store, former->head, keep_ms, expiry.ran_ms, stop));
        if (!is_old) return {};
    }
    return delete_part(store, stored::kFormerHeadName, stop);
}

}  // namespace

Result<bool> delete_unneeded_parts(const PartExpiry& expiry, const Catalogue& catalogue,
                                   const Stop& stop) {
    GRAPE_ASSIGN(std::optional<ClusterArchive> archive, ClusterArchive::open(expiry.address, stop));
    if (!archive) return Status::make_io("the archive is no longer that of a cluster");
    GRAPE_TRY(expire_former(*archive->address().store, expiry, stop));
    bool is_behind = false;
    for (const GroupId group : archive->shards()) {
        const bool is_gone = group <= catalogue.last_serial && !catalogue.find_shard(group);
        if (!is_gone && archive->count_parts(group) == 1) continue;
        GRAPE_ASSIGN(const auto parts, archive->parts_of(group));
        for (const ClusterArchive::Part& part : parts) {
            const auto replaces = [&part](const auto& other) { return is_ahead(other, part); };
            const bool has_ended = is_gone || std::ranges::any_of(parts, replaces);
            uint64_t wait_ms = expiry.keep_ms != 0 ? expiry.keep_ms : part.head.keep_ms;
            // Its first state may be on its way.
            if (wait_ms == 0 || (!is_gone && part.spans.empty()))
                wait_ms = std::max(wait_ms, stored::kKeepMs);
            if (part.name == expiry.own_part) is_behind = has_ended && !part.spans.empty();
            if (part.name != expiry.own_part)
                GRAPE_TRY(expire_part(part, has_ended, wait_ms, expiry.ran_ms, stop));
        }
    }
    return is_behind;
}

}  // namespace grape::net::cluster::gateway
