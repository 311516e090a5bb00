// Compiles a filter to a tree of tests. Tests that need no payload run first; the others keep the
// order of the request.
#include "core/query/payload_check.h"

#include <algorithm>
#include <bit>

#include "core/base/cat.h"
#include "core/base/limits.h"
#include "core/query/value_check.h"

namespace grape::query {
namespace {

using base::Result;
using base::Status;
using payload::JsonPath;
using payload::PayloadView;

// The input of a test: a point, or an element of a nested array, which has no id and no vectors.
// The payload is read on first use. If that fails, tests see an empty payload, and the caller must
// check failure() at the end.
class Subject {
  public:
    explicit Subject(PointFacts& point) : point_(&point) {}
    explicit Subject(PayloadView element) : payload_(element) {}

    const PointFacts* point() const { return point_; }
    PayloadView payload() {
        if (payload_) return *payload_;
        payload_ = PayloadView(payload::empty_payload());
        Result<PayloadView> read = point_->payload();
        if (read.ok()) {
            payload_ = *read;
        } else {
            failure_ = read.status();
        }
        return *payload_;
    }
    const Status& failure() const { return failure_; }

  private:
    PointFacts* point_ = nullptr;
    std::optional<PayloadView> payload_;
    Status failure_;
};

struct Test {
    std::function<bool(Subject& subject)> matches;
    bool needs_payload = true;
};
using Tests = std::vector<Test>;

// A test of the id or the vectors. Elements of nested arrays never pass it.
template <typename Holds>
Test point_test(Holds holds) {
    auto matches = [holds = std::move(holds)](Subject& subject) {
        return subject.point() != nullptr && holds(*subject.point());
    };
    return {std::move(matches), false};
}

Test id_test(std::vector<payload::PointId> ids) {
    std::sort(ids.begin(), ids.end());
    return point_test([ids = std::move(ids)](const PointFacts& point) {
        return std::binary_search(ids.begin(), ids.end(), point.id());
    });
}

Test field_test(FieldCheck check) {
    return {[check = std::move(check)](Subject& subject) { return check(subject.payload()); }};
}

Test nested_test(JsonPath key, Test inner) {
    return {[key = std::move(key), inner = std::move(inner)](Subject& subject) {
        return payload::any_value_at(subject.payload(), key, [&inner](PayloadView value) {
            if (value.kind() != base::JsonKind::array) return false;
            const size_t size = value.size();
            for (size_t i = 0; i < size; ++i) {
                if (value.item(i).kind() != base::JsonKind::object) continue;
                Subject element(value.item(i));
                if (inner.matches(element)) return true;
            }
            return false;
        });
    }};
}

struct FilterTest {
    bool operator()(Subject& subject) const {
        const auto holds = [&subject](const Test& test) { return test.matches(subject); };
        if (!std::all_of(must.begin(), must.end(), holds)) return false;
        if (!should.empty() && !std::any_of(should.begin(), should.end(), holds)) return false;
        if (!has_enough(subject)) return false;
        return std::none_of(must_not.begin(), must_not.end(), holds);
    }
    bool has_enough(Subject& subject) const {
        uint64_t missing = min_should.empty() ? 0 : min_count;
        for (size_t i = 0; i < min_should.size() && missing > 0; ++i) {
            missing -= min_should[i].matches(subject);
        }
        return missing == 0;
    }
    bool needs_payload() const {
        const auto some = [](const Tests& tests) {
            return std::ranges::any_of(tests, &Test::needs_payload);
        };
        return some(must) || some(should) || some(must_not) || some(min_should);
    }
    Tests must, should, must_not, min_should;
    uint64_t min_count = 0;
};

class Compiler {
  public:
    explicit Compiler(const TextFields& fields) : text_fields_(fields) {}

