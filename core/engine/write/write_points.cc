#include "core/engine/write/write_points.h"

#include <algorithm>
#include <unordered_map>

#include "core/base/limits.h"
#include "core/engine/snapshot/expired_rows.h"
#include "core/engine/snapshot/vector_input.h"
#include "core/engine/snapshot/vector_model.h"
#include "core/engine/write/expiry_values.h"
#include "core/engine/write/keep_models.h"
#include "core/engine/write/payload_copies.h"
#include "core/query/row_filter.h"
#include "core/request/validate.h"

namespace grape::engine::write {

using base::Result;
using base::Status;

namespace {

std::string point_path(const std::string& path, size_t index) {
    return base::cat(path, "points[", index, "]");
}

std::string vector_path(const std::string& path, size_t index, const std::string& name) {
    const std::string point = point_path(path, index);
    return name.empty() ? base::cat(point, ".vector") : base::cat(point, ".vector.", name);
}

Status check_version(const commit::StagedShard& shard, std::optional<uint32_t> row,
                     const payload::PointId& id, const std::optional<uint64_t>& wanted,
                     const std::string& path) {
    if (!wanted) return {};
    const uint64_t version = row ? shard.state->rows.version(*row) : 0;
    if (version == *wanted) return {};
    return Status::make_conflict(path, ".if_version: point ", id.to_string(), " has version ",
                                 version, row ? "" : " (there is no such point)", ", not ",
                                 *wanted);
}

// Returns the positions in `points` of the entries to write. If an id appears more than once, the
// last entry wins, but entries with `if_version` are always applied.
std::vector<size_t> last_of_each_id(const std::vector<request::PointInput>& points) {
    std::unordered_map<payload::PointId, size_t> last;
    last.reserve(points.size());
    for (size_t i = 0; i < points.size(); ++i) last[points[i].id] = i;
    std::vector<size_t> out;
    out.reserve(last.size());
    for (size_t i = 0; i < points.size(); ++i) {
        if (points[i].if_version || last[points[i].id] == i) out.push_back(i);
    }
    return out;
}

// What an operation does with each selected payload.
struct PayloadEdit {
    std::function<void(payload::PayloadDraft&)> apply;
    std::vector<std::string_view> keys = {};  // of the top level; nothing else changes
    std::optional<PayloadCopies> copies = std::nullopt;
};

class PointWriter {
  public:
    PointWriter(commit::StagedCommit& staged, commit::StagedShard& shard, const std::string& path)
        : staged_(staged), shard_(shard), path_(path) {}

    Status apply(const request::UpsertPoints& operation);
    Status apply(const request::UpdateVectors& operation);
    Status apply(const request::DeletePoints& operation);
    Status apply(const request::DeleteVectors& operation);
    Status apply(const request::SetPayload& o);
    Status apply(const request::OverwritePayload& o);
    Status apply(const request::DeletePayload& o);
    Status apply(const request::ClearPayload& o);

  private:
    Status change_payloads(const request::PointSelection& selection, const PayloadEdit& edit);
    // Stores the same payload for each selected point.
    Status replace_payloads(const request::PointSelection& selection, bool must_exist,
                            std::string_view payload);
    Status check_rewrite(size_t payload_bytes);
    Status change_payload(uint32_t row, const PayloadEdit& edit);
    Status upsert_one(const request::UpsertPoints& operation, size_t index, bool is_skipped);
    bool can_expire() const {
        return shard_.collection->ttl_field() != nullptr && staged_.has_time();
    }
    int64_t zone_lag_us() const {
        return staged_.origin().follows_0_5 ? 0 : snapshot::zone_lag_us(*shard_.collection);
    }
    Result<bool> has_expired(uint32_t row);
    bool has_any_vector(uint32_t row) const;
    void store_vector(uint32_t number, uint32_t row, const request::VectorInput& input);
    // Returns the rows of the selected points. Missing ids are an error if `must_exist` is true;
    // otherwise they are skipped.
    Result<std::vector<uint32_t>> rows_of(const request::PointSelection& selection,
                                          bool must_exist);
    // The same, but a filter leaves out expired points, which a new payload could bring back.
    Result<std::vector<uint32_t>> rows_to_edit(const request::PointSelection& selection,
                                               bool must_exist);
    Result<std::vector<uint32_t>> rows_that_match(const query::Filter& filter);
    // Returns for each point whether it exists and does not match. `filter` may be null.
    Result<std::vector<bool>> find_skipped(const std::vector<request::PointInput>& points,
                                           const request::FilterPtr& filter);

