package io.github.grapedb.langchain4j;

import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.exception.UnsupportedFeatureException;
import dev.langchain4j.store.embedding.filter.comparison.ContainsString;
import dev.langchain4j.store.embedding.filter.comparison.IsEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsGreaterThan;
import dev.langchain4j.store.embedding.filter.comparison.IsGreaterThanOrEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsIn;
import dev.langchain4j.store.embedding.filter.comparison.IsLessThan;
import dev.langchain4j.store.embedding.filter.comparison.IsLessThanOrEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsNotEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsNotIn;
import dev.langchain4j.store.embedding.filter.logical.And;
import dev.langchain4j.store.embedding.filter.logical.Not;
import dev.langchain4j.store.embedding.filter.logical.Or;
import io.github.grapedb.FacetValue;
import io.github.grapedb.Field;
import io.github.grapedb.Filter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;

/** Translates the filters of LangChain4j. */
final class Filters {
    /** Returns all values that a payload field has in the collection. */
    interface Values {
        List<FacetValue> of(String path);
    }

    private final Values values;
    /** Whether the filter is inside an odd number of negations. */
    private final boolean isNegated;

    private Filters(Values values, boolean isNegated) {
        this.values = values;
        this.isNegated = isNegated;
    }

    static Filter translate(dev.langchain4j.store.embedding.filter.Filter filter, Values values) {
        return new Filters(values, false).of(filter);
    }

    private Filter of(dev.langchain4j.store.embedding.filter.Filter filter) {
        if (filter instanceof And and) {
            return of(and.left()).and(of(and.right()));
        } else if (filter instanceof Or or) {
            return of(or.left()).or(of(or.right()));
        } else if (filter instanceof Not not) {
            return new Filters(values, !isNegated).of(not.expression()).not();
        } else if (filter instanceof IsEqualTo is) {
            return anyOf(field(is.key()), List.of(is.comparisonValue()));
        } else if (filter instanceof IsNotEqualTo is) {
            return anyOf(field(is.key()), List.of(is.comparisonValue())).not();
        } else if (filter instanceof IsIn is) {
            return anyOf(field(is.key()), is.comparisonValues());
        } else if (filter instanceof IsNotIn is) {
            return anyOf(field(is.key()), is.comparisonValues()).not();
        } else if (filter instanceof ContainsString is) {
            return field(is.key()).substring(is.comparisonValue());
        } else if (filter instanceof IsGreaterThan is) {
            return range(is, is.key(), "gt", is.comparisonValue());
        } else if (filter instanceof IsGreaterThanOrEqualTo is) {
            return range(is, is.key(), "gte", is.comparisonValue());
        } else if (filter instanceof IsLessThan is) {
            return range(is, is.key(), "lt", is.comparisonValue());
        } else if (filter instanceof IsLessThanOrEqualTo is) {
            return range(is, is.key(), "lte", is.comparisonValue());
        }
        throw new UnsupportedFeatureException("filter: Grape cannot evaluate a " + filter.getClass().getName());
    }

    private static String path(String key) {
        if (key.contains("\"") || key.contains("\\")) {
            throw new IllegalArgumentException("filter: the key '" + key + "' has a quotation mark or a backslash");
        }
        return "metadata.\"" + key + "\"";
    }

    private static Field field(String key) {
        return Filter.field(path(key));
    }

    /** Only texts and whole numbers can be in a list. */
    private static Filter anyOf(Field field, Collection<?> wanted) {
        List<Object> listed = new ArrayList<>();
        List<String> uuids = new ArrayList<>();
        List<Filter> choices = new ArrayList<>();
        for (Object value : wanted) {
            if (value instanceof UUID || (value instanceof String text && Spellings.parse(text) != null)) {
                uuids.add(value.toString());
            } else if (value instanceof String || value instanceof Long || value instanceof Integer) {
                listed.add(value);
            } else {
                choices.add(field.eq(value));
            }
        }
        if (!listed.isEmpty()) {
            choices.add(listed.size() == 1 ? field.eq(listed.get(0)) : field.in(listed));
        }
        choices.addAll(Spellings.exactly(field, uuids));
        return choices.size() == 1 ? choices.get(0) : Filter.of(Map.of("should", choices));
    }

    /** Grape orders only numbers and dates. So for a text or a UUID, the condition lists values that the field has. A
     *  value that is written in between is in no list, and must not make the whole filter match: a removal would
     *  delete it. */
    private Filter range(dev.langchain4j.store.embedding.filter.Filter filter, String key, String kind, Object bound) {
        Field field = field(key);
        if (!(bound instanceof String || bound instanceof UUID)) {
            return field.range(Map.of(kind, bound));
        }
        Predicate<Object> isListed = value -> filter.test(Metadata.from(Map.of(key, value))) != isNegated;
        List<Object> listed = new ArrayList<>();
        List<UUID> uuids = new ArrayList<>();
        for (FacetValue each : values.of(path(key))) {
            if (each.value() instanceof String text) {
                UUID uuid = Spellings.parse(text);
                if (bound instanceof UUID) {
                    if (uuid == null ? isNegated : isListed.test(uuid)) {
                        listed.add(text);
                    }
                } else if (uuid != null) { // The facet may have another spelling than the payloads.
                    uuids.add(uuid);
                } else if (isListed.test(text)) {
                    listed.add(text);
                }
            }
        }
        // A removal refuses an empty list as a likely mistake, so a range without numbers takes its place.
        Filter found = listed.isEmpty() ? field.range(Map.of("gt", 0, "lt", 0)) : field.in(listed);
        List<String> prefixes = Spellings.prefixes(uuids, bound.toString(), isListed::test);
        if (!prefixes.isEmpty()) {
            Filter spelled = Filter.of(Map.of("should", prefixes.stream().map(field::prefix).toList()));
            found = found.or(field.in(uuids).and(spelled));
        }
        return isNegated ? field.wildcard("*").and(found.not()) : found;
    }
}
