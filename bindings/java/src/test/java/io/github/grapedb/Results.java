package io.github.grapedb;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts the results of methods to the JSON form of docs/requests.md. */
final class Results {
    private Results() {}

    /** Returns an object with these members, some of which may be null. */
    private static Map<String, Object> object(Object... namesAndValues) {
        Map<String, Object> object = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            object.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return object;
    }

    static Object convert(String call, Object result) {
        return switch (call) {
            case "create_collection", "update_collection", "rename_collection", "copy_collection", "update_aliases",
                 "create_field_index", "delete_field_index" -> true;
            case "get_collections" -> object("collections",
                    ((List<?>) result).stream().map(each -> object("name", each)).toList());
            case "get_collection_aliases" -> object("aliases", Replies.map(result).entrySet().stream()
                    .map(each -> object("alias_name", each.getKey(), "collection_name", each.getValue())).toList());
            case "collection_exists" -> object("exists", result);
            case "count_points" -> object("count", result);
            case "commit_transaction" -> object("commit", result);
            case "query_points" -> object("points", value(result));
            case "query_batch_points" -> ((List<?>) result).stream().map(each -> object("points", value(each)))
                    .toList();
            case "query_points_groups" -> object("groups", value(result));
            case "search_matrix_pairs" -> object("pairs", value(result));
            case "facet" -> object("hits", value(result));
            default -> value(result);
        };
    }

    private static Object value(Object result) {
        if (result instanceof List<?> list) {
            return list.stream().map(Results::value).toList();
        }
        if (result instanceof Point point) {
            return point(point);
        }
        if (result instanceof Page page) {
            return object("points", value(page.points()), "next_page_offset", page.next());
        }
        if (result instanceof PairPage page) {
            return object("a", Lists.map(page.pairs(), Pair::a), "b", Lists.map(page.pairs(), Pair::b),
                    "scores", Lists.map(page.pairs(), Pair::score));
        }
        if (result instanceof Group group) {
            return object("id", group.value(), "hits", value(group.hits()), "lookup", value(group.lookup()));
        }
        if (result instanceof Written written) {
            return object("operation_id", written.version(), "points", written.points(),
                    "repeated", written.repeated());
        }
        if (result instanceof FacetValue facet) {
            return object("value", facet.value(), "count", facet.points());
        }
        if (result instanceof Numbers numbers) {
            return object("count", numbers.count(), "min", numbers.min(), "max", numbers.max(), "sum", numbers.sum(),
                    "buckets", value(numbers.buckets()));
        }
        if (result instanceof Bucket bucket) {
            return object("start", bucket.start(), "count", bucket.count());
        }
        if (result instanceof Changes changes) {
            return object("commits", value(changes.commits()), "position", changes.position());
        }
        if (result instanceof Commit commit) {
            return object("version", commit.version(), "commit", commit.commit(), "upserted", commit.upserted(),
                    "deleted", commit.deleted(), "vector_deleted", commit.vectorDeleted(),
                    "complete", commit.complete());
        }
        if (result instanceof Pair pair) {
            return object("a", pair.a(), "b", pair.b(), "score", pair.score());
        }
        return result;
    }

    private static Object point(Point point) {
        Map<String, Object> vectors = new HashMap<>();
        point.vectors().forEach((name, vector) -> vectors.put(name, vector(vector)));
        boolean isUnnamed = vectors.keySet().equals(java.util.Set.of(""));
        return object("id", point.id(), "version", point.version(), "score", (double) point.score(),
                "payload", point.payload(), "order_value", point.orderValue(),
                "vector", isUnnamed ? vectors.get("") : vectors);
    }

    private static Object vector(Object vector) {
        if (vector instanceof SparseVector sparse) {
            List<Object> indices = new ArrayList<>();
            for (int index : sparse.indices()) {
                indices.add((long) index);
            }
            return object("indices", indices, "values", vector(sparse.values()));
        }
        List<Object> values = new ArrayList<>();
        if (vector instanceof float[][] rows) {
            for (float[] row : rows) {
                values.add(vector(row));
            }
        } else {
            for (float value : (float[]) vector) {
                values.add((double) value);
            }
        }
        return values;
    }
}
