package io.github.grapedb;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** A payload field, to create filters: {@code field("year").gte(1990)}.
 *
 *  <p>If the field is an array, one matching element is enough. No condition is true for a missing field,
 *  except {@link #isEmpty}, {@link #valuesCount} and negations. Values that are compared for their order are
 *  numbers, or dates: an object of {@code java.time}, or a string such as {@code "2024-02-29"}. */
public final class Field {
    private final String path;

    Field(String path) {
        this.path = path;
    }

    private Filter check(String kind, Object value) {
        return Filter.of(Map.of("key", path, kind, value));
    }

    /** Matches a string, an integer, a boolean or a number. Types must be the same: 1 does not equal
     *  {@code true} or {@code "1"}. */
    public Filter eq(Object value) {
        if (value instanceof Double || value instanceof Float || value instanceof BigDecimal || Json.isFloat(value)) {
            return range(Map.of("gte", value, "lte", value));
        }
        return check("match", Map.of("value", value));
    }

    /** The opposite of {@link #eq}. Also matches points without the field. */
    public Filter ne(Object value) {
        return Filter.of(Map.of("must_not", eq(value)));
    }

    /** Matches greater values. */
    public Filter gt(Object value) {
        return range(Map.of("gt", value));
    }

    /** Matches greater and equal values. */
    public Filter gte(Object value) {
        return range(Map.of("gte", value));
    }

    /** Matches smaller values. */
    public Filter lt(Object value) {
        return range(Map.of("lt", value));
    }

    /** Matches smaller and equal values. */
    public Filter lte(Object value) {
        return range(Map.of("lte", value));
    }

    /** Matches a value within all bounds, which are {@code gt}, {@code gte}, {@code lt} and {@code lte}:
     *  {@code field("year").range(Map.of("gte", 1990, "lt", 2000))}. */
    public Filter range(Map<String, ?> bounds) {
        return check("range", bounds);
    }

    /** Matches any of the values: strings or integers, or one collection of them. */
    public Filter in(Object... values) {
        return check("match", Map.of("any", listOf(values)));
    }

    /** Matches values other than these. */
    public Filter notIn(Object... values) {
        return check("match", Map.of("except", listOf(values)));
    }

    private static List<?> listOf(Object[] values) {
        boolean isOneCollection = values.length == 1 && values[0] instanceof java.util.Collection;
        return Arrays.asList(isOneCollection ? ((java.util.Collection<?>) values[0]).toArray() : values);
    }

    /** Matches texts that contain all words. */
    public Filter text(String words) {
        return check("match", Map.of("text", words));
    }

    /** Matches texts that contain at least one of the words. */
    public Filter textAny(String words) {
        return check("match", Map.of("text_any", words));
    }

    /** Matches texts that contain the words in the same order. */
    public Filter phrase(String words) {
        return check("match", Map.of("phrase", words));
    }

    /** Matches strings that start with {@code text}. */
    public Filter prefix(String text) {
        return check("match", Map.of("prefix", text));
    }

    /** Matches strings that contain {@code text}. */
    public Filter substring(String text) {
        return check("match", Map.of("substring", text));
    }

    /** Matches whole strings. {@code *} stands for any characters and {@code ?} for one; a backslash
     *  escapes them. */
    public Filter wildcard(String pattern) {
        return check("match", Map.of("wildcard", pattern));
    }

    /** Matches geographic points less than {@code radius} metres from {@code center}. */
    public Filter geoRadius(GeoPoint center, double radius) {
        return check("geo_radius", Map.of("center", center.json(), "radius", radius));
    }

    /** Matches geographic points inside the box. */
    public Filter geoBoundingBox(GeoPoint topLeft, GeoPoint bottomRight) {
        return check("geo_bounding_box", Map.of("top_left", topLeft.json(), "bottom_right", bottomRight.json()));
    }

    /** Matches geographic points inside the ring {@code exterior} and outside of all {@code interiors}. The
     *  last point of a ring equals the first. */
    @SafeVarargs
    public final Filter geoPolygon(List<GeoPoint> exterior, List<GeoPoint>... interiors) {
        return check("geo_polygon", Map.of("exterior", ring(exterior),
                "interiors", Lists.map(Arrays.asList(interiors), Field::ring)));
    }

    private static Map<String, ?> ring(List<GeoPoint> points) {
        return Map.of("points", Lists.map(points, GeoPoint::json));
    }

    /** Matches fields whose number of values is within the bounds, as in {@link #range}. An array counts its
     *  elements, a missing field counts 0, any other value 1. */
    public Filter valuesCount(Map<String, Integer> bounds) {
        return check("values_count", bounds);
    }

    /** Matches points where the field is missing, null or an empty array. */
    public Filter isEmpty() {
        return Filter.of(Map.of("is_empty", Map.of("key", path)));
    }

    /** Matches points where the field is null, or an array that contains null. */
    public Filter isNull() {
        return Filter.of(Map.of("is_null", Map.of("key", path)));
    }

    /** Matches points where the field is an array with at least one object that matches the whole filter.
     *  Paths in the filter start at the object. */
    public Filter nested(Filter filter) {
        return Filter.of(Map.of("nested", Map.of("key", path, "filter", filter)));
    }
}
