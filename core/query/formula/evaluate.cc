// Evaluates the tree for blocks of points. Every function gets the set of lanes whose result is
// needed: errors in other lanes do not count.
#include "core/query/formula/evaluate.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>

#include "core/query/formula/block_inputs.h"

namespace grape::query::formula {

using base::Result;
using base::Status;

namespace {

// Searches `from` for the subexpression `wanted`. If it is found, appends its path and returns
// true.
bool append_path(const Expression& from, const Expression& wanted, std::string& path) {
    const auto* call = std::get_if<Call>(&from.value);
    if (call == nullptr) return &from == &wanted;
    const Signature& signature = signature_of(call->function);
    base::cat_append(path, base::cat(".", signature.name));
    if (&from == &wanted) return true;
    const size_t size = path.size();
    for (size_t i = 0; i < call->operands.size(); ++i) {
        if (signature.takes_list) {
            base::cat_append(path, base::cat("[", i, "]"));
        } else if (!signature.operands[i].empty()) {
            base::cat_append(path, base::cat(".", signature.operands[i]));
        }
        if (append_path(call->operands[i], wanted, path)) return true;
        path.resize(size);
    }
    path.resize(size - signature.name.size() - 1);
    return false;
}

class Evaluator {
  public:
    Evaluator(const Expression& formula, const ShardSource& shard, const Candidates& candidates,
              std::string_view path, BlockInputs inputs)
        : formula_(formula),
          shard_(shard),
          candidates_(candidates),
          path_(path),
          inputs_(std::move(inputs)) {}

    Result<std::vector<float>> run() {
        std::vector<float> out;
        out.reserve(candidates_.rows.size());
        for (first_ = 0; first_ < candidates_.rows.size(); first_ += kLaneCount) {
            GRAPE_TRY(shard_.stop().check());
            GRAPE_TRY(block(std::min(kLaneCount, candidates_.rows.size() - first_), out));
        }
        return out;
    }

  private:
    Status block(size_t size, std::vector<float>& out) {
        GRAPE_TRY(inputs_.read(candidates_.rows.subspan(first_, size)));
        Column scores;
        GRAPE_TRY(evaluate(formula_, ~LaneSet{0} >> (kLaneCount - size), scores));
        for (size_t lane = 0; lane < size; ++lane) {
            const auto score = static_cast<float>(scores[lane]);
            if (!std::isfinite(score)) {
                return fail(formula_, lane, "the result ", scores[lane],
                            " is not a finite 32-bit number");
            }
            out.push_back(score);
        }
        return {};
    }

    Status evaluate(const Expression& expression, LaneSet needed, Column& out) const {
        if (const auto* constant = std::get_if<Constant>(&expression.value)) {
            out.fill(constant->value);
            return {};
        }
        if (const auto* score = std::get_if<PrefetchScore>(&expression.value)) {
            read_scores(*score, out);
            return {};
        }
        if (const auto* call = std::get_if<Call>(&expression.value)) {
            if (signature_of(call->function).takes_list) return fold(*call, needed, out);
            return compute(expression, *call, needed, out);
        }
        const BlockInputs::Numbers& numbers = inputs_.of(expression);
        for (size_t lane = 0; lane < kLaneCount; ++lane) {
            out[lane] = numbers[lane].value;
            if (numbers[lane].outcome == NumberRead::Outcome::found) continue;
            if ((needed >> lane & 1) == 0) continue;
            const auto& number = std::get<PayloadNumber>(expression.value);
            return fail(expression, lane, describe(number, numbers[lane].outcome));
        }
        return {};
    }

    void read_scores(const PrefetchScore& score, Column& out) const {
        out.fill(score.fallback);
        if (score.prefetch >= candidates_.scores.size()) return;
        const std::span<const float> scores =
            candidates_.scores[static_cast<size_t>(score.prefetch)].subspan(first_);
        for (size_t lane = 0; lane < std::min(kLaneCount, scores.size()); ++lane) {
            if (!std::isnan(scores[lane])) out[lane] = scores[lane];
        }
    }

    // Computes a function that takes a list.
    Status fold(const Call& call, LaneSet needed, Column& out) const {
        constexpr double infinity = std::numeric_limits<double>::infinity();
        out.fill(call.function == Function::mult  ? 1
                 : call.function == Function::max ? -infinity
                 : call.function == Function::min ? infinity
                                                  : 0);
        Column next;
        for (const Expression& operand : call.operands) {
            GRAPE_TRY(evaluate(operand, needed, next));
            for (size_t i = 0; i < kLaneCount; ++i) {
                if (call.function == Function::sum) out[i] += next[i];
                if (call.function == Function::max) out[i] = std::max(out[i], next[i]);
                if (call.function == Function::min) out[i] = std::min(out[i], next[i]);
                if (call.function == Function::mult && (needed >> i & 1) != 0) {
                    out[i] = next[i] == 0 ? 0 : out[i] * next[i];
                }
            }
            // A product stays 0, so its other factors are not needed.
            if (call.function != Function::mult) continue;
            needed &= lanes_where(next, [](double x) { return x != 0; });
            if (needed == 0) break;
        }
        return {};
    }

    // Computes a function with one or two operands.
    Status compute(const Expression& expression, const Call& call, LaneSet needed,
                   Column& out) const {
        Column a, b = {};
        GRAPE_TRY(evaluate(call.operands[0], needed, a));
        if (call.operands.size() > 1) {
            // 0 divided by anything is 0, so the divisor is not needed.
            LaneSet rest = needed;
            if (call.function == Function::div) {
                rest &= lanes_where(a, [](double x) { return x != 0; });
            }
            GRAPE_TRY(evaluate(call.operands[1], rest, b));
        }
        apply(call, a, b, out);
        // As in Qdrant, an infinite sum or product is only an error if it reaches the result.
        if (call.function == Function::neg || call.function == Function::abs) return {};
        const LaneSet bad = needed & lanes_where(out, [](double x) { return !std::isfinite(x); });
        if (bad == 0) return {};
        const auto lane = static_cast<size_t>(std::countr_zero(bad));
        if (call.function == Function::div && b[lane] == 0) {
            return fail(expression, lane, "division by zero, and no by_zero_default");
        }
        const std::string second = call.operands.size() > 1 ? base::cat(", ", b[lane]) : "";
        return fail(expression, lane, "the result for (", a[lane], second,
                    ") is not a finite number");
    }

    template <typename... Parts>
    Status fail(const Expression& expression, size_t lane, const Parts&... parts) const {
        std::string path(path_);
        append_path(formula_, expression, path);
        const payload::PointId id = shard_.id(candidates_.rows[first_ + lane]);
        return Status::make_invalid(path, ": point ", id.to_string(), ": ", parts...);
    }

    const Expression& formula_;
    const ShardSource& shard_;
    const Candidates& candidates_;
    const std::string_view path_;
    BlockInputs inputs_;
    size_t first_ = 0;  // the first candidate of the block
};

}  // namespace

Result<std::vector<float>> evaluate(const Expression& formula, const ShardSource& shard,
                                    const Candidates& candidates, std::string_view path) {
    GRAPE_ASSIGN(BlockInputs inputs, BlockInputs::make(formula, shard));
    return Evaluator(formula, shard, candidates, path, std::move(inputs)).run();
}

}  // namespace grape::query::formula
