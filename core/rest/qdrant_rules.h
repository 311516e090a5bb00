// Refuses requests that Qdrant refuses, although Grape's own interfaces run them. They contain a
// setting that has no effect, which is probably a mistake. Thread-safe: a pure function.
#pragma once

#include <optional>

#include "core/rest/rest.h"

namespace grape::rest {

std::optional<HttpReply> check_qdrant_rules(const request::RequestBody& body);
// A fusion without prefetches is an error. With `using`, Qdrant names that as the cause.
std::optional<HttpReply> check_lone_fusion(const base::JsonValue& body);
// In Qdrant, a repeated id gives one point, and a random sample has no offset.
void read_as_qdrant(request::RequestBody& body);

}  // namespace grape::rest
