package io.github.grapedb;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/** Replaces Stream.toList(), which Android 8 lacks. */
final class Lists {
    private Lists() {}

    /** Returns a list that cannot be changed. */
    static <T, R> List<R> map(Iterable<T> items, Function<? super T, R> convert) {
        List<R> list = new ArrayList<>();
        for (T item : items) {
            list.add(convert.apply(item));
        }
        return Collections.unmodifiableList(list);
    }
}
