// Element types of stored vectors, and the distances that compare them. Thread-safe: pure
// functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace grape::vector {

// The values of these enums are stored on disk and must not change.
enum class Datatype : uint8_t {
    f32 = 1,
    f16 = 2,
    u8 = 3,
    turbo4 = 4,
    turbo8 = 5,
    turbo16 = 6,
    i8 = 7
};
// `hamming` counts the bits that differ, and needs a type of bytes.
enum class Distance : uint8_t { cosine = 1, dot = 2, euclid = 3, manhattan = 4, hamming = 5 };

// Packed types (packed.h) exist only in storage. Requests and replies have floats for them.
constexpr bool is_packed(Datatype type) {
    return type >= Datatype::turbo4 && type <= Datatype::turbo16;
}
// Vectors of bytes are not normalised, and their queries are bytes too.
constexpr bool is_byte(Datatype type) {
    return type == Datatype::u8 || type == Datatype::i8;
}
// The type of the elements of a query.
constexpr Datatype query_type(Datatype type) {
    return is_byte(type) ? type : Datatype::f32;
}
constexpr bool needs_version_0_5(Datatype type, Distance distance) {
    return type == Datatype::i8 || distance == Distance::hamming;
}
inline constexpr size_t kPackedBlock = 32;  // elements of turbo4 that share a scale

// Only for types that are not packed.
constexpr size_t element_bytes(Datatype type) {
    return type == Datatype::f32 ? 4 : type == Datatype::f16 ? 2 : 1;
}
// The size of one stored dense vector.
constexpr size_t row_bytes(Datatype type, size_t dim) {
    if (!is_packed(type)) return dim * element_bytes(type);
    if (type != Datatype::turbo4) return 4 + dim * (type == Datatype::turbo8 ? 1 : 2);
    return 4 + (dim + kPackedBlock - 1) / kPackedBlock * (1 + kPackedBlock / 2);
}
// What a point has under one name: one vector, a list of vectors (one for each word of a text, for
// example), or the few dimensions of a long vector that are not zero.
enum class VectorKind : uint8_t { dense = 0, multi = 1, sparse = 2 };

// With cosine and dot, a higher score is nearer; with the others, a lower one.
constexpr bool higher_is_better(Distance distance) {
    return distance == Distance::cosine || distance == Distance::dot;
}
// The names that Qdrant's REST API uses, for example "float32" and "Cosine".
std::string_view datatype_name(Datatype type);
std::string_view distance_name(Distance distance);

}  // namespace grape::vector
