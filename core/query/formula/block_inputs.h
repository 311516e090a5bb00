// BlockInputs: what a formula needs from the payloads, ids and vectors of a block of points. Each
// payload is read at most once, and only if the columns of indexes do not have the values.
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
        const PayloadNumber* number = nullptr;         // if null, `check` is set
        std::shared_ptr<const PayloadCheck> check;     // of a Test
        std::optional<column::FieldColumn> column;     // for `number`
        std::optional<column::ColumnPayloads> fields;  // for `check`
        Numbers numbers = {};
    };

    explicit BlockInputs(const ShardSource& shard) : shard_(&shard) {}
    base::Status collect(const Expression& expression);
    // `whole` is the payload, or empty until it is needed.
    base::Result<NumberRead> read_one(Input& input, uint32_t row, std::string& whole) const;

    const ShardSource* shard_;
    std::vector<Input> inputs_;
    std::unordered_map<const Expression*, size_t> positions_;
};

}  // namespace grape::query::formula
