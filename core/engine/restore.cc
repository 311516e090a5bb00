// Restores a collection from another database. The points are written to a hidden collection, like
// any other points, and one commit then gives it the final name. So nothing from the files of the
// source is used without the checks of an upsert. Graphs are built again afterwards.
#include <algorithm>

#include "core/engine/database_impl.h"
#include "core/engine/read/stored_vector.h"
#include "core/engine/salvage/salvage.h"
#include "core/engine/write/write_collections.h"

namespace grape::engine {

using base::Result;
using base::Status;

namespace {

constexpr uint64_t kPageBytes = 8u << 20;
constexpr uint64_t kPagePointsMax = 1024;

// Returns the size of the points.
uint64_t move_points(std::vector<reply::ReplyPoint>& points, request::UpsertPoints& upsert) {
    uint64_t bytes = 0;
    for (reply::ReplyPoint& point : points) {
        request::PointInput& input = upsert.points.emplace_back();
        input.id = std::move(point.id);
        input.payload = std::move(*point.payload);
        bytes += input.payload.size();
        for (reply::ReplyVector& each : *point.vectors) {
            bytes += (each.values.size() + each.indices.size()) * sizeof(float);
            std::string name = std::move(each.name);
            input.vectors.push_back({std::move(name), read::input_of(std::move(each))});
        }
    }
    return bytes;
}

}  // namespace

Status DatabaseImpl::fill_and_replace(DatabaseImpl& source, const RestoreOptions& options) {
    const std::string staging(snapshot::kStagingName);
    const std::shared_ptr<const snapshot::Snapshot> snapshot = source.services_.snapshots.current();
    GRAPE_ASSIGN(const snapshot::CollectionState* found, snapshot->find(options.from));
    GRAPE_TRY(delete_staging());
    GRAPE_TRY(salvage::create_like(*found->collection, staging, [this](request::RequestBody body) {
        return dispatch({std::move(body), {}}, {}).status();
    }));
    GRAPE_TRY(copy_points(source, options));
    for (const auto& open : options.shards) {
        GRAPE_ASSIGN(const std::unique_ptr<Database> shard, open());
        GRAPE_TRY(copy_points(*shard->impl(), options));
    }
    GRAPE_TRY(options.check());
    commit::Change change;
    change.apply = [&](commit::StagedCommit& staged) {
        GRAPE_TRY(write::apply_replace(staged, options.to, staging));
        request::UpdateAliases missing;
        snapshot->state().names.for_each_alias(found->collection->number(), [&](const auto& each) {
            if (options.from == options.to && staged.state().names.find(each.name) == nullptr)
                missing.actions.emplace_back(
                    request::CreateAlias{.collection = options.to, .alias = each.name});
        });
        return missing.actions.empty() ? Status() : write::apply_aliases(staged, missing);
    };
    GRAPE_TRY(commit(change, {}).status());
    destroy_deleted_keys();
    return {};
}

// Calls dispatch(), because strict mode must not limit the copy.
Status DatabaseImpl::copy_points(DatabaseImpl& source, const RestoreOptions& options) {
    request::ScrollPoints scroll;
    scroll.collection = options.from;
    scroll.limit = 1;  // the size of the points is not known yet
    scroll.with_vectors.kind = request::WithVectors::Kind::all;
    for (;;) {
        if (stops_reads_) return Status::make_closed("the database is being closed");
        GRAPE_TRY(options.check());
        Result<reply::ReplyBody> body = source.dispatch({scroll, {}}, {});
        const base::Code code = body.status().code();
        if ((code == base::Code::limit || code == base::Code::nomem) && scroll.limit > 1) {
            scroll.limit = 1;  // these points are much larger than the previous ones
            continue;
        }
        GRAPE_TRY(body.status());
        reply::ScrollReply& page = std::get<reply::ScrollReply>(*body);
        request::UpsertPoints upsert;
        upsert.collection = snapshot::kStagingName;
        const uint64_t bytes = move_points(page.points, upsert);
        GRAPE_TRY(dispatch({.body = std::move(upsert), .write = {}, .is_copy = true}, {}).status());
        if (!page.next_page_offset) return {};
        scroll.offset = page.next_page_offset;
        scroll.limit = bytes > kPageBytes ? (scroll.limit + 1) / 2
                                          : std::min(2 * scroll.limit, kPagePointsMax);
    }
}

Status DatabaseImpl::delete_staging() {
    if (services_.snapshots.current()->state().names.find(snapshot::kStagingName) == nullptr)
        return {};
    return write_catalogue({request::DeleteCollection{std::string(snapshot::kStagingName)}, {}})
        .status();
}

}  // namespace grape::engine
