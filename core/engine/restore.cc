// Restores a collection from another database. The points are written to a hidden collection, like
// any other points, and one commit then gives it the final name. So nothing from the files of the
// source is used without the checks of an upsert. Graphs are built again afterwards.
#include "core/engine/backup/point_copy.h"
#include "core/engine/database_impl.h"
#include "core/engine/salvage/salvage.h"
#include "core/engine/write/write_collections.h"

namespace grape::engine {

using base::Result;
using base::Status;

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
        if (options.if_exists == IfExists::fail)
            GRAPE_TRY(write::check_free(staged.state(), options.to, "new_name"));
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
    const auto read = [&source](request::RequestBody body) {
        return source.dispatch({std::move(body), {}}, {});
    };
    const auto write = [this](backup::CopiedPoints points) {
        request::UpsertPoints upsert =
            backup::upsert_of(std::string(snapshot::kStagingName), std::move(points));
        return dispatch({.body = std::move(upsert), .write = {}, .is_copy = true}, {}).status();
    };
    const auto check = [&] {
        return stops_reads_ ? Status::make_closed("the database is being closed") : options.check();
    };
    return backup::PointCopy{read, options.from, write, check}.copy_all();
}

Status DatabaseImpl::delete_staging() {
    if (services_.snapshots.current()->state().names.find(snapshot::kStagingName) == nullptr)
        return {};
    return write_catalogue({request::DeleteCollection{std::string(snapshot::kStagingName)}, {}})
        .status();
}

}  // namespace grape::engine
