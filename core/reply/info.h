// The replies that describe collections, aliases and the database.
// Not thread-safe: plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/request/request.h"

namespace grape::reply {

struct CollectionInfo {
    std::string status = "green";  // green, yellow (an index is due) or red (damaged)
    uint64_t points_count = 0;
    uint64_t segments_count = 0;     // segments of vectors, in files and in memory
    uint64_t unflushed_vectors = 0;  // vectors that are not flushed to a file yet
    uint64_t vectors = 0;            // a point with two named vectors counts twice
    uint64_t indexed_vectors = 0;    // vectors in indexes; searches scan the others
    uint64_t file_bytes = 0;
    uint64_t heap_bytes = 0;
    uint64_t vector_bytes = 0;   // of the current vectors, in files and in memory
    uint64_t payload_bytes = 0;  // on disk; see storage::Store::estimate_bytes()
    struct VectorCounts {
        std::string name;
        uint64_t all = 0, indexed = 0;
    };
    std::vector<VectorCounts> vector_counts;
    uint64_t version = 0;       // number of commits that changed points of the collection
    uint64_t history_hash = 0;  // checksum of all changes up to this version
    request::CollectionConfig config;
    struct GraphInfo {
        std::string vector;  // its name
        std::string layout;  // fast or compact
        uint64_t file_bytes = 0;
        uint32_t default_ef = 0;
        std::string method = "graph";  // of default searches: graph, partitions or scan
        std::string codes = "bytes";   // see GraphSegment::codes_name()
        float recall = 0;              // of these searches; 0: not measured
    };
    std::vector<GraphInfo> graphs;
    struct FieldInfo {
        std::string path;
        request::FieldSchema schema;
        uint64_t points = 0;  // number of points with a value in the index
    };
    std::vector<FieldInfo> fields;  // sorted by path
};
struct CollectionNames {
    std::vector<std::string> names;  // sorted
};
struct ExistsReply {
    bool exists = false;
};
struct AliasesReply {
    std::vector<std::pair<std::string, std::string>> aliases;  // alias, collection; sorted
};

// The counters of flushes, compactions, graphs and garbage collection start at 0 when the database
// is opened.
struct DatabaseInfoReply {
    std::string version;
    std::string cpu_target;
    uint64_t last_commit = 0;
    uint64_t collections = 0;
    uint64_t points = 0;
    bool background_paused = false;
    uint64_t flushes_started = 0, flushes_done = 0;
    uint64_t compactions_started = 0, compactions_done = 0;
    uint64_t vectors_flushed = 0, vectors_compacted = 0;
    uint64_t graphs_started = 0, graphs_done = 0, vectors_linked = 0;
    uint64_t graph_vectors = 0;         // vectors that the running graph build adds; 0: none runs
    uint64_t graph_vectors_linked = 0;  // how many of them have been added so far
    uint64_t points_purged = 0;
    uint64_t background_failures = 0;
    std::string background_error;  // the latest error
    uint64_t file_bytes = 0, log_bytes = 0;
    uint64_t heap_bytes = 0, mapped_bytes = 0;
    uint64_t discarded_log_bytes = 0;  // incomplete writes removed at open
    std::string health;                // "ok", or the reason why writes are refused
    uint64_t cache_bytes = 0, cache_hits = 0, cache_misses = 0;  // blocks of cold files
};
struct VerifyReply {
    uint64_t files = 0, pages = 0, keys = 0, points = 0, commits = 0;
    std::vector<std::string> problems;  // empty if the database is intact
};

}  // namespace grape::reply
