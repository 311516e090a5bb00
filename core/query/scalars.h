// The values that matches, facets and groups distinguish: booleans, whole numbers and strings.
// 2020.0 is the same value as 2020, and all spellings of a UUID are the same value. Only
// matches treat the spellings of a time alike.
// Not thread-safe: pure functions, and plain containers.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/datetime.h"
#include "core/query/filter.h"

namespace grape::query {

// Returns nullopt if the number has a fraction or needs more than 64 bits.
std::optional<MatchScalar> whole_scalar(const payload::Number& number);
// Returns nullopt for booleans and strings.
std::optional<payload::Number> scalar_number(const MatchScalar& value);
// Returns the same result for equal values: a UUID is spelled in lower case with hyphens.
MatchScalar canonical(MatchScalar value);

// The values of a `match`, sorted for binary search.
class ScalarSet {
  public:
    ScalarSet(const std::vector<MatchScalar>& values, bool compares_times);

    bool contains(payload::PayloadView value) const;
    bool contains(std::string_view text) const;
    // If `text` begins with a year, a month or a day, and the set contains no string with this
    // beginning, returns its length. Otherwise returns 0.
    size_t excluded_prefix(std::string_view text) const;

  private:
    bool flags_[2] = {false, false};
    std::vector<payload::ExactNumber> numbers_;
    std::vector<payload::UuidBytes> uuids_;
    std::vector<base::Instant> times_;
    std::vector<std::string> texts_;
};

// Counts equal values together. A UUID keeps its spelling unless it is added in several; it then
// gets the canonical one. So the result does not depend on the order of the calls.
class ScalarCounts {
  public:
    ScalarCounts() = default;
    ScalarCounts(ScalarCounts&&) = default;
    ScalarCounts& operator=(ScalarCounts&&) = default;

    void add(MatchScalar value, uint64_t count);
    // Returns booleans, then numbers, then strings, each ascending by their canonical form.
    std::vector<std::pair<MatchScalar, uint64_t>> sorted() &&;

  private:
    struct Before {
        bool operator()(const MatchScalar& a, const MatchScalar& b) const;
    };
    struct Entry {
        uint64_t count = 0;
        std::string spelling;  // of a UUID; empty if it is canonical
    };
    using Entries = std::map<MatchScalar, Entry, Before>;

    Entries entries_;
    std::optional<Entries::iterator> last_;  // of the previous add()
};

// Returns the distinct values at the path, ordered and spelled as by ScalarCounts.
std::vector<MatchScalar> scalars_at(payload::PayloadView payload, const payload::JsonPath& path);
std::vector<MatchScalar> distinct_scalars(std::vector<MatchScalar> out);

}  // namespace grape::query
