// Examples: vectors that a query compares with the stored vectors of one name. max_sim.h defines
// how similar dense vectors and multi-vectors are. Two sparse vectors without a common index have
// similarity 0. Not thread-safe: an Examples object belongs to one query.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "core/index/max_sim.h"
#include "core/query/shard_source.h"
#include "core/vector/sparse.h"

namespace grape::query {

// The vectors of one name in a collection.
struct VectorField {
    uint32_t number = 0;  // for ShardSource::vector()
    index::VectorShape shape;
    vector::Distance distance = vector::Distance::cosine;
};

struct Example {
    // Dense and multi-vectors: one or more vectors from vector::encode_query().
    std::vector<uint8_t> elements;
    // Sparse vectors: ascending indices.
    std::vector<uint32_t> indices;
    std::vector<float> values;

    vector::SparseView sparse() const { return {indices, values}; }
};
// Makes an example of one or more dense vectors, which must have passed vector::check().
Example dense_example(const VectorField& field, std::span<const float> values);
// Makes an example of the vector of a row. Returns nothing if the row has none.
base::Result<std::optional<Example>> example_of_row(const ShardSource& shard,
                                                    const VectorField& field, uint32_t row);

class Examples {
  public:
    // `shard` and `examples` must outlive this object. With `skips_unrelated`, a sparse vector that
    // shares no index with the first example counts as missing.
    Examples(const ShardSource& shard, const VectorField& field, std::span<const Example> examples,
             bool skips_unrelated = false)
        : shard_(shard),
          field_(field),
          examples_(examples),
          skips_unrelated_(skips_unrelated),
          max_sim_({field.shape.datatype, field.distance, field.shape.dim}, shard.stop()),
          stop_(shard.stop()) {}

    // Stores in out[i] how similar the row's vector is to example i. Returns false if the row has
    // no vector.
    base::Result<bool> compare(uint32_t row, std::span<double> out);

  private:
    // The result is undefined once `stop_` has asked to stop.
    double compare_dense(const Example& example, base::Bytes stored);

    const ShardSource& shard_;
    const VectorField field_;
    const std::span<const Example> examples_;
    const bool skips_unrelated_;
    index::MaxSim max_sim_;
    const index::StopToken stop_;
    std::vector<float> decoded_;
};

using index::similarity_of_score;

}  // namespace grape::query
