#include "core/index/cells/space.h"

#include <algorithm>
#include <cmath>

#include "core/vector/convert.h"

namespace grape::index::cells {

using vector::Datatype;
using vector::Distance;

Space::Space(const FlatShape& shape)
    : shape_(shape),
      rotation_(shape.dim),
      product_(vector::score_block(Datatype::f32, Distance::dot)),
      euclid_(vector::score_block(Datatype::f32, Distance::euclid)) {}

float Space::product(const void* a, const void* b) const {
    float out = 0;
    product_(a, b, 0, 1, dim(), &out);
    return out;
}

float Space::squared_distance(const void* a, const void* b) const {
    float out = 0;
    euclid_(a, b, 0, 1, dim(), &out);
    return out * out;
}

void Space::distances(const float* point, const float* others, size_t count, float* out) const {
    euclid_(point, others, dim() * sizeof(float), count, dim(), out);
}

void Space::point_of_stored(const uint8_t* stored, Point& out) const {
    out.values.resize(dim());
    vector::decode(stored, shape_.datatype, out.values);
    finish(out);
}

void Space::point_of_query(const void* query, Point& out) const {
    out.values.resize(dim());
    vector::decode(query, vector::query_type(shape_.datatype), out.values);
    finish(out);
}

void Space::finish(Point& point) const {
    constexpr float kMost = 1e15F;
    const float squares = product(point.values.data(), point.values.data());
    const bool is_cosine = shape_.distance == Distance::cosine;
    point.is_zero = is_cosine && squares == 0;
    point.is_clipped = !(squares < kMost * kMost);
    if (point.is_clipped) {
        for (float& value : point.values) value = std::clamp(value, -kMost, kMost);
    } else if (is_cosine && vector::is_byte(shape_.datatype) && !point.is_zero) {
        const float factor = 1 / std::sqrt(squares);
        for (float& value : point.values) value *= factor;
    }
    rotation_.apply(point.values);
}

}  // namespace grape::index::cells
