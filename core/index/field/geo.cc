#include "core/index/field/geo.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numbers>

#include "core/base/math/functions.h"

namespace grape::index::field {
namespace {

constexpr double kEarthRadiusM = 6'371'008.8;
constexpr double kRadian = std::numbers::pi / 180;
// Added to the bounding boxes of circles to allow for rounding errors. About 0.01 mm on the ground.
constexpr double kSlackDegrees = 1e-10;

std::optional<double> coordinate(payload::PayloadView object, std::string_view key, double most) {
    const std::optional<payload::PayloadView> value = object.find(key);
    if (!value) return std::nullopt;
    const base::JsonKind kind = value->kind();
    if (kind < base::JsonKind::integer || kind > base::JsonKind::real) return std::nullopt;
    const double number = value->as_real();
    if (!(std::abs(number) <= most)) return std::nullopt;
    return number;
}

enum class Side : uint8_t { outside, border, inside };

bool between(double value, double a, double b) {
    return value >= std::min(a, b) && value <= std::max(a, b);
}

// Ray casting: the point is inside if a ray to the east crosses an odd number of edges.
Side side_of(const std::vector<GeoPoint>& ring, const GeoPoint& point) {
    bool inside = false;
    for (size_t i = 0; i + 1 < ring.size(); ++i) {
        const GeoPoint& a = ring[i];
        const GeoPoint& b = ring[i + 1];
        const double cross =
            (b.lon - a.lon) * (point.lat - a.lat) - (b.lat - a.lat) * (point.lon - a.lon);
        if (cross == 0 && between(point.lon, a.lon, b.lon) && between(point.lat, a.lat, b.lat)) {
            return Side::border;
        }
        const bool spans = (a.lat > point.lat) != (b.lat > point.lat);
        // The sign of the cross product tells whether the edge is east of the point, without a
        // division.
        if (spans && (cross > 0) == (b.lat > a.lat) && cross != 0) inside = !inside;
    }
    return inside ? Side::inside : Side::outside;
}

bool contains_as_written(const GeoPolygon& polygon, const GeoPoint& point) {
    if (side_of(polygon.exterior, point) != Side::inside) return false;
    return std::all_of(
        polygon.interiors.begin(), polygon.interiors.end(),
        [&](const std::vector<GeoPoint>& hole) { return side_of(hole, point) == Side::outside; });
}

// Returns one or two boxes with longitudes in -180..180 for a range that may extend beyond them.
std::vector<GeoBox> wrap(double west, double east, double south, double north) {
    north = std::min(90.0, north);
    south = std::max(-90.0, south);
    if (east - west >= 360) return {{{-180, north}, {180, south}}};
    std::vector<GeoBox> boxes;
    for (const double turn : {0.0, -360.0, 360.0}) {
        const double left = std::max(-180.0, west + turn);
        const double right = std::min(180.0, east + turn);
        if (left <= right) boxes.push_back({{left, north}, {right, south}});
    }
    return boxes;
}

// The sine of -90 to 90 degrees by its Taylor series, with a relative error below 1e-7.
double rough_sin(double degrees) {
    const double x = degrees * kRadian, square = x * x;
    double sum = 0;
    for (const double factor : {-1.0 / 39916800, 1.0 / 362880, -1.0 / 5040, 1.0 / 120, -1.0 / 6})
        sum = (sum + factor) * square;
    return x + x * sum;
}

// Estimates the squared sine of half the angle between two points.
double rough_haversine(const GeoPoint& a, const GeoPoint& b) {
    const double apart = std::abs(b.lon - a.lon);
    const double lat = rough_sin((b.lat - a.lat) / 2);
    const double lon = rough_sin(std::min(apart, 360 - apart) / 2);
    return lat * lat +
           rough_sin(90 - std::abs(a.lat)) * rough_sin(90 - std::abs(b.lat)) * lon * lon;
}

}  // namespace

std::optional<GeoPoint> geo_point_of(payload::PayloadView value) {
    if (value.kind() != base::JsonKind::object) return std::nullopt;
    const std::optional<double> lon = coordinate(value, "lon", 180);
    const std::optional<double> lat = coordinate(value, "lat", 90);
    if (!lon || !lat) return std::nullopt;
    return GeoPoint{*lon, *lat};
}

double haversine_m(const GeoPoint& a, const GeoPoint& b) {
    double out = 0;
    haversine_m(a, {&b, 1}, {&out, 1});
    return out;
}

void haversine_m(const GeoPoint& a, std::span<const GeoPoint> others, std::span<double> out) {
    constexpr size_t kBlock = 64;
    const double cos_a = base::math::cos(a.lat * kRadian);
    std::array<double, kBlock> in, lat, lon, cos_b;
    for (size_t first = 0; first < out.size(); first += kBlock) {
        const size_t count = std::min(kBlock, out.size() - first);
        const GeoPoint* const b = &others[first];
        const std::span<const double> x(in.data(), count);
        for (size_t i = 0; i < count; ++i) in[i] = (b[i].lat - a.lat) * kRadian / 2;
        base::math::sin(x, {lat.data(), count});
        for (size_t i = 0; i < count; ++i) in[i] = (b[i].lon - a.lon) * kRadian / 2;
        base::math::sin(x, {lon.data(), count});
        for (size_t i = 0; i < count; ++i) in[i] = b[i].lat * kRadian;
        base::math::cos(x, {cos_b.data(), count});
        for (size_t i = 0; i < count; ++i)
            in[i] = std::sqrt(std::min(1.0, lat[i] * lat[i] + cos_a * cos_b[i] * lon[i] * lon[i]));
        base::math::asin(x, out.subspan(first, count));
    }
    for (double& each : out) each *= 2 * kEarthRadiusM;
}

bool contains(const GeoBox& box, const GeoPoint& point) {
    if (!(point.lat < box.top_left.lat && point.lat > box.bottom_right.lat)) return false;
    const bool east = point.lon > box.top_left.lon;
    const bool west = point.lon < box.bottom_right.lon;
    return box.top_left.lon > box.bottom_right.lon ? east || west : east && west;
}

bool contains(const GeoRadius& circle, const GeoPoint& point) {
    // An estimate decides, except near the border. The margin covers its errors, and those that
    // rounding causes in the exact distance near the poles.
    const double reach =
        rough_sin(std::clamp(circle.radius_m * (0.5 / kEarthRadiusM / kRadian), 0.0, 90.0));
    const double beyond = rough_haversine(circle.center, point) - reach * reach;
    if (std::abs(beyond) > 1e-6 * reach * reach + 1e-15) return beyond < 0;
    return haversine_m(circle.center, point) < circle.radius_m;
}

bool contains(const GeoPolygon& polygon, const GeoPoint& point) {
    if (contains_as_written(polygon, point)) return true;
    // A polygon that crosses the antimeridian has longitudes beyond 180 degrees: test these, too.
    return contains_as_written(polygon, {point.lon - 360, point.lat}) ||
           contains_as_written(polygon, {point.lon + 360, point.lat});
}

std::vector<GeoBox> bounding_boxes(const GeoRadius& circle) {
    const double angle = circle.radius_m / kEarthRadiusM;
    const double lat_reach = angle / kRadian * (1 + 1e-9) + kSlackDegrees;
    const double north = circle.center.lat + lat_reach;
    const double south = circle.center.lat - lat_reach;
    double lon_reach = 360;  // if the circle contains a pole
    if (north < 90 && south > -90) {
        const double ratio = base::math::sin(angle) / base::math::cos(circle.center.lat * kRadian);
        if (ratio < 1) lon_reach = base::math::asin(ratio) / kRadian * (1 + 1e-9) + kSlackDegrees;
    }
    return wrap(circle.center.lon - lon_reach, circle.center.lon + lon_reach, south, north);
}

std::vector<GeoBox> bounding_boxes(const GeoPolygon& polygon) {
    if (polygon.exterior.empty()) return {};
    GeoPoint least = polygon.exterior[0];
    GeoPoint most = polygon.exterior[0];
    for (const GeoPoint& point : polygon.exterior) {
        least = {std::min(least.lon, point.lon), std::min(least.lat, point.lat)};
        most = {std::max(most.lon, point.lon), std::max(most.lat, point.lat)};
    }
    return wrap(least.lon, most.lon, least.lat, most.lat);
}

}  // namespace grape::index::field
