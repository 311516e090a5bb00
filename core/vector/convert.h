// Converts vectors between the caller's floats and the stored element types. Thread-safe: pure
// functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "core/vector/datatype.h"

namespace grape::vector {

enum class Check : uint8_t { ok, not_finite, out_of_range, not_whole, content_lost };
// How much the conversion to a datatype may change a vector.
enum class Rounding : uint8_t {
    any,
    of_query,  // encode_query() must keep the content; see loses_content()
    of_write,  // encode() must keep the content, and store bytes exactly
};

// Checks whether a vector can be stored with this type and distance:
//   not_finite     an element is NaN or infinite
//   out_of_range   for u8, an element is outside 0 to 255.99; for i8, -128 to 127; for f16, it
//                  rounds to more than 65504; for a packed type, it exceeds 1e38 (both are allowed
//                  with cosine, which normalises the vector before it is stored)
//   not_whole      an element has a fraction, for i8, the Hamming distance, or a write of u8
//   content_lost   loses_content() is true, unless `rounding` is Rounding::any
// Sets `position` to the index of the first invalid element, or to 0.
Check check(std::span<const float> values, Datatype type, Distance distance, size_t* position,
            Rounding rounding = Rounding::any);
// Whether encode() would move a vector of finite values by at least half of its length, for example
// by turning small values into zeros.
bool loses_content(std::span<const float> values, Datatype type, Distance distance);
// Returns what u8 stores for a value: its whole part, limited to the range from 0 to 255.
float to_u8(float value);

// Converts a vector that passed check() to its stored form. Cosine vectors are normalised, except
// for bytes and zero vectors. Values are rounded to nearest even for f16 and truncated for u8, as
// in Qdrant. Vectors from decode() are stored unchanged, so that copies are exact. `out` must have
// room for row_bytes(type, dim) bytes.
void encode(std::span<const float> values, Datatype type, Distance distance, void* out);
// Like encode() for f32, but it stores only values that `kRoundedType` can hold exactly.
inline constexpr Datatype kRoundedType = Datatype::turbo8;
void encode_rounded(std::span<const float> values, Distance distance, void* out);
// Converts stored elements to floats. Does not undo normalisation or rounding.
void decode(const void* stored, Datatype type, std::span<float> out);
// The same for all dense vectors in `stored`, each of which has `dim` elements.
std::vector<float> decode_rows(std::span<const uint8_t> stored, Datatype type, size_t dim);
// Whether all stored elements are zero. With cosine, all scores of such a vector are 0.
bool is_zero(const void* stored, Datatype type, size_t dim);
// Converts a query to the form that score_block() kernels expect: elements of query_type(), which
// are normalised for cosine if they are floats, and limited to their range if they are bytes. `out`
// must have room for dim * query_element_bytes(type) bytes.
void encode_query(std::span<const float> values, Datatype type, Distance distance, void* out);
constexpr size_t query_element_bytes(Datatype type) {
    return element_bytes(query_type(type));
}

float f16_to_f32(uint16_t half);
uint16_t f32_to_f16(float value);  // rounds to nearest even

}  // namespace grape::vector