    Result<Test> filter(const Filter& in, const std::string& prefix, size_t depth) {
        if (depth == base::limits::filter_depth_max) {
            return Status::make_limit("filter: nested too deeply (maximum ", depth, " levels)");
        }
        FilterTest out;
        GRAPE_TRY(list(in.must, prefix, depth, out.must));
        GRAPE_TRY(list(in.should, prefix, depth, out.should));
        GRAPE_TRY(list(in.must_not, prefix, depth, out.must_not));
        if (in.min_should) {
            GRAPE_TRY(list(in.min_should->conditions, prefix, depth, out.min_should));
            out.min_count = in.min_should->min_count;
        }
        const bool needs_payload = out.needs_payload();
        return Test{std::move(out), needs_payload};
    }

  private:
    Status list(const std::vector<Condition>& conditions, const std::string& prefix, size_t depth,
                Tests& out) {
        for (const Condition& condition : conditions) {
            GRAPE_ASSIGN(auto test, one(condition, prefix, depth));
            out.push_back(std::move(test));
        }
        std::stable_partition(out.begin(), out.end(),
                              [](const Test& test) { return !test.needs_payload; });
        return {};
    }

    Result<Test> one(const Condition& condition, const std::string& prefix, size_t depth) {
        if (const auto* c = std::get_if<FieldCondition>(&condition)) return field(*c, prefix);
        if (const auto* c = std::get_if<IsEmpty>(&condition)) return field_test(compile(*c));
        if (const auto* c = std::get_if<IsNull>(&condition)) return field_test(compile(*c));
        if (const auto* c = std::get_if<HasId>(&condition)) return id_test(c->ids);
        if (const auto* c = std::get_if<HasVector>(&condition)) {
            return point_test(
                [name = c->name](const PointFacts& point) { return point.has_vector(name); });
        }
        if (const auto* c = std::get_if<Slice>(&condition)) {
            if (c->total == 0) return Status::make_invalid("slice.total: must not be 0");
            return point_test([slice = *c](const PointFacts& point) {
                return slice_of(point.id(), slice.total) == slice.index;
            });
        }
        if (const auto* c = std::get_if<Nested>(&condition)) return nested(*c, prefix, depth);
        return filter(*std::get<SubFilter>(condition).filter, prefix, depth + 1);
    }

    Test field(const FieldCondition& condition, const std::string& prefix) {
        std::optional<TextField> text;
        if (text_fields_ && std::holds_alternative<MatchText>(condition.check)) {
            const std::string whole = prefix + condition.key.to_string();
            // With the prefix of the enclosing nested filters, the path can have more steps than
            // allowed. Such a path cannot have an index.
            const Result<JsonPath> path = JsonPath::parse(whole, "key");
            if (path.ok()) text = text_fields_(*path);
        }
        return field_test(compile(condition, text));
    }

    Result<Test> nested(const Nested& condition, const std::string& prefix, size_t depth) {
        // In a nested filter, `a[]` means the same as `a`, so remove the `[]`.
        JsonPath key = condition.key.array().value_or(condition.key);
        const std::string inner_prefix = base::cat(prefix, key.to_string(), "[].");
        GRAPE_ASSIGN(auto inner, filter(*condition.filter, inner_prefix, depth + 1));
        return nested_test(std::move(key), std::move(inner));
    }

    const TextFields& text_fields_;
};

class Compiled : public PayloadCheck {
  public:
    explicit Compiled(Test root) : root_(std::move(root)) {}
    Result<bool> matches(PointFacts& point) const override {
        Subject subject(point);
        const bool matched = root_.matches(subject);
        GRAPE_TRY(subject.failure());
        return matched;
    }
    bool needs_payload() const override { return root_.needs_payload; }

  private:
    const Test root_;
};

}  // namespace

Result<std::shared_ptr<const PayloadCheck>> PayloadCheck::make(const Filter& filter,
                                                               const TextFields& text_fields) {
    GRAPE_ASSIGN(auto root, Compiler(text_fields).filter(filter, "", 0));
    return std::shared_ptr<const PayloadCheck>(std::make_shared<Compiled>(std::move(root)));
}

}  // namespace grape::query
