package io.github.grapedb;

import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Function;

/** An open database. It is closed when neither the database nor its collections are in use any more. */
final class Connection {
    private static final Cleaner CLEANER = Cleaner.create();

    private final long db;

    Connection(long db) {
        this.db = db;
        CLEANER.register(this, () -> close(db));
    }

    /** Closes the database, unless this was done before. */
    void close() {
        close(db);
        Reference.reachabilityFence(this);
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
            Reference.reachabilityFence(this);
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
        Reference.reachabilityFence(this);
    }

    void backup(String path, String collection, String key, Progress progress) {
        Native.backup(db, Native.argument(path), Native.optionalArgument(collection), Native.optionalArgument(key),
                progress);
        Reference.reachabilityFence(this);
    }

    Map<String, Object> health() {
        byte[] report = Native.health(db);
        Reference.reachabilityFence(this);
        return Replies.map(Json.parse(new String(report, StandardCharsets.UTF_8)));
    }

    HttpResponse rest(String method, String path, String query, String body) {
        int[] status = new int[1];
        byte[] reply = Native.rest(db, Native.argument(method), Native.argument(path), Native.argument(query),
                Native.argument(body), status);
        Reference.reachabilityFence(this);
        return new HttpResponse(status[0], new String(reply, StandardCharsets.UTF_8));
    }

    void registerEmbedder(String model, Embedder embedder) {
        Native.registerEmbedder(db, Native.argument(model), embedder);
        Reference.reachabilityFence(this);
    }
}
