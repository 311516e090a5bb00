package io.github.grapedb;

import java.util.List;

/** The pairs of some points.
 *
 *  @param pairs  the pairs; there may be none, although more pages follow
 *  @param next   the {@code offset} of the next page; null on the last page */
public record PairPage(List<Pair> pairs, Object next) {}
