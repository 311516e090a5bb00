// Searches the indexes of one named vector (indexed_vectors.h), in the way that costs least.
// Thread-safe: no shared state. A Source and its filter belong to one search.
#pragma once

#include "core/index/dense/indexed_vectors.h"
#include "core/index/field/bitset_cache.h"
#include "core/index/packing/code_use.h"

namespace grape::index::dense {

// How exact a search is.
struct Effort {
    bool exact = false;  // compare all vectors, without an index
    uint32_t ef = 0;     // `hnsw_ef`; 0: default
    packing::CodeUse codes;
    float recall = 0;  // to reach, unless `ef` is set; 0: that of the collection
};

// A filter, with what the choice of a way needs to know of it.
class PlannedFilter : public RowTest {
  public:
    // Whether may_match() is already exact.
    virtual bool is_exact() const = 0;
    // Whether possible() still has to find its rows.
    virtual bool is_deferred() const = 0;
    // Finds them now, unless it is faster to check so many candidates.
    virtual void prepare_for(uint64_t candidates) const = 0;
    // The rows that may match.
    virtual const field::RowBitset& possible() const = 0;
    // The same rows in any order, if they are known without a pass over all rows. The list
    // keeps the rows that matches() rejects later.
    virtual const std::optional<std::vector<uint32_t>>& few_rows() const = 0;
    // Where to keep what is derived from the rows, for later searches. May be null.
    virtual field::BitsetCache* cache() const = 0;
};

// The vectors of a shard by row. `number` is that of a vector in the collection.
class RowVectors : public RowOrder {
  public:
    // All row numbers are less than this.
    virtual uint32_t high() const = 0;
    // Returns a block with one vector. `vectors` is null if the row has none.
    virtual base::Result<VectorBlock> vector(uint32_t number, uint32_t row) const = 0;
    // A faster vector() for dense vectors. Returns null if that is needed instead.
    virtual const uint8_t* peek(uint32_t /*number*/, uint32_t /*row*/) const { return nullptr; }
    // Returns the segment with the vector of a row, or null, and sets its position.
    virtual const SegmentView* locate(uint32_t /*number*/, uint32_t /*row*/,
                                      uint32_t* /*position*/) const {
        return nullptr;
    }
    // Tells when to stop reading.
    virtual StopToken stop() const { return {}; }
};

struct Source {
    const RowVectors& rows;
    uint32_t number = 0;
    const IndexedVectors& vectors;
    FlatShape shape;
    bool is_multi = false;
    float recall = 0;  // for queries that ask for none; 0: the default
    // A transaction may overwrite vectors in its own segment, so their codes must not be kept.
    bool is_published = false;
    // Only the first few results will remain when they are merged with those of other shards.
    bool is_random_part = false;
    bool is_check = false;  // such a search does not count as a use of the indexes
    // Set by a search that has found an index damaged, and has continued without it.
    bool has_met_damage = false;
};

struct Query {
    base::Bytes vector;  // from vector::encode_query(); all tokens of a multi-vector
    uint64_t limit = 0;
    bool has_threshold = false;
    PlannedFilter* filter = nullptr;  // null: all rows
    Effort effort;
};

// Adds the nearest vectors to the empty heap. Returns false, and leaves it empty, if the caller
// must scan all vectors.
base::Result<bool> search(Source& source, const Query& query, TopK& top);
// The same for dense vectors, with a heap for each query, and including the scan. The queries that
// scan share one pass. So do adjacent queries that score all rows of the same filter.
base::Status search_batch(Source& source, std::span<const Query> queries, std::span<TopK> tops);

// What search() would try first.
struct Way {
    std::string_view name;  // as `explain` shows it
    bool is_exact = true;
    // As measured for this effort, without a filter and for ten results. Missing if it is unknown.
    std::optional<float> recall = {};
};
Way way_of(const Source& source, const Query& query);
// Whether this is the name of a way that is not exact.
bool is_approximate(std::string_view name);

}  // namespace grape::index::dense
