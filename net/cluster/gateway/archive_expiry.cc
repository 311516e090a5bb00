#include "net/cluster/gateway/archive_expiry.h"

#include <charconv>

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
Status delete_part(const ClusterArchive::Part& part, const Stop& stop) {
    storage::objects::ObjectStore& store = *part.store.store;
    GRAPE_TRY(store.remove(std::vector<std::string>{stored::kHeadName}, stop));
    for (const char* const folder : {stored::kPeriodFolder, stored::kDataFolder}) {
        std::vector<std::string> names;
        const auto take = [&names](const storage::objects::Listed& listed) {
            names.push_back(listed.name);
            return true;
        };
        GRAPE_TRY(store.list(folder, "", take, stop));
        GRAPE_TRY(store.remove(names, stop));
    }
    GRAPE_TRY(store.remove(std::vector<std::string>{kEndedName}, stop));
    if (!part.store.folder.empty()) base::remove_tree(part.store.folder);
    return {};
}

Status expire_part(const ClusterArchive::Part& part, bool has_ended, uint64_t keep_ms,
                   const Stop& stop) {
    storage::objects::ObjectStore& store = *part.store.store;
    const uint64_t now_ms = base::Clock::system().wall_ms();
    const Result<storage::objects::Versioned> note = store.get(kEndedName, stop);
    if (note.status().code() == base::Code::not_found)
        return has_ended ? store.put(kEndedName, base::cat(now_ms), stop) : Status();
    GRAPE_TRY(note.status());
    uint64_t ended_ms = 0;
    std::from_chars(note->bytes.data(), note->bytes.data() + note->bytes.size(), ended_ms);
    // Its writer may have returned for a while.
    if (!has_ended || ended_ms <= part.head.period.outline.last.wall_ms)
        return store.remove(std::vector<std::string>{kEndedName}, stop);
    return now_ms - std::min(now_ms, ended_ms) > keep_ms ? delete_part(part, stop) : Status();
}

}  // namespace

Result<bool> delete_unneeded_parts(const std::string& address, uint64_t keep_ms,
                                   const Catalogue& catalogue, const std::string& own_part,
                                   const Stop& stop) {
    GRAPE_ASSIGN(std::optional<ClusterArchive> archive, ClusterArchive::open(address, stop));
    if (!archive) return Status::make_io("the archive is no longer that of a cluster");
    bool is_behind = false;
    for (const GroupId group : archive->shards()) {
        const bool is_gone = group <= catalogue.last_serial && !catalogue.find_shard(group);
        if (!is_gone && archive->count_parts(group) == 1) continue;
        GRAPE_ASSIGN(const auto parts, archive->parts_of(group));
        for (const ClusterArchive::Part& part : parts) {
            const auto replaces = [&part](const auto& other) { return is_ahead(other, part); };
            const bool has_ended = is_gone || std::ranges::any_of(parts, replaces);
            uint64_t wait_ms = keep_ms != 0 ? keep_ms : part.head.keep_ms;
            // Its first state may be on its way.
            if (wait_ms == 0 || (!is_gone && part.spans.empty()))
                wait_ms = std::max(wait_ms, stored::kKeepMs);
            if (part.name == own_part) is_behind = has_ended && !part.spans.empty();
            if (part.name != own_part) GRAPE_TRY(expire_part(part, has_ended, wait_ms, stop));
        }
    }
    return is_behind;
}

}  // namespace grape::net::cluster::gateway
