// The functions for the table of Adapters in rules.cc. Thread-safe: pure functions.
#pragma once

#include "core/base/json.h"

namespace grape::net::server::grpc {

base::Status timestamp_to_rest(base::JsonValue& value);
base::Status vector_to_rest(base::JsonValue& value);
base::Status search_to_rest(base::JsonValue& value);
base::Status recommendation_to_rest(base::JsonValue& value);
base::Status searches_to_rest(base::JsonValue& value);
base::Status vector_changes_to_rest(base::JsonValue& value);
base::Status shard_keys_to_rest(base::JsonValue& value);
base::Status rrf_to_rest(base::JsonValue& value);
base::Status idf_to_rest(base::JsonValue& value);
base::Status text_query_to_rest(base::JsonValue& value);
base::Status index_request_to_rest(base::JsonValue& value);
base::Status index_params_to_rest(base::JsonValue& value);
base::Status prefix_to_rest(base::JsonValue& value);
base::Status stemmer_to_rest(base::JsonValue& value);
base::Status disabled_to_rest(base::JsonValue& value);

base::JsonValue timestamp_from_rest(const base::JsonValue& value);
base::JsonValue index_params_from_rest(const base::JsonValue& value);
base::JsonValue stemmer_from_rest(const base::JsonValue& value);
base::JsonValue stopwords_from_rest(const base::JsonValue& value);
base::JsonValue facet_value_from_rest(const base::JsonValue& value);
base::JsonValue optimizer_status_from_rest(const base::JsonValue& value);

}  // namespace grape::net::server::grpc
