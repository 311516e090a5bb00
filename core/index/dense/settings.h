// What the indexes of a named vector depend on, apart from its data.
// Not thread-safe: plain values.
#pragma once

#include <optional>
#include <string_view>

#include "core/index/flat_search.h"
#include "core/vector/codes/packing.h"

namespace grape::index::dense {

// The same for all collections of a database.
struct Sizes {
    uint64_t graph_vectors_min = 10'000;      // fewer vectors are scanned, without a graph
    uint64_t partition_vectors_min = 16'384;  // fewer new vectors are not added to partitions
    uint64_t draft_nodes_min = 65'536;        // a build with fewer new links saves no draft
    // If a graph needs more bytes, or its build more memory, partitions take its place.
    uint64_t graph_bytes_max = UINT64_MAX, graph_build_bytes_max = UINT64_MAX;
    uint64_t partition_build_bytes_max = 1u << 30;
    // For a replica: the factor by which that and `graph_vectors_min` were lowered, and whether it
    // has a small random part of its collection.
    uint64_t shard_divisor = 1;
    bool is_random_part = false;
};

struct Settings {
    // The collection's `vector_index`.
    enum class Method : uint8_t { automatic, graph, partitions };
    static constexpr uint32_t no_field = UINT32_MAX;

    std::string_view name;
    uint32_t id = 0;
    vector::VectorKind kind = vector::VectorKind::dense;
    FlatShape shape;
    storage::Placement placement = storage::Placement::cached;
    vector::codes::Packing packing = vector::codes::Packing::none;
    Method method = Method::automatic;
    bool is_turned_off = false;             // by `hnsw_config`, which only multi-vectors obey
    float recall = 0;                       // 0: the default
    std::optional<uint64_t> threshold_kib;  // `indexing_threshold`
    uint32_t tenant_field = no_field;       // the number of the payload index with `is_tenant`
    bool is_small = false;                  // cells have no copies

    bool is_dense() const { return kind == vector::VectorKind::dense; }
    bool is_cold() const { return placement == storage::Placement::cold; }
    bool has_tenants() const { return tenant_field != no_field; }
    size_t dense_bytes() const { return vector::row_bytes(shape.datatype, shape.dim); }
};

}  // namespace grape::index::dense
