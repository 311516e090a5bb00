package io.github.grapedb;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Converts the values of a payload to records. It is the reverse of {@link ForeignValues}. */
final class Records {
    private Records() {}

    /** Returns a value of JSON as an object of the type. Errors begin with {@code path}. */
    static Object convert(Object value, Type type, String path) {
        try {
            return converted(value, type, path);
        } catch (ReflectiveOperationException | ArithmeticException cause) {
            GrapeException mismatch = mismatch(value, type, path);
            mismatch.addSuppressed(cause instanceof InvocationTargetException ? cause.getCause() : cause);
            throw mismatch;
        }
    }

    private static GrapeException mismatch(Object value, Type type, String path) {
        String found = value instanceof Map ? "an object" : value instanceof List ? "a list"
                : value instanceof String ? "this text" : String.valueOf(value);
        return GrapeException.invalid(path + ": cannot convert " + found + " to " + classOf(type).getName());
    }

    private static Class<?> classOf(Type type) {
        if (type instanceof ParameterizedType generic) {
            return classOf(generic.getRawType());
        } else if (type instanceof WildcardType wildcard) {
            return classOf(wildcard.getUpperBounds()[0]);
        }
        return type instanceof Class<?> plain ? plain : Object.class;
    }

    private static Type argument(Type type, int index) {
        return type instanceof ParameterizedType generic ? generic.getActualTypeArguments()[index] : Object.class;
    }

    private static Object converted(Object value, Type type, String path) throws ReflectiveOperationException {
        Class<?> wanted = classOf(type);
        if (wanted == Optional.class) {
            return Optional.ofNullable(convert(value, argument(type, 0), path));
        } else if (wanted == Object.class || (value == null && !wanted.isPrimitive())) {
            return value;
        }
        Object result = null;
        if (value instanceof Map<?, ?> map) {
            result = wanted == Map.class ? entries(map, type, path) : record(map, wanted, path);
        } else if (value instanceof List<?> list) {
            result = items(list, type, path);
        } else if (wanted.isInstance(value) || (value instanceof Boolean && wanted == boolean.class)) {
            result = value;
        } else if (value instanceof Number) {
            result = number(new BigDecimal(value.toString()), wanted);
        } else if (value instanceof String text && !Number.class.isAssignableFrom(wanted) && wanted != Boolean.class) {
            result = parsed(text, wanted);
        }
        if (result == null) {
            throw mismatch(value, type, path);
        }
        return result;
    }

    private static Map<Object, Object> entries(Map<?, ?> map, Type type, String path) {
        Map<Object, Object> result = new LinkedHashMap<>();
        map.forEach((key, value) -> result.put(convert(key, argument(type, 0), path + "." + key),
                convert(value, argument(type, 1), path + "." + key)));
        return result;
    }

    private static Object items(List<?> list, Type type, String path) {
        Class<?> wanted = classOf(type);
        Type itemType = wanted.isArray() ? wanted.getComponentType() : argument(type, 0);
        List<Object> items = new ArrayList<>();
        for (Object item : list) {
            items.add(convert(item, itemType, path + "[" + items.size() + "]"));
        }
        if (!wanted.isArray()) {
            return wanted == Set.class ? new LinkedHashSet<>(items) : wanted.isInstance(items) ? items : null;
        }
        Object array = Array.newInstance(wanted.getComponentType(), items.size());
        for (int i = 0; i < items.size(); i++) {
            Array.set(array, i, items.get(i));
        }
        return array;
    }

    /** Returns null if the class is no record. It finds the methods of records by name, because Android 8 lacks them. */
    private static Object record(Map<?, ?> map, Class<?> wanted, String path) throws ReflectiveOperationException {
        Object[] components = (Object[]) Class.class.getMethod("getRecordComponents").invoke(wanted);
        if (components == null) {
            return null;
        }
        Class<?>[] classes = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            String name = (String) components[i].getClass().getMethod("getName").invoke(components[i]);
            Method accessor = wanted.getMethod(name);
            classes[i] = accessor.getReturnType();
            values[i] = convert(map.get(name), accessor.getGenericReturnType(), path + "." + name);
        }
        Constructor<?> constructor = wanted.getDeclaredConstructor(classes);
        constructor.setAccessible(true);
        return constructor.newInstance(values);
    }

    private static Object number(BigDecimal number, Class<?> wanted) {
        if (wanted == int.class || wanted == Integer.class) {
            return number.intValueExact();
        } else if (wanted == long.class || wanted == Long.class) {
            return number.longValueExact();
        } else if (wanted == short.class || wanted == Short.class) {
            return number.shortValueExact();
        } else if (wanted == byte.class || wanted == Byte.class) {
            return number.byteValueExact();
        } else if (wanted == double.class || wanted == Double.class) {
            return number.doubleValue();
        } else if (wanted == float.class || wanted == Float.class) {
            return Float.isFinite(number.floatValue()) ? number.floatValue() : null;
        } else if (wanted == BigInteger.class) {
            return number.toBigIntegerExact();
        }
        return wanted == BigDecimal.class ? number : null;
    }

    /** Creates enums, dates, UUIDs and other objects whose class has a static method for their text. */
    private static Object parsed(String text, Class<?> wanted) throws ReflectiveOperationException {
        for (Method method : wanted.getMethods()) {
            Class<?>[] parameters = method.getParameterTypes();
            if (method.getName().matches("parse|valueOf|fromString|create|of") && method.getReturnType() == wanted
                    && Modifier.isStatic(method.getModifiers()) && parameters.length == 1
                    && (parameters[0] == String.class || parameters[0] == CharSequence.class)) {
                method.setAccessible(true);
                return method.invoke(null, text);
            }
        }
        return null;
    }
}
