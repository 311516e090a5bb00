#include "core/engine/transaction/transaction.h"

#include <algorithm>

#include "core/engine/transaction/transaction_check.h"
#include "core/engine/transaction/transaction_points.h"
#include "core/request/for_each_example.h"

namespace grape::engine::transaction {

using base::Result;
using base::Status;
namespace limits = base::limits;

namespace {

// Returns true if failed operations have certainly changed nothing, so that the earlier ones need
// not be applied again. A missing point and a wrong version are found before that point is changed.
bool is_intact_after(const Status& failure, const commit::StagedCommit& staged,
                     uint64_t changed_before) {
    const auto has_new_record = [](const auto& each) { return each.second.has_new_record; };
    return (failure.code() == base::Code::not_found || failure.code() == base::Code::conflict) &&
           staged.changed_points() == changed_before &&
           std::ranges::none_of(staged.shards(), has_new_record);
}

}  // namespace

Transaction::Transaction(snapshot::Services& services, ConflictRing& ring,
                         const TransactionOptions& options)
    : services_(services), ring_(ring), options_(options) {
    ring_.enter();
    snapshot_ = services_.snapshots.current();
    ring_.stay(snapshot_->commit());
}

Transaction::~Transaction() {
    ring_.leave(snapshot_->commit());
}

Result<std::shared_ptr<const snapshot::Collection>> Transaction::use_name(const std::string& name) {
    const auto found = snapshot_->find(name);
    auto collection = found.ok() ? (*found)->collection : nullptr;
    if (!options_.read_only) GRAPE_TRY(reads_.add_name(name, collection));
    if (!found.ok()) return found.status();
    return collection;
}

// --- writes ---

Result<Transaction::Buffered> Transaction::take(const write::OperationRef& operation,
                                                const std::string& path,
                                                commit::WriteOrigin origin) {
    Buffered out;
    out.origin = origin;
    GRAPE_ASSIGN(out.collection, use_name(write::collection_of(operation)));
    GRAPE_TRY(write::check_operation(*out.collection, operation, path, origin));
    GRAPE_ASSIGN(out.bytes, buffered_bytes(operation));
    const uint64_t bytes_max = services_.sizes.transaction_bytes_max;
    if (out.bytes > bytes_max - std::min(bytes_, bytes_max)) {
        return Status::make_limit("transaction: its operations are too large (maximum ", bytes_max,
                                  " bytes)");
    }
    out.operation = own_operation(operation);
    return out;
}

void Transaction::note_write(const Buffered& buffered) {
    const auto note = [&](const auto& operation) {
        if constexpr (requires { operation.selection; }) {
            const request::PointSelection& selection = operation.selection;
            for (const payload::PointId& id : selection.ids) reads_.add_id(buffered.collection, id);
            if (selection.filter != nullptr)
                reads_.add_range(buffered.collection, {selection.filter, {}, {}});
        } else {
            for (const request::PointInput& point : operation.points)
                reads_.add_id(buffered.collection, point.id);
        }
    };
    std::visit(note, buffered.operation);
}

Status Transaction::apply(commit::StagedCommit& staged, const std::vector<Buffered>& operations,
                          bool batch) {
    for (size_t i = 0; i < operations.size(); ++i) {
        staged.set_origin(operations[i].origin);
        GRAPE_TRY(write::apply_operation(staged, write::operation_ref(operations[i].operation),
                                         write::operation_path(batch, i),
                                         operations[i].collection.get()));
        const uint64_t bytes_max = 4 * services_.sizes.transaction_bytes_max;
        if (staged.private_bytes() > bytes_max) {
            return Status::make_limit("transaction: its writes need too much memory (maximum ",
                                      bytes_max, " bytes)");
        }
    }
    return {};
}

Status Transaction::rebuild(index::StopToken stop) {
    if (staged_ != nullptr) return {};
    read_snapshot_.reset();
    auto staged = std::make_unique<commit::StagedCommit>(services_, snapshot_->state(), nullptr,
                                                         snapshot_->commit() + 1, false);
    staged->set_time(first_read_ms());
    staged->make_private(4 * services_.sizes.transaction_bytes_max);
    staged->set_stop(stop);
    GRAPE_TRY(apply(*staged, operations_, false));
    staged->set_stop({});
    staged_ = std::move(staged);
    return {};
}

Status Transaction::write(const std::vector<write::OperationRef>& operations, bool batch,
                          commit::WriteOrigin origin, index::StopToken stop) {
    if (options_.read_only) {
        return Status::make_invalid("transaction: ", options_.id, " is read-only");
    }
    if (operations.size() > limits::transaction_operations_max - operations_.size()) {
        return Status::make_limit("transaction: too many operations (maximum ",
                                  limits::transaction_operations_max, ")");
    }
    std::vector<Buffered> taken;
    uint64_t bytes = 0;
    for (size_t i = 0; i < operations.size(); ++i) {
        GRAPE_ASSIGN(Buffered buffered,
                     take(operations[i], write::operation_path(batch, i), origin));
        bytes += buffered.bytes;
        // Do this even if the operation fails below: the error tells the caller something about the
        // points, which therefore count as read.
        note_write(buffered);
        taken.push_back(std::move(buffered));
    }
    if (bytes + bytes_ > services_.sizes.transaction_bytes_max) {
        return Status::make_limit("transaction: its operations are too large (maximum ",
                                  services_.sizes.transaction_bytes_max, " bytes)");
    }
    GRAPE_TRY(rebuild(stop));
    read_snapshot_.reset();
    const size_t wanted = operations_.size() + taken.size();
    if (wanted > operations_.capacity()) {
        operations_.reserve(std::max(wanted, 2 * operations_.capacity()));
    }
    // Keep `staged_` null until all operations are applied. If one fails or throws, the next
    // request rebuilds the private staged commit from `operations_`.
    std::unique_ptr<commit::StagedCommit> staged = std::move(staged_);
    const uint64_t changed_before = staged->changed_points();
    staged->set_stop(stop);
    Status applied = apply(*staged, taken, batch);
    staged->set_stop({});
    if (!applied.ok()) {
        if (is_intact_after(applied, *staged, changed_before)) staged_ = std::move(staged);
        return applied;
    }
    for (Buffered& each : taken) {
        // The `if_version` condition was true, and any later change of the point by another request
        // is a conflict, so the condition is not checked again at commit.
        drop_conditions(each.operation);
        bytes_ += each.bytes;
        operations_.push_back(std::move(each));
    }
    staged_ = std::move(staged);
    return {};
}

// --- reads ---

Result<const snapshot::Snapshot*> Transaction::read_snapshot(index::StopToken stop) {
    if (operations_.empty()) return snapshot_.get();
    GRAPE_TRY(rebuild(stop));
    // As in write(), a failure leaves `staged_` null.
    std::unique_ptr<commit::StagedCommit> staged = std::move(staged_);
    for (auto& [key, shard] : staged->shards()) GRAPE_TRY(staged->prepare_reads(shard, nullptr));
    staged_ = std::move(staged);
    if (read_snapshot_ != nullptr) return read_snapshot_.get();
    // The snapshot shares the states of the shards, so it must be deleted before each write.
    snapshot::DatabaseState state = staged_->state();
    const uint64_t writer = base::next_writer();
    for (const auto& [key, shard] : staged_->shards()) {
        state.put({shard.collection, std::make_shared<snapshot::LazyShard>(shard.state)}, writer);
    }
    read_snapshot_ = std::make_unique<const snapshot::Snapshot>(std::move(state), services_.pins,
                                                                &staged_->keys());
    return read_snapshot_.get();
}

// The query searches `collection`, but each search and prefetch can take its examples from another
// collection.
template <typename Search>
Status Transaction::note_examples(const Search& search,
                                  const std::shared_ptr<const snapshot::Collection>& collection) {
    std::shared_ptr<const snapshot::Collection> source = collection;
    if (search.lookup_from) {
        GRAPE_ASSIGN(source, use_name(search.lookup_from->collection));
    }
    const auto note = [&](const request::Example& example) {
        const auto* id = std::get_if<payload::PointId>(&example);
        if (id != nullptr) reads_.add_id(source, *id);
    };
    std::visit(request::ExampleVisitor<decltype(note)>{note}, search.query);
    for (const request::Prefetch& each : search.prefetch) {
        GRAPE_TRY(note_examples(each, collection));
    }
    return {};
}

Status Transaction::note_query(const request::QueryPoints& query) {
    GRAPE_ASSIGN(const std::shared_ptr<const snapshot::Collection> collection,
                 use_name(query.collection));
    return options_.read_only ? Status() : note_examples(query, collection);
}

Status Transaction::note_range(const std::string& name, const request::FilterPtr& filter) {
    GRAPE_ASSIGN(const std::shared_ptr<const snapshot::Collection> collection, use_name(name));
    if (!options_.read_only) reads_.add_range(collection, {filter, {}, {}});
    return {};
}

Status Transaction::note_read(const request::RequestBody& body) {
    if (const auto* r = std::get_if<request::GetPoints>(&body)) {
        GRAPE_ASSIGN(const std::shared_ptr<const snapshot::Collection> collection,
                     use_name(r->collection));
        if (options_.read_only) return {};
        for (const payload::PointId& id : r->ids) reads_.add_id(collection, id);
        return {};
    }
    if (const auto* r = std::get_if<request::ScrollPoints>(&body)) {
        // note_scroll() records a scroll by id afterwards, when its last id is known.
        if (r->order_by || r->any_order) return note_range(r->collection, r->filter);
        return use_name(r->collection).status();
    }
    if (const auto* r = std::get_if<request::CountPoints>(&body)) {
        return note_range(r->collection, r->filter);
    }
    if (const auto* r = std::get_if<request::FacetPoints>(&body)) {
        return note_range(r->collection, r->filter);
    }
    if (const auto* r = std::get_if<request::FacetNumbers>(&body)) {
        return note_range(r->collection, r->filter);
    }
    if (const auto* r = std::get_if<request::QueryPoints>(&body)) return note_query(*r);
    if (const auto* r = std::get_if<request::QueryBatch>(&body)) {
        for (const request::QueryPoints& each : r->searches) GRAPE_TRY(note_query(each));
        return {};
    }
    return Status::make_unsupported(
        "transaction: only get, scroll, count, facet, searches without groups, and writes of "
        "points are allowed; send this request without a transaction");
}

void Transaction::note_scroll(const request::ScrollPoints& request,
                              const reply::ScrollReply& reply) {
    const auto found = snapshot_->find(request.collection);
    if (options_.read_only || request.order_by || request.any_order || !found.ok()) return;
    reads_.add_range((*found)->collection,
                     {request.filter, request.offset, reply.next_page_offset});
}

// --- savepoints ---

Status Transaction::set_savepoint(const std::string& name) {
    if (savepoints_.size() == limits::savepoints_max) {
        return Status::make_limit("name: the transaction has too many savepoints (maximum ",
                                  limits::savepoints_max, ")");
    }
    savepoints_.push_back({name, operations_.size()});
    return {};
}

Status Transaction::roll_back_to(const std::string& name) {
    const auto found = std::find_if(savepoints_.rbegin(), savepoints_.rend(),
                                    [&](const Savepoint& each) { return each.name == name; });
    if (found == savepoints_.rend()) {
        return Status::make_not_found("name: the transaction has no savepoint '", name, "'")
            .with_detail(base::Detail::savepoint);
    }
    savepoints_.erase(found.base(), savepoints_.end());
    for (size_t i = savepoints_.back().operations; i < operations_.size(); ++i) {
        bytes_ -= operations_[i].bytes;
    }
    if (savepoints_.back().operations != operations_.size()) {
        read_snapshot_.reset();
        staged_.reset();
    }
    operations_.resize(savepoints_.back().operations);
    return {};
}

// --- commit ---

Result<uint64_t> Transaction::check(index::StopToken stop) const {
    const std::shared_ptr<const snapshot::Snapshot> now = services_.snapshots.current();
    GRAPE_TRY(check_names(reads_, now->state()));
    GRAPE_ASSIGN(const CommitList commits, ring_.between(snapshot_->commit(), now->commit()));
    GRAPE_TRY(check_commits(reads_, commits, {services_, snapshot_->state()},
                            {services_, now->state()}, stop));
    return now->commit();
}

Status Transaction::check_rest(commit::StagedCommit& staged, uint64_t checked) const {
    GRAPE_TRY(check_names(reads_, staged.state()));
    GRAPE_ASSIGN(const CommitList commits, ring_.between(checked, staged.state().commit));
    return check_commits(reads_, commits, {services_, snapshot_->state()},
                         {services_, staged.state(), &staged.keys()});
}

Status Transaction::replay(commit::StagedCommit& staged) const {
    staged.set_time(first_read_ms_);
    for (size_t i = 0; i < operations_.size(); ++i) {
        const Buffered& each = operations_[i];
        staged.set_origin(each.origin);
        GRAPE_TRY(write::apply_operation(staged, write::operation_ref(each.operation),
                                         base::cat("transaction.operations[", i, "]."),
                                         each.collection.get()));
    }
    return {};
}

write::WrittenBytes Transaction::written_bytes(bool counts_payloads) const {
    write::WrittenBytes bytes;
    for (const Buffered& each : operations_) {
        bytes.add(*each.collection, write::operation_ref(each.operation), counts_payloads);
    }
    return bytes;
}

void Transaction::finish_reading() {
    read_snapshot_.reset();
    staged_.reset();
}

}  // namespace grape::engine::transaction
