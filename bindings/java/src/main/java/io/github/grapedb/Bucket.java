package io.github.grapedb;

/** A bar of a histogram.
 *
 *  @param start  a multiple of the interval
 *  @param count  number of values from there up to the next multiple */
public record Bucket(Number start, long count) {}
