// Generated from schema/reply.fbs by tools/generate/messages.py. Do not edit.
#include "core/reply/json_parts.h"

namespace grape::reply {

using base::JsonWriter;

void write_json(const PointsReply& in, JsonWriter& out) {
    write_json(in.points, out);
}

void write_json(const ScrollReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.points, out.key("points"));
    write_json(in.next_page_offset, out.key("next_page_offset"));
    out.end_object();
}

void write_json(const CountReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.count, out.key("count"));
    out.end_object();
}

void write_json(const QueryReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.points, out.key("points"));
    out.end_object();
}

void write_json(const QueryBatchReply& in, JsonWriter& out) {
    write_json(in.results, out);
}

void write_json(const FacetHit& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.value, out.key("value"));
    write_json(in.count, out.key("count"));
    out.end_object();
}

void write_json(const FacetReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.hits, out.key("hits"));
    out.end_object();
}

void write_json(const ExplainReply::Condition& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.place, out.key("condition"));
    write_json(in.about, out.key("about"));
    write_estimate(in, out);
    write_json(in.matches_min, out.key("matches_min"));
    write_json(in.matches_max, out.key("matches_max"));
    out.end_object();
}

void write_json(const ExplainReply::Stage& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.method, out.key("method"));
    write_json(in.candidates, out.key("candidates"));
    write_json(in.found, out.key("found"));
    write_json(in.time_s, out.key("time"));
    if (is_set(in.inputs)) write_json(in.inputs, out.key("inputs"));
    out.end_object();
}

void write_json(const ExplainReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.points, out.key("points"));
    write_json(in.matches_min, out.key("matches_min"));
    write_json(in.matches_max, out.key("matches_max"));
    write_reads_payloads(in, out.key("reads_payloads"));
    write_json(in.search, out.key("search"));
    if (is_set(in.recall)) write_json(in.recall, out.key("recall"));
    write_json(in.conditions, out.key("conditions"));
    if (is_set(in.stage)) write_json(in.stage, out.key("stage"));
    out.end_object();
}

void write_json(const CollectionInfo::VectorCounts& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.name, out.key("name"));
    write_json(in.all, out.key("all"));
    write_json(in.indexed, out.key("indexed"));
    out.end_object();
}

void write_json(const CollectionInfo::GraphInfo& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.layout, out.key("layout"));
    write_json(in.file_bytes, out.key("file_bytes"));
    write_json(in.default_ef, out.key("default_ef"));
    write_json(in.method, out.key("method"));
    write_json(in.codes, out.key("codes"));
    if (is_set(in.recall)) write_json(in.recall, out.key("recall"));
    if (is_set(in.checked_queries)) write_json(in.checked_queries, out.key("checked_queries"));
    if (is_set(in.checked_recall)) write_json(in.checked_recall, out.key("checked_recall"));
    out.end_object();
}

void write_json(const ResultCacheInfo& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.bytes, out.key("bytes"));
    write_json(in.hits, out.key("hits"));
    write_json(in.misses, out.key("misses"));
    write_hit_rate(in, out);
    out.end_object();
}

void write_json(const CollectionInfo& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.status, out.key("status"));
    write_optimizer_status(in, out.key("optimizer_status"));
    write_json(in.indexed_vectors, out.key("indexed_vectors_count"));
    write_json(in.points_count, out.key("points_count"));
    write_json(in.segments_count, out.key("segments_count"));
    write_json(in.config, out.key("config"));
    write_by_key(
        in.fields, [](const auto& each) { return each.path; }, out.key("payload_schema"));
    out.key("grape").begin_object();
    write_json(in.vectors, out.key("vectors_count"));
    write_json(in.unflushed_vectors, out.key("unflushed_vectors"));
    write_json(in.file_bytes, out.key("file_bytes"));
    write_json(in.disk_bytes, out.key("disk_bytes"));
    write_json(in.heap_bytes, out.key("heap_bytes"));
    write_json(in.mapped_bytes, out.key("mapped_bytes"));
    write_json(in.version, out.key("version"));
    write_history_hash(in, out.key("history_hash"));
    write_by_key(
        in.graphs, [](const auto& each) { return each.vector; }, out.key("graphs"));
    if (is_set(in.result_cache)) write_json(in.result_cache, out.key("result_cache"));
    out.end_object();
    out.end_object();
}

void write_json(const ExistsReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.exists, out.key("exists"));
    out.end_object();
}

