package io.github.grapedb;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A condition on points. Comparisons of a {@link Field} create filters:
 *
 *  <pre>{@code
 *  import static io.github.grapedb.Filter.field;
 *
 *  Filter recent = field("year").gte(2020).and(field("kind").eq("novel").not());
 *  }</pre>
 *
 *  <p>Filters are immutable. */
public final class Filter {
    private static final Set<String> CLAUSES = Set.of("must", "should", "must_not", "min_should");

    private final Map<String, ?> json;

    private Filter(Map<String, ?> json) {
        this.json = json;
    }

    /** Returns a payload field, to compare it. The path can also lead into objects and arrays:
     *  {@code source.page}, {@code parts[].name}, {@code rows[3]}. */
    public static Field field(String path) {
        return new Field(path);
    }

    /** Any filter in its JSON form, which docs/filters.md describes. An empty map matches all points. */
    public static Filter of(Map<String, ?> json) {
        return new Filter(json);
    }

    /** A filter in its text form, which docs/filters.md describes: {@code "year >= 1990 and kind = noun"}. */
    public static Filter where(String text) {
        return of(Map.of("must", List.of(text)));
    }

    /** Matches points that match both filters. */
    public Filter and(Filter other) {
        return combine("must", other);
    }

    /** Matches points that match at least one of the filters. */
    public Filter or(Filter other) {
        return combine("should", other);
    }

    /** Matches points that do not match the filter. */
    public Filter not() {
        return of(Map.of("must_not", List.of(json)));
    }

    /** Matches points for which at least {@code count} of the conditions are true. */
    public static Filter minShould(int count, Filter... conditions) {
        if (conditions.length == 0 && count > 0) {
            return of(Map.of()).not(); // An empty clause would match all points.
        }
        List<?> list = Lists.map(Arrays.asList(conditions), each -> each.json);
        return of(Map.of("min_should", Map.of("conditions", list, "min_count", count)));
    }

    /** Matches points with these ids. */
    public static Filter hasId(long... ids) {
        return of(Map.of("has_id", ids));
    }

    /** Matches points with these ids: numbers, UUIDs and strings. */
    public static Filter hasId(List<?> ids) {
        return of(Map.of("has_id", ids));
    }

    /** Matches points that have this vector; {@code ""} is the unnamed vector. */
    public static Filter hasVector(String name) {
        return of(Map.of("has_vector", name));
    }

    /** Matches one of {@code total} disjoint parts of all points. A hash of the id determines the part of a
     *  point. */
    public static Filter slice(int total, int index) {
        return of(Map.of("slice", Map.of("total", total, "index", index)));
    }

    private Filter combine(String clause, Filter other) {
        List<Object> conditions = new ArrayList<>(conditions(clause));
        conditions.addAll(other.conditions(clause));
        return of(Map.of(clause, conditions));
    }

    /** Returns the conditions of the clause if the filter has no other one, otherwise the filter. */
    private List<?> conditions(String clause) {
        boolean isClause = json.size() == 1 && json.get(clause) instanceof List<?> list && !list.isEmpty();
        return isClause ? (List<?>) json.get(clause) : List.of(json);
    }

    /** Returns the JSON form of the whole filter. A single condition becomes a clause. */
    Map<String, ?> clauses() {
        return CLAUSES.containsAll(json.keySet()) ? json : Map.of("must", List.of(json));
    }

    @Override
    public String toString() {
        return "Filter" + clauses();
    }
}
