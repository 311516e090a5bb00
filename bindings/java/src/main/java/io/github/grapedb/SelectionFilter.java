package io.github.grapedb;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;

/** Checks the filter that selects the points of a write. */
final class SelectionFilter {
    private static final Set<String> LISTS_OF_CONDITIONS = Set.of("must", "should", "must_not", "conditions");

    private SelectionFilter() {}

    /** Returns the filter, unless it has a part whose bounds or conditions are all missing. */
    static Filter checked(Filter filter) {
        check(filter, "filter", 0);
        return filter;
    }

    private static void check(Object part, String where, int depth) {
        if (depth > JsonReader.DEPTH_MAX) {
            throw GrapeException.invalid("filter: too many nested values");
        }
        if (part instanceof Filter filter) {
            check(filter.clauses(), where, depth);
        } else if (part instanceof Map<?, ?> map) {
            boolean needsValue = !map.isEmpty() || where.endsWith(".range") || where.endsWith(".values_count");
            if (needsValue && map.entrySet().stream().noneMatch(SelectionFilter::restricts)) {
                throw GrapeException.invalid(
                        where + ": has no value that restricts the points; use Filter.of(Map.of()) to select all");
            }
            map.forEach((name, value) -> check(value, where + "." + name, depth + 1));
        } else if (listed(part) instanceof java.util.Collection<?> items) {
            items.forEach(item -> check(item, where, depth + 1));
        }
    }

    /** Returns whether a member of an object in a filter can exclude points. */
    private static boolean restricts(Map.Entry<?, ?> member) {
        String name = String.valueOf(member.getKey());
        if (LISTS_OF_CONDITIONS.contains(name) && listed(member.getValue()) instanceof Iterable<?> items) {
            return items.iterator().hasNext();
        }
        return member.getValue() != null && !name.equals("min_count");
    }

    private static Object listed(Object value) {
        return value instanceof Object[] items ? Arrays.asList(items) : value;
    }
}
