package io.github.grapedb;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Converts objects in payloads that are no maps, lists, texts or numbers. */
final class ForeignValues {
    /** Types whose {@code toString()} returns JSON. They are known by name, so that they are no dependencies. */
    private static final List<String> TREES = Arrays.asList("com.fasterxml.jackson.databind.JsonNode",
            "tools.jackson.databind.JsonNode", "com.google.gson.JsonElement", "jakarta.json.JsonValue",
            "javax.json.JsonValue", "kotlinx.serialization.json.JsonElement", "org.json.JSONObject",
            "org.json.JSONArray", "org.json.JSONObject$Null");

    private ForeignValues() {}

    static boolean isTree(Class<?> type) {
        if (type == null || type.getName().startsWith("java.")) {
            return false;
        }
        return TREES.contains(type.getName()) || isTree(type.getSuperclass())
                || Arrays.stream(type.getInterfaces()).anyMatch(ForeignValues::isTree);
    }

    /** Returns the content of an optional, a map for a record, and otherwise a text. */
    static Object plain(Object value) {
        if (value instanceof Optional<?> optional) {
            return optional.orElse(null);
        } else if (value instanceof OptionalInt optional) {
            return optional.isPresent() ? optional.getAsInt() : null;
        } else if (value instanceof OptionalLong optional) {
            return optional.isPresent() ? optional.getAsLong() : null;
        } else if (value instanceof OptionalDouble optional) {
            return optional.isPresent() ? optional.getAsDouble() : null;
        }
        Class<?> parent = value.getClass().getSuperclass(); // Android lacks isRecord()
        return parent != null && parent.getName().equals("java.lang.Record") ? components(value) : text(value);
    }

    static GrapeException refusal(Object value) {
        return GrapeException.invalid("cannot be converted to JSON: " + value.getClass().getName()
                + "; use a map, a public record or a JSON text");
    }

    private static Map<String, Object> components(Object value) {
        Map<String, Object> out = new LinkedHashMap<>();
        for (Field field : value.getClass().getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers())) {
                continue;
            }
            try {
                Method accessor = value.getClass().getMethod(field.getName());
                accessor.setAccessible(true);
                out.put(field.getName(), accessor.invoke(value));
            } catch (ReflectiveOperationException | RuntimeException cause) {
                GrapeException refusal = refusal(value);
                refusal.addSuppressed(cause);
                throw refusal;
            }
        }
        return out;
    }

    /** The texts of dates, UUIDs and the like are their values. One such as {@code Author(name=Ada)} is not. */
    private static String text(Object value) {
        String text = value.toString();
        if (value instanceof CharSequence || value instanceof Enum || value instanceof Path) {
            return text;
        }
        Class<?> type = value.getClass();
        String start = text.split(" ?[(\\[{@]", 2)[0];
        boolean namesType = start.equals(type.getName()) || ("." + start).endsWith("." + type.getSimpleName());
        if (value instanceof Map.Entry || (namesType && start.length() < text.length())) {
            throw refusal(value);
        }
        return text;
    }
}
