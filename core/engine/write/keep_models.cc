#include "core/engine/write/keep_models.h"

#include "core/engine/snapshot/vector_model.h"

namespace grape::engine::write {

using base::Status;

Status keep_models(commit::StagedShard& shard, const std::vector<request::PointInput>& points,
                   const std::string& path) {
    for (size_t i = 0; i < points.size(); ++i) {
        for (const request::NamedVector& each : points[i].vectors) {
            const std::string* model = snapshot::model_of(each.data);
            if (model == nullptr) continue;
            const uint32_t number = *shard.collection->find_vector(each.name);
            const Status same = snapshot::check_model(*shard.collection, number, model);
            if (!same.ok()) return same.within(base::cat(path, "points[", i, "].vector"));
            if (!shard.collection->vector(number).model.empty()) continue;
            storage::CollectionRecord record = shard.collection->record();
            record.vectors[number].model = *model;
            GRAPE_ASSIGN(shard.collection, snapshot::Collection::make(std::move(record)));
            shard.has_new_record = true;
        }
    }
    return {};
}

}  // namespace grape::engine::write
