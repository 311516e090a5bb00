package io.github.grapedb;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Consumer;

/** Iterates over pairs of similar points, and reads a page at a time. */
final class Pairs implements Iterator<Pair> {
    private final Collection collection;
    private final Consumer<Options.FindPairs> options;
    private PairPage page;
    private int position;

    Pairs(Collection collection, Consumer<Options.FindPairs> options) {
        this.collection = collection;
        this.options = options;
        page = collection.pairsPage(options);
    }

    @Override
    public boolean hasNext() {
        while (position == page.pairs().size() && page.next() != null) {
            page = collection.pairsPage(options.andThen(o -> o.offset(page.next())));
            position = 0;
        }
        return position < page.pairs().size();
    }

    @Override
    public Pair next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return page.pairs().get(position++);
    }
}
