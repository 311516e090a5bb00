package io.github.grapedb;

import java.util.Arrays;
import java.util.Map;
import java.util.Objects;

/** A point of a collection, or a result of a search. */
public final class Point {
    private final Object id;
    private final long version;
    private final float score;
    private final Number orderValue;
    private final String payload;
    private final Map<String, Object> vectors;
    private volatile Map<String, Object> values;

    Point(Object id, long version, float score, Number orderValue, String payload, Map<String, Object> vectors) {
        this.id = id;
        this.version = version;
        this.score = score;
        this.orderValue = orderValue;
        this.payload = payload;
        this.vectors = vectors;
    }

    /** Returns a Long, or a String for a UUID or a text. Numbers of 2^63 and more are BigIntegers. */
    public Object id() {
        return id;
    }

    /** Returns the version. Each write that changes a collection gives the points it changes the next one. */
    public long version() {
        return version;
    }

    /** Returns how near the vector of the point is to the query; 0 if the point is not the result of a
     *  search. With the distances Cosine and Dot, a higher score is nearer, with the others a lower one. */
    public float score() {
        return score;
    }

    /** Returns the value that the points are sorted by, if they were requested with {@code orderBy};
     *  otherwise null. Dates are microseconds since 1970. */
    public Number orderValue() {
        return orderValue;
    }

    /** Returns the payload; empty if it was not requested. Its values are maps, lists, strings, booleans,
     *  Long, Double or null. */
    @SuppressWarnings("unchecked")
    public Map<String, Object> payload() {
        if (values == null) {
            values = (Map<String, Object>) Json.parse(payload);
        }
        return values;
    }

    /** Returns the payload as a record. Other keys are ignored, and a missing one is null or an empty optional.
     *  A value that does not fit fails with {@code INVALID}, and the message names it. */
    public <T> T payload(Class<T> type) {
        return type.cast(Records.convert(payload(), type, "payload"));
    }

    /** Returns the components of a record as a payload for a write. */
    @SuppressWarnings("unchecked")
    public static Map<String, Object> payloadOf(Object record) {
        if (record != null && ForeignValues.plain(record) instanceof Map<?, ?> components) {
            return (Map<String, Object>) components;
        }
        throw GrapeException.invalid("payload: expected a record");
    }

    /** Returns the payload as JSON, for example for a library that converts it to an object. */
    public String payloadJson() {
        return payload;
    }

    /** Returns the unnamed vector. Request it with {@code withVector(true)}. */
    public float[] vector() {
        return vector("");
    }

    /** Returns the vector with this name, or null if the point has none or it was not requested. */
    public float[] vector(String name) {
        return (float[]) vectors.get(name);
    }

    /** Returns all requested vectors by name. They are a {@code float[]}, a {@code float[][]} for a
     *  multi-vector, or a {@link SparseVector}. The unnamed vector has the name {@code ""}. */
    public Map<String, Object> vectors() {
        return vectors;
    }

    /** Compares all parts, including the version and the score. */
    @Override
    public boolean equals(Object object) {
        return object instanceof Point other && id.equals(other.id) && version == other.version
                && Float.compare(score, other.score) == 0 && Objects.equals(orderValue, other.orderValue)
                && payload.equals(other.payload) && vectors.keySet().equals(other.vectors.keySet())
                && vectors.keySet().stream().allMatch(name -> Arrays.deepEquals(arrays(name), other.arrays(name)));
    }

    @Override
    public int hashCode() {
        return Objects.hash(id, version);
    }

    private Object[] arrays(String name) {
        Object vector = vectors.get(name);
        return vector instanceof SparseVector sparse ? new Object[] {sparse.indices(), sparse.values()}
                : new Object[] {vector};
    }

    @Override
    public String toString() {
        return "Point[id=" + id + (score == 0 ? "" : ", score=" + score) + ", payload=" + payload + "]";
    }
}
