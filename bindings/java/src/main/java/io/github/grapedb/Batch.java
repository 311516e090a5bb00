package io.github.grapedb;

import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.ShortBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Many points in columns, for {@link Collection#upsert}: element i of each column belongs to point i. This
 *  is the fastest way to write points. */
public final class Batch extends Message {
    /** Points with these ids. */
    public Batch(long... ids) {
        set("ids", Ids.of(ids));
    }

    /** Points with these ids: numbers, UUIDs and strings. */
    public Batch(List<?> ids) {
        set("ids", Ids.of(ids));
    }

    /** The unnamed vectors of the points. */
    public Batch vectors(float[]... vectors) {
        return column("", new Blobs.Rows(vectors, Blobs.Kind.LIST));
    }

    /** The vectors with this name. */
    public Batch vectors(String name, float[]... vectors) {
        return column(name, new Blobs.Rows(vectors, Blobs.Kind.LIST));
    }

    /** The vectors with this name: also sparse vectors, multi-vectors and texts. */
    public Batch vectors(String name, List<Vector> vectors) {
        return column(name, vectors);
    }

    /** The vectors with this name, one after another, with {@code dim} numbers each. A direct buffer in
     *  native byte order is not copied; it must stay unchanged until the call has finished. */
    public Batch vectors(String name, FloatBuffer vectors, int dim) {
        return column(name, direct(vectors.slice(), vectors.order(), Blobs.F32, Float.BYTES, dim,
                copy -> copy.asFloatBuffer().put(vectors.duplicate())));
    }

    /** The same for vectors of 16-bit floats, given by their bits. */
    public Batch vectors(String name, ShortBuffer vectors, int dim) {
        return column(name, direct(vectors.slice(), vectors.order(), Blobs.F16, Short.BYTES, dim,
                copy -> copy.asShortBuffer().put(vectors.duplicate())));
    }

    /** The same for vectors of unsigned 8-bit integers. */
    public Batch vectors(String name, ByteBuffer vectors, int dim) {
        return column(name, direct(vectors.slice(), ByteOrder.nativeOrder(), Blobs.U8, 1, dim,
                copy -> copy.put(vectors.duplicate())));
    }

    /** The same for vectors of signed 8-bit integers. */
    public Batch signedVectors(String name, ByteBuffer vectors, int dim) {
        return column(name, direct(vectors.slice(), ByteOrder.nativeOrder(), Blobs.I8, 1, dim,
                copy -> copy.put(vectors.duplicate())));
    }

    private static Blobs.Direct direct(Buffer vectors, ByteOrder order, int type, int size, int dim,
                                       Consumer<ByteBuffer> fill) {
        int count = vectors.remaining();
        if (dim < 1 || count % dim != 0) {
            throw GrapeException.invalid("vectors: " + count + " numbers are not vectors with " + dim
                    + " dimensions");
        }
        if (vectors.isDirect() && order == ByteOrder.nativeOrder()) {
            return new Blobs.Direct(vectors, type, count / dim, dim);
        }
        ByteBuffer copy = ByteBuffer.allocateDirect(count * size).order(ByteOrder.nativeOrder());
        fill.accept(copy);
        return new Blobs.Direct(copy, type, count / dim, dim);
    }

    private Batch column(String name, Object vectors) {
        Map<Object, Object> columns = new LinkedHashMap<>();
        if (members.get("vectors") instanceof Map<?, ?> earlier) {
            columns.putAll(earlier);
        }
        columns.put(name, vectors);
        set("vectors", columns);
        return this;
    }

    /** The payloads of the points; null for a point without one. */
    public Batch payloads(List<? extends Map<String, ?>> payloads) {
        set("payloads", payloads);
        return this;
    }

    /** The versions that the points must have, or null; 0: the point must not exist. If one differs, the
     *  call fails with {@code CONFLICT} and changes nothing. */
    public Batch ifVersions(Long... versions) {
        set("if_versions", Arrays.asList(versions));
        return this;
    }
}
