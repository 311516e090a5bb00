#include "net/cluster/host/host.h"

#include <fcntl.h>

#include <algorithm>
#include <thread>

#include "core/base/checksum.h"
#include "core/base/nomem.h"
#include "core/base/random.h"
#include "net/cluster/host/founding.h"
#include "net/cluster/host/shard_codec.h"
#include "net/cluster/host/transfer.h"
#include "storage/directory/directory.h"

namespace grape::net::cluster::host {

using base::Result;
using base::Status;
using link::monotonic_ms;

namespace {

constexpr uint64_t kInspectEveryMs = 1000;
constexpr uint64_t kInspectionsPerExpiry = 15;
constexpr uint64_t kAnnounceTimeoutMs = 1000, kAddNodeTimeoutMs = 10'000, kMoveNodeTimeoutMs = 2000;
constexpr uint64_t kNewMs = 3'600'000;

// A file that only takes up space, so that a node can start on a full disk and delete a collection.
// It is smaller than the reserve of check_room(), so replicas do not use the released space.
constexpr int64_t kBallastBytes = 96 << 20;

base::Path ballast_path(const Options& options) {
    return options.directory / "ballast";
}

// Does nothing if the file exists. Not all file systems can allocate it.
void make_ballast(const Options& options) {
    const Result<base::File> file =
        base::File::open(ballast_path(options), base::File::Mode::create, nullptr);
    if (file.ok()) ::fallocate(file->descriptor(), 0, 0, kBallastBytes);
}

// The node checks the commands of the metadata group itself, but cannot decode those of shards.
bool is_malformed_write(const Message& message) {
    const auto* attempt = std::get_if<Attempt>(&message);
    if (attempt == nullptr || !is_write(attempt->level) || attempt->request == nullptr)
        return false;
    return attempt->group == kMetadataGroup ? attempt->request->size() > kCommandBytesMax
                                            : !check_command(*attempt->request).ok();
}

// Keeps the log from using the reserve of the disk. The leader sends these entries again. Those
// without a command are small, and a new leader needs one before it can confirm reads.
void drop_writes_without_room(const base::Path& directory, Message& message) {
    auto* received = std::get_if<GroupMessage>(&message);
    if (received == nullptr || received->group == kMetadataGroup) return;
    std::vector<raft::Entry>& entries = received->message.entries;
    uint64_t bytes = 0;
    for (const raft::Entry& each : entries) bytes += each.bytes();
    if (bytes == 0 || check_room(directory, bytes).ok()) return;
    const auto is_write_entry = [](const raft::Entry& each) { return each.command != nullptr; };
    entries.erase(std::ranges::find_if(entries, is_write_entry), entries.end());
}

}  // namespace

// A thread that waits in run().
struct Host::Caller {
    CallId first_call = 0;
    std::vector<Outcome> outcomes;
    std::map<size_t, trace::Span> spans;  // by the number of the call
    size_t missing = 0;
    base::Condition done;
};

// Answers the questions of one connection.
class Host::Answerer {
  public:
    Answerer(Host& host, std::string address) : host_(host), address_(std::move(address)) {}

    std::string operator()(std::string_view bytes) {
        const Result<Question> question = decode<Question>(bytes);
        if (!question.ok()) return "";
        const auto reply_to = [this](const auto& each) {
            return encode_answer(base::catch_nomem([&] { return answer(each); }));
        };
        return std::visit(reply_to, *question);
    }

  private:
    Result<Identity> answer(AskIdentity) const {
        const std::shared_ptr<const View> view = host_.view();
        return Identity{host_.log_->key(),
                        view == nullptr ? "" : encode_catalogue(*view->catalogue)};
    }

    Result<Traits> answer(AskTraits) const {
        return Traits{kFormat, host_.options_.node.zone, host_.options_.node.is_gateway};
    }

    Result<std::string> answer(const AskToJoin& join) const {
        if (host_.view() == nullptr) return Status::make_busy("that node is not in a cluster yet");
        const std::string seen = base::cat(address_.substr(0, address_.rfind(':') + 1), join.port);
        GRAPE_ASSIGN(const NodeRecord node,
                     check_joiner(host_.network_, *host_.view()->catalogue, join.key,
                                  join.address.empty() ? seen : join.address));
        const AddNode add = {node};
        GRAPE_TRY(host_.change_catalogue(add, kAddNodeTimeoutMs).status);
        return encode_catalogue(*host_.view()->catalogue);
    }

