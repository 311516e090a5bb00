// The rules for requests that concern several fields. The decoders of both encodings check them
// after all fields have been read. Thread-safe: pure functions.
#pragma once

#include "core/base/status.h"
#include "core/request/field_path.h"
#include "core/request/messages.h"

namespace grape::request {

base::Status finish(VectorParams& params, const FieldPath& at);
base::Status finish(SparseVectorParams& params, const FieldPath& at);
base::Status finish(CollectionConfig& config, const FieldPath& at);
base::Status finish(CreateCollection& request, const FieldPath& at);
base::Status finish(UpdateCollection& request, const FieldPath& at);
base::Status finish(PointSelection& selection, const FieldPath& at);
base::Status finish(ScrollPoints& request, const FieldPath& at);
base::Status finish(FacetNumbers& request, const FieldPath& at);
base::Status finish(FacetPoints& request, const FieldPath& at);
base::Status finish(FindPairs& request, const FieldPath& at);
base::Status finish(SearchMatrix& request, const FieldPath& at);
base::Status finish(QuantizationParams& params, const FieldPath& at);
base::Status finish(SearchParams& params, const FieldPath& at);
base::Status finish(QueryPoints& request, const FieldPath& at);
base::Status finish(Prefetch& prefetch, const FieldPath& at);
base::Status finish(ExplainQuery& request, const FieldPath& at);
base::Status finish(QueryGroups& request, const FieldPath& at);

// Returns whether the results of a query are in the order of their scores.
bool sorts_by_score(const Query& query);

}  // namespace grape::request
