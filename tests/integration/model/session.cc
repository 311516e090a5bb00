#include "tests/integration/model/session.h"

#include <algorithm>

#include "core/reply/reply_json.h"
#include "core/request/decode/request_json.h"

namespace grape::model {

using base::Result;
using base::Status;
using reply::ReplyBody;

engine::OpenOptions options_of(uint64_t variant) {
    engine::OpenOptions out;
    Random random(variant, 0);
    out.background = random.chance(75);
    engine::snapshot::Sizes& sizes = out.sizes;
    sizes.rows_max = 12000;
    if (random.chance(10)) return out;
    sizes.pending_bytes_max = random.pick<uint64_t>({1, 200, 1000, 64u << 10});
    sizes.flush_vector_bytes = random.pick<uint64_t>({1000, 8000, 60000});
    sizes.small_shard_bytes = random.pick<uint64_t>({1, 500, 5000});
    sizes.log_file_bytes = random.pick<uint64_t>({4000, 30000, 64u << 20});
    sizes.batch_bytes = random.pick<uint64_t>({500, 5000, 4u << 20});
    sizes.vector_file_bytes = random.pick<uint64_t>({4000, 40000, 64u << 20});
    sizes.unflushed_bytes_max = random.pick<uint64_t>({3000, 1u << 20});
    sizes.kept_commits_max = random.pick<uint64_t>({8, 100, 4096});
    sizes.dead_rows_min = random.pick<uint64_t>({1, 50, 4096});
    sizes.graph_vectors_min = random.pick<uint64_t>({20, 60, 200, 1000});
    if (random.chance(25)) sizes.compared_commits_max = 5;
    sizes.partition_vectors_min = random.pick<uint64_t>({4, 10, 40, 16'384});
    if (random.chance(30)) sizes.graph_bytes_max = random.pick<uint64_t>({0, 1'900'000});
    sizes.vector_files_max = random.pick<uint64_t>({4, 96});
    sizes.cache_bytes = random.pick<uint64_t>({0, 200'000, 32u << 20});
    sizes.draft_nodes_min = random.pick<uint64_t>({8, 65'536});
    sizes.move_payload_bytes_min = random.pick<uint64_t>({1, 2000});
    sizes.move_payload_bytes = random.pick<uint64_t>({3000, 30'000});
    sizes.payload_file_bytes = random.pick<uint64_t>({20'000, 64u << 20});
    sizes.cut_payload_bytes_min = random.pick<uint64_t>({0, 30});
    return out;
}

namespace {

// Removes the counts that the model does not compute: payload reads and written points.
ReplyBody without_counts(ReplyBody body) {
    if (auto* write = std::get_if<reply::WriteReply>(&body)) write->points.reset();
    std::visit(
        [](auto& each) {
            if constexpr (requires { each.payload_reads; }) each.payload_reads.reset();
            if constexpr (requires { each.results; }) {
                for (auto& result : each.results) result.payload_reads.reset();
            }
        },
        body);
    return body;
}

}  // namespace

std::string describe(const Result<ReplyBody>& reply) {
    if (!reply.ok()) {
        return std::string(base::code_name(static_cast<int32_t>(reply.status().code())));
    }
    return reply::encode_reply_json(reply::Reply{without_counts(*reply), 0});
}

Mismatch compare_text(const std::string& what, const std::string& wanted, const std::string& got) {
    if (wanted == got) return "";
    const auto differ = std::mismatch(wanted.begin(), wanted.end(), got.begin(), got.end());
    const auto at = static_cast<size_t>(differ.first - wanted.begin());
    const size_t from = at < 200 ? 0 : at - 200;
    return base::cat(what, ": differs at byte ", at, "\n  wanted ", wanted.substr(from, 500),
                     "\n  got    ", got.substr(from, 500));
}

Mismatch Session::open(const std::string& path, uint64_t variant, const std::string& key) {
    engine::OpenOptions options = options_of(variant);
    options.path = path;
    options.key = key;
    return open(std::move(options));
}

Mismatch Session::open(engine::OpenOptions options) {
    options.clock = clock_.get();
    options.logger = [log = log_](base::LogLevel level, std::string_view text) {
        // A write that was interrupted by a kill leaves a torn tail in the log, which is truncated.
        const bool torn_tail = text.find("torn tail") != std::string_view::npos;
        if (level > base::LogLevel::warning || torn_tail) return;
        const base::MutexLock lock(log->mutex);
        if (log->first.empty()) log->first = text;
    };
    few_commits_compared_ = options.sizes.compared_commits_max == 5;
    clock_->set_days(world_.days());
    Result<std::unique_ptr<engine::Database>> opened = engine::Database::open(options);
    if (!opened.ok()) return base::cat("open: ", opened.status().to_string());
    db_ = std::move(opened).value();
    return "";
}

void Session::join(const Session& opened) {
    alone_ = false;
    clock_ = opened.clock_;
    db_ = opened.db_;
    log_ = opened.log_;
    few_commits_compared_ = opened.few_commits_compared_;
    world_.end_transactions();
}

Mismatch Session::close() {
    const Status closed = db_->close();
    db_.reset();
    return closed.ok() ? "" : base::cat("close: ", closed.to_string());
}

Result<ReplyBody> Session::execute(const request::RequestBody& body,
                                   const request::WriteOptions& write, uint64_t transaction) {
    Result<reply::Reply> reply = db_->execute({body, write, transaction});
    if (!reply.ok()) return reply.status();
    return std::move(reply->body);
}

Result<reply::DatabaseInfoReply> Session::info() {
    GRAPE_ASSIGN(const ReplyBody reply, execute(request::DatabaseInfo{}));
    return std::get<reply::DatabaseInfoReply>(reply);
}

Result<uint64_t> Session::last_commit() {
    GRAPE_ASSIGN(const reply::DatabaseInfoReply reply, info());
    return reply.last_commit;
}

// Rows of deleted points are reclaimed in the background. If a shard is full, reclaims them now and
// repeats the request.
Result<ReplyBody> Session::send(const Operation& operation) {
    request::RequestBody body = operation.request.body;
    if (!operation.json.empty()) {
        GRAPE_ASSIGN(request::Request decoded,
                     request::decode::decode_request_json(operation.json, operation.blobs));
        body = std::move(decoded.body);
    }
    if (operation.transaction != 0) {
        return execute(body, operation.request.write, engine_ids_.at(operation.transaction));
    }
    Result<ReplyBody> reply = execute(body, operation.request.write);
    if (reply.ok() || reply.status().code() != base::Code::full) return reply;
    GRAPE_TRY(execute(request::Optimize{}).status());
    return execute(body, operation.request.write);
}

Mismatch Session::step(uint64_t number, Kind* kind) {
    const Operation operation = generate(world_, seed_, number, names_);
    *kind = operation.kind;
    refused_ = false;
    if (is_of_transaction(operation.kind)) return step_of_transaction(operation);
    if (operation.kind == Kind::check_everything) return check_everything();
    if (operation.kind == Kind::pass_a_day) {
        if (!alone_) return "";  // the sessions share the clock
        world_.pass_a_day();
        clock_->set_days(world_.days());
        return "";
    }
    if (alone_ && is_search(operation.request.body)) {
        const Result<reply::DatabaseInfoReply> before = info();
        if (!before.ok()) return before.status().to_string();
        graphs_done_ = before->graphs_done;
    }
    return compare(operation, send(operation));
}

Mismatch Session::compare_write(const Operation& operation, const Result<ReplyBody>& got) {
    uint64_t commit = world_.commit() + 1;
    if (!alone_ && got.ok()) commit = std::get<reply::WriteReply>(*got).commit;
    const Result<reply::WriteReply> wanted = world_.apply(operation.request, commit);
    const Result<ReplyBody> reply =
        wanted.ok() ? Result<ReplyBody>(ReplyBody(*wanted)) : Result<ReplyBody>(wanted.status());
    if (wanted.ok() && operation.kind == Kind::rejected) return "the model did not refuse it";
    const std::string why = got.ok() ? "" : got.status().to_string();
    return compare_text("reply (" + why + ")", describe(reply), describe(got));
}

Mismatch Session::compare(const Operation& operation, const Result<ReplyBody>& got) {
    const request::RequestBody& body = operation.request.body;
    if (operation.kind <= Kind::rejected) return compare_write(operation, got);
    if (const auto* request = std::get_if<request::GetCollection>(&body)) {
        return compare_info(*request, got);
    }
    if (operation.kind >= Kind::database_info && !got.ok()) return got.status().to_string();
    if (operation.kind == Kind::database_info) {
        return check_database(std::get<reply::DatabaseInfoReply>(*got));
    }
    if (operation.kind == Kind::verify) return check_verified(got);
    if (operation.kind >= Kind::flush) {
        const uint64_t commit = std::get<reply::WriteReply>(*got).commit;
        const bool none = alone_ ? commit == world_.commit() : commit >= world_.commit();
        return none ? "" : base::cat("it made commit ", commit);
    }
    const auto* aliases = std::get_if<request::GetAliases>(&body);
    const bool of_all = std::holds_alternative<request::GetCollections>(body) ||
                        (aliases != nullptr && !aliases->collection);
    if (of_all && !alone_) return got.ok() ? "" : got.status().to_string();
    return compare_answer(body, world_.read(body), got, world_);
}

Mismatch Session::compare_answer(const request::RequestBody& body, const Result<ReplyBody>& wanted,
                                 const Result<ReplyBody>& got, const World& seen) {
    const auto by_graph = [&](const request::QueryPoints& request) {
        return &seen != &world_ || uses_graph(request);
    };
    if (const auto* query = std::get_if<request::QueryPoints>(&body)) {
        const auto reply_of = [](const Result<ReplyBody>& from) {
            return from.ok() ? Result<reply::QueryReply>(std::get<reply::QueryReply>(*from))
                             : Result<reply::QueryReply>(from.status());
        };
        return compare_search(seen, *query, reply_of(wanted), reply_of(got), by_graph, &recall_);
    }
    const auto* batch = std::get_if<request::QueryBatch>(&body);
    if (batch != nullptr && wanted.ok() && got.ok()) {
        const auto& all_wanted = std::get<reply::QueryBatchReply>(*wanted).results;
        const auto& all_got = std::get<reply::QueryBatchReply>(*got).results;
        if (all_wanted.size() != all_got.size()) return "not one answer for each query";
        for (size_t i = 0; i < batch->searches.size(); ++i) {
            const Mismatch mismatch = compare_search(seen, batch->searches[i], all_wanted[i],
                                                     all_got[i], by_graph, &recall_);
            if (!mismatch.empty()) return base::cat("search ", i, ": ", mismatch);
        }
        return "";
    }
    // A transaction first checks the collections of all searches. If several searches are invalid,
    // it may report another error than the model.
    if (batch != nullptr && &seen != &world_ && !wanted.ok() && !got.ok()) return "";
    const std::string why = got.ok() ? "" : got.status().to_string();
    return compare_text("answer (" + why + ")", describe(wanted), describe(got));
}

// Whether the engine may have searched a graph or its codes, which can miss points.
bool Session::uses_graph(const request::QueryPoints& request) {
    if (!alone_) return true;  // a graph that was since replaced may have answered
    request::ExplainQuery explain;
    explain.collection = request.collection;
    explain.filter = request.filter;
    explain.using_vector = request.using_vector;
    explain.limit = request.limit;
    explain.offset = request.offset;
    // A search for the neighbours of a point also finds that point, and drops it.
    if (std::holds_alternative<payload::PointId>(std::get<request::Nearest>(request.query).example))
        explain.limit += 1;
    explain.params = request.params;
    const Result<ReplyBody> plan = execute(explain);
    if (!plan.ok()) return false;
    const std::string& way = std::get<reply::ExplainReply>(*plan).search;
    if (way == "graph" || way == "codes" || way == "partitions" || way == "tenants") return true;
    // A graph that was replaced since the search may have answered.
    const Result<reply::DatabaseInfoReply> now = info();
    return now.ok() && now->graphs_started != graphs_done_;
}

Mismatch Session::compare_info(const request::GetCollection& request,
                               const Result<ReplyBody>& got) const {
    const ModelCollection* collection = world_.find(request.collection);
    if (collection == nullptr || !got.ok()) {
        const Result<ReplyBody> wanted = Status::make_not_found("");
        return compare_text("collection", describe(wanted), describe(got));
    }
    reply::CollectionInfo wanted = std::get<reply::CollectionInfo>(*got);
    if (wanted.status != "yellow") wanted.status = "green";  // yellow: a graph build is pending
    wanted.points_count = collection->points.size();
    wanted.version = collection->version;
    wanted.config = collection->config;
    // Metadata members are returned in the order of their keys, as in a payload.
    const std::string sorted = payload::encode_payload_value(collection->config.metadata);
    wanted.config.metadata = payload::decode_payload(payload::PayloadView(sorted));
    std::map<std::string, index::field::FieldKind> fields;
    for (const auto& each : wanted.fields) fields[each.path] = each.schema.kind;
    if (fields != collection->fields) return "other fields have an index";
    return compare_text("collection", describe(ReplyBody(wanted)), describe(got));
}

Mismatch Session::check_verified(const Result<ReplyBody>& verified) const {
    if (!verified.ok()) return "verify: " + verified.status().to_string();
    for (const std::string& problem : std::get<reply::VerifyReply>(*verified).problems) {
        const bool is_expected = has_damaged_rows_ && problem.find(".row: ") != std::string::npos;
        if (!is_expected) return "verify: " + problem;
    }
    return "";
}

Mismatch Session::check_log() const {
    if (!silent_) return "";
    const base::MutexLock lock(log_->mutex);
    return log_->first.empty() ? "" : "in the log: " + log_->first;
}

Mismatch Session::check_database(const reply::DatabaseInfoReply& info) const {
    if (const Mismatch logged = check_log(); !logged.empty()) return logged;
    if (info.health != "ok") return "health: " + info.health;
    if (info.background_failures != 0) return "background: " + info.background_error;
    if (!alone_) return "";
    if (info.last_commit != world_.commit()) return base::cat("last commit ", info.last_commit);
    if (info.collections != world_.collections().size()) return "count of collections";
    return "";
}

Mismatch Session::check_collection(const std::string& name) {
    request::ScrollPoints page;
    page.collection = name;
    page.limit = 700;
    page.with_vectors.kind = request::WithVectors::Kind::all;
    do {
        const Result<ReplyBody> got = execute(page);
        const Mismatch mismatch =
            compare_text("points of " + name, describe(world_.read(page)), describe(got));
        if (!mismatch.empty()) {
            return mismatch + (got.ok() ? "" : "\n  " + got.status().to_string());
        }
        page.offset = std::get<reply::ScrollReply>(*got).next_page_offset;
    } while (page.offset);
    const request::GetCollection info{name};
    return compare_info(info, execute(info));
}

Mismatch Session::check_everything() {
    const std::vector<request::RequestBody> names = {request::GetCollections{},
                                                     request::GetAliases{}};
    for (const request::RequestBody& each : names) {
        if (!alone_) break;
        const Mismatch mismatch =
            compare_text("names", describe(world_.read(each)), describe(execute(each)));
        if (!mismatch.empty()) return mismatch;
    }
    for (const auto& [name, collection] : world_.collections()) {
        const Mismatch mismatch = check_collection(name);
        if (!mismatch.empty()) return mismatch;
    }
    const Mismatch problem = check_verified(execute(request::VerifyDatabase{}));
    if (!problem.empty()) return problem;
    const Result<ReplyBody> info = execute(request::DatabaseInfo{});
    if (!info.ok()) return info.status().to_string();
    return check_database(std::get<reply::DatabaseInfoReply>(*info));
}

}  // namespace grape::model
