#include "storage/archive/ownership.h"

#include <algorithm>

namespace grape::storage::archive {

using base::Result;
using base::Status;
using objects::Listed;
using objects::ObjectStore;
using objects::Stop;

namespace {

Status lacks_head(const ObjectStore& store) {
    return Status::make_corrupt(store.address(), '/', kHeadName,
                                ": the object is missing; empty the archive, or use another one");
}

Status check_has_traces(ObjectStore& store, const Stop& stop) {
    bool is_there = false;
    const auto see = [&is_there](const Listed& listed) {
        is_there = listed.name == kDataFolder;
        return !is_there;
    };
    GRAPE_TRY(store.list("", "", see, stop));
    if (is_there) return {};
    return Status::make_io(missing_archive(store).message(), " any more; if it is lost for good, ",
                           "begin a new one with take_over=true");
}

}  // namespace

Status has_other_writer(const ObjectStore& store) {
    return Status::make_exists(
        store.address(),
        ": another database writes this archive, or a later state of this one; choose another "
        "address, or restore from it with --take-over");
}

Status check_is_empty(ObjectStore& store, const Stop& stop) {
    bool has_objects = false;
    const auto see = [&has_objects](const Listed& listed) {
        has_objects = Object::of_name(listed.name).has_value();
        return !has_objects;
    };
    GRAPE_TRY(store.list(kDataFolder, "", see, stop));
    return has_objects ? lacks_head(store) : Status();
}

Status check_is_free(ObjectStore& store, const Stop& stop) {
    const Result<StoredHead> found = read_head(store, stop);
    if (found.status().code() == base::Code::not_found) return check_is_empty(store, stop);
    GRAPE_TRY(found.status());
    return has_other_writer(store);
}

Result<Head> rebuild_head(ObjectStore& store, uint64_t database_id, bool may_be_empty,
                          const Stop& stop) {
    if (!may_be_empty) GRAPE_TRY(check_has_traces(store, stop));
    Head out, endless;
    endless.period.outline.first_sequence = UINT64_MAX;
    GRAPE_ASSIGN(const std::vector<Outline> periods, list_periods(store, endless, stop));
    if (!periods.empty()) {
        GRAPE_ASSIGN(const objects::Versioned newest, store.get(periods.back().name(), stop));
        GRAPE_ASSIGN(out, decode_head(newest.bytes));
        if (out.period.database_id != database_id) return lacks_head(store);
        out.oldest_sequence = periods.front().first_sequence;
        out.lifetime.run_ms = periods.back().run_ms;
    }
    uint64_t& last = out.period.outline.last_sequence;
    const auto see = [&last](const Listed& listed) {
        last = std::max(last, Object::of_name(listed.name).value_or(Object()).sequence);
        return true;
    };
    GRAPE_TRY(store.list(kDataFolder, first_name_of(last), see, stop));
    out.next = Next::other_state_after_gap;
    return out;
}

Status abandon(ObjectStore& store, uint64_t database_id, const Stop& stop) {
    GRAPE_ASSIGN(StoredHead found, read_head(store, stop));
    if (!found.head.is_closed || found.head.period.database_id != database_id) return {};
    found.head.is_closed = false;
    ++found.head.period.outline.last_sequence;
    return store.replace(kHeadName, encode_head(found.head), found.version, stop).status();
}

Status give_to_cluster(ObjectStore& store, StoredHead found, uint64_t cluster_id, uint64_t now_ms,
                       const Stop& stop) {
    Outline& outline = found.head.period.outline;
    if (std::exchange(found.head.is_closed, false))
        outline.until_ms = std::max(outline.until_ms, now_ms);
    GRAPE_TRY(store.put(kFormerHeadName, encode_head(found.head), stop));
    return store.replace(kHeadName, encode_cluster_head(cluster_id), found.version, stop).status();
}

}  // namespace grape::storage::archive
