package io.github.grapedb;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Checks the filter that selects the points of a write; see docs/languages.md. */
final class SelectionFilter {
    private SelectionFilter() {}

    /** Returns the filter, or throws if writes refuse it. */
    static Filter checked(Filter filter) {
        if (Json.plain(filter) instanceof Map<?, ?> plain && !plain.isEmpty()) {
            refuseMissingValues(plain, "filter");
            if (matches(plain, false)) {
                throw GrapeException.invalid("filter: matches all points; use Filter.of(Map.of()) if that is intended");
            }
        }
        return filter;
    }

    /** Refuses an empty list of alternatives, a range without bounds, an object whose members are all null,
     *  and a nested filter that is always true. */
    private static void refuseMissingValues(Object part, String where) {
        boolean isMissing = false;
        if (part instanceof Map<?, ?> map) {
            boolean needsValue = !map.isEmpty() || where.endsWith(".range") || where.endsWith(".values_count");
            boolean isAlwaysTrue = where.endsWith(".nested.filter") && matches(map, false);
            isMissing = needsValue && (isAlwaysTrue || map.values().stream().allMatch(Objects::isNull));
            map.forEach((name, value) -> refuseMissingValues(value, where + "." + name));
        } else if (part instanceof List<?> items) {
            isMissing = items.isEmpty() && (where.endsWith(".should") || where.endsWith(".conditions"));
            items.forEach(item -> refuseMissingValues(item, where));
        }
        if (isMissing) {
            throw GrapeException.invalid(where + ": has no value that restricts the points");
        }
    }

    /** Evaluates a filter as if each condition had the result {@code assumed}, and the opposite in
     *  {@code must_not}. If a filter is true even when {@code assumed} is false, it matches all points. */
    private static boolean matches(Object part, boolean assumed) {
        if (!(part instanceof Map<?, ?> filter) || !Filter.CLAUSES.containsAll(filter.keySet())) {
            return assumed;
        }
        Map<?, ?> minShould = filter.get("min_should") instanceof Map<?, ?> map ? map : Map.of();
        long minCount = minShould.get("min_count") instanceof Long number ? number : 1;
        return count(filter.get("must"), assumed) == conditions(filter.get("must")).size()
                && count(filter.get("must_not"), !assumed) == 0
                && (filter.get("should") == null || count(filter.get("should"), assumed) > 0)
                && (minShould.isEmpty() || count(minShould.get("conditions"), assumed) >= minCount);
    }

    private static long count(Object clause, boolean assumed) {
        return conditions(clause).stream().filter(each -> matches(each, assumed)).count();
    }

    private static List<?> conditions(Object clause) {
        if (clause == null) {
            return List.of();
        }
        return clause instanceof List<?> list ? list : List.of(clause);
    }
}
