package io.github.grapedb;

import java.nio.charset.StandardCharsets;
import java.nio.file.Paths;
import java.util.Arrays;
import java.util.List;

/** The native code: functions of grape.h, and the methods that it calls. */
final class Native {
    private static final Log LOG = Log.named("io.github.grapedb");
    /** The exception of a function of the program, until the request that called it has failed. */
    private static final ThreadLocal<Throwable> THROWN = new ThreadLocal<>();

    static final String VERSION = load();

    private Native() {}

    static native byte[] version();

    static native long open(byte[] path, long flags, int durability, int delayMs, int threadsMax,
                            int waitingMax, long memoryBytesMax, byte[] key, int buildThreadsMax, byte[] archive);

    static native void releaseMemory(long db);

    static native void close(long db);

    static native Object request(long db, boolean hasPoints, byte[] json, Object[] arrays, long[] shapes);

    /** Returns null if the vector is too long. {@code filter} is JSON; it and {@code using} can be null. */
    static native Object search(long db, long transaction, byte[] collection, float[] vector, byte[] using,
                                byte[] filter, long limit, long offset, boolean hasPayload);

    static native long submit(long db, boolean hasPoints, byte[] json, Object[] arrays, long[] shapes,
                              Submitted<?> future);

    static native void cancel(long db, long ticket);

    static native boolean isStopped();

    static native void backup(long db, byte[] path, byte[] collection, byte[] key, Progress progress);

    /** Takes and returns JSON. */
    static native byte[] restore(long db, byte[] source, byte[] options);

    /** Returns JSON. */
    static native byte[] health(long db);

    /** Returns the body of the response. {@code httpStatus} has one element, which receives the status. */
    static native byte[] rest(long db, byte[] method, byte[] path, byte[] query, byte[] body, int[] httpStatus);

    static native void registerEmbedder(long db, byte[] model, Embedder embedder);

    // --- loading ---

    /** Loads the libraries from the folder in the property grape.lib.path, from an Android app, or from the jar. */
    @SuppressWarnings("restricted")
    private static String load() {
        String folder = System.getProperty("grape.lib.path");
        if (folder != null) {
            NativeFiles.current().loadFrom(Paths.get(folder));
        } else if ("Dalvik".equals(System.getProperty("java.vm.name"))) {
            System.loadLibrary("grapejni");
        } else {
            NativeFiles.current().loadFromJar();
        }
        String version = text(version());
        if (version.startsWith("?")) {
            throw new UnsatisfiedLinkError("the package needs libgrape.so " + version.substring(1));
        }
        return version;
    }

    /** Returns a text as an argument of the library, for which a zero byte would be its end. */
    static byte[] argument(String text) {
        if (text.indexOf('\0') >= 0) {
            throw GrapeException.invalid("a text contains a zero byte");
        }
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw GrapeException.invalid("a text contains an unpaired surrogate");
        }
        return bytes(text);
    }

    /** Like {@link #argument}, but returns null for null. */
    static byte[] optionalArgument(String text) {
        return text == null ? null : argument(text);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    // --- called by native code ---

    private static GrapeException error(int status, int detail, byte[] message, byte[] reason, byte[] field) {
        Throwable cause = THROWN.get();
        THROWN.remove();
        return new GrapeException(status, detail, text(message), text(reason), text(field), cause);
    }

    private static void log(int level, byte[] message) {
        LOG.write(Math.min(Math.max(level, 1), 4) - 1, text(message));
    }

    private static void complete(Submitted<?> future, Object result) {
        future.finish(result);
    }

    private static boolean report(Progress progress, long done, long total) {
        try {
            progress.report(done, total);
            return true;
        } catch (Throwable error) {
            THROWN.set(error);
            return false;
        }
    }

    /** Returns a float[][], or a message if the embedder failed. */
    private static Object embed(Embedder embedder, byte[][] texts, boolean areQueries) {
        try {
            List<String> list = Lists.map(Arrays.asList(texts), Native::text);
            float[][] vectors = areQueries ? embedder.embedQueries(list) : embedder.embed(list);
            if (vectors.length != texts.length) {
                return bytes("expected " + texts.length + " vectors, got " + vectors.length);
            }
            for (float[] vector : vectors) {
                if (vector.length == 0 || vector.length != vectors[0].length) {
                    return bytes("the vectors are empty, or have different lengths");
                }
            }
            return vectors;
        } catch (Throwable error) {
            THROWN.set(error);
            return bytes(error.toString());
        }
    }

    static boolean isInterrupted() {
        return Thread.currentThread().isInterrupted();
    }
}