    Result<std::shared_ptr<const ShardData>> replica_of(uint64_t cluster_id, GroupId group) const {
        const std::shared_ptr<const View> view = host_.view();
        const Shard* shard = view != nullptr && view->catalogue->cluster_id == cluster_id
                                 ? view->catalogue->find_shard(group)
                                 : nullptr;
        std::shared_ptr<const ShardData> data =
            shard == nullptr ? nullptr : host_.shards_.find(replica_on(shard->hosts, view->self));
        if (data == nullptr) return Status::make_not_found("that node has no replica of the shard");
        return data;
    }

    Result<std::vector<CopiedFile>> answer(const AskForCopy& wanted) {
        GRAPE_ASSIGN(const auto data, replica_of(wanted.cluster_id, wanted.group));
        const std::shared_ptr<const KeptCommit> kept = std::move(kept_[wanted.group]);
        copy_ = std::make_shared<OfferedCopy>(host_.shards_.scratch_path());
        return copy_->make(*data, kept.get());
    }

    Result<uint64_t> answer(const AskToHold& wanted) {
        const std::shared_ptr<const View> view = host_.view();
        if (view == nullptr || view->catalogue->cluster_id != wanted.cluster_id)
            return Status::make_busy("it is not a member of this cluster");
        hold_ = host_.write_gate_.hold(wanted.collection, wanted.hold_ms);
        return host_.write_gate_.wait_for_writes(wanted.collection, wanted.wait_ms);
    }

    Result<std::map<GroupId, uint64_t>> answer(const AskToKeep& wanted) {
        std::map<GroupId, uint64_t> indexes;
        kept_.clear();
        for (const GroupId group : wanted.groups) {
            GRAPE_ASSIGN(const auto data, replica_of(wanted.cluster_id, group));
            GRAPE_ASSIGN(kept_[group], data->keep_commit());
            indexes[group] = kept_[group]->index;
        }
        return indexes;
    }

    Result<std::string> answer(const AskForPart& part) const {
        if (copy_ == nullptr) return Status::make_invalid("there is no copy");
        return copy_->read(part);
    }

    Result<bool> answer(const AskIfSame& wanted) const {
        GRAPE_ASSIGN(const std::string bytes, answer(wanted.part));
        return base::checksum(bytes) == wanted.checksum;
    }

    Result<Remains> answer(const AskRemains& wanted) const {
        const base::MutexLock lock(host_.mutex_);
        if (host_.remains_ && host_.remains_->catalogue.cluster_id == wanted.cluster_id &&
            std::ranges::equal(wanted.lost_nodes, host_.options_.lost_nodes))
            return *host_.remains_;
        return Status::make_busy(host_.remains_ ? "it has other lost nodes" : "it is running");
    }

    Result<uint64_t> answer(const AskToErase& wanted) const { return host_.erase_here(wanted); }
    Result<uint64_t> answer(AskIfErased) const { return host_.wait_for_copies(); }

