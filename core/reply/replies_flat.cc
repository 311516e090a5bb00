// Generated from schema/reply.fbs by tools/generate/messages.py. Do not edit.
#include "core/reply/replies_flat.h"

namespace grape::reply {

Offset<fb::WriteReply> to_flat(const WriteReply& in, FlatWriter& out) {
    fb::WriteReplyBuilder table(out.builder);
    table.add_commit(in.commit);
    table.add_version(in.version);
    table.add_durability(static_cast<fb::Durability>(in.durability));
    table.add_repeated(in.repeated);
    table.add_existed(in.existed);
    table.add_pending(in.pending);
    if (in.points) table.add_points(*in.points);
    return table.Finish();
}

Offset<fb::PointsReply> to_flat(const PointsReply& in, FlatWriter& out) {
    const auto points = to_flat(in.points, out);
    fb::PointsReplyBuilder table(out.builder);
    table.add_points(points);
    return table.Finish();
}

Offset<fb::CountReply> to_flat(const CountReply& in, FlatWriter& out) {
    fb::CountReplyBuilder table(out.builder);
    table.add_count(in.count);
    return table.Finish();
}

Offset<fb::QueryBatchReply> to_flat(const QueryBatchReply& in, FlatWriter& out) {
    const auto results = to_flat(in.results, out);
    fb::QueryBatchReplyBuilder table(out.builder);
    table.add_results(results);
    return table.Finish();
}

Offset<fb::FacetHit> to_flat(const FacetHit& in, FlatWriter& out) {
    const auto value = to_flat(in.value, out);
    fb::FacetHitBuilder table(out.builder);
    table.add_value(value);
    table.add_count(in.count);
    return table.Finish();
}

Offset<fb::FacetReply> to_flat(const FacetReply& in, FlatWriter& out) {
    const auto hits = to_flat(in.hits, out);
    fb::FacetReplyBuilder table(out.builder);
    table.add_hits(hits);
    return table.Finish();
}

Offset<fb::GraphInfo> to_flat(const CollectionInfo::GraphInfo& in, FlatWriter& out) {
    const auto vector = to_flat(in.vector, out);
    const auto layout = to_flat(in.layout, out);
    const auto method = to_flat(in.method, out);
    const auto codes = to_flat(in.codes, out);
    fb::GraphInfoBuilder table(out.builder);
    table.add_vector(vector);
    table.add_layout(layout);
    table.add_file_bytes(in.file_bytes);
    table.add_default_ef(in.default_ef);
    table.add_method(method);
    table.add_codes(codes);
    table.add_recall(in.recall);
    table.add_checked_queries(in.checked_queries);
    table.add_checked_recall(in.checked_recall);
    return table.Finish();
}

Offset<fb::ResultCacheInfo> to_flat(const ResultCacheInfo& in, FlatWriter& out) {
    fb::ResultCacheInfoBuilder table(out.builder);
    table.add_bytes(in.bytes);
    table.add_hits(in.hits);
    table.add_misses(in.misses);
    return table.Finish();
}

Offset<fb::CollectionInfo> to_flat(const CollectionInfo& in, FlatWriter& out) {
    const auto status = to_flat(in.status, out);
    const auto config = to_flat(in.config, out);
    const auto graphs = to_flat(in.graphs, out);
    const auto fields = to_flat(in.fields, out);
    const auto result_cache = to_flat(in.result_cache, out);
    fb::CollectionInfoBuilder table(out.builder);
    table.add_status(status);
    table.add_points_count(in.points_count);
    table.add_segments_count(in.segments_count);
    table.add_unflushed_vectors(in.unflushed_vectors);
    table.add_vectors(in.vectors);
    table.add_indexed_vectors(in.indexed_vectors);
    table.add_file_bytes(in.file_bytes);
    table.add_heap_bytes(in.heap_bytes);
    table.add_version(in.version);
    table.add_history_hash(in.history_hash);
    table.add_config(config);
    table.add_graphs(graphs);
    table.add_fields(fields);
    table.add_result_cache(result_cache);
    table.add_disk_bytes(in.disk_bytes);
    table.add_mapped_bytes(in.mapped_bytes);
    return table.Finish();
}

Offset<fb::CollectionNames> to_flat(const CollectionNames& in, FlatWriter& out) {
    const auto names = to_flat(in.names, out);
    fb::CollectionNamesBuilder table(out.builder);
    table.add_names(names);
    return table.Finish();
}

Offset<fb::ExistsReply> to_flat(const ExistsReply& in, FlatWriter& out) {
    fb::ExistsReplyBuilder table(out.builder);
    table.add_exists(in.exists);
    return table.Finish();
}

Offset<fb::AliasesReply> to_flat(const AliasesReply& in, FlatWriter& out) {
    const auto aliases = to_flat(in.aliases, out);
    fb::AliasesReplyBuilder table(out.builder);
    table.add_aliases(aliases);
    return table.Finish();
}

Offset<fb::DatabaseInfoReply> to_flat(const DatabaseInfoReply& in, FlatWriter& out) {
    const auto version = to_flat(in.version, out);
    const auto cpu_target = to_flat(in.cpu_target, out);
    const auto background_error = to_flat(in.background_error, out);
    const auto health = to_flat(in.health, out);
    fb::DatabaseInfoReplyBuilder table(out.builder);
    table.add_version(version);
    table.add_cpu_target(cpu_target);
    table.add_last_commit(in.last_commit);
    table.add_collections(in.collections);
    table.add_points(in.points);
    table.add_background_paused(in.background_paused);
    table.add_flushes_started(in.flushes_started);
    table.add_flushes_done(in.flushes_done);
    table.add_compactions_started(in.compactions_started);
    table.add_compactions_done(in.compactions_done);
    table.add_vectors_flushed(in.vectors_flushed);
    table.add_vectors_compacted(in.vectors_compacted);
    table.add_graphs_started(in.graphs_started);
    table.add_graphs_done(in.graphs_done);
    table.add_vectors_linked(in.vectors_linked);
    table.add_graph_vectors(in.graph_vectors);
    table.add_graph_vectors_linked(in.graph_vectors_linked);
    table.add_points_purged(in.points_purged);
    table.add_background_failures(in.background_failures);
    table.add_background_error(background_error);
    table.add_file_bytes(in.file_bytes);
    table.add_log_bytes(in.log_bytes);
    table.add_heap_bytes(in.heap_bytes);
    table.add_mapped_bytes(in.mapped_bytes);
    table.add_discarded_log_bytes(in.discarded_log_bytes);
    table.add_health(health);
    table.add_cache_bytes(in.cache_bytes);
    table.add_cache_hits(in.cache_hits);
    table.add_cache_misses(in.cache_misses);
    return table.Finish();
}

Offset<fb::VerifyReply> to_flat(const VerifyReply& in, FlatWriter& out) {
    const auto problems = to_flat(in.problems, out);
    fb::VerifyReplyBuilder table(out.builder);
    table.add_files(in.files);
    table.add_pages(in.pages);
    table.add_keys(in.keys);
    table.add_points(in.points);
    table.add_commits(in.commits);
    table.add_problems(problems);
    return table.Finish();
}

Offset<fb::TransactionReply> to_flat(const TransactionReply& in, FlatWriter& out) {
    fb::TransactionReplyBuilder table(out.builder);
    table.add_transaction(in.transaction);
    table.add_view(in.view);
    table.add_operations(in.operations);
    return table.Finish();
}

Offset<fb::Group> to_flat(const GroupsReply::Group& in, FlatWriter& out) {
    const auto value = to_flat(in.value, out);
    const auto points = to_flat(in.points, out);
    const auto lookup = to_flat(in.lookup, out);
    fb::GroupBuilder table(out.builder);
    table.add_value(value);
    table.add_points(points);
    table.add_lookup(lookup);
    return table.Finish();
}

Offset<fb::GroupsReply> to_flat(const GroupsReply& in, FlatWriter& out) {
    const auto groups = to_flat(in.groups, out);
    fb::GroupsReplyBuilder table(out.builder);
    table.add_groups(groups);
    return table.Finish();
}

Offset<fb::CommitChanges> to_flat(const ChangesReply::Commit& in, FlatWriter& out) {
    const auto upserted = to_flat(in.upserted, out);
    const auto deleted = to_flat(in.deleted, out);
    fb::CommitChangesBuilder table(out.builder);
    table.add_version(in.version);
    table.add_commit(in.commit);
    table.add_upserted(upserted);
    table.add_deleted(deleted);
    table.add_vector_deleted(in.vector_deleted);
    table.add_complete(in.complete);
    return table.Finish();
}

Offset<fb::ChangesReply> to_flat(const ChangesReply& in, FlatWriter& out) {
    const auto commits = to_flat(in.commits, out);
    const auto position = to_flat(in.position, out);
    fb::ChangesReplyBuilder table(out.builder);
    table.add_commits(commits);
    table.add_position(position);
    return table.Finish();
}

Offset<fb::NumberBucket> to_flat(const NumbersReply::Bucket& in, FlatWriter& out) {
    const auto start = to_flat(in.start, out);
    fb::NumberBucketBuilder table(out.builder);
    table.add_start(start);
    table.add_count(in.count);
    return table.Finish();
}

Offset<fb::NumbersReply> to_flat(const NumbersReply& in, FlatWriter& out) {
    const auto min = to_flat(in.min, out);
    const auto max = to_flat(in.max, out);
    const auto sum = to_flat(in.sum, out);
    const auto buckets = to_flat(in.buckets, out);
    fb::NumbersReplyBuilder table(out.builder);
    table.add_count(in.count);
    table.add_min(min);
    table.add_max(max);
    table.add_sum(sum);
    table.add_buckets(buckets);
    return table.Finish();
}

Offset<fb::PairsReply> to_flat(const PairsReply& in, FlatWriter& out) {
    const auto a = to_flat(in.a, out);
    const auto b = to_flat(in.b, out);
    const auto scores = to_flat(in.scores, out);
    const auto next_page_offset = to_flat(in.next_page_offset, out);
    fb::PairsReplyBuilder table(out.builder);
    table.add_a(a);
    table.add_b(b);
    table.add_scores(scores);
    table.add_next_page_offset(next_page_offset);
    return table.Finish();
}

}  // namespace grape::reply
