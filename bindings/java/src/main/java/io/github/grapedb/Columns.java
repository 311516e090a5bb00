package io.github.grapedb;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The points of a reply, in columns: element i of each array belongs to point i. Native code creates
 *  them. Columns that were not requested are null.
 *
 *  @param numbers  the ids, if all of them are numbers
 *  @param ids      the ids otherwise: strings one after another, of which number i ends at idEnds[i]
 *  @param orderTexts  the exact text of each integer in orderReals, as bytes; empty for other numbers */
record Columns(long[] numbers, byte[] ids, int[] idEnds, long[] versions, float[] scores, byte[] payloads,
               int[] payloadEnds, long[] orderIntegers, double[] orderReals, Object[] orderTexts,
               VectorColumn[] vectors) {

    /** The vectors with one name.
     *
     *  @param points   the points that have vectors; null: all
     *  @param counts   how many vectors, or how many values of a sparse vector, each point has
     *  @param indices  sparse vectors: the dimension of each value */
    record VectorColumn(byte[] name, int dim, float[] data, int[] points, int[] counts, int[] indices) {}

    List<Point> points() {
        int count = numbers != null ? numbers.length : idEnds != null ? idEnds.length : 0;
        List<Map<String, Object>> named = vectors == null ? List.of() : vectors(count);
        List<Point> points = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            String payload = payloadEnds == null ? "{}" : text(payloads, payloadEnds, i);
            points.add(new Point(id(i), versions == null ? 0 : versions[i], scores == null ? 0 : scores[i],
                    orderValue(i), payload, named.isEmpty() ? Map.of() : named.get(i)));
        }
        return points;
    }

    private Object id(int i) {
        if (numbers == null) {
            return value(text(ids, idEnds, i));
        }
        return numbers[i] >= 0 ? (Object) numbers[i] : JsonReader.integer(Long.toUnsignedString(numbers[i]));
    }

    private Number orderValue(int i) {
        if (orderTexts != null && orderTexts[i] instanceof byte[] text && text.length > 0) {
            return (Number) value(new String(text, StandardCharsets.UTF_8));
        }
        if (orderIntegers != null) {
            return orderIntegers[i];
        }
        return orderReals == null ? null : (Number) orderReals[i];
    }

    /** Returns an id or a value. Native code writes # before numbers, and a quote before other texts. */
    static Object value(String text) {
        return text.charAt(0) == '#' ? JsonReader.integer(text.substring(1)) : text.substring(1);
    }

    private static String text(byte[] bytes, int[] ends, int i) {
        int start = i == 0 ? 0 : ends[i - 1];
        return new String(bytes, start, ends[i] - start, StandardCharsets.UTF_8);
    }

    /** Returns the vectors of each point by name, or an empty list if there are none. */
    private List<Map<String, Object>> vectors(int count) {
        List<Map<String, Object>> named = new ArrayList<>();
        for (int i = 0; i < count && vectors.length > 0; i++) {
            named.add(new HashMap<>());
        }
        for (VectorColumn column : vectors) {
            String name = new String(column.name, StandardCharsets.UTF_8);
            int owners = column.points == null ? count : column.points.length;
            int start = 0;
            for (int i = 0; i < owners; i++) {
                int size = column.counts == null ? 1 : column.counts[i];
                named.get(column.points == null ? i : column.points[i]).put(name, vector(column, start, size));
                start += size;
            }
        }
        return named;
    }

    /** Returns a float[], a float[][] or a SparseVector. */
    private static Object vector(VectorColumn column, int start, int size) {
        if (column.indices != null) {
            return new SparseVector(Arrays.copyOfRange(column.indices, start, start + size),
                    Arrays.copyOfRange(column.data, start, start + size));
        }
        float[][] rows = new float[size][];
        for (int i = 0; i < size; i++) {
            int first = (start + i) * column.dim;
            rows[i] = Arrays.copyOfRange(column.data, first, first + column.dim);
        }
        return column.counts == null ? rows[0] : rows;
    }
}
