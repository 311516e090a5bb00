package io.github.grapedb;

import java.io.File;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Converts objects in payloads that are no maps, lists, texts or numbers. */
final class ForeignValues {
    /** Types whose {@code toString()} returns JSON. They are known by name, so that they are no dependencies. */
    private static final List<String> TREES = Arrays.asList("com.fasterxml.jackson.databind.JsonNode",
            "tools.jackson.databind.JsonNode", "com.google.gson.JsonElement", "jakarta.json.JsonValue",
            "javax.json.JsonValue", "kotlinx.serialization.json.JsonElement", "org.json.JSONObject",
            "org.json.JSONArray", "org.json.JSONObject$Null");
    /** The start of a list of members in brackets, such as {@code [name=Ada]} or {@code Person(name: Ada)}. */
    private static final Pattern MEMBERS = Pattern.compile("([\\w.$]+ ?[(\\[{<]|[\\[{<])\\s*[A-Za-z_]\\w*( ?=|: )");
    /** A start such as {@code name=Ada}, which is a description only if the class has that field. */
    private static final Pattern MEMBER = Pattern.compile("\\(?(\\w+)( ?=|: )");
    private static final Pattern PLATFORM = Pattern.compile("(java|javax|jdk|sun|com\\.sun)\\.");

    private ForeignValues() {}

    static boolean isTree(Class<?> type) {
        if (type == null || type.getName().startsWith("java.")) {
            return false;
        }
        return TREES.contains(type.getName()) || isTree(type.getSuperclass())
                || Arrays.stream(type.getInterfaces()).anyMatch(ForeignValues::isTree);
    }

    /** Returns the content of an optional or an atomic, a map for a record, and otherwise a text. */
    static Object plain(Object value) {
        Object content = content(value);
        if (content != value) {
            return content;
        }
        return inherits(value.getClass(), "java.lang.Record") ? components(value) : text(value);
    }

    /** Returns the text for a key of a map. */
    static String key(Object key) {
        if (key instanceof java.util.Collection<?> items) {
            items.forEach(ForeignValues::key); // its text contains theirs
        }
        Object content = key instanceof String ? key : content(key);
        return content == null ? "null" : text(content);
    }

    /** Compares names, because Android lacks records, and a program can lack the module java.sql. */
    private static boolean inherits(Class<?> type, String name) {
        return type != null && (type.getName().equals(name) || inherits(type.getSuperclass(), name));
    }

    private static Object content(Object value) {
        if (value instanceof Optional<?> optional) {
            return optional.orElse(null);
        } else if (value instanceof OptionalInt optional) {
            return optional.isPresent() ? optional.getAsInt() : null;
        } else if (value instanceof OptionalLong optional) {
            return optional.isPresent() ? optional.getAsLong() : null;
        } else if (value instanceof OptionalDouble optional) {
            return optional.isPresent() ? optional.getAsDouble() : null;
        } else if (value instanceof AtomicBoolean atomic) {
            return atomic.get();
        } else if (value instanceof AtomicReference<?> atomic) {
            return atomic.get();
        } else if (value instanceof AtomicIntegerArray array) {
            return IntStream.range(0, array.length()).mapToObj(array::get).toArray();
        } else if (value instanceof AtomicLongArray array) {
            return IntStream.range(0, array.length()).mapToObj(array::get).toArray();
        } else if (value instanceof AtomicReferenceArray<?> array) {
            return IntStream.range(0, array.length()).mapToObj(array::get).toArray();
        }
        return value;
    }

    static GrapeException refusal(Object value) {
        return GrapeException.invalid("cannot be converted to JSON: " + value.getClass().getName()
                + "; use a map, a public record, a string or a JSON text");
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
        if (value instanceof CharSequence || value instanceof Enum || value instanceof Path || value instanceof File
                || value instanceof URI || value instanceof Pattern) {
            return value.toString();
        }
        Class<?> type = value.getClass();
        if (value instanceof Calendar calendar) {
            return calendar.toInstant().toString();
        } else if (value instanceof Date date && !inherits(type, "java.sql.Date") && !inherits(type, "java.sql.Time")) {
            return date.toInstant().toString();
        }
        String text = value.toString();
        if (text == null || value instanceof Map.Entry || type.isArray() || describes(text, type)
                || hasSeveralValues(type)) {
            throw refusal(value);
        }
        return text;
    }

    /**
     * Returns whether the text of a class may lack some of its fields, as that of a person may be only the name. A
     * class that can be created from a text, such as an id or a date, has all of them in it.
     */
    private static boolean hasSeveralValues(Class<?> own) {
        int fields = 0;
        boolean isImmutable = true;
        for (Class<?> type = own; !PLATFORM.matcher(type.getName()).lookingAt(); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                int modifiers = field.getModifiers();
                // Kotlin has the static methods of a class in this object.
                if (field.getName().equals("Companion") && hasParser(field.getType(), own, 0)) {
                    return false;
                }
                if (!Modifier.isStatic(modifiers) && !Modifier.isTransient(modifiers) && !field.isSynthetic()) {
                    fields++;
                    isImmutable &= Modifier.isFinal(modifiers);
                }
            }
        }
        return fields > 1 && !hasParser(own, own, Modifier.STATIC) && !(isImmutable
                && Arrays.stream(own.getConstructors()).anyMatch(each -> isOneText(each.getParameterTypes())));
    }

    private static boolean hasParser(Class<?> owner, Class<?> result, int modifiers) {
        return Arrays.stream(owner.getMethods()).anyMatch(each -> (each.getModifiers() & modifiers) == modifiers
                && isOneText(each.getParameterTypes()) && each.getReturnType().isAssignableFrom(result));
    }

    private static boolean isOneText(Class<?>[] parameters) {
        return parameters.length == 1 && (parameters[0] == String.class || parameters[0] == CharSequence.class);
    }

    private static boolean describes(String text, Class<?> own) {
        String start = text.split(" ?[(\\[{@]", 2)[0];
        Matcher member = MEMBER.matcher(text);
        String name = member.lookingAt() ? member.group(1) : null;
        for (Class<?> type = own; type != null; type = type.getSuperclass()) {
            boolean namesType = start.equals(type.getName()) || ("." + start).endsWith("." + type.getSimpleName());
            boolean namesField = name != null
                    && Arrays.stream(type.getDeclaredFields()).anyMatch(field -> field.getName().equals(name));
            if (namesField || (namesType && start.length() < text.length())) {
                return true;
            }
        }
        return MEMBERS.matcher(text).lookingAt();
    }
}
