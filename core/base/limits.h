// The limits of Grape. Requests are checked before they run, and error messages state the limit
// that was exceeded.
#pragma once

#include <cstddef>
#include <cstdint>

namespace grape::base::limits {

inline constexpr size_t name_bytes_max = 255;         // names of collections and aliases
inline constexpr size_t vector_name_bytes_max = 200;  // same as in Qdrant
inline constexpr size_t vectors_per_collection_max = 64;
inline constexpr size_t fields_per_collection_max = 256;    // payload indexes
inline constexpr uint32_t field_number_max = 0x3FFF'FFFFu;  // numbers are never reused
inline constexpr size_t field_path_bytes_max = 1024;
inline constexpr uint32_t dim_max = 65536;               // same as in Qdrant
inline constexpr size_t sparse_elements_max = 1u << 20;  // of one sparse vector
inline constexpr size_t multi_elements_max = 1u << 20;   // of all vectors of a multi-vector
inline constexpr size_t string_id_bytes_max = 255;
inline constexpr size_t payload_bytes_max = 4u << 20;  // one payload, in binary form
inline constexpr size_t json_depth_max = 64;
// Nesting depth of payloads and metadata. Lower than json_depth_max, because a reply nests them in
// other objects, and parse_json() must still accept that reply.
inline constexpr size_t payload_depth_max = 56;
inline constexpr size_t json_request_bytes_max = 256u << 20;
inline constexpr size_t message_bytes_max = 1u << 30;  // a FlatBuffers request or reply
inline constexpr size_t points_per_request_max = 4'000'000;
inline constexpr size_t operations_per_batch_max = 100'000;
inline constexpr size_t queries_per_batch_max = 10'000;
// More than a shard can hold. Larger limits and offsets of reads are reduced to this, so the
// product of two of them cannot overflow.
inline constexpr uint64_t result_count_max = 0xFFFF'FFFFu;
inline constexpr uint64_t batch_result_count_max = 10'000'000;  // sum of a batch of queries
inline constexpr size_t idempotency_key_bytes_max = 64;
inline constexpr uint64_t idempotency_key_commits_max = 100'000;
inline constexpr uint64_t idempotency_key_age_ms_max = 24ull * 3600 * 1000;
inline constexpr uint32_t rows_per_shard_max = 0xFFFF'FF00u;
inline constexpr size_t blobs_per_request_max = 1024;
inline constexpr uint32_t hnsw_ef_max = 1'000'000;
inline constexpr size_t stopwords_max = 100'000;              // per text index
inline constexpr size_t filter_depth_max = 32;                // nested filters
inline constexpr size_t filter_conditions_max = 10'000;       // per filter, including nested ones
inline constexpr size_t filter_values_max = 1'000'000;        // per filter, in all its lists
inline constexpr size_t wildcard_characters_max = 255;        // per pattern
inline constexpr size_t typos_characters_max = 1'000;         // of a text with `typos`
inline constexpr size_t similar_words_max = 64;               // per word of a search with `typos`
inline constexpr size_t matches_per_field_max = 1'000;        // positions in one result
inline constexpr size_t matches_per_reply_max = 1'000'000;    // positions in all results
inline constexpr size_t field_answers_bytes = 16u << 20;      // cached results of payload indexes
inline constexpr uint64_t memory_bytes_min = 16u << 20;       // smallest memory budget
inline constexpr size_t prefetches_max = 1'000;               // per request
inline constexpr size_t prefetch_depth_max = 16;              // prefetches in prefetches
inline constexpr size_t examples_max = 10'000;                // per query
inline constexpr uint64_t matrix_sample_max = 10'000;         // points of a distance matrix
inline constexpr uint64_t mmr_candidates_max = 16'384;        // same as in Qdrant
inline constexpr uint64_t reply_bytes_max = 4ull << 30;       // estimated memory of its points
inline constexpr uint64_t rewritten_bytes_max = 256u << 20;   // by repeated changes in one request
inline constexpr size_t group_delay_ms_max = 10'000;          // with group durability
inline constexpr uint64_t transaction_bytes_max = 64u << 20;  // writes of a transaction
inline constexpr size_t transaction_operations_max = 100'000;
inline constexpr size_t savepoints_max = 1'000;    // per transaction
inline constexpr size_t transactions_max = 1'024;  // open at the same time
inline constexpr uint64_t transaction_timeout_ms_max = 3'600'000;
inline constexpr uint64_t transaction_timeout_ms_default = 60'000;
inline constexpr uint32_t submit_threads_max = 1024;       // per database
inline constexpr uint32_t submit_waiting_max = 1'000'000;  // queued requests

}  // namespace grape::base::limits
