package io.github.grapedb;

import java.nio.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The arrays that a request passes next to its message, so that they are not converted to text. */
final class Blobs {
    /** Types of elements, as in grape.h. */
    static final int F32 = 1, F16 = 2, U8 = 3, I8 = 7;
    private static final int U64 = 4;

    /** Vectors: a single one, those of a multi-vector, or one for each point of a list. */
    record Rows(float[][] vectors, Kind kind) {}

    enum Kind { SINGLE, MULTI, LIST }

    /** A direct buffer with vectors, which is not copied. */
    record Direct(Buffer buffer, int type, int rows, int dim) {}

    /** Vectors with the same length, which become one array. */
    private record Group(int index, List<float[]> rows) {}

    private final List<Object> arrays = new ArrayList<>(2);
    private final List<Group> groups = new ArrayList<>(1);
    private long[] shapes = new long[8];

    /** Returns the position of the vectors in JSON, or null if they cannot be in an array: the library
     *  then says what is wrong with them. */
    String add(Rows rows) {
        float[][] vectors = rows.vectors;
        int dim = vectors.length == 0 || vectors[0] == null ? 0 : vectors[0].length;
        if (dim == 0) {
            return null;
        }
        for (float[] vector : vectors) {
            if (vector == null || vector.length != dim) {
                return null;
            }
        }
        if (rows.kind == Kind.LIST) { // a copy, because another thread could change the checked array
            return "{\"blob\":" + add(vectors.clone(), F32, vectors.length, dim, false) + "}";
        }
        Group group = group(dim);
        int first = group.rows.size();
        group.rows.addAll(Arrays.asList(vectors));
        String end = rows.kind == Kind.MULTI ? ",\"rows\":" + vectors.length + "}" : "}";
        return "{\"blob\":" + group.index + ",\"row\":" + first + end;
    }

    String add(Direct direct) {
        return "{\"blob\":" + add(direct.buffer, direct.type, direct.rows, direct.dim, true) + "}";
    }

    /** Returns null if there are no ids, or if one is negative. */
    String add(long[] ids) {
        if (ids.length == 0) {
            return null;
        }
        for (long id : ids) {
            if (id < 0) {
                return null;
            }
        }
        return "{\"blob\":" + add(ids, U64, ids.length, 1, false) + "}";
    }

    private Group group(int dim) {
        for (Group group : groups) {
            if (group.rows.get(0).length == dim) {
                return group;
            }
        }
        Group group = new Group(add(null, F32, 0, dim, false), new ArrayList<>(1));
        groups.add(group);
        return group;
    }

    private int add(Object array, int type, int rows, int dim, boolean isDirect) {
        int index = arrays.size();
        arrays.add(array);
        if (shapes.length < index * 4 + 4) {
            shapes = Arrays.copyOf(shapes, shapes.length * 2);
        }
        shapes[index * 4] = type;
        shapes[index * 4 + 1] = rows;
        shapes[index * 4 + 2] = dim;
        shapes[index * 4 + 3] = isDirect ? 1 : 0;
        return index;
    }

    /** Returns the arrays: a float[][], a long[] or a direct buffer each. */
    Object[] arrays() {
        for (Group group : groups) {
            arrays.set(group.index, group.rows.toArray(new float[0][]));
            shapes[group.index * 4 + 1] = group.rows.size();
        }
        return arrays.toArray();
    }

    /** Returns four numbers for each array: type, rows, dimensions, and 1 for a direct buffer. Call it
     *  after {@link #arrays}. */
    long[] shapes() {
        return shapes;
    }
}
