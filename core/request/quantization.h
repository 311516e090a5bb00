// Reads `quantization_config`, which says how the codes of a collection's graphs are packed
// (core/vector/codes/packing.h). It has the forms of Qdrant's REST API:
//
//   {"scalar": {"type": "int8"}}           one byte per dimension, like graphs without this setting
//   {"binary": {"encoding": "two_bits"}}   1, 1.5 or 2 bits per dimension
//   {"turbo": {"bits": "bits4"}}           1, 1.5, 2, 4 or 8 bits per dimension
//   {"product": {"compression": "x32"}}    4 to 64 times smaller than f32 vectors
//
// Thread-safe: pure functions.
#pragma once

#include "core/base/json.h"
#include "core/base/result.h"
#include "core/request/field_path.h"
#include "core/vector/codes/packing.h"

namespace grape::request {

base::Result<vector::codes::Packing> read_quantization(const base::JsonValue& value,
                                                       const FieldPath& at);

}  // namespace grape::request