    commit::StagedCommit& staged_;
    commit::StagedShard& shard_;
    const std::string& path_;
    snapshot::VectorReader reader_;
};

void PointWriter::store_vector(uint32_t number, uint32_t row, const request::VectorInput& input) {
    const snapshot::Collection& collection = *shard_.collection;
    const uint32_t size_bytes = snapshot::stored_bytes(collection, number, input);
    snapshot::encode_input(collection, number, input, reader_,
                           staged_.put_vector(shard_, number, row, size_bytes));
}

Result<bool> PointWriter::has_expired(uint32_t row) {
    if (!can_expire()) return false;
    GRAPE_TRY(staged_.write_drafts(shard_));
    GRAPE_ASSIGN(const std::string stored, staged_.source(shard_).payload(row));
    return snapshot::expires_at_us(*shard_.collection, stored, zone_lag_us()) <= staged_.time_us();
}

bool PointWriter::has_any_vector(uint32_t row) const {
    for (uint32_t number = 0; number < shard_.collection->vectors(); ++number) {
        if (!shard_.state->rows.location(row, number).none()) return true;
    }
    return false;
}

Status PointWriter::upsert_one(const request::UpsertPoints& operation, size_t index,
                               bool is_skipped) {
    const request::PointInput& point = operation.points[index];
    GRAPE_ASSIGN(std::optional<uint32_t> row, staged_.find_row(shard_, point.id));
    std::optional<uint32_t> visible = row;  // as reads see the point
    GRAPE_DCHECK(!point.lacks_vector || point.vectors.empty());
    const bool erases = row && point.lacks_vector && has_any_vector(*row);
    if (row && (erases || point.if_version || is_skipped ||
                operation.mode != request::UpdateMode::upsert)) {
        GRAPE_ASSIGN(const bool is_gone, has_expired(*row));
        if (is_gone) visible.reset();
    }
    if (point.if_version) {
        GRAPE_TRY(
            check_version(shard_, visible, point.id, point.if_version, point_path(path_, index)));
    }
    if (visible && (is_skipped || operation.mode == request::UpdateMode::insert_only)) return {};
    if (!visible && operation.mode == request::UpdateMode::update_only) return {};
    if (visible && erases) return request::erases_vector(point.id);
    staged_.count_changed(1);
    const bool inserted = !row;
    if (inserted) {
        GRAPE_ASSIGN(row, staged_.insert(shard_, point.id));
    }
    GRAPE_TRY(staged_.put_point(
        shard_, *row, point.payload.empty() ? payload::empty_payload() : point.payload, inserted));
    uint64_t given = 0;  // one bit per vector
    for (const request::NamedVector& each : point.vectors) {
        const uint32_t number = *shard_.collection->find_vector(each.name);
        given |= uint64_t{1} << number;
        store_vector(number, *row, each.data);
    }
    if (inserted) return {};
    for (uint32_t number = 0; number < shard_.collection->vectors(); ++number) {
        if ((given >> number & 1) == 0) staged_.remove_vector(shard_, number, *row);
    }
    return {};
}

Result<std::vector<bool>> PointWriter::find_skipped(const std::vector<request::PointInput>& points,
                                                    const request::FilterPtr& filter) {
    std::vector<bool> skipped(points.size(), false);
    if (filter == nullptr || points.empty()) return skipped;
    GRAPE_TRY(staged_.prepare_reads(shard_, filter.get()));
    const snapshot::ShardSnapshot source = staged_.source(shard_);
    GRAPE_ASSIGN(const std::unique_ptr<query::RowFilter> matching,
                 query::RowFilter::make(*filter, source));
    for (size_t i = 0; i < points.size(); ++i) {
        GRAPE_ASSIGN(const std::optional<uint32_t> row, staged_.find_row(shard_, points[i].id));
        if (!row) continue;
        GRAPE_ASSIGN(const bool matches, matching->matches(*row));
        skipped[i] = !matches;
    }
    return skipped;
}

Status PointWriter::apply(const request::UpsertPoints& operation) {
    GRAPE_ASSIGN(const std::vector<bool> skipped,
                 find_skipped(operation.points, operation.update_filter));
    for (const size_t index : last_of_each_id(operation.points)) {
        GRAPE_TRY(upsert_one(operation, index, skipped[index]));
    }
    return {};
}

Status PointWriter::apply(const request::UpdateVectors& operation) {
    GRAPE_ASSIGN(const std::vector<bool> skipped,
                 find_skipped(operation.points, operation.update_filter));
    for (size_t i = 0; i < operation.points.size(); ++i) {
        const request::PointInput& point = operation.points[i];
        GRAPE_ASSIGN(const std::optional<uint32_t> row, staged_.find_row(shard_, point.id));
        if (!row) {
            return Status::make_not_found(point_path(path_, i), ".id: there is no point ",
                                          point.id.to_string())
                .because(base::Reason::no_point, point.id.to_string())
                .with_detail(base::Detail::point);
        }
        GRAPE_TRY(check_version(shard_, row, point.id, point.if_version, point_path(path_, i)));
        if (skipped[i]) continue;
        for (const request::NamedVector& each : point.vectors) {
            store_vector(*shard_.collection->find_vector(each.name), *row, each.data);
        }
        staged_.count_changed(1);
    }
    return {};
}

Result<std::vector<uint32_t>> PointWriter::rows_that_match(const query::Filter& filter) {
    GRAPE_TRY(staged_.prepare_reads(shard_, &filter));
    const snapshot::ShardSnapshot source = staged_.source(shard_);
    GRAPE_ASSIGN(const std::unique_ptr<query::RowFilter> matching,
                 query::RowFilter::make(filter, source));
    GRAPE_TRY(matching->settle());
    staged_.filter_reads() += matching->payload_reads();
    std::vector<uint32_t> rows;
    matching->possible().for_each([&rows](uint32_t row) { rows.push_back(row); });
    return rows;
}

Result<std::vector<uint32_t>> PointWriter::rows_of(const request::PointSelection& selection,
                                                   bool must_exist) {
    if (selection.filter != nullptr) return rows_that_match(*selection.filter);
    std::vector<uint32_t> rows;
    for (size_t i = 0; i < selection.ids.size(); ++i) {
        const std::string path = point_path(path_, i);
        GRAPE_ASSIGN(const std::optional<uint32_t> row, staged_.find_row(shard_, selection.ids[i]));
        GRAPE_TRY(check_version(shard_, row, selection.ids[i], selection.if_version, path));
        if (row) {
            rows.push_back(*row);
        } else if (must_exist) {
            return Status::make_not_found(path, ": there is no point ",
                                          selection.ids[i].to_string())
                .because(base::Reason::no_point, selection.ids[i].to_string())
                .with_detail(base::Detail::point);
        }
    }
    std::sort(rows.begin(), rows.end());
    rows.erase(std::unique(rows.begin(), rows.end()), rows.end());
    return rows;
}

Result<std::vector<uint32_t>> PointWriter::rows_to_edit(const request::PointSelection& selection,
                                                        bool must_exist) {
    GRAPE_ASSIGN(std::vector<uint32_t> rows, rows_of(selection, must_exist));
    if (selection.filter == nullptr || !can_expire()) return rows;
    query::Filter on_expiry;
    on_expiry.must.emplace_back(query::IsEmpty{shard_.collection->ttl_field()->path});
    GRAPE_TRY(staged_.prepare_reads(shard_, &on_expiry));
    GRAPE_ASSIGN(const index::field::RowBitset expired,
                 find_expired_rows(staged_.source(shard_), staged_.time_us(), zone_lag_us()));
    std::erase_if(rows, [&expired](uint32_t row) { return expired.test(row); });
    return rows;
}

Status PointWriter::apply(const request::DeletePoints& operation) {
    GRAPE_ASSIGN(const std::vector<uint32_t> rows, rows_of(operation.selection, false));
    for (const uint32_t row : rows) staged_.remove(shard_, row);
    staged_.count_changed(rows.size());
    return {};
}

Status PointWriter::apply(const request::DeleteVectors& operation) {
    std::vector<uint32_t> numbers;
    for (size_t i = 0; i < operation.names.size(); ++i) {
        GRAPE_ASSIGN(const uint32_t number,
                     shard_.collection->require_vector(operation.names[i],
                                                       base::cat(path_, "vector[", i, "]")));
        if (std::ranges::count(numbers, number) == 0) numbers.push_back(number);
    }
    GRAPE_ASSIGN(const std::vector<uint32_t> rows, rows_of(operation.selection, false));
    for (const uint32_t row : rows) {
        for (const uint32_t number : numbers) staged_.remove_vector(shard_, number, row);
    }
    staged_.count_changed(rows.size());
    return {};
}

// Returns Code::limit if a request reads payloads again that it has already written, and these add
// up to too many bytes, because other writers wait. Drafts avoid this for most requests.
Status PointWriter::check_rewrite(size_t payload_bytes) {
    const uint64_t max = staged_.services().sizes.rewritten_bytes_max;
    if (staged_.count_rewritten(payload_bytes) <= max) return {};
    return Status::make_limit(path_,
                              "payload: the request rewrites the same payloads too often (maximum ",
                              max, " bytes); use fewer operations per point");
}

// The copies could exhaust the memory before encode_payload() refuses the result.
Status check_copies(const PayloadCopies& copies, const std::string& before) {
    constexpr uint64_t kBytesMax = base::limits::payload_bytes_max;
    if (copies.bytes_for(payload::PayloadView(before)) <= 4 * kBytesMax) return {};
    return Status::make_limit("payload: too large with a copy for each element (maximum ",
                              kBytesMax, " bytes)");
}

Status PointWriter::change_payload(uint32_t row, const PayloadEdit& edit) {
    constexpr uint64_t kDraftBytesMin = 256;  // a smaller payload is cheap to write again
    const bool is_repeated = shard_.state->rows.payload_version(row) == shard_.next_version;
    std::optional<payload::PayloadDraft> draft = shard_.unwritten.take(row);
    size_t reread_bytes = 0;
    if (!draft) {
        GRAPE_ASSIGN(std::string before, staged_.source(shard_).payload(row));
        reread_bytes = before.size();
        draft.emplace(std::move(before));
    }
    if (edit.copies) {
        const std::string shape = draft->excerpt(edit.copies->paths(), false);
        reread_bytes = std::max(reread_bytes, shape.size());
        GRAPE_TRY(check_copies(*edit.copies, shape));
    }
    if (is_repeated) GRAPE_TRY(check_rewrite(reread_bytes));
    edit.apply(*draft);
    if (is_repeated && draft->bytes_max() >= kDraftBytesMin && draft->surely_fits()) {
        return staged_.put_draft(shard_, row, std::move(*draft));
    }
    GRAPE_ASSIGN(const std::string after, draft->encode());
    return staged_.put_point(shard_, row, after, false);
}

Status PointWriter::change_payloads(const request::PointSelection& selection,
                                    const PayloadEdit& edit) {
    GRAPE_ASSIGN(const std::vector<uint32_t> rows, rows_to_edit(selection, true));
    for (const uint32_t row : rows) GRAPE_TRY(change_payload(row, edit));
    if (!shard_.unwritten.drafts.empty()) {
        for (const std::string_view key : edit.keys) shard_.unwritten.changed_keys.emplace(key);
    }
    staged_.count_changed(rows.size());
    return {};
}

Status PointWriter::replace_payloads(const request::PointSelection& selection, bool must_exist,
                                     std::string_view payload) {
    GRAPE_ASSIGN(const std::vector<uint32_t> rows, rows_to_edit(selection, must_exist));
    for (const uint32_t row : rows) GRAPE_TRY(staged_.put_point(shard_, row, payload, false));
    staged_.count_changed(rows.size());
    return {};
}

Status PointWriter::apply(const request::SetPayload& o) {
    const payload::JsonPath path = o.key.value_or(payload::JsonPath());
    PayloadEdit edit{[&](payload::PayloadDraft& draft) { draft.set(path, o.payload); }};
    edit.copies = PayloadCopies::of(o);
    if (o.key) {
        edit.keys.push_back(path.steps().front().key);
    } else {
        for (const auto& [key, value] : o.payload.members()) edit.keys.push_back(key);
    }
    return change_payloads(o.selection, edit);
}
Status PointWriter::apply(const request::OverwritePayload& o) {
    GRAPE_ASSIGN(const std::string payload, payload::encode_payload(o.payload, "payload"));
    return replace_payloads(o.selection, true, payload);
}
Status PointWriter::apply(const request::DeletePayload& o) {
    const payload::PathTree paths(o.keys);
    PayloadEdit edit{[&](payload::PayloadDraft& draft) { draft.remove(paths); }};
    for (const auto& [key, rest] : paths.keys) edit.keys.push_back(key);
    return change_payloads(o.selection, edit);
}
Status PointWriter::apply(const request::ClearPayload& o) {
    return replace_payloads(o.selection, false, payload::empty_payload());
}

const std::vector<request::PointInput>* points_of(const OperationRef& operation) {
    if (const auto* upsert = std::get_if<const request::UpsertPoints*>(&operation))
        return &(*upsert)->points;
    if (const auto* update = std::get_if<const request::UpdateVectors*>(&operation))
        return &(*update)->points;
    return nullptr;
}

}  // namespace

const std::string& collection_of(const OperationRef& operation) {
    return std::visit([](const auto* o) -> const std::string& { return o->collection; }, operation);
}

std::string operation_path(bool batch, size_t index) {
    return batch ? base::cat("operations[", index, "].") : std::string();
}

OperationRef operation_ref(const request::PointOperation& operation) {
    return std::visit([](const auto& o) { return OperationRef(&o); }, operation);
}

namespace {

Status check_points(const snapshot::Collection& collection,
                    const std::vector<request::PointInput>& points, const std::string& path,
                    vector::Rounding rounding) {
    snapshot::VectorReader reader;
    for (size_t i = 0; i < points.size(); ++i) {
        uint64_t given = 0;
        for (const request::NamedVector& each : points[i].vectors) {
            const std::optional<uint32_t> number = collection.find_vector(each.name);
            if (!number) {
                return collection.require_vector(each.name, vector_path(path, i, each.name))
                    .status();
            }
            if ((given >> *number & 1) != 0) {
                return Status::make_invalid(vector_path(path, i, each.name), ": duplicate vector");
            }
            given |= uint64_t{1} << *number;
            // Build the path only if there is an error.
            if (!snapshot::check_input(collection, *number, each.data, reader, "", rounding).ok()) {
                const Status wrong =
                    snapshot::check_input(collection, *number, each.data, reader,
                                          vector_path(path, i, each.name), rounding);
                return snapshot::name_model(wrong, snapshot::model_of(each.data));
            }
        }
    }
    return {};
}

template <typename Operation>
uint64_t new_payload_bytes(const Operation& operation) {
    if constexpr (requires { operation.payload; }) {
        return payload::encode_payload_value(operation.payload).size() *
               std::max<uint64_t>(1, operation.selection.ids.size());
    }
    return 0;
}

}  // namespace

void WrittenBytes::add(const snapshot::Collection& collection, const OperationRef& operation,
                       bool counts_payloads) {
    constexpr uint64_t kPointBytes = 96;  // keys of id and point, and overhead
    adds_data = adds_data || !(std::holds_alternative<const request::DeletePoints*>(operation) ||
                               std::holds_alternative<const request::DeleteVectors*>(operation));
    if (counts_payloads)
        payloads +=
            std::visit([](const auto* each) { return new_payload_bytes(*each); }, operation);
    const std::vector<request::PointInput>* points = points_of(operation);
    // The size of other writes depends on the stored payloads; StagedCommit limits them.
    if (points == nullptr) return;
    for (const request::PointInput& point : *points) {
        keys += kPointBytes + point.payload.size();
        for (const request::NamedVector& each : point.vectors) {
            vectors +=
                snapshot::stored_bytes(collection, *collection.find_vector(each.name), each.data);
        }
    }
}

Status check_operation(const snapshot::Collection& collection, const OperationRef& operation,
                       const std::string& path, commit::WriteOrigin origin) {
    if (origin.checks_values()) GRAPE_TRY(check_expiry_values(collection, operation, path));
    const std::vector<request::PointInput>* points = points_of(operation);
    if (points == nullptr) return {};
    return check_points(
        collection, *points, path,
        origin.checks_values() ? vector::Rounding::of_write : vector::Rounding::any);
}

Status apply_operation(commit::StagedCommit& staged, const OperationRef& operation,
                       const std::string& path, const snapshot::Collection* checked) {
    GRAPE_ASSIGN(const snapshot::CollectionState* collection,
                 staged.find(collection_of(operation)));
    if (collection->collection.get() != checked) {
        GRAPE_TRY(check_operation(*collection->collection, operation, path, staged.origin()));
    }
    GRAPE_ASSIGN(commit::StagedShard * shard, staged.shard(*collection));
    const std::vector<request::PointInput>* points = points_of(operation);
    if (points != nullptr) GRAPE_TRY(keep_models(*shard, *points, path));
    GRAPE_TRY(keep_zone_lag(staged, *shard, operation));
    PointWriter writer(staged, *shard, path);
    return std::visit([&](const auto* each) { return writer.apply(*each); }, operation);
}

}  // namespace grape::engine::write
