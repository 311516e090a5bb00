// Reads the numbers that a formula takes from payloads.
// Thread-safe: pure functions.
#pragma once

#include <span>

#include "core/query/column/field_column.h"
#include "core/query/formula/formula.h"

namespace grape::query::formula {

struct NumberRead {
    enum class Outcome : uint8_t { found, missing, several, wrong_type } outcome = Outcome::found;
    double value = 0;
    std::optional<index::field::GeoPoint> place = {};  // for measure_distances()
};

// An array counts as its elements, so an array with one element is that value and an empty one is
// missing. Null counts as missing, too.
NumberRead read_number(const PayloadNumber& from, payload::PayloadView payload);
// The same from the column of the field. Returns nothing if the payload must be read instead.
base::Result<std::optional<NumberRead>> read_number(const PayloadNumber& from,
                                                    column::FieldColumn& column, uint32_t row);
// Sets the value of at most `kLaneCount` results of read_number() that have a place.
void measure_distances(const PayloadNumber& from, std::span<NumberRead> numbers);

// Returns the reason why there is no number, for an error message: "no value at \"price\"".
std::string describe(const PayloadNumber& from, NumberRead::Outcome outcome);

}  // namespace grape::query::formula
