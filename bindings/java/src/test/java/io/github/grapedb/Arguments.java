package io.github.grapedb;

import static io.github.grapedb.Calls.call;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Converts the arguments of a call in JSON to the options of a method. */
final class Arguments {
    private Arguments() {}

    /** Returns a function that sets all of these options. */
    static Consumer<Object> options(Map<String, Object> members) {
        return options -> members.forEach((name, value) -> {
            if (value != null) {
                set(options, name, value);
            }
        });
    }

    /** Calls the method of the option that accepts the value. */
    private static void set(Object options, String name, Object value) {
        List<Method> methods = Arrays.stream(options.getClass().getMethods())
                .filter(each -> each.getName().equals(camel(name)))
                .sorted(Comparator.comparing(each -> -each.getParameterCount())).toList();
        for (Method method : methods) {
            Type[] types = method.getGenericParameterTypes();
            if (types.length == 2 && value instanceof Map<?, ?> entries && !entries.containsKey("size")) {
                entries.forEach((key, each) -> Calls.invoke(method, options, key, convert(types[1], each)));
                return;
            }
            Object argument = types.length == 1 ? convert(types[0], value) : null;
            if (argument != null) {
                Calls.invoke(method, options, argument);
                return;
            }
        }
        throw new Calls.Impossible(options.getClass().getSimpleName() + "." + camel(name) + " does not accept "
                + value);
    }

    static String camel(String name) {
        String[] words = name.split("_");
        for (int i = 1; i < words.length; i++) {
            words[i] = words[i].substring(0, 1).toUpperCase() + words[i].substring(1);
        }
        return String.join("", words);
    }

    /** Returns the value with this type, or null if it has no such form. */
    private static Object convert(Type type, Object value) {
        if (type instanceof GenericArrayType) { // of Consumer
            List<?> items = value instanceof List<?> list ? list : List.of(value);
            return items.stream().map(each -> options(Replies.map(each))).toArray(Consumer<?>[]::new);
        }
        if (type instanceof ParameterizedType generic) {
            return convertGeneric(generic, value);
        }
        Class<?> simple = (Class<?>) type;
        if (simple.isEnum()) {
            return Arrays.stream(simple.getEnumConstants()).filter(each -> each.toString().equals(value))
                    .findFirst().orElse(null);
        }
        return switch (simple.getSimpleName()) {
            case "long" -> value instanceof Long ? value : null;
            case "double" -> value instanceof Number number ? (Object) number.doubleValue() : null;
            case "boolean" -> value instanceof Boolean ? value : null;
            case "String" -> value instanceof String ? value : null;
            case "String[]" -> value instanceof List<?> list ? texts(list) : null;
            case "Object" -> value;
            case "long[]" -> ids(value) instanceof long[] ids ? ids : null;
            case "float[]" -> floats(value);
            case "Filter" -> value instanceof Map<?, ?> ? Filters.make(Replies.map(value))
                    : value instanceof String text ? Calls.call(Filter.class, "where", text) : null;
            case "Vector" -> vector(value);
            case "Query" -> floats(value) == null ? query(value) : null;
            case "Batch" -> batch(Replies.map(value));
            case "Durability" -> durability(value);
            case "AliasAction[]" -> ((List<?>) value).stream().map(Arguments::aliasAction)
                    .toArray(AliasAction[]::new);
            case "PointOperation[]" -> ((List<?>) value).stream().map(Arguments::operation)
                    .toArray(PointOperation[]::new);
            default -> null;
        };
    }

    private static Object convertGeneric(ParameterizedType type, Object value) {
        if (type.getRawType() == Consumer.class) {
            return value instanceof Map<?, ?> ? options(Replies.map(value)) : null;
        }
        if (type.getRawType() == Map.class) {
            boolean isPlain = !type.getActualTypeArguments()[1].equals(Vector.class);
            return value instanceof Map<?, ?> map && (isPlain || vector(value) == null) ? isPlain ? map : vectors(map)
                    : null;
        }
        boolean areIds = !(type.getActualTypeArguments()[0] instanceof Class<?>);
        return areIds && ids(value) instanceof List<?> ids ? ids : null;
    }

    private static String[] texts(List<?> list) {
        return list.stream().allMatch(String.class::isInstance) ? list.toArray(new String[0]) : null;
    }

    /** Returns a long[] if all ids are numbers, otherwise a list. */
    static Object ids(Object value) {
        boolean areNumbers = value instanceof List<?> list && !list.isEmpty()
                && list.stream().allMatch(each -> each instanceof Long);
        return areNumbers ? ((List<?>) value).stream().mapToLong(each -> (Long) each).toArray() : value;
    }

    /** Returns null if the value is not a list of numbers. */
    private static float[] floats(Object value) {
        if (!(value instanceof List<?> list) || !list.stream().allMatch(Number.class::isInstance)) {
            return null;
        }
        float[] floats = new float[list.size()];
        for (int i = 0; i < floats.length; i++) {
            floats[i] = ((Number) list.get(i)).floatValue();
        }
        return floats;
    }

