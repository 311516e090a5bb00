package io.github.grapedb;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends requests, all of them in the same transaction.
 *
 *  @param transaction  its id; 0: none */
record Session(Connection connection, long transaction) {
    /** Returns the session of a transaction that has begun.
     *
     *  @param result  of {@code begin_transaction} */
    Session in(Object result) {
        return new Session(connection, Replies.member("transaction", Long.class).apply(result));
    }

    /** Sends a request whose reply has points. */
    <T> T read(Message request, Function<Object[], T> convert) {
        return convert.apply((Object[]) connection.request(true, request, transaction));
    }

    /** Calls a function of the library that is not a request. */
    <T> T read(Function<Connection, T> call) {
        return call.apply(connection);
    }

    /** Sends any other request. */
    <T> T send(Message request, Function<Object, T> convert) {
        return convert.apply(result(connection.request(false, request, transaction)));
    }

    <T> CompletableFuture<T> readAsync(Message request, Function<Object[], T> convert) {
        return connection.submit(true, request, transaction, reply -> convert.apply((Object[]) reply));
    }

    /** Uses a thread of Java, because the threads of the library only execute requests. */
    <T> CompletableFuture<T> readAsync(Function<Connection, T> call) {
        return CompletableFuture.supplyAsync(() -> read(call), Workers.POOL);
    }

    <T> CompletableFuture<T> sendAsync(Message request, Function<Object, T> convert) {
        return connection.submit(false, request, transaction, reply -> convert.apply(result(reply)));
    }

    private static Object result(Object reply) {
        String json = new String((byte[]) reply, StandardCharsets.UTF_8);
        return Replies.map(Json.parse(json)).get("result");
    }
}
