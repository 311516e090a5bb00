package io.github.grapedb;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The future result of a request that a thread of the library executes. */
final class Submitted<T> extends CompletableFuture<T> {
    private final Connection connection;
    /** The library reads direct buffers until the request completes. */
    private final Object[] arrays;
    private final Function<Object, T> convert;
    /** Whether the library has finished the request. */
    private volatile boolean isFinished;

    Submitted(Connection connection, Object[] arrays, Function<Object, T> convert) {
        this.connection = connection;
        this.arrays = arrays;
        this.convert = convert;
    }

    /** Called on a thread of the library. The program's functions run on other threads, because they may
     *  close the database.
     *
     *  @param result  a reply or an exception */
    void finish(Object result) {
        isFinished = true;
        runAsync(() -> {
            try {
                if (result instanceof Throwable error) {
                    completeExceptionally(error);
                } else {
                    complete(convert.apply(result));
                }
            } catch (RuntimeException | Error error) {
                completeExceptionally(error);
            }
        }, Workers.POOL);
    }

    /** Ends the request if the program completes the future first, for example with {@code cancel()} or
     *  {@code orTimeout()}. A write that is too far along completes. */
    void endWith(long ticket) {
        whenComplete((value, error) -> {
            if (!isFinished) {
                connection.cancel(ticket);
            }
        });
    }
}