void write_json(const AliasesReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.aliases, out.key("aliases"));
    out.end_object();
}

void write_json(const DatabaseInfoReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.version, out.key("version"));
    write_json(in.cpu_target, out.key("cpu_target"));
    write_json(in.health, out.key("health"));
    write_json(in.last_commit, out.key("last_commit"));
    write_json(in.collections, out.key("collections"));
    write_json(in.points, out.key("points"));
    out.key("background").begin_object();
    write_json(in.background_paused, out.key("paused"));
    write_json(in.flushes_started, out.key("flushes_started"));
    write_json(in.flushes_done, out.key("flushes_done"));
    write_json(in.compactions_started, out.key("compactions_started"));
    write_json(in.compactions_done, out.key("compactions_done"));
    write_json(in.vectors_flushed, out.key("vectors_flushed"));
    write_json(in.vectors_compacted, out.key("vectors_compacted"));
    write_json(in.points_purged, out.key("points_purged"));
    write_json(in.graphs_started, out.key("graphs_started"));
    write_json(in.graphs_done, out.key("graphs_done"));
    write_json(in.vectors_linked, out.key("vectors_linked"));
    write_json(in.graph_vectors, out.key("graph_vectors"));
    write_json(in.graph_vectors_linked, out.key("graph_vectors_linked"));
    write_json(in.background_failures, out.key("failures"));
    write_json(in.background_error, out.key("error"));
    out.end_object();
    write_json(in.file_bytes, out.key("file_bytes"));
    write_json(in.log_bytes, out.key("log_bytes"));
    write_json(in.heap_bytes, out.key("heap_bytes"));
    write_json(in.mapped_bytes, out.key("mapped_bytes"));
    out.key("cache").begin_object();
    write_json(in.cache_bytes, out.key("bytes"));
    write_json(in.cache_hits, out.key("hits"));
    write_json(in.cache_misses, out.key("misses"));
    write_hit_rate(in, out);
    out.end_object();
    write_json(in.discarded_log_bytes, out.key("discarded_log_bytes"));
    out.end_object();
}

void write_json(const VerifyReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.files, out.key("files"));
    write_json(in.pages, out.key("pages"));
    write_json(in.keys, out.key("keys"));
    write_json(in.points, out.key("points"));
    write_json(in.commits, out.key("commits"));
    write_json(in.problems, out.key("problems"));
    out.end_object();
}

void write_json(const TransactionReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.transaction, out.key("transaction"));
    write_json(in.view, out.key("view"));
    write_json(in.operations, out.key("operations"));
    out.end_object();
}

void write_json(const GroupsReply::Group& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.value, out.key("id"));
    write_json(in.points, out.key("hits"));
    if (is_set(in.lookup)) write_json(in.lookup, out.key("lookup"));
    out.end_object();
}

void write_json(const GroupsReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.groups, out.key("groups"));
    out.end_object();
}

void write_json(const MatrixReply::Pair& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.a, out.key("a"));
    write_json(in.b, out.key("b"));
    write_json(in.score, out.key("score"));
    out.end_object();
}

void write_json(const MatrixReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.pairs, out.key("pairs"));
    out.end_object();
}

void write_json(const ChangesReply::Commit& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.version, out.key("version"));
    write_json(in.commit, out.key("commit"));
    write_json(in.upserted, out.key("upserted"));
    write_json(in.deleted, out.key("deleted"));
    write_json(in.vector_deleted, out.key("vector_deleted"));
    write_json(in.complete, out.key("complete"));
    out.end_object();
}

void write_json(const ChangesReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.commits, out.key("commits"));
    write_json(in.position, out.key("position"));
    out.end_object();
}

void write_json(const NumbersReply::Bucket& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.start, out.key("start"));
    write_json(in.count, out.key("count"));
    out.end_object();
}

void write_json(const NumbersReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.count, out.key("count"));
    write_json(in.min, out.key("min"));
    write_json(in.max, out.key("max"));
    write_json(in.sum, out.key("sum"));
    write_json(in.buckets, out.key("buckets"));
    out.end_object();
}

void write_json(const PairsReply& in, JsonWriter& out) {
    out.begin_object();
    write_json(in.a, out.key("a"));
    write_json(in.b, out.key("b"));
    write_json(in.scores, out.key("scores"));
    write_json(in.next_page_offset, out.key("next_page_offset"));
    out.end_object();
}

}  // namespace grape::reply
