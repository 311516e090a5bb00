#include "net/cluster/gateway/archive_keeper.h"

#include <algorithm>
#include <thread>

#include "core/base/checksum.h"
#include "core/base/nomem.h"
#include "core/engine/cluster_archive.h"
#include "net/cluster/gateway/archive_expiry.h"
#include "net/cluster/gateway/copies.h"
#include "storage/archive/shipper.h"

namespace grape::net::cluster::gateway {

using base::JsonValue;
using base::Result;
using base::Status;
using engine::archive::kListName;
using engine::archive::Progress;
using link::monotonic_ms;

namespace {

constexpr uint64_t kRoundMs = 250, kClaimEveryMs = 5000, kAnswerMs = 5000, kAttemptEveryMs = 10'000;
constexpr uint64_t kStandInAfterMs = 15'000;  // longer than the restart of a node
constexpr uint64_t kStandInForMs = 60'000;    // a sender that has returned catches up meanwhile

bool is_archived(GroupId group, const Shard& shard) {
    return group != kMetadataGroup && shard.is_listed() && !is_staged(shard.collection);
}

void add_progress(Progress& sum, const std::optional<engine::Health>& part) {
    if (!part || !part->archive) return;
    sum.lag_ms = std::max(sum.lag_ms, part->archive->lag_ms);
    sum.sent_bytes += part->archive->sent_bytes;
    if (sum.failure.ok()) sum.failure = part->archive->failure;
    if (sum.trouble.ok()) sum.trouble = part->archive->trouble;
}

// Returns the payloads of the list, by their ids.
Result<std::map<uint64_t, std::string>> list_collections(host::Host& host) {
    std::map<uint64_t, std::string> out;
    const std::shared_ptr<const Catalogue> catalogue = host.view()->catalogue;
    for (const std::string& name : catalogue->names()) {
        GRAPE_ASSIGN(const JsonValue record, describe_for_archive(host, name));
        out[base::checksum(name)] = payload::encode_payload_value(record);
    }
    return out;
}

request::BatchUpdate changes_between(const std::map<uint64_t, std::string>& old,
                                     const std::map<uint64_t, std::string>& next) {
    request::UpsertPoints upsert;
    request::DeletePoints removal;
    upsert.collection = removal.collection = kListName;
    for (const auto& [id, record] : next) {
        if (!old.contains(id) || old.at(id) != record)
            upsert.points.push_back({payload::PointId::number(id), {}, record});
    }
    for (const auto& [id, record] : old) {
        if (!next.contains(id)) removal.selection.ids.push_back(payload::PointId::number(id));
    }
    return {kListName, {std::move(upsert), std::move(removal)}};
}

}  // namespace

Status ArchiveKeeper::read_address() {
    using engine::archive::Address;
    if (host_.options().archive.empty()) return host::forget_archive(host_.options());
    if (!engine::archive::kHasArchives) return engine::archive::lacks_archives();
    GRAPE_ASSIGN(address_, Address::read(host_.options().archive, Address::Use::write, 0));
    if (address_.disk_bytes_max != 0 || address_.takes_over)
        return Status::make_invalid("archive: a cluster cannot use disk and take_over");
    const base::MutexLock lock(mutex_);
    progress_.address = address_.store->address();
    progress_.option = host_.options().archive;
    progress_.usual_lag_ms = address_.interval_ms;
    progress_.writes = true;
    return {};
}

Status ArchiveKeeper::start() {
    if (!engine::archive::kHasArchives || address_.store == nullptr) return {};
    address_.take_permissions_of(host_.options().directory);
    return thread_.start("grape-keeper", [this] { run(); });
}

void ArchiveKeeper::stop() {
    is_stopping_ = true;
    closing_.close();
    if (thread_.running()) thread_.join();
    list_.reset();
}

std::optional<Progress> ArchiveKeeper::progress() const {
    const base::MutexLock lock(mutex_);
    return progress_.writes ? std::optional(progress_) : std::nullopt;
}

storage::objects::Stop ArchiveKeeper::within(uint64_t wait_ms) const {
    return [this, end_ms = monotonic_ms() + wait_ms] {
        if (is_stopping_) return Status::make_closed("the node is stopping");
        return monotonic_ms() < end_ms
                   ? Status()
                   : Status::make_io(address_.store->address(), ": no answer in time");
    };
}

void ArchiveKeeper::run() {
    for (std::string last_failure; closing_.wait(kRoundMs);) {
        Progress sum = *progress();
        sum.lag_ms = sum.sent_bytes = 0;
        sum.failure = sum.trouble = {};
        const Status done = base::catch_nomem([&] { return step(sum); });
        if (!done.ok() && done.message() != last_failure && host_.check_running().ok())
            base::log(host_.options().logger, base::LogLevel::warning,
                      "archive: " + done.message());
        last_failure = done.message();
        note_own_failure(sum);
        if (sum.failure.ok()) sum.failure = done;
        const base::MutexLock lock(mutex_);
        progress_ = std::move(sum);
    }
    if (!claimed_.ok() || !has_claimed_ || !noted_.ok()) return;
    static_cast<void>(base::catch_nomem([this] {
        return notes_.send_last(host_.view()->self, engine::archive::within_opening(address_));
    }));
}

// A store can also hang, and a large file takes long.
void ArchiveKeeper::note_own_failure(const Progress& sum) {
    const bool has_sent = std::exchange(sent_bytes_, sum.sent_bytes) != sum.sent_bytes;
    const bool is_late = sum.lag_ms > address_.interval_ms + kAnswerMs && !has_sent;
    if (sum.failure.code() != base::Code::io && !is_late) {
        stuck_ms_ = 0;
    } else if (stuck_ms_ == 0) {
        stuck_ms_ = monotonic_ms();
    }
    host_.set_fails_to_archive(stuck_ms_ != 0 && monotonic_ms() >= stuck_ms_ + kAnswerMs);
}

// During an outage of the store itself, and just after it, no replica should stand in: each would
// send all its files.
void ArchiveKeeper::watch_store(const View& view) {
    const bool has_other_failed = std::ranges::any_of(view.peers, [&view](const auto& each) {
        return each.first != view.self && view.is_alive(each.first) &&
               view.report_from(each.first).usage.fails_to_archive;
    });
    if (claimed_ms_ == 0 ||
        ((!claimed_.ok() || has_other_failed) && monotonic_ms() >= claimed_ms_ + kClaimEveryMs))
        static_cast<void>(claim());
    if (!has_other_failed || !claimed_.ok()) {
        reached_ms_ = 0;
    } else if (reached_ms_ == 0) {
        reached_ms_ = monotonic_ms();
    }
}

bool ArchiveKeeper::can_archive(const View& view, GroupId group, ReplicaId replica,
                                uint64_t applied_min) const {
    constexpr uint64_t kRecoveryMs = 20'000;  // a sender tries again within this time
    const NodeId node = node_of(replica);
    if (view.silence_ms(node) >= kStandInAfterMs) return false;
    if (view.report_from(node).usage.fails_to_archive && reached_ms_ != 0 &&
        monotonic_ms() >= reached_ms_ + kRecoveryMs)
        return false;
    const ReplicaReport* report = view.report_of(group, replica);
    if (report == nullptr) return applied_min == 0;
    return !report->is_stalled && !report->is_faulty && report->applied >= applied_min;
}

Status ArchiveKeeper::step(Progress& sum) {
    const std::shared_ptr<const View> view = host_.view();
    notes_.observe(*view);
    watch_store(*view);
    std::erase_if(duties_,
                  [&](const auto& each) { return !view->catalogue->find_shard(each.first); });
    Status first;
    for (const auto& [group, shard] : view->catalogue->shards) {
        if (!is_archived(group, shard)) continue;
        if (Status followed = follow_shard(*view, group, sum); first.ok()) first = followed;
    }
    if (!is_chosen(*view, kMetadataGroup)) {
        list_.reset();
    } else if (claimed_.ok()) {
        if (Status followed = follow_list(); first.ok()) first = followed;
        if (list_) {
            const Result<engine::Health> health = list_->database->health();
            add_progress(sum, health.ok() ? std::optional(*health) : std::nullopt);
            if (health.ok() && health->archive && health->archive->is_over()) list_.reset();
        }
        if (first.ok()) first = expire_parts();
        if (first.ok()) first = check_parts();
    }
    if (!claimed_.ok()) return claimed_;
    if (const auto sent = notes_.send(view->self, within(kAnswerMs))) noted_ = *sent;
    return first.ok() ? noted_ : first;
}

// A head that has vanished is not made again: a file system may no longer be mounted.
Status ArchiveKeeper::claim() {
    using storage::archive::kHeadName;
    const uint64_t id = host_.view()->catalogue->cluster_id;
    const storage::objects::Stop stop = within(kAnswerMs);
    storage::objects::ObjectStore& store = *address_.store;
    Result<storage::objects::Versioned> head = store.get(kHeadName, stop);
    while (head.status().code() == base::Code::not_found && !has_claimed_) {
        Status made =
            store.replace(kHeadName, storage::archive::encode_cluster_head(id), "", stop).status();
        if (made.code() == base::Code::conflict) {
            std::this_thread::sleep_for(std::chrono::milliseconds(kTickMs));  // for another node
            made = {};
        }
        if (made.ok()) made = stop();
        head = made.ok() ? store.get(kHeadName, stop) : made;
        if (!made.ok()) break;
    }
    has_claimed_ = has_claimed_ || head.ok();
    claimed_ = head.status();
    if (head.ok() && storage::archive::decode_cluster_head(head->bytes) != id) {
        claimed_ = Status::make_exists(store.address(), ": another cluster or database writes ",
                                       "this archive; choose another address");
    }
    claimed_ms_ = monotonic_ms();
    return claimed_;
}

// Chooses the oldest working replica. That choice seldom changes, and a new sender sends all files.
bool ArchiveKeeper::is_chosen(const View& view, GroupId group) {
    const Replicas& settled = view.catalogue->shards.at(group).settled;
    const ReplicaId own = replica_on(settled, view.self);
    Duty& duty = duties_[group];
    if (own == 0 || claimed_.code() == base::Code::exists) {
        duty = {};
        return false;
    }
    if (const ReplicaReport* report = view.report_of(group, own);
        report != nullptr && view.now_ms >= duty.marked_ms + kStandInAfterMs) {
        duty.old_index = std::exchange(duty.marked_index, report->applied);
        duty.marked_ms = view.now_ms;
    }
    const auto goes_first = [&](ReplicaId each) {
        return each < own && can_archive(view, group, each, duty.old_index);
    };
    // Without a majority, it is rather this node that is cut off.
    const bool is_first = own == std::ranges::min(settled);
    if (is_first || (std::ranges::none_of(settled, goes_first) && view.reaches_majority(group)))
        duty.needed_ms = view.now_ms;
    if (duty.needed_ms == 0 || view.now_ms > duty.needed_ms + kStandInForMs)
        duty.needed_ms = duty.since_ms = duty.due_index = 0;
    if (duty.needed_ms != 0 && duty.since_ms == 0) duty.since_ms = view.now_ms;
    return duty.since_ms != 0;
}

// A replica that is behind must not begin: it could have only a part of a restored collection.
Status ArchiveKeeper::follow_shard(const View& view, GroupId group, Progress& sum) {
    const Shard& shard = view.catalogue->shards.at(group);
    const ReplicaId own = shard.data_on(view.self);
    const std::shared_ptr<const host::ShardData> data = host_.shards().find(own);
    const ReplicaReport *report = view.report_of(group, own), *leader = view.leader_of(group);
    if (data == nullptr || report == nullptr) return {};
    data->allow_sending(!report->is_faulty && claimed_.code() != base::Code::exists);
    const std::optional<engine::Health> health = data->health();
    // A replica that moves away writes until it is deleted.
    const bool is_leaving = !has(shard.settled, own) && claimed_.code() != base::Code::exists;
    const bool is_wanted = is_chosen(view, group) && !report->is_faulty;
    const bool writes = health && health->archive && !health->archive->is_over();
    add_progress(sum, health);
    Duty& duty = duties_[group];
    if (is_wanted && writes) duty.since_ms = view.now_ms;
    if (is_leaving || (is_wanted ? writes : !health || !health->archive)) return {};
    if (is_wanted) {
        sum.lag_ms = std::max(sum.lag_ms, view.now_ms - duty.since_ms);
        if (duty.due_index == 0 && leader != nullptr)
            duty.due_index = std::max({leader->commit, shard.fork_index, kSeedIndex});
        if (duty.due_index == 0 || report->applied < duty.due_index || !claimed_.ok()) return {};
        if (view.now_ms < duty.next_attempt_ms) return data->archive_failure();
        if (health && health->archive) GRAPE_TRY(claim());
        duty.next_attempt_ms = view.now_ms + kAttemptEveryMs;
    }
    host_.set_archived({group, own}, is_wanted);
    return {};
}

// A new part is complete before it is archived, and no node writes a list that is out of date.
Status ArchiveKeeper::follow_list() {
    if (list_ && listed_index_ == host_.view()->catalogue->index) return {};
    GRAPE_ASSIGN(const auto latest, host_.latest_catalogue(kAnswerMs));
    auto next = list_collections(host_);
    if (next.status().code() == base::Code::not_found) return {};  // it has changed again
    GRAPE_TRY(next.status());
    const auto write = [&]() -> Status {
        if (list_)
            return *next == listed_ ? Status()
                                    : list_->place()(changes_between(listed_, *next)).status();
        GRAPE_TRY(claim());
        GRAPE_TRY(list_.emplace(host_).open());
        GRAPE_TRY(list_->place()(request::CreateCollection{kListName, {}}).status());
        GRAPE_TRY(list_->place()(changes_between({}, *next)).status());
        GRAPE_TRY(list_->database->close());
        GRAPE_ASSIGN(list_part_, engine::archive::new_part_name(engine::archive::kListShard));
        return list_->open({},
                           engine::archive::address_of_part(host_.options().archive, list_part_));
    };
    if (Status written = base::catch_nomem(write); !written.ok()) {
        list_.reset();
        claimed_ = written;  // so that the next attempt waits
        return written;
    }
    if (*next != listed_) next_check_ms_ = std::min(next_check_ms_, monotonic_ms() + kAnswerMs);
    listed_ = *std::move(next);
    listed_index_ = latest->index;
    return {};
}

// Finds nodes that lack the option, or whose folder is not shared.
Status ArchiveKeeper::check_parts() {
    constexpr uint64_t kEveryMs = 20'000, kQuietEveryMs = 300'000;
    if (monotonic_ms() < next_check_ms_) return checked_;
    next_check_ms_ = monotonic_ms() + kEveryMs;
    const std::shared_ptr<const Catalogue> catalogue = host_.view()->catalogue;
    const auto archive =
        engine::archive::ClusterArchive::open(host_.options().archive, within(kAnswerMs));
    checked_ = archive.status();
    if (!archive.ok() || !*archive) return checked_;
    const std::set<GroupId> earlier = std::exchange(missing_, {});
    for (const auto& [group, shard] : catalogue->shards) {
        if (!is_archived(group, shard) || (*archive)->count_parts(group) != 0) continue;
        missing_.insert(group);
        if (!earlier.contains(group)) continue;
        checked_ = Status::make_not_found(address_.store->address(), ": has nothing of ",
                                          catalogue->name_of(group),
                                          "; all nodes need this address, and must share a folder");
    }
    if (missing_.empty()) next_check_ms_ = monotonic_ms() + kQuietEveryMs;
    return checked_;
}

// A long round would delay the list, so it ends early, and the next one continues soon.
Status ArchiveKeeper::expire_parts() {
    constexpr uint64_t kHourMs = 3'600'000, kRoundMsMax = 10'000;
    if (monotonic_ms() < next_expiry_ms_) return {};
    const uint64_t keep_ms = address_.keep_ms != 0 ? address_.keep_ms : storage::archive::kKeepMs;
    GRAPE_ASSIGN(const auto catalogue, host_.latest_catalogue(kAnswerMs));
    const uint64_t ran_ms = expired_ms_ == 0 ? 0 : monotonic_ms() - expired_ms_;
    expired_ms_ = monotonic_ms();
    const Result<bool> is_behind = delete_unneeded_parts({.address = host_.options().archive,
                                                          .keep_ms = address_.keep_ms,
                                                          .ran_ms = ran_ms,
                                                          .own_part = list_part_},
                                                         *catalogue, within(kRoundMsMax));
    next_expiry_ms_ =
        monotonic_ms() + std::min(keep_ms / 8, is_behind.ok() ? kHourMs : 3 * kRoundMsMax);
    if (is_behind.ok() && *is_behind) list_.reset();  // or it would expire
    return is_behind.status();
}

}  // namespace grape::net::cluster::gateway
