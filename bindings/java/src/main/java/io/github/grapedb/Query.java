package io.github.grapedb;

import java.util.List;
import java.util.Map;

/** What to search for: a {@link Vector}, or one of the queries below. docs/search.md explains them. */
public class Query {
    final Object json;

    Query(Object json) {
        this.json = json;
    }

    /** Any query in its JSON form. Its values can be vectors and other queries:
     *  {@code Query.of(Map.of("nearest", Vector.of(1, 0), "mmr", Map.of("diversity", 0.5)))}. */
    public static Query of(Map<String, ?> query) {
        return new Query(query);
    }

    /** The vector of a point. The point itself is not in the results. */
    public static Query point(Object id) {
        return new Query(Ids.one(id));
    }

    /** Ranks points by words in the payload field {@code using}, which needs an index of the type
     *  {@code text}. */
    public static Query words(String words) {
        return of(Map.of("text", words));
    }

    /** Ranks points by the meaning of a question, with a bonus for names and other rare words.
     *  {@code meaning} is the vector of the question, or its text with a model. */
    public static Query ask(String question, Vector meaning) {
        return of(Map.of("ask", Map.of("text", question, "vector", meaning)));
    }

    /** Points that are similar to the positive examples, and not to the negative ones. Examples are
     *  vectors and points. */
    public static Query recommend(List<? extends Query> positive, List<? extends Query> negative) {
        return of(Map.of("recommend", Map.of("positive", positive, "negative", negative)));
    }

    /** Combines the results of the prefetches by their positions. A search counts more if it has a
     *  higher weight. */
    public static Query fusion(double... weights) {
        return of(weights.length == 0 ? Map.of("fusion", "rrf") : Map.of("rrf", Map.of("weights", weights)));
    }

    /** Computes scores from those of the prefetches and from payloads. docs/formulas.md describes the
     *  expressions. */
    public static Query formula(Map<String, ?> expression) {
        return of(Map.of("formula", expression));
    }
}
