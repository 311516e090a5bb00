package io.github.grapedb;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads a JSON text. Integers become Long, or BigInteger if they are too large; other numbers Double. */
final class JsonReader {
    /** Prevents a stack overflow. The library allows less. */
    static final int DEPTH_MAX = 500;

    private final String text;
    private int position;
    private int depth;

    JsonReader(String text) {
        this.text = text;
    }

    Object read() {
        Object value = value();
        if (next() != '\0') {
            throw error();
        }
        return value;
    }

    private GrapeException error() {
        return GrapeException.invalid("invalid JSON at character " + position);
    }

    /** Returns the next character after white space, or 0 at the end. */
    private char next() {
        while (position < text.length() && " \t\r\n".indexOf(text.charAt(position)) >= 0) {
            position++;
        }
        return position < text.length() ? text.charAt(position) : '\0';
    }

    private boolean skip(char letter) {
        boolean found = next() == letter;
        position += found ? 1 : 0;
        return found;
    }

    private void expect(char letter) {
        if (!skip(letter)) {
            throw error();
        }
    }

    private Object value() {
        if (++depth > DEPTH_MAX) {
            throw error();
        }
        char first = next();
        Object value = switch (first) {
            case '{' -> object();
            case '[' -> list();
            case '"' -> string();
            case 't' -> word("true", true);
            case 'f' -> word("false", false);
            case 'n' -> word("null", null);
            default -> number();
        };
        depth--;
        return value;
    }

    private Object word(String word, Object value) {
        if (!text.startsWith(word, position)) {
            throw error();
        }
        position += word.length();
        return value;
    }

    private Map<String, Object> object() {
        Map<String, Object> members = new LinkedHashMap<>();
        expect('{');
        if (skip('}')) {
            return members;
        }
        do {
            if (next() != '"') {
                throw error();
            }
            String name = string();
            expect(':');
            members.put(name, value());
        } while (skip(','));
        expect('}');
        return members;
    }

    private List<Object> list() {
        List<Object> items = new ArrayList<>();
        expect('[');
        if (skip(']')) {
            return items;
        }
        do {
            items.add(value());
        } while (skip(','));
        expect(']');
        return items;
    }

    private Object number() {
        int start = position;
        while (position < text.length() && "+-.0123456789eE".indexOf(text.charAt(position)) >= 0) {
            position++;
        }
        String number = text.substring(start, position);
        boolean isInteger = number.indexOf('.') < 0 && number.indexOf('e') < 0 && number.indexOf('E') < 0;
        try {
            return isInteger ? integer(number) : (Object) Double.valueOf(number);
        } catch (NumberFormatException error) {
            position = start;
            throw error();
        }
    }

    /** Returns a Long, or a BigInteger if the number is too large. */
    static Object integer(String digits) {
        if (digits.length() < 19) {
            return Long.valueOf(digits);
        }
        BigInteger number = new BigInteger(digits);
        return number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
    }

    private String string() {
        int start = ++position;
        int end = start;
        while (end < text.length() && text.charAt(end) != '"' && text.charAt(end) != '\\') {
            end++;
        }
        position = end;
        if (skip('"')) {
            return text.substring(start, end);
        }
        StringBuilder escaped = new StringBuilder().append(text, start, end);
        while (position < text.length() && text.charAt(position) != '"') {
            char letter = text.charAt(position++);
            escaped.append(letter == '\\' ? escape() : letter);
        }
        expect('"');
        return escaped.toString();
    }

    private char escape() {
        char letter = position < text.length() ? text.charAt(position++) : '\0';
        int index = "\"\\/bfnrt".indexOf(letter);
        if (index >= 0) {
            return "\"\\/\b\f\n\r\t".charAt(index);
        }
        if (letter != 'u' || position + 4 > text.length()) {
            throw error();
        }
        position += 4;
        try {
            return (char) Integer.parseInt(text.substring(position - 4, position), 16);
        } catch (NumberFormatException error) {
            throw error();
        }
    }
}
