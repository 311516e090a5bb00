#include "net/cluster/host/shard_data.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <utility>

#include "net/cluster/host/growth.h"
#include "net/cluster/host/meter.h"
#include "net/cluster/host/old_data/zero_vectors.h"
#include "net/cluster/host/shard_codec.h"
#include "net/cluster/link/frames.h"

namespace grape::net::cluster::host {

using base::Code;
using base::Result;
using base::Status;

namespace {

engine::OpenOptions replica_options(const base::Path& directory, const std::string& key) {
    engine::OpenOptions options;
    options.path = directory;
    options.key = key;
    options.is_replica = true;
    options.durability = request::Durability::none;  // the log has made the entries durable
    // A larger reply could not be sent. ReplySize counts up to four bytes for each that is sent.
    options.sizes.reply_bytes_max = uint64_t{4} * link::kDataBytesMax;
    return options;
}

// Returns whether every replica refuses the command in the same way.
bool is_refusal(Code code) {
    return code == Code::invalid || code == Code::not_found || code == Code::exists ||
           code == Code::unsupported || code == Code::limit || code == Code::conflict ||
           code == Code::retry;
}

Status is_splitting() {
    return Status::make_retry("the shard is being split");
}

uint64_t now_us() {
    return base::Clock::system().monotonic_us();
}

// Leaves out files that are replaced meanwhile.
uint64_t payload_file_bytes(const base::Path& database) {
    const auto names = base::list_directory(database / "files", nullptr);
    uint64_t bytes = 0;
    for (size_t i = 0; names.ok() && i < names->size(); ++i) {
        const std::string& name = (*names)[i];
        if (!name.ends_with(".pay")) continue;
        const auto file =
            base::File::open(database / "files" / name, base::File::Mode::read, nullptr);
        const Result<uint64_t> size = file.ok() ? file->size() : file.status();
        if (size.ok()) bytes += *size;
    }
    return bytes;
}

Status move_directory(const base::Path& from, const base::Path& to) {
    GRAPE_TRY(base::rename_directory(from, to));
    return base::sync_directory(to.parent(), nullptr);
}

constexpr uint64_t kReserveBytes = 128u << 20;
constexpr uint64_t kPeriodMs = 4000;  // long enough for the reports of all replicas to overlap

uint64_t free_bytes_in(const base::Path& directory) {
    const Result<uint64_t> bytes = base::free_disk_bytes(directory);
    return bytes.ok() ? *bytes : UINT64_MAX;
}

// Checks the room for a request that adds `bytes`, and for the payloads that it writes again.
Status check_room_for(engine::Database& database, const base::Path& directory,
                      const request::RequestBody& body, uint64_t bytes) {
    // A rough estimate may use only half of the room, because other replicas write meanwhile.
    const uint64_t free_bytes = free_bytes_in(directory);
    const uint64_t room_bytes = (free_bytes - std::min(free_bytes, bytes + kReserveBytes)) / 2;
    const Result<uint64_t> rewritten = rewritten_bytes(database, body, room_bytes);
    if (rewritten.ok()) return check_room(directory, bytes + *rewritten);
    // The request itself reports what is wrong with it.
    return is_refusal(rewritten.status().code()) ? check_room(directory, bytes)
                                                 : rewritten.status();
}

Status check_new_index(engine::Database& database, const request::Request& request) {
    GRAPE_ASSIGN(const uint64_t bytes, added_bytes(database, request.body, request.room_bytes, {}));
    if (bytes <= request.room_bytes) return {};
    return Status::make_limit("field_name: the index is too large to be built in the free memory ",
                              "of the nodes; add memory or nodes, or create it before the points");
}

// The limit is in the entry, so all replicas agree.
Status check_cost(engine::Database& database, const request::Request& request, uint64_t bytes,
                  const IndexCost& indexes) {
    const uint64_t room = request.room_bytes;
    if (room == 0) return {};
    if (request.counts_indexes) {
        GRAPE_ASSIGN(bytes, added_bytes(database, request.body, room, indexes));
    }
    if (bytes <= room) {
        const Result<uint64_t> rewritten =
            rewritten_bytes(database, request.body, room - bytes, indexes, room - bytes);
        if (!rewritten.ok() || *rewritten <= room - bytes) return rewritten.status();
    }
    return Status::make_limit("request: its points and their old and new payloads",
                              indexes.empty() ? "" : ", with their indexes,", " are too large for ",
                              "the free memory or disk space of the nodes (maximum ", room,
                              " bytes for each shard); select fewer points");
}

}  // namespace

Status check_room(const base::Path& directory, uint64_t bytes) {
    const uint64_t free_bytes = free_bytes_in(directory);
    if (free_bytes >= bytes + kReserveBytes) return {};
    return Status::make_full("the disk has ", free_bytes >> 20, " MiB free, but ",
                             (bytes + kReserveBytes) >> 20, " MiB are needed");
}

std::shared_ptr<const ShardData::Open> ShardData::current() const {
    const base::MutexLock lock(mutex_);
    return open_;
}

engine::OpenOptions ShardData::open_options(const base::Path& directory) const {
    engine::OpenOptions options = replica_options(directory, node_.key);
    options.logger = node_.logger;
    options.memory_bytes_max = node_.memory->replica_bytes();
    options.request_memory = &node_.memory->replies();
    constexpr uint64_t kDivisorMax = 10;
    options.sizes.shard_divisor = std::min(node_.shards, kDivisorMax);
    options.sizes.graph_vectors_min /= options.sizes.shard_divisor;
    options.sizes.automatic_reads_min /= options.sizes.shard_divisor;
    options.sizes.is_random_part = node_.is_random_part;
    return options;
}

Status ShardData::open() {
    if (current() != nullptr) return {};
    engine::OpenOptions options = open_options(directory_);
    memory_bytes_max_ = options.memory_bytes_max;
    options.propose_index = [this](const request::CreateFieldIndex& index) {
        const std::shared_ptr<const Open> open = current();
        if (open == nullptr) return;
        node_.propose(encode_request({.body = index,
                                      .write = {},
                                      .splits = open->ownership.splits,
                                      .room_bytes = room_bytes_in(directory_),
                                      .counts_indexes = true}));
    };
    trimmed_.reset();
    GRAPE_ASSIGN(std::shared_ptr<engine::Database> database, open_database(options));
    GRAPE_TRY(database->sync());
    GRAPE_ASSIGN(applied_, database->last_commit());
    *last_write_ = applied_;
    return publish(std::move(database));
}

Status ShardData::publish(std::shared_ptr<engine::Database> database) {
    auto next = std::make_shared<Open>();
    next->database = database;
    GRAPE_ASSIGN(const auto list, run_internal(*database, request::GetCollections{}));
    for (const std::string& name : list.names) {
        GRAPE_ASSIGN(const auto info, run_internal(*database, request::GetCollection{name}));
        next->collection = name;
        next->ttl_field = info.config.ttl_field;
        GRAPE_ASSIGN(next->ownership, ownership_in(info.config));
        for (const reply::CollectionInfo::FieldInfo& each : info.fields) {
            GRAPE_ASSIGN(payload::JsonPath path, payload::JsonPath::parse(each.path, "field"));
            next->indexes.add(std::move(path), each.schema);
        }
        for (const request::VectorParams& each : info.config.vectors) {
            if (!vector::higher_is_better(each.distance))
                next->distance_vectors.push_back(each.name);
        }
    }
    const base::MutexLock lock(mutex_);
    open_ = std::move(next);
    return {};
}

Status ShardData::close() {
    end_halves(Status::make_closed("the replica was closed"));
    std::shared_ptr<const Open> last;
    {
        const base::MutexLock lock(mutex_);
        last.swap(open_);
        taken_failures_ = 0;
    }
    return last == nullptr ? Status() : close_database(*last->database);
}

Status ShardData::fit_memory() {
    if (current() == nullptr || memory_bytes_max_ == node_.memory->replica_bytes()) return {};
    GRAPE_TRY(close());
    return open();
}

Status ShardData::remove(const base::Path& trash) {
    static_cast<void>(close());  // the data is no longer needed
    const Status moved = move_directory(directory_, trash);
    base::remove_tree(trash);
    applied_ = 0;
    return moved.code() == Code::not_found ? Status() : moved;
}

Status ShardData::apply(const Job& job, std::vector<raft::Data>& results) {
    GRAPE_TRY(open());
    results.reserve(job.entries.size());
    for (const raft::Entry& entry : job.entries) {
        const uint64_t index = job.first_index + results.size();
        if (index <= applied_) {
            results.emplace_back();
            continue;
        }
        const uint64_t begin_us = now_us(), period = period_;
        if (entry.command != nullptr) *last_write_ = index;
        GRAPE_ASSIGN(const raft::Data result, run(entry));
        busy_us_ += now_us() - begin_us;
        GRAPE_ASSIGN(applied_, current()->database->last_commit());
        if (applied_ != index)
            return Status::make_internal("entry ", index, " made commit ", applied_);
        results.push_back(result);
        if (period_ != period) checkpoint_ = measure_now();
        if (!halves_.empty()) tell_halves(entry, result);
    }
    return {};
}

Result<raft::Data> ShardData::run(const raft::Entry& entry) {
    const std::shared_ptr<engine::Database> database = current()->database;
    // The archive gets the time of the request, which is long ago if this replica catches up.
    steering_->commit_ms = 0;
    if (entry.command == nullptr) {
        GRAPE_TRY(database->commit_nothing());
        return raft::Data();
    }
    if (const std::optional<SplitStep> step = decode_step(*entry.command)) return run(*step);
    GRAPE_ASSIGN(request::Request request, decode_request(*entry.command));
    // Strict mode has been checked, because its rates and estimates differ between replicas.
    request = {.body = std::move(request.body),
               .write = {.idempotency_key = std::move(request.write.idempotency_key)},
               .is_internal = true,
               .splits = request.splits,
               .room_bytes = request.room_bytes,
               .counts_indexes = request.counts_indexes,
               .wall_ms = request.wall_ms,
               .has_format_6 = request.has_format_6,
               .is_copy = request.is_copy};
    steering_->commit_ms = request.wall_ms != 0 ? request.wall_ms : UINT64_MAX;
    period_ = std::max(period_, request.wall_ms / kPeriodMs);
    Result<reply::Reply> reply = write(*entry.command, request);
    // Another shard may be responsible for some of the points now, so a split must be reported.
    if (is_refusal(reply.status().code()) && reply.status().code() != Code::retry)
        reply = database->repeat_or_refuse(reply.status(), request.write);
    if (!reply.ok() && !is_refusal(reply.status().code())) return reply.status();
    GRAPE_ASSIGN(const uint64_t commit, database->last_commit());
    if (commit == applied_) GRAPE_TRY(database->commit_nothing());
    if (!reply.ok()) return encode_reply({reply.status()});
    if (request::kind_of(request.body) != request::Kind::points) GRAPE_TRY(publish(database));
    return encode_reply({{}, std::move(reply->body)});
}

Result<reply::Reply> ShardData::write(std::string_view command, const request::Request& request) {
    const std::shared_ptr<const Open> open = current();
    engine::Database& database = *open->database;
    if (!open->ownership.accepts(request.splits, true)) return is_splitting();
    GRAPE_TRY(old_data::check_zero_vectors(database, command, request.body));
    GRAPE_ASSIGN(const uint64_t growth, check_growth(database, request.body));
    const auto* const index = std::get_if<request::CreateFieldIndex>(&request.body);
    if (index == nullptr) {
        const IndexCost none;
        GRAPE_TRY(
            check_cost(database, request, growth, request.counts_indexes ? open->indexes : none));
    } else if (request.counts_indexes && request.room_bytes != 0 &&
               !open->indexes.has(index->field, index->schema)) {
        GRAPE_TRY(check_new_index(database, request));
    }
    GRAPE_TRY(check_room_for(database, directory_, request.body, growth + command.size()));
    return database.execute(request);
}

Status ShardData::sync() {
    GRAPE_TRY(open());
    return current()->database->sync();
}

Result<uint64_t> ShardData::check_copy(const base::Path& directory) const {
    engine::OpenOptions options = replica_options(directory, node_.key);
    options.memory_bytes_max = node_.memory->replica_bytes();
    options.create_if_missing = options.background = false;
    GRAPE_ASSIGN(const std::unique_ptr<engine::Database> copy, engine::Database::open(options));
    GRAPE_ASSIGN(const auto found, run_internal(*copy, request::VerifyDatabase{}));
    if (!found.problems.empty()) return Status::make_corrupt(found.problems.front());
    GRAPE_ASSIGN(const uint64_t index, copy->last_commit());
    GRAPE_TRY(copy->close());
    return index;
}

Status ShardData::settle_copy(const base::Path& directory, const Half& half,
                              bool has_graphs) const {
    struct Hurry final : index::Interrupt {
        std::function<bool()> is_needed;
        Status check() override { return is_needed() ? Status::make_cancelled() : Status(); }
    } hurry;
    hurry.is_needed = [&] { return is_stopping_ || half.is_over() || half.is_crowded(); };
    engine::OpenOptions options = open_options(directory);
    options.create_if_missing = options.background = false;
    if (!has_graphs) options.sizes.graph_vectors_min = UINT32_MAX;  // the user may want none
    GRAPE_ASSIGN(std::unique_ptr<engine::Database> copy, engine::Database::open(options));
    const request::Request optimize = {
        .body = request::Optimize{}, .write = {}, .is_internal = true};
    static_cast<void>(copy->execute(optimize, nullptr, &hurry));  // the half can do that later
    GRAPE_TRY(copy->close());
    options.warm_up = !hurry.is_needed();
    GRAPE_ASSIGN(copy, engine::Database::open(options));
    return copy->close();
}

// After a crash between the two moves, the replica has no data and fetches it again.
Status ShardData::replace(const base::Path& copy, const base::Path& trash) {
    static_cast<void>(close());  // the data is no longer needed, and may have failed
    const Status moved = move_directory(directory_, trash);
    if (moved.code() != Code::not_found) GRAPE_TRY(moved);
    checkpoint_.reset();
    period_ = 0;
    GRAPE_TRY(move_directory(copy, directory_));
    GRAPE_TRY(open());
    base::remove_tree(trash);
    return {};
}

std::optional<Measurement> ShardData::measure() {
    std::optional<Measurement> now = measure_now();
    if (std::exchange(measured_index_, applied_) != applied_ && now && checkpoint_) {
        now->index = checkpoint_->index;
        now->hash = checkpoint_->hash;
    }
    return now;
}

std::optional<Measurement> ShardData::measure_now() const {
    const std::shared_ptr<const Open> open = current();
    if (open == nullptr) return std::nullopt;
    const auto info = run_internal(*open->database, request::GetCollection{open->collection});
    if (!info.ok()) return std::nullopt;
    return Measurement{applied_, info->history_hash, info->points_count,
                       info->vector_bytes + info->payload_bytes};
}

// The ids and their times are part of the command, so all replicas delete the same points.
raft::Data ShardData::find_expired() {
    const std::shared_ptr<const Open> open = current();
    if (open == nullptr || open->ttl_field.empty()) return nullptr;
    constexpr size_t kExpiredMax = 50'000;  // limits the memory of the commit
    const Result<request::FilterPtr> filter =
        open->database->find_expired(open->collection, kExpiredMax);
    if (!filter.ok() || *filter == nullptr) return nullptr;
    return encode_request({request::DeletePoints{open->collection, {{}, *filter}},
                           {},
                           0,
                           0,
                           0,
                           false,
                           open->ownership.splits});
}

raft::Data ShardData::read(std::string_view bytes, const std::atomic<bool>* cancelled,
                           uint64_t budget_us) const {
    const bool is_check = bytes.starts_with(kCheckMark);
    const Result<request::Request> request = decode_request(bytes.substr(is_check ? 1 : 0));
    std::optional<ShardReply> reply = request.ok() ? read(*request, is_check, cancelled, budget_us)
                                                   : ShardReply{request.status()};
    if (!reply) return nullptr;
    // A node of version 0.5 refuses a reply with these members.
    auto* const info = reply->body ? std::get_if<reply::CollectionInfo>(&*reply->body) : nullptr;
    if (info != nullptr && request.ok() && !request->has_format_6)
        info->disk_bytes = info->mapped_bytes = 0;
    const raft::Data result = encode_reply(*reply);
    if (result->size() <= link::kDataBytesMax) return result;
    return encode_reply({Status::make_limit("the reply of a shard is too large (maximum ",
                                            link::kDataBytesMax, " bytes)")});
}

std::optional<ShardReply> ShardData::read(const request::Request& request, bool is_check,
                                          const std::atomic<bool>* cancelled,
                                          uint64_t budget_us) const {
    const std::shared_ptr<const Open> open = current();
    if (open == nullptr || open->collection.empty() || is_shunned_) return std::nullopt;
    const Ownership& before = open->ownership;
    if (before.splits < request.splits) return std::nullopt;  // this replica lags
    // A read that prepares a write must not miss what the halves of a frozen shard have got.
    if (!before.accepts(request.splits, !engine::is_read(request) || request.room_bytes != 0))
        return ShardReply{is_splitting()};
    if (is_check || !engine::is_read(request)) {
        const Status allowed = open->database->check_allowed(request);
        if (allowed.code() == Code::closed) return std::nullopt;
        return ShardReply{allowed, reply::WriteReply()};
    }
    const uint64_t begin_us = now_us();
    Result<reply::Reply> reply = budget_us != 0 ? open->database->try_short_read(request, budget_us)
                                                : open->database->execute(request, cancelled);
    busy_us_ += read_us_ = now_us() - begin_us;
    // Points are deleted only after the new state is published.
    const std::shared_ptr<const Open> after = current();
    if (after == nullptr || after->ownership.splits != before.splits) return std::nullopt;
    const Code code = reply.status().code();
    if (code == Code::corrupt || code == Code::io)
        base::log(node_.logger, base::LogLevel::error, reply.status().message());
    if (code == Code::closed || code == Code::corrupt || code == Code::io) return std::nullopt;
    const request::SearchPart* part = request.part.get();
    if (code == Code::cancelled && part != nullptr && part->counts_words && part->words)
        return ShardReply{{}, reply::QueryReply(), {}, part->words};
    if (code == Code::cancelled && budget_us != 0) return std::nullopt;
    if (!reply.ok()) return ShardReply{reply.status()};
    return ShardReply{{}, std::move(reply->body), open->distance_vectors};
}

// Without the file, only a later comparison can find the replica after a restart.
void ShardData::set_shunned(bool is_shunned) const {
    if (!is_shunned_.exchange(is_shunned) && is_shunned)
        static_cast<void>(
            base::File::open(directory_ / ".faulty", base::File::Mode::create, nullptr));
}

std::optional<uint64_t> ShardData::visible_index() const {
    const std::shared_ptr<const Open> open = current();
    if (open == nullptr) return std::nullopt;
    const Result<uint64_t> commit = open->database->last_commit();
    return commit.ok() ? std::optional(*commit) : std::nullopt;
}

Result<std::shared_ptr<const KeptCommit>> ShardData::keep_commit() const {
    const std::shared_ptr<const Open> open = current();
    if (open == nullptr) return Status::make_closed("the replica has no data");
    GRAPE_ASSIGN(const uint64_t index, open->database->keep_commit());
    const auto release = [](const KeptCommit* kept) {
        const std::unique_ptr<const KeptCommit> owner(kept);
        kept->database->release_commit(kept->index);
    };
    return std::shared_ptr<const KeptCommit>(new KeptCommit{open->database, index}, release);
}

Status ShardData::back_up(const base::Path& path, const KeptCommit* kept, const Half* half) const {
    const std::shared_ptr<const Open> open = current();
    if (open == nullptr) return Status::make_closed("the replica has no data");
    if (is_shunned_) return Status::make_busy("the replica differs from the others");
    if (kept != nullptr && kept->database != open->database)
        return Status::make_busy("a replica was opened again meanwhile; try again");
    // The payloads in the store are written again; the files are hard links. The check is repeated
    // because several copies may be made at the same time.
    const auto info = run_internal(*open->database, request::GetCollection{open->collection});
    const uint64_t payload_bytes = info.ok() ? info->payload_bytes : 0;
    Status room = check_room(
        directory_, payload_bytes - std::min(payload_bytes, payload_file_bytes(directory_)));
    const auto has_room = [&](uint64_t, uint64_t) {
        const bool ends = is_stopping_ || (half != nullptr && half->is_over());
        room = ends ? Status::make_cancelled("the copy was stopped") : check_room(directory_, 0);
        return room.ok();
    };
    engine::backup::BackupOptions options = {path, "", has_room};
    options.keeps_deleted_data = true;
    if (kept != nullptr) options.commit = kept->index;
    if (half != nullptr) options.keeps = std::bind_front(&Half::contains, half);
    const Status copied = room.ok() ? open->database->back_up(options) : room;
    return room.ok() ? copied : room.with_context("the source of the copy");
}

Status ShardData::erase_deleted() const {
    const std::shared_ptr<const Open> open = current();
    is_erasing_ = true;
    const Status erased = open == nullptr
                              ? Status::make_closed("")
                              : run_internal(*open->database, request::EraseDeleted{}).status();
    is_erasing_ = false;
    return erased.code() == Code::closed ? Status::make_busy("a replica is closed; try again")
                                         : erased;
}

void ShardData::interrupt() const {
    is_stopping_ = true;
    const std::shared_ptr<const Open> open = current();
    if (open != nullptr && is_erasing_) open->database->stop_reads();
}

bool ShardData::has_graphs() const {
    const std::shared_ptr<const Open> open = current();
    if (open == nullptr) return false;
    const auto info = run_internal(*open->database, request::GetCollection{open->collection});
    return info.ok() && info->indexed_vectors != 0;
}

uint64_t ShardData::take_background_failures() const {
    const std::shared_ptr<const Open> open = current();
    if (open == nullptr) return 0;
    const auto info = run_internal(*open->database, request::DatabaseInfo{});
    const base::MutexLock lock(mutex_);
    if (!info.ok() || open_ != open || info->background_failures <= taken_failures_) return 0;
    return info->background_failures - std::exchange(taken_failures_, info->background_failures);
}

std::optional<engine::Health> ShardData::health() const {
    const std::shared_ptr<const Open> open = current();
    if (open == nullptr) return std::nullopt;
    const Result<engine::Health> health = open->database->health();
    return health.ok() ? std::optional(*health) : std::nullopt;
}

}  // namespace grape::net::cluster::host
