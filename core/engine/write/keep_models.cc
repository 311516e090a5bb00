#include "core/engine/write/keep_models.h"

#include "core/engine/snapshot/vector_model.h"
#include "core/engine/write/vector_records.h"
#include "core/request/bm25_options.h"

namespace grape::engine::write {

using base::Status;

namespace {

// Returns nothing if the vector has options already.
std::optional<base::JsonValue> with_options(const storage::VectorRecord& vector,
                                            const std::string& options) {
    std::optional<base::JsonValue> settings = snapshot::settings_of(vector);
    if (!request::bm25_options_in(settings).empty()) return std::nullopt;
    request::remember_bm25_options(settings, options);
    return settings;
}

}  // namespace

Status keep_models(commit::StagedShard& shard, const std::vector<request::PointInput>& points,
                   const std::string& path) {
    uint64_t has_options = 0;  // one bit per vector
    for (size_t i = 0; i < points.size(); ++i) {
        for (const request::NamedVector& each : points[i].vectors) {
            const std::string* model = snapshot::model_of(each.data);
            if (model == nullptr) continue;
            const uint32_t number = *shard.collection->find_vector(each.name);
            const Status same = snapshot::check_model(*shard.collection, number, model);
            if (!same.ok()) return same.within(base::cat(path, "points[", i, "].vector"));
            const storage::VectorRecord& old = shard.collection->vector(number);
            std::optional<base::JsonValue> settings;  // if they change
            const auto* sparse = std::get_if<request::SparseData>(&each.data);
            if (sparse != nullptr && sparse->options != nullptr &&
                (has_options >> number & 1) == 0) {
                has_options |= uint64_t{1} << number;
                settings = with_options(old, *sparse->options);
            }
            if (!old.model.empty() && !settings) continue;
            storage::CollectionRecord record = shard.collection->record();
            record.vectors[number].model = *model;
            if (settings) record.vectors[number].qdrant_settings = encode_setting(*settings);
            GRAPE_ASSIGN(shard.collection, snapshot::Collection::make(std::move(record)));
            shard.has_new_record = true;
        }
    }
    return {};
}

}  // namespace grape::engine::write
