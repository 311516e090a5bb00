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

std::vector<payload::JsonPath> paths_of(const Filter& filter) {
    std::vector<payload::JsonPath> paths;
    replace_conditions(filter, [&paths](const Condition& each) {
        std::visit(
            [&paths](const auto& condition) {
                if constexpr (requires { condition.key; }) paths.push_back(condition.key);
            },
            each);
        return std::optional<Condition>();
    });
    return paths;
}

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
        input.fields.emplace(*shard_, paths_of(*test->filter));
    } else if (const auto* number = std::get_if<PayloadNumber>(&expression.value)) {
        input.number = number;
        input.column.emplace(*shard_, number->key);
    } else {
        return {};
    }
    positions_[&expression] = inputs_.size();
    inputs_.push_back(std::move(input));
    return {};
}

Result<NumberRead> BlockInputs::read_one(Input& input, uint32_t row, std::string& whole) const {
    std::optional<std::string> part;
    if (input.number != nullptr) {
        GRAPE_ASSIGN(const auto found, read_number(*input.number, *input.column, row));
        if (found) return *found;
    } else if (!input.check->needs_payload()) {
        part = payload::empty_payload();
    } else if (whole.empty()) {
        GRAPE_ASSIGN(const bool is_known, input.fields->read(row, part.emplace()));
        if (!is_known) part.reset();
    }
    if (!part && whole.empty()) {
        GRAPE_ASSIGN(whole, shard_->payload(row));
    }
    if (input.number != nullptr) return read_number(*input.number, payload::PayloadView(whole));
    ReadPoint point(*shard_, row, part ? *part : whole);
    GRAPE_ASSIGN(const bool matches, input.check->matches(point));
    return NumberRead{.value = matches ? 1.0 : 0.0};
}

Status BlockInputs::read(std::span<const uint32_t> rows) {
    if (inputs_.empty()) return {};
    for (size_t lane = 0; lane < rows.size(); ++lane) {
        std::string whole;
        for (Input& input : inputs_) {
            GRAPE_ASSIGN(input.numbers[lane], read_one(input, rows[lane], whole));
        }
    }
    for (Input& input : inputs_) {
        if (input.number != nullptr)
            measure_distances(*input.number, std::span(input.numbers).first(rows.size()));
    }
    return {};
}

}  // namespace grape::query::formula
