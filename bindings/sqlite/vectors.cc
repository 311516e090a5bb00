#include "bindings/sqlite/vectors.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <limits>
#include <numeric>
#include <span>

#include "bindings/sqlite/grape_calls.h"

namespace grape::sqlite {
namespace {

template <typename T>
T load(std::string_view bytes, size_t index) {
    T value;
    std::memcpy(&value, bytes.data() + index * sizeof(T), sizeof(T));
    return value;
}

// Adds in several lanes, which compilers turn into SIMD.
template <typename T, typename Term>
double sum_of(std::string_view a, std::string_view b, const Term& term) {
    constexpr size_t kLanes = 8;
    std::array<double, kLanes> sums = {};
    const size_t size = a.size() / sizeof(T);
    size_t i = 0;
    for (; i + kLanes <= size; i += kLanes) {
        for (size_t lane = 0; lane < kLanes; ++lane)
            sums[lane] += term(load<T>(a, i + lane), load<T>(b, i + lane));
    }
    for (; i < size; ++i) sums[0] += term(load<T>(a, i), load<T>(b, i));
    return std::accumulate(sums.begin(), sums.end(), 0.0);
}

template <typename T>
double distance_of(Metric metric, std::string_view a, std::string_view b) {
    if (metric == Metric::l1)
        return sum_of<T>(a, b, [](double x, double y) { return std::abs(x - y); });
    if (metric == Metric::l2)
        return std::sqrt(sum_of<T>(a, b, [](double x, double y) { return (x - y) * (x - y); }));
    const auto times = [](double x, double y) { return x * y; };
    const double lengths = std::sqrt(sum_of<T>(a, a, times) * sum_of<T>(b, b, times));
    return lengths == 0 ? 1 : 1 - std::clamp(sum_of<T>(a, b, times) / lengths, -1.0, 1.0);
}

void read_array(std::string_view json, Vector& out) {
    const grape_value* root = nullptr;
    grape_error error = GRAPE_ERROR_INIT;
    if (grape_read_values(json.data(), json.size(), &root, &error) != GRAPE_OK)
        throw Failure(error.message + std::strlen("json: "));
    const Reply array(root);
    if (array->kind != GRAPE_VALUE_ARRAY) throw Failure("a vector in JSON is an array");
    if (out.element == Element::bit && array->count % 8 != 0)
        throw Failure("the number of bits must be a multiple of 8");
    for (size_t i = 0; i < array->count; ++i) {
        const grape_value& item = array->items[i];
        if (item.kind < GRAPE_VALUE_INTEGER || item.kind > GRAPE_VALUE_REAL)
            throw Failure("element " + std::to_string(i) + " is not a number");
        if (out.element != Element::bit) {
            out.append(item.real);
            continue;
        }
        if (item.real != 0 && item.real != 1) throw Failure("a bit is 0 or 1");
        if (i % 8 == 0) out.bytes += '\0';
        if (item.real == 1) out.bytes.back() = static_cast<char>(out.bytes.back() | 1 << i % 8);
    }
}

void check_floats(std::string_view bytes) {
    if (bytes.size() % sizeof(float) != 0)
        throw Failure("a blob of " + std::to_string(bytes.size()) + " bytes is not made of floats");
    constexpr uint32_t kExponent = 0x7f800000;
    uint32_t is_bad = 0;
    for (size_t i = 0; i < bytes.size() / sizeof(float); ++i)
        is_bad |= (load<uint32_t>(bytes, i) & kExponent) == kExponent;
    if (is_bad != 0) throw Failure("an element is infinite or not a number");
}

}  // namespace

std::string name_of(Element element) {
    return element == Element::float32 ? "float32" : element == Element::int8 ? "int8" : "bit";
}

size_t Vector::size() const {
    if (element == Element::float32) return bytes.size() / sizeof(float);
    return element == Element::bit ? bytes.size() * 8 : bytes.size();
}

double Vector::at(size_t index) const {
    if (element == Element::float32) return load<float>(bytes, index);
    if (element == Element::int8) return load<int8_t>(bytes, index);
    return load<uint8_t>(bytes, index / 8) >> index % 8 & 1;
}

void Vector::append(double number) {
    const bool fits = element == Element::int8
                          ? number >= INT8_MIN && number <= INT8_MAX && number == std::trunc(number)
                          : std::abs(number) <= std::numeric_limits<float>::max();
    if (!fits)
        throw Failure("element " + std::to_string(size()) + " does not fit " + name_of(element));
    if (element == Element::int8) {
        bytes += static_cast<char>(static_cast<int8_t>(number));
    } else {
        const auto single = static_cast<float>(number);
        bytes.append(reinterpret_cast<const char*>(&single), sizeof(single));
    }
}

std::string Vector::description() const {
    return name_of(element) + "[" + std::to_string(size()) + "]";
}

Vector read_vector(sqlite3_value* value, Element usual, std::string_view name) try {
    Vector out{usual, {}};
    if (sqlite3_value_type(value) == SQLITE_BLOB) {
        const auto marked = static_cast<Element>(sqlite3_value_subtype(value));
        if (marked >= Element::float32 && marked <= Element::int8) out.element = marked;
        out.bytes = bytes_of(value);
        if (out.element == Element::float32) check_floats(out.bytes);
    } else if (sqlite3_value_type(value) == SQLITE_TEXT) {
        read_array(bytes_of(value), out);
    } else {
        throw Failure("a vector is a blob or an array in JSON, not " + type_of(value));
    }
    if (out.bytes.empty()) throw Failure("a vector needs at least one element");
    return out;
} catch (const Failure& failure) {
    throw Failure(std::string(name) + ": " + failure.what());
}

void return_vector(sqlite3_context* context, Element element, std::string_view bytes) {
    sqlite3_result_blob64(context, bytes.data(), bytes.size(), SQLITE_TRANSIENT);
    sqlite3_result_subtype(context, static_cast<unsigned>(element));
}

float distance(Metric metric, const Vector& vector, std::string_view other) {
    if (metric == Metric::hamming) {
        int count = 0;
        for (size_t i = 0; i < other.size(); ++i)
            count += std::popcount(static_cast<uint8_t>(vector.bytes[i] ^ other[i]));
        return static_cast<float>(count);
    }
    const double exact = vector.element == Element::int8
                             ? distance_of<int8_t>(metric, vector.bytes, other)
                             : distance_of<float>(metric, vector.bytes, other);
    // Overflow and NaN both become infinity. Only a damaged table can give NaN.
    constexpr float kMax = std::numeric_limits<float>::max();
    return exact <= kMax ? static_cast<float>(exact) : std::numeric_limits<float>::infinity();
}

}  // namespace grape::sqlite
