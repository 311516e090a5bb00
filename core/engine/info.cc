#include "core/engine/info.h"

#include <algorithm>
#include <set>

#include "core/engine/maintenance/index_host.h"
#include "core/engine/read/shard_reader.h"
#include "core/query/field_order.h"
#include "core/query/watch/recall_watch.h"
#include "core/vector/distance.h"

namespace grape::engine {

using base::Result;
using base::Status;

namespace {

Result<std::vector<reply::CollectionInfo::FieldInfo>> field_infos(const read::ShardReader& reader) {
    std::vector<reply::CollectionInfo::FieldInfo> out;
    for (const snapshot::Collection::Field& field : reader.collection().fields()) {
        reply::CollectionInfo::FieldInfo& info = out.emplace_back();
        info.path = field.path.to_string();
        info.schema = field.schema;
        const query::FieldIndex* index = reader.shard().field(field.path);
        if (index == nullptr) continue;
        GRAPE_ASSIGN(info.points,
                     query::count_rows_with_values({reader.shard(), field.path, *index, nullptr}));
    }
    std::sort(out.begin(), out.end(), [](const auto& a, const auto& b) { return a.path < b.path; });
    return out;
}

std::vector<reply::CollectionInfo::GraphInfo> graph_infos(const snapshot::Collection& collection,
                                                          const snapshot::ShardState& state) {
    std::vector<reply::CollectionInfo::GraphInfo> out;
    for (uint32_t vector = 0; vector < state.vectors.size(); ++vector) {
        const snapshot::VectorSegments& segments = state.vectors[vector];
        const std::optional<index::dense::Description> about =
            segments.describe(collection.recall());
        if (!about) continue;
        const query::watch::RecallWatch::Report checked = segments.watch->report();
        const float recall =
            checked.misses_aim ? std::min(about->recall, checked.recall) : about->recall;
        out.push_back({collection.vector(vector).name, std::string(about->layout),
                       about->file_bytes, about->default_ef, std::string(about->method),
                       std::string(about->codes), recall, checked.queries, checked.recall});
    }
    return out;
}

Status count_bytes(const snapshot::Services& services, const snapshot::Collection& collection,
                   const snapshot::ShardState& state, reply::CollectionInfo& out) {
    out.file_bytes = state.file_vector_bytes();
    out.vector_bytes = state.live_vector_bytes();
    out.heap_bytes = state.heap_bytes();
    std::set<uint64_t> counted;
    uint64_t file_bytes = 0;
    for (const storage::Blob* const blob : state.blobs()) {
        out.heap_bytes += blob->heap_bytes();
        out.mapped_bytes += blob->mapped_bytes();
        if (!blob->is_far() && counted.insert(blob->identity().file_number).second)
            file_bytes += blob->identity().size_bytes;
    }
    // In memory, the estimates would visit all points.
    if (services.is_in_memory) return {};
    GRAPE_ASSIGN(out.payload_bytes, services.payload_bytes(collection, state));
    out.disk_bytes = file_bytes + state.unflushed_bytes;
    using enum storage::Tree;
    for (const storage::Tree tree : {points, ids, feed}) {
        GRAPE_ASSIGN(const uint64_t bytes, services.store->estimate_bytes(
                                               storage::shard_prefix(tree, collection.shard())));
        out.disk_bytes += bytes;
    }
    return {};
}

}  // namespace

Result<reply::CollectionInfo> collection_info(const snapshot::Services& services,
                                              const snapshot::Snapshot& snapshot,
                                              const request::GetCollection& request) {
    GRAPE_ASSIGN(const snapshot::CollectionState* found, snapshot.find(request.collection));
    reply::CollectionInfo out;
    out.config = found->collection->config();
    if (const snapshot::ResultCache* cache = found->collection->result_cache())
        out.result_cache = cache->info();
    const Result<std::shared_ptr<const snapshot::ShardState>> shard = found->shard->get();
    if (!shard.ok()) {
        if (shard.status().code() != base::Code::corrupt) return shard.status();
        out.status = "red";
        return out;
    }
    const snapshot::ShardState& state = **shard;
    GRAPE_ASSIGN(const std::unique_ptr<read::ShardReader> reader,
                 read::ShardReader::open(services, snapshot, request.collection));
    GRAPE_ASSIGN(out.fields, field_infos(*reader));
    out.points_count = state.rows.live();
    if (maintenance::is_index_due(services.sizes, *found->collection, state,
                                  index::upkeep::kUnindexedPercentIdle)) {
        out.status = "yellow";
    }
    for (uint32_t vector = 0; vector < state.vectors.size(); ++vector) {
        const snapshot::VectorSegments& segments = state.vectors[vector];
        const uint64_t all = segments.current(), indexed = segments.indexed();
        out.vector_counts.push_back({found->collection->vector(vector).name, all, indexed});
        out.segments_count += segments.all.size();
        out.vectors += all;
        out.indexed_vectors += indexed;
        for (const index::SegmentView& segment : segments.all) {
            if (!segment.data->in_file()) out.unflushed_vectors += segment.current();
        }
    }
    out.graphs = graph_infos(*found->collection, state);
    GRAPE_TRY(count_bytes(services, *found->collection, state, out));
    out.version = state.version.number;
    out.history_hash = state.version.history_hash;
    return out;
}

reply::CollectionNames collection_names(const snapshot::Snapshot& snapshot) {
    reply::CollectionNames out;
    snapshot.state().names.for_each([&](const snapshot::NameTable::Entry& entry) {
        if (!entry.alias && entry.name != snapshot::kStagingName) out.names.push_back(entry.name);
    });
    std::sort(out.names.begin(), out.names.end());
    return out;
}

Result<reply::AliasesReply> aliases(const snapshot::Snapshot& snapshot,
                                    const request::GetAliases& request) {
    reply::AliasesReply out;
    const auto add = [&](const snapshot::NameTable::Entry& entry) {
        const snapshot::CollectionState* target =
            snapshot.state().collections.find(entry.collection);
        if (!entry.alias || target == nullptr) return;
        out.aliases.emplace_back(entry.name, target->collection->name());
    };
    if (request.collection) {
        GRAPE_ASSIGN(const snapshot::CollectionState* found, snapshot.find(*request.collection));
        snapshot.state().names.for_each_alias(found->collection->number(), add);
    } else {
        snapshot.state().names.for_each(add);
    }
    std::sort(out.aliases.begin(), out.aliases.end());
    return out;
}

reply::DatabaseInfoReply database_info(const snapshot::Services& services,
                                       const snapshot::Snapshot& snapshot,
                                       const maintenance::Background& background,
                                       const index::upkeep::Progress& graphs,
                                       const maintenance::GarbageCollector& garbage_collector,
                                       const Status& health) {
    reply::DatabaseInfoReply out;
    out.version = GRAPE_VERSION;
    out.cpu_target = vector::target_name(vector::best_target());
    out.last_commit = snapshot.commit();
    out.collections = snapshot.state().collections.size() -
                      (snapshot.state().names.find(snapshot::kStagingName) != nullptr ? 1 : 0);
    snapshot.state().collections.for_each(
        [&](uint32_t, const std::shared_ptr<const snapshot::CollectionState>& collection) {
            if (collection->collection->name() == snapshot::kStagingName) return;
            // Load the shard if necessary, so that the totals do not depend on earlier requests. A
            // damaged collection is not counted; collection_info() reports it.
            const auto shard = collection->shard->get();
            if (!shard.ok()) return;
            out.points += (*shard)->rows.live();
            out.heap_bytes += (*shard)->heap_bytes();
        });
    const maintenance::BackgroundCounts& counts = background.counts();
    out.background_paused = background.paused();
    out.flushes_started = counts.flushes_started;
    out.flushes_done = counts.flushes_done;
    out.compactions_started = counts.compactions_started;
    out.compactions_done = counts.compactions_done;
    out.vectors_flushed = counts.vectors_flushed;
    out.vectors_compacted = counts.vectors_compacted;
    out.points_purged = garbage_collector.rows_collected();
    out.background_failures = counts.failures;
    out.graphs_started = graphs.started;
    out.graphs_done = graphs.done;
    out.vectors_linked = graphs.vectors_linked;
    out.graph_vectors = graphs.building;
    out.graph_vectors_linked = graphs.building_linked;
    out.background_error = background.last_error();
    const snapshot::FileTable::Totals files = services.files->totals();
    out.file_bytes = files.file_bytes;
    out.mapped_bytes = files.mapped_bytes;
    const storage::CacheCounts cache = services.blobs->cache_counts();
    out.cache_bytes = cache.bytes;
    out.cache_hits = cache.hits;
    out.cache_misses = cache.misses;
    out.heap_bytes += files.heap_bytes + cache.bytes + services.store->memory_bytes();
    out.log_bytes = services.unflushed_bytes;
    out.discarded_log_bytes = services.discarded_log_bytes;
    const Status failure = services.is_read_only() ? services.directory.check_marker() : health;
    out.health = failure.ok() ? "ok" : failure.to_string();
    return out;
}

}  // namespace grape::engine
