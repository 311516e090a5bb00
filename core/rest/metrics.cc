#include "core/rest/metrics.h"

#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/utf8.h"
#include "core/rest/errors.h"
#include "core/rest/service.h"
#include "core/rest/telemetry.h"

namespace grape::rest {

namespace {

template <typename Source>
struct Metric {
    std::string_view name, help;
    uint64_t Source::*value;

    std::string head() const {
        const bool is_counter = name.starts_with("grape_") && name.ends_with("_total");
        return metric_head(name, is_counter ? "counter" : "gauge", help);
    }
};

using DatabaseFacts = reply::DatabaseInfoReply;
constexpr Metric<DatabaseFacts> kDatabaseMetrics[] = {
    {"collections_total", "number of collections", &DatabaseFacts::collections},
    {"grape_points", "number of points in all collections", &DatabaseFacts::points},
    {"grape_file_bytes", "size of the vector files and derived files", &DatabaseFacts::file_bytes},
    {"grape_log_bytes", "size of the vector log", &DatabaseFacts::log_bytes},
    {"grape_heap_bytes", "memory of the collections", &DatabaseFacts::heap_bytes},
    {"grape_mapped_bytes", "size of the memory-mapped files", &DatabaseFacts::mapped_bytes},
    {"grape_cache_bytes", "size of the cached blocks of cold files", &DatabaseFacts::cache_bytes},
    {"grape_cache_hits_total", "blocks found in the cache", &DatabaseFacts::cache_hits},
    {"grape_cache_misses_total", "blocks read from cold files", &DatabaseFacts::cache_misses},
    {"grape_commits_total", "number of the last commit", &DatabaseFacts::last_commit},
    {"grape_flushes_total", "finished flushes", &DatabaseFacts::flushes_done},
    {"grape_compactions_total", "finished compactions", &DatabaseFacts::compactions_done},
    {"grape_graph_builds_total", "finished graph builds", &DatabaseFacts::graphs_done},
    {"grape_background_failures_total", "failed background tasks",
     &DatabaseFacts::background_failures},
};

using CollectionFacts = reply::CollectionInfo;
constexpr Metric<CollectionFacts> kCollectionMetrics[] = {
    {"collection_points", "number of points", &CollectionFacts::points_count},
    {"grape_collection_vectors", "number of vectors", &CollectionFacts::vectors},
    {"grape_collection_indexed_vectors", "vectors in graphs", &CollectionFacts::indexed_vectors},
    {"grape_collection_segments", "number of segments", &CollectionFacts::segments_count},
    {"grape_collection_file_bytes", "size of the files", &CollectionFacts::file_bytes},
};

using CacheFacts = reply::ResultCacheInfo;
constexpr Metric<CacheFacts> kResultCacheMetrics[] = {
    {"grape_result_cache_bytes", "size of the cached results", &CacheFacts::bytes},
    {"grape_result_cache_hits_total", "searches found in the cache", &CacheFacts::hits},
    {"grape_result_cache_misses_total", "searches not found in the cache", &CacheFacts::misses},
};

}  // namespace

std::string metric_head(std::string_view name, std::string_view type, std::string_view help) {
    return base::cat("# HELP ", name, ' ', help, "\n# TYPE ", name, ' ', type, '\n');
}

std::string metric_label(std::string_view name, std::string_view value) {
    std::string out = base::cat(name, "=\"");
    for (const char each : base::printable(value)) {
        if (each == '\\' || each == '"') out += '\\';
        out += each;
    }
    return out + '"';
}

HttpReply database_metrics(const Execute& execute, bool is_node) {
    const base::Result<reply::Reply> facts = execute({request::DatabaseInfo{}, {}});
    if (!facts.ok()) return operation_error(facts.status());
    const auto& database = std::get<DatabaseFacts>(facts->body);
    std::string out = base::cat(metric_head("app_info", "gauge", "information about qdrant server"),
                                "app_info{name=\"qdrant\",", metric_label("version", kApiVersion),
                                "} 1\n", metric_head("grape_info", "gauge", "the version of Grape"),
                                "grape_info{", metric_label("version", database.version), "} 1\n");
    if (!is_node) {
        out += base::cat(
            metric_head("grape_writable", "gauge", "0 if a failure has stopped all writes"),
            "grape_writable ", database.health == "ok" ? 1 : 0, '\n');
    }
    for (const auto& metric : kDatabaseMetrics) {
        if (is_node && metric.value != &DatabaseFacts::collections &&
            metric.value != &DatabaseFacts::points)
            continue;
        out += base::cat(metric.head(), metric.name, ' ', database.*metric.value, '\n');
    }
    const auto collections = describe_collections(execute);
    for (const auto& metric : kCollectionMetrics) {
        out += metric.head();
        for (const auto& [name, info] : collections) {
            out += base::cat(metric.name, '{', metric_label("id", name), "} ", info.*metric.value,
                             '\n');
        }
    }
    for (const auto& metric : kResultCacheMetrics) {
        out += metric.head();
        for (const auto& [name, info] : collections) {
            if (!info.result_cache) continue;
            out += base::cat(metric.name, '{', metric_label("id", name), "} ",
                             (*info.result_cache).*metric.value, '\n');
        }
    }
    out += metric_head("grape_graph_recall", "gauge", "measured recall of default searches");
    for (const auto& [name, info] : collections) {
        for (const CollectionFacts::GraphInfo& graph : info.graphs) {
            if (graph.recall == 0) continue;
            out += base::cat("grape_graph_recall{", metric_label("id", name), ',',
                             metric_label("vector", graph.vector), ',',
                             metric_label("method", graph.method), ',',
                             metric_label("codes", graph.codes), "} ");
            base::JsonWriter(out).value(graph.recall);
            out += '\n';
        }
    }
    out += metric_head("grape_checked_recall", "gauge", "recall of the latest checked searches");
    for (const auto& [name, info] : collections) {
        for (const CollectionFacts::GraphInfo& graph : info.graphs) {
            if (graph.checked_queries == 0) continue;
            out += base::cat("grape_checked_recall{", metric_label("id", name), ',',
                             metric_label("vector", graph.vector), "} ");
            base::JsonWriter(out).value(graph.checked_recall);
            out += '\n';
        }
    }
    return {200, std::move(out)};
}

}  // namespace grape::rest