    Host& host_;
    std::string address_;
    std::shared_ptr<OfferedCopy> copy_;
    std::map<GroupId, std::shared_ptr<const KeptCommit>> kept_;
    WriteGate::Ticket hold_;
};

Host::Host(Options options)
    : options_(std::move(options)),
      network_({options_.token, options_.other_token, options_.port,
                [this](const std::string& address) { return Answerer(*this, address); },
                [this](NodeId from, std::vector<Message> messages) {
                    if (has_failed_) return;
                    std::erase_if(messages, is_malformed_write);
                    for (Message& each : messages) {
                        drop_writes_without_room(options_.directory, each);
                        spans_.note_received(each);
                        events_.put_quietly(Received{from, std::move(each)});
                    }
                    step_here();
                }}),
      shards_(
          options_, network_,
          [this](Event event) {
              if (Call* call = std::get_if<Call>(&event)) call->id = ++last_call_;
              if (!has_failed_) events_.put(std::move(event));
          },
          [this](std::vector<Answered> answers) {
              if (has_failed_) return;
              for (Answered& each : answers) events_.put_quietly(std::move(each));
              step_here();
          }) {
    options_.fail = [this, report = std::move(options_.fail)](const Status& failure) {
        if (!has_failed_.exchange(true)) report(failure);
        halt();
    };
}

void Host::halt() {
    events_.close();
    batches_.close();
    const base::MutexLock lock(mutex_);
    end_all_calls();
}

void Host::end_all_calls() {
    while (!callers_.empty())
        end_call({callers_.begin()->first, Status::make_unknown_outcome("the node is stopping")});
}

bool Host::is_node_directory(const base::Path& directory) {
    return base::exists(directory / "log/GRAPE") ||
           base::exists(directory / kSingleFolder / "GRAPE");
}

Status Host::open_directory() {
    // The log and the shards get data that may now be in private folders of this directory.
    if (base::exists(options_.directory))
        options_.directory = options_.directory.for_copy_of(options_.directory);
    if (base::exists(options_.directory / "GRAPE")) GRAPE_TRY(set_database_aside(options_));
    GRAPE_ASSIGN(const auto names, storage::directory::list_visible(options_.directory, nullptr));
    if (!names.empty() && std::ranges::count(names, "log") == 0 &&
        !is_node_directory(options_.directory)) {
        return Status::make_invalid(options_.directory,
                                    ": is not empty and not the directory of a node");
    }
    if (!is_node_directory(options_.directory) && std::ranges::count(names, "shards") != 0)
        return Status::make_corrupt(options_.directory, ": has shards, but no log");
    GRAPE_TRY(base::make_directory(options_.directory, nullptr));
    if (!check_room(options_.directory, 0).ok())
        GRAPE_TRY(base::remove_file(ballast_path(options_), nullptr));
    GRAPE_TRY(adopt_key(options_.directory / "log", options_));
    GRAPE_ASSIGN(log_, LogStore::open(options_.directory / "log", options_.logger, options_.key,
                                      memory().log_buffer_bytes()));
    GRAPE_ASSIGN(options_.directory, options_.directory.bind("log/GRAPE"));
    return {};
}

Status Host::outlive_lost_nodes(StoredNode& stored) {
    const Catalogue& catalogue = stored.catalogue;
    const auto is_pending = [&catalogue](NodeId id) {
        return catalogue.nodes.contains(id) || id > catalogue.last_node;
    };
    if (std::ranges::none_of(options_.lost_nodes, is_pending)) return {};
    Remains own = remains_of(stored);
    for (const auto& [id, log] : stored.logs) {
        uint64_t& wall_ms = own.replicas.at(id).last_write_ms;
        for (auto each = log.entries.rbegin(); each != log.entries.rend() && wall_ms == 0; ++each) {
            const auto write = decode_request(each->command ? *each->command : "");
            if (write.ok()) wall_ms = write->wall_ms;
        }
    }
    {
        const base::MutexLock lock(mutex_);
        remains_ = own;
    }
    if (network_.port() == 0) GRAPE_TRY(network_.start(options_.host));
    GRAPE_ASSIGN(Catalogue next, outlive(network_, options_, own));
    if (next.cluster_id != catalogue.cluster_id) stored.catalogue = std::move(next);
    GRAPE_TRY(log_->become_member(stored.id, stored.catalogue));
    const base::MutexLock lock(mutex_);
    remains_.reset();
    return {};
}

Locator::Hooks Host::locator_hooks() {
    return {[this] { return view(); },
            [this](const MoveNode& move) { change_catalogue(move, kMoveNodeTimeoutMs); },
            [this](raft::Data catalogue) { events_.put(Learned{std::move(catalogue)}); }};
}

Status Host::start() {
    GRAPE_TRY(open_directory());
    GRAPE_ASSIGN(StoredNode stored, log_->load());
    options_.host = options_.listening_host(stored.catalogue, stored.id);
    if (stored.id == 0) {
        if (options_.founders.empty() && options_.join.empty())
            return Status::make_invalid(
                "this node is not in a cluster yet; use --bootstrap or --join");
        GRAPE_TRY(network_.start(options_.host));
        GRAPE_ASSIGN(stored.catalogue, become_member(network_, options_, log_->key()));
        new_until_ms_ = monotonic_ms() + kNewMs;
        stored.id = stored.catalogue.node_with_key(log_->key());
        GRAPE_TRY(log_->become_member(stored.id, stored.catalogue));
    }
    GRAPE_TRY(shards_.open(stored));
    GRAPE_TRY(outlive_lost_nodes(stored));
    if (const Batch changes = follow_revival(stored); !changes.empty()) {
        for (const ReplicaId each : changes.dropped) GRAPE_TRY(shards_.set_aside(each));
        GRAPE_TRY(log_->write({&changes, 1}));
    }
    shards_.follow(std::make_shared<const Catalogue>(stored.catalogue), stored.id);
    GRAPE_ASSIGN(const uint64_t seed, base::random_id());
    GRAPE_ASSIGN(const uint64_t random, base::random_id());
    last_call_ = random >> 1;
    const NodeId self = stored.id;
    network_.set_identity(stored.catalogue.cluster_id, self, "");
    memory().limit_logs(options_.node.log);
    node_ = std::make_unique<Node>(std::move(stored), options_.node, seed, monotonic_ms());
    publish_view();
    // A member must not answer before it has its view: a new founder would think that there is no
    // cluster yet.
    if (network_.port() == 0) GRAPE_TRY(network_.start(options_.host));
    const Catalogue& catalogue = *node_->view().catalogue;
    const auto own = catalogue.nodes.find(self);
    const std::string address =
        own == catalogue.nodes.end() ? "" : locator_.own_address(own->second);
    network_.set_identity(catalogue.cluster_id, self, address);
    GRAPE_TRY(log_thread_.start("grape-log", [this] { run_log(); }));
    journal_.check_address(node_->view(), address);
    GRAPE_TRY(node_thread_.start("grape-node", [this] { run_node(); }));
    return locator_.start(address);
}

// The last pause lets the last messages leave.
void Host::hand_over() {
    constexpr uint64_t kWaitMsMax = 5000;
    events_.put(Stop{});
    const uint64_t end_ms = monotonic_ms() + kWaitMsMax;
    while (!view()->has_stopped && monotonic_ms() < end_ms)
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
    std::this_thread::sleep_for(std::chrono::milliseconds(kTickMs));
}

Status Host::stop() {
    if (node_thread_.running() && !has_failed_) hand_over();
    events_.close();
    if (node_thread_.running()) node_thread_.join();
    batches_.close();
    if (log_thread_.running()) log_thread_.join();
    {
        const base::MutexLock lock(mutex_);
        if (std::exchange(is_stopped_, true)) return {};
        end_all_calls();
    }
    shards_.interrupt();
    journal_.close();
    locator_.stop();
    network_.stop();
    return shards_.stop();
}

std::vector<Outcome> Host::run(std::vector<Call> calls, const Client& client) {
    Caller caller;
    caller.first_call = last_call_.fetch_add(calls.size()) + 1;
    caller.outcomes.resize(calls.size());
    for (size_t i = 0; i < calls.size(); ++i) {
        if (std::optional<trace::Span> span = spans_.begin(calls[i], client.span))
            caller.spans.emplace(i, *std::move(span));
    }
    {
        const base::MutexLock lock(mutex_);
        if (is_stopped_ || has_failed_)
            return {calls.size(), {0, Status::make_closed("the node is stopping")}};
        for (Call& each : calls) {
            each.id = caller.first_call + caller.missing++;
            callers_[each.id] = &caller;
            events_.put_quietly(std::move(each));
        }
    }
    step_here();
    const base::MutexLock lock(mutex_);
    while (caller.missing != 0 && client.cancelled != nullptr && !*client.cancelled)
        caller.done.wait_for(mutex_, std::chrono::milliseconds(kTickMs));
    for (size_t i = 0; caller.missing != 0 && client.cancelled != nullptr && i < calls.size(); ++i)
        events_.put(Cancel{caller.first_call + i});
    while (caller.missing != 0) caller.done.wait(mutex_);
    return std::move(caller.outcomes);
}

void Host::end_call(Outcome outcome) {
    const auto found = callers_.extract(outcome.call);
    if (found.empty()) return;
    Caller& caller = *found.mapped();
    if (auto span = caller.spans.extract(outcome.call - caller.first_call))
        spans_.end(std::move(span.mapped()), outcome);
    caller.outcomes[outcome.call - caller.first_call] = std::move(outcome);
    if (--caller.missing == 0) caller.done.notify_one();
}

Outcome Host::change_catalogue(const Command& command, uint64_t timeout_ms) {
    const raft::Data bytes = encode_command(command);
    if (bytes->size() > kCommandBytesMax) {
        return {0, Status::make_limit("the request is too large for a cluster (maximum ",
                                      kCommandBytesMax, " bytes)")};
    }
    Outcome outcome = run({{0, kMetadataGroup, Level::quorum, bytes, timeout_ms}})[0];
    if (outcome.status.ok()) outcome.status = decode_status(outcome.result ? *outcome.result : "");
    if (!outcome.status.ok()) return outcome;
    const std::shared_ptr<const View> current = view();
    const auto* added = std::get_if<AddNode>(&command);
    std::vector<Call> reads;
    for (const auto& [id, node] : current->catalogue->nodes) {
        if (!current->is_alive(id) || (added != nullptr && node.address == added->node.address))
            continue;
        reads.push_back(
            {0, kMetadataGroup, Level::session, nullptr, kAnnounceTimeoutMs, outcome.index, id});
    }
    run(std::move(reads));
    return outcome;
}

Result<repair::OwnTasks::Ticket> Host::begin_task(const std::string& collection, bool is_restore,
                                                  uint64_t timeout_ms) {
    GRAPE_ASSIGN(const uint64_t key, base::random_id());
    const Task task = {view()->self, is_restore ? staged_name(collection, key) : collection};
    repair::OwnTasks::Ticket ticket = own_tasks_.add(key, task.collection);
    const Status set = change_catalogue(SetTask{key, task}, timeout_ms).status;
    if (set.ok()) return ticket;
    // The request itself has had no effect.
    return set.code() == base::Code::unknown_outcome
               ? Status::make_busy("the catalogue of the cluster has too few reachable replicas")
               : set;
}

std::vector<Outcome> Host::run_and_confirm(std::vector<Call> calls, uint64_t timeout_ms,
                                           const Client& client) {
    const uint64_t now = last_mark_;
    calls.push_back({0, kMetadataGroup, Level::linearizable, nullptr, timeout_ms, 0, view()->self});
    std::vector<Outcome> outcomes = run(std::move(calls), client);
    const base::MutexLock lock(mutex_);
    if (outcomes.back().status.ok() && now > confirmed_mark_) confirmed_mark_ = now;
    return outcomes;
}

Result<std::shared_ptr<const Catalogue>> Host::latest_catalogue(uint64_t timeout_ms) {
    GRAPE_TRY(run_and_confirm({}, timeout_ms).back().status);
    return view()->catalogue;
}

Status Host::check_not_sought() const {
    const std::string seeker = network_.recent_seeker();
    if (seeker.empty()) return {};
    const std::shared_ptr<const Catalogue> catalogue = view()->catalogue;
    // If this cluster has long been in use, the seeker only has an address that is out of date.
    const bool is_new = catalogue->collections.empty() || monotonic_ms() < new_until_ms_;
    if (catalogue->nodes.size() != 1 || !is_new) return {};
    return Status::make_busy("this node has founded a cluster, but ", seeker,
                             " looks for a node of another one here; if this one has lost its ",
                             "disk, start it with an empty directory and --join");
}

Status Host::check_running() const {
    if (has_failed_) return Status::make_closed("the node has failed; see its log");
    const base::MutexLock lock(mutex_);
    return is_stopped_ ? Status::make_closed("the node is stopping") : Status();
}

std::shared_ptr<const View> Host::view() const {
    const base::MutexLock lock(mutex_);
    return view_;
}

void Host::publish_view() {
    auto next = std::make_shared<const View>(node_->view());
    const base::MutexLock lock(mutex_);
    view_.swap(next);
}

void Host::run_node() {
    for (uint64_t next_tick_ms = 0;
         events_.wait(next_tick_ms - std::min(next_tick_ms, monotonic_ms()));) {
        const base::MutexLock lock(node_mutex_);
        const bool ticks = monotonic_ms() >= next_tick_ms;
        if (ticks) next_tick_ms = monotonic_ms() + kTickMs;
        is_running_ = true;
        step(ticks);
    }
    const base::MutexLock lock(node_mutex_);
    is_running_ = false;
}

// Half a step would leave the node in an unknown state, so the caller must not catch its exception.
void Host::step_here() {
    if (!node_mutex_.try_lock()) return events_.wake();
    try {
        if (is_running_) step(false);
    } catch (...) {
        std::terminate();
    }
    node_mutex_.unlock();
}

void Host::step(bool ticks) {
    if (has_failed_) return;
    const uint64_t now_ms = monotonic_ms();
    for (Event& each : events_.take()) node_->step(now_ms, std::move(each));
    if (ticks) {
        node_->step(now_ms, Tick{});
        publish_view();
        journal_.note(node_->view());
        if (now_ms >= next_inspection_ms_) inspect_shards(now_ms);
    }
    carry_out(node_->take_effects());
}

void Host::carry_out(Effects effects) {
    if (!effects.failure.ok()) return options_.fail(effects.failure);
    const Catalogue& catalogue = *node_->view().catalogue;
    if (effects.batch.catalogue != nullptr) {
        publish_view();  // before any node is told that this one has the catalogue
        network_.forget_removed(catalogue);
        shards_.follow(node_->view().catalogue, node_->view().self);
        shards_.follow_splits(node_->view());
    }
    for (const ReplicaKey each : effects.outdated) journal_.note_outdated(catalogue, each);
    // Jobs come first: a replica must get none after its deletion is stored.
    for (Job& each : effects.jobs) {
        if (each.kind == Job::Kind::renew) {
            ++renewals_;
            note_trust(each.replica.group);
        }
        shards_.start(std::move(each), catalogue);
    }
    shards_.start_short_reads();
    if (!effects.batch.empty()) batches_.put(std::move(effects.batch));
    for (auto& [to, message] : effects.messages) {
        const auto node = catalogue.nodes.find(to);
        spans_.note_sent(message, node_->view().self);
        if (node != catalogue.nodes.end())
            network_.send(to, locator_.address_of(to, node->second), std::move(message));
    }
    const base::MutexLock lock(mutex_);
    for (Outcome& each : effects.outcomes) end_call(std::move(each));
}

// Tells the data and the log whether this node's replica of a shard is faulty.
void Host::note_trust(GroupId group) {
    const Replica* replica = node_->find_replica(group);
    if (replica == nullptr) return;
    if (const auto data = shards_.find(replica->group().id()))
        data->set_shunned(replica->refuses_reads());
    journal_.note_data(node_->view(), replica->report());
}

void Host::inspect_shards(uint64_t now_ms) {
    next_inspection_ms_ = now_ms + kInspectEveryMs;
    const bool is_time_for_expiry = ++inspections_ % kInspectionsPerExpiry == 0;
    const View& view = node_->view();
    const bool has_room = shards_.check_disk().ok();
    if (has_room && inspections_ % kInspectionsPerExpiry == 1) make_ballast(options_);
    journal_.note_sought(check_not_sought());
    shards_.resume();
    shards_.follow_splits(view);
    shards_.leave_silent_sources(view);
    Used used = {meter_.measure(options_.directory, now_ms)};
    used.usage.is_short |= !has_room;
    used.usage.fails_to_archive = fails_to_archive_;
    for (const auto& [group, shard] : view.catalogue->shards) {
        const Replica* replica = node_->find_replica(group);
        if (replica == nullptr || group == kMetadataGroup || replica->is_arbiter()) continue;
        const ReplicaReport report = replica->report();
        const Halved halves = shards_.halves_of({group, report.id});
        if (halves.child != report.halved_for || halves.has_failed != report.cannot_halve)
            events_.put(halves);
        const std::shared_ptr<const ShardData> data = shards_.find(report.id);
        if (const uint64_t busy_us = data == nullptr ? 0 : data->take_busy_us(); busy_us != 0)
            used.busy_us[group] = busy_us;
        if (const uint64_t bytes = shards_.fetched_bytes(report.id); bytes != report.fetched_bytes)
            used.fetched_bytes[group] = bytes;
        const bool is_stalled = !has_room || !shards_.failure_of(report.id).ok();
        if (is_stalled != report.is_stalled) events_.put(Stalled{{group, report.id}, is_stalled});
        const bool looks_for_expired = is_time_for_expiry && report.is_leader;
        if (replica->has_data() && (looks_for_expired || report.measured.index != report.applied))
            shards_.inspect({group, report.id}, looks_for_expired);
        note_trust(group);
    }
    events_.put(std::move(used));
}

void Host::run_log() {
    while (batches_.wait(60'000)) {
        std::vector<Batch> batches = batches_.take();
        if (batches.empty()) continue;
        // After a failed sync, nothing is known about the disk.
        if (const Status written = log_->write(batches); !written.ok())
            return options_.fail(written);
        for (Batch& batch : batches) {
            for (const ReplicaId each : batch.dropped) shards_.drop(each);
            events_.put(Stored{std::move(batch)});
        }
    }
}

}  // namespace grape::net::cluster::host
