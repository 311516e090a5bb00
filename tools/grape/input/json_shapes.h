// Finds the rows in a file that is one JSON object, such as the reply of a service, or a table of
// pandas. Thread-safe: pure functions.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "tools/grape/input/object_reader.h"
#include "tools/grape/support/json.h"

namespace grape::cli::input {

struct JsonRows {
    std::vector<std::string> objects;
    std::string description;
    bool is_guess = false;  // the rows might be the columns
};

// Returns nothing if the object is a single row itself.
std::optional<JsonRows> rows_in(const support::Json& whole, const ReadOptions& options);
// Returns the object for an element of a list of rows. A vector, a text or a label becomes its only
// field.
std::string row_of(const support::Json& element, const ReadOptions& options);
// Returns the only field that has lists of numbers. Returns an empty text if there is none, or if
// the rows are points.
std::string vector_field_of(const std::deque<std::string>& rows);

}  // namespace grape::cli::input
