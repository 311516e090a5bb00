package io.github.grapedb;

import java.math.BigInteger;
import java.util.Collection;
import java.util.UUID;

/** Numbers as ids, which are passed next to a message. */
record Ids(long[] numbers) {
    static Object of(long... numbers) {
        return new Ids(numbers);
    }

    static Object of(Collection<?> ids) {
        return Lists.map(ids, id -> checked("ids", id));
    }

    static Object one(Object id) {
        return checked("id", id);
    }

    private static Object checked(String name, Object id) {
        if (id instanceof Long || id instanceof Integer || id instanceof String || id instanceof BigInteger
                || id instanceof UUID) {
            return id;
        }
        throw GrapeException.invalid(name + ": expected a number, a UUID or a string, got " + id);
    }
}
