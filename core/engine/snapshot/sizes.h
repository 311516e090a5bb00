// Sizes: thresholds for background work and limits on what a database keeps in memory. Programs use
// the defaults. Tests choose small values to trigger all background work with little data.
// Immutable after the database has been opened.
#pragma once

#include <cstdint>

#include "core/base/limits.h"
#include "core/index/dense/settings.h"

namespace grape::engine::snapshot {

struct Sizes : index::dense::Sizes {
    uint64_t pending_bytes_max = 64u << 10;     // smaller commits do not use the vector log
    uint64_t flush_vector_bytes = 32u << 20;    // vectors in memory that trigger a flush
    uint64_t flush_row_bytes = 32u << 20;       // changed rows in memory that trigger a flush
    uint64_t flush_row_bytes_max = 512u << 20;  // the same for the largest shards
    uint64_t small_shard_bytes = 1u << 20;      // smaller shards normally have no files
    uint64_t log_file_bytes = 64u << 20;        // when to start a new vector log file
    uint64_t batch_bytes = 4u << 20;            // large commits are split into batches of this size
    uint32_t rows_max = base::limits::rows_per_shard_max;
    uint64_t vector_file_bytes = 64u << 20;  // files smaller than a quarter of this are compacted
    // Payloads in the store that are moved to a file: during writes, and in a pause.
    uint64_t move_payload_bytes = 32u << 20, move_payload_bytes_min = 1u << 20;
    uint64_t payload_file_bytes = 64u << 20;  // payloads in a new file, before compression
    uint64_t cut_payload_bytes_min =
        128;  // smaller payloads also stay in the store: a cut costs more
    uint64_t unflushed_bytes_max = 128u << 20;  // with more in memory, writers wait for a flush
    uint64_t kept_commits_max = 4096;        // with more commit records, lagging shards are flushed
    uint64_t recorded_rows_max = 4u << 20;   // the same limit for rows listed in these records
    uint64_t garbage_rows_min = 256u << 10;  // with less garbage, writers never wait
    uint64_t dead_rows_min = 4096;           // fewer deleted rows are not collected for reuse
    uint64_t log_files_max = 4;              // with more, shards in the oldest file are flushed
    uint64_t removed_bytes_min = 256u << 10;  // with less deleted, the store is not compacted
    uint64_t erase_wait_ms = 10'000;          // how long `erase_deleted` waits for old snapshots
    uint64_t cache_bytes = 32u << 20;         // for blocks of files with the placement `cold`
    uint64_t lent_bytes_max = 0;     // that cache also gets this much, less all reservations
    uint64_t vector_files_max = 96;  // of one named vector; with more, some are joined
    uint64_t transaction_bytes_max = base::limits::transaction_bytes_max;
    uint64_t transactions_max = base::limits::transactions_max;
    uint64_t compared_commits_max = 65'536;  // commits kept to detect transaction conflicts
    uint64_t reply_bytes_max = base::limits::reply_bytes_max;
    uint64_t rewritten_bytes_max = base::limits::rewritten_bytes_max;
    uint64_t journal_bytes_max = 128u << 20;  // of batches that wait for the archive
    uint64_t period_changes_max = 32;         // uploads of batches in one period of the archive
    uint64_t automatic_reads_min = 5000;      // payload reads by a filter that justify an index
};

}  // namespace grape::engine::snapshot
