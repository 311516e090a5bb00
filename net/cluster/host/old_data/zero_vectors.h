// Version 0.3 refused zero vectors with the cosine distance, but only after their entries were in
// the log. A replica that applies such an entry now must refuse it too, or it would differ from the
// others. So newer requests with a zero vector have a mark. The rule is part of the format.
// Thread-safe, but the database must not change meanwhile.
#pragma once

#include <string_view>

#include "core/engine/database.h"

namespace grape::net::cluster::host::old_data {

// Precedes a write that contains a zero vector. No request begins with it.
inline constexpr char kZeroVectorMark = '\1';

bool needs_zero_vector_mark(const request::Request& request);
// Returns Code::invalid if version 0.3 wrote and refused `command`, which contains `body`.
base::Status check_zero_vectors(engine::Database& database, std::string_view command,
                                const request::RequestBody& body);

}  // namespace grape::net::cluster::host::old_data
