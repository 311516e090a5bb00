package io.github.grapedb;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** An open database. It is closed when neither the database nor its collections are in use any more. */
final class Connection {
    private final long db;
    /** Always true. */
    private volatile boolean isReachable = true;

    Connection(long db) {
        this.db = db;
        Cleanup.register(this, () -> close(db));
    }

    /** Replaces Reference.reachabilityFence(), which Android 8 lacks. A compiler can neither remove this read nor
     *  move it before a native call. */
    private void keepOpenUntilHere() {
        if (!isReachable) {
            throw new AssertionError();
        }
    }

    /** Closes the database, unless this was done before. */
    void close() {
        close(db);
        keepOpenUntilHere();
    }

    /** Always asks the library, because it may have refused an earlier call. */
    private static void close(long db) {
        try {
            Native.close(db);
        } catch (GrapeException error) {
            if (error.status() != GrapeException.Status.CLOSED) {
                throw error;
            }
        }
    }

    Object request(boolean hasPoints, Message message, long transaction) {
        try {
            Object hits = message instanceof Options.QueryPoints
                    ? PlainSearch.run(db, message.members, transaction) : null;
            if (hits != null) {
                return hits;
            }
            Json json = new Json().request(message, transaction);
            return Native.request(db, hasPoints, json.bytes(), json.blobs().arrays(), json.blobs().shapes());
        } finally {
            keepOpenUntilHere();
        }
    }

    <T> Submitted<T> submit(boolean hasPoints, Message message, long transaction, Function<Object, T> convert) {
        Json json = new Json().request(message, transaction);
        Object[] arrays = json.blobs().arrays();
        Submitted<T> future = new Submitted<>(this, arrays, convert);
        future.endWith(Native.submit(db, hasPoints, json.bytes(), arrays, json.blobs().shapes(), future));
        return future;
    }

    void cancel(long ticket) {
        Native.cancel(db, ticket);
        keepOpenUntilHere();
    }

    void backup(String path, String collection, String key, Progress progress) {
        Native.backup(db, Native.argument(path), Native.optionalArgument(collection), Native.optionalArgument(key),
                progress);
        keepOpenUntilHere();
    }

    Restored restore(String source, RestoreOptions options) {
        byte[] bytes = Native.restore(db, Native.argument(source), new Json().write(options).bytes());
        keepOpenUntilHere();
        Map<String, Object> report = Replies.map(Json.parse(new String(bytes, StandardCharsets.UTF_8)));
        return new Restored(Lists.map((List<?>) report.get("collections"), String.class::cast),
                ((Number) report.get("points")).longValue());
    }

    Void releaseMemory() {
        Native.releaseMemory(db);
        keepOpenUntilHere();
        return null;
    }

    Map<String, Object> health() {
        byte[] report = Native.health(db);
        keepOpenUntilHere();
        return Replies.map(Json.parse(new String(report, StandardCharsets.UTF_8)));
    }

    HttpResponse rest(String method, String path, String query, String body) {
        int[] status = new int[1];
        byte[] reply = Native.rest(db, Native.argument(method), Native.argument(path), Native.argument(query),
                Native.argument(body), status);
        keepOpenUntilHere();
        return new HttpResponse(status[0], new String(reply, StandardCharsets.UTF_8));
    }

    void registerEmbedder(String model, Embedder embedder) {
        Native.registerEmbedder(db, Native.argument(model), embedder);
        keepOpenUntilHere();
    }
}
