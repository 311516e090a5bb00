package io.github.grapedb;

import java.lang.reflect.Array;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/** Writes JSON. In requests, vectors and ids are passed next to the text, in {@link Blobs}. */
final class Json {
    private static final String HEX = "0123456789abcdef";

    private final StringBuilder out = new StringBuilder(256);
    private final Blobs blobs = new Blobs();
    private int depth;

    /** Returns the value of a JSON text: a map, a list, a string, a number, a boolean or null. */
    static Object parse(String text) {
        return new JsonReader(text).read();
    }

    /** Returns whether the JSON of a value is a number with a point or an exponent. */
    static boolean isFloat(Object value) {
        return !(value instanceof String || value instanceof Long || value instanceof Integer)
                && parse(new Json().write(value).out.toString()) instanceof Double;
    }

    /** Writes a request: the operation with its members, and its options next to it. */
    Json request(Message message, long transaction) {
        if (message.operation == null) { // the members are the whole request
            return write(message.members);
        }
        out.append("{\"").append(message.operation).append("\":");
        write(message.members);
        if (transaction != 0) {
            out.append(",\"transaction\":").append(transaction);
        }
        message.options.forEach((name, value) -> {
            out.append(',');
            member(name, value);
        });
        out.append('}');
        return this;
    }

    byte[] bytes() {
        return out.toString().getBytes(StandardCharsets.UTF_8);
    }

    Blobs blobs() {
        return blobs;
    }

    Json write(Object value) {
        if (++depth > JsonReader.DEPTH_MAX) {
            throw GrapeException.invalid("cannot be converted to JSON: too many nested values");
        }
        if (value == null || value instanceof Boolean || value instanceof Long || value instanceof Integer) {
            out.append(value);
        } else if (value instanceof String text) {
            string(text);
        } else if (value instanceof Map<?, ?> map) {
            object(map);
        } else if (value instanceof Query query) {
            write(query.json);
        } else if (value instanceof Blobs.Rows rows) {
            blob(blobs.add(rows), rows.kind() == Blobs.Kind.SINGLE ? rows.vectors()[0] : rows.vectors());
        } else if (value instanceof Ids ids) {
            blob(blobs.add(ids.numbers()), ids.numbers());
        } else if (value instanceof Blobs.Direct direct) {
            out.append(blobs.add(direct));
        } else if (value instanceof Filter filter) {
            write(filter.clauses());
        } else if (value instanceof Durability durability) {
            write(durability.json());
        } else if (value instanceof Message message) {
            message(message);
        } else {
            other(value);
        }
        depth--;
        return this;
    }

    /** Writes values of payloads. */
    private void other(Object value) {
        if (value instanceof Float || value instanceof Double) {
            if (!Double.isFinite(((Number) value).doubleValue())) {
                throw GrapeException.invalid("cannot be converted to JSON: " + value);
            }
            out.append(value);
        } else if (value instanceof Number) {
            out.append(value);
        } else if (ForeignValues.isTree(value.getClass())) {
            tree(value);
        } else if (value instanceof Iterable<?> items && !(value instanceof Path)) {
            String comma = "[";
            for (Object item : items) {
                out.append(comma);
                write(item);
                comma = ",";
            }
            out.append(comma.equals("[") ? "[]" : "]");
        } else if (value.getClass().isArray()) {
            array(value);
        } else {
            write(ForeignValues.plain(value));
        }
    }

    private void tree(Object value) {
        String text = value.toString();
        if (text == null || text.isEmpty() || !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw ForeignValues.refusal(value);
        }
        out.append(text);
    }

    /** Writes a message that is part of another one. The library refuses write options in it. */
    private void message(Message message) {
        if (!message.options.isEmpty()) {
            throw GrapeException.invalid(message.options.keySet().iterator().next()
                    + ": set this option of the whole request");
        }
        write(message.members);
    }

    private void object(Map<?, ?> map) {
        out.append('{');
        boolean isFirst = true;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            if (!isFirst) {
                out.append(',');
            }
            isFirst = false;
            member(ForeignValues.key(entry.getKey()), entry.getValue());
        }
        out.append('}');
    }

    private void member(String name, Object value) {
        string(name);
        out.append(':');
        write(value);
    }

    /** Writes the position of an array in the blobs, or its elements if it cannot be there. */
    private void blob(String position, Object array) {
        if (position == null) {
            array(array);
        } else {
            out.append(position);
        }
    }

    private void array(Object array) {
        out.append('[');
        for (int i = 0; i < Array.getLength(array); i++) {
            if (i > 0) {
                out.append(',');
            }
            write(Array.get(array, i));
        }
        out.append(']');
    }

    private void string(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char letter = text.charAt(i);
            if (letter == '"' || letter == '\\') {
                out.append('\\').append(letter);
            } else if (letter < ' ' || Character.isSurrogate(letter)) {
                out.append("\\u").append(HEX.charAt(letter >> 12)).append(HEX.charAt(letter >> 8 & 15))
                        .append(HEX.charAt(letter >> 4 & 15)).append(HEX.charAt(letter & 15));
            } else {
                out.append(letter);
            }
        }
        out.append('"');
    }
}
