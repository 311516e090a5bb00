// Stores a vector as small integers and one factor: the datatypes turbo4, turbo8 and turbo16.
// docs/formats/vector_section.md has the bytes. They are the same on every CPU.
// Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <span>

#include "core/vector/datatype.h"

namespace grape::vector {

// Of an element, before and after it is stored.
inline constexpr float kPackedLargest = 1e38F;

// The stored vector has the given length. The result of unpack() is stored unchanged. `out` must
// have room for row_bytes().
void pack(std::span<const float> values, double length, Datatype type, uint8_t* out);
void unpack(const uint8_t* stored, Datatype type, std::span<float> out);
bool is_packed_zero(const uint8_t* stored);

}  // namespace grape::vector
