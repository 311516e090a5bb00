package io.github.grapedb;

import java.util.List;

/** Describes the numbers in a payload field. Dates are microseconds since 1970.
 *
 *  @param count    number of values
 *  @param min      null without values
 *  @param max      null without values
 *  @param sum      null if it is too large for a double
 *  @param buckets  those with values, ascending */
public record Numbers(long count, Number min, Number max, Number sum, List<Bucket> buckets) {}
