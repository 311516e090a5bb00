// BlockInputs: what a formula needs from the payloads, ids and vectors of a block of points. Each
// payload is read at most once, and only one is in memory at a time.
// Not thread-safe: belongs to one evaluation.
#pragma once

#include <span>
#include <unordered_map>

#include "core/query/formula/column.h"
#include "core/query/formula/payload_number.h"
#include "core/query/shard_source.h"

namespace grape::query::formula {

class BlockInputs {
  public:
    using Numbers = std::array<NumberRead, kLaneCount>;

    // `formula` and `shard` must outlive the result.
    static base::Result<BlockInputs> make(const Expression& formula, const ShardSource& shard);

    // Reads the inputs of up to `kLaneCount` rows.
    base::Status read(std::span<const uint32_t> rows);
    // Returns the values of a PayloadNumber or Test that is part of the formula. A missing number
    // is not an error until its value is needed.
    const Numbers& of(const Expression& expression) const {
        return inputs_[positions_.at(&expression)].numbers;
    }

  private:
    struct Input {
        const PayloadNumber* number = nullptr;      // if null, `check` is set
        std::shared_ptr<const PayloadCheck> check;  // of a Test
        Numbers numbers = {};
    };

    explicit BlockInputs(const ShardSource& shard) : shard_(&shard) {}
    base::Status collect(const Expression& expression);

    const ShardSource* shard_;
    std::vector<Input> inputs_;
    std::unordered_map<const Expression*, size_t> positions_;
    bool needs_payload_ = false;
};

}  // namespace grape::query::formula