    /** Returns null if one of the values is not a list of numbers. */
    private static float[][] rows(Object value) {
        if (!(value instanceof List<?> list)) {
            return null;
        }
        float[][] rows = list.stream().map(Arguments::floats).toArray(float[][]::new);
        return Arrays.asList(rows).contains(null) ? null : rows;
    }

    /** Returns null if the value is not a vector. */
    private static Vector vector(Object value) {
        if (floats(value) != null) {
            return (Vector) call(Vector.class, "of", floats(value));
        }
        if (rows(value) != null) {
            return (Vector) call(Vector.class, "multi", (Object) rows(value));
        }
        if (!(value instanceof Map<?, ?> map)) {
            return null;
        }
        if (map.keySet().equals(java.util.Set.of("text", "model"))) {
            return (Vector) call(Vector.class, "text", map.get("text"), map.get("model"));
        }
        if (map.get("indices") instanceof List<?> indices) {
            return (Vector) call(Vector.class, "sparse", indices.stream().mapToInt(each -> ((Long) each).intValue())
                    .toArray(), floats(map.get("values")));
        }
        return null;
    }

    private static Map<String, Vector> vectors(Map<?, ?> named) {
        Map<String, Vector> vectors = new java.util.HashMap<>();
        named.forEach((name, value) -> vectors.put((String) name, vector(value)));
        return vectors;
    }

    private static Object query(Object value) {
        Vector vector = vector(value);
        if (vector != null) {
            return vector;
        }
        if (!(value instanceof Map<?, ?>)) {
            return value instanceof List<?> ? null : call(Query.class, "point", value);
        }
        Map<String, Object> map = Replies.map(value);
        String kind = map.keySet().iterator().next();
        Object inner = map.get(kind);
        Map<String, Object> members = inner instanceof Map<?, ?> ? Replies.map(inner) : Map.of();
        if (kind.equals("text") && inner instanceof String) {
            return call(Query.class, "words", inner);
        }
        if (kind.equals("recommend") && members.keySet().equals(java.util.Set.of("positive", "negative"))) {
            return call(Query.class, "recommend", examples(members, "positive"), examples(members, "negative"));
        }
        if (kind.equals("ask") && members.keySet().equals(java.util.Set.of("text", "vector"))) {
            return call(Query.class, "ask", members.get("text"), vector(members.get("vector")));
        }
        if (kind.equals("formula")) {
            return call(Query.class, "formula", inner);
        }
        if ("rrf".equals(inner) || kind.equals("rrf") && members.keySet().equals(java.util.Set.of("weights"))) {
            List<?> weights = (List<?>) members.getOrDefault("weights", List.of());
            return call(Query.class, "fusion", weights.stream().mapToDouble(each -> ((Number) each).doubleValue())
                    .toArray());
        }
        return call(Query.class, "of", map);
    }

    private static List<?> examples(Map<String, Object> members, String name) {
        return ((List<?>) members.get(name)).stream().map(Arguments::query).toList();
    }

    private static Batch batch(Map<String, Object> columns) {
        Object ids = ids(columns.get("ids"));
        Batch batch = ids instanceof long[] numbers ? new Batch(numbers) : new Batch((List<?>) ids);
        Object vectors = columns.get("vectors");
        if (vectors instanceof Map<?, ?> named) {
            named.forEach((name, column) -> column(batch, (String) name, column));
        } else if (vectors != null) {
            column(batch, "", vectors);
        }
        if (columns.get("payloads") != null) {
            call(batch, "payloads", columns.get("payloads"));
        }
        if (columns.get("if_versions") != null) {
            call(batch, "ifVersions", (Object) ((List<?>) columns.get("if_versions")).toArray(new Long[0]));
        }
        return batch;
    }

    private static void column(Batch batch, String name, Object column) {
        if (rows(column) != null && name.isEmpty()) {
            call(batch, "vectors", (Object) rows(column));
        } else if (rows(column) != null) {
            call(batch, "vectors", name, rows(column));
        } else {
            List<Vector> vectors = ((List<?>) column).stream().map(Arguments::vector).toList();
            if (vectors.contains(null)) {
                throw new Calls.Impossible("Vector has no form for one of " + column);
            }
            call(batch, "vectors", name, vectors);
        }
    }

    private static Object durability(Object value) {
        if (value instanceof Map<?, ?> map && map.get("group") instanceof Long delay) {
            return call(Durability.class, "group", delay.intValue());
        }
        return "full".equals(value) ? Durability.FULL : "none".equals(value) ? Durability.NONE : null;
    }

    private static Object aliasAction(Object json) {
        Map.Entry<String, Object> action = Replies.map(json).entrySet().iterator().next();
        Map<String, Object> members = Replies.map(action.getValue());
        return switch (action.getKey()) {
            case "create_alias" -> call(AliasAction.class, "create", members.get("alias_name"),
                    members.get("collection_name"));
            case "rename_alias" -> call(AliasAction.class, "rename", members.get("old_alias_name"),
                    members.get("new_alias_name"));
            default -> call(AliasAction.class, "delete", members.get("alias_name"));
        };
    }

    private static Object operation(Object json) {
        Map.Entry<String, Object> operation = Replies.map(json).entrySet().iterator().next();
        return call(PointOperation.class, camel(operation.getKey()), options(Replies.map(operation.getValue())));
    }
}
