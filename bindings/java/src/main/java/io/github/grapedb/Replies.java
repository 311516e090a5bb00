package io.github.grapedb;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Converts replies to the results of methods: replies with points, and the {@code result} of others. */
final class Replies {
    private Replies() {}

    // --- replies with points; make_points() in native code describes the arrays ---

    static List<Point> points(Object[] reply) {
        return ((Columns) reply[0]).points();
    }

    static List<List<Point>> lists(Object[] reply) {
        List<List<Point>> lists = new ArrayList<>(reply.length);
        for (Object columns : reply) {
            lists.add(((Columns) columns).points());
        }
        return lists;
    }

    static Page page(Object[] reply) {
        return new Page(points(reply), reply[1] == null ? null : value(reply[1]));
    }

    static List<Group> groups(Object[] reply) {
        List<Group> groups = new ArrayList<>(reply.length / 3);
        for (int i = 0; i < reply.length; i += 3) {
            Point lookup = reply[i + 2] == null ? null : ((Columns) reply[i + 2]).points().get(0);
            groups.add(new Group(value(reply[i]), ((Columns) reply[i + 1]).points(), lookup));
        }
        return groups;
    }

    private static Object value(Object text) {
        return Columns.value(new String((byte[]) text, StandardCharsets.UTF_8));
    }

    // --- JSON ---

    static Void nothing(Object result) {
        return null;
    }

    static boolean flag(Object result) {
        return (Boolean) result;
    }

    @SuppressWarnings("unchecked")
    static Map<String, Object> map(Object result) {
        return (Map<String, Object>) result;
    }

    /** Returns a function that returns this member of the result. */
    static <T> Function<Object, T> member(String name, Class<T> type) {
        return result -> type.cast(map(result).get(name));
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> items(Object result, String name) {
        return (List<Map<String, Object>>) map(result).get(name);
    }

    static Written written(Object result) {
        Map<String, Object> members = map(result);
        return new Written((Long) members.get("operation_id"), (Long) members.get("points"),
                Boolean.TRUE.equals(members.get("repeated")));
    }

    static List<String> names(Object result) {
        return Lists.map(items(result, "collections"), each -> (String) each.get("name"));
    }

    static Map<String, String> aliases(Object result) {
        Map<String, String> aliases = new LinkedHashMap<>();
        items(result, "aliases").forEach(
                each -> aliases.put((String) each.get("alias_name"), (String) each.get("collection_name")));
        return aliases;
    }

    static List<FacetValue> facet(Object result) {
        return Lists.map(items(result, "hits"), each -> new FacetValue(each.get("value"), (Long) each.get("count")));
    }

    static Numbers numbers(Object result) {
        Map<String, Object> members = map(result);
        List<Bucket> buckets = Lists.map(items(result, "buckets"),
                each -> new Bucket((Number) each.get("start"), (Long) each.get("count")));
        return new Numbers((Long) members.get("count"), (Number) members.get("min"), (Number) members.get("max"),
                (Number) members.get("sum"), buckets);
    }

    static Changes changes(Object result) {
        return new Changes(Lists.map(items(result, "commits"), Replies::commit), (String) map(result).get("position"));
    }

    private static Commit commit(Map<String, Object> members) {
        return new Commit((Long) members.get("version"), (Long) members.get("commit"),
                (List<?>) members.get("upserted"), (List<?>) members.get("deleted"),
                flag(members.get("vector_deleted")), flag(members.get("complete")));
    }

    static PairPage pairPage(Object result) {
        Map<String, Object> page = map(result);
        List<?> a = (List<?>) page.get("a");
        List<?> b = (List<?>) page.get("b");
        List<Pair> pairs = new ArrayList<>();
        for (Object score : (List<?>) page.get("scores")) {
            pairs.add(new Pair(a.get(pairs.size()), b.get(pairs.size()), ((Number) score).doubleValue()));
        }
        return new PairPage(pairs, page.get("next_page_offset"));
    }

    static List<Pair> pairs(Object result) {
        return Lists.map(items(result, "pairs"),
                each -> new Pair(each.get("a"), each.get("b"), ((Number) each.get("score")).doubleValue()));
    }
}
