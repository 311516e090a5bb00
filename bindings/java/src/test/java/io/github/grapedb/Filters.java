package io.github.grapedb;

import static io.github.grapedb.Calls.call;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Builds filters with the classes Field and Filter from their JSON form. */
final class Filters {
    private static final Map<String, String> MATCHES = Map.of("value", "eq", "text", "text", "text_any", "textAny",
            "phrase", "phrase", "prefix", "prefix", "substring", "substring", "wildcard", "wildcard");

    private Filters() {}

    /** Returns a filter that combines all clauses, or an empty one. */
    static Filter make(Map<String, Object> json) {
        List<Filter> parts = new ArrayList<>();
        json.forEach((clause, value) -> {
            boolean isCounted = clause.equals("min_should");
            Object list = isCounted ? Replies.map(value).get("conditions") : value;
            List<Filter> conditions = (list instanceof List<?> items ? items : List.of(list)).stream()
                    .map(each -> each instanceof String text ? Filter.where(text) : condition(Replies.map(each)))
                    .toList();
            if (isCounted) {
                int count = ((Long) Replies.map(value).get("min_count")).intValue();
                parts.add((Filter) call(Filter.class, "minShould", count, conditions.toArray(new Filter[0])));
            } else if (clause.equals("must_not")) {
                conditions.forEach(each -> parts.add((Filter) call(each, "not")));
            } else {
                conditions.stream().reduce((a, b) -> combine(a, clause.equals("must") ? "and" : "or", b))
                        .ifPresent(parts::add);
            }
        });
        return parts.stream().reduce((a, b) -> combine(a, "and", b)).orElseGet(() -> Filter.of(Map.of()));
    }

    private static Filter combine(Filter a, String method, Filter b) {
        return (Filter) call(a, method, b);
    }

    private static Filter condition(Map<String, Object> json) {
        String kind = json.keySet().iterator().next();
        Object value = json.get(kind);
        Map<String, Object> inner = value instanceof Map<?, ?> ? Replies.map(value) : Map.of();
        if (Set.of("must", "should", "min_should").contains(kind) || kind.equals("must_not") && !isEqual(value)) {
            return make(json);
        }
        return (Filter) switch (kind) {
            case "must_not" -> call(field(inner), "ne", Replies.map(inner.get("match")).get("value"));
            case "nested" -> call(field(inner), "nested", make(Replies.map(inner.get("filter"))));
            case "has_id" -> call(Filter.class, "hasId", Arguments.ids(value));
            case "has_vector" -> call(Filter.class, "hasVector", value);
            case "slice" -> call(Filter.class, "slice", integer(inner.get("total")), integer(inner.get("index")));
            case "is_empty" -> call(field(inner), "isEmpty");
            case "is_null" -> call(field(inner), "isNull");
            default -> json.size() == 2 && json.containsKey("key") ? check(json) : call(Filter.class, "of", json);
        };
    }

    private static boolean isEqual(Object condition) {
        return condition instanceof Map<?, ?> map && map.get("match") instanceof Map<?, ?> match
                && match.containsKey("value");
    }

    private static Object integer(Object value) {
        return value instanceof Long number ? (Object) number.intValue() : value;
    }

    private static Object field(Map<String, Object> json) {
        return call(Filter.class, "field", json.get("key"));
    }

    private static Object check(Map<String, Object> json) {
        String kind = json.keySet().stream().filter(each -> !each.equals("key")).findFirst().orElseThrow();
        if (!(json.get(kind) instanceof Map<?, ?>)) {
            return call(Filter.class, "of", json);
        }
        Map<String, Object> value = Replies.map(json.get(kind));
        String first = value.isEmpty() ? "" : value.keySet().iterator().next();
        Object field = field(json);
        switch (kind) {
            case "match":
                if (first.equals("any") || first.equals("except")) {
                    Object values = value.get(first);
                    return values instanceof List<?> list
                            ? call(field, first.equals("any") ? "in" : "notIn", (Object) list.toArray())
                            : call(Filter.class, "of", json);
                }
                return value.size() == 1 && MATCHES.containsKey(first)
                        ? call(field, MATCHES.get(first), value.get(first)) : call(Filter.class, "of", json);
            case "range":
                return value.size() == 1 ? call(field, first, value.get(first)) : call(field, "range", value);
            case "values_count":
                return call(field, "valuesCount", value);
            case "geo_radius":
                return call(field, "geoRadius", point(value.get("center")), number(value.get("radius")));
            case "geo_bounding_box":
                return call(field, "geoBoundingBox", point(value.get("top_left")), point(value.get("bottom_right")));
            case "geo_polygon":
                List<?> interiors = (List<?>) value.getOrDefault("interiors", List.of());
                return call(field, "geoPolygon", ring(value.get("exterior")),
                        interiors.stream().map(Filters::ring).toArray(List<?>[]::new));
            default:
                return call(Filter.class, "of", json);
        }
    }

    private static double number(Object value) {
        return ((Number) value).doubleValue();
    }

    private static GeoPoint point(Object json) {
        return new GeoPoint(number(Replies.map(json).get("lon")), number(Replies.map(json).get("lat")));
    }

    private static List<GeoPoint> ring(Object json) {
        return ((List<?>) Replies.map(json).get("points")).stream().map(Filters::point).toList();
    }
}
