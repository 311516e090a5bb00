// FieldLookup: one condition that a payload index can answer, in terms of index keys and facts.
//
// Invariants: an answer considers only the values that the index stores. If a row also has other
// values (RowFact::Kind::other), the caller must test its payload.
//
// Not synchronised: plain values.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <variant>
#include <vector>

#include "core/index/field/field_key.h"
#include "core/index/field/field_values.h"
#include "core/index/field/z_order.h"

namespace grape::index::field {

// Matches rows with at least one value in `keys` or, if `except` is set, with at least one value
// that is not in `keys`. The keys must be sorted and unique; of() ensures this.
struct KeySet {
    std::vector<std::string> keys;
    bool except = false;

    static KeySet of(std::vector<std::string> keys, bool except = false);
    bool contains(std::string_view key) const;
};
// Matches rows with at least one point inside the shape.
struct GeoArea {
    std::variant<GeoBox, GeoRadius, GeoPolygon> shape;

    bool contains(const GeoPoint& point) const;
    // Ranges that contain the keys of all points inside, and others.
    std::vector<KeyRange> cover() const;
};
// Matches rows that contain all tokens, any of them, or all of them in this order without others in
// between (phrase). An empty list of tokens matches no row.
struct TokenMatch {
    enum class Kind : uint8_t { all, any, phrase } kind = Kind::all;
    std::vector<std::string> tokens;
};
// Matches rows with at least one key in `range` that passes `test`. It reads all keys in the range.
struct KeyScan {
    KeyRange range;
    std::function<bool(std::string_view key)> test;
    std::string name;  // of the test: scans with the same name and range find the same rows
    // After it has returned an error, it always does, and the rows found are incomplete.
    std::function<base::Status()> check_stop = [] { return base::Status(); };
    // May be null. Returns the length of a prefix of the key with which no key passes, or 0. A
    // segment skips these keys.
    std::function<size_t(std::string_view key)> failing_prefix = nullptr;

    bool passes(std::string_view key) const {
        return range.contains(key) && check_stop().ok() && test(key);
    }
};
// Matches rows with first <= values_count <= last. Rows with FieldFacts::has_several never match;
// the caller must test their payloads.
struct CountRange {
    uint64_t first = 0, last = UINT64_MAX;
    bool holds(const FieldFacts& facts) const {
        return !facts.has_several && facts.values_count >= first && facts.values_count <= last;
    }
};
// Matches rows by one of their FieldFacts.
struct RowFact {
    enum class Kind : uint8_t { every_row, empty, null, other, several } kind = Kind::every_row;
    bool holds(const FieldFacts& facts) const;
};

// A KeyRange (field_key.h) matches rows with at least one key in the range. It is used for numbers,
// datetimes and prefixes of strings.
using FieldLookup =
    std::variant<KeySet, KeyRange, GeoArea, TokenMatch, CountRange, RowFact, KeyScan>;

// Tests a single row, given its facts and keys.
bool matches(const FieldLookup& lookup, const FieldFacts& facts, const KeyList& keys);
// Encodes a lookup for use as a cache key: different lookups give different bytes.
std::string lookup_bytes(const FieldLookup& lookup);

}  // namespace grape::index::field
