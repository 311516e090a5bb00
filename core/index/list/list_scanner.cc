#include "core/index/list/list_scanner.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>

#include "core/index/graph/neighbour_codes.h"

namespace grape::index::list {
namespace {

constexpr double kNoValue = -std::numeric_limits<double>::infinity();
// The kernel returns whole numbers that are not negative. Values lie within kKernelRange of
// kKernelZero.
constexpr uint32_t kKernelZero = 1u << 27;
constexpr double kKernelRange = 1u << 26;

// How much the product of a vector with the levels of an entry is rarely off, from the error of the
// code and from rounding the vector to `step`. The first can never exceed length * spread.
double product_margin(const CodeList& list, double length, double step, double deviations) {
    const double dim = list.layout().dim;
    const double levels = (list.layout().bits == 2 ? 1.1 : 0.5) * std::sqrt(dim);
    const double of_code = length * list.header().spread *
                           std::min(1.0, deviations / std::sqrt(std::max(dim - 1, 1.0)));
    const double of_step = deviations * step * levels / std::sqrt(12);
    return std::sqrt(of_code * of_code + of_step * of_step) + 0x1p-10 * length * levels;
}

// The block that begins with an entry, which may be made in `room`, and the one to prefetch.
std::pair<const uint8_t*, const uint8_t*> block_and_next(const CodeList& list, uint32_t first,
                                                         base::Bytes expected,
                                                         graph::AlignedBytes& room) {
    if (!list.has_blocks()) {
        list.make_block(first, room);
        return {room.data(), room.data()};
    }
    const size_t block_bytes = list.layout().block_bytes();
    const bool is_last = first + kBlockEntries >= list.count();
    const bool ends =
        first + 2 * kBlockEntries >= list.count() && expected.size() >= 2 * block_bytes;
    const uint8_t* const ahead =
        ends ? &expected[is_last ? block_bytes : 0]
             : list.block(std::min(first + 2 * kBlockEntries, list.count() - 1));
    // The kernel prefetches only the codes of a block, not its numbers and items.
    const uint8_t* const numbers = ahead + list.layout().code_bytes() * kBlockEntries;
    for (size_t at = 0; at < size_t{8} * kBlockEntries; at += vector::codes::kCodeLineBytes)
        __builtin_prefetch(numbers + at);
    return {list.block(first), ahead};
}

}  // namespace

ListScanner::ListScanner(const Space& space, bool by_product)
    : space_(space), by_product_(by_product), rest_(space.dim()) {}

void ListScanner::start() {
    length_ = std::sqrt(double{space_.product(point_.values.data(), point_.values.data())});
    if (by_product_) make_tables(point_.values.data(), own_);
}

// Allows for the rounding of exact scores and of the rotation. The length of an f16 vector differs
// from 1 by up to 2^-11.
double ListScanner::value_of(float key) const {
    if (key == std::numeric_limits<float>::max()) return std::numeric_limits<double>::infinity();
    if (by_product_) return 2.0 * key;
    if (space_.shape().distance == vector::Distance::cosine) {
        const vector::Datatype type = space_.shape().datatype;
        return 2 + 2.0 * key +
               (type == vector::Datatype::f16 || vector::is_packed(type) ? 1.1e-3 : 4e-6);
    }
    const double distance = std::max(0.0, key * (1 + 2e-6)) + 2e-6 * length_;
    return distance * distance + 1e-36;
}

void ListScanner::make_tables(const float* from, Frame& frame) {
    float per_step = 0;
    frame.tables.resize(graph::neighbour_query_bytes(space_.dim()));
    frame.sum = kernels_.scale_to_tables(from, space_.dim(), &per_step,
                                         frame.tables.data() + vector::codes::kCodeLineBytes);
    frame.step = 1 / double{per_step};
}

// With v = point - centre, or v = point for products, the value of an entry is that of the centre,
// plus r * r for distances, minus 2 (v * r). And v * r is about factor * (v * l).
template <typename Add>
double ListScanner::estimate(const CodeList& list, double bound, double deviations, Frame* given,
                             Add add) {
    Frame& frame = given == nullptr || by_product_ ? own_ : *given;
    const base::Bytes expected = std::exchange(expected_, {});
    const bool has_tables = by_product_ || (given != nullptr && given->step != 0);
    const CodeList::Header& header = list.header();
    const float* from = point_.values.data();
    double length = length_, centre = 0, slack = 0;
    if (by_product_) {
        centre = -2.0 * space_.product(from, list.centre());
        slack = 8e-6 * length * std::sqrt(space_.product(list.centre(), list.centre())) + 1e-36;
    } else {
        if (!has_tables) {
            kernels_.subtract(from, list.centre(), rest_.size(), rest_.data());
            frame.squares = space_.product(rest_.data(), rest_.data());
        }
        from = rest_.data();
        centre = frame.squares;
        length = std::sqrt(centre);
        slack = 2e-6 * centre;
    }
    if (point_.is_clipped || !std::isfinite(centre + slack + header.spread)) {
        for (uint32_t i = 0; i < list.count(); ++i) add(i, kNoValue, 0.0, 0.0);
        return kNoValue;
    }
    const double radius = header.radius, unit = header.unit;
    const double extent = 2 * length * radius + (by_product_ ? 0 : radius * radius);
    const double scale = kKernelRange / std::max(extent, 1e-36);
    slack += 0x1p-15 * length * radius + 0x1p-18 * extent + 1 / scale;
    const double limit = kKernelZero + (bound - centre + slack) * scale + 1;
    if (limit < 1) return centre;

    if (!has_tables) make_tables(from, frame);
    const double step = frame.step;
    const double margin = product_margin(list, length, step, deviations);
    const uint32_t groups = vector::codes::neighbour_groups(space_.dim());
    const double levels = (1 << list.layout().bits) - 1;
    const double shift =
        step * levels * (frame.sum / 2.0 + 2.0 * vector::codes::kNeighbourOffset * groups);
    // Without a radius, all factors are 0.
    const double per_product = radius == 0 ? 0 : unit * scale;
    const vector::codes::NeighbourQuery facts{
        static_cast<float>(by_product_ ? 0 : unit * per_product * (1 - 0x1p-10)),
        static_cast<float>(step * per_product), static_cast<float>((shift - margin) * per_product),
        groups};
    std::memcpy(frame.tables.data(), &facts, sizeof(facts));

    const auto kernel = vector::codes::neighbour_distances(list.layout().bits);
    const auto below = static_cast<uint32_t>(std::min<double>(limit, INT32_MAX));
    const double base = centre - slack, per_unit = 1 / scale;
    uint32_t values[kBlockEntries];
    for (uint32_t first = 0; first < list.count(); first += kBlockEntries) {
        const uint32_t left = list.count() - first;
        const auto [block, ahead] = block_and_next(list, first, expected, block_);
        uint32_t near = kernel(frame.tables.data(), block, ahead, kKernelZero, below, values);
        if (left < kBlockEntries) near &= (1u << left) - 1;
        for (; near != 0; near &= near - 1) {
            const auto i = static_cast<uint32_t>(std::countr_zero(near));
            add(first + i, base + (values[i] - double{kKernelZero}) * per_unit, slack, margin);
        }
    }
    return centre;
}

double ListScanner::scan(const CodeList& list, uint32_t number, double bound, double deviations,
                         std::vector<Estimate>& out, Frame* frame) {
    const auto add = [&](uint32_t i, double least, double slack, double margin) {
        const auto low = static_cast<float>(least);
        const auto likely = static_cast<float>(least + slack + 2 * margin * list.factor(i));
        out.push_back({low, std::max(low, likely), list.item(i), number});
    };
    return estimate(list, bound, deviations, frame, add);
}

double ListScanner::value_of_centre(const CodeList& list) {
    return estimate(list, kNoValue, 0, nullptr, [](uint32_t, double, double, double) {});
}

void ListScanner::scan_all(const CodeList& list, double deviations, std::vector<float>& least,
                           Frame* frame) {
    estimate(list, -kNoValue, deviations, frame, [&least](uint32_t, double value, double, double) {
        least.push_back(static_cast<float>(value));
    });
}

}  // namespace grape::index::list
