package io.github.grapedb;

import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;

/** The threads of Java that complete futures. */
final class Workers {
    /** The default of {@code CompletableFuture} starts a thread for each task on machines with up to two cores.
     *  A fixed pool would hang if functions of the program wait for other futures; this kind adds threads then. */
    static final Executor POOL = new ForkJoinPool(Math.max(4, Runtime.getRuntime().availableProcessors()),
            ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, true);

    private Workers() {}
}
