// Points and areas on the globe, as used by geo filters and geo indexes. Coordinates are in
// degrees, longitude first. Distances are great-circle distances (haversine) on a sphere with a
// radius of 6,371,008.8 m, the IUGG mean radius.
//
// Invariants: filters on payloads and on indexes both use these functions, so their results agree.
//
// Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "core/payload/payload.h"

namespace grape::index::field {

struct GeoPoint {
    double lon = 0, lat = 0;
};
// Points on the border are not in the box. The box crosses the antimeridian if top_left.lon is
// greater than bottom_right.lon.
struct GeoBox {
    GeoPoint top_left, bottom_right;
};
struct GeoRadius {
    GeoPoint center;
    double radius_m = 0;
};
// Each ring has at least four points, and the last one equals the first. Edges are straight lines
// in the plane of longitude and latitude. The borders of the polygon and of its holes are not part
// of it. Longitudes may be from -360 to 360, for polygons that cross the antimeridian.
struct GeoPolygon {
    std::vector<GeoPoint> exterior;
    std::vector<std::vector<GeoPoint>> interiors;
};

// Converts {"lon": number, "lat": number}. Returns nullopt for anything else, and for a longitude
// outside -180..180 or a latitude outside -90..90.
std::optional<GeoPoint> geo_point_of(payload::PayloadView value);
double haversine_m(const GeoPoint& a, const GeoPoint& b);
// The same for many points, with vectors. Both spans have the same size.
void haversine_m(const GeoPoint& a, std::span<const GeoPoint> others, std::span<double> out);
bool contains(const GeoBox& box, const GeoPoint& point);
bool contains(const GeoRadius& circle, const GeoPoint& point);
bool contains(const GeoPolygon& polygon, const GeoPoint& point);
// Boxes that together contain the area: one, or two if it reaches the antimeridian. Points on the
// border of a box can be inside the area, although contains() excludes them from the box.
inline std::vector<GeoBox> bounding_boxes(const GeoBox& box) {
    return {box};
}
std::vector<GeoBox> bounding_boxes(const GeoRadius& circle);
std::vector<GeoBox> bounding_boxes(const GeoPolygon& polygon);

}  // namespace grape::index::field
