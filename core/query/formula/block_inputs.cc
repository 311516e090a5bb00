#include "core/query/formula/block_inputs.h"

namespace grape::query::formula {

using base::Result;
using base::Status;

namespace {

class ReadPoint final : public PointFacts {
  public:
    ReadPoint(const ShardSource& shard, uint32_t row, std::string_view payload)
        : shard_(shard), row_(row), id_(shard.id(row)), payload_(payload) {}
    const payload::PointId& id() const override { return id_; }
    bool has_vector(std::string_view name) const override { return shard_.has_vector(row_, name); }
    Result<payload::PayloadView> payload() override { return payload_; }

  private:
    const ShardSource& shard_;
    const uint32_t row_;
    const payload::PointId id_;
    const payload::PayloadView payload_;
};

}  // namespace

Result<BlockInputs> BlockInputs::make(const Expression& formula, const ShardSource& shard) {
    BlockInputs out(shard);
    GRAPE_TRY(out.collect(formula));
    return out;
}

Status BlockInputs::collect(const Expression& expression) {
    if (const auto* call = std::get_if<Call>(&expression.value)) {
        for (const Expression& operand : call->operands) GRAPE_TRY(collect(operand));
        return {};
    }
    Input input;
    if (const auto* test = std::get_if<Test>(&expression.value)) {
        GRAPE_ASSIGN(input.check, PayloadCheck::make(*test->filter, text_fields(*shard_)));
        needs_payload_ |= input.check->needs_payload();
    } else if (const auto* number = std::get_if<PayloadNumber>(&expression.value)) {
        input.number = number;
        needs_payload_ = true;
    } else {
        return {};
    }
    positions_[&expression] = inputs_.size();
    inputs_.push_back(std::move(input));
    return {};
}

Status BlockInputs::read(std::span<const uint32_t> rows) {
    if (inputs_.empty()) return {};
    for (size_t lane = 0; lane < rows.size(); ++lane) {
        std::string payload(payload::empty_payload());
        if (needs_payload_) {
            GRAPE_ASSIGN(payload, shard_->payload(rows[lane]));
        }
        ReadPoint point(*shard_, rows[lane], payload);
        for (Input& input : inputs_) {
            if (input.number != nullptr) {
                input.numbers[lane] = read_number(*input.number, payload::PayloadView(payload));
                continue;
            }
            GRAPE_ASSIGN(const bool matches, input.check->matches(point));
            input.numbers[lane].value = matches ? 1 : 0;
        }
    }
    for (Input& input : inputs_) {
        if (input.number != nullptr)
            measure_distances(*input.number, std::span(input.numbers).first(rows.size()));
    }
    return {};
}

}  // namespace grape::query::formula
