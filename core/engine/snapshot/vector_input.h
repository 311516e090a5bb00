// Checks the vectors of a request against the collection's schema, and converts them to the form in
// which they are stored.
// Not thread-safe: a VectorReader belongs to one thread. The functions are thread-safe.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/engine/snapshot/collection.h"
#include "core/vector/convert.h"

namespace grape::engine::snapshot {

// Converts vectors to floats. A result is valid until the next call, and may point into the
// request.
class VectorReader {
  public:
    // Returns the numbers of the vector, or of all vectors of a multi-vector.
    std::span<const float> floats(const request::VectorData& data);

  private:
    std::vector<float> buffer_;
};

// Checks whether `values` can be stored as vector `number` of the collection, or as one of the
// vectors of a multi-vector. `path` is the name of the field in error messages.
base::Status check_vector(const Collection& collection, uint32_t number,
                          std::span<const float> values, const std::string& path,
                          vector::Rounding rounding);
// The same for any kind of vector.
base::Status check_input(const Collection& collection, uint32_t number,
                         const request::VectorInput& input, VectorReader& reader,
                         const std::string& path, vector::Rounding rounding);

// The size of the stored form, and the function that writes it. The vector must have passed
// check_input().
uint32_t stored_bytes(const Collection& collection, uint32_t number,
                      const request::VectorInput& input);
void encode_input(const Collection& collection, uint32_t number, const request::VectorInput& input,
                  VectorReader& reader, uint8_t* out);

// The memory that a vector in a request takes if the request owns it.
uint64_t memory_bytes(const request::VectorInput& input);

}  // namespace grape::engine::snapshot
