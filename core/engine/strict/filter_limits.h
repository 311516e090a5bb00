// The checks of strict mode that concern filters and payload indexes. Errors have Code::limit.
// Thread-safe: pure functions.
#pragma once

#include "core/engine/snapshot/collection.h"

namespace grape::engine::strict {

// These four check that the collection has a suitable payload index for each field.
base::Status require_indexes(const snapshot::Collection& collection, const query::Filter& filter);
base::Status require_indexes(const snapshot::Collection& collection,
                             const query::formula::Expression& formula);
// `purpose` is the member of the request that contains `key`.
base::Status require_match_index(const snapshot::Collection& collection,
                                 const payload::JsonPath& key, std::string_view purpose);
base::Status require_number_index(const snapshot::Collection& collection,
                                  const payload::JsonPath& key, bool are_dates);

struct FilterSize {
    uint64_t conditions = 0;  // without those that only contain other conditions
    uint64_t values_max = 0;  // in the longest list
};
FilterSize size_of(const query::Filter& filter);

// Whether the filter has a condition on a field whose index has the option `is_tenant`.
bool names_tenant(const snapshot::Collection& collection, const query::Filter& filter);

}  // namespace grape::engine::strict
